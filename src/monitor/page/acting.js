// The controls of a page that can act: ticks in the list of refusals, buttons, and the progress of a redrive. Without
// monitor.operator_key, none of them appears. A button only opens the dialog.

/** @import {Child} from './dom.js' */
/** @import {Column} from './parts.js' */
/** @import {List, Redrive, Row, Shop, Story, Wish} from './types.js' */

import { address, changed } from './address.js';
import { openDialog } from './dialog.js';
import { h, redraw } from './dom.js';
import { fold } from './parts.js';
import { capital, DAY_MS, HOUR_MS, now, number, time } from './words.js';

/** The ticks belong to one list, on all its pages and however it is sorted. With `isAll`, the keys are the exceptions. */
const ticks = { list: '', keys: /** @type {Set<string>} */ (new Set()), isAll: false };

let outcome = { address: '', text: '', warnings: /** @type {string[]} */ ([]) };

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
  openDialog(wish, list, (text, warnings) => {
    outcome = { address: location.search, text, warnings };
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
 * @param {Shop} shop
 * @param {Story} story
 * @returns {Child[]}
 */
export function orderButtons(shop, { id: order, closed, refusals: all }) {
  const refusals = all.filter((r) => r.is_open).map((r) => r.key);
  if (!shop.acting.is_on) return [];
  return [
    refusals.length && button('Send again …', () => act({ action: 'send', refusals })),
    refusals.length && button('Dismiss …', () => act({ action: 'dismiss', refusals })),
    button(closed ? 'Unclose …' : 'Close …', () => act({ action: closed ? 'unclose' : 'close', order })),
    button('Add a note …', () => act({ action: 'note', order }))];
}

/**
 * @param {Redrive} redrive
 * @returns {string} such as "3 sent: 1 processed, 2 refused again"
 */
function counts({ records, sent, processed, refused_again: again, waiting }) {
  const results = [processed && `${number(processed)} processed`, again && `${number(again)} refused again`,
    waiting && `${number(waiting)} still ${waiting === 1 ? 'waits' : 'wait'}`].filter(Boolean);
  return `${number(sent)}${sent < records ? ` of ${number(records)}` : ''} sent${sent ? `: ${results.join(', ')}` : ''}`;
}

/**
 * A redrive has worked only when the services have processed all its records.
 * @param {Redrive} redrive
 * @returns {{kind: 'plain'|'ok'|'warn'|'crit', lead: string}}
 */
function verdict({ state, is_stopped: isStopped, records, sent, refused_again: again, waiting, warning }) {
  if (state === 'running') return { kind: warning || again ? 'warn' : 'plain', lead: isStopped ? 'Stopping. ' : 'Sending. ' };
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
 * @param {Shop} shop
 * @returns {Child[]} what this reader has just done, and the latest redrive of anybody
 */
export function banners({ acting: { redrive } }) {
  if (outcome.address !== location.search) outcome = { address: '', text: '', warnings: [] };
  return [redrive && redriveBanner(redrive), outcome.text && h('p.banner.plain', null, outcome.text),
    ...outcome.warnings.map((line) => h('p.banner.warn', { role: 'alert' }, `${capital(line)}.`))];
}
