// A list that the monitor narrows, sorts and pages. The address of the page is the query.

/** @import {Child} from './dom.js' */
/** @import {Column} from './parts.js' */
/** @import {List, Row} from './types.js' */

import { address, asked, changed } from './address.js';
import { h } from './dom.js';
import { empty, link, soft, table } from './parts.js';
import { number } from './words.js';

// As in list_request.h.
const PAGE_ROWS = 50;
const CSV_ROWS = 100000;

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
 * A link that switches a filter on or off.
 * @param {string} text
 * @param {boolean} isOn
 * @param {string} href
 * @returns {Element}
 */
export function chip(text, isOn, href) {
  return h('a.chip', { href, 'aria-current': isOn && 'true', 'data-key': text }, text);
}

/**
 * The address has moments and not dates, so that it means the same in a colleague's time zone.
 * @param {?string} moment
 * @param {number} [shiftMs]
 * @returns {string} the reader's date, as an input has it
 */
function dateOf(moment, shiftMs = 0) {
  const ms = Date.parse(moment ?? '') + shiftMs;
  return Number.isNaN(ms) ? '' : new Date(ms - new Date(ms).getTimezoneOffset() * 60000).toISOString().slice(0, 10);
}

/**
 * @param {HTMLFormElement} form made by rangeForm
 * @returns {string} the address of the narrowed list
 */
export function rangeAddress(form) {
  const data = new FormData(form);
  const valueOf = (/** @type {string} */ name) => `${data.get(name)}`;
  const midnight = (/** @type {string} */ date, /** @type {number} */ daysLater) => {
    const at = new Date(`${date}T00:00`);
    return date && new Date(at.setDate(at.getDate() + daysLater)).toISOString();
  };
  return changed({
    from: midnight(valueOf('from'), 0), to: midnight(valueOf('to'), 1), min: valueOf('min'), max: valueOf('max'),
  });
}

/**
 * @param {string} dateTitle
 * @returns {Element}
 */
function rangeForm(dateTitle) {
  const query = asked();
  const date = (/** @type {string} */ name, /** @type {number} */ shiftMs) => h('input',
    { name, type: 'date', max: '9998-12-31', value: dateOf(query.get(name), shiftMs), 'aria-label': `${dateTitle} ${name}` });
  const amount = (/** @type {string} */ name, /** @type {string} */ word) => h('input',
    { name, type: 'number', step: 'any', value: query.get(name) ?? '', 'aria-label': `Value ${word}` });
  return h('form.range', null,
    h('div', null, soft(dateTitle), date('from', 0), soft('to'), date('to', -1)),
    h('div', null, soft('Value'), amount('min', 'from'), soft('to'), amount('max', 'to')),
    h('button', null, 'Apply'),
    ['from', 'to', 'min', 'max'].some((name) => query.has(name))
      && link(changed({ from: null, to: null, min: null, max: null }), 'Clear'));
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
  }, asked())}`;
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
 * @param {Row} row
 * @returns {string}
 */
export function rowKey({ id, customer, refusal }) {
  return id === null ? refusal?.record ?? '' : `${id} ${customer}`;
}

/**
 * @param {List} list
 * @param {{columns: Column<Row>[], chips: Child[], dateTitle: string, none: string, keyOf: (row: Row) => string,
 *   toolbar?: Child}} parts
 * @returns {Element}
 */
export function listCard(list, { columns, chips, dateTitle, none, keyOf, toolbar }) {
  return h('div.card.list', { 'data-key': 'list' },
    h('div.chips', null, ...chips),
    rangeForm(dateTitle),
    toolbar,
    list.rows.length ? h('div.rows', { 'data-key': 'rows' }, table(columns, list.rows, keyOf))
      : empty(list.count ? 'The list has no such page.' : none),
    pager(list));
}
