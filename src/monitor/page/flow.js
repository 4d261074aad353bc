// The picture of the statuses. The way that most orders take is a row of boxes with arrows between them, which wraps
// like text, and runs downwards on a phone. A failure, and any other status, hangs below the box from which orders
// mostly reach it. Steps that are no arrow, such as those back to an earlier status, are named in the box where they
// end. Statuses that the monitor puts into one stage, because their services work at the same time, are drawn side by
// side between the same arrows.

/** @import {Child} from './dom.js' */
/** @import {Service, Shop, Status, Step} from './types.js' */

import { address } from './address.js';
import { h } from './dom.js';
import { endingsLine, guessedLine } from './endings.js';
import { badge, card, empty, link, whole } from './parts.js';
import { stateOf, topicsOf } from './services.js';
import { countOverdue } from './banner.js';
import { age, capital, number, plural, roughly, roughSum, soFar, statusLabel, sum } from './words.js';

const NAMED = 3; // services at an arrow, and other steps in a box
const WORD_END = /(?<=[-._/ ])|(?<=\p{Ll})(?=\p{Lu})/u; // as in "mail-service", "shop.mail" and "MailService"

// The classes of page.css for the room in the row, with the letters that fit at an arrow and in a box.
const ROOMS = [{ name: 'tight', arrow: 8, box: 13 }, { name: 'roomy', arrow: 13, box: 13 }, { name: 'wide', arrow: 19, box: 19 }];

/**
 * @typedef {object} Box
 * @property {string} stage
 * @property {Status[]} statuses more than one if they run side by side
 * @property {boolean} isFailure
 * @property {Step[]} into the steps from other stages
 * @property {number} leaving how many steps lead to other stages
 * @property {Step} [arrow] by which orders mostly come
 * @property {Box[]} next the boxes that its arrows lead to, the most frequent one first, and failures last
 */

/**
 * Many orders may skip statuses, as downloads skip the shipping. The longer way stays in the row, unless it is rare.
 * A failure is on no way, so only the counts decide.
 * @param {Box} box
 * @param {Box[]} boxes all, in the order in which orders reach them
 * @returns {Step|undefined}
 */
function arrowInto(box, boxes) {
  const stepsFrom = (/** @type {Box[]} */ sources) => sources.flatMap((b) => box.into.filter((s) => s.from === b.stage));
  const followers = withFollowers(box); // An arrow from one of them would make a circle.
  if (box.isFailure) return stepsFrom(boxes.filter((b) => !followers.includes(b))).sort((a, b) => b.count - a.count).at(0);
  const earlier = boxes.slice(0, boxes.indexOf(box)).filter((b) => !followers.includes(b));
  const usual = stepsFrom(earlier.filter((b) => !b.isFailure));
  const steps = usual.length ? usual : stepsFrom(earlier);
  const most = Math.max(...steps.map((s) => s.count));
  return steps.filter((s) => s.count >= most / 4).pop();
}

/**
 * @param {Shop} shop
 * @param {string} status
 * @returns {string}
 */
function stageName({ overview }, status) {
  return overview.statuses.find((s) => s.status === status)?.stage ?? status;
}

/**
 * @param {Shop} shop
 * @returns {Step[]} from stage to stage, each with the time of the most frequent step that it stands for
 */
function stepsBetweenStages(shop) {
  /** @type {Map<string, Step>} */
  const joined = new Map();
  for (const step of [...shop.overview.steps].sort((a, b) => b.count - a.count)) {
    const [from, to] = [stageName(shop, step.from), stageName(shop, step.to)];
    const key = JSON.stringify([from, to]);
    const known = joined.get(key);
    if (known) known.count += step.count;
    else if (from !== to) joined.set(key, { ...step, from, to });
  }
  return [...joined.values()];
}

/**
 * @param {Shop} shop
 * @returns {Box[]} those that no arrow leads to
 */
function connect(shop) {
  const statuses = shop.report.orders.statuses.filter((s) => s.ending !== 'closed'); // That is no step.
  const steps = stepsBetweenStages(shop);
  /** @type {Box[]} */
  const boxes = [...new Set(statuses.map((s) => stageName(shop, s.status)))].map((stage) => {
    const own = statuses.filter((s) => stageName(shop, s.status) === stage);
    return {
      stage,
      statuses: own,
      isFailure: own.every((s) => s.ending === 'failed'),
      into: steps.filter((s) => s.to === stage),
      leaving: steps.filter((s) => s.from === stage).reduce((all, s) => all + s.count, 0),
      next: [],
    };
  });
  for (const box of boxes) {
    box.arrow = arrowInto(box, boxes);
    boxes.find((b) => b.stage === box.arrow?.from)?.next.push(box);
  }
  for (const box of boxes) box.next.sort((a, b) => Number(a.isFailure) - Number(b.isFailure) || (b.arrow?.count ?? 0) - (a.arrow?.count ?? 0));
  return boxes.filter((box) => !box.arrow);
}

