// One order: where it is, its timeline, and what was ordered.

/** @import {Child} from './dom.js' */
/** @import {OrderEvent, Refusal, Shop, Stay, Story, Visit} from './types.js' */

import { causeAddress } from './address.js';
import { h } from './dom.js';
import { indented, itemLines } from './message.js';
import { badge, card, fold, link, orderLink, soft, table } from './parts.js';
import { refusalBadges, refusalState } from './refused.js';
import { capital, duration, money, roughly, statusLabel, time } from './words.js';

/** @type {Record<string, 'ok'|'warn'|'crit'|'plain'>} */
const VISIT_KINDS = { missed: 'crit', retrying: 'warn', taken: 'ok' };

/**
 * @param {Stay} stay
 * @returns {Child[]}
 */
export function holdupBadges({ refusal, holdup, is_overdue: isOverdue }) {
  return [
    ...refusalBadges(refusal),
    (holdup === 'stuck' || holdup === 'missed') && badge('crit', holdup),
    holdup === 'retrying' && badge('warn', holdup),
    isOverdue && badge('warn', 'overdue')];
}

/**
 * @param {Refusal} refusal
 * @returns {string}
 */
function refusedAt({ refused, service, refused_by: by, error }) {
  return `Refused${by ?? service ? ` by ${by ?? service}` : ''} at ${time(refused)}: ${error || 'no reason is known'}`;
}

/**
 * The monitor words the headline of a traced order. This one has times of day, which only the browser can write.
 * @param {Shop} shop
 * @param {Story} story
 * @returns {string}
 */
function headline(shop, story) {
  if (story.headline) return story.headline;
  const stay = story.status && story.since && capital(`${statusLabel(shop, story.status)} since ${time(story.since)}`);
  if (story.refusal) return `${refusedAt(story.refusal)}.${stay ? ` ${stay}.` : ''}`;
  if (!stay) return 'It was deleted, or no event of it was accepted.';
  if (story.waits_ms === null) return `${stay}.`;
  const usual = story.usual_ms === null ? '' : `; the usual wait is ${roughly(story.usual_ms)}`;
  return `${stay}. It has waited ${duration(story.waits_ms)}${usual}.`;
}

/**
 * @param {Visit} visit
 * @returns {Element}
 */
function visitLine({ name, state, text, error, is_stuck: isStuck, refusal }) {
  return h('p', null, ...(refusal ? refusalBadges(refusal) : [badge(isStuck ? 'crit' : VISIT_KINDS[state] ?? 'plain', state)]),
    ' ', name ?? 'an unknown service', text && text !== state && soft(`: ${text}`), error && state !== 'taken' && `: ${error}`);
}

/**
 * @param {Shop} shop
 * @param {OrderEvent} event
 * @param {OrderEvent} [before]
 * @returns {Element}
 */
function eventItem(shop, event, before) {
  const { refusal, services: visits = [] } = event;
  const gapMs = before ? Date.parse(event.time) - Date.parse(before.time) : 0;
  const isBad = refusal?.is_open || visits.some((v) => v.refusal?.is_open || v.is_stuck || v.state === 'missed');
  return h(`li${isBad ? '.crit' : ''}`, { 'data-key': `${event.topic} ${event.partition} ${event.offset} ${event.group} ${event.read}` },
    h('p', null, h('strong', null, capital(event.label || (event.taken ? 'taken' : 'event'))), event.part && ` ${event.part}`,
      soft(shop.report.trace && ` on ${event.topic},`, ` ${time(event.time)}`, gapMs >= 1000 && `, ${duration(gapMs)} later`)),
    refusal && h('p', null, ...refusalBadges(refusal), ' ', refusedAt(refusal),
      refusal.processed && soft(`; ${refusal.exact_state} at ${time(refusal.processed)}`)),
    ...visits.map(visitLine),
    event.assumed && h('p', null, badge('warn', 'unconfirmed'), ` The success is only assumed: ${event.assumed}`),
    event.attempts > 1 && h('p.soft', null, `${event.attempts} attempts`),
    event.message !== undefined && fold('The message', h('pre', null, indented(event.message))));
}

