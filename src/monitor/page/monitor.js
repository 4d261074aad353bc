// The requests to the monitor. Addresses are relative, so that the page works under any path of a proxy.

/** @import {Causes, Chart, Confirmed, Customer, Failures, Incident, List, Preview, Routes, Shop, Similar, Story, Wish} from './types.js' */

import { now } from './words.js';

const PATIENCE_MS = 20000;
const REST_FACTOR = 150; // After an answer about the history, the monitor gets a rest that is so many times as long,
const REST_MAX_MS = 120000; // or this one.
const ONGOING_MS = 60000; // An incident grows or ends although no order changes.

export class NeedsKey extends Error {}

/** The monitor has answered, but cannot do what was asked. The message is its reason. */
export class Declined extends Error {}

/** The monitor is still reading the history. */
export class NotYet extends Error {
  /** @param {number} percent */
  constructor(percent) {
    super();
    this.percent = percent;
  }
}

/**
 * @param {string} path
 * @param {RequestInit} [options]
 * @returns {Promise<unknown>}
 */
async function ask(path, options = { headers: { accept: 'application/json' } }) {
  const answer = await fetch(path, { ...options, signal: AbortSignal.timeout(PATIENCE_MS) });
  if (answer.status === 401) throw new NeedsKey();
  if (answer.headers.get('content-type')?.startsWith('text/plain')) throw new Declined(await answer.text());
  if (options.method && !answer.ok) throw new Error(`a proxy answers ${answer.status}`);
  if (answer.headers.get('content-type') === 'application/x-ndjson') {
    return (await answer.text()).split('\n').filter(Boolean).map((line) => JSON.parse(line));
  }
  const body = await answer.json();
  if (answer.status === 202) throw new NotYet(body.percent);
  return body;
}

/** @returns {string} the argument that says when the reader's day began */
function midnight() {
  return `midnight=${new Date(new Date(now()).setHours(0, 0, 0, 0)).toISOString()}`;
}

/** @returns {Promise<Shop>} */
export async function askShop() {
  const [report, overview, acting] = await Promise.all([ask('json'), ask(`overview?${midnight()}`), ask('acting')]);
  const shop = /** @type {Shop} */ ({ report, overview, acting });
  for (const service of shop.report.trace?.services ?? []) {
    Object.assign(service, shop.overview.services.find((more) => more.name === service.name));
  }
  for (const status of shop.report.orders.statuses) {
    status.today = shop.overview.statuses.find((more) => more.status === status.status)?.today ?? status.today;
  }
  return shop;
}

/** @type {Map<string, {answer: unknown, at: number, restMs: number, alarms: string, counts: string}>} */
const kept = new Map();

/**
 * Answers that read weeks of history are asked for again only when they may have changed, and after a rest.
 * @param {Shop} shop
 * @param {string} path
 * @returns {Promise<unknown>}
 */
async function askSparingly({ report, overview }, path) {
  const alarms = JSON.stringify([overview.incidents, report.coverage.level]);
  const counts = JSON.stringify([overview.arrivals, report.orders.statuses.map((s) => s.orders), report.refusals.open]);
  const last = kept.get(path);
  const at = performance.now();
  if (last?.alarms === alarms) {
    const isOngoing = Array.isArray(last.answer) && last.answer.some((incident) => incident.state === 'ongoing');
    const mayHaveChanged = last.counts !== counts || (isOngoing && at - last.at >= ONGOING_MS);
    if (!mayHaveChanged || at - last.at < last.restMs) return last.answer;
  }
  const answer = await ask(path);
  kept.set(path, { answer, at, restMs: Math.min(REST_FACTOR * (performance.now() - at), REST_MAX_MS), alarms, counts });
  return answer;
}

/**
 * @param {Shop} shop
 * @param {number} incidentDays
 * @param {number} chartDays
 * @returns {Promise<{chart: Chart, incidents: Incident[]}>}
 */
export async function askHistory(shop, incidentDays, chartDays) {
  const chart = /** @type {Chart} */ (await askSparingly(shop, `chart?days=${chartDays}`));
  const incidents = /** @type {Incident[]} */ (await askSparingly(shop, `incidents?days=${incidentDays}`));
  return { chart, incidents };
}

/**
 * @param {Shop} shop
 * @param {string} id
 * @returns {Promise<Incident>}
 */
export async function askIncident(shop, id) {
  return /** @type {Incident[]} */ (await askSparingly(shop, `incidents?incident=${encodeURIComponent(id)}`))[0];
}

/**
 * @param {string} address of the list on the page
 * @returns {Promise<List>}
 */
export async function askList(address) {
  return /** @type {List} */ (await ask(`list${address}`));
}

/**
 * @param {string} address of a list of refusals
 * @returns {Promise<Causes>} those of its refusals
 */
export async function askCauses(address) {
  return /** @type {Causes} */ (await ask(`causes${address}&${midnight()}`));
}

/**
 * @param {number} days
 * @returns {Promise<Failures[]>}
 */
export async function askFailures(days) {
  return /** @type {Failures[]} */ (await ask(`failures?days=${days}`));
}

/**
 * @param {number} rows
 * @returns {Promise<Routes>}
 */
export async function askRoutes(rows) {
  return /** @type {Routes} */ (await ask(`routes?first=${rows}`));
}

/**
 * @param {string} id
 * @returns {Promise<(Story|Customer|Similar) & {retrying?: string}>}
 */
export async function askOrder(id) {
  return /** @type {Story|Customer|Similar} */ (await ask(`order?id=${encodeURIComponent(id)}`));
}

/**
 * Under the page's own policy, some browsers would hide the origin, which the monitor checks.
 * @param {string} path
 * @param {string} key the operator's
 * @param {object} body
 * @returns {Promise<unknown>}
 */
function post(path, key, body) {
  if (/[^!-~]/.test(key)) throw new NeedsKey(); // No key has such a character, and no header can.
  const headers = { 'content-type': 'application/json', 'x-operator-key': key };
  return ask(path, { method: 'POST', headers, body: JSON.stringify(body), referrerPolicy: 'same-origin', redirect: 'error' });
}

/**
 * @param {string} key
 * @param {Wish} wish
 * @param {string} list the address of a list, or ""
 * @returns {Promise<Preview>}
 */
export async function askPreview(key, wish, list) {
  return /** @type {Preview} */ (await post(`acting/preview${list}`, key, wish));
}

/**
 * @param {string} key
 * @param {{token: string, name: string, note: string, rate: ?number}} confirmation
 * @returns {Promise<Confirmed>}
 */
export async function confirmPreview(key, confirmation) {
  return /** @type {Confirmed} */ (await post('acting/confirm', key, confirmation));
}

/**
 * @param {string} key
 * @param {Wish} wish
 */
export async function stopRedrive(key, { started }) {
  await post('acting/stop', key, { started });
}
