// Incidents: the list below the chart, and the description above the orders of one.

/** @import {Child} from './dom.js' */
/** @import {Incident, Shop} from './types.js' */

import { h } from './dom.js';
import { commonLines } from './fields.js';
import { badge, fold, link, soft } from './parts.js';
import { age, capital, clock, duration, number, plural, roughSum, sum, time, withStop } from './words.js';

const UNFOLDED = 4;
const CURRENCIES = 2;

/**
 * @param {Incident} incident
 * @returns {Child[]}
 */
function period({ began, ended, state }) {
  if (ended === null) return [h('strong', null, `Since ${time(began)}`), soft(age(began)), badge('warn', 'ongoing')];
  const isOneDay = new Date(began).toDateString() === new Date(ended).toDateString();
  const end = isOneDay ? clock(ended) : time(ended);
  if (state === 'no_longer_reported') return [h('strong', null, `From ${time(began)}`), soft(`no longer reported after ${end}`)];
  return [h('strong', null, `${time(began)} to ${end}`), soft(duration(Date.parse(ended) - Date.parse(began)))];
}

/**
 * @param {Incident} incident
 * @param {boolean} isLinked
 * @returns {Child[]} what it has cost
 */
function damage({ kind, list, orders, recovered, value, estimated_loss: loss }, isLinked) {
  if (list === null) {
    return [loss && `Compared with an ordinary day, about ${number(loss.orders)} orders are missing. `
      + `With average totals, they were worth about ${roughSum([loss])}.`];
  }
  const count = plural(orders, kind === 'refusals' ? 'refusal' : 'order');
  if (!orders) return ['No order is affected.'];
  return [isLinked ? link(`?${list}`, count) : count, kind === 'silence' && ' had to wait',
    value.length && `, worth ${sum(value, CURRENCIES)}`, `; ${number(recovered)} recovered.`];
}

/**
 * @param {Incident} incident
 * @param {boolean} isLinked to its list
 * @returns {Child[]}
 */
function description(incident, isLinked) {
  const { service, text } = incident;
  return [h('p.period', null, ...period(incident)),
    h('p', null, withStop(service ? text : capital(text))), // The name of a service keeps its spelling.
    h('p.damage', null, ...damage(incident, isLinked))];
}

/**
 * @param {Incident} incident
 * @returns {Element}
 */
function entry(incident) {
  return h(`li.incident.${incident.state}`, { 'data-key': incident.id }, ...description(incident, true),
    ...commonLines(incident.common, `?${incident.list}`));
}

/**
 * @param {Shop} shop
 * @param {Incident[]} incidents the newest first
 * @param {string} span such as "24 hours"
 * @returns {Element}
 */
export function incidentList(shop, incidents, span) {
  const ongoing = incidents.filter((i) => i.state === 'ongoing');
  const folded = incidents.filter((i) => i.state !== 'ongoing');
  const shown = [...ongoing, ...folded.splice(0, Math.max(UNFOLDED - ongoing.length, 0))];
  const { blind } = shop.overview.incidents;
  return h('div.incidents', { 'data-key': 'incidents' },
    h('h3', null, `${incidents.length ? plural(incidents.length, 'incident') : 'No incident'} in the last ${span}`),
    shown.length && h('ul', null, ...shown.map(entry)),
    folded.length && fold(`${number(folded.length)} earlier`, h('ul', null, ...folded.map(entry))),
    blind && h('p.blind', null, blind));
}

/**
 * The list below it says what the orders have in common. Only the list of refusals has the buttons to act on them.
 * @param {Incident} incident
 * @returns {Element}
 */
export function incidentCard(incident) {
  return h('div.card', { 'data-key': 'incident' },
    h(`div.incident.${incident.state}`, null, ...description(incident, incident.kind === 'refusals')));
}
