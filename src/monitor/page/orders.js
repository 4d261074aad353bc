// The list of orders, and the overdue ones on the overview.

/** @import {Child} from './dom.js' */
/** @import {Row, Shop} from './types.js' */

import { retryingColumn } from './acting.js';
import { address, asked, changed } from './address.js';
import { h } from './dom.js';
import { guessedLine } from './endings.js';
import { failureBadges } from './failure.js';
import { commonLines, fieldColumns } from './fields.js';
import { incidentCard } from './incidents.js';
import { csvLink, listCard, rowKey, sortBy } from './list.js';
import { askIncident, askList } from './monitor.js';
import { badge, card, chip, link, orderCell, orderLink, soft, table } from './parts.js';
import { askedCause, retryError, retryingCard, retryingCommands } from './retrying.js';
import { unknownLagLines } from './services.js';
import { countOverdue } from './banner.js';
import { age, capital, duration, money, number, plural, statusLabel, sum, time } from './words.js';

const ON_OVERVIEW = 3;
const CURRENCIES = 4; // in the title

/**
 * @param {Row} row
 * @returns {string}
 */
function limitOf({ limit_ms: limitMs, limit_working_days: days }) {
  return days ? plural(days, 'working day') : duration(limitMs ?? 0);
}

/**
 * @param {Shop} shop
 * @param {Row} row
 * @returns {Child[]}
 */
function remark(shop, row) {
  const { refusal, retry, stuck, is_overdue: isOverdue, lacks_beginning: lacksBeginning } = row;
  const refused = refusal ? [...failureBadges(shop, { refusal }), ' ', soft(refusal.refused_by && `${refusal.refused_by}: `, refusal.summary)] : [];
  const retrying = retry ? [refusal && h('br'), ...failureBadges(shop, { retry }), ' ', soft(retryError(retry))] : [];
  if (refusal || retry) return [...refused, ...retrying];
  if (stuck) return [badge('crit', 'stuck'), ' ', soft(`at ${stuck.service}: ${stuck.record}`)];
  if (lacksBeginning) return [soft('its beginning is no longer known')];
  return isOverdue ? [badge('warn', 'overdue'), ' ', soft(`limit ${limitOf(row)}`)] : [];
}

/**
 * @param {Row} row
 * @returns {?{order: string}} null unless its order is retrying
 */
function retryingOf({ id, retry }) {
  return retry ? { order: id || retry.record } : null;
}

/**
 * @param {Shop} shop
 * @param {?string} key of a cause
 * @returns {string}
 */
function retryingTitle(shop, key) {
  const found = askedCause(shop);
  const cause = found?.title ?? found?.cause ?? key;
  return ` that are retrying${cause ? `: ${cause}` : ''}`;
}

/**
 * @param {Shop} shop
 * @returns {string}
 */
function titleOf(shop) {
  const query = asked();
  const statuses = query.getAll('status').map((status) => statusLabel(shop, status)).join(' or ');
  let title = query.has('open') ? 'Open orders' : 'Orders';
  if (query.has('overdue')) title = 'Overdue orders';
  if (query.has('retrying')) title += retryingTitle(shop, query.get('retrying'));
  if (query.has('incident')) title += ' of an incident';
  if (query.has('customer')) title += ` of ${query.get('customer')}`;
  if (query.has('waits_for')) title += ` that wait for ${query.get('waits_for')}`;
  return statuses ? `${title}: ${statuses}` : title;
}

/**
 * @param {Shop} shop
 * @returns {Child[]} several statuses can be chosen at once
 */
function chips(shop) {
  const query = asked();
  const chosen = query.getAll('status');
  const filters = ['open', 'overdue', 'status', 'waits_for', 'customer', 'incident', 'retrying', 'response'];
  const isAll = !filters.some((name) => query.has(name));
  return [
    chip('All', isAll, changed(Object.fromEntries(filters.map((name) => [name, null])))),
    chip('Open', query.has('open'), changed({ open: !query.has('open') })),
    chip('Overdue', query.has('overdue'), changed({ overdue: !query.has('overdue') })),
    (shop.report.retrying_orders.orders || query.has('retrying'))
      && chip('Retrying', query.has('retrying'), changed({ retrying: !query.has('retrying'), response: null })),
    shop.report.orders.statuses.length && h('span.gap'),
    ...shop.report.orders.statuses.map(({ status }) => chip(capital(statusLabel(shop, status)), chosen.includes(status),
      changed({ status: chosen.includes(status) ? chosen.filter((s) => s !== status) : [...chosen, status] })))];
}

/**
 * A short list of overdue orders is no good news if others could not be judged.
 * @param {Shop} shop
 * @returns {Child}
 */
