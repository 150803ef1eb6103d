/** Page of one host: the instances of all pools that have its label. */

/** @import {HostDrain} from './host-drain.js' */
/** @import {Context, Page, Search} from './types.js' */

import { get } from './api.js';
import { h, table } from './dom.js';
import { countdown } from './durations.js';
import { Feed } from './feed.js';
import { reason } from './instance-text.js';
import { badge, counted, empty, pageTokens, pager } from './parts.js';
import { instanceStatus } from './pool-cards.js';
import { countOf } from './pool-table.js';
import { toPage, toPool } from './route.js';

const PAUSE_MS = 2_000;
const PATIENCE_MS = 30_000;
const PAGE = 100;

/** @implements {Page} */
export class HostView {
  title;
  source;
  #context;
  #drain;
  #label;
  #page;
  /** @type {Feed<Search>} */
  #feed;

  /**
   * @param {Context} context
   * @param {URLSearchParams} parameters with a label such as `host=app-04`
   * @param {HostDrain} drain
   */
  constructor(context, parameters, drain) {
    const label = parameters.get('label') || 'host';
    const request = { label, order: 'POOL_ORDER_NAME', page_size: PAGE };
    this.title = label.replace(/^host=(?=.)/, '');
    this.#context = context;
    this.#drain = drain;
    this.#label = label;
    this.#page = parameters.get('page') ?? '';
    this.#feed = new Feed(
      (consistency, signal) => get('pools:search', { ...request, page_token: pageTokens(this.#page).at(-1), consistency }, { signal, patience: PATIENCE_MS }),
      PAUSE_MS,
      context,
    );
    this.source = this.#feed.source;
  }

  /** @param {AbortSignal} signal */
  run(signal) {
    this.#feed.run(signal);
  }

  poolChanged() {
    this.#feed.poke();
  }

  render() {
    const found = this.#feed.data;
    return h(
      'article',
      { class: 'host' },
      h(
        'header',
        { class: 'page-head' },
        h('div', { class: 'title' }, h('a', { class: 'up', href: toPage('hosts') }, 'Hosts'), h('h1', { tabindex: '-1' }, this.title)),
        h(
          'p',
          { class: 'totals' },
          h('a', { href: toPage('pools', { label: this.#label }) }, 'Its pools'),
          this.title !== this.#label && h('a', { href: toPage('events', { host: this.title }) }, 'Its events'),
        ),
        this.#context.rights.note() || h('div', { class: 'buttons' }, found && this.#label.includes('=') && this.#buttons(found)),
      ),
      found && h('div', { id: 'results', class: 'card flush' }, this.#results(found)),
    );
  }

  /** @param {Search} found */
  #buttons(found) {
    const instances = found.pools.flatMap((each) => each.instances ?? []);
    const isComplete = this.#page === '' && found.nextPageToken === '';
    return this.#drain.buttons(this.#label, {
      mayDrain: !isComplete || instances.some((each) => !each.cordon),
      mayEnd: !isComplete || instances.some((each) => each.cordon),
    });
  }

  /** @param {Search} found */
  #results(found) {
    const rows = found.pools.flatMap(({ pool, instances = [] }) =>
      instances.map((each) => [
        each.instanceId,
        h('a', { href: toPool(pool.name) }, pool.name),
        [badge(...instanceStatus(each)), reason(each) && h('small', { class: 'reason' }, reason(each))],
        `${countdown(Number(each.lastCheckInAgoMs) + this.#feed.age)} ago`,
        pool.primary?.instanceId ?? 'none',
      ]),
    );
    /** @param {string} page */
    const turn = (page) => {
      this.#page = page;
      history.replaceState(null, '', toPage('host', { label: this.#label, page }));
      this.#feed.restart();
    };
    const pools = countOf(found, '');
    const isCut = found.pools.some((each) => each.instances?.length === 10);
    return [
      rows.length > 0 ? table('Instances', ['Instance', 'Pool', 'Status', 'Checked in', 'Primary of the pool'], rows) : empty(`No instance has this label${this.#context.rights.scope}.`),
      h(
        'div',
        { class: 'pages' },
        h('p', {}, `Instances in ${counted(pools, 'pool')}${isCut ? '; at most 10 of each are shown' : ''}`),
        (pools > PAGE || this.#page) && pager(this.#page, this.#feed.isOutdated ? '' : found.nextPageToken, turn),
      ),
    ];
  }
}
