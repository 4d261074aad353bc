// The state of the whole: one line for everybody, the operator's details folded below it, and the tab's title and icon.

/** @import {Child} from './dom.js' */
/** @import {Level, Overview, Problem, Report, Shop} from './types.js' */

import { address } from './address.js';
import { byId, h, show } from './dom.js';
import { fold, link, soft } from './parts.js';
import { steady } from './steady.js';
import { clock, plural, time, withStop } from './words.js';

/**
 * @typedef {object} Concern
 * @property {Level} level
 * @property {string} what
 * @property {string} [rest] since when, and how many orders wait
 * @property {?string} [cause]
 * @property {boolean} [isAboutOrders] then the cause is for everybody, and not only for operators
 * @property {?string} [remedy]
 * @property {string} [guide] where the manual explains the alarm
 * @property {string} [list] the address of the orders concerned
 * @property {string} [key] of an alarm: the same for as long as it lasts
 * @property {boolean} [endsByHand] people end it by dealing with the orders, so its absence is no pause
 */

// The shapes differ, too, for those who cannot tell the colours apart.
const ICONS = {
  ok: '<circle cx="8" cy="8" r="7" fill="#1f9254"/><path d="m4.5 8 2.5 2.5 4.5-5"/>',
  unknown: '<circle cx="8" cy="8" r="7" fill="#737d8c"/><path d="M5 8h6"/>',
  warn: '<path d="M8 0l8 15H0z" fill="#d98a00" stroke="none"/><path d="M8 5v5m0 1.5v2"/>',
  crit: '<rect x="1" y="1" width="14" height="14" rx="3" fill="#d2372c"/><path d="m5 5 6 6m0-6-6 6"/>',
};

/**
 * @param {Problem} problem
 * @returns {string}
 */
function period({ since, until, ends }) {
  if (ends) return ` until ${time(ends)}`;
  if (!since) return '';
  if (!until) return ` since ${time(since)}`;
  return time(since) === time(until) ? ` at ${time(since)}` : ` from ${time(since)} to ${time(until)}`;
}

/**
 * @param {Problem} problem
 * @returns {Concern} with its times as the reader's clock has them
 */
function concernOf(problem) {
  const { level, tracker, count, cause, remedy } = problem;
  const what = problem.text ?? problem.what;
  const noun = problem.service ? 'order' : 'record'; // A tracker knows only its lag.
  const waiting = problem.waits && count
    ? `, ${problem.is_minimum ? 'at least ' : ''}${plural(count, `${noun} waits`, `${noun}s wait`)}` : '';
  return {
    level,
    what: tracker ? `${tracker}: ${what}` : what,
    rest: period(problem) + waiting,
    cause,
    isAboutOrders: problem.is_about_orders,
    remedy,
    guide: problem.guide ?? undefined,
    list: problem.list ?? undefined,
    key: problem.key ?? undefined,
    endsByHand: problem.ends_by_hand,
  };
}

/**
 * @param {Report} report
 * @returns {number} 0 while other trackers, or journals that are still being read, may know that an order has gone on
 */
export function countOverdue({ orders }) {
  return orders.lacks ? 0 : orders.overdue;
}

/**
 * @param {string} list
 * @returns {Element}
 */
function listLink(list) {
  return link(list, list === address({ routes: true }) ? 'Show the routes' : 'Show them');
}

/**
 * @param {Concern} concern
 * @param {boolean} withCause
 * @returns {Child[]}
 */
function sentence({ what, rest, cause, list }, withCause) {
  const more = `${rest ?? ''}${withCause && cause ? `: ${cause}` : ''}`;
  return [h('strong', null, what), list ? `${withStop(more)} ` : more, list && listLink(list)];
}

/**
 * @param {Overview} overview
 * @param {Concern[]} concerns
 * @returns {Child}
 */
function details({ notes }, concerns) {
  const [first, ...others] = concerns;
  const firstCause = first && !first.isAboutOrders && first.cause;
  const remedy = (/** @type {Concern} */ c) => (c.remedy || c.guide)
    && h('p', null, soft('For operators: '), [c.remedy, c.guide && `see ${c.guide}`].filter(Boolean).join('; '));
  const firstRemedy = first && remedy(first);
  if (!others.length && !notes.length && !firstCause && !firstRemedy) return null;
  return fold(others.length ? `${others.length} more` : 'Details',
    h('ul', null,
      firstCause && h('li.first', null, h('p', null, soft('Cause: '), firstCause)),
      firstRemedy && h('li.first', null, firstRemedy),
      ...others.map((c) => h(`li.${c.level}`, null, h('p', null, ...sentence(c, true)), remedy(c))),
      ...notes.map((n) => h('li', null, h('p', null, `${n.text}. `, n.list && listLink(n.list))))));
}

/**
 * What has happened lately may be in no view: that an order waits, or that there is no such order, could be wrong.
 * @param {Report} report
 * @returns {Child[]}
 */
function warnings({ stale_since: staleSince, notes, contact, health, coverage }) {
  const history = coverage.level === 'reading' && notes.find((n) => n.note === 'progress');
  return [
    notes.some((n) => n.note === 'simulated') && h('p.stale', null, 'Processing is simulated: no code of yours gets the orders.'),
    staleSince && h('p.stale', null,
      `Not up to date since ${time(staleSince)}. An order may be further along, or too new to be shown.`),
    history && h('p.stale', null, `${history.text}. Until then, the counts are partial.`),
    coverage.level === 'hole' && h('p.stale', null, 'A part of the journal is missing. Orders and refusals may be missing or out of date.'),
    contact && health !== 'ok' && h('p.stale', null, `Who helps: ${contact}`)];
}

/**
 * @param {Level} level
 * @param {Child[]} line
 * @param {...Child} below
 */
function showBanner(level, line, ...below) {
  const icon = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16"><g fill="none" stroke="#fff" stroke-width="2">${
    ICONS[level]}</g></svg>`;
  const href = `data:image/svg+xml,${encodeURIComponent(icon)}`;
  if (byId('icon').getAttribute('href') !== href) byId('icon').setAttribute('href', href);
  show('state', h(`div.state.${level}`, null, h('p.line', { role: 'status' }, ...line), ...below));
}

/**
 * @param {Shop} shop
 * @returns {string} the state in a few words, for the title
 */
export function showState(shop) {
  const { report } = shop;
  const concerns = steady(shop.overview.concerns.map(concernOf), report.at);
  const first = concerns.at(0);
  const line = first ? sentence(first, Boolean(first.isAboutOrders))
    : [h('strong', null, 'All is well'), soft(` at ${clock(report.at)}`)];
  showBanner(first?.level ?? 'ok', line, ...warnings(report), details(shop.overview, concerns));
  return first?.what ?? 'All is well';
}

/**
 * @param {?Report} last the last one that the monitor has sent
 * @returns {string} the state in a few words, for the title
 */
export function showSilence(last) {
  const what = 'The monitor does not answer';
  showBanner('crit', [h('strong', null, what), last && `. What you see is from ${time(last.at)}.`],
    last?.contact && h('p.stale', null, `Who helps: ${last.contact}`));
  return what;
}
