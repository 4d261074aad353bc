// New orders in each of the last 24 hours, next to what is usual: the median of the same hour on the seven days before.

/** @import {Overview, Shop} from './types.js' */

import { h } from './dom.js';
import { card, fold, table } from './parts.js';
import { clock, HOUR_MS, now, number, plural, soFar } from './words.js';

const HOURS = 24;
const DAYS = 7;

/** @typedef {{start: number, orders: number, refused: number, usual: ?number, isRunning: boolean}} Hour */

/**
 * @param {number[]} values
 * @returns {?number}
 */
function median(values) {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return sorted.length ? Math.round((sorted[Math.floor(middle)] + sorted[Math.ceil(middle)]) / 2) : null;
}

/**
 * @param {Overview['arrivals']} arrivals
 * @returns {Hour[]} the reader's hours, the present one last
 */
function hoursOf({ from, period_ms: periodMs, orders, refused }) {
  const periodAt = (/** @type {number} */ ms) => Math.round((ms - Date.parse(from)) / periodMs);
  const inHour = (/** @type {number[]} */ counts, /** @type {number} */ start) => (
    counts.slice(periodAt(start), periodAt(start + HOUR_MS)).reduce((a, b) => a + b, 0));
  const firstKnown = orders.findIndex(Boolean); // Before that, the journals may not have begun.
  const present = new Date(now());
  const lastStart = +present - (present.getMinutes() * 60 + present.getSeconds()) * 1000 - present.getMilliseconds();
  return Array.from({ length: HOURS }, (_, i) => {
    const start = lastStart - (HOURS - 1 - i) * HOUR_MS;
    const before = Array.from({ length: DAYS }, (__, days) => new Date(start).setDate(new Date(start).getDate() - days - 1))
      .filter((ms) => firstKnown >= 0 && periodAt(ms) >= firstKnown);
    return {
      start,
      orders: inHour(orders, start),
      refused: inHour(refused, start),
      usual: median(before.map((ms) => inHour(orders, ms))),
      isRunning: start === lastStart,
    };
  });
}

/**
 * @param {number} max
 * @returns {number[]} round numbers from 0 to at least `max`
 */
function scaleFor(max) {
  const magnitude = 10 ** Math.floor(Math.log10(Math.max(max, 4) / 4));
  const step = magnitude * ([1, 2, 5].find((factor) => 4 * factor * magnitude >= max) ?? 10);
  return Array.from({ length: Math.max(Math.ceil(max / step), 2) + 1 }, (_, i) => i * step);
}

/**
 * @param {Hour} hour
 * @returns {string}
 */
function describe({ start, orders, refused, usual, isRunning }) {
  return `${clock(start)}: ${plural(orders, 'order')}${isRunning ? ' so far' : ''}${
    usual === null ? '' : `, usually ${number(usual)}`}${
    refused ? `, ${number(refused)} refused` : ''}`;
}

/**
 * The picture fills its card. Its coordinates are in percent, so that the labels keep their size.
 * @param {Hour[]} hours
 * @returns {Element}
 */
function picture(hours) {
  const scale = scaleFor(Math.max(...hours.flatMap((hour) => [hour.orders, hour.refused, hour.usual ?? 0])));
  const x = (/** @type {number} */ hour) => `${(100 * hour) / HOURS}%`;
  const percent = (/** @type {number} */ count) => (100 * count) / scale[scale.length - 1];
  const y = (/** @type {number} */ count) => `${100 - percent(count)}%`;
  const bar = (/** @type {string} */ kind, /** @type {number} */ i, /** @type {number} */ count) => {
    const height = Math.max(percent(count), 1);
    return count && h(`rect.${kind}`, { x: x(i + 0.14), width: x(0.72), y: `${100 - height}%`, height: `${height}%`, rx: 2 });
  };
  // The text above a bar must not reach beyond the card.
  const anchor = (/** @type {number} */ i) => ['start', 'middle', 'middle', 'end'][Math.floor((4 * i) / HOURS)];
  return h('svg.plot', { role: 'img', 'aria-label': 'New orders per hour; the table below has the figures' },
    ...scale.map((count) => h('g', null,
      h('line.grid', { x1: 0, x2: '100%', y1: y(count), y2: y(count) }),
      h('text', { x: -8, y: y(count), dy: 4, 'text-anchor': 'end' }, count.toLocaleString([], { notation: 'compact' })))),
    ...hours.map((hour, i) => h('g.hour', null,
      h('text.readout', { x: x(i + 0.5), y: -8, 'text-anchor': anchor(i) }, describe(hour)),
      h('rect.behind', { x: x(i), width: x(1), height: '100%' }),
      bar(hour.isRunning ? 'orders.running' : 'orders', i, hour.orders),
      bar('refused', i, hour.refused),
      new Date(hour.start).getHours() % 4 === 0
        && h('text', { x: x(i + 0.5), y: y(0), dy: 18, 'text-anchor': 'middle' }, clock(hour.start)))),
    ...hours.map(({ usual }, i) => {
      const before = hours[i - 1]?.usual ?? null;
      return usual !== null && h('line.usual',
        { x1: x(before === null ? i + 0.2 : i - 0.5), y1: y(before ?? usual), x2: x(i + 0.5), y2: y(usual) });
    }));
}

/**
 * @param {Shop} shop
 * @returns {Element}
 */
export function chartCard(shop) {
  const hours = hoursOf(shop.overview.arrivals);
  const all = hours.reduce((count, hour) => count + hour.orders, 0);
  return card('chart', 'New orders per hour', `${soFar(shop, number(all))} in the last 24 hours`,
    picture(hours),
    h('p.legend', null,
      h('span.orders', null, 'new orders'),
      hours.some((hour) => hour.refused) && h('span.refused', null, 'refused'),
      hours.some((hour) => hour.usual !== null) ? h('span.usual', null, `usual: the median of that hour on the previous ${DAYS} days`)
        : 'After a day, a line shows what is usual.'),
    fold('As a table', table([
      { title: 'Hour', cell: (hour) => clock(hour.start) },
      { title: 'New orders', kind: 'number.named', cell: (hour) => number(hour.orders) },
      { title: 'Usual', kind: 'number.named', cell: (hour) => hour.usual !== null && number(hour.usual) },
      { title: 'Refused', kind: 'number.named', cell: (hour) => hour.refused && number(hour.refused) },
    ], hours, (hour) => `${hour.start}`)));
}
