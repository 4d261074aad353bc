// What a message says: the fields of monitor.fields, and the whole of it. JSON.parse would round long numbers, which shops
// use as ids, so the numbers here stay as they were written.

/** @import {Child} from './dom.js' */
/** @import {Change, Field} from './types.js' */

import { h } from './dom.js';
import { soft } from './parts.js';

const TOKENS = /"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;
const QUANTITY = /^(quantity|qty)$/i;
const NAMES = [/^(name|title)$/i, /^(product|item)_?(name|title)?$/i, /^(description|sku)$/i];

/**
 * @param {string} text
 * @returns {string} indented if it is JSON, and otherwise as it is
 */
export function indented(text) {
  try {
    JSON.parse(text);
  } catch {
    return text;
  }
  let depth = 0;
  const newLine = () => `\n${'  '.repeat(Math.min(depth, 20))}`;
  return (text.match(TOKENS) ?? []).map((token) => {
    if (token === '{' || token === '[') {
      depth++;
      return token + newLine();
    }
    if (token === '}' || token === ']') {
      depth--;
      return newLine() + token;
    }
    if (token === ',') return token + newLine();
    return token === ':' ? ': ' : token;
  }).join('');
}

/**
 * @param {unknown} value
 * @returns {string}
 */
function flat(value) {
  if (value === null || typeof value !== 'object') return `${value ?? ''}`;
  if (Array.isArray(value)) return value.map(flat).join(', ');
  return Object.entries(value).filter(([, v]) => flat(v)).map(([key, v]) => `${key} ${flat(v)}`).join(', ');
}

/**
 * An item with the usual members reads "2 × Desk lamp". Its other members follow under their own names.
 * @param {unknown} item
 * @returns {{main: string, rest: string}}
 */
function describe(item) {
  const members = item && typeof item === 'object' ? Object.entries(item) : [];
  const name = NAMES.map((names) => members.find(([key]) => names.test(key))).find(Boolean);
  if (!name) return { main: flat(item), rest: '' };
  const quantity = members.find(([key]) => QUANTITY.test(key));
  return {
    main: `${quantity ? `${flat(quantity[1])} × ` : ''}${flat(name[1])}`,
    rest: flat(Object.fromEntries(members.filter((member) => member !== name && member !== quantity))),
  };
}

/**
 * @param {Field} field whose value is JSON
 * @returns {{main: string, rest: string}[]} one for each element of a list
 */
function itemsOf({ value }) {
  return [JSON.parse(value.replace(TOKENS, (token) => (/^[-\d]/.test(token) ? `"${token}"` : token)))].flat().map(describe);
}

/**
 * @param {Change} change
 * @returns {Child} nothing if only the spelling of the JSON differs
 */
export function changeLine({ name, from, to, is_json: isJson }) {
  const [before, after] = [from, to].map((value) => (isJson
    ? itemsOf({ name, value }).map(({ main, rest }) => (rest ? `${main} (${rest})` : main)).join('; ') : value));
  return before !== after && h('p.change', null, soft(`${name} changed from `), before || 'nothing', soft(' to '), after || 'nothing');
}

/**
 * @param {Field} field
 * @returns {Child[]}
 */
export function itemLines(field) {
  return itemsOf(field).map(({ main, rest }) => h('p', null, main, rest && h('br'), rest && soft(rest)));
}

/**
 * @param {Field} field
 * @returns {Element[]} a line for each item, since names may have commas
 */
export function itemSummary(field) {
  return itemsOf(field).map(({ main }) => h('p', null, main));
}
