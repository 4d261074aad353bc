// The dialog of an action: the operator's key if this tab lacks it, then the preview, then the confirmation. The
// confirmation sends only the token of the preview, so the monitor does what the operator has read and no more.

/** @import {Child} from './dom.js' */
/** @import {Preview, Reply, Wish} from './types.js' */

import { byId, h, show } from './dom.js';
import { askPreview, confirmPreview, Declined, NeedsKey, stopRedrive } from './monitor.js';
import { capital, number, plural } from './words.js';

/**
 * @typedef {object} Talk
 * @property {Wish} wish
 * @property {string} list
 * @property {(outcome: string, warnings: string[], reply?: Reply) => void} onDone
 * @property {?Preview} preview
 * @property {number} turn The answer to an earlier request for a preview is dropped.
 * @property {string} note what was typed when the last preview was asked for
 * @property {string} error
 * @property {boolean} isBusy
 */

// Each monitor behind a proxy has a key of its own. It is gone when the tab is closed.
const KEY = `key ${location.pathname}`;

const PAUSE_MINUTES = [10, 30, 60, 120, 240, 480, 1440]; // as in screen/dialog.c

const DOUBTS = {
  twin: 'may repeat a step',
  readers: 'would reach other services again',
  tracker: 'may be dismissed or closed at a tracker',
  share_group: 'may reach a share group again',
  booked: 'may be booked already',
  unconfirmed: 'got a response that confirmed nothing',
  closed: 'a refund has given up',
};
const DOUBTS_BEYOND_JOURNAL = ['older', 'tracker', 'share_group', 'booked', 'unread', 'unconfirmed', 'closed']; // actions/doubts.h

const REFUND_EFFECT = 'This keeps the order’s waiting events from the handler, and moves no money. '
  + 'Do it before your shop sends “refunded”, and not for a partial refund.'; // as in screen/dialog.c

const dialog = /** @type {HTMLDialogElement} */ (byId('dialog'));
let talk = /** @type {?Talk} */ (null);

/**
 * @param {Wish} wish
 * @param {number} events
 * @param {string} closing
 * @returns {string[]} the title, the effect and the verb
 */
function refundWording({ order, new_since: isNew, check }, events, closing) {
  const effect = `${REFUND_EFFECT}\n${closing}`;
  if (check) return [`Check the last refund of order ${order}`, 'This changes nothing. It shows what has become of each event.', 'Check the refund'];
  return [`Refund order ${order}${isNew ? ' again' : ''}`, effect, `Refund, and give up ${events ? plural(events, 'event') : 'what waits'}`];
}

/**
 * @param {Wish} wish
 * @param {Partial<Preview>} preview
 * @returns {{title: string, effect: string, verb: string}}
 */
function wording(wish, { refusals = 0, records = 0, events = 0, text = '', of_closed_orders: closed = 0 }) {
  const { action, order } = wish;
  const whose = order ? `order ${order}` : 'the orders with this cause';
  const its = (/** @type {string} */ what) => (refusals ? ` ${plural(refusals, 'refusal')} will be ${what}.` : '');
  const closing = `The order will count as settled by hand until a newer event arrives.${its('dismissed')} Your services are not told.\n${text}`;
  const [title, effect, verb] = {
    send: ['Send again', text, `Send ${plural(records, 'record')}`],
    dismiss: ['Dismiss', `${plural(refusals, 'refusal')} will be dismissed, and no redrive will send ${refusals === 1 ? 'it' : 'them'}.`,
      `Dismiss ${plural(refusals, 'refusal')}`],
    reopen: ['Undo the dismissal', `${plural(refusals, 'refusal')} will be open again.${closed ? ` For ${number(closed)} more, reopen the order.` : ''}`,
      `Reopen ${plural(refusals, 'refusal')}`],
    close: wish.give_up ? refundWording(wish, events, closing) : [`Close order ${order}`, closing, 'Close the order'],
    unclose: [`Reopen order ${order}`, `It will no longer count as closed by hand.${its('reopened')}\n${text}`, 'Reopen the order'],
    note: [`Note on order ${order}`, 'Everybody who can see the order can read the note.', 'Add the note'],
    give_up: [`Give up ${whose}`, text, `Give up ${plural(events, 'event')}`],
    retry_now: [`Retry ${whose} now`, text, `Retry ${plural(events, 'event')}`],
    pause: ['Pause the tracker', text, 'Pause'],
    resume: ['Resume the tracker', text, 'Resume'],
    stop: ['Stop the redrive', '', 'Stop'],
  }[action];
  return { title, effect, verb };
}

