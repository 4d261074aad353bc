// Makes elements, and brings the page up to date without replacing what has not changed. The focus, marked text, an open
// fold and what a screen reader says all depend on nodes that stay.
//
// The texts of orders come from strangers. They reach the page only through `h`, as text nodes and values of attributes.

/**
 * @typedef {Node|string|null|undefined|false|0} Child anything but a node or a text is left out
 * @typedef {Record<string, string|number|boolean|null|undefined|((event: Event) => void)>} Attributes false, null and
 *   undefined are left out; a function is one of HANDLERS
 */

const SVG_TAGS = new Set(['svg', 'g', 'rect', 'line', 'text']);
const KEPT = ['open', 'data-crowded', 'style']; // The reader opens and closes a fold, and crowding.js sets the others.
const HANDLERS = /** @type {const} */ (['onclick', 'onchange', 'onsubmit']);
const DIRECTIONS = /[\u202a-\u202e\u2066-\u2069]/g; // These would turn the rest of a sentence around.

/**
 * @param {string} tag with its classes, as in "span.badge.warn"
 * @param {?Attributes} [attributes] "data-key" names an element that may move among its siblings
 * @param {...Child} children
 * @returns {Element}
 */
export function h(tag, attributes = null, ...children) {
  const [name, ...classes] = tag.split('.').filter(Boolean);
  const node = SVG_TAGS.has(name)
    ? document.createElementNS('http://www.w3.org/2000/svg', name) : document.createElement(name);
  if (classes.length) node.classList.add(...classes);
  for (const [key, value] of Object.entries(attributes ?? {})) {
    if (typeof value === 'function') Object.assign(node, { [key]: value });
    else if (value !== false && value !== null && value !== undefined) node.setAttribute(key, value === true ? '' : `${value}`);
  }
  node.append(...nodesOf(children));
  return node;
}

/**
 * @param {string} id of an element in index.html
 * @returns {HTMLElement}
 */
export function byId(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}

/**
 * Gives an element of index.html this content.
 * @param {string} id
 * @param {...Child} children
 */
export function show(id, ...children) {
  const focused = document.activeElement;
  updateChildren(byId(id), nodesOf(children));
  if (focused instanceof HTMLElement && focused !== document.activeElement && focused.isConnected) {
    focused.focus({ preventScroll: true }); // Its row has moved.
  }
}

/** Asks the page's loop to show the view again, after a click has changed what it shows. */
export function redraw() {
  dispatchEvent(new Event('redraw'));
}

/**
 * @param {Child[]} children
 * @returns {Node[]}
 */
function nodesOf(children) {
  return children.flatMap((child) => {
    if (!child) return [];
    return typeof child === 'string' ? document.createTextNode(child.replace(DIRECTIONS, '\ufffd')) : child;
  });
}

/**
 * Replaces only the characters that differ, so that a marked part of the text stays marked.
 * @param {Text} node
 * @param {string} text
 */
function updateText(node, text) {
  const before = node.data;
  if (before === text) return;
  const shorter = Math.min(before.length, text.length);
  let start = 0;
  let end = 0;
  while (start < shorter && before[start] === text[start]) start++;
  while (end < shorter - start && before.at(-1 - end) === text.at(-1 - end)) end++;
  node.replaceData(start, before.length - start - end, text.slice(start, text.length - end));
}

/**
 * @param {Node} node
 * @param {Node} fresh of the same kind
 */
function update(node, fresh) {
  if (node instanceof Text && fresh instanceof Text) updateText(node, fresh.data);
  if (!(node instanceof Element && fresh instanceof Element)) return;
  for (const name of node.getAttributeNames()) {
    if (!fresh.hasAttribute(name) && !KEPT.includes(name)) node.removeAttribute(name);
  }
  for (const { name, value } of fresh.attributes) {
    if (node.getAttribute(name) === value || name === 'open') continue;
    node.setAttribute(name, value);
    if (name === 'value' && node instanceof HTMLInputElement) node.value = value; // Otherwise what was typed stays.
  }
  if (node instanceof HTMLInputElement) node.checked = fresh.hasAttribute('checked');
  if (fresh instanceof HTMLElement) for (const name of HANDLERS) Object.assign(node, { [name]: fresh[name] });
  updateChildren(node, [...fresh.childNodes]);
}

/**
 * @param {Node} node
 * @returns {string} the same for an old node and the fresh one that takes its place
 */
function identity(node) {
  return node instanceof Element ? `${node.nodeName} ${node.getAttribute('data-key') ?? ''}` : node.nodeName;
}

/**
 * @param {Element} parent
 * @param {Node[]} fresh
 */
function updateChildren(parent, fresh) {
  const wanted = new Set(fresh.map(identity));
  for (const node of [...parent.childNodes]) if (!wanted.has(identity(node))) node.remove();
  let at = parent.firstChild;
  for (const node of fresh) {
    let same = at;
    while (same && identity(same) !== identity(node)) same = same.nextSibling;
    if (same) update(same, node);
    if (same && same === at) at = same.nextSibling;
    else parent.insertBefore(same ?? node, at);
  }
  while (at) {
    const next = at.nextSibling;
    at.remove();
    at = next;
  }
}
