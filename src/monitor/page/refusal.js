// All about one open refusal of an order.

/** @import {Child} from './dom.js' */
/** @import {OpenRefusal, OrderEvent} from './types.js' */

import { h } from './dom.js';
import { indented } from './message.js';
import { command, fold, redriveCommand } from './parts.js';
import { saidOnce } from './words.js';

/**
 * The dead letter of a share group has only headers, so its original shows what was refused.
 * @param {OpenRefusal} refusal
 * @param {OrderEvent[]} events of its order
 * @returns {Child[]}
 */
function values({ record, message, detail }, events) {
  if (message === undefined) return []; // the history says why
  const value = message ?? events.find((e) => record === `${e.topic}/${e.partition} @${e.offset}`)?.message;
  return [
    !value ? h('p.blind', null, 'The journal has no value of this record.') : fold('The record', h('pre', null, indented(value))),
    detail && fold('The detail', h('pre', null, saidOnce(detail)))];
}

/**
 * @param {OpenRefusal} refusal
 * @returns {Child}
 */
function commands({ redrive, earlier, edit, edit_overtakes: overtakes, dismiss }) {
  const offersEdit = edit && !overtakes;
  return fold('For operators: send again, correct or dismiss',
    redrive && h('p', null, 'When the cause is fixed, send the record again:'), ...(redrive ? redriveCommand(redrive, earlier) : []),
    offersEdit && h('p', null, 'If the record is wrong, correct and send it:'), offersEdit && command(edit),
    h('p', null, 'If nobody will fix it, dismiss the refusal:'), command(dismiss));
}

/**
 * @param {OpenRefusal} refusal
 * @param {OrderEvent[]} events of its order
 * @returns {Child}
 */
export function refusalCard(refusal, events) {
  const { record, refused_by: by, summary, error } = refusal;
  return h('section.card.commands.refusal', { 'data-key': `refusal ${record} ${by}` },
    h('div.head', null, h('h2', null, `Open refusal${by ? ` by ${by}` : ''}`), h('p', null, record)),
    h('p', null, h('strong', null, summary)),
    refusal.may_be_booked && h('p', null, 'The order may be booked, so look it up before you send it again.'),
    refusal.is_withheld_ending && h('p', null, 'A refund has given this event up. Send it only if the handler needs it.'),
    refusal.perhaps_corrected_by && h('p', null, `The event at ${refusal.perhaps_corrected_by} has perhaps corrected it. If so, dismiss this refusal.`),
    error !== summary && fold('The whole error', h('pre', null, saidOnce(error))),
    ...values(refusal, events),
    commands(refusal));
}