/**
 * @param {string} text
 * @returns {string[]}
 */
export function lines(text) {
  return text.split('\n').filter(Boolean);
}

/**
 * @param {string} title
 * @param {Element} control
 * @returns {Element}
 */
function field(title, control) {
  return h('label.field', { 'data-key': title }, title, control);
}

/**
 * A stale journal has no box, since that doubt is about all records. Nor has an unread partition, which only the
 * redrive finds.
 * @param {Talk} t
 * @param {Preview} preview
 * @returns {Child[]}
 */
function doubtChoices(t, { doubts = {} }) {
  const without = t.wish.without ?? [];
  const toggle = (/** @type {string} */ name) => {
    t.wish.without = without.includes(name) ? without.filter((other) => other !== name) : [...without, name];
    loadPreview(t);
  };
  return Object.entries(DOUBTS)
    .map(([name, what]) => doubts[name] && h('label.choice', { 'data-key': name },
      h('input', { type: 'checkbox', name, checked: without.includes(name), disabled: t.isBusy, onchange: () => toggle(name) }),
      `Leave out ${plural(doubts[name], 'record')} that ${what}`));
}

/**
 * A group that does not know the order may belong to another shop, so the operator decides.
 * @param {Talk} t
 * @param {Preview} preview
 * @returns {Child[]}
 */
function groupChoices(t, { other_groups: others = [] }) {
  const chosen = t.wish.groups ?? [];
  const toggle = (/** @type {string} */ group) => {
    t.wish.groups = chosen.includes(group) ? chosen.filter((other) => other !== group) : [...chosen, group];
    t.wish.ensure = true;
    loadPreview(t);
  };
  return [...chosen, ...others].sort().map((group) => h('label.choice', { 'data-key': `group ${group}` },
    h('input', { type: 'checkbox', name: 'group', checked: chosen.includes(group), disabled: t.isBusy, onchange: () => toggle(group) }),
    `Give the order up at ${group}, which belongs to this shop`));
}

/**
 * The list always has the end of a pause, since a stopped tracker does not say that it has one.
 * @param {Talk} t
 * @returns {Child}
 */
function durationChoice(t) {
  const { action, duration_ms: chosenMs = 0 } = t.wish;
  const option = (/** @type {number} */ minutes, /** @type {string} */ text) => h('option',
    { value: minutes * 60000, selected: minutes * 60000 === chosenMs }, text);
  const onchange = (/** @type {Event} */ event) => {
    const ms = Number(/** @type {HTMLSelectElement} */ (event.target).value);
    t.wish = ms ? { action: 'pause', duration_ms: ms } : { action: 'resume' };
    loadPreview(t);
  };
  return (action === 'pause' || action === 'resume') && field('Pause', h('select', { name: 'duration', onchange },
    option(0, 'no longer'),
    ...PAUSE_MINUTES.map((minutes) => option(minutes, `for ${minutes < 60 ? plural(minutes, 'minute') : plural(minutes / 60, 'hour')}`))));
}

/**
 * @param {Talk} t
 * @param {Preview} preview
 * @returns {Child[]}
 */
