// The page's loop: it asks the monitor every few seconds, and shows the view that the address names. While the monitor
// does not answer, the last view stays, and the line of the state says how old it is.

/** @import {Child} from './dom.js' */
/** @import {Shop} from './types.js' */

import { banners, isInProgress, pauseButton } from './acting.js';
import { address, asked } from './address.js';
import { chartCard } from './chart.js';
import { markCrowded } from './crowding.js';
import { byId, h, show } from './dom.js';
import { routesView } from './endings.js';
import { failuresView } from './failures.js';
import { flowCard } from './flow.js';
import { rangeAddress } from './list.js';
import { askShop, Declined, NeedsKey, NotYet } from './monitor.js';
import { failedCard, ordersView, overdueCard } from './orders.js';
import { badge, empty, link } from './parts.js';
import { causesCard, refusedView } from './refused.js';
import { retryingCard } from './retrying.js';
import { searchView } from './search.js';
import { servicesCard, servicesView } from './services.js';
import { showSilence, showState } from './banner.js';
import { unconfirmedCard } from './unconfirmed.js';
import { number, setClock, soFar } from './words.js';

const REFRESH_MS = 5000;
const READING_MS = 500;
const RETRYING_ROWS = 3; // on the overview
const HIDDEN_MS = 20000; // A tab in the background shows only its title and its icon.

const searchBox = /** @type {HTMLInputElement} */ (byId('order'));

/** @type {?Shop} */
let shop = null;
let turn = 0; // An answer of an earlier turn is dropped.
let timer = 0;
let shownAddress = /** @type {?string} */ (null);

/**
 * @param {Shop} known
 * @returns {Promise<Child[]>}
 */
async function overview(known) {
  const [chart, failed, overdue] = await Promise.all([chartCard(known), failedCard(known), overdueCard(known)]);
  return [h('h1.unseen', null, 'Overview'), flowCard(known),
    h('div.columns', null, chart, h('div.stack', null, failed, unconfirmedCard(known), retryingCard(known, RETRYING_ROWS),
      causesCard(known), overdue)),
    servicesCard(known)];
}

/** @returns {{tab: string, title: string, make: (known: Shop) => Child[]|Promise<Child[]>}} */
function viewAsked() {
  const query = asked();
  const id = query.get('order')?.trim();
  if (query.has('failures')) return { tab: 'Failures', title: 'Failures', make: failuresView };
  if (query.has('refused')) return { tab: 'Refused', title: 'Refused', make: refusedView };
  if (id) return { tab: 'Orders', title: id, make: (known) => searchView(known, id) };
  if (query.has('incident')) return { tab: 'Orders', title: 'Incident', make: ordersView };
  if (query.has('orders') && query.has('retrying')) return { tab: 'Retrying', title: 'Retrying', make: ordersView };
  if (query.has('orders')) return { tab: 'Orders', title: 'Orders', make: ordersView };
  if (query.has('routes')) return { tab: 'Orders', title: 'How orders end', make: routesView };
  if (query.has('services')) return { tab: 'Services', title: 'Services', make: servicesView };
  return { tab: 'Overview', title: '', make: overview };
}

/** @param {Shop} known */
function showHeader(known) {
  const { report, overview: { fields } } = known;
  const tab = (/** @type {string} */ name, /** @type {string} */ href, /** @type {Child} */ count = null) => h('a',
    { href, 'aria-current': name === viewAsked().tab && 'page' }, name, count && ' ', count);
  const { open } = report.refusals;
  const retrying = report.retrying_orders.orders;
  show('name', (!report.trace && report.partitions.at(0)?.topic) || 'Order tracker');
  show('tabs', tab('Overview', './'), tab('Orders', address({ orders: true })),
    (retrying || viewAsked().tab === 'Retrying')
      && tab('Retrying', address({ orders: true, retrying: true }), retrying && badge('warn', soFar(known, number(retrying)))),
    tab('Refused', address({ refused: true }), open && badge('crit', soFar(known, number(open)))),
    tab('Failures', address({ failures: true })),
    report.trace && tab('Services', address({ services: true })));
  show('pause', pauseButton(known, viewAsked().tab === 'Overview'));
  const example = fields.find((name) => name !== 'Reason');
  searchBox.placeholder = example ? `Order, customer, ${example} …` : 'Order or customer';
  byId('search').hidden = false;
}

/** @param {string} state in a few words */
function showTitle(state) {
  document.title = [viewAsked().title, state, byId('name').textContent].filter(Boolean).join(' · ');
}

