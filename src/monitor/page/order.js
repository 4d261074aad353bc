// One order: where it is, its timeline, and what was ordered.

/** @import {Child} from './dom.js' */
/** @import {Action, OrderEvent, Refusal, Shop, Story, Visit} from './types.js' */

import { orderButtons, refundAdvice } from './acting.js';
import { address, causeAddress } from './address.js';
import { h } from './dom.js';
import { ENDING_KINDS } from './endings.js';
import { failureBadges, refusalBadges } from './failure.js';
import { changeLine, indented, itemLines } from './message.js';
import { badge, card, fold, link, orderLink, soft, table, whole } from './parts.js';
import { refusalCard } from './refusal.js';
import { refusalState } from './refused.js';
import { retryCard, retryingSince, retryRemark } from './retrying.js';
import { ticketButton } from './ticket.js';
import { capital, duration, failedEvent, money, now, roughly, statusLabel, time, withStop } from './words.js';

/** @type {Record<string, 'ok'|'warn'|'crit'|'plain'>} */
const VISIT_KINDS = { missed: 'crit', retrying: 'warn', taken: 'ok' };

/**
 * @param {Refusal} refusal
 * @param {boolean} withError
 * @returns {string} such as "refused by billing at 14:02"
 */
function refusedAt({ refused, service, refused_by: by, summary }, withError) {
  const error = withError ? `: ${summary || 'no reason is known'}` : '';
  return `refused${by ?? service ? ` by ${by ?? service}` : ''} at ${time(refused)}${error}`;
}

/**
 * The page has each error once: in a card while it lasts, and afterwards in the history.
 * @param {Story} story
 * @param {Refusal} refusal
 * @returns {boolean}
 */
function hasCard(story, { summary, is_open: isOpen }) {
  return isOpen && story.open_refusals.some((open) => open.summary === summary);
}

/**
 * The monitor words the headline of a traced order. This one has times of day, which only the browser can write.
 * @param {Shop} shop
 * @param {Story} story
 * @param {boolean} [isAlone] no card follows it
 * @returns {string}
 */
function headline(shop, story, isAlone = false) {
  if (story.headline) return story.headline;
  if (story.closed) return `Closed by ${story.closed.by ?? 'hand'} at ${time(story.closed.time)}.`;
  const stay = story.status && story.since && capital(`${statusLabel(shop, story.status)} since ${time(story.since)}`);
  if (story.retry) return `${retryingSince(shop, story.retry, isAlone)}${stay ? ` ${stay}.` : ''}`;
  if (story.refusal) {
    const refused = refusedAt(story.refusal, isAlone || !hasCard(story, story.refusal));
    return `${capital(failedEvent(shop, story.refusal.status))} was ${withStop(refused)}${stay ? ` ${stay}.` : ''}`;
  }
  if (!stay) return 'It was deleted, or no event of it was accepted.';
  if (story.waits_ms === null) return `${stay}.`;
  const isUsual = story.is_history_short ? 'is more than' : 'is';
  const usual = story.usual_ms === null ? '' : `; the usual wait ${isUsual} ${roughly(story.usual_ms)}`;
  return `${stay}. It has waited ${duration(story.waits_ms)}${usual}.`;
}

/**
 * @param {Visit} visit
 * @returns {Element}
 */
function visitLine({ name, state, text, error, is_stuck: isStuck, refusal }) {
  return h('p', null, ...(refusal ? refusalBadges(refusal) : [badge(isStuck ? 'crit' : VISIT_KINDS[state] ?? 'plain', state)]),
    ' ', name ?? 'an unknown service', text && text !== state && soft(`: ${text}`), error && state !== 'taken' && `: ${error}`);
}

/**
 * @param {Story} story
 * @param {OrderEvent} event
 * @returns {string} nothing if an event of the order itself only repeats its value
 */
function amountOf(story, { total = null, currency, part, topic }) {
  const isRepeated = !part && topic === story.events[0].topic && total === story.total;
  return isRepeated ? '' : money(total, currency ?? null);
}

/**
 * The dead letters of other orders show that a share group reads this event, too.
 * @param {Shop} shop
 * @param {OrderEvent} event
 * @returns {Element[]}
 */
function inferredLines({ report }, { topic, services: visits = [] }) {
  return (report.trace?.services ?? []).filter((s) => s.inferred_topics?.includes(topic) && !visits.some((v) => v.name === s.name))
    .map((s) => h('p', null, badge('plain', 'unknown'), ' ', s.name, soft(': its commits cannot be read')));
}

/**
 * @param {?Refusal} [refusal]
 * @returns {boolean} true if it is settled without its event, as after a refund
 */
function isNeverProcessed(refusal) {
  return refusal?.state === 'dismissed';
}

/**
 * @param {Shop} shop
 * @param {Story} story
 * @param {OrderEvent} event
 * @param {OrderEvent} [before]
 * @returns {Element}
 */
