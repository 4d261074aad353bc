'use strict';
// Shows what the monitor's own addresses answer: json, overdue and order?id=. All texts of orders come from strangers:
// they reach the page as text nodes only.

const REFRESH_MS = 5000;
const SEARCH_MS = 500;
const ROWS_MAX = 200; // of a table that is made again with each refresh
const $ = (id) => document.getElementById(id);
const query = () => new URLSearchParams(location.search);

function element(name, className, ...children) {
  const e = document.createElement(name);
  if (className) e.className = className;
  e.append(...children.filter((c) => c !== null && c !== undefined && c !== ''));
  return e;
}

// Gives a node the attributes and the content of `fresh`. What stays is the same node as before: the focus, marked text
// and what a screen reader says depend on it. Rows have a name (data-key), by which they are found in another place.
function update(node, fresh) {
  if (node.nodeType === Node.TEXT_NODE) {
    updateText(node, fresh.data);
    return;
  }
  for (const { name } of [...node.attributes]) if (!fresh.hasAttribute(name)) node.removeAttribute(name);
  for (const { name, value } of fresh.attributes) if (node.getAttribute(name) !== value) node.setAttribute(name, value);
  updateChildren(node, [...fresh.childNodes]);
}

function updateText(node, text) {
  const before = node.data;
  const shorter = Math.min(before.length, text.length);
  let start = 0;
  let end = 0;
  while (start < shorter && before[start] === text[start]) start++;
  while (end < shorter - start && before.at(-1 - end) === text.at(-1 - end)) end++;
  if (before !== text) node.replaceData(start, before.length - start - end, text.slice(start, text.length - end));
}

function updateChildren(parent, fresh) {
  const name = (node) => `${node.nodeName} ${(node.dataset && node.dataset.key) || ''}`;
  const names = new Set(fresh.map(name));
  for (const node of [...parent.childNodes]) if (!names.has(name(node))) node.remove();
  let at = parent.firstChild;
  for (const node of fresh) {
    let same = at;
    while (same && name(same) !== name(node)) same = same.nextSibling;
    if (same) update(same, node);
    if (same && same === at) at = at.nextSibling;
    else parent.insertBefore(same || node, at);
  }
  while (at) {
    const next = at.nextSibling;
    at.remove();
    at = next;
  }
}

function show(id, ...children) {
  const focused = document.activeElement;
  updateChildren($(id), children.map((c) => (typeof c === 'string' ? document.createTextNode(c) : c)));
  if (focused !== document.activeElement && focused.isConnected) focused.focus({ preventScroll: true }); // its row moved
}

function plural(count, word) {
  return `${count.toLocaleString()} ${word}${count === 1 ? '' : 's'}`;
}

// ---- words for numbers

function duration(ms) {
  const steps = [[86400000, 'day'], [3600000, 'h'], [60000, 'min'], [1000, 's']];
  const i = steps.findIndex(([unit]) => ms >= unit);
  if (i < 0) return 'under 1 s';
  const [unit, name] = steps[i];
  const count = Math.floor(ms / unit);
  const rest = i < 2 ? Math.floor((ms % unit) / steps[i + 1][0]) : 0;
  return `${count} ${name}${name === 'day' && count > 1 ? 's' : ''}${rest ? ` ${rest} ${steps[i + 1][1]}` : ''}`;
}

let ahead = 0; // by how much the monitor's clock is ahead of the reader's

function now() {
  return Date.now() + ahead;
}

