// The controls of a page that can act: ticks in the list of refusals, buttons, the progress of a redrive, and what the
// tracker has done. Without monitor.operator_key, none of them appears. A button only opens the dialog.

/** @import {Child} from './dom.js' */
/** @import {Column} from './parts.js' */
/** @import {List, Redrive, Reply, Row, Shop, Story, Wish} from './types.js' */

import { address, changed } from './address.js';
import { lines, openDialog } from './dialog.js';
import { h, redraw } from './dom.js';
import { fold, link } from './parts.js';
import { refundParts } from './refund.js';
import { capital, DAY_MS, HOUR_MS, now, number, time } from './words.js';

/** @typedef {{order: string}|{retrying: string, response?: ?string}} Failing an order, or a cause */

const USUAL_PAUSE_MS = HOUR_MS / 2;
const FORGOTTEN_MS = 30000;

/** The ticks belong to one list, on all its pages and however it is sorted. With `isAll`, the keys are the exceptions. */
const ticks = { list: '', keys: /** @type {Set<string>} */ (new Set()), isAll: false };

let outcome = { address: '', text: '', warnings: /** @type {string[]} */ ([]) };

/** The tracker's reply to this reader's latest action. It stays in all views until the reader hides it. */
let reply = /** @type {?Reply} */ (null);
let confirmedAt = 0;

function clearTicks() {
  ticks.keys.clear();
  ticks.isAll = false;
}

/**
 * @param {string} text
 * @param {() => void} onclick
 * @param {boolean} [disabled]
 * @returns {Element}
 */
function button(text, onclick, disabled = false) {
  return h('button', { type: 'button', 'data-key': text, onclick, disabled }, text);
}

/**
 * @param {Wish} wish
 * @param {string} [list] the address of the list whose refusals are meant
 */
function act(wish, list = '') {
  openDialog(wish, list, (text, warnings, firstReply) => {
    outcome = { address: location.search, text, warnings };
    reply = firstReply ?? null;
    confirmedAt = performance.now();
    clearTicks();
    scrollTo(0, 0);
    redraw();
  });
}

/** @param {string} key */
function toggle(key) {
  if (!ticks.keys.delete(key)) ticks.keys.add(key);
  redraw();
}

/** @returns {string} */
function ticksText() {
  const count = number(ticks.keys.size);
  if (!ticks.isAll) return `${count} selected`;
  return `All open refusals of this list${ticks.keys.size ? ` except ${count}` : ''}`;
}

/**
 * @param {List} list
 * @param {URLSearchParams} query the address that the list was asked with
 * @returns {Child}
 */
function toolbar(list, query) {
  // A shared address may have foreign arguments, which the list ignores and an action would refuse.
  const filters = address(Object.fromEntries(list.filters.map((name) => [name, query.getAll(name)])));
  const hasTicks = ticks.isAll || ticks.keys.size > 0;
  const onTicks = (/** @type {Wish['action']} */ action) => () => act(
    ticks.isAll ? { action, refusals: 'all', except: [...ticks.keys] } : { action, refusals: [...ticks.keys] }, filters);
  const tickAll = () => {
    clearTicks();
    ticks.isAll = !hasTicks;
    redraw();
  };
  return (hasTicks || list.rows.some((row) => row.refusal?.is_open)) && h('div.toolbar', { 'data-key': 'toolbar' },
    h('button', { type: 'button', onclick: tickAll }, hasTicks ? 'Select none' : 'Select all'),
    h('span.soft', { role: 'status' }, ticksText()),
    button('Send again …', onTicks('send'), !hasTicks), button('Dismiss …', onTicks('dismiss'), !hasTicks));
}

/**
 * @param {Shop} shop
 * @param {List} list of refusals
 * @param {URLSearchParams} query the address that the list was asked with
 * @returns {{columns: Column<Row>[], toolbar: Child}}
 */
export function listControls(shop, list, query) {
  if (!shop.acting.is_on) return { columns: [], toolbar: null };
  if (ticks.list !== changed({ sort: null })) clearTicks();
  ticks.list = changed({ sort: null });
  // An exception stays, since its refusal may be reopened.
  for (const { refusal } of list.rows) if (refusal && !refusal.is_open && !ticks.isAll) ticks.keys.delete(refusal.key);
  const cell = (/** @type {Row} */ { id, refusal }) => refusal?.is_open && h('label', null, h('input', {
    type: 'checkbox',
    checked: ticks.isAll !== ticks.keys.has(refusal.key),
    'aria-label': `Select ${id ?? refusal.record}`,
    onchange: () => toggle(refusal.key),
  }));
  return { columns: [{ title: 'Select', kind: 'tick', cell }], toolbar: toolbar(list, query) };
}

/**
 * @param {Failing} which
 * @returns {Child[]}
 */
