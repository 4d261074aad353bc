// What the search box finds: an order, the orders of a customer or of a field's value, or what may be meant.

/** @import {Child} from './dom.js' */
/** @import {Column} from './parts.js' */
/** @import {Customer, Field, Match, Shop, Similar, Stay} from './types.js' */

import { canRefund, unknownOrderCard } from './acting.js';
import { address } from './address.js';
import { h } from './dom.js';
import { failureBadges } from './failure.js';
import { fieldOf } from './fields.js';
import { itemSummary } from './message.js';
import { askOrder } from './monitor.js';
import { orderParts } from './order.js';
import { badge, link, orderCell, soft, table } from './parts.js';
import { retryError } from './retrying.js';
import { duration, money, plural, statusLabel, time } from './words.js';

const ROWS_MAX = 200; // Guests may be one customer with thousands of orders.
const NUMBERS_MAX = 3;
const OTHER_FIELDS = 2; // They tell two callers with the same name apart.

/** @typedef {Customer['events'][number]} CustomersOrder */

/**
 * @param {string} text
 * @returns {Element}
 */
function notice(text) {
  return h('p.notice', { 'data-key': text }, text);
}

/**
 * @param {Shop} shop
 * @param {Partial<Stay>} order
 * @returns {Child[]}
 */
function troubleBadges(shop, order) {
  return [...failureBadges(shop, order), order.is_overdue && badge('warn', 'overdue')];
}

/**
 * @param {Shop} shop
 * @param {CustomersOrder} order
 * @returns {Child[]}
 */
function remark(shop, { now }) {
  const badges = troubleBadges(shop, now);
  const why = badges.some(Boolean) && (now.headline ?? now.refusal?.summary ?? (now.retry && retryError(now.retry)));
  return [...badges, why && soft(` ${why}`)];
}

/**
 * @param {Shop} shop
 * @param {string[]} searched names of fields
 * @returns {Column<{fields?: Field[]}>[]}
 */
function otherFields(shop, searched) {
  return shop.overview.fields.filter((name) => name !== 'Reason' && !searched.includes(name)).slice(0, OTHER_FIELDS)
    .map((name) => ({ title: name, kind: 'named', cell: (order) => fieldOf(order, name) }));
}

/**
 * @param {Shop} shop
 * @param {Customer} customer
 * @param {'h1'|'h2'} heading
 * @returns {Child[]}
 */
function customerParts(shop, { id, field, events, is_whole: isWhole }, heading) {
  const newest = events.slice(-ROWS_MAX).reverse();
  const hasList = !field || shop.overview.fields.includes(field);
  const list = address({ orders: true, field: field ? `${field}=${id}` : null, customer: !field && id });
  /** @type {Column<CustomersOrder>[]} */
  const lists = shop.overview.fields.map((name) => ({
    title: name,
    kind: 'long',
    cell: (order) => (order.fields ?? []).filter((f) => f.name === name && f.is_json).flatMap(itemSummary),
  }));
  return [
    h('div.title', { 'data-key': 'customer' }, h(heading, null, `${field ?? 'Customer'} ${id}`),
      h('p', null, !isWhole && 'More than ', plural(events.length, 'order'), events.length > ROWS_MAX && `, the newest ${ROWS_MAX}`),
      hasList && h('a.button', { href: list }, 'Sort, filter or download')),
    h('div.card.customer', { 'data-key': 'orders' }, table([
      { title: 'Order', cell: orderCell },
      { title: 'Status', kind: 'status', cell: (o) => (o.now.status === null ? o.label : statusLabel(shop, o.now.status)) },
      { title: 'In status since', kind: 'time.named', cell: (o) => time(o.now.since ?? o.time) },
      { title: 'Waiting', kind: 'number.named', cell: (o) => o.now.waits_ms !== null && duration(o.now.waits_ms) },
      { title: 'Value', kind: 'number', cell: (o) => money(o.total, o.currency) },
      ...(field ? otherFields(shop, [field]) : []),
      ...lists,
      { title: 'Remark', kind: 'long', cell: (o) => remark(shop, o) },
    ], newest, (o) => o.id))];
}

/**
 * @param {Shop} shop
 * @param {Similar} answer
 * @returns {Child[]}
 */
function similarParts(shop, { id, text, similar, is_whole: isWhole }) {
  if (!similar.length) {
    return [h('h1', null, 'Nothing found'), h('div.card', null, h('p.lines', null, text),
      h('p.more', null, link(address({ orders: true }), 'All orders')))];
  }
  const customers = similar.filter((s) => s.is_customer).length;
  const orders = similar.length - customers;
  const count = [orders && plural(orders, 'order'), customers && plural(customers, 'customer')].filter(Boolean).join(' and ');
  const verb = similar.every((s) => s.id.toLowerCase().startsWith(id.toLowerCase())) ? 'begin with' : `${similar.length > 1 ? 'are' : 'is'} similar to`;
  return [h('h1', null, `${isWhole ? '' : 'At least '}${count} ${verb} ${id}`), h('div.card', null, table([
    { title: 'Order or customer', cell: orderCell },
    { title: 'Status', cell: (s) => (s.is_customer ? soft('a customer') : s.status && statusLabel(shop, s.status)) },
    { title: 'In status since', kind: 'time.named', cell: (s) => s.since && time(s.since) },
    { title: 'Remark', cell: (s) => troubleBadges(shop, s) },
  ], similar, (s) => s.id))];
}