/**
 * @param {Shop} shop
 * @param {Story['lacks'][number]} step
 * @returns {Element}
 */
function lackingItem(shop, { status, usual_ms: usualMs }) {
  const when = usualMs === null ? '' : ` ${usualMs < 1000 ? 'at once' : `after ${roughly(usualMs)}`}`;
  return h('li.ahead', null, `${capital(statusLabel(shop, status))} usually follows${when}`);
}

/**
 * @param {Shop} shop
 * @param {Story} story
 * @returns {Element}
 */
function timeline(shop, story) {
  const events = story.events.filter((e) => !e.is_superseded);
  return card('history', 'History', null, h('ol.timeline', null,
    ...(story.dead_letters ?? []).map((letter) => h(`li${letter.refusal?.is_open ? '.crit' : ''}`, null,
      h('p', null, h('strong', null, 'An event that is in no journal'), soft(` ${time(letter.copy.time)}`)), visitLine(letter))),
    ...events.map((event, i) => eventItem(shop, event, events[i - 1])),
    ...story.lacks.map((step) => lackingItem(shop, step))));
}

/**
 * @param {Story} story
 * @returns {Child} each payment, parcel or item with its own status
 */
function partsCard({ parts }) {
  return parts.length && card('parts', 'Parts of the order', null, table([
    { title: 'Part', cell: (p) => p.id },
    { title: 'Status', cell: (p) => badge(p.is_final ? 'ok' : 'plain', p.label) },
    { title: 'Topic', kind: 'named', cell: (p) => p.topic },
    { title: 'Since', kind: 'time.named', cell: (p) => time(p.since) },
  ], parts, (p) => `${p.topic} ${p.id}`));
}

/**
 * @param {Story} story
 * @returns {Child}
 */
function facts({ number, customer, total, currency, fields }) {
  const fact = (/** @type {string} */ name, /** @type {Child[]} */ ...value) => h('div', null,
    h('dt', null, name), h('dd', null, ...value));
  const all = [
    number && fact('Number', number),
    customer && fact('Customer', orderLink(customer)),
    ...(fields ?? []).map((field) => fact(field.name, ...(field.is_json ? itemLines(field) : [orderLink(field.value)]))),
    total !== null && fact('Value', money(total, currency))];
  return all.some(Boolean) && card('facts', 'Details', null, h('dl', null, ...all));
}

/**
 * @param {Shop} shop
 * @param {Story} story
 * @returns {Child} what has become of each refusal, and the way to the commands for an open one
 */
function refusalsCard(shop, { refusals }) {
  return refusals.length && card('refusals', 'Refusals', null, ...refusals.map((r) => h('p', null,
    h('strong', null, capital(statusLabel(shop, r.status))), r.part && ` ${r.part}`, ' ', ...refusalState(r), ' ',
    r.is_open && link(causeAddress(r.cause, r.service), 'All with this cause, and what to do'))));
}

/**
 * @param {Shop} shop
 * @param {Story} story
 * @param {number} place among the orders with this id
 * @returns {Child[]}
 */
export function orderParts(shop, story, place) {
  const holdups = holdupBadges(story);
  const { contact } = shop.report;
  return [
    h('div.title', null, h('h1', null, `Order ${story.id}`),
      story.status && badge(story.is_final ? 'ok' : 'plain', statusLabel(shop, story.status)), ...holdups,
      story.is_unconfirmed && badge('warn', 'unconfirmed')),
    h('p.headline', null, headline(shop, story), story.is_unconfirmed && ' Check that your system has this order.',
      contact && holdups.some(Boolean) && soft(` Who helps: ${contact}`)),
    h('div.columns.story', { 'data-key': `${story.id} ${place}` }, timeline(shop, story),
      h('div.stack', null, partsCard(story), facts(story), refusalsCard(shop, story)))];
}