function retryingButtons(which) {
  return [button('Retry now …', () => act({ action: 'retry_now', ...which })),
    button('Give up …', () => act({ action: 'give_up', ...which }))];
}

/**
 * @template T
 * @param {Shop} shop
 * @param {(row: T) => ?Failing} whichOf null for a row without buttons
 * @returns {Column<T>} empty on a page that is read-only
 */
export function retryingColumn(shop, whichOf) {
  const cell = (/** @type {T} */ row) => {
    const which = whichOf(row);
    return shop.acting.is_on && which && h('div.buttons', null, ...retryingButtons(which));
  };
  return { title: 'Actions', kind: 'actions', cell };
}

/**
 * @param {Shop} shop
 * @param {boolean} isOverview the other views only offer to resume
 * @returns {Child} nothing for a trace, which processes no orders
 */
export function pauseButton({ acting, report }, isOverview) {
  if (!acting.is_on || report.trace) return null;
  if (acting.paused_until) return button('Resume the tracker …', () => act({ action: 'resume' }));
  return isOverview && button('Pause the tracker …', () => act({ action: 'pause', duration_ms: USUAL_PAUSE_MS }));
}

/**
 * @param {Shop} shop
 * @returns {boolean} false for a trace, which gives nothing up
 */
export function canRefund({ acting, report }) {
  return acting.is_on && !report.trace;
}

/**
 * @param {string} order which may be unknown, or closed already
 * @param {string} label
 * @param {Partial<Wish>} [more]
 * @returns {Element}
 */
function refundButton(order, label, more) {
  return button(label, () => act({ action: 'close', order, give_up: true, ensure: true, ...more }));
}

/**
 * A new give-up counts from the old one, so the browser's clock does not matter, and two operators make only one.
 * @param {string} order
 * @param {string} givenUpAt
 * @returns {Element}
 */
function newGiveUpButton(order, givenUpAt) {
  return refundButton(order, 'Refund again …', { new_since: new Date(Date.parse(givenUpAt) + 1).toISOString() });
}

/**
 * @param {string} order
 * @param {string} [givenUpAt]
 * @returns {Element[]}
 */
function refundButtons(order, givenUpAt) {
  if (!givenUpAt) return [refundButton(order, 'Refund …')];
  return [newGiveUpButton(order, givenUpAt), refundButton(order, 'Check the last refund …', { check: true })];
}

/**
 * @param {Shop} shop
 * @param {string} order that no journal has
 * @returns {Child}
 */
export function unknownOrderCard(shop, order) {
  const refund = refundButton(order, `Refund ${order} …`);
  return canRefund(shop) && h('div.card', { 'data-key': 'unknown order' }, h('p', null, 'A new order may still wait in Kafka. Its id must be exactly what you have typed.'),
    h('p.buttons.more', null, refund, button(`Reopen ${order} …`, () => act({ action: 'unclose', order }))));
}

/**
 * @param {Shop} shop
 * @param {Story} story
 * @returns {Child[]}
 */
export function orderButtons(shop, { id: order, closed, retry, given_up_at: givenUpAt, refusals: all }) {
  const refusals = all.filter((r) => r.is_open).map((r) => r.key);
  const dismissed = all.filter((r) => r.state === 'dismissed').map((r) => r.key);
  if (!shop.acting.is_on) return [];
  return [
    refusals.length && button('Send again …', () => act({ action: 'send', refusals })),
    refusals.length && button('Dismiss …', () => act({ action: 'dismiss', refusals })),
    !closed && dismissed.length && button('Undo the dismissal …', () => act({ action: 'reopen', refusals: dismissed })),
    ...(canRefund(shop) ? refundButtons(order, givenUpAt) : []),
    ...(retry ? retryingButtons({ order }) : []),
    !closed && button('Close …', () => act({ action: 'close', order })),
    (closed || givenUpAt) && button('Reopen the order …', () => act({ action: 'unclose', order })),
    button('Add a note …', () => act({ action: 'note', order }))];
}

/**
 * The button sounds as if it paid the money back.
 * @param {Shop} shop
 * @param {Story} story
 * @returns {Child}
 */
export function refundAdvice(shop, { given_up_at: givenUpAt }) {
  return canRefund(shop) && !givenUpAt && h('p.soft.advice', { 'data-key': 'refund' },
    '“Refund” keeps the order’s waiting events from the handler, but moves no money.');
}

/**
 * @param {Redrive} redrive
 * @returns {string} such as "3 sent: 1 processed, 2 refused again"
 */
function counts({ records, sent, processed, refused_again: again, waiting }) {
  const results = [processed && `${number(processed)} processed`, again && `${number(again)} refused again`,
    waiting && `${number(waiting)} still ${waiting === 1 ? 'waits' : 'wait'}`].filter(Boolean);
  return `${number(sent)}${sent < records ? ` of ${number(records)}` : ''} sent${results.length ? `: ${results.join(', ')}` : ''}`;
}