function previewParts(t, preview) {
  const { action } = t.wish;
  const { examples = [], more_examples: more, gone, outdated, earlier, events } = preview;
  const toggleGiveUp = () => {
    t.wish.give_up = !t.wish.give_up;
    loadPreview(t);
  };
  const toggleOutdated = () => {
    t.wish.with_outdated = !t.wish.with_outdated;
    loadPreview(t);
  };
  const toggleEarlier = () => {
    t.wish.with_earlier = !t.wish.with_earlier;
    loadPreview(t);
  };
  return [
    h('div.effect', null, ...lines(wording(t.wish, preview).effect)
      .map((line) => h('p', null, line.startsWith('warning: ') ? h('strong', null, line) : line))),
    ...lines(preview.unmatched ?? '').map((line) => h('p.notice', { 'data-key': line }, line)),
    examples.length && h('p.soft.examples', { 'data-key': 'examples' }, examples.join(', '), more && ` and ${number(more)} more`),
    gone && h('p.notice', { 'data-key': 'gone' }, `${plural(gone, 'selected refusal has', 'selected refusals have')} changed meanwhile, and will be left out.`),
    earlier && h('label.choice', { 'data-key': 'earlier' },
      h('input', { type: 'checkbox', checked: t.wish.with_earlier, disabled: t.isBusy, onchange: toggleEarlier }),
      `First send ${plural(earlier, 'earlier refusal')}, so that each order keeps its sequence`),
    action === 'send' && outdated && h('label.choice', null,
      h('input', { type: 'checkbox', checked: t.wish.with_outdated, disabled: t.isBusy, onchange: toggleOutdated }),
      'Also send outdated records, although their orders have moved on'),
    action === 'close' && !t.wish.ensure && (events || preview.reaches_kafka) && h('label.choice', { 'data-key': 'give up' },
      h('input', { type: 'checkbox', name: 'give_up', checked: t.wish.give_up, disabled: t.isBusy, onchange: toggleGiveUp }),
      !events ? 'For a refund: also give up any event that still waits in Kafka, so that the handler does not get it later'
        : `For a refund: also give up ${plural(events, 'unfinished event')}, so that the handler does not get ${events === 1 ? 'it' : 'them'} later`),
    ...groupChoices(t, preview),
    ...doubtChoices(t, preview)];
}

/**
 * @param {Talk} t
 * @param {Preview} preview
 * @returns {Child[]}
 */
function questions({ wish: { action, check }, note }, { name }) {
  const required = action === 'close' || action === 'note';
  return [
    action === 'send' && field('Records per second (optional)',
      h('input', { name: 'rate', type: 'number', min: 1, max: 1000000, placeholder: 'no limit' })),
    !check && field(required ? 'Note' : 'Note (optional)', h('textarea', { name: 'note', rows: 3, required }, note)),
    name ? h('p.soft', null, `This is recorded under the name ${name}.`) : field('Your name',
      h('input', { name: 'by', required: true, autocomplete: 'name', value: sessionStorage.getItem('name') }))];
}

/** @param {Talk} t */
function draw(t) {
  if (t !== talk) return;
  const { title, verb } = wording(t.wish, t.preview ?? {});
  const needsKey = !sessionStorage.getItem(KEY);
  const isStop = t.wish.action === 'stop';
  const canConfirm = t.preview && (t.wish.order || t.preview.refusals !== 0);
  show('dialog', h('form', { method: 'dialog', onsubmit: (event) => submit(t, event) },
    h('h2', { id: 'dialog-title' }, title),
    needsKey && field('The operator’s key', h('input', { name: 'key', type: 'password', required: true, autocomplete: 'off' })),
    !needsKey && durationChoice(t),
    ...(t.preview ? previewParts(t, t.preview) : [t.isBusy && !isStop && h('p.soft', null, 'The preview is being made.')]),
    ...(t.preview && canConfirm ? questions(t, t.preview) : []),
    t.error && h('p.notice', { role: 'alert', 'data-key': 'error' }, t.error),
    h('div.buttons', { 'data-key': 'buttons' },
      h('button', { type: 'button', disabled: t.isBusy, onclick: () => dialog.close() }, 'Cancel'),
      (needsKey || canConfirm) && h('button.main', { disabled: t.isBusy, onclick: ignoreSecondClick },
        needsKey && !isStop ? 'Show the preview' : verb))));
}

/**
 * The second half of a double click must not confirm a preview that has just appeared under the pointer.
 * @param {Event} event
 */
function ignoreSecondClick(event) {
  if (event instanceof MouseEvent && event.detail > 1) event.preventDefault();
}

