// Orders that count as processed, although the handler has never said so.

/** @import {Child} from './dom.js' */
/** @import {Shop} from './types.js' */

import { h } from './dom.js';
import { card, orderLink, table } from './parts.js';
import { number, plural, soFar, time } from './words.js';

/**
 * @param {Shop} shop
 * @returns {Child} nothing if none is open
 */
export function unconfirmedCard(shop) {
  const { open, latest } = shop.overview.unconfirmed;
  if (!open) return null;
  return card('unconfirmed', 'Unconfirmed', soFar(shop, plural(open, 'event')),
    table([
      { title: 'Order', cell: (event) => event.id ? orderLink(event.id) : event.record },
      { title: 'Status', kind: 'named', cell: (event) => event.status },
      { title: 'Why', kind: 'long', cell: (event) => event.why },
      { title: 'When', kind: 'time.named', cell: (event) => time(event.time) },
    ], latest, (event) => `${event.record} ${event.time}`),
    open > latest.length && h('p.soft.more', null, `and ${number(open - latest.length)} more, which `,
      h('code', null, 'monitor refused'), ' lists'),
    h('p.soft.more', null, 'Check that your system has each order. Then ', h('code', null, 'monitor --dismiss --order ID'), ' closes it.'));
}
