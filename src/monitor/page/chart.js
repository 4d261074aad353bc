// The new, failed and refused orders of a day, a week or a month, next to those of earlier days, and the incidents.

/** @import {Child} from './dom.js' */
/** @import {Chart, Incident, Shop} from './types.js' */

import { address, asked } from './address.js';
import { h } from './dom.js';
import { incidentList } from './incidents.js';
import { askHistory, Declined, NotYet } from './monitor.js';
import { card, chip, empty, fold, table } from './parts.js';
import { capital, clock, date, DAY_MS, failedEnding, HOUR_MS, now, number, plural, soFar, weekday } from './words.js';

const WEEK = 7;

/**
 * @typedef {object} Period what the reader can choose
 * @property {string} name in the address
 * @property {number} days
 * @property {string} span the same for people
 * @property {number} barHours
 * @property {string} barName
 * @property {number[]} lineDays the line is the median of the bars so many days earlier
 * @property {string} lineName
 * @property {string} legend of the line
 * @property {number} comparedDays the sums are compared with those so many days earlier
 * @property {string} comparedName
 * @property {(start: Date) => string} nameOf a bar
 * @property {(start: Date) => string|false} tickOf a bar, on the axis
 */

/** @type {Period[]} */
const PERIODS = [{
  name: 'day',
  days: 1,
  span: '24 hours',
  barHours: 1,
  barName: 'hour',
  lineDays: [1, 2, 3, 4, 5, 6, 7],
  lineName: 'usually',
  legend: 'usual: the median of the previous 7 days',
  comparedDays: WEEK,
  comparedName: 'a week earlier',
  nameOf: (start) => clock(+start),
  tickOf: (start) => start.getHours() % 4 === 0 && clock(+start),
}, {
  name: 'week',
  days: WEEK,
  span: '7 days',
  barHours: 6,
  barName: '6 hours',
  lineDays: [WEEK],
  lineName: 'a week earlier',
  legend: 'a week earlier',
  comparedDays: WEEK,
  comparedName: 'the week before',
  nameOf: (start) => `${weekday(+start)} ${clock(+start)}`,
  tickOf: (start) => start.getHours() === 12 && weekday(+start),
}, {
  name: 'month',
  days: 30,
  span: '30 days',
  barHours: 24,
  barName: 'day',
  lineDays: [WEEK],
  lineName: 'a week earlier',
  legend: 'a week earlier',
  comparedDays: 30,
  comparedName: 'the 30 days before',
  nameOf: (start) => `${weekday(+start)} ${date(+start)}`,
  tickOf: (start) => start.getDay() === 1 && date(+start),
}];

/**
 * @typedef {{orders: number, failed: number, refused: number}} Counts
 * @typedef {Counts & {start: number, end: number, line: ?number}} Bar
 */

// ---- the figures ----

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
 * @param {Chart} chart
 * @param {number} ms
 * @returns {number} the index of the first count that begins at this time or later
 */
function indexAt(chart, ms) {
  return Math.ceil((ms - Date.parse(chart.from)) / (chart.period_seconds * 1000));
}

/**
 * @param {Chart} chart
 * @param {number} start
 * @param {number} end
 * @returns {Counts}
 */
function countsOf(chart, start, end) {
  const add = (/** @type {number[]} */ counts) => counts.slice(indexAt(chart, start), indexAt(chart, end)).reduce((a, b) => a + b, 0);
  return { orders: add(chart.orders), failed: add(chart.failed), refused: add(chart.refused) };
}

/**
 * @param {Chart} chart
 * @param {number} start
 * @param {number} end
 * @param {number} days
 * @returns {?Counts} of the same time on the reader's clock so many days earlier; null before the first known order
 */
function countsBefore(chart, start, end, days) {
  const earlier = (/** @type {number} */ ms) => new Date(ms).setDate(new Date(ms).getDate() - days);
  const firstKnown = chart.orders.findIndex(Boolean);
  return firstKnown >= 0 && indexAt(chart, earlier(start)) >= firstKnown ? countsOf(chart, earlier(start), earlier(end)) : null;
}

/**
 * @param {Period} period
 * @returns {number[]} where the bars begin, and where the present one ends
 */
