// The badges that say what is wrong with an event, or with an order.

/** @import {Child} from './dom.js' */
/** @import {Refusal, Shop, Stay} from './types.js' */

import { badge } from './parts.js';
import { failedEvent } from './words.js';

/** @type {Record<Refusal['state'], 'ok'|'warn'|'crit'|'plain'>} */
const KINDS = { refused: 'crit', 'sent again': 'warn', processed: 'ok', corrected: 'ok', dismissed: 'plain' };

/**
 * @param {?Refusal} [refusal]
 * @param {string} [lead] goes before its state
 * @returns {Child[]}
 */
export function refusalBadges(refusal, lead = '') {
  if (!refusal) return [];
  const state = refusal.is_refused_again ? 'refused again' : refusal.state;
  const isInDoubt = refusal.is_open && refusal.may_be_booked;
  return [badge(KINDS[refusal.state], lead + state), refusal.is_outdated && ' ',
    refusal.is_outdated && badge('plain', 'outdated'), isInDoubt && ' ', isInDoubt && badge('warn', 'may be booked')];
}

/**
 * @param {Shop} shop
 * @param {Partial<Stay>} order
 * @returns {Child[]} badges that name their events, for a place next to the order's status
 */
export function failureBadges(shop, order) {
  const { refusal, retry, holdup, holdup_status: held } = order;
  const event = (/** @type {string|undefined} */ status) => failedEvent(shop, status);
  return [
    ...refusalBadges(refusal, `${event(refusal?.status)} was `),
    holdup === 'stuck' && badge('crit', `${event(held)} is stuck`),
    holdup === 'missed' && badge('crit', `${event(held)} was missed`),
    retry && badge('warn', `${event(retry.status)} is retrying${retry.may_be_booked ? ', may be booked' : ''}`),
    !retry && holdup === 'retrying' && badge('warn', `${event(held)} is retrying`),
    order.is_unconfirmed && badge('warn', `${event(order.unconfirmed_status)} is unconfirmed`)];
}
