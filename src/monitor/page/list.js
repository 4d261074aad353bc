// A list that the monitor narrows, sorts and pages. The address of the page is the query.

/** @import {Child} from './dom.js' */
/** @import {Column} from './parts.js' */
/** @import {List, Row, Shop} from './types.js' */

import { address, asked, changed } from './address.js';
import { h } from './dom.js';
import { columnChoice, commonLines, filterInputs, withFilter } from './fields.js';
import { badge, chip, empty, link, soft, table } from './parts.js';
import { capital, now, number } from './words.js';

// As in list_request.h.
const PAGE_ROWS = 50;
const CSV_ROWS = 100000;

// The filters that each list has controls for.
const IN_FORM = ['from', 'to', 'min', 'max', 'field'];
const WITH_CONTROLS = ['open', ...IN_FORM];

const MINUTE_MS = 60000;

/**
 * @param {string} name of a column, as the monitor knows it
 * @param {boolean} [descendsFirst]
 * @returns {Column<Row>['sort']}
 */
export function sortBy(name, descendsFirst = false) {
  const present = asked().get('sort');
  const [first, second] = descendsFirst ? [`-${name}`, name] : [name, `-${name}`];
  const orders = new Map([[name, 'ascending'], [`-${name}`, 'descending']]);
  return { href: changed({ sort: present === first ? second : first }), order: orders.get(present ?? '') ?? null };
}

/**
 * The address has moments and not dates, so that it means the same in a colleague's time zone.
 * @param {'from'|'to'} name
 * @returns {string[]} the first or last minute, as the reader's date and time; no time for a whole day
 */
function limitOf(name) {
  const ms = Date.parse(asked().get(name) ?? '') - (name === 'to' ? 1 : 0);
  if (Number.isNaN(ms)) return ['', ''];
  const [date, time] = new Date(ms - new Date(ms).getTimezoneOffset() * MINUTE_MS).toISOString().slice(0, 16).split('T');
  return [date, time === (name === 'to' ? '23:59' : '00:00') ? '' : time];
}

/**
 * Shows the browser's message at an input of the form.
 * @param {HTMLFormElement} form
 * @param {string} name
 * @returns {null}
 */
function refuseRange(form, name) {
  const input = /** @type {HTMLInputElement} */ (form.elements.namedItem(name));
  input.setCustomValidity('The range ends before it begins.');
  input.reportValidity();
  for (const type of ['input', 'reset']) form.addEventListener(type, () => input.setCustomValidity(''), { once: true });
  return null;
}

/**
 * @param {HTMLFormElement} form made by rangeForm
 * @returns {?string} the address of the narrowed list; null if the form shows an error instead
 */
export function rangeAddress(form) {
  const data = new FormData(form);
  const valueOf = (/** @type {string} */ name) => `${data.get(name) ?? ''}`.trim();
  const moment = (/** @type {string} */ name, /** @type {string} */ usualTime, /** @type {number} */ shiftMs) => {
    const time = valueOf(`${name}_time`);
    const date = valueOf(name) || (time && (valueOf('from') || valueOf('to') || new Date(now()).toLocaleDateString('sv'))); // 2026-12-31
    return date && new Date(Date.parse(`${date}T${time || usualTime}`) + shiftMs).toISOString();
  };
  const [from, to, min, max] = [moment('from', '00:00', 0), moment('to', '23:59', MINUTE_MS), valueOf('min'), valueOf('max')];
  if (from && to && from >= to) return refuseRange(form, 'to');
  if (min && max && Number(min) > Number(max)) return refuseRange(form, 'max');
  return changed({ from, to, min, max, ...(valueOf('value') && { field: withFilter(valueOf('field'), valueOf('value')) }) });
}

/**
 * @param {Shop} shop
 * @param {string} dateTitle
 * @returns {Element}
 */
function rangeForm(shop, dateTitle) {
  const query = asked();
  const limit = (/** @type {'from'|'to'} */ name) => [
    h('input', { name, type: 'date', max: '9998-12-31', value: limitOf(name)[0], 'aria-label': `${dateTitle} ${name}` }),
    h('input', { name: `${name}_time`, type: 'time', value: limitOf(name)[1], 'aria-label': `Time ${name}` })];
  const amount = (/** @type {string} */ name, /** @type {string} */ word) => h('input',
    { name, type: 'number', step: 'any', value: query.get(name) ?? '', 'aria-label': `Value ${word}` });
  return h('form.range', null,
    h('div', null, soft(dateTitle), ...limit('from')),
    h('div', null, soft('to'), ...limit('to')),
    h('div', null, soft('Value'), amount('min', 'from'), soft('to'), amount('max', 'to')),
    ...filterInputs(shop),
    h('button', null, 'Apply'),
    IN_FORM.some((name) => query.has(name)) && link(changed({ from: null, to: null, min: null, max: null, field: null }), 'Clear'));
}

