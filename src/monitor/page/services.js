// The services of a trace.

/** @import {Child} from './dom.js' */
/** @import {Service, Shop} from './types.js' */

import { address } from './address.js';
import { h } from './dom.js';
import { badge, card, countLink, empty, link, soft, table, whole } from './parts.js';
import { age, now, number, soFar } from './words.js';

const FRESH_MS = 60000; // a trace that runs sees the commits every few seconds

/** @type {Record<Service['state']|'behind'|'absent'|'late'|'uncommitted'|'past', {rank: number, kind: 'ok'|'warn'|'crit'|'plain', text: string}>} */
const STATES = {
  stuck: { rank: 0, kind: 'crit', text: 'stuck' },
  silent: { rank: 1, kind: 'warn', text: 'seems stuck' },
  behind: { rank: 2, kind: 'warn', text: 'behind' },
  absent: { rank: 3, kind: 'plain', text: 'no members' },
  uncommitted: { rank: 3, kind: 'plain', text: 'lag unknown' },
  late: { rank: 3, kind: 'plain', text: 'no recent commit' },
  past: { rank: 3, kind: 'plain', text: 'kept up' },
  ok: { rank: 3, kind: 'ok', text: 'keeps up' },
  unknown: { rank: 4, kind: 'plain', text: 'unknown' },
};

/**
 * The state "ok" only says that there is no alarm, which is too little for "keeps up".
 * @param {Service} service
 * @param {boolean} [isPast] the trace no longer sees the commits
 * @returns {typeof STATES.ok}
 */
export function stateOf(service, isPast = false) {
  if (service.is_behind) return STATES.behind;
  if (service.state !== 'ok') return STATES[service.state];
  if (service.members === 0) return STATES.absent;
  if (service.lacks_commit) return STATES.uncommitted;
  if (service.is_commit_late) return STATES.late;
  return isPast ? STATES.past : STATES.ok;
}

/**
 * @param {Service} service
 * @returns {string[]} also those that only its dead letters show, as with a share group
 */
export function topicsOf(service) {
  return service.topics.concat(service.inferred_topics ?? []);
}

/**
 * @param {Service} service
 * @returns {boolean}
 */
function knowsLag({ state, lacks_commit: lacksCommit }) {
  return state !== 'unknown' && !lacksCommit;
}

/**
 * @param {Shop} shop
 * @param {string[]} names of the services for which the orders of a list wait
 * @returns {Child[]}
 */
export function unknownLagLines({ report }, names) {
  return (report.trace?.services ?? []).filter((s) => names.includes(s.name) && !knowsLag(s))
    .map((s) => h('p.soft.unjudged', null, `The lag of ${s.name} is unknown, so other orders may wait for it.`));
}

/**
 * @param {Service} service
 * @returns {Child|Child[]}
 */
function waiting(service) {
  const count = countLink(address({ orders: true, waits_for: service.name }), service.waiting_orders);
  if (knowsLag(service)) return count;
  return service.waiting_orders ? [count, '+'] : soft('unknown');
}

/**
 * @param {Service} service
 * @returns {Child}
 */
function remarkLine(service) {
  const remarks = [service.remark !== stateOf(service).text && service.remark, service.lacks_commit && 'it has never committed in a partition'];
  return remarks.some(Boolean) && h('p.soft', null, remarks.filter(Boolean).join('; '));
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
 * @param {{services: Service[], known_until: ?string}} trace
 * @param {boolean} withRemarks
 * @returns {Element} those that are behind come first; the others keep their places while counts come and go
 */
function servicesTable({ services, known_until: knownUntil }, withRemarks) {
  if (!services.length) return empty('The trace has seen no service that reads its topics.');
  const isPast = knownUntil !== null && now() - Date.parse(knownUntil) > FRESH_MS;
  const sorted = [...services].sort((a, b) => stateOf(a).rank - stateOf(b).rank);
  return table([
    {
      title: 'Service',
      kind: 'long',
      cell: (s) => [h('strong', null, whole(s.name)), withRemarks && remarkLine(s)],
    },
    { title: 'State', cell: (s) => badge(stateOf(s, isPast).kind, stateOf(s, isPast).text) },
    { title: 'Reads', kind: 'named', cell: (s) => topicsOf(s).flatMap((topic, i) => [i && ', ', whole(topic)]) },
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
    && card('services', soFar(shop, 'Services'), link(address({ services: true }), 'Details'), servicesTable(report.trace, false));
}

/**
 * @param {Shop} shop
 * @returns {Child[]}
 */
export function servicesView(shop) {
  const { report } = shop;
  const former = report.trace?.former_services ?? [];
  return [h('h1', null, soFar(shop, 'Services')), h('div.card.services', null, report.trace
    ? servicesTable(report.trace, true) : empty('Only a trace knows the services. This monitor shows a tracker.')),
  former.length > 0 && card('former', 'No services any more', null, table([
    { title: 'Group', kind: 'long', cell: (g) => g.name },
    { title: 'Why', kind: 'long', cell: (g) => g.remark },
  ], former, (g) => g.name))];
}
