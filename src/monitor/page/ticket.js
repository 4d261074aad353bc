// The button that copies a few lines about an order, for a ticket or a chat.

import { h, redraw } from './dom.js';

const CONFIRMS_MS = 2000;

let copied = { id: '', word: '' };

/**
 * navigator.clipboard exists only on secure addresses, and many monitors have a plain one inside a company.
 * @param {string} text
 * @returns {boolean}
 */
function copy(text) {
  const fill = (/** @type {ClipboardEvent} */ event) => {
    event.clipboardData?.setData('text/plain', text);
    event.preventDefault();
  };
  document.addEventListener('copy', fill);
  const isCopied = document.execCommand('copy');
  document.removeEventListener('copy', fill);
  return isCopied;
}

/**
 * @param {string} id
 * @param {string} word
 */
function say(id, word) {
  copied = { id, word };
  redraw();
}

/**
 * @param {string} id of the order
 * @param {() => string} makeText
 * @returns {Element}
 */
export function ticketButton(id, makeText) {
  const onclick = () => {
    say(id, copy(makeText()) ? 'Copied' : 'The browser forbids copying');
    setTimeout(say, CONFIRMS_MS, '', '');
  };
  return h('button', { type: 'button', 'data-key': 'ticket', 'aria-live': 'polite', onclick },
    copied.id === id ? copied.word : 'Copy for a ticket');
}