function edgesOf({ days, barHours }) {
  const count = (24 * days) / barHours;
  const present = new Date(now());
  const hour = present.getHours() - (present.getHours() % barHours);
  // When the clocks change, an hour stays an hour, but longer bars still begin at midnight.
  const hourStart = +present - (present.getMinutes() * 60 + present.getSeconds()) * 1000 - present.getMilliseconds();
  return Array.from({ length: count + 1 }, (_, i) => {
    const hours = (i - count + 1) * barHours;
    return barHours === 1 ? hourStart + hours * HOUR_MS : new Date(present).setHours(hour + hours, 0, 0, 0);
  });
}

/**
 * @param {Period} period
 * @param {Chart} chart
 * @returns {Bar[]} the present one last
 */
function barsOf(period, chart) {
  const edges = edgesOf(period);
  return edges.slice(1).map((end, i) => {
    const start = edges[i];
    const comparedEnd = Math.min(end, now()); // Otherwise the present bar would always look like a loss.
    const before = period.lineDays.flatMap((days) => countsBefore(chart, start, comparedEnd, days)?.orders ?? []);
    return { start, end, ...countsOf(chart, start, end), line: median(before) };
  });
}

/**
 * @param {Counts} counts
 * @returns {string} such as "63 (3.7 %)"
 */
function failedShare({ orders, failed }) {
  if (!failed) return '0';
  return `${number(failed)} (${((100 * failed) / orders).toLocaleString([], { maximumSignificantDigits: 2 })} %)`;
}

/**
 * @param {Shop} shop
 * @param {Period} period
 * @param {Chart} chart
 * @returns {Element} it is the legend of the bars, too
 */
function sums(shop, period, chart) {
  const start = now() - period.days * DAY_MS;
  const present = countsOf(chart, start, now());
  const before = countsBefore(chart, start, now(), period.comparedDays);
  const refused = (/** @type {Counts} */ counts) => (counts.refused || shop.report.refusals.is_known ? number(counts.refused) : 'unknown');
  const row = (/** @type {string} */ name, /** @type {Counts} */ counts) => h('tr', null, h('th', { scope: 'row' }, capital(name)),
    ...[soFar(shop, number(counts.orders)), failedShare(counts), refused(counts)].map((text) => h('td', null, text)));
  const title = (/** @type {string} */ kind, /** @type {string} */ text) => h('th', { scope: 'col' }, h(`span.key.${kind}`, null, text));
  return h('table.sums', null,
    h('thead', null, h('tr', null, h('td'), title('orders', 'New'), title('failed', capital(failedEnding(shop))), title('refused', 'Refused'))),
    h('tbody', null, row(`last ${period.span}`, present), before && row(period.comparedName, before)));
}

// ---- the picture ----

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
 * @param {Shop} shop
 * @param {Period} period
 * @param {Bar} bar
 * @returns {string[]} two lines, which fit on a phone
 */
function describe(shop, period, { start, end, orders, failed, refused, line }) {
  const others = [line !== null && `${period.lineName} ${number(line)}`, failed && `${number(failed)} ${failedEnding(shop)}`,
    refused && `${number(refused)} refused`];
  return [`${period.nameOf(new Date(start))}: ${plural(orders, 'order')}${end > now() ? ' so far' : ''}`,
    others.filter(Boolean).join(', ')];
}

/**
 * @param {Incident} incident
 * @param {Bar[]} bars
 * @returns {Child} its period, behind the bars
 */
function band({ id, began, ended }, bars) {
  const start = bars[0].start;
  const percent = (/** @type {number} */ ms) => (100 * Math.max(ms - start, 0)) / (bars[bars.length - 1].end - start);
  const end = percent(ended ? Date.parse(ended) : now());
  const left = percent(Date.parse(began));
  const width = Math.max(end - left, 0.7); // Ten minutes stay visible in a month.
  const place = { x: `${Math.min(left, 100 - width)}%`, width: `${width}%` };
  return end && h('g.band', { 'data-key': id }, h('rect', { ...place, height: '100%' }), h('rect.mark', { ...place, y: -4, height: 4 }));
}

/**
 * The picture fills its card. Its coordinates are in percent, so that the labels keep their size.
 * @param {Shop} shop
 * @param {Period} period
 * @param {Bar[]} bars
 * @param {Incident[]} incidents
 * @returns {Element}
 */