/**
 * @param {Box} box
 * @returns {Box[]} the box and all that follow it
 */
function withFollowers(box) {
  return [box, ...box.next.flatMap(withFollowers)];
}

/**
 * @param {Box} box
 * @returns {Box|undefined} the one that follows it in the row
 */
function successor({ next }) {
  return next.find((box) => !box.isFailure);
}

/**
 * @param {Box} box
 * @returns {Box[]} the way that most orders take from here
 */
function mainWay(box) {
  const next = successor(box);
  return next ? [box, ...mainWay(next)] : [box];
}

/**
 * @param {Shop} shop
 * @param {Box} box
 * @returns {Child}
 */
function otherSteps(shop, { into, arrow }) {
  const names = into.filter((s) => s !== arrow).sort((a, b) => b.count - a.count).map((s) => statusLabel(shop, s.from));
  const more = names.length > NAMED ? ` and ${names.length - NAMED} more` : '';
  return names.length && h('p.also', null, `${arrow ? 'also' : 'sometimes'} after ${names.slice(0, NAMED).join(', ')}${more}`);
}

/**
 * @param {Shop} shop
 * @param {Status} counts
 * @param {Child} remark
 * @returns {Element}
 */
function statusBox(shop, counts, remark) {
  const { status, is_final: isFinal, orders, today, value, overdue, oldest_since: oldest, oldest_id: oldestId } = counts;
  const list = { orders: true, status };
  const count = isFinal ? today : orders;
  const amounts = Object.entries(value).map(([currency, total]) => ({ currency, total }));
  return h(`div.box${isFinal ? '.final' : ''}`, null,
    h('a.count', { href: address({ ...list, from: isFinal && shop.overview.midnight }) },
      h('span.name', null, capital(statusLabel(shop, status))), ' ',
      h(`span.figure${count ? '' : '.none'}`, null, number(count), isFinal && h('small', null, ' today'))),
    isFinal ? h('p', null, link(address(list), `${number(orders)} in all`))
      : h('p', { title: amounts.length > 1 && sum(amounts, Infinity) }, roughSum(amounts)),
    !isFinal && oldest && h('p', null, link(address({ order: oldestId }), 'oldest ', whole(age(oldest)))),
    overdue && countOverdue(shop.report)
      && badge('warn', `${number(overdue)} overdue`, address({ ...list, overdue: true })),
    counts.without_beginning && h('p', null, `${number(counts.without_beginning)} without a known beginning`),
    remark);
}

/**
 * @param {Shop} shop
 * @param {Box} box
 * @returns {Element}
 */
function boxOf(shop, box) {
  if (box.statuses.length === 1) return statusBox(shop, box.statuses[0], otherSteps(shop, box));
  return h('div.parallel', null, h('p.also', null, 'in any order'),
    ...box.statuses.map((status) => statusBox(shop, status, null)), otherSteps(shop, box));
}

/**
 * @param {Service} service
 * @returns {Element}
 */
function readerLink(service) {
  const { kind, text } = stateOf(service);
  const isLate = kind === 'warn' || kind === 'crit';
  return h(`a.reader${isLate ? `.${kind}` : ''}`, { href: address({ orders: true, waits_for: service.name }) },
    ...service.name.split(WORD_END).flatMap((word) => [word, h('wbr')]), isLate && ` (${text})`);
}

/**
 * @param {Shop} shop
 * @param {Box} box
 * @returns {Service[]} those that read its statuses; none if all statuses are on one topic
 */
function readersOf({ report, overview }, { stage }) {
  const topics = overview.statuses.filter((s) => s.stage === stage).map((s) => s.topic);
  const isShared = overview.statuses.every((s) => !s.topic || s.topic === topics[0]) && overview.steps.length > 1;
  return isShared ? [] : (report.trace?.services ?? []).filter((s) => topics.some((topic) => topicsOf(s).includes(topic)));
}

/**
 * @param {Step} [step]
 * @returns {string}
 */
function usually(step) {
  if (typeof step?.usual_ms !== 'number') return '';
  return step.is_history_short ? `over ${roughly(step.usual_ms)} (history too short)` : `usually ${roughly(step.usual_ms)}`;
}

/**
 * @param {Service[]} readers
 * @param {Step} [step]
 * @returns {Element}
 */
function arrowOf(readers, step) {
  // The count of a service with several topics would appear at several arrows.
  const [refuser, ...others] = readers.filter((s) => s.refused && topicsOf(s).length === 1);
  return h('div.arrow', null,
    h('p', null, ...readers.slice(0, NAMED).map(readerLink),
      readers.length > NAMED && link(address({ services: true }), `${readers.length - NAMED} more`)),
    h('p', null, usually(step), ' ', refuser && !others.length
      && badge('crit', `${number(refuser.refused)} refused`, address({ refused: true, open: true, service: refuser.name }))));
}

/**
 * @param {Shop} shop
 * @param {Box} box
 * @param {Box} stage the box of the main way under which it hangs
 * @returns {Element}
 */