function eventItem(shop, story, event, before) {
  const { refusal, services: visits = [] } = event;
  const amount = amountOf(story, event);
  const gapMs = before ? Date.parse(event.time) - Date.parse(before.time) : 0;
  const isBad = refusal?.is_open || visits.some((v) => v.refusal?.is_open || v.is_stuck || v.state === 'missed');
  const isPending = event.outcome === 'pending';
  const isUnfinished = event.retry || isPending || visits.some((v) => v.state === 'retrying' || v.state === 'waiting');
  const isDropped = isNeverProcessed(refusal) || visits.some((v) => isNeverProcessed(v.refusal));
  return h(`li${isDropped ? '.dropped' : ''}${isBad ? '.crit' : ''}${isUnfinished ? '.unfinished' : ''}`,
    { 'data-key': `${event.topic} ${event.partition} ${event.offset} ${event.group} ${event.read}` },
    h('p', null, h('strong', null, capital(event.label || (event.taken ? 'taken' : 'event'))), event.skipped && soft(' (skipped)'),
      event.part && ' ', whole(event.part),
      amount && ', ', whole(amount), soft(`${amount && ','} ${time(event.time)}`, gapMs >= 1000 && `, ${duration(gapMs)} later`),
      event.is_repeat && ' ', event.is_repeat && badge('plain', 'repeat'),
      event.is_duplicate && ' ', event.is_duplicate && badge('plain', 'duplicate'),
      ' ', h('span.place', { title: 'topic/partition @offset' }, `${event.topic}/${event.partition} @${event.offset}`)),
    event.why && h('p.reason', null, soft('Reason: '), event.why),
    ...(event.changes ?? []).map(changeLine),
    refusal && h('p', null, ...refusalBadges(refusal), ' ', capital(refusedAt(refusal, !hasCard(story, refusal))),
      refusal.processed && soft(`; ${refusal.state} at ${time(refusal.processed)}`)),
    event.retry && h('p', null, ...retryRemark(event.retry, story.events)),
    isPending && h('p', null, badge('plain', 'pending'), ` The event waits for ${event.pending_for}.`),
    ...visits.map(visitLine),
    ...inferredLines(shop, event),
    event.despite_give_up && h('p', null, badge('warn', 'given up too late'), ' The handler has processed this event. Undo it in your own system.'),
    event.assumed && h('p', null, badge('warn', 'unconfirmed'), ` The success is only assumed: ${event.assumed}`),
    event.attempts > 1 && !event.retry && h('p.soft', null, `${event.attempts} attempts`),
    event.message !== undefined && fold('The message', h('pre', null, indented(event.message))));
}

/**
 * @param {Action} action
 * @returns {string} such as "Edited and sent again"
 */
function deed({ action, is_edited: isEdited, is_from_journal: isFromJournal }) {
  return capital(`${isEdited ? 'edited and ' : ''}${action}${isFromJournal ? ' from the journal' : ''}`);
}

/**
 * @param {Shop} shop
 * @param {Action} action
 * @returns {Element}
 */
function actionItem(shop, action) {
  const { by, note, status, service } = action;
  return h('li.action', { 'data-key': `${action.action} ${action.time}` },
    h('p', null, h('strong', null, deed(action)), by && ` by ${by}`, soft(action.is_name_typed && ' (name typed)',
      ` ${time(action.time)}`, status && `, the event “${statusLabel(shop, status)}”`, service && ` at ${service}`)),
    note && h('blockquote.lines', null, note));
}

/**
 * An action comes before the first event that is later. A send is recorded after Kafka has its record, but belongs
 * before that. A tracker's repeat has the time and the place in the history of the event that it repeats.
 * @param {Action} action
 * @param {OrderEvent[]} events
 * @returns {number} -1 for the end
 */
function placeOf(action, events) {
  const repeat = events.findIndex((e) => e.services && action.sent_to === `${e.topic}/${e.partition} @${e.offset}`);
  return repeat < 0 ? events.findIndex((e) => e.time > action.time) : repeat;
}

/**
 * @param {Shop} shop
 * @param {Story['lacks'][number]} step
 * @returns {Element}
 */
function lackingItem(shop, { status, usual_ms: usualMs }) {
  const when = usualMs === null ? '' : ` ${usualMs < 1000 ? 'at once' : `after ${roughly(usualMs)}`}`;
  return h('li.ahead', null, `${capital(statusLabel(shop, status))} usually follows${when}`);
}

/**
 * @param {Shop} shop
 * @param {Story} story
 * @returns {Element}
 */
function timeline(shop, story) {
  const events = story.events.filter((e) => !e.is_superseded).sort((a, b) => Date.parse(a.time) - Date.parse(b.time));
  const places = story.actions.map((action) => placeOf(action, events));
  const actionsAt = (/** @type {number} */ place) => story.actions.filter((_, i) => places[i] === place)
    .map((action) => actionItem(shop, action));
  return card('history', 'History', null, h('ol.timeline', null,
    ...(story.dead_letters ?? []).map((letter) => h(
      `li${isNeverProcessed(letter.refusal) ? '.dropped' : ''}${letter.refusal?.is_open ? '.crit' : ''}`, null,
      h('p', null, h('strong', null, 'An event that is in no journal'), soft(` ${time(letter.copy.time)}`)), visitLine(letter))),
    ...events.flatMap((event, i) => [...actionsAt(i), eventItem(shop, story, event, events[i - 1])]),
    ...actionsAt(-1),
    ...story.lacks.map((step) => lackingItem(shop, step))),
  (events.length || story.open_refusals.length) && events.every((e) => e.message === undefined) && h('p.blind', null,
    'The messages are shown only if monitor.show_message is set, and the journal has them.'));
}

