// Refusals: by cause, and one by one.

/** @import {Child} from './dom.js' */
/** @import {Cause, Causes, List, Refusal, Shop} from './types.js' */

import { listControls } from './acting.js';
import { address, asked, causeAddress, changed } from './address.js';
import { h } from './dom.js';
import { refusalBadges } from './failure.js';
import { commonLines, fieldColumns } from './fields.js';
import { csvLink, listCard, sortBy } from './list.js';
import { askCauses, askList } from './monitor.js';
import { card, chip, command, countLink, empty, fold, link, orderCell, orderLink, soft, table, whole, redriveCommand } from './parts.js';
import { retryingLine } from './retrying.js';
import { money, now, number, plural, roughly, roughSum, soFar, statusLabel, time } from './words.js';

const CAUSE_FILTERS = ['like', 'summary', 'cause'];
const ON_OVERVIEW = 5;
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/**
 * @param {Shop} shop
 * @param {string} none what to say if there certainly is no refusal
 * @returns {string}
 */
export function whyNone({ report: { coverage, refusals, notes, trace } }, none) {
  if (coverage.level === 'reading') return 'The refusals are being counted.';
  if (coverage.level !== 'whole') return `No refusal is known, but history is missing: ${coverage.why}.`;
  if (refusals.at_watcher) return 'For refused and retrying orders, use the monitor of the group\'s watcher.';
  if (!refusals.is_known) return trace ? 'Refusals are unknown without a dead letter topic.' : 'Refusals may be unknown.';
  const blind = notes.find((n) => n.note === 'unknown_refusals' || n.note === 'history_cut');
  return blind ? `No refusal is known. ${blind.text}.` : none;
}

/**
 * @param {Shop} shop
 * @param {Causes} all
 * @param {URLSearchParams} [list] the filters that they were counted with, which the links keep
 * @returns {Child[]} the monitor sends the most frequent cause of today first
 */
function causesTable(shop, { causes, cause_count: count }, list = new URLSearchParams()) {
  if (!causes.length) return [empty(whyNone(shop, 'No refusal is open.'))];
  const { midnight } = shop.overview;
  const from = Date.parse(list.get('from') ?? '') > Date.parse(midnight) ? list.get('from') : midnight;
  const open = (/** @type {Cause} */ c) => causeAddress(c, { open: true }, list);
  const today = (/** @type {Cause} */ c) => causeAddress(c, { from }, list);
  return [
    table([
      {
        title: 'Cause',
        kind: 'long',
        cell: (c) => [link(c.open ? open(c) : today(c), c.title || c.cause || 'no reason is known', c.is_shape && soft(' (similar causes)')),
          c.example_text && h('div.soft', null, `Example: ${c.example_text}`),
          c.service && h('p.soft.refuser', null, whole(c.service)), ...commonLines(c.common ?? [], open(c))],
      },
      { title: 'Today', kind: 'number.named', cell: (c) => countLink(today(c), c.today) },
      { title: 'Open', kind: 'number.named', cell: (c) => countLink(open(c), c.open) },
      { title: 'Open value', kind: 'number.sum.named', cell: (c) => roughSum(c.value ?? []) },
      { title: 'Latest', kind: 'number.named', cell: (c) => `${roughly(now() - Date.parse(c.latest))} ago` },
    ], causes, (c) => `${c.service} ${c.key} ${c.response}`),
    causes.some((c) => c.varies) && h('p.soft.more', null, '# stands for a value that varies.'),
    count > causes.length && h('p.soft.more', null, `and ${plural(count - causes.length, 'more cause')}`)];
}

/**
 * @param {Shop} shop
 * @returns {Element}
 */
export function causesCard(shop) {
  const { open } = shop.report.refusals;
  return card('causes', 'Refusals by cause', open && link(address({ refused: true }), soFar(shop, `${number(open)} open`)),
    ...causesTable(shop, { ...shop.overview, causes: shop.overview.causes.slice(0, ON_OVERVIEW) }));
}

/**
 * @param {List} list
 * @returns {Element}
 */
function commands({ redrive, redrive_warning: warning, earlier, dismiss }) {
  return h('div.card.commands', { 'data-key': 'commands' }, fold('For operators: send again or dismiss',
    redrive && h('p', null, 'When the cause is fixed, send these orders again:'),
    ...(redrive ? redriveCommand(redrive, earlier) : []),
    ...(warning ?? '').split('\n').map((line) => line && h('p', null, line)),
    h('p', null, 'If nobody will fix it, dismiss the refusals:'),
    command(dismiss ?? '')));
}