function time(text) {
  const at = new Date(text);
  const isToday = at.toDateString() === new Date(now()).toDateString();
  const clock = at.toLocaleTimeString([], { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' }); // as the monitor
  return isToday ? clock : `${at.toLocaleDateString()} ${clock}`;
}

function money(amount, currency) {
  if (amount === null || amount === undefined) return '';
  let digits = 2;
  try { // yen have no hundredths
    digits = new Intl.NumberFormat([], { style: 'currency', currency }).resolvedOptions().maximumFractionDigits;
  } catch { /* not a currency that the browser knows */ }
  const number = amount.toLocaleString([], { minimumFractionDigits: digits, maximumFractionDigits: digits });
  return currency ? `${number} ${currency}` : number;
}

function value(amounts) {
  const all = Object.entries(amounts || {});
  if (!all.length) return '';
  return money(all[0][1], all[0][0]) + (all.length > 1 ? ` +${all.length - 1} ${all.length > 2 ? 'currencies' : 'currency'}` : '');
}

// ---- asking the monitor

class Refused extends Error {}

async function ask(address) {
  const headers = { accept: 'application/json' };
  const answer = await fetch(address, { cache: 'no-store', credentials: 'same-origin', headers });
  if (answer.status === 401) throw new Refused();
  return answer;
}

function showLogin() {
  const asked = query();
  $('data').hidden = true;
  $('lists').hidden = true;
  $('login').hidden = false;
  show('verdict');
  if (asked.has('key')) {
    $('login-text').textContent = 'This key is wrong. Keys differ between monitors, and some end with the monitor.';
    $('login-text').className = 'crit';
  }
  $('login-next').name = asked.has('refused') ? 'refused' : 'order'; // what to show then
  $('login-next').value = asked.get('order') || '';
  $('key').focus();
}

// ---- the verdict, the orders by status, the overdue ones

// Unknown while other trackers, or journals that are still being read, may know that an order has gone on.
function countOverdue({ orders }) {
  return orders && !orders.lacks ? orders.overdue : 0;
}

// The text has times of the monitor's clock. `since` is the first one; after the next colon others speak.
function inReadersTime({ since, text }) {
  const begin = text.search(/\d\d:\d\d/);
  if (!since || begin < 0) return text;
  const minutes = (clock) => 60 * Number(clock.slice(0, 2)) + Number(clock.slice(3));
  const first = minutes(text.slice(begin, begin + 5));
  const end = text.indexOf(': ', begin) < 0 ? text.length : text.indexOf(': ', begin);
  return text.slice(0, end).replace(/(?:[A-Z][a-z]+ \d+ )?(\d\d:\d\d)/g, (_, clock) => (
    time(new Date(since).getTime() + ((minutes(clock) - first + 1440) % 1440) * 60000))) + text.slice(end);
}

// Commands are for who helps, if that person is named; the list of refused orders is a link.
function inReadersWords(reason) {
  const isCommand = report.contact ? /^start it again|(monitor|tracker|producer) --|^jq | jq / : /monitor --refused/;
  return inReadersTime(reason).split('; ').filter((part, i) => !i || !isCommand.test(part)).join('; ');
}

function linkTo(address, text) {
  const link = element('a', '', text);
  link.href = address;
  return link;
}

// What happened lately may be in no answer: that there is no such order, or that it waits, would be wrong.
function showAge() {
  let text = '';
  if (isSilent && report) text = `The monitor does not answer. This is of ${time(report.at)}.`;
  else if (report && report.stale_since) {
    text = `Not up to date since ${time(report.stale_since)}. The order may be further along, or too new to be shown.`;
  }
  for (const p of document.querySelectorAll('.stale')) if (p.textContent !== text) p.textContent = text;
}

function headline(report) {
  const late = countOverdue(report);
  const alarms = report.reasons.filter((r) => !r.is_repeat && (r.level === 'crit' || r.level === 'warn'));
  if (alarms.length) {
    return alarms.map((r) => (r.rule === 'dlq'
      ? element('p', r.level, `${inReadersWords(r)}. `, linkTo('?refused', 'Which ones?'))
      : element('p', r.level, inReadersWords(r))));
  }
  if (report.health !== 'ok') return [element('p', 'unknown', report.reasons.map((r) => r.text).join('; '))];
  if (!late) return report.notes.some((n) => n.is_doubt) ? [] : [element('p', 'ok', 'All is well')];
  return [element('p', 'warn', `${plural(late, 'order')} ${late === 1 ? 'waits' : 'wait'} too long. `,
    linkTo('#overdue-section', 'Which ones?'))];
}

function helper() {
  return report && report.contact ? [element('p', '', `Who helps: ${report.contact}`)] : [];
}

function showVerdict(report) {
  const lines = headline(report);
  lines.push(...report.notes.map((n) => (n.note === 'open_refusals'
    ? element('p', 'warn', `${n.text.split('; ')[0]}. `, linkTo('?refused', 'Which ones?'))
    : element('p', n.is_doubt ? 'warn' : 'note', `${n.text}.`))));
  if (report.health !== 'ok') lines.push(...helper());
  show('topic', report.partitions.length && !report.trace ? report.partitions[0].topic : 'Orders');
  show('verdict', ...lines);
}

function row(key, cells, className, cell = 'td') {
  const tr = element('tr', className, ...cells.map(([text, kind]) => element(cell, kind, text)));
  tr.dataset.key = key;
  return tr;
}

// What waits in Kafka for more than a second is in no table: an order may have gone on.
function showStatuses({ orders, lag, rate_10s: rate, stale_since: isStale }) {
  const waiting = lag.messages > (rate || 0)
    ? `; ${isStale ? 'at least ' : ''}${plural(lag.messages, 'event')} ${lag.messages === 1 ? 'waits' : 'wait'} in Kafka` : '';
  const rows = (orders && orders.statuses) || [];
  const done = rows.filter((s) => s.is_final && s.today).sort((a, b) => b.today - a.today)
    .map((s) => `${s.today.toLocaleString()} ${s.status}`);
  const example = rows.map((s) => s.oldest_id).find(Boolean);
  if (example) $('order').placeholder = `${example.length > 12 ? `${example.slice(0, 8)}…` : example} or customer`;
  show('statuses-text', rows.length
    ? `${plural(orders.open, 'order')} open; today: ${done.join(', ') || 'none done'}` +
      (orders.not_followed ? `; ${orders.not_followed.toLocaleString()} more, the oldest, are in no table` : '') +
      (orders.lacks ? `; this monitor lacks ${orders.lacks}` : '') + waiting
    : orders && orders.orders ? 'These orders have no life cycle: all have the same status, or none.'
      : `No order is done yet${waiting}`);
  show('statuses', ...(rows.length ? [
    row('', [['Status'], ['Orders', 'number'], ['Value', 'number wide'], ['Usual', 'number wide'],
      ['Oldest', 'number'], ['Too long', 'number']], '', 'th'),
    ...rows.map((s) => row(s.status, [
      [s.status],
      [s.orders.toLocaleString(), 'number'],
      [value(s.value), 'number wide'],
      [s.is_final || s.median_ms === null ? '' : duration(s.median_ms), 'number wide'],
      [s.is_final || !s.oldest_since ? '' : orderLink(s.oldest_id, duration(now() - new Date(s.oldest_since))),
        'number'],
      [s.overdue ? linkTo('#overdue-section', s.overdue.toLocaleString()) : '', 'number late'],
    ], s.is_final ? 'done' : '')),
  ] : []));
}

function orderLink(id, text = id) {
  return linkTo(`?order=${encodeURIComponent(id)}`, text);
}

function showOverdue(text) {
  const orders = text.split('\n').filter(Boolean).map((line) => JSON.parse(line));
  $('overdue-section').hidden = !countOverdue(report);
  show('overdue',
    row('', [['Order'], ['Status'], ['Waits', 'number'], ['Usual', 'number wide'], ['Value', 'number wide']], '', 'th'),
    ...orders.map((o) => row(o.id, [
      [orderLink(o.id)],
      [o.status],
      [`${duration(o.waits_ms)}, limit ${duration(o.limit_ms)}`, 'number late'],
      [o.usual_ms === null ? '' : duration(o.usual_ms), 'number wide'],
      [money(o.total, o.currency), 'number wide'],
    ])));
  const more = report.orders.overdue - orders.length;
  show('overdue-more', more > 0 ? `and ${more.toLocaleString()} more` : '');
}

// ---- the services of a trace

/**
 * @typedef {object} Service as in monitor.schema.json
 * @property {string} name
 * @property {string[]} topics
 * @property {'ok'|'silent'|'stuck'|'unknown'} state
 * @property {number} waiting_orders
 * @property {?string} oldest_waiting
 * @property {number} retrying
 * @property {number} refused
 * @property {boolean} knows_refusals
 * @property {string} remark
 */

/**
 * @param {Service} service
 * @returns {HTMLElement} its row in the table
 */
function serviceRow(service) {
  const trouble = { stuck: 'crit', silent: 'warn' }[service.state] || '';
  const none = service.knows_refusals ? '0' : 'unknown';
  return row(service.name, [
    [element('div', trouble, service.name, service.remark && element('div', 'soft', service.remark))],
    [service.topics.join(', '), 'wide'],
    [service.state === 'unknown' ? 'unknown' : service.waiting_orders.toLocaleString(), `number ${trouble}`],
    [service.oldest_waiting ? duration(now() - new Date(service.oldest_waiting)) : '', `number ${trouble}`],
    [service.retrying.toLocaleString(), 'number wide'],
    service.refused ? [linkTo('?refused', service.refused.toLocaleString()), 'number late'] : [none, 'number'],
  ]);
}

/** @param {{trace?: {services: Service[]}}} report */
function showServices({ trace }) {
  const services = trace ? trace.services : [];
  $('services-section').hidden = !services.length;
  show('services',
    row('', [['Service'], ['Reads', 'wide'], ['Orders waiting', 'number wraps'], ['Longest', 'number'],
      ['Retrying', 'number wide'], ['Refused', 'number']], '', 'th'),
    ...services.map(serviceRow));
}

let report = null;
let isSilent = false; // the monitor did not answer

function showSilence() {
  isSilent = true;
  show('verdict', element('p', 'crit', 'The monitor does not answer.'));
  showAge();
}

async function refresh() {
  try {
    if (!document.hidden || !report) {
      const answers = await Promise.all([ask('json'), ask('overdue?first=50')]);
      report = await answers[0].json();
      ahead = new Date(report.at) - Date.now();
      isSilent = false;
      showAge();
      showVerdict(report);
      showServices(report);
      showStatuses(report);
      showOverdue(await answers[1].text());
      $('data').hidden = false;
      $('lists').hidden = false;
    }
  } catch (error) {
    if (error instanceof Refused) return showLogin();
    showSilence();
  }
  setTimeout(refresh, REFRESH_MS);
}

// ---- the story of one order

// The event of a trace has no outcome, but a state at each service.
const isRefused = (event) => event.outcome !== null && event.outcome !== 'processed';
const whyRefused = (event) => event.error || event.reason || 'no reason is known';

const isHeldUp = (story) => story.refused || story.is_overdue || ['stuck', 'missed'].includes(story.holdup);

/**
 * @param {{name: string, state: string, text: string, error: ?string, is_stuck: boolean}} at an event at one service
 * @returns {HTMLElement}
 */
function serviceState(at) {
  const kind = { refused: 'crit', missed: 'crit', retrying: 'warn', taken: 'soft', resent: 'soft' }[at.state];
  return element('div', at.is_stuck ? 'crit' : kind, `${at.name}: ${at.text}`,
    at.error && at.state !== 'taken' ? `: ${at.error}` : '');
}

/**
 * @param {{name: ?string, state: string, error: ?string, copy: {time: string}}} letter whose original is not known
 * @returns {HTMLElement}
 */
function strayLetter(letter) {
  return element('li', '', element('strong', '', 'dead letter'), ` ${time(letter.copy.time)}`,
    element('div', letter.state === 'refused' ? 'crit' : 'soft',
      `${letter.name || 'an unknown service'}: ${letter.state}${letter.error ? `: ${letter.error}` : ''}`));
}

function stateOf(story, events) {
  if (story.headline) return story.headline;
  if (!story.status) return 'It was deleted, or no event of it was accepted.';
  const since = `${story.status} since ${time(story.since)}`;
  if (story.refused) {
    const last = events.filter(isRefused).pop();
    const step = events.every(isRefused) ? 'none' : since;
    return `Refused at ${time(last.read)}: ${whyRefused(last)}. Last accepted step: ${step}.`;
  }
  if (story.is_final) return since;
  const usual = story.usual_ms === null ? '' : `, usual ${duration(story.usual_ms)}`;
  return `${story.is_overdue ? 'Late: ' : ''}${since}: it has waited ${duration(story.waits_ms)}${usual}`;
}

function storyEvent(event, before) {
  const gap = before ? new Date(event.time) - new Date(before.time) : 0;
  const first = event.refusedBefore;
  return element('li', '',
    element('strong', '', event.status || (event.taken ? 'taken' : event.outcome)), ` ${time(event.time)}`,
    gap >= 1000 ? element('span', 'soft', `, ${duration(gap)} later`) : null,
    isRefused(event) ? element('div', 'crit', `Refused${event.group ? ` by ${event.group}` : ''}: ${whyRefused(event)}`) : null,
    ...(event.services || []).map(serviceState),
    event.assumed ? element('div', 'warn', `The success is only assumed: ${event.assumed}`) : null,
    first ? element('div', 'soft', `Refused ${time(first.read)}: ${whyRefused(first)}; processed in the end ${time(event.read)}`) : null,
    event.attempts > 1 ? element('div', 'soft', `${event.attempts} attempts`) : null);
}

// Each step once: a record that was reprocessed with its last outcome, and a refused one with what became of it later.
function stepsOf(events) {
  const record = (e) => e && [e.time, e.topic, e.partition, e.offset, e.group].join();
  const assumed = new Map(events.filter((e) => e.assumed).map((e) => [record(e), e.assumed]));
  for (const e of events) e.assumed = assumed.get(record(e));
  return events.filter((e, i) => record(e) !== record(events[i + 1])).filter((e, i, all) => {
    const done = isRefused(e) && all.find((o) => !isRefused(o) && o.status === e.status && o.read > e.read &&
      (!e.group || o.group === e.group));
    if (done) done.refusedBefore = e;
    return !done;
  });
}

function storyOf(story) {
  const events = stepsOf(story.events);
  const customer = story.same_customer;
  return [
    customer ? element('p', 'warn', `There is both an order ${story.id} and a customer ${story.id}.`) : '',
    element('h2', '', `Order ${story.id}`),
    element('p', isHeldUp(story) ? 'crit' : '', stateOf(story, events)),
    story.events.some((e) => e.assumed) ? element('p', 'warn', 'Unconfirmed: check that your system has this order.') : '',
    ...(isHeldUp(story) ? helper() : []),
    element('p', 'soft', ...(story.customer ? ['customer ', orderLink(story.customer), ', '] : []),
      money(story.total, story.currency)),
    ...(story.fields || []).map((f) => element('p', 'soft', `${f.name}: `, orderLink(f.value))),
    element('ol', '', ...(story.dead_letters || []).map(strayLetter),
      ...events.map((e, i) => storyEvent(e, events[i - 1]))),
    ...(customer ? customerTable(customer) : [])];
}

function statusOf(order) {
  if (order.now.headline && isHeldUp(order.now)) return [order.now.headline, 'late'];
  if (isRefused(order)) return [`refused: ${order.error || order.reason || 'no reason is known'}`, 'late'];
  if (order.assumed) return [`${order.now.status || order.status}, unconfirmed`, 'warn'];
  return [order.now.status || order.status];
}

// The orders of a customer, the newest first. Guests may be one customer with thousands of them.
function customerTable({ id, field, events }) {
  const newest = events.slice(-ROWS_MAX).reverse();
  const rest = events.length > ROWS_MAX ? `, the newest ${ROWS_MAX}` : '';
  return [element('h2', '', `${field || 'Customer'} ${id}: ${plural(events.length, 'order')}${rest}`),
    element('table', 'list', row('', [['Order'], ['Status'], ['Since'], ['Waits', 'number'], ['Value', 'number']], '', 'th'),
      ...newest.map((o) => row(o.id, [
        [orderLink(o.id)],
        statusOf(o),
        [time(o.now.since || o.time)],
        [o.now.waits_ms === null ? '' : duration(o.now.waits_ms), o.now.is_overdue ? 'number late' : 'number'],
        [money(o.total, o.currency), 'number'],
      ])))];
}

// No order and no customer has this id, but perhaps several begin with it.
function similarTable({ id, text, similar, is_whole: isWhole }) {
  if (!similar.length) return [element('p', '', text)];
  const customers = similar.filter((s) => s.is_customer).length;
  const orders = similar.length - customers;
  const count = [orders && plural(orders, 'order'), customers && plural(customers, 'customer')].filter(Boolean).join(' and ');
  const begin = similar.every((s) => s.id.toLowerCase().startsWith(id.toLowerCase())) ? 'begin with' : 'may be meant by';
  return [element('h2', '', `${isWhole ? '' : 'At least '}${count} ${begin} ${id}`),
    element('table', 'list', row('', [['Order or customer'], ['Status'], ['Since']], '', 'th'),
      ...similar.map((s) => row(s.id, [[orderLink(s.id)], [s.status || ''], [s.since ? time(s.since) : '']])))];
}

// A row for each order, of which several steps may have been refused. The newest comes last: no row moves under the
// pointer. Of very many, only those that are still refused.
function showRefused(text) {
  const orders = new Map();
  for (const event of text.split('\n').filter(Boolean).map((line) => JSON.parse(line)).reverse()) {
    const key = event.id || event.record;
    orders.set(key, [...(orders.get(key) || []), event]);
  }
  const endOf = (e) => e.processed || e.resent;
  const why = (e) => (e.refused_by ? `${e.refused_by}: ${e.error || e.cause}` : e.error);
  const open = [...orders].filter(([, steps]) => !steps.every(endOf));
  const rows = orders.size > ROWS_MAX ? open.slice(-ROWS_MAX) : [...orders];
  const rest = open.length > rows.length ? `, the newest ${ROWS_MAX}` : '';
  const still = `${open.length ? open.length.toLocaleString() : 'none'} still refused${rest}`;
  show('story', element('h2', '', `Refused${report.trace ? '' : ' in the last 24 hours'}: ${plural(orders.size, 'order')}, ${still}`),
    element('table', 'list', row('', [['Order'], ['Steps'], ['Refused'], ['Why'], ['Now']], '', 'th'),
      ...rows.map(([key, steps]) => row(key, [
        [steps[0].id ? orderLink(key) : key],
        [steps.map((e) => e.status).join(', ')],
        [time(steps[0].refused)],
        [why(steps.find((e) => !endOf(e)) || steps[0]), 'why'],
        steps.every(endOf) ? [`${report.trace ? 'sent again' : 'processed'} ${time(endOf(steps.at(-1)))}`]
          : ['still refused', 'late'],
      ]))));
}

const pause = (ms) => new Promise((done) => { setTimeout(done, ms); });

const askOrder = (id) => ask(`order?id=${encodeURIComponent(id)}`);

/**
 * Makes what the page shows for an answer about an order. The route finds exact ids only. If it suggests a single
 * other one, the page shows that order, and says so.
 * @param {Response} answer
 * @param {boolean} followsSimilar
 * @returns {Promise<?Array<Node|string>>} null while the monitor is still searching
 */
async function orderAnswer(answer, followsSimilar) {
  if (answer.status === 202) return null;
  if (answer.headers.get('content-type') !== 'application/json') return [element('p', '', await answer.text())];
  const found = await answer.json();
  if (answer.status === 200) return storyOf(found);
  if (!found.similar) return customerTable(found);
  if (found.similar.length !== 1 || !followsSimilar) return similarTable(found);
  const other = await orderAnswer(await askOrder(found.similar[0].id), false);
  return other && [element('p', 'warn', `No order ${found.id} is known. This is the only similar id:`), ...other];
}

/**
 * @param {?string} id an order or a customer; null: the refused orders
 * @param {() => boolean} isWanted false once the reader has asked for something else
 * @returns {Promise<boolean>} false while the monitor is still searching
 */
async function showAnswer(id, isWanted) {
  const answer = await (id === null ? ask('refused') : askOrder(id));
  if (id === null && answer.status === 200) {
    const text = await answer.text();
    if (isWanted()) showRefused(text);
    return true;
  }
  const nodes = await orderAnswer(answer, true);
  if (nodes && isWanted()) show('story', ...nodes);
  return nodes !== null;
}

let question = null; // the one that is answered

// Shows what the address asks for, for as long as the page is open: it may go on. While the monitor does not answer,
// the last answer stays.
async function follow() {
  const asked = query();
  const mine = {};
  const id = asked.has('refused') ? null : (asked.get('order') || '').trim();
  question = mine;
  $('order').value = id || '';
  document.title = id === '' ? 'Orders' : `${id || 'Refused'} – Orders`;
  $('answer').hidden = $('answer').hidden || id === '';
  while (id !== '' && question === mine) {
    let wait = REFRESH_MS;
    try {
      const isAnswered = await showAnswer(id, () => question === mine);
      if (question !== mine) return;
      if (isAnswered) {
        mine.isAnswered = true;
      } else {
        wait = SEARCH_MS;
        if (!mine.isAnswered) show('story', element('p', '', `Searching for ${id || 'refused orders'} …`));
      }
      $('answer').hidden = false;
    } catch (error) {
      if (error instanceof Refused) return; // refresh() says it
      showSilence();
    }
    do await pause(wait); while (document.hidden);
  }
}

function go(address) {
  history.pushState(null, '', address);
  scrollTo(0, 0);
  follow();
}

// A link or the form would leave the page, and lose what it shows if the monitor does not answer.
document.addEventListener('click', (event) => {
  const link = event.target.closest('a');
  const address = link ? link.getAttribute('href') : '';
  if (!/^(\?|\.\/$)/.test(address) || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  go(address);
});
$('search').addEventListener('submit', (event) => {
  event.preventDefault();
  go(`?order=${encodeURIComponent($('order').value)}`);
});
$('order').addEventListener('focus', () => setTimeout(() => $('order').select()));
window.addEventListener('popstate', follow);

refresh().then(() => {
  if (report) follow();
});
