/** Page with the list of pools. The node searches and sorts them; the URL contains the filters. */

/** @import {Context, Page, Pool, Search} from './types.js' */

import { get } from './api.js';
import { h } from './dom.js';
import { Feed } from './feed.js';
import { choice, counted, empty, number, pageTokens, pager, searchField } from './parts.js';
import { conditionName, countOf, poolTable } from './pool-table.js';
import { toPage } from './route.js';

const PAGE = 50;
const PAUSE_MS = 2_000;
const PATIENCE_MS = 30_000;

/** @type {Record<string, string>} */
const ORDERS = { urgency: 'UNSPECIFIED', name: 'NAME', lease: 'LEASE', change: 'CHANGE' };

/** @type {[string, string][]} */
const STATES = [
  ['', 'All'],
  ['attention', 'Needs attention'],
  ['no_primary', 'No primary'],
  ['keeps_failing', 'Keeps failing'],
  ['overdue', 'Overdue'],
  ['no_successor', 'No successor'],
  ['paused', 'Paused'],
  ['flapping', 'Flapping'],
  ['healthy', 'Healthy'],
  ['idle', 'Idle'],
];

/** @implements {Page} */
export class ListView {
  title = 'Pools';
  source;
  #context;
  #feed;
  #filters;
  /** @type {Search | null} The first pools by name, while the first search is running. */
  #first = null;

