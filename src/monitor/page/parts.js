// What several views are made of.

/** @import {Child} from './dom.js' */
/** @import {Row} from './types.js' */

import { address } from './address.js';
import { h } from './dom.js';
import { number } from './words.js';

/**
 * @param {string} href
 * @param {...Child} children
 * @returns {Element}
 */
export function link(href, ...children) {
  return h('a', { href }, ...children);
}

/**
 * @param {string} id of an order or a customer
 * @returns {Element}
 */
export function orderLink(id) {
  return h('a.whole', { href: address({ order: id }) }, id);
}

/**
 * @param {?string} [name] an id, a topic or a service
 * @returns {Child} it does not break across lines, unless it is longer than any real one
 */
export function whole(name) {
  return name && h('span.whole', null, name);
}

/**
 * @param {string} href of the list
 * @param {number} count
 * @returns {Element} no link if the list is empty
 */
export function countLink(href, count) {
  return count ? h('a.counted', { href }, number(count)) : soft('0');
}

/**
 * @param {'ok'|'warn'|'crit'|'plain'} kind
 * @param {string} text
 * @param {string} [href]
 * @returns {Element}
 */
export function badge(kind, text, href) {
  return h(`${href ? 'a' : 'span'}.badge.${kind}`, { href }, text);
}

/**
 * @param {Pick<Row, 'id'|'noted'>} row
 * @returns {Child[]} the link to its order, and a mark if that has a note
 */
export function orderCell({ id, noted }) {
  const title = noted && `${noted.by ? `${noted.by}: ` : ''}${noted.note}`;
  return [id && orderLink(id), noted && ' ', noted && h('span.badge.plain.noted', { title }, 'note')];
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
 * @param {...Child} children
 * @returns {Element}
 */
export function soft(...children) {
  return h('span.soft', null, ...children);
}

/**
 * @param {string} text
 * @returns {Element} what appears in place of a table without rows
 */
export function empty(text) {
  return h('p.empty', null, text);
}

/**
 * @param {string} name for the style sheet and the tests
 * @param {Child} title
 * @param {Child} aside beside the title
 * @param {...Child} children
 * @returns {Element}
 */
export function card(name, title, aside, ...children) {
  return h(`section.card.${name}`, { 'data-key': name },
    h('div.head', null, h('h2', null, title), aside && h('p', null, aside)), ...children);
}

/**
 * @param {string} title
 * @param {...Child} children
 * @returns {Element}
 */
export function fold(title, ...children) {
  return h('details', null, h('summary', null, title), ...children);
}

/**
 * @param {string} text
 * @returns {Element} its lines break between words, and not after the dashes of an option
 */
export function command(text) {
  return h('pre', null, ...text.split(/( )/).map((word) => (word === ' ' ? word : h('span', null, word))));
}

/**
 * @param {string} text
 * @param {string} [earlier] lines about the earlier refusals that it takes along
 * @returns {Element[]}
 */
export function redriveCommand(text, earlier = '') {
  return [command(text), ...earlier.split('\n').filter(Boolean).map((line) => h('p', null, line))];
}

/**
 * @template T
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: T) => Child|Child[]} cell
 * @property {string} [kind] classes: "number" is aligned to the right, "long" gets the spare room, and on a phone
 *   "named" has its title before each value
 * @property {{href: string, order: ?string}} [sort] the address that sorts by it, and how it is sorted now
 */

/**
 * @template T
 * @param {Column<T>} column
 * @returns {Element}
 */
function heading({ title, kind, sort }) {
  return h(`th.${kind ?? ''}${sort ? '.sorts' : ''}`, { scope: 'col', 'aria-sort': sort?.order },
    sort ? link(sort.href, title) : title);
}

/**
 * A column without any value is left out.
 * @template T
 * @param {Column<T>[]} columns
 * @param {T[]} rows
 * @param {(row: T) => string} keyOf
 * @returns {Element}
 */
export function table(columns, rows, keyOf) {
  const filled = columns.map((column) => ({ column, cells: rows.map((row) => [column.cell(row)].flat()) }))
    .filter(({ cells }) => cells.some((cell) => cell.some(Boolean)));
  return h('table', null,
    h('thead', null, h('tr', null, ...filled.map(({ column }) => heading(column)))),
    h('tbody', { tabindex: -1 }, ...rows.map((row, i) => h('tr', { 'data-key': keyOf(row) },
      ...filled.map(({ column, cells }) => h(`td.${column.kind ?? ''}`, { 'data-title': column.title }, ...cells[i]))))));
}