/**
 * The changes of the reader's clock in the last three years, the newest first, as arguments of a CSV file.
 * @returns {string}
 */
function clockChanges() {
  const [MINUTE, WEEK] = [60_000, 7 * 86_400_000];
  const offset = (/** @type {number} */ ms) => -new Date(ms).getTimezoneOffset();
  const present = Math.floor(Date.now() / MINUTE) * MINUTE;
  const changes = [];
  for (let end = present; end > present - 157 * WEEK; end -= WEEK) {
    const before = offset(end - WEEK);
    if (before === offset(end)) continue;
    let at = end;
    for (const step of [60 * MINUTE, MINUTE]) {
      while (offset(at - step) !== before) at -= step;
    }
    changes.push(`&utc_before=${new Date(at).toISOString()},${before}`);
  }
  return changes.join('');
}

/**
 * @param {List} list
 * @returns {Child}
 */
export function csvLink({ count }) {
  const href = `list.csv${address({
    page: null,
    utc_offset: `${-new Date().getTimezoneOffset()}`,
    decimal_comma: (0.5).toLocaleString().includes(','),
  }, asked())}${clockChanges()}`;
  return count && h('a.button', { href, download: true },
    count > CSV_ROWS ? `Download the first ${number(CSV_ROWS)} as CSV` : 'Download as CSV');
}

/**
 * @param {List} list
 * @returns {Child}
 */
function pager({ count, rows }) {
  const page = Number(asked().get('page') ?? 1);
  const before = (page - 1) * PAGE_ROWS;
  const previous = Math.min(page - 1, Math.ceil(count / PAGE_ROWS));
  const button = (/** @type {string} */ text, /** @type {number} */ to) => h('a.button',
    { href: changed({ page: to > 1 && `${to}` }), 'data-key': text }, text);
  return (page > 1 || count > PAGE_ROWS) && h('nav.pager', { 'aria-label': 'Pages' },
    rows.length && soft(`${number(before + 1)} to ${number(before + rows.length)} of ${number(count)}`),
    page > 1 && button('Previous', previous),
    before + rows.length < count && button('Next', page + 1));
}

/**
 * An address may have any filter of the monitor, and none may narrow the list unseen.
 * @param {List} list
 * @param {string[]} shown the filters that the view shows itself
 * @returns {Child[]} a chip for each other one, which removes it
 */
function otherFilters({ filters }, shown) {
  return filters.filter((name) => !WITH_CONTROLS.includes(name) && !shown.includes(name))
    .map((name) => chip(`${capital(name.replaceAll('_', ' '))}: ${asked().getAll(name).join(' or ')}`, true, changed({ [name]: null })));
}

/**
 * @param {Row} row
 * @returns {string}
 */
export function rowKey({ id, customer, refusal }) {
  return id === null ? refusal?.record ?? '' : `${id} ${customer}`;
}

/**
 * @param {Shop} shop
 * @param {List} list
 * @param {{columns: Column<Row>[], chips: Child[], dateTitle: string, none: string, keyOf: (row: Row) => string,
 *   shownFilters: string[], toolbar?: Child}} parts
 * @returns {Element}
 */
export function listCard(shop, list, { columns, chips, dateTitle, none, keyOf, shownFilters, toolbar }) {
  const inUse = IN_FORM.flatMap((name) => asked().getAll(name)).length;
  return h('div.card.list', { 'data-key': 'list' },
    h('div.controls', null, h('div.chips', null, ...chips, ...otherFilters(list, shownFilters)),
      h('details', { open: inUse > 0 },
        h('summary', null, shop.overview.fields.length ? 'Filters and columns' : 'Filters', ' ', inUse && badge('plain', `${inUse} in use`)),
        rangeForm(shop, dateTitle), columnChoice(shop, list))),
    list.ignored && h('p.soft.more', null, `This list cannot be narrowed by ${list.ignored}.`),
    list.common.length && h('div.shared', { 'data-key': 'common' }, h('strong', null, 'What these orders have in common'),
      ...commonLines(list.common, location.search)),
    toolbar,
    list.rows.length ? h('div.rows', { 'data-key': 'rows' }, table(columns, list.rows, keyOf))
      : empty(list.count ? 'The list has no such page.' : none),
    pager(list));
}