function showLogin() {
  const query = asked();
  const kept = [...query].filter(([name]) => name !== 'key');
  byId('search').hidden = true;
  show('tabs');
  show('state');
  show('banners');
  show('pause');
  show('view', h('form.card.login', null,
    h('h1', null, h('label', { for: 'key' }, 'The key for this page')),
    query.has('key') ? h('p.notice', null, 'This key is wrong. Keys can differ between monitors, and a generated key changes when the monitor restarts.')
      : h('p.soft', null, 'Your colleague or the administrator of this monitor has it.'),
    h('input', { id: 'key', name: 'key', type: 'password', autocomplete: 'current-password', required: true }),
    ...kept.map(([name, value]) => h('input', { type: 'hidden', name, value })),
    h('button', null, 'Open')));
  byId('key').focus();
}

/**
 * @param {Shop} known
 * @returns {Promise<{content: ?Child[], isFinal: boolean}>} no content if what is shown should stay
 */
async function makeView(known) {
  try {
    return { content: await viewAsked().make(known), isFinal: true };
  } catch (error) {
    if (error instanceof Declined) {
      const reason = h('div.card', null, h('p.lines', null, error.message), h('p.more', null, link('./', 'Overview')));
      return { content: [h('h1', null, 'The monitor cannot show this'), reason], isFinal: true };
    }
    if (!(error instanceof NotYet)) throw error;
    const content = [h('h1', null, 'Reading the history'), empty(`${error.percent} % done. The answer then appears here.`)];
    return { content: shownAddress === location.search ? null : content, isFinal: false };
  }
}

/** @param {boolean} [reusesShop] a click should not wait for figures that are a few seconds newer */
async function refresh(reusesShop = false) {
  const mine = ++turn;
  let waitMs = document.hidden ? HIDDEN_MS : REFRESH_MS;
  clearTimeout(timer);
  try {
    const known = (reusesShop && shop) || await askShop();
    if (known !== shop) setClock(known.report.at);
    shop = known;
    const view = document.hidden && shownAddress !== null ? null : await makeView(known);
    if (mine !== turn) return;
    showHeader(known);
    showTitle(showState(known));
    show('banners', ...banners(known));
    if (view?.content) show('view', ...view.content);
    markCrowded();
    if (view?.isFinal) shownAddress = location.search;
    if (view && (!view.isFinal || reusesShop || isInProgress(known))) waitMs = READING_MS;
  } catch (error) {
    if (mine !== turn) return;
    if (error instanceof NeedsKey) {
      showLogin();
      return;
    }
    console.error(error);
    showTitle(showSilence(shop?.report ?? null));
  } finally {
    if (mine === turn) byId('view').removeAttribute('aria-busy');
  }
  timer = setTimeout(refresh, waitMs);
}

function followAddress() {
  searchBox.value = asked().get('order') ?? '';
  // What was typed but not applied is not in force.
  /** @type {?HTMLFormElement} */ (document.querySelector('form.range'))?.reset();
  byId('view').setAttribute('aria-busy', 'true');
  return refresh(true);
}

/** Some twenty controls come before the rows of a list, so Tab begins at its first row. */
function focusRows() {
  const rows = document.querySelector('.rows tbody');
  if (!(rows instanceof HTMLElement) || document.activeElement === searchBox) return;
  rows.focus({ preventScroll: true });
}

/**
 * Loading the page again would lose what it shows if the monitor does not answer.
 * @param {string} to
 */
async function go(to) {
  const before = `${viewAsked().title} ${asked().get('page')}`;
  history.pushState(null, '', to);
  await followAddress();
  if (before !== `${viewAsked().title} ${asked().get('page')}`) {
    scrollTo(0, 0);
    focusRows();
  }
  if (document.activeElement === document.body) byId('view').focus({ preventScroll: true }); // The link is gone.
}

document.addEventListener('click', (event) => {
  const href = event.target instanceof Element && event.target.closest('a')?.getAttribute('href');
  if (!href || !(href.startsWith('?') || href === './') || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  go(href);
});

document.addEventListener('submit', (event) => {
  const form = /** @type {HTMLFormElement} */ (event.target);
  if (form.classList.contains('login') || form.method === 'dialog') return;
  event.preventDefault();
  const to = form.id === 'search' ? address({ order: searchBox.value }) : rangeAddress(form);
  if (to) go(to);
});

document.addEventListener('keydown', (event) => {
  const isTyping = event.target instanceof HTMLInputElement || event.target instanceof HTMLTextAreaElement;
  if (event.key !== '/' || isTyping || event.ctrlKey || event.metaKey) return;
  event.preventDefault();
  searchBox.focus();
});

document.addEventListener('visibilitychange', () => {
  if (!document.hidden) refresh();
});
searchBox.addEventListener('focus', () => setTimeout(() => searchBox.select())); // The next id replaces the last one.
document.addEventListener('toggle', markCrowded, true); // A closed fold has no width.
window.addEventListener('resize', markCrowded);
window.addEventListener('popstate', followAddress);
window.addEventListener('redraw', () => refresh(true));

followAddress().then(() => document.activeElement === document.body && focusRows());
