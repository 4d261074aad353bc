// Orders that the tracker keeps trying: by cause, and all about one record.

/** @import {Child} from './dom.js' */
/** @import {OrderEvent, Retry, RetryingCause, Shop} from './types.js' */

import { retryingColumn } from './acting.js';
import { address, asked } from './address.js';
import { h } from './dom.js';
import { commonLines } from './fields.js';
import { indented } from './message.js';
import { badge, card, command, countLink, fold, link, orderLink, table } from './parts.js';
import { capital, failedEvent, now, number, plural, roughly, roughSum, saidOnce, soFar, time, withStop } from './words.js';

const WHY_NO_OUTCOME = 'The tracker may be stopped or still trying, or another journal may have the outcome.';

/**
 * @param {Retry} retry
 * @returns {string} a sentence about the time at which it is given up, or nothing if that is not known
 */
function ending({ until }) {
  if (!until) return '';
  const leftMs = Date.parse(until) - now();
  return leftMs < 0 ? `Its retries should have ended at ${time(until)}, but no outcome is known. ${WHY_NO_OUTCOME}`
    : `It is given up at ${time(until)}, in ${roughly(leftMs)}, if it still fails then.`;
}

/**
 * @param {{next_attempt?: ?string}} retry of an event, or a cause
 * @returns {string} nothing unless the handler has asked for a long wait, which has not ended
 */
function nextAttempt({ next_attempt: at }) {
  return at && Date.parse(at) > now() ? `next attempt at ${time(at)}` : '';
}

/**
 * @param {Shop} shop
 * @param {Retry} retry
 * @param {boolean} withError
 * @returns {string}
 */
export function retryingSince(shop, { status, since, summary, title }, withError) {
  return withStop(`${capital(failedEvent(shop, status))} has been retrying${since ? ` since ${time(since)}` : ''}${withError ? `: ${title ?? summary}` : ''}`);
}

/**
 * @param {Retry} retry
 * @returns {string} its error, and the end of a wait that the handler has asked for
 */
export function retryError(retry) {
  const next = nextAttempt(retry);
  return `${retry.title ?? retry.summary}${next && ` (${next})`}`;
}

/**
 * @param {Retry} retry of an event
 * @param {OrderEvent[]} events of its order
 * @returns {Child[]}
 */
export function retryRemark(retry, events) {
  if (!retry.waits_for) return [badge('warn', retry.may_be_booked ? 'retrying, may be booked' : 'retrying')]; // its card has the error
  const earlier = events.find((e) => e.retry?.record === retry.waits_for);
  return [badge('warn', `waits for ${earlier?.label || 'an earlier event'}`)];
}

/**
 * @param {OrderEvent} event
 * @returns {Child} nothing unless the event is retried, and waits for no other
 */
export function retryCard({ retry, error, message, group }) {
  if (!retry || retry.waits_for) return null;
  return h('section.card.commands.refusal.retry', { 'data-key': `retry ${retry.record} ${group}` },
    h('div.head', null, h('h2', null, 'Retrying'), h('p', null, retry.record)),
    h('p', null, h('strong', null, retry.title ?? retry.summary)),
    nextAttempt(retry) && h('p', null, withStop(`The handler has asked for a wait: ${nextAttempt(retry)}`)),
    retry.may_be_booked && h('p', null, 'The order may be booked: a request had no final answer, so the handler may have stored it.'),
    h('p', null, ending(retry)),
    error && error !== retry.summary && fold('The whole error', h('pre', null, saidOnce(error))),
    message !== undefined && fold('The record', h('pre', null, indented(message))),
    retry.detail && fold('The detail', h('pre', null, saidOnce(retry.detail))));
}

/**
 * @param {RetryingCause} cause
 * @returns {Child}
 */
function mayBeBooked({ may_be_booked: orders }) {
  return orders && h('div.soft', null, `${number(orders)} may be booked, since a request had no final answer`);
}

/**
 * @param {RetryingCause} cause
 * @returns {Child}
 */
function postponed(cause) {
  const next = nextAttempt(cause);
  return next && h('div.soft', null, `${number(cause.postponed)} postponed by the handler, ${next}`);
}

/**
 * @param {Shop} shop
 * @returns {RetryingCause|undefined} the one that the address names
 */
export function askedCause(shop) {
  const query = asked();
  return shop.report.retrying_orders.causes.find((c) => c.key === query.get('retrying') && (c.response ?? null) === query.get('response'));
}

/**
 * @param {Shop} shop
 * @returns {Child} nothing unless the address names a cause whose orders have an error
 */
export function retryingCommands(shop) {
  const cause = askedCause(shop);
  if (!cause?.list) return null;
  return h('div.card.commands', { 'data-key': 'commands' }, fold('For operators: try now or give up',
    h('p', null, 'List all events that fail with this cause:'),
    command(cause.list),
    h('p', null, 'When the cause is fixed, try them at once:'),
    command(cause.retry_now ?? ''),
    h('p', null, 'If they can never succeed, make dead letters of them:'),
    command(cause.give_up ?? '')));
}

/**
 * @param {Shop} shop
 * @param {number} [rows] at most
 * @returns {Child} nothing if no order is retrying
 */
export function retryingCard(shop, rows = Infinity) {
  const all = shop.report.retrying_orders;
  if (!all.orders) return null;
  const causes = all.causes.slice(0, rows);
  const list = (/** @type {RetryingCause} */ c) => address({ orders: true, retrying: c.key, response: c.response ?? null });
  return card('retrying', 'Retrying by cause', link(address({ orders: true, retrying: true }), soFar(shop, plural(all.orders, 'order'))),
    table([
      { title: 'Cause', kind: 'long', cell: (c) => [link(list(c), c.title ?? c.cause),
        c.example_text && h('div.soft', null, `Example: ${c.example_text}`),
        c.tried && h('div.soft', null, `Tried ${c.tried}`),
        mayBeBooked(c), postponed(c), ...commonLines(c.common, list(c))] },
      { title: 'Orders', kind: 'number.named', cell: (c) => countLink(list(c), c.orders) },
      { title: 'Value', kind: 'number.sum.named', cell: (c) => roughSum(c.value) },
      { title: 'First is given up at', kind: 'time.named', cell: (c) => c.until && time(c.until) },
      { title: 'Example', kind: 'named', cell: (c) => rows === Infinity && orderLink(c.example) },
      retryingColumn(shop, (/** @type {RetryingCause} */ c) => (rows === Infinity ? { retrying: c.key, response: c.response } : null)),
    ], causes, (c) => `${c.key} ${c.response}`),
    all.cause_count > causes.length && h('p.soft.more', null, `and ${plural(all.cause_count - causes.length, 'more cause')}`),
    all.expired && h('p.soft.more', null, `The retries of ${number(all.expired)} should have ended, but no outcome is known. ${WHY_NO_OUTCOME}`),
    h('p.soft.more', null, 'These orders are not refused, so there is nothing to send or dismiss.'));
}

/**
 * @param {Shop} shop
 * @returns {Child} for somebody who looks for these orders among the refusals
 */
export function retryingLine({ report: { retrying_orders: { orders } } }) {
  return orders && h('p.soft.unjudged', { 'data-key': 'retrying' },
    link(address({ orders: true, retrying: true }), plural(orders, 'order is retrying', 'orders are retrying')), ', and not refused.');
}
