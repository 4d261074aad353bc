// The requests to the monitor. Addresses are relative, so that the page works under any path of a proxy.

/** @import {Customer, List, Overview, Report, Shop, Similar, Story} from './types.js' */

const PATIENCE_MS = 20000;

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
 * @returns {Promise<unknown>}
 */
async function ask(path) {
  const answer = await fetch(path, { headers: { accept: 'application/json' }, signal: AbortSignal.timeout(PATIENCE_MS) });
  if (answer.status === 401) throw new NeedsKey();
  if (answer.headers.get('content-type')?.startsWith('text/plain')) throw new Declined(await answer.text());
  const body = await answer.json();
  if (answer.status === 202) throw new NotYet(body.percent);
  return body;
}

/** @returns {Promise<Shop>} */
export async function askShop() {
  const [report, overview] = await Promise.all([ask('json'), ask('overview')]);
  return { report: /** @type {Report} */ (report), overview: /** @type {Overview} */ (overview) };
}

/**
 * @param {string} address of the list on the page
 * @returns {Promise<List>}
 */
export async function askList(address) {
  return /** @type {List} */ (await ask(`list${address}`));
}

/**
 * @param {string} id
 * @returns {Promise<Story|Customer|Similar>}
 */
export async function askOrder(id) {
  return /** @type {Story|Customer|Similar} */ (await ask(`order?id=${encodeURIComponent(id)}`));
}