  /**
   * @param {Context} context
   * @param {URLSearchParams} parameters
   */
  constructor(context, parameters) {
    /** @type {(name: string, allowed: string[]) => string} */
    const oneOf = (name, allowed) => allowed.find((each) => each === parameters.get(name)) ?? '';
    this.#context = context;
    this.#filters = {
      q: parameters.get('q') ?? '',
      label: parameters.get('label') ?? '',
      state: oneOf('state', STATES.map(([state]) => state)),
      order: oneOf('order', Object.keys(ORDERS)),
      reversed: oneOf('reversed', ['yes']),
      page: parameters.get('page') ?? '',
    };
    /** @type {Feed<Search>} */
    this.#feed = new Feed((consistency, signal) => this.#search(consistency, signal), PAUSE_MS, context);
    this.source = this.#feed.source;
  }

  /** @param {AbortSignal} signal */
  run(signal) {
    this.#context.listHash = toPage('pools', this.#filters);
    this.#feed.run(signal);
  }

  /**
   * @param {string} consistency
   * @param {AbortSignal} signal
   */
  async #search(consistency, signal) {
    if ((this.#feed.data ?? this.#first) === null && Object.values(this.#filters).join('') === '') {
      await this.#showFirstPools(signal);
    }
    const { q, label, state, order, reversed, page } = this.#filters;
    const request = {
      query: q,
      label,
      condition: conditionName(state),
      order: `POOL_ORDER_${ORDERS[order || 'urgency']}`,
      reversed: reversed !== '',
      page_size: PAGE,
      page_token: pageTokens(page).at(-1),
      consistency,
    };
    return get('pools:search', request, { signal, patience: PATIENCE_MS });
  }

  /**
   * A search visits all pools. If there are many, the first ones by name are shown until it ends.
   *
   * @param {AbortSignal} signal
   */
  async #showFirstPools(signal) {
    /** @type {{pools: Pool[], nextPageToken: string}} */
    const { pools, nextPageToken } = await get('pools', { page_size: PAGE, consistency: 'CONSISTENCY_STALE' }, { signal });
    if (nextPageToken) {
      const found = pools.map((pool) => ({ pool: { ...pool, lastChange: undefined }, terms: [] }));
      this.#first = { pools: found, nextPageToken: '', counts: [], wallTimeMs: '0' };
      this.#context.redraw();
    }
  }

  poolChanged() {
    this.#feed.poke();
  }

  /** @param {Record<string, string>} change */
  #filter(change) {
    Object.assign(this.#filters, { page: '' }, change);
    this.#context.listHash = toPage('pools', this.#filters);
    history.replaceState(null, '', this.#context.listHash);
    this.#feed.restart();
    this.#context.redraw();
  }

  get #order() {
    return this.#filters.order || 'urgency';
  }

  nextOrder() {
    const names = Object.keys(ORDERS);
    this.#filter({ order: names[(names.indexOf(this.#order) + 1) % names.length], reversed: '' });
  }

  reverse() {
    this.#filter({ reversed: this.#filters.reversed ? '' : 'yes' });
  }

  clearSearch() {
    /** @type {HTMLInputElement} */ (document.getElementById('search')).value = '';
    this.#filter({ q: '' });
  }

  /** @param {KeyboardEvent} event */
  #key(event) {
    const links = [.../** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll('#pools tbody a'))];
    const at = links.findIndex((link) => link === event.target);
    /** @type {Record<string, number>} */
    const steps = { ArrowDown: 1, ArrowUp: -1, PageDown: 10, PageUp: -10, Home: -PAGE, End: PAGE };
    const isTyping = event.target instanceof HTMLInputElement;
    if (event.ctrlKey || event.metaKey || event.altKey) {
      return;
    }
    if (isTyping && ['Enter', 'ArrowDown', 'Escape'].includes(event.key)) {
      event.preventDefault();
      if (event.key === 'Escape' && event.target === document.getElementById('search')) {
        this.clearSearch();
      }
      document.getElementById('pools')?.focus({ preventScroll: true });
    } else if (!isTyping && event.key in steps && links.length > 0) {
      event.preventDefault();
      links[Math.max(0, Math.min(links.length - 1, at + steps[event.key]))].focus();
    } else if (event.key === 'Enter' && event.target === document.getElementById('pools') && !this.#feed.isOutdated) {
      links[0]?.click();
    }
  }

  render() {
    const found = this.#feed.data;
    const shown = found ?? this.#first;
    const { q, label, state, page } = this.#filters;
    return h(
      'article',
      { class: 'list', onkeydown: (/** @type {KeyboardEvent} */ event) => this.#key(event) },
      h(
        'header',
        { class: 'page-head' },
        h('h1', { tabindex: '-1' }, 'Pools'),
        h(
          'div',
          { class: 'fields', role: 'search' },
          searchField('search', 'Search pool or primary', q, (value) => this.#filter({ q: value })),
          searchField('label', 'Label, such as zone=a', label, (value) => this.#filter({ label: value })),
        ),
      ),
      choice(
        'State',
        STATES.map(([value, text]) => [value, [text, ' ', h('small', {}, found ? number(countOf(found, value)) : '')]]),
        state,
        (value) => this.#filter({ state: value }),
      ),
      h(
        'div',
        { id: 'results', class: 'card flush', 'aria-busy': String(found === null || this.#feed.isOutdated) },
        shown && poolTable(shown, found ? this.#feed.age : 0, (text, order, name) => this.#heading(text, order, name)),
        found?.pools.length === 0 &&
          empty(q || label || state || page ? 'No pool matches.' : `No pool exists${this.#context.rights.scope}. The first check-in creates one.`),
        this.#footer(found),
      ),
    );
  }

  /** @type {(text: string, order: string, name: string) => HTMLElement} */
  #heading = (text, order, name) => {
    const isSorted = this.#order === order;
    const onclick = () => (isSorted ? this.reverse() : this.#filter({ order, reversed: '' }));
    return h(
      'th',
      { scope: 'col', class: name, 'aria-sort': isSorted && (this.#filters.reversed ? 'descending' : 'ascending') },
      h('button', { type: 'button', onclick }, text),
    );
  };

  /** @param {Search | null} found */
  #footer(found) {
    const before = pageTokens(this.#filters.page).length * PAGE;
    const total = found ? countOf(found, this.#filters.state) : 0;
    const range = found && total > PAGE ? `${number(before + 1)}–${number(before + found.pools.length)} of ` : '';
    const next = this.#feed.isOutdated ? '' : (found?.nextPageToken ?? '');
    return h(
      'div',
      { id: 'pages', class: 'pages' },
      h('p', { id: 'summary' }, found ? `${range}${counted(total, 'pool')}, by ${this.#order}` : 'Searching all pools…'),
      (total > PAGE || before > 0) && pager(this.#filters.page, next, (page) => this.#filter({ page })),
    );
  }
}
