// What has failed lately, by cause, and whether it is repaired.

/** @import {Child} from './dom.js' */
/** @import {Failures, Shop} from './types.js' */

import { address, asked } from './address.js';
import { h } from './dom.js';
import { askFailures } from './monitor.js';
import { badge, chip, command, empty, fold, link, soft, table, whole } from './parts.js';
import { whyNone } from './refused.js';
import { number, plural, time } from './words.js';

const PERIODS = [1, 7, 30]; // days

/**
 * @param {number} days
 * @returns {string}
 */
function period(days) {
  return days === 1 ? '24 hours' : `${days} days`;
}

/**
 * @param {Failures} row
 * @returns {Child[]}
 */
function cause({ cause: text, example_text: example, service, list, redrive, dismiss }) {
  return [text ?? soft('Healed by a retry. The journal lacks the errors of quick attempts.'),
    example && h('div.soft', null, `Example: ${example}`),
    service && h('p.soft.refuser', null, whole(service)),
    (list || dismiss) && h('div.commands', null, fold('For operators',
      list && h('p', null, 'List the events that are retrying:'), list && command(list),
      redrive && h('p', null, 'When the cause is fixed, send the open ones again:'), redrive && command(redrive),
      dismiss && h('p', null, 'If nobody will fix it, dismiss them:'), dismiss && command(dismiss)))];
}

/**
 * @param {number} events
 * @param {'warn'|'crit'} [kind] if these events need attention
 * @returns {Child}
 */
function count(events, kind) {
  if (!events) return soft('0');
  return kind ? badge(kind, number(events)) : number(events);
}

/**
 * @param {Shop} shop
 * @returns {Promise<Child[]>}
 */
export async function failuresView(shop) {
  const title = h('h1', null, 'Failures');
  if (shop.report.refusals.at_watcher) return [h('div.title', null, title, h('p', null, whyNone(shop, '')))];
  const days = PERIODS.find((n) => `${n}` === asked().get('days')) ?? PERIODS[0];
  const rows = await askFailures(days);
  const sum = (/** @type {'events'|'open'} */ name) => rows.reduce((all, row) => all + row[name], 0);
  const older = shop.report.refusals.open - sum('open');
  return [
    h('div.title', null, title, h('p', null, sum('events') && `${plural(sum('events'), 'event')} in the last ${period(days)}`)),
    h('div.card.list.failures', { 'data-key': 'failures' },
      h('div.controls', null, h('div.chips', null,
        ...PERIODS.map((n) => chip(period(n), n === days, address({ failures: true, days: n > 1 && `${n}` }))))),
      rows.length ? table([
        { title: 'Cause', kind: 'long', cell: cause },
        { title: 'First', kind: 'time.named', cell: (r) => time(r.first) },
        { title: 'Last', kind: 'time.named', cell: (r) => (r.last ? time(r.last) : 'goes on') },
        { title: 'Events', kind: 'number.named', cell: (r) => number(r.events) },
        { title: 'Healed', kind: 'number.named', cell: (r) => count(r.healed) },
        { title: 'Retrying', kind: 'number.named', cell: (r) => count(r.retrying, 'warn') },
        { title: 'Sent again', kind: 'number.named', cell: (r) => count(r.processed) },
        { title: 'Dismissed', kind: 'number.named', cell: (r) => count(r.dismissed) },
        { title: 'Open', kind: 'number.named', cell: (r) => count(r.open, 'crit') },
      ], rows, (r) => `${r.service} ${r.key} ${r.cause}`) : empty(whyNone(shop, `Nothing has failed in the last ${period(days)}.`)),
      older > 0 && h('p.soft.more', null,
        link(address({ refused: true, open: true }), plural(older, 'older refusal is open', 'older refusals are open'))))];
}