function unjudgedLine(shop) {
  const chosen = asked().getAll('status');
  const { statuses } = shop.report.orders;
  const listed = statuses.filter((s) => chosen.includes(s.status));
  const groups = (listed.length ? listed : statuses).flatMap(({ status, without_limit: noLimit, without_beginning: noBeginning }) => {
    const orders = (/** @type {number} */ count) => link(address({ orders: true, status, sort: 'since' }),
      `${plural(count, 'order')} in ${statusLabel(shop, status)}`);
    return [...(noLimit ? [[orders(noLimit), ' without a limit']] : []),
      ...(noBeginning ? [[orders(noBeginning), ' whose beginning is no longer known']] : [])];
  });
  return groups.length && h('p.soft.unjudged', { 'data-key': 'unjudged' }, 'Not judged: ',
    ...groups.flatMap((group, i) => [i > 0 && '; ', ...group]), '.');
}

/**
 * @param {Shop} shop
 * @returns {Promise<Child[]>}
 */
export async function ordersView(shop) {
  const id = asked().getAll('incident').at(-1);
  const [list, incident] = await Promise.all([askList(location.search), id ? askIncident(shop, id) : null]);
  if (incident?.list === null) {
    return [h('h1', null, 'Incident'), incidentCard(incident), h('p.soft', null, 'No list can show the orders that never arrived.')];
  }
  const { lacks } = shop.report.orders;
  return [
    h('div.title', null, h('h1', null, titleOf(shop)),
      h('p', null, [plural(list.count, 'order'), sum(list.value, CURRENCIES)].filter(Boolean).join(' worth ')), csvLink(list)),
    incident && incidentCard(incident),
    asked().get('retrying') === '' && !list.filters.length && retryingCard(shop),
    !list.filters.length && retryingCommands(shop),
    ...unknownLagLines(shop, asked().getAll('waits_for')),
    asked().has('overdue') && unjudgedLine(shop),
    asked().has('overdue') && guessedLine(shop),
    listCard(shop, list, {
      columns: [
        { title: 'Order', sort: sortBy('id'), cell: orderCell },
        { title: 'Status', kind: 'status', sort: sortBy('status'), cell: (o) => statusLabel(shop, o.status) },
        { title: 'Customer', sort: sortBy('customer'), cell: (o) => o.customer && orderLink(o.customer) },
        ...fieldColumns(shop, list),
        { title: 'In status since', kind: 'time.named', sort: sortBy('since', true), cell: (o) => time(o.since) },
        { title: 'Waiting', kind: 'number.named', cell: (o) => o.is_open && age(o.since) },
        { title: 'Value', kind: 'number', sort: sortBy('total', true), cell: (o) => money(o.total, o.currency) },
        { title: 'Remark', kind: 'long', cell: (o) => remark(shop, o) },
        retryingColumn(shop, retryingOf),
      ],
      chips: chips(shop),
      shownFilters: ['overdue', 'status', 'customer', 'waits_for', 'incident'],
      dateTitle: 'In status since',
      none: 'No orders match.',
      keyOf: rowKey,
    }),
    lacks && h('p.soft', null, `This monitor lacks ${lacks}, so orders may be further along.`)];
}

/**
 * @param {Shop} shop
 * @returns {Promise<Child>} nothing if no order is overdue
 */
export async function overdueCard(shop) {
  if (!countOverdue(shop.report)) return null;
  const overdue = { orders: true, overdue: true, sort: 'since' };
  const { count, rows } = await askList(address({ ...overdue, rows: `${ON_OVERVIEW}`, no_common: true }));
  return count && card('overdue', 'Longest overdue', link(address(overdue), `${number(count)} overdue`), table([
    { title: 'Order', cell: (o) => [...orderCell(o), ' ', ...failureBadges(shop, o)] },
    { title: 'Status', cell: (o) => statusLabel(shop, o.status) },
    { title: 'Waiting', kind: 'number.named', cell: (o) => age(o.since) },
    { title: 'Limit', kind: 'number.named', cell: (o) => soft(limitOf(o)) },
    { title: 'Value', kind: 'number', cell: (o) => money(o.total, o.currency) },
  ], rows, rowKey));
}

/**
 * @param {Shop} shop
 * @returns {Promise<Child>} nothing unless today's failed orders have something in common
 */
export async function failedCard(shop) {
  const { report, overview } = shop;
  const status = report.orders.statuses.filter((s) => s.ending === 'failed' && s.today).map((s) => s.status);
  if (!status.length) return null;
  const failed = address({ orders: true, status, from: overview.midnight });
  const { count, common } = await askList(`${failed}&rows=0`);
  const labels = status.map((name) => statusLabel(shop, name)).join(' or ');
  return common.length && card('failed', `What the ${labels} orders have in common`, link(failed, `${number(count)} today`),
    ...commonLines(common, failed));
}
