// How orders end: the counts on the overview, and the table of `monitor --routes`.

/** @import {Child} from './dom.js' */
/** @import {Ending, Route, Routes, Shop} from './types.js' */

import { address } from './address.js';
import { h } from './dom.js';
import { askRoutes } from './monitor.js';
import { badge, command, empty, fold, link, orderLink, soft, table } from './parts.js';
import { failedEnding, number, soFar } from './words.js';

const ROWS = 50;

/** @type {Record<Ending, 'ok'|'warn'|'plain'>} */
export const ENDING_KINDS = { open: 'plain', done: 'ok', failed: 'warn', closed: 'plain' };

/**
 * @param {Shop} shop
 * @returns {Child} nothing once the endings are confirmed
 */
export function guessedLine(shop) {
  return shop.report.orders.has_guessed_endings
    && h('p.soft.guessed', null, 'The endings of orders are guesses. ', link(address({ routes: true }), 'Check them'));
}

/**
 * @param {Shop} shop
 * @returns {Element}
 */
export function endingsLine(shop) {
  const { endings, statuses } = shop.report.orders;
  const counts = Object.entries(endings).filter(([ending, count]) => count && ending !== 'open').map(([ending, count]) => link(
    address({ orders: true, status: statuses.filter((s) => s.ending === ending).map((s) => s.status) }),
    soFar(shop, `${number(count)} ${ending === 'failed' ? failedEnding(shop) : ending}`)));
  return h('p.more.endings', null, ...counts.flatMap((count) => [count, ' · ']), link(address({ routes: true }), 'How orders end'));
}

/**
 * @param {Route} route
 * @returns {string}
 */
function stepsText({ steps }) {
  return steps.map((s) => (s.is_new ? `${s.label} (new)` : s.label)).join(' › ') || 'no status yet';
}

/**
 * @param {Routes} answer
 * @returns {Element}
 */
function routesTable({ routes, others }) {
  const rest = Object.entries(others).filter(([, orders]) => orders)
    .map(([ending, orders]) => ({ orders, ending: /** @type {Ending} */ (ending), examples: [], steps: [] }));
  return table([
    { title: 'Orders', kind: 'number.named', cell: (r) => number(r.orders) },
    { title: 'Ending', cell: (r) => badge(ENDING_KINDS[r.ending], r.ending) },
    { title: 'Route', kind: 'long', cell: (r) => (r.examples.length ? stepsText(r)
      : soft(r.ending === 'closed' ? 'by hand, on any route' : 'rarer routes')) },
    { title: 'Examples', cell: (r) => r.examples.map((id) => h('div', null, orderLink(id))) },
  ], routes.concat(rest), (r) => `${r.ending} ${r.examples.at(0)}`);
}

/** @returns {Promise<Child[]>} */
export async function routesView() {
  const answer = await askRoutes(ROWS);
  const { routes, is_confirmed: isConfirmed, has_new_statuses: hasNew, command: monitor } = answer;
  const needsCheck = !isConfirmed || hasNew;
  return [
    h('div.title', null, h('h1', null, 'How orders end'),
      !isConfirmed && h('p', null, 'These endings are guesses. Check in your shop how the example orders really ended.'),
      hasNew && h('p', null, 'There are new statuses since the endings were confirmed. Check the rows that have them.')),
    h('div.card.routes', null, routes.length ? routesTable(answer) : empty('No order is on a route yet.')),
    h('div.card.commands', { 'data-key': 'commands' }, fold('For operators: correct an ending',
      h('p', null, 'If a row is wrong, name one of its orders with done, failed or open:'),
      command(`${monitor} --ending ORDER=failed`),
      needsCheck && h('p', null, 'If all rows are right:'),
      needsCheck && command(`${monitor} --confirm`),
      h('p', null, 'Then restart the monitor that serves this page.')))];
}
