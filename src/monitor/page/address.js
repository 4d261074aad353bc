// The address says all that a view shows, so that it can be sent to a colleague:
//
//   ./                                  the overview
//   ?period=week                        with the chart of a week, or of a month
//   ?orders&status=paid&sort=-total     a list; /list takes the same arguments
//   ?orders&incident=ID                 messages in chats link to it; `orders` may be left out
//   ?orders&retrying                    the retrying orders, below their causes
//   ?refused&summary=…&service=…        or another filter that the monitor names for a cause
//   ?failures&days=7                    what has failed, and whether it is repaired
//   ?services
//   ?routes
//   ?order=ID                           an order, a customer, or the value of a field

/** @typedef {Record<string, string|string[]|boolean|null>} Changes true: without a value; false, null and "": removed */

/** @returns {URLSearchParams} */
export function asked() {
  return new URLSearchParams(location.search);
}

/**
 * @param {Changes} changes
 * @param {URLSearchParams} [base]
 * @returns {string} an address that begins with "?"
 */
export function address(changes, base = new URLSearchParams()) {
  const query = new URLSearchParams(base);
  for (const [name, value] of Object.entries(changes)) {
    query.delete(name);
    if (value === true) query.append(name, '');
    else if (value) for (const one of [value].flat()) query.append(name, one);
  }
  return `?${query.toString().replace(/=(?=&|$)/g, '')}`;
}

/**
 * @param {Changes} changes
 * @returns {string} the address of the list that is shown, with these changes, from its first page
 */
export function changed(changes) {
  return address({ page: null, ...changes }, asked());
}

/**
 * @param {{key: string, filter: string, service: ?string, response?: ?string}} cause
 * @param {Changes} [which]
 * @param {URLSearchParams} [list] the list that is narrowed further
 * @returns {string} the address of the refusals with this cause, by default of the open ones
 */
export function causeAddress({ key, filter, service, response }, which = { open: true }, list = new URLSearchParams()) {
  return address({ refused: true, page: null, ...which, [filter]: key || true, response: response ?? null, service: service ?? true }, list);
}
