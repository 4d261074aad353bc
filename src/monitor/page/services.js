// The services of a trace.

/** @import {Child} from './dom.js' */
/** @import {Service, Shop} from './types.js' */

import { address } from './address.js';
import { h } from './dom.js';
import { badge, card, countLink, empty, link, soft, table, whole } from './parts.js';
import { age, number, soFar } from './words.js';

/** @type {Record<Service['state']|'behind'|'absent', {rank: number, kind: 'ok'|'warn'|'crit'|'plain', text: string}>} */
const STATES = {
  stuck: { rank: 0, kind: 'crit', text: 'stuck' },
  silent: { rank: 1, kind: 'warn', text: 'seems stuck' },
  behind: { rank: 2, kind: 'warn', text: 'behind' },
  absent: { rank: 3, kind: 'plain', text: 'no members' },
  ok: { rank: 3, kind: 'ok', text: 'keeps up' },
  unknown: { rank: 4, kind: 'plain', text: 'unknown' },
};

/**
 * @param {Service} service
 * @returns {typeof STATES.ok}
 */
export function stateOf({ state, is_behind: isBehind, members, waiting_orders: count }) {
  if (isBehind) return STATES.behind;
  return STATES[state === 'ok' && members === 0 && count > 0 ? 'absent' : state];
}

/**
 * @param {Service} service
 * @returns {Child}
 */
function waiting({ name, state, waiting_orders: count }) {
  if (state === 'unknown') return soft('unknown');
  return countLink(address({ orders: true, waits_for: name }), count);
}

/**
 * @param {Service} service
 * @returns {Child}
 */
function refused({ name, refused: count, knows_refusals: isKnown }) {
  if (count) return badge('crit', number(count), address({ refused: true, open: true, service: name }));
  return soft(isKnown ? '0' : 'unknown');
}

/**
 * @param {Service[]} services
 * @param {boolean} withRemarks
 * @returns {Element} those that are behind come first; the others keep their places while counts come and go
 */
function servicesTable(services, withRemarks) {
  if (!services.length) return empty('The trace has seen no service that reads its topics.');
  const sorted = [...services].sort((a, b) => stateOf(a).rank - stateOf(b).rank);
  return table([
    {
      title: 'Service',
      kind: 'long',
      cell: (s) => [h('strong', null, whole(s.name)), withRemarks && s.remark !== stateOf(s).text && s.remark && h('p.soft', null, s.remark)],
    },
    { title: 'State', cell: (s) => badge(stateOf(s).kind, stateOf(s).text) },
    { title: 'Reads', kind: 'named', cell: (s) => s.topics.flatMap((topic, i) => [i && ', ', whole(topic)]) },
    { title: 'Members', kind: 'number.named', cell: (s) => (s.members === null ? soft('unknown') : number(s.members)) },
    { title: 'Orders waiting', kind: 'number.named', cell: waiting },
    { title: 'Longest wait', kind: 'number.named', cell: (s) => (s.oldest_waiting ? age(s.oldest_waiting) : soft('–')) },
    { title: 'Retrying', kind: 'number.named', cell: (s) => (s.retrying ? number(s.retrying) : soft('0')) },
    { title: 'Refused', kind: 'number.named', cell: refused },
  ], sorted, (s) => s.name);
}

/**
 * @param {Shop} shop
 * @returns {Child} nothing without a trace
 */
export function servicesCard(shop) {
  const { report } = shop;
  return report.trace
    && card('services', soFar(shop, 'Services'), link(address({ services: true }), 'Details'), servicesTable(report.trace.services, false));
}

/**
 * @param {Shop} shop
 * @returns {Child[]}
 */
export function servicesView(shop) {
  const { report } = shop;
  const former = report.trace?.former_services ?? [];
  return [h('h1', null, soFar(shop, 'Services')), h('div.card.services', null, report.trace
    ? servicesTable(report.trace.services, true) : empty('Only a trace knows the services. This monitor shows a tracker.')),
  former.length > 0 && card('former', 'No services any more', null, table([
    { title: 'Group', kind: 'long', cell: (g) => g.name },
    { title: 'Why', kind: 'long', cell: (g) => g.remark },
  ], former, (g) => g.name))];
}
