// Orders that the tracker keeps trying: by cause, and all about one record.

/** @import {Child} from './dom.js' */
/** @import {OrderEvent, Retry, RetryingCause, Shop} from './types.js' */

import { address } from './address.js';
import { h } from './dom.js';
import { commonLines } from './fields.js';
import { indented } from './message.js';
import { badge, card, countLink, fold, link, orderLink, soft, table } from './parts.js';
import { now, number, plural, roughly, roughSum, soFar, time, withStop } from './words.js';

const WHY_NO_OUTCOME = 'The tracker may be stopped or still trying, or another journal may have the outcome.';

/**
 * @param {Retry} retry
 * @returns {string} a sentence about the time at which it is given up, or nothing if that is not known
 */
function ending({ until }) {
  if (!until) return '';
  const leftMs = Date.parse(until) - now();
  return leftMs < 0 ? `Its time ended at ${time(until)}, but no outcome is known. ${WHY_NO_OUTCOME}`
    : `It is given up at ${time(until)}, in ${roughly(leftMs)}, if it still fails then.`;
}

/**
 * @param {Retry} retry
 * @returns {string}
 */
export function retryingSince({ since, summary }) {
  return withStop(`Retrying${since ? ` since ${time(since)}` : ''}: ${summary}`);
}

/**
 * @param {Retry} [retry]
 * @returns {Child[]} for a row of a list, or for an event
 */
export function retryRemark(retry) {
  if (!retry) return [];
  if (retry.waits_for) return [badge('plain', 'waiting'), ' ', soft(`for ${retry.waits_for}`)];
  return [badge('warn', 'retrying'), ' ', soft(retry.summary)];
}

/**
 * @param {OrderEvent} event
 * @returns {Child} nothing unless the event is retried, and waits for no other
 */
export function retryCard({ retry, error, message, group }) {
  if (!retry || retry.waits_for) return null;
  return h('section.card.commands.refusal.retry', { 'data-key': `retry ${retry.record} ${group}` },
    h('div.head', null, h('h2', null, 'Retrying'), h('p', null, retry.record)),
    h('p', null, h('strong', null, retry.summary)),
    h('p', null, ending(retry)),
    error && error !== retry.summary && fold('The whole error', h('pre', null, error)),
    message === undefined ? h('p.blind', null, 'The record is shown only if monitor.show_message is set, and the journal has it.')
      : fold('The record', h('pre', null, indented(message))),
    retry.detail && fold('The detail', h('pre', null, retry.detail)));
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
  const list = (/** @type {RetryingCause} */ c) => address({ orders: true, retrying: c.key });
  return card('retrying', 'Retrying', link(address({ orders: true, retrying: true }), soFar(shop, plural(all.orders, 'order'))),
    table([
      { title: 'Cause', kind: 'long', cell: (c) => [link(list(c), c.title ?? c.cause), ...commonLines(c.common, list(c))] },
      { title: 'Orders', kind: 'number.named', cell: (c) => countLink(list(c), c.orders) },
      { title: 'Value', kind: 'number.named', cell: (c) => roughSum(c.value) },
      { title: 'Given up from', kind: 'time.named', cell: (c) => c.until && time(c.until) },
      { title: 'Example', kind: 'named', cell: (c) => rows === Infinity && orderLink(c.example) },
    ], causes, (c) => c.key),
    all.cause_count > causes.length && h('p.soft.more', null, `and ${plural(all.cause_count - causes.length, 'more cause')}`),
    all.expired && h('p.soft.more', null, `The time of ${number(all.expired)} has passed, but no outcome is known. ${WHY_NO_OUTCOME}`),
    h('p.soft.more', null, 'These orders are not refused, so there is nothing to send or dismiss.'));
}