/**
 * @param {Match} match
 * @returns {Child[]}
 */
function matchedNames({ matched }) {
  return matched.flatMap(({ name, value }, i) => [soft(i > 0 && ', ', `${name} `), link(address({ order: value }), value)]);
}

/**
 * @param {Shop} shop
 * @param {Similar|Customer} answer
 * @param {boolean} followsOthers
 * @returns {Child[]}
 */
function matchParts(shop, { id, matches, has_more_matches: hasMore }, followsOthers) {
  if (!matches.length) return [];
  const other = followsOthers ? 'other ' : '';
  const count = plural(matches.length, `${other}order matches`, `${other}orders match`);
  return [
    h('div.title', { 'data-key': 'matching' }, h(followsOthers ? 'h2' : 'h1', null, `${hasMore ? 'More than ' : ''}${count} ${id}`),
      hasMore && h('p', null, 'Type more to see the older ones.')),
    h('div.card.matches', { 'data-key': 'matches' }, table([
      { title: 'Order', cell: orderCell },
      { title: 'Found by', cell: matchedNames },
      ...otherFields(shop, matches[0].matched.map((m) => m.name)),
      { title: 'Status', kind: 'status', cell: (m) => m.status && statusLabel(shop, m.status) },
      { title: 'In status since', kind: 'time.named', cell: (m) => m.since && time(m.since) },
      { title: 'Value', kind: 'number', cell: (m) => money(m.total ?? null, m.currency ?? null) },
      { title: 'Remark', kind: 'long', cell: (m) => troubleBadges(shop, m) },
    ], matches, (m) => m.id))];
}

/**
 * @param {string} orderId
 * @param {Customer} namesake what else the typed text has found
 * @returns {string}
 */
function namesakeText(orderId, { id, field }) {
  return field ? `Below this order are all orders whose ${field} is ${id}.` : `There is both an order ${orderId} and a customer ${id}.`;
}

/**
 * Next to other orders, a button would seem to be about them.
 * @param {Shop} shop
 * @param {string} id
 * @returns {Child}
 */
function newOrderLink(shop, id) {
  return canRefund(shop) && h('p.more', { 'data-key': 'new order' },
    link(address({ order: id, new_order: true }), `I mean a new order whose id is exactly ${id}`));
}

/**
 * A text with blanks is mostly a ticket, such as "refund 303 please", and no id.
 * @param {Shop} shop
 * @param {string} text that has found nothing
 * @returns {Child[]}
 */
function nextSteps(shop, text) {
  const numbers = (text.match(/\d+/g) ?? []).filter((number) => number !== text).slice(0, NUMBERS_MAX);
  const searches = numbers.map((number) => h('p.more', null, link(address({ order: number }), `Search for ${number} alone`)));
  return [...searches, text.includes(' ') ? newOrderLink(shop, text) : unknownOrderCard(shop, text)];
}

/**
 * The monitor finds exact ids only. If it suggests a single other one, the page shows that order, and says so.
 * @param {Shop} shop
 * @param {string} id
 * @param {boolean} [followsSimilar]
 * @returns {Promise<Child[]>}
 */
export async function searchView(shop, id, followsSimilar = true) {
  const answer = await askOrder(id);
  const retries = (answer.retrying ?? '').split('\n').filter(Boolean).map(notice);
  const refundedAt = 'similar' in answer && answer.given_up_at;
  const refunded = refundedAt ? [notice(`A refund has given this id up at ${time(refundedAt)}. If that was a mistake, reopen it.`)] : [];
  const newOrder = followsSimilar && newOrderLink(shop, id);
  if (refundedAt || (!('status' in answer) && !retries.length && new URLSearchParams(location.search).has('new_order'))) {
    return [h('h1', null, `No journal has an order ${id}`), ...refunded, unknownOrderCard(shop, id)];
  }
  if ('similar' in answer) {
    if (retries.length) return [h('h1', null, `Order ${answer.id}`), ...retries];
    const hasSimilar = answer.similar.length > 0;
    if (answer.matches.length) return [...(hasSimilar ? similarParts(shop, answer) : []), ...matchParts(shop, answer, hasSimilar), newOrder];
    if (!hasSimilar) return [...similarParts(shop, answer), ...nextSteps(shop, answer.id)];
    if (answer.similar.length > 1 || !followsSimilar) return [...similarParts(shop, answer), newOrder];
    return [notice(`No order “${answer.id}” is known. This is the only similar id.`),
      ...await searchView(shop, answer.similar[0].id, false), newOrder];
  }
  if (!('status' in answer)) return [...retries, ...customerParts(shop, answer, 'h1'), ...matchParts(shop, answer, true), newOrder];
  const stories = [answer, ...answer.same_id ?? []];
  const customer = answer.same_customer;
  return [...retries, customer && notice(namesakeText(answer.id, customer)),
    answer.same_id && notice(`${plural(stories.length, 'order')} have the id ${answer.id}.`),
    ...stories.flatMap((story, i) => orderParts(shop, story, i)), ...(customer ? customerParts(shop, customer, 'h2') : [])];
}
