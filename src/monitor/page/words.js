// Numbers, times and amounts as the reader writes them. Times are in the reader's time zone, but by the monitor's clock.

/** @import {Amount, Shop} from './types.js' */

export const HOUR_MS = 3600000;
export const DAY_MS = 24 * HOUR_MS;

/** @type {[number, string][]} */
const UNITS = [[DAY_MS, 'day'], [HOUR_MS, 'h'], [60000, 'min'], [1000, 's']];
const CLOCK = new Intl.DateTimeFormat([], { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
const DATE = new Intl.DateTimeFormat([], { day: 'numeric', month: 'short' });
const DATE_WITH_YEAR = new Intl.DateTimeFormat([], { day: 'numeric', month: 'short', year: 'numeric' });
const WEEKDAY = new Intl.DateTimeFormat([], { weekday: 'short' });

let monitorAheadMs = 0;

/** @param {string} monitorTime */
export function setClock(monitorTime) {
  monitorAheadMs = Date.parse(monitorTime) - Date.now();
}

/** @returns {number} */
export function now() {
  return Date.now() + monitorAheadMs;
}

/**
 * @param {number} count
 * @returns {string}
 */
export function number(count) {
  return count.toLocaleString();
}

/**
 * @param {number} count
 * @param {string} one such as "order is"
 * @param {string} [many]
 * @returns {string}
 */
export function plural(count, one, many = `${one}s`) {
  return `${number(count)} ${count === 1 ? one : many}`;
}

/**
 * @param {number} ms
 * @returns {string} such as "41 min" or "5 h 12 min"
 */
export function duration(ms) {
  const i = UNITS.findIndex(([unit]) => ms >= unit);
  if (i < 0) return 'under 1 s';
  const [unit, name] = UNITS[i];
  const count = Math.floor(ms / unit);
  const first = name === 'day' ? plural(count, name) : `${count} ${name}`;
  const rest = i < 2 ? Math.floor((ms % unit) / UNITS[i + 1][0]) : 0;
  return rest ? `${first} ${rest} ${UNITS[i + 1][1]}` : first;
}

/**
 * @param {number} ms
 * @returns {string} in one unit, for a time that is only typical: "90 min", "2 h", "26 h", "3 days"
 */
export function roughly(ms) {
  const [unit, name] = UNITS.find(([size]) => ms >= 1.75 * size) ?? [1000, 's'];
  if (ms < unit) return 'under 1 s';
  return name === 'day' ? plural(Math.round(ms / unit), name) : `${Math.round(ms / unit)}\u00a0${name}`;
}

/**
 * @param {string} since
 * @returns {string} how long ago that was
 */
export function age(since) {
  return duration(now() - Date.parse(since));
}

/**
 * @param {string|number} when
 * @returns {string} the time of day
 */
export function clock(when) {
  return CLOCK.format(new Date(when));
}

/**
 * @param {number} when
 * @returns {string} the day and the month
 */
export function date(when) {
  return DATE.format(when);
}

/**
 * @param {number} when
 * @returns {string}
 */
export function weekday(when) {
  return WEEKDAY.format(when);
}

/**
 * @param {string|number} when
 * @returns {string} the time of day, with the date unless that is today
 */
export function time(when) {
  const at = new Date(when);
  const today = new Date(now());
  if (at.toDateString() === today.toDateString()) return clock(when);
  return `${(at.getFullYear() === today.getFullYear() ? DATE : DATE_WITH_YEAR).format(at)} ${clock(when)}`;
}

/**
 * @param {?string} currency
 * @returns {number} 0 for yen, which have no hundredths
 */
function decimalsOf(currency) {
  if (!currency || !/^[a-z]{3}$/i.test(currency)) return 2;
  return new Intl.NumberFormat([], { style: 'currency', currency }).resolvedOptions().maximumFractionDigits ?? 2;
}

/**
 * @param {?number} total
 * @param {?string} currency
 * @returns {string} "" for an unknown total
 */
export function money(total, currency) {
  if (total === null) return '';
  const digits = total.toLocaleString([], { minimumFractionDigits: Math.min(decimalsOf(currency), 3), maximumFractionDigits: 3 });
  return currency ? `${digits} ${currency}` : digits;
}

/**
 * @param {number} count of the currencies that a sum leaves out
 * @returns {string[]} nothing for 0
 */
function otherCurrencies(count) {
  return count > 0 ? [plural(count, 'currency', 'currencies')] : [];
}

/**
 * @param {Amount[]} amounts one for each currency
 * @param {number} max how many of them to write
 * @returns {string}
 */
export function sum(amounts, max) {
  const parts = amounts.slice(0, max).map(({ total, currency }) => money(total, currency));
  return [...parts, ...otherCurrencies(amounts.length - max)].join(' + ');
}

/**
 * @param {Amount[]} amounts one for each currency
 * @returns {string} short enough for a box: "8,105 EUR", "610K EUR + 1 currency"
 */
export function roughSum([first, ...others]) {
  if (!first) return '';
  const isLong = Math.abs(first.total) >= (others.length ? 1e4 : 1e7);
  const digits = first.total.toLocaleString([], isLong ? { notation: 'compact' } : { maximumFractionDigits: 0 });
  const parts = [[digits, first.currency].filter(Boolean).join(' '), ...otherCurrencies(others.length)];
  return parts.map((part) => part.replace(' ', '\u00a0')).join(' +\u00a0');
}

/**
 * @param {Shop} shop
 * @param {string} status as in the journal: "ORDER_PAYMENT_RECEIVED"
 * @returns {string} "payment received"
 */
export function statusLabel(shop, status) {
  return shop.overview.statuses.find((s) => s.status === status)?.label || status;
}

/**
 * Next to refused and retrying orders, "failed" would sound like an error of the handler, so the shop's own word is used.
 * @param {Shop} shop
 * @returns {string} for the orders with the ending "failed": "cancelled", or with several statuses "declined etc."
 */
export function failedEnding(shop) {
  const [most, ...others] = shop.report.orders.statuses.filter((s) => s.ending === 'failed').sort((a, b) => b.orders - a.orders);
  return most ? `${statusLabel(shop, most.status)}${others.some((s) => s.orders) ? ' etc.' : ''}` : 'cancelled';
}

/**
 * A refused or retrying event gives its order no status, so a failure next to that status must name its own event.
 * @param {Shop} shop
 * @param {string} [status] in the event that has the failure
 * @returns {string} "shipped", or "an event"
 */
export function failedEvent(shop, status) {
  return status ? statusLabel(shop, status) : 'an event';
}

/**
 * @param {Shop} shop
 * @param {string} count with its noun
 * @returns {string} marked as partial while the history is being read, or has a hole
 */
export function soFar({ report }, count) {
  return count + { whole: '', hole: ' known', reading: ' so far', missing: '' }[report.coverage.level];
}

/**
 * @param {string} text
 * @returns {string}
 */
export function capital(text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/**
 * An endpoint's complaint may have its own full stop.
 * @param {string} text
 * @returns {string}
 */
export function withStop(text) {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}

/**
 * The text of a web page begins with its title, which the heading mostly repeats.
 * @param {string} answer an error or a detail
 * @returns {string} with such words only once; JSON stays as it is
 */
export function saidOnce(answer) {
  const [beginning] = answer.match(/^[^"{\n]{0,400}/) ?? [''];
  return beginning.replace(/(?<=^| )(\S+(?: \S+)+) \1(?=$|[ ;])/, '$1') + answer.slice(beginning.length);
}
