/** Page of the scheduled jobs of all pools. */

/** @import {Context, Job, Page} from './types.js' */

import { get } from './api.js';
import { h, printable } from './dom.js';
import { Feed } from './feed.js';
import { JobTable } from './job-table.js';
import { choice, empty, pageTokens, pager, searchField, zoneNote } from './parts.js';
import { toPage } from './route.js';

const PAUSE_MS = 2_000;
const PATIENCE_MS = 30_000;
const PAGE = 100;
const MAX_QUERY = 253;

/** @type {[string, string][]} */
const STATES = [['', 'All'], ['attention', 'Needs attention']];

/** @implements {Page} */
export class JobsView {
  title = 'Jobs';
  source;
  #context;
  /** @type {Feed<{jobs: Job[], nextPageToken: string}>} */
  #feed;
  #table;
  #filters;

  /**
   * @param {Context} context
   * @param {URLSearchParams} parameters
   */
  constructor(context, parameters) {
    this.#context = context;
    this.#filters = { q: parameters.get('q') ?? '', state: parameters.get('state') === 'attention' ? 'attention' : '', page: parameters.get('page') ?? '' };
    this.#feed = new Feed((consistency, signal) => this.#read(consistency, signal), PAUSE_MS, context);
    this.#table = new JobTable(context, () => this.#feed.poke());
    this.source = this.#feed.source;
  }

  /** @param {AbortSignal} signal */
  run(signal) {
    this.#feed.run(signal);
  }

  poolChanged() {
    this.#feed.poke();
  }

  /**
   * @param {string} consistency
   * @param {AbortSignal} signal
   */
  async #read(consistency, signal) {
    const { q, state } = this.#filters;
    const token = pageTokens(this.#filters.page).at(-1);
    const request = { query: printable(q).trim().slice(0, MAX_QUERY), with_findings: state !== '', page_size: PAGE, page_token: token, consistency };
    const options = { signal, patience: PATIENCE_MS };
    /** @type {{jobs: Job[], nextPageToken: string}} */
    const page = await get('jobs', request, options);
    if (state !== '' || token || page.nextPageToken === '') {
      return page;
    }
    // The first page also has the jobs of later pages that need attention.
    /** @type {{jobs: Job[]}} */
    const urgent = await get('jobs', { ...request, with_findings: true }, options);
    const later = urgent.jobs.filter((job) => !page.jobs.some(({ pool, name }) => pool === job.pool && name === job.name));
    return { ...page, jobs: [...page.jobs, ...later] };
  }

  /** @param {Record<string, string>} change */
  #filter(change) {
    Object.assign(this.#filters, { page: '' }, change);
    history.replaceState(null, '', toPage('jobs', this.#filters));
    this.#feed.restart();
    this.#context.redraw();
  }

  render() {
    const found = this.#feed.data;
    const { q, state, page } = this.#filters;
    const { now, rights } = this.#context;
    const next = this.#feed.isOutdated ? '' : (found?.nextPageToken ?? '');
    const isPart = q || state || page || found?.nextPageToken;
    const none = isPart ? ['No job on this page matches.'] : [`There are no jobs${rights.scope}. Start some with `, h('code', {}, 'coordctl cron FILE'), '.'];
    return h(
      'article',
      { class: 'all-jobs' },
      h(
        'header',
        { class: 'page-head' },
        h('h1', { tabindex: '-1' }, 'Jobs'),
        rights.note(),
        h('div', { class: 'fields', role: 'search' }, searchField('search', 'Job or pool', q, (value) => this.#filter({ q: value }))),
      ),
      choice('State', STATES, state, (value) => this.#filter({ state: value })),
      found &&
        h(
          'div',
          { id: 'results', class: 'card flush' },
          found.jobs.length > 0 ? this.#table.render(found.jobs, now, true) : empty(...none),
          h('div', { class: 'pages' }, h('p', {}, zoneNote()), (next || page) && pager(page, next, (to) => this.#filter({ page: to }))),
        ),
    );
  }
}
