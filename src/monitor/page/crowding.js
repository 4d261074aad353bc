// Finds the tables that do not fit their cards. The style sheet gives each of their rows a second line. Only the browser
// knows how wide the texts of a shop are, so no media query can decide that.

import { byId } from './dom.js';

const READABLE_PX = 240; // An error in a narrower column has only a few words on each line.

let measuredAt = '';

/**
 * @param {HTMLTableElement} table
 * @returns {boolean}
 */
function isCrowded(table) {
  const card = /** @type {HTMLElement} */ (table.closest('.card'));
  const edge = card.getBoundingClientRect().right - parseFloat(getComputedStyle(card).paddingRight);
  if (table.getBoundingClientRect().right > edge + 1) return true;
  return [...table.querySelectorAll('td.long')].some((cell) => cell.clientWidth < READABLE_PX && isWrapped(cell));
}

/**
 * @param {Element} cell
 * @returns {boolean} true if its text has more than two lines
 */
function isWrapped(cell) {
  const text = new Range();
  text.selectNodeContents(cell);
  return text.getBoundingClientRect().height > 2.5 * parseFloat(getComputedStyle(cell).lineHeight);
}

/** A table stays crowded until the window or the address changes, so that its rows do not jump while they are read. */
export function markCrowded() {
  const situation = `${innerWidth} ${location.search}`;
  for (const table of byId('view').querySelectorAll('table')) {
    if (situation !== measuredAt) table.removeAttribute('data-crowded');
    if (isCrowded(table)) table.setAttribute('data-crowded', '');
    table.style.setProperty('--columns', `${table.querySelectorAll('thead th:not(.long, .long + .actions)').length}`);
  }
  measuredAt = situation;
}