/**
 * @param {Refusal} refusal
 * @returns {Child[]}
 */
export function refusalState(refusal) {
  const { dismissed_by: by, note } = refusal;
  return [...refusalBadges(refusal), (by || note) && soft(by && ` by ${by}`, note && `: ${note}`)];
}

/**
 * @param {List['rows'][number]} row
 * @returns {Child[]} the beginning of a UUID tells it from the others, so the page may cut it
 */
function refusedOrder(row) {
  return UUID.test(row.id ?? '') ? [h('span.uuid', { title: row.id }, ...orderCell(row))] : orderCell(row);
}

/**
 * @param {Shop} shop
 * @returns {Promise<Child[]>}
 */
export async function refusedView(shop) {
  if (shop.report.refusals.at_watcher) return [h('div.title', null, h('h1', null, 'Refused'), h('p', null, whyNone(shop, '')))];
  const query = asked();
  const service = query.get('service');
  const key = CAUSE_FILTERS.flatMap((name) => query.getAll(name))[0] ?? null;
  const cause = shop.overview.causes.find((c) => c.key === key && (c.service ?? '') === service
    && (!c.response || c.response.endsWith(query.get('response') ?? 'any')));
  const isNarrowed = key !== null || query.has('service');
  const [list, causes] = await Promise.all([askList(location.search), isNarrowed ? null : askCauses(location.search)]);
  const controls = listControls(shop, list, query);
  const namesServices = Boolean(shop.report.trace) || new Set(list.rows.map((r) => r.refusal?.service)).size > 1;
  const culprit = query.has('open') ? cause?.title : null; // closed refusals may have another one
  const title = `Refused${service ? ` by ${service}` : ''}${key ? `: ${culprit ?? cause?.cause ?? key}` : ''}`;
  return [
    h('div.title', null, h('h1', null, title),
      h('p', null, (list.count || shop.report.refusals.is_known) && plural(list.count, 'refusal')), csvLink(list)),
    !isNarrowed && retryingLine(shop),
    list.dismiss && commands(list),
    causes?.causes.length && h('div.card.causes.folded', { 'data-key': 'causes' },
      fold(`${plural(causes.cause_count, 'cause')} today, or still open`, ...causesTable(shop, causes, query))),
    listCard(shop, list, {
      toolbar: controls.toolbar,
      columns: [
        ...controls.columns,
        { title: 'Order', sort: sortBy('id'), cell: (r) => (r.id ? refusedOrder(r) : r.refusal && orderLink(r.refusal.record)) },
        { title: 'Cause', kind: 'long.why', cell: (r) => r.refusal?.summary },
        { title: 'State', cell: (r) => r.refusal && refusalState(r.refusal) },
        { title: 'Service', kind: 'named', cell: (r) => namesServices && (whole(r.refusal?.service) || r.refusal?.refused_by) },
        {
          title: 'Step',
          kind: 'status',
          sort: sortBy('status'),
          cell: (r) => [statusLabel(shop, r.status), r.refusal?.part && soft(' ', whole(r.refusal.part))],
        },
        { title: 'Refused', kind: 'time', sort: sortBy('since', true), cell: (r) => time(r.since) },
        { title: 'Value', kind: 'number', sort: sortBy('total', true), cell: (r) => money(r.total, r.currency) },
        { title: 'Customer', kind: 'named', sort: sortBy('customer'), cell: (r) => r.customer && orderLink(r.customer) },
        ...fieldColumns(shop, list),
      ],
      chips: [
        chip('All', !isNarrowed && !query.has('open'),
          changed(Object.fromEntries(['open', 'service', 'cause_contains', ...CAUSE_FILTERS].map((name) => [name, null])))),
        chip('Open', query.has('open'), changed({ open: !query.has('open') }))],
      shownFilters: [...CAUSE_FILTERS, 'service'],
      dateTitle: 'Refused',
      none: location.search === address({ refused: true }) ? whyNone(shop, 'No order has been refused.') : 'No refusals match.',
      keyOf: (r) => `${r.refusal?.record} ${r.refusal?.service}`,
    })];
}
