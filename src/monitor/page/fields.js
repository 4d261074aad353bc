// The shop's own fields in a list: as columns, as filters, and as what the orders have in common.

/** @import {Child} from './dom.js' */
/** @import {Column} from './parts.js' */
/** @import {Common, Field, List, Shop} from './types.js' */

import { address, asked, changed } from './address.js';
import { h } from './dom.js';
import { chip, link, soft } from './parts.js';

const USUAL_COLUMNS = 2; // More leave no room for the remark on a laptop.

/**
 * @param {{fields?: Field[]}} row
 * @param {string} name
 * @returns {string|undefined}
 */
export function fieldOf({ fields }, name) {
  return fields?.find((field) => field.name === name && !field.is_json)?.value;
}

/**
 * @param {string} name
 * @param {string} value
 * @param {URLSearchParams} [list]
 * @returns {string[]} the filters of the list, and this one
 */
export function withFilter(name, value, list = asked()) {
  return [...new Set([...list.getAll('field'), `${name}=${value}`])];
}

/**
 * @param {Shop} shop
 * @param {List} list
 * @returns {string[]} those that the reader has chosen, or else those that say most
 */
function shownNames({ overview: { fields } }, { rows, common }) {
  if (asked().has('column')) return fields.filter((name) => asked().getAll('column').includes(name));
  const count = (/** @type {string} */ name) => rows.filter((row) => fieldOf(row, name)).length;
  const usual = fields.filter((name) => count(name) > rows.length / 2).slice(0, USUAL_COLUMNS);
  const shared = common.at(0)?.field;
  if (asked().has('refused')) return shared ? [shared] : usual.slice(0, 1); // Cause, state and service need the room.
  return fields.filter((name) => usual.includes(name) || name === shared);
}

/**
 * @param {Shop} shop
 * @param {List} list
 * @returns {Column<{fields?: Field[]}>[]}
 */
export function fieldColumns(shop, list) {
  return shownNames(shop, list).map((name) => ({
    title: name,
    kind: 'own.named',
    cell: (row) => {
      const value = fieldOf(row, name);
      return value && h('a', { href: changed({ field: withFilter(name, value) }), title: `Only ${name} ${value}` }, value);
    },
  }));
}

/**
 * @param {Shop} shop
 * @param {List} list
 * @returns {Child}
 */
export function columnChoice(shop, list) {
  const shown = shownNames(shop, list);
  return shop.overview.fields.length && h('div.chips.shown', { 'data-key': 'columns' }, soft('Columns'), h('span.gap'),
    ...shop.overview.fields.map((name) => {
      const next = shown.includes(name) ? shown.filter((other) => other !== name) : [...shown, name];
      return chip(name, shown.includes(name), changed({ column: next.length ? next : true }));
    }));
}

/**
 * @param {Shop} shop
 * @returns {Child[]} for the form of a list: the inputs for one more filter, and a way to remove each present one
 */
export function filterInputs({ overview: { fields } }) {
  const filters = asked().getAll('field');
  return [
    fields.length && h('div', { 'data-key': `filters ${filters}` },
      h('select', { name: 'field', 'aria-label': 'Field' }, ...fields.map((name) => h('option', { value: name }, name))),
      soft('is'), h('input', { name: 'value', type: 'text', size: 14, 'aria-label': 'Value of the field' })),
    ...filters.map((filter) => chip(`× ${filter.replace('=', ' is ')}`, true, changed({ field: filters.filter((f) => f !== filter) })))];
}

/**
 * @param {Common[]} common
 * @param {string} href of the list that they are about
 * @returns {Element[]}
 */
export function commonLines(common, href) {
  const list = new URLSearchParams(href);
  return common.map(({ field, value, text }) => h('p.common', null,
    field === null ? text : link(address({ page: null, field: withFilter(field, value, list) }, list), text)));
}
