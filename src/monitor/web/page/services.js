// The services of a trace.

/** @import {Child} from './dom.js' */
/** @import {Service, Shop} from './types.js' */

import { address } from './address.js';
import { h } from './dom.js';
import { badge, card, empty, link, soft, table } from './parts.js';
import { age, number } from './words.js';

/** @type {Record<Service['state'], {rank: number, kind: 'ok'|'warn'|'crit'|'plain', text: string}>} */
const STATES = {
  stuck: { rank: 0, kind: 'crit', text: 'stuck' },
  silent: { rank: 1, kind: 'warn', text: 'seems stuck' },
  ok: { rank: 2, kind: 'ok', text: 'keeps up' },
  unknown: { rank: 3, kind: 'plain', text: 'unknown' },
};

/**
 * @param {Service} service
 * @returns {Child}
 */
function waiting({ name, state, waiting_orders: count }) {
  if (state === 'unknown') return soft('unknown');
  return count ? link(address({ orders: true, waits_for: name }), number(count)) : '0';
}

/**
 * @param {Service} service
 * @returns {Child}
 */
function refused({ name, refused: count, knows_refusals: isKnown }) {
  if (count) return badge('crit', number(count), address({ refused: true, open: true, service: name }));
  return isKnown ? '0' : soft('unknown');
}

/**
 * @param {Service[]} services
 * @param {boolean} withRemarks
 * @returns {Element} those that are behind come first
 */
function servicesTable(services, withRemarks) {
  if (!services.length) return empty('The trace has seen no service that reads its topics.');
  const sorted = [...services].sort((a, b) => STATES[a.state].rank - STATES[b.state].rank || b.waiting_orders - a.waiting_orders);
  return table([
    {
      title: 'Service',
      kind: 'long',
      cell: (s) => [h('strong', null, s.name), withRemarks && s.remark && h('p.soft', null, s.remark)],
    },
    { title: 'State', cell: (s) => badge(STATES[s.state].kind, STATES[s.state].text) },
    { title: 'Reads', kind: 'named', cell: (s) => s.topics.join(', ') },
    { title: 'Members', kind: 'number.named', cell: (s) => (s.members === null ? soft('unknown') : number(s.members)) },
    { title: 'Orders waiting', kind: 'number.named', cell: waiting },
    { title: 'Longest wait', kind: 'number.named', cell: (s) => s.oldest_waiting && age(s.oldest_waiting) },
    { title: 'Retrying', kind: 'number.named', cell: (s) => number(s.retrying) },
    { title: 'Refused', kind: 'number.named', cell: refused },
  ], sorted, (s) => s.name);
}

/**
 * @param {Shop} shop
 * @returns {Child} nothing without a trace
 */
export function servicesCard({ report }) {
  return report.trace
    && card('services', 'Services', link(address({ services: true }), 'Details'), servicesTable(report.trace.services, false));
}

/**
 * @param {Shop} shop
 * @returns {Child[]}
 */
export function servicesView({ report }) {
  return [h('h1', null, 'Services'), h('div.card.services', null, report.trace
    ? servicesTable(report.trace.services, true) : empty('Only a trace knows the services. This monitor shows a tracker.'))];
}
