// The result of a refund: what has become of each event of its order.

/** @import {Child} from './dom.js' */
/** @import {Refund} from './types.js' */

import { h } from './dom.js';
import { badge, soft, table } from './parts.js';
import { time } from './words.js';

/** @typedef {Refund['events'][number]} FatedEvent */

const SETTLED = ['processed', 'given up', 'refused'];

/**
 * @param {FatedEvent} event
 * @returns {Child[]}
 */
function fateCell({ fate, reason, time: at }) {
  return [badge(SETTLED.includes(fate) ? 'plain' : 'warn', fate), fate === 'processed' && soft(` at ${time(at)}`),
    reason && soft(` ${reason}`)];
}

/**
 * @param {Refund} refund
 * @returns {Child[]}
 */
export function refundParts({ headline, events, remark }) {
  return [
    h('p', null, h('strong', null, headline)),
    events.length && table([
      { title: 'Event', cell: (e) => [e.status ?? '(no status)', e.part && ` ${e.part}`] },
      { title: 'Group', cell: (e) => e.group },
      { title: 'What happened', kind: 'long', cell: fateCell },
    ], events, (e) => `${e.group} ${e.record}`),
    events.some((e) => e.fate === 'processed') && h('p', null, 'What is processed stays booked until you reverse it in your own system.'),
    h('p', null, remark)];
}