/**
 * A redrive has worked only when the services have processed all its records.
 * @param {Redrive} redrive
 * @returns {{kind: 'plain'|'ok'|'warn'|'crit', lead: string}}
 */
function verdict({ state, is_stopped: isStopped, records, sent, refused_again: again, waiting, warning }) {
  if (state === 'running') return { kind: warning || again ? 'warn' : 'plain', lead: isStopped ? 'Stopping. ' : 'Sending. ' };
  if (state === 'interrupted') return { kind: 'warn', lead: 'The monitor was restarted, so this redrive has stopped halfway. Check which refusals are still open. ' };
  if (isStopped) return { kind: 'warn', lead: 'Stopped. ' };
  if (state === 'failed') return { kind: 'crit', lead: 'The redrive has failed. ' };
  if (sent < records) return { kind: 'warn', lead: 'Only ' };
  if (again) return { kind: 'warn', lead: '' };
  return { kind: waiting ? 'plain' : 'ok', lead: '' };
}

/**
 * @param {Redrive} redrive
 * @returns {Child}
 */
function redriveBanner(redrive) {
  const { state, started, by, rate, records, sent, warning } = redrive;
  const { kind, lead } = verdict(redrive);
  const isRunning = state === 'running';
  const isOld = sessionStorage.getItem('seen') === started || now() - Date.parse(started) > (kind === 'ok' ? HOUR_MS : DAY_MS);
  if (!isRunning && isOld) return null;
  const output = redrive.output_so_far ?? redrive.output;
  const explains = state !== 'done' || sent < records;
  const hide = () => {
    sessionStorage.setItem('seen', started);
    redraw();
  };
  return h(`div.banner.${kind}`, { 'data-key': started },
    h('p', null, h('strong', null, `${lead}${counts(redrive)}.`, warning && ` ${warning}.`),
      ` Started by ${by} at ${time(started)}${rate ? `, with at most ${number(rate)} a second` : ''}.`),
    isRunning && h('progress', { max: records, value: sent || null, 'aria-label': 'Progress' }),
    isRunning ? button('Stop', () => act({ action: 'stop', started }), redrive.is_stopped) : button('Hide', hide),
    output && (explains ? h('pre', null, output) : fold('What the producer said', h('pre', null, output))));
}

/**
 * @param {string} line of a warning or an advice; a command is indented
 * @returns {Element}
 */
function replyLine(line) {
  if (line.startsWith(' ')) return h('pre', null, line.trim());
  return h('p', null, line.startsWith('warning: ') ? h('strong', null, capital(line)) : capital(line));
}

/**
 * @param {Reply} shown
 * @returns {Element}
 */
function replyBanner({ token, state, summary, warnings, advice, refund }) {
  const kind = { running: 'plain', done: warnings ? 'warn' : 'plain', failed: 'crit' }[state];
  const hide = () => {
    reply = null;
    redraw();
  };
  return h(`div.banner.reply.${kind}`, { 'data-key': token },
    h('div', null, ...(refund ? refundParts(refund) : [h('p', null, h('strong', null, `${capital(summary)}.`))]),
      ...lines(refund ? warnings : warnings + advice).map(replyLine),
      refund?.is_repeat && !refund.events.length && newGiveUpButton(refund.id, refund.given_up_at),
      !refund && advice && h('p', null, link(address({ refused: true, open: true, cause_contains: 'given up by hand' }), 'Show the refusals'))),
    button('Hide', hide));
}

/**
 * @param {Shop} shop
 * @returns {boolean} true while the banners change from one moment to the next
 */
export function isInProgress({ acting }) {
  return acting.redrive?.state === 'running' || reply?.state === 'running';
}

/**
 * The replies may be from before the confirmation. Later, only a restarted monitor lacks this one.
 * @param {Reply} known
 * @param {Reply[]} replies
 * @returns {Reply}
 */
function newest(known, replies) {
  const found = replies.find(({ token }) => token === known.token);
  if (found || performance.now() - confirmedAt < FORGOTTEN_MS) return found ?? known;
  return { ...known, state: 'failed', summary: 'the action is recorded, but the monitor no longer has the reply of the tracker' };
}

/**
 * @param {Shop} shop
 * @returns {Child[]} what this reader has just done, and the latest redrive of anybody
 */
export function banners({ acting: { redrive, replies = [] } }) {
  if (reply?.state === 'running') reply = newest(reply, replies);
  if (outcome.address !== location.search) outcome = { address: '', text: '', warnings: [] };
  return [redrive && redriveBanner(redrive), reply && replyBanner(reply), outcome.text && h('p.banner.plain', null, outcome.text),
    ...outcome.warnings.map((line) => h('p.banner.warn', { role: 'alert' }, `${capital(line)}.`))];
}
