// Refusals: by cause, and one by one. The page changes nothing; it shows the commands that do.

/** @import {Child} from './dom.js' */
/** @import {Cause, Refusal, Shop} from './types.js' */

import { address, asked, causeAddress, changed } from './address.js';
import { h } from './dom.js';
import { chip, csvLink, listCard, sortBy } from './list.js';
import { askList } from './monitor.js';
import { badge, card, countLink, empty, fold, link, orderLink, soft, table } from './parts.js';
import { money, now, number, plural, roughly, roughSum, statusLabel, time } from './words.js';

const ON_OVERVIEW = 5;

/** @type {Record<Refusal['state'], 'ok'|'warn'|'crit'|'plain'>} */
const KINDS = { refused: 'crit', 'sent again': 'warn', processed: 'ok', dismissed: 'plain' };

/**
 * @param {Shop} shop
 * @param {number} max
 * @returns {Child[]} the monitor sends the most frequent cause of today first
 */
function causesTable({ overview, report }, max) {
  const causes = overview.causes.slice(0, max);
  if (!causes.length) return [empty(report.refusals.is_complete ? 'No refusal is open.' : 'The refusals are being counted.')];
  const open = (/** @type {Cause} */ c) => causeAddress(c.key, c.service);
  const today = (/** @type {Cause} */ c) => causeAddress(c.key, c.service, { from: overview.midnight });
  return [
    table([
      { title: 'Cause', kind: 'long', cell: (c) => link(c.open ? open(c) : today(c), c.cause || 'no reason is known') },
      { title: 'Service', cell: (c) => c.service },
      { title: 'Today', kind: 'number.named', cell: (c) => countLink(today(c), c.today) },
      { title: 'Open', kind: 'number.named', cell: (c) => countLink(open(c), c.open) },
      { title: 'Open value', kind: 'number.named', cell: (c) => roughSum(c.value ?? []) },
      { title: 'Latest', kind: 'number.named', cell: (c) => `${roughly(now() - Date.parse(c.latest))} ago` },
    ], causes, (c) => `${c.service} ${c.key}`),
    causes.some((c) => /(^|\W)#(\W|$)/.test(c.cause ?? '')) && h('p.soft.more', null, '# stands for a value that varies.'),
    overview.cause_count > causes.length
      && h('p.soft.more', null, `and ${plural(overview.cause_count - causes.length, 'more cause')}`)];
}

/**
 * @param {Shop} shop
 * @returns {Element}
 */
export function causesCard(shop) {
  const { open } = shop.report.refusals;
  return card('causes', 'Refusals by cause', open && link(address({ refused: true }), `${number(open)} open`),
    ...causesTable(shop, ON_OVERVIEW));
}

/**
 * @param {string} text
 * @returns {Element} its lines break between words, and not after the dashes of an option
 */
function command(text) {
  return h('pre', null, ...text.split(/( )/).map((word) => (word === ' ' ? word : h('span', null, word))));
}

/**
 * @param {Cause} cause
 * @returns {Element}
 */
function commands({ redrive, dismiss }) {
  return h('div.card.commands', { 'data-key': 'commands' }, fold('For operators: send again or dismiss',
    redrive && h('p', null, 'When the cause is fixed, send these orders again:'),
    redrive && command(redrive),
    h('p', null, 'If nobody will fix it, dismiss the refusals:'),
    command(dismiss ?? '')));
}

/**
 * @param {Refusal} refusal
 * @returns {Child[]}
 */
export function refusalState({ state, dismissed_by: by, note }) {
  return [badge(KINDS[state], state), (by || note) && soft(by && ` by ${by}`, note && `: ${note}`)];
}

/**
 * @param {Shop} shop
 * @returns {Promise<Child[]>}
 */
export async function refusedView(shop) {
  const query = asked();
  const list = await askList(location.search);
  const service = query.get('service');
  const cause = shop.overview.causes.find((c) => c.key === query.get('cause') && (c.service ?? '') === service);
  const isNarrowed = query.has('cause') || query.has('service');
  const title = `Refused${service ? ` by ${service}` : ''}${query.get('cause') ? `: ${cause?.cause ?? query.get('cause')}` : ''}`;
  return [
    h('div.title', null, h('h1', null, title),
      h('p', null, `${shop.report.refusals.is_complete ? '' : 'at least '}${plural(list.count, 'refusal')}`), csvLink(list)),
    cause?.open && commands(cause),
    !isNarrowed && shop.overview.causes.length && card('causes', 'By cause', 'today, or still open', ...causesTable(shop, Infinity)),
    listCard(list, {
      columns: [
        { title: 'Order', sort: sortBy('id'), cell: (r) => (r.id ? orderLink(r.id) : r.refusal?.record) },
        { title: 'Step', sort: sortBy('status'), cell: (r) => statusLabel(shop, r.status) },
        { title: 'Customer', sort: sortBy('customer'), cell: (r) => r.customer && orderLink(r.customer) },
        { title: 'Refused', kind: 'time', sort: sortBy('since', true), cell: (r) => time(r.since) },
        { title: 'Value', kind: 'number', sort: sortBy('total', true), cell: (r) => money(r.total, r.currency) },
        { title: 'Service', kind: 'named', cell: (r) => r.refusal?.refused_by ?? r.refusal?.service },
        { title: 'Cause', kind: 'long', cell: (r) => r.refusal?.error },
        { title: 'State', cell: (r) => r.refusal && refusalState(r.refusal) },
      ],
      chips: [
        chip('All', !isNarrowed && !query.has('open'), changed({ open: null, cause: null, service: null })),
        chip('Open', query.has('open'), changed({ open: !query.has('open') }))],
      dateTitle: 'Refused',
      none: location.search === address({ refused: true }) ? 'No order has been refused.' : 'No refusals match.',
      keyOf: (r) => `${r.refusal?.record} ${r.refusal?.service}`,
    })];
}