function picture(shop, period, bars, incidents) {
  const scale = scaleFor(Math.max(...bars.flatMap((bar) => [bar.orders, bar.refused, bar.line ?? 0])));
  const x = (/** @type {number} */ i) => `${(100 * i) / bars.length}%`;
  const percent = (/** @type {number} */ count) => (100 * count) / scale[scale.length - 1];
  const y = (/** @type {number} */ count) => `${100 - percent(count)}%`;
  const column = (/** @type {string} */ kind, /** @type {number} */ i, /** @type {number} */ count, width = 0.72) => {
    const height = Math.max(percent(count), 1);
    return count && h(`rect.${kind}`, { x: x(i + (1 - width) / 2), width: x(width), y: `${100 - height}%`, height: `${height}%`, rx: 1.5 });
  };
  // The text above a bar must not reach beyond the card.
  const anchor = (/** @type {number} */ i) => ['start', 'middle', 'middle', 'end'][Math.floor((4 * i) / bars.length)];
  return h('svg.plot', { role: 'img', 'aria-label': `New orders per ${period.barName}; the table below has the figures` },
    h('g', { 'data-key': 'bands' }, ...incidents.map((incident) => band(incident, bars))),
    ...scale.map((count) => h('g', null,
      h('line.grid', { x1: 0, x2: '100%', y1: y(count), y2: y(count) }),
      h('text', { x: -8, y: y(count), dy: 4, 'text-anchor': 'end' }, count.toLocaleString([], { notation: 'compact' })))),
    ...bars.map((bar, i) => {
      const tick = period.tickOf(new Date(bar.start));
      return h('g.hour', null,
        ...describe(shop, period, bar).map((text, row) => h('text.readout', { x: x(i + 0.5), y: 14 * row - 23, 'text-anchor': anchor(i) }, text)),
        h('rect.behind', { x: x(i), width: x(1), height: '100%' }),
        column(i === bars.length - 1 ? 'orders.running' : 'orders', i, bar.orders),
        column('failed', i, bar.failed),
        column('refused', i, bar.refused, 0.3),
        tick && h('text', { x: x(period.barHours === 24 ? i + 0.5 : i), y: y(0), dy: 18, 'text-anchor': 'middle' }, tick));
    }),
    ...bars.map(({ line }, i) => {
      const before = bars[i - 1]?.line ?? null;
      return line !== null && h('line.usual',
        { x1: x(before === null ? i + 0.2 : i - 0.5), y1: y(before ?? line), x2: x(i + 0.5), y2: y(line) });
    }));
}

// ---- the card ----

/**
 * @param {Shop} shop
 * @param {Period} period
 * @returns {Promise<Child[]>}
 */
async function content(shop, period) {
  const { chart, incidents } = await askHistory(shop, period.days, period.days + period.comparedDays + 1);
  const bars = barsOf(period, chart);
  return [
    sums(shop, period, chart),
    picture(shop, period, bars, incidents),
    h('p.legend', null,
      incidents.length && h('span.key.band', null, 'incident'),
      bars.some((bar) => bar.line !== null) ? h('span.key.usual', null, period.legend)
        : `After a ${period.days === 1 ? 'day' : 'week'}, a line shows what is usual.`),
    fold('As a table', table([
      { title: 'From', cell: (bar) => period.nameOf(new Date(bar.start)) },
      { title: 'New orders', kind: 'number.named', cell: (bar) => number(bar.orders) },
      { title: capital(period.lineName), kind: 'number.named', cell: (bar) => bar.line !== null && number(bar.line) },
      { title: capital(failedEnding(shop)), kind: 'number.named', cell: (bar) => bar.failed && number(bar.failed) },
      { title: 'Refused', kind: 'number.named', cell: (bar) => bar.refused && number(bar.refused) },
    ], bars, (bar) => `${bar.start}`)),
    incidentList(shop, incidents, period.span)];
}

/**
 * @param {unknown} error
 * @returns {Child[]} the rest of the overview needs no history, so it stays
 */
function whyNoChart(error) {
  if (error instanceof NotYet) return [empty('The chart appears when the history has been read.')];
  if (error instanceof Declined) return [empty(error.message)];
  throw error;
}

/**
 * @param {Shop} shop
 * @returns {Promise<Element>}
 */
export async function chartCard(shop) {
  const period = PERIODS.find(({ name }) => name === asked().get('period')) ?? PERIODS[0];
  const choice = h('span.chips', { role: 'group', 'aria-label': 'Period' },
    ...PERIODS.map(({ name }) => chip(capital(name), name === period.name, address({ period: name }))));
  return card('chart', `New orders per ${period.barName}`, choice, ...await content(shop, period).catch(whyNoChart));
}
