// One order: where it is, its timeline, and what was ordered.

/** @import {Child} from './dom.js' */
/** @import {OrderEvent, Row, Shop, Stay, Story, Visit} from './types.js' */

import { causeAddress } from './address.js';
import { h } from './dom.js';
import { indented, itemLines } from './message.js';
import { badge, card, fold, link, orderLink, soft } from './parts.js';
import { refusalState } from './refused.js';
import { capital, duration, money, roughly, statusLabel, time } from './words.js';

const STEPS_AHEAD = 4;

/** @type {Record<string, 'ok'|'warn'|'crit'|'plain'>} */
const VISIT_KINDS = { refused: 'crit', missed: 'crit', retrying: 'warn', taken: 'ok' };

/** @typedef {OrderEvent & {refusedBefore?: OrderEvent}} TimelineStep */

/**
 * @param {OrderEvent} event
 * @returns {boolean} false in a trace, where an event has a state at each service instead
 */
export function isRefused(event) {
  return event.outcome !== null && event.outcome !== 'processed';
}

/**
 * @param {OrderEvent} event
 * @returns {string}
 */
export function whyRefused(event) {
  return event.error || event.reason || 'no reason is known';
}

/**
 * @param {Stay} stay
 * @returns {Child[]}
 */
export function holdupBadges({ refused, holdup, is_overdue: isOverdue }) {
  return [
    refused && badge('crit', 'refused'),
    (holdup === 'stuck' || holdup === 'missed') && badge('crit', holdup),
    holdup === 'retrying' && badge('warn', holdup),
    isOverdue && badge('warn', 'overdue')];
}

/**
 * Each step is shown once: a record that was reprocessed with its last outcome, and a refused one with what became of it.
 * @param {OrderEvent[]} events
 * @returns {TimelineStep[]}
 */
function stepsOf(events) {
  const recordOf = (/** @type {OrderEvent|undefined} */ e) => e && [e.time, e.topic, e.partition, e.offset, e.group].join();
  const assumed = new Map(events.filter((e) => e.assumed).map((e) => [recordOf(e), e.assumed]));
  /** @type {TimelineStep[]} */
  const steps = events.filter((e, i) => recordOf(e) !== recordOf(events[i + 1]))
    .map((e) => ({ ...e, assumed: assumed.get(recordOf(e)) }));
  return steps.filter((step) => {
    const repair = isRefused(step) && steps.find((s) => (
      !isRefused(s) && s.status === step.status && s.read > step.read && (!step.group || s.group === step.group)));
    if (repair) repair.refusedBefore = step;
    return !repair;
  });
}

/**
 * @param {Shop} shop
 * @param {Story} story
 * @param {TimelineStep[]} steps
 * @returns {string}
 */
function headline(shop, story, steps) {
  if (story.headline) return story.headline;
  if (!story.status || !story.since) return 'It was deleted, or no event of it was accepted.';
  const stay = `${statusLabel(shop, story.status)} since ${time(story.since)}`;
  const refused = story.refused && steps.filter(isRefused).pop();
  if (refused) {
    return `Refused at ${time(refused.read)}: ${whyRefused(refused)}. Last accepted step: ${steps.every(isRefused) ? 'none' : stay}.`;
  }
  if (story.waits_ms === null) return `${capital(stay)}.`;
  const usual = story.usual_ms === null ? '' : `; the usual wait is ${roughly(story.usual_ms)}`;
  return `${capital(stay)}. It has waited ${duration(story.waits_ms)}${usual}.`;
}

/**
 * @param {Visit} visit
 * @returns {Element}
 */
function visitLine({ name, state, text, error, is_stuck: isStuck }) {
  return h('p', null, badge(isStuck ? 'crit' : VISIT_KINDS[state] ?? 'plain', state), ' ', name ?? 'an unknown service',
    text && text !== state && soft(`: ${text}`), error && state !== 'taken' && `: ${error}`);
}

/**
 * @param {Shop} shop
 * @param {TimelineStep} step
 * @param {TimelineStep} [before]
 * @returns {Element}
 */