/**
 * @param {Talk} t
 * @param {(key: string) => Promise<void>} request
 * @param {string} silence what to say if the monitor does not answer
 */
async function attempt(t, request, silence) {
  const key = sessionStorage.getItem(KEY);
  Object.assign(t, { isBusy: true, error: '' });
  draw(t);
  try {
    if (key) await request(key);
  } catch (error) {
    t.error = error instanceof Declined ? `${capital(error.message.trim())}.` : silence;
    if (error instanceof NeedsKey) {
      sessionStorage.removeItem(KEY);
      Object.assign(t, { preview: null, error: 'This is not the operator’s key. The key that opens the page only lets you look.' });
    }
  }
  t.isBusy = false;
  draw(t);
  if (dialog.querySelector('select:focus')) return; // Its arrow keys go on to the next duration.
  /** @type {?HTMLElement} */ (dialog.querySelector('[name=key], textarea, button'))?.focus();
}

/** @param {Talk} t */
function loadPreview(t) {
  const turn = ++t.turn;
  const name = dialog.querySelector('[name=by]');
  if (name instanceof HTMLInputElement) sessionStorage.setItem('name', name.value);
  t.note = dialog.querySelector('textarea')?.value ?? t.note;
  t.preview = null;
  attempt(t, async (key) => {
    const preview = await askPreview(key, t.wish, t.list);
    if (turn === t.turn) t.preview = preview;
  }, 'The monitor does not answer. Nothing was done.');
}

/** @param {Talk} t */
function begin(t) {
  if (t.wish.action !== 'stop') {
    loadPreview(t);
    return;
  }
  attempt(t, async (key) => {
    await stopRedrive(key, t.wish);
    if (t === talk) dialog.close();
    t.onDone('', []);
  }, 'The monitor does not answer, so the redrive may still be running.');
}

/**
 * @param {Talk} t
 * @param {Event} event
 */
function submit(t, event) {
  const data = new FormData(/** @type {HTMLFormElement} */ (event.target));
  const [typedKey, name, note, rate] = ['key', 'by', 'note', 'rate'].map((control) => `${data.get(control) ?? ''}`.trim());
  const { preview } = t;
  event.preventDefault();
  if (t.isBusy) return;
  if (!preview) {
    sessionStorage.setItem(KEY, typedKey);
    begin(t);
    return;
  }
  sessionStorage.setItem('name', name);
  attempt(t, async (key) => {
    const { refusals, gone, too_late: tooLate, reply, refund } = await confirmPreview(key,
      { token: preview.token, name, note, rate: rate ? Number(rate) : null });
    /** @type {Reply|undefined} */
    const unanswered = refund && { token: preview.token, state: 'failed', summary: '', warnings: refund.warnings, advice: '', refund };
    if (t === talk) dialog.close();
    t.onDone([t.wish.action === 'dismiss' && `${plural(refusals, 'refusal')} dismissed. The page of each order can undo that.`,
      t.wish.action === 'unclose' && refusals && `${plural(refusals, 'refusal is', 'refusals are')} open again. The handler gets such an event only if you send it again.`,
      gone && `${plural(gone, reply ? 'event' : 'refusal')} had changed since the preview, and ${gone === 1 ? 'was' : 'were'} left out.`]
      .filter(Boolean).join(' '), lines(tooLate?.text ?? ''), reply ?? unanswered);
  }, 'The monitor does not answer, so this may or may not have been done. It is safe to confirm again.');
}

/**
 * @param {Wish} wish
 * @param {string} list the address of the list whose refusals are meant, or ""
 * @param {Talk['onDone']} onDone
 */
export function openDialog(wish, list, onDone) {
  if (dialog.open) return;
  talk = { wish: { ...wish }, list, onDone, preview: null, turn: 0, note: '', error: '', isBusy: false };
  if (wish.action === 'send') Object.assign(talk.wish, { with_earlier: true, without: DOUBTS_BEYOND_JOURNAL });
  show('dialog');
  dialog.showModal();
  begin(talk);
}