function branchOf(shop, box, stage) {
  const arrow = /** @type {Step} */ (box.arrow);
  const leaving = withFollowers(stage).find((b) => b.stage === arrow.from)?.leaving ?? arrow.count;
  const percent = (100 * arrow.count) / leaving;
  const share = `${percent < 1 ? 'under 1' : Math.round(percent)} %`;
  const after = arrow.from === stage.stage ? '' : ` after ${statusLabel(shop, arrow.from)}`;
  return h('li', { 'data-key': box.stage },
    h('p.turn', null, `${percent < 100 ? share : ''}${after}, ${usually(arrow)}`), boxOf(shop, box));
}

/**
 * @param {Shop} shop
 * @param {Box} box of a main way
 * @returns {Element}
 */
function stageOf(shop, box) {
  const next = successor(box);
  const branches = box.next.filter((other) => other !== next).flatMap(withFollowers);
  return h('li.stage', { 'data-key': box.stage },
    boxOf(shop, box),
    branches.length && h('ul.branches', null, ...branches.map((branch) => branchOf(shop, branch, box))),
    next && arrowOf(readersOf(shop, box), next.arrow));
}

/**
 * @param {Shop} shop
 * @returns {string} the least room in which no word breaks
 */
function roomFor(shop) {
  const longest = (/** @type {string[]} */ names) => Math.max(...names.flatMap((name) => name.split(WORD_END)).map((w) => w.trim().length));
  const atArrow = longest((shop.report.trace?.services ?? []).map((s) => s.name));
  const inBox = longest(shop.report.orders.statuses.map((s) => statusLabel(shop, s.status)));
  return ROOMS.find((room) => atArrow <= room.arrow && inBox <= room.box)?.name ?? 'wide.widest';
}

/**
 * A small shop often has no event for ten seconds, so its rate is that of the last minute.
 * @param {Shop['report']} report
 * @returns {string} nothing if the rate is not known
 */
function presentRate({ rate_10s: rate, received_60s: inMinute }) {
  if (rate === null || inMinute === null) return '';
  if (rate < 1) return `${plural(inMinute, 'event')} in the last minute.`;
  return `${plural(Number(rate.toFixed(rate < 10 ? 1 : 0)), 'event')} per second now.`;
}

/**
 * @param {Shop['report']} report
 * @returns {Child[]} nothing for a trace, which sees no results
 */
function successRate({ trace, success_rate: rate, refusals, retrying_orders: retrying }) {
  if (trace) return [];
  if (rate.percent === null) return ['No success rate at present. '];
  const period = rate.seconds === null ? `of the last ${plural(rate.processed + rate.refused, 'event')}` : `in ${roughly(rate.seconds * 1000)}`;
  return ['Success rate ', rate.is_minimum && 'at least ', h('strong', null, `${rate.percent.toFixed(2)}\u00a0%`), ` ${period}`,
    !refusals.is_known && ', as far as is known', retrying.orders && `, ${number(retrying.orders)} retrying`, '. '];
}

/**
 * @param {Shop['report']} report
 * @returns {Child[]}
 */
function presentLag({ trace, lag: { messages }, stale_since: isStale }) {
  const label = trace ? 'Unread by the trace (lag): ' : 'Waiting in Kafka (lag): ';
  if (messages === null || (isStale && !messages)) return [label, 'unknown. '];
  return [label, isStale && 'at least ', h('strong', null, number(messages)), '. '];
}

/**
 * @param {Shop} shop
 * @returns {Element} how the events flow, and what the counts leave out
 */
function flowNote({ report }) {
  return h('span', null,
    !report.stale_since && `${presentRate(report)} `,
    ...successRate(report),
    ...presentLag(report),
    report.orders.lacks && `This monitor lacks ${report.orders.lacks}.`);
}

/**
 * @param {Shop} shop
 * @returns {Element}
 */
export function flowCard(shop) {
  const { orders, open, statuses } = shop.report.orders;
  if (!orders && shop.report.coverage.level === 'reading') return card('flow', 'Orders', null, empty('The orders are being counted.'));
  if (!orders) return card('flow', 'No orders yet', flowNote(shop), empty('Orders appear here as soon as the tracker has read them from Kafka.'));
  if (!statuses.length) {
    return card('flow', link(address({ orders: true }), soFar(shop, plural(orders, 'order'))), flowNote(shop),
      empty('These orders have no life cycle: all have the same status, or none.'));
  }
  // Each way begins a row, so that a stray status cannot push the end of the main way into the next one.
  const ways = connect(shop).map(mainWay);
  const rows = [...ways.filter((way) => way.length > 1), ways.filter((way) => way.length === 1).flat()].filter((row) => row.length);
  return card('flow', link(address({ orders: true, open: true }), soFar(shop, plural(open, 'open order'))), flowNote(shop),
    ...rows.map((row) => h(`ol.stages.${roomFor(shop)}`, null, ...row.map((box) => stageOf(shop, box)))),
    endingsLine(shop), guessedLine(shop));
}