function stepItem(shop, step, before) {
  const gapMs = before ? Date.parse(step.time) - Date.parse(before.time) : 0;
  const visits = step.services ?? [];
  const isBad = isRefused(step) || visits.some((v) => v.is_stuck || VISIT_KINDS[v.state] === 'crit');
  const name = statusLabel(shop, step.status) || (step.taken ? 'taken' : 'event');
  return h(`li${isBad ? '.crit' : ''}`, { 'data-key': `${step.topic} ${step.partition} ${step.offset} ${step.group}` },
    h('p', null, h('strong', null, capital(name)), soft(` ${time(step.time)}`, gapMs >= 1000 && `, ${duration(gapMs)} later`)),
    isRefused(step) && h('p', null, badge('crit', 'refused'), ` ${step.group ? `${step.group}: ` : ''}${whyRefused(step)}`),
    ...visits.map(visitLine),
    step.assumed && h('p', null, badge('warn', 'unconfirmed'), ` The success is only assumed: ${step.assumed}`),
    step.refusedBefore && h('p.soft', null,
      `Refused at ${time(step.refusedBefore.read)}: ${whyRefused(step.refusedBefore)}; processed in the end at ${time(step.read)}`),
    step.attempts > 1 && h('p.soft', null, `${step.attempts} attempts`),
    step.message !== undefined && fold('The message', h('pre', null, indented(step.message))));
}

/**
 * @param {Shop} shop
 * @param {Story} story
 * @returns {Element[]} the steps that most orders take from its status on; none for a refused order, which does not move
 */
function stepsAhead(shop, story) {
  const seen = [story.status];
  const items = [];
  while (!story.refused && story.usual_ms !== null && items.length < STEPS_AHEAD) {
    const [step] = shop.overview.steps.filter((s) => s.from === seen.at(-1)).sort((a, b) => b.count - a.count);
    if (!step || seen.includes(step.to)) break;
    seen.push(step.to);
    if (story.events.some((e) => e.status === step.to && isRefused(e))) continue;
    const usualMs = step.usual_ms ?? 0;
    items.push(h('li.ahead', null,
      `${capital(statusLabel(shop, step.to))} usually follows ${usualMs < 1000 ? 'at once' : `after ${roughly(usualMs)}`}`));
    if (shop.report.orders.statuses.some((s) => s.status === step.to && s.is_final)) break;
  }
  return items;
}

/**
 * @param {Shop} shop
 * @param {Story} story
 * @param {TimelineStep[]} steps
 * @returns {Element}
 */
function timeline(shop, story, steps) {
  return card('history', 'History', null, h('ol.timeline', null,
    ...(story.dead_letters ?? []).map((letter) => h(`li${letter.state === 'refused' ? '.crit' : ''}`, null,
      h('p', null, h('strong', null, 'An event that is in no journal'), soft(` ${time(letter.copy.time)}`)), visitLine(letter))),
    ...steps.map((step, i) => stepItem(shop, step, steps[i - 1])),
    ...stepsAhead(shop, story)));
}

/**
 * @param {Story} story
 * @returns {Child}
 */
function facts({ customer, total, currency, fields }) {
  const fact = (/** @type {string} */ name, /** @type {Child[]} */ ...value) => h('div', null,
    h('dt', null, name), h('dd', null, ...value));
  const all = [
    customer && fact('Customer', orderLink(customer)),
    ...(fields ?? []).map((field) => fact(field.name, ...(field.is_json ? itemLines(field) : [orderLink(field.value)]))),
    total !== null && fact('Value', money(total, currency))];
  return all.some(Boolean) && card('facts', 'Details', null, h('dl', null, ...all));
}

/**
 * @param {Shop} shop
 * @param {Row[]} rows
 * @returns {Child} what has become of each refusal, and the way to the commands for an open one
 */
function refusalsCard(shop, rows) {
  return rows.length && card('refusals', 'Refusals', null, ...rows.map(({ status, refusal, is_open: isOpen }) => (
    refusal && h('p', null, h('strong', null, capital(statusLabel(shop, status))), ' ', ...refusalState(refusal), ' ',
      isOpen && link(causeAddress(refusal.cause, refusal.service), 'All with this cause, and what to do')))));
}

/**
 * @param {Shop} shop
 * @param {Story} story
 * @param {Row[]} refusals of this order
 * @returns {Child[]}
 */
export function orderParts(shop, story, refusals) {
  const steps = stepsOf(story.events);
  const holdups = holdupBadges({ ...story, refused: story.refused || refusals.some((r) => r.is_open) });
  const isUnconfirmed = story.events.some((e) => e.assumed);
  const { contact } = shop.report;
  return [
    h('div.title', null, h('h1', null, `Order ${story.id}`),
      story.status && badge(story.is_final ? 'ok' : 'plain', statusLabel(shop, story.status)), ...holdups,
      isUnconfirmed && badge('warn', 'unconfirmed')),
    h('p.headline', null, headline(shop, story, steps), isUnconfirmed && ' Check that your system has this order.',
      contact && holdups.some(Boolean) && soft(` Who helps: ${contact}`)),
    h('div.columns.story', { 'data-key': story.id }, timeline(shop, story, steps),
      h('div.stack', null, facts(story), refusalsCard(shop, refusals)))];
}