/**
 * @param {Story} story
 * @returns {Child} each payment, parcel or item with its own status
 */
function partsCard({ parts }) {
  return parts.length && card('parts', 'Parts of the order', null, table([
    { title: 'Part', cell: (p) => whole(p.id) },
    { title: 'Status', cell: (p) => badge(p.is_final ? 'ok' : 'plain', p.label) },
    { title: 'Topic', kind: 'named', cell: (p) => whole(p.topic) },
    { title: 'Since', kind: 'time.named', cell: (p) => time(p.since) },
  ], parts, (p) => `${p.topic} ${p.id}`));
}

/**
 * @param {Story} story
 * @returns {Child}
 */
function facts({ number, customer, total, currency, fields }) {
  const fact = (/** @type {string} */ name, /** @type {Child[]} */ ...value) => h('div', null,
    h('dt', null, name), h('dd', null, ...value));
  const valuesOf = (/** @type {string} */ name) => (fields ?? []).filter((field) => field.name === name)
    .flatMap((field, i) => (field.is_json ? itemLines(field) : [i > 0 && ', ', orderLink(field.value)]));
  const all = [
    number && fact('Number', number),
    customer && fact('Customer', orderLink(customer)),
    ...[...new Set(fields?.map((field) => field.name))].map((name) => fact(name, ...valuesOf(name))),
    total !== null && fact('Value', money(total, currency))];
  return all.some(Boolean) && card('facts', 'Details', null, h('dl', null, ...all));
}

/**
 * @param {Refusal} refusal
 * @returns {string} the address of the open refusals with its cause
 */
function sameCause({ summary_key: key, service, response }) {
  return causeAddress({ key, filter: 'summary', service, response });
}

/**
 * @param {Shop} shop
 * @param {Story} story
 * @returns {Child} what has become of each refusal, and the way to the commands for an open one
 */
function refusalsCard(shop, { refusals }) {
  return refusals.length && card('refusals', 'Refusals', null, ...refusals.map((r) => h('p', null,
    h('strong', null, capital(statusLabel(shop, r.status))), r.part && ` ${r.part}`, ' ', ...refusalState(r), ' ',
    r.is_open && link(sameCause(r), 'All with this cause, and what to do'))));
}

/**
 * @param {Shop} shop
 * @param {Story} story
 * @returns {string} it has the date, since it is read days later, and a link without a key
 */
function ticketText(shop, story) {
  const last = story.actions.at(-1);
  return [
    [`Order ${story.id}`, story.customer && `customer ${story.customer}`, money(story.total, story.currency)].filter(Boolean).join(', '),
    headline(shop, story, true),
    last && `${deed(last)}${last.by ? ` by ${last.by}` : ''} at ${time(last.time)}${last.note ? `: ${last.note}` : ''}`,
    `As of ${new Date(now()).toLocaleString([], { dateStyle: 'medium', timeStyle: 'long', hourCycle: 'h23' })}`,
    `${location.origin}${location.pathname}${address({ order: story.id })}`].filter(Boolean).join('\n');
}

/**
 * @param {Shop} shop
 * @param {Story} story
 * @param {number} place among the orders with this id
 * @returns {Child[]}
 */
export function orderParts(shop, story, place) {
  const holdups = [...failureBadges(shop, story), story.is_overdue && badge('warn', 'overdue')];
  const { contact } = shop.report;
  return [
    h('div.title', null, h('h1', null, `Order ${story.id}`),
      story.status && badge(ENDING_KINDS[(!story.retry && story.ending) || 'open'], statusLabel(shop, story.status)), ...holdups,
      story.events.some((event) => event.despite_give_up) && badge('warn', 'given up too late'),
      h('div.buttons', null, ...orderButtons(shop, story), ticketButton(story.id, () => ticketText(shop, story)))),
    h('p.headline', null, headline(shop, story), story.is_unconfirmed && ' Check that your system has this order.',
      ...(story.limit_ms || story.lacks_beginning ? [h('br'), soft(story.limit_text)] : []),
      contact && holdups.some(Boolean) && soft(` Who helps: ${contact}`)),
    refundAdvice(shop, story),
    ...story.events.map(retryCard),
    ...story.open_refusals.map((refusal) => refusalCard(refusal, story.events)),
    h('div.columns.story', { 'data-key': `${story.id} ${place}` }, timeline(shop, story),
      h('div.stack', null, partsCard(story), facts(story), refusalsCard(shop, story)))];
}
