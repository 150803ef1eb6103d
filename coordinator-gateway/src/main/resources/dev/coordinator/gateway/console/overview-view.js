/** First page: the health of the cluster, what needs attention, and the latest changes. */

/** @import {Cluster, Context, Page, Search, Tone} from './types.js' */

import { get } from './api.js';
import { activityCharts } from './charts.js';
import { clusterFindings, isReachable } from './cluster-view.js';
import { h } from './dom.js';
import { Feed } from './feed.js';
import { kindOf } from './format.js';
import { capitalized, card, changeList, counted, empty, findingList, icon, number } from './parts.js';
import { conditionName, countOf, poolTable } from './pool-table.js';
import { toPage } from './route.js';

const PAUSE_MS = 2_000;
const PATIENCE_MS = 30_000;
const POOLS = 8;
const CHANGES = 6;
const STEPS = ['DRAINING', 'VACATED', 'DESIGNATED'];

/** @type {[string, string, Tone][]} */
const TILES = [
  ['no_primary', 'No primary', 'bad'],
  ['overdue', 'Overdue primary', 'doubtful'],
  ['no_successor', 'No successor', 'doubtful'],
  ['flapping', 'Flapping', 'doubtful'],
  ['paused', 'Paused', 'plain'],
  ['healthy', 'Healthy', 'good'],
];

/** @implements {Page} */
export class OverviewView {
  title = 'Overview';
  source;
  #context;
  #feed;

  /** @param {Context} context */
  constructor(context) {
    const request = { condition: conditionName('attention'), page_size: POOLS };
    this.#context = context;
    /** @type {Feed<Search>} */
    this.#feed = new Feed(
      (consistency, signal) => get('pools:search', { ...request, consistency }, { signal, patience: PATIENCE_MS }),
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
    this.#context.cluster.poke();
  }

  render() {
    const cluster = this.#context.cluster.data;
    const search = this.#feed.data;
    const [tone, sentence] = this.#health(cluster, search);
    return h(
      'article',
      { class: 'overview' },
      h(
        'header',
        { class: 'page-head' },
        h('h1', { tabindex: '-1' }, cluster?.status.clusterName || 'Overview'),
        cluster && h('p', { class: 'totals' }, totals(cluster, search)),
      ),
      h('p', { id: 'health', class: `health ${tone}` }, icon(tone), sentence),
      cluster && findingList(clusterFindings(cluster)),
      h('ul', { id: 'tiles', class: 'tiles' }, TILES.map((each) => tile(each, search))),
      h(
        'div',
        { id: 'columns', class: 'columns' },
        h('div', { class: 'column' }, search && this.#attention(search), cluster && activityCharts(cluster.activity.periods)),
        h('div', { class: 'column' }, cluster && latestChanges(cluster)),
      ),
    );
  }

  /** @type {(cluster: Cluster | null, search: Search | null) => [Tone, string]} */
  #health = (cluster, search) => {
    if (cluster?.status.leaderId === '' && !this.#context.cluster.source.isStale) {
      return ['bad', `${cluster.status.nodeId} knows no leader. Without one, no lease is granted or renewed.`];
    }
    if (this.source.isStale) {
      return ['doubtful', 'The health of the cluster is unknown, because its data can’t be read.'];
    }
    return cluster && search ? health(cluster, search) : ['plain', 'Checking all pools…'];
  };

  /** @param {Search} search */
  #attention(search) {
    const all = countOf(search, 'attention');
    return card(
      'attention',
      'Needs attention',
      h('a', { href: toPage('pools', { state: all > POOLS ? 'attention' : '' }) }, all > POOLS ? `All ${number(all)}` : 'All pools'),
      search.pools.length > 0 ? poolTable(search, this.#feed.age) : empty('No pool needs attention.'),
    );
  }
}

/** @type {(cluster: Cluster, search: Search) => [Tone, string]} */
function health(cluster, search) {
  /** @type {(amount: number, noun: string, one: string, many: string) => string} */
  const clause = (amount, noun, one, many) => (amount > 0 ? `${counted(amount, noun)} ${amount === 1 ? one : many}` : '');
  const findings = clusterFindings(cluster);
  const [all, vacant, overdue] = ['', 'no_primary', 'overdue'].map((condition) => countOf(search, condition));
  const others = countOf(search, 'attention') - vacant - overdue;
  const clauses = [
    clause(vacant, 'pool', 'has no primary', 'have no primary'),
    clause(overdue, 'pool', 'has an overdue primary', 'have an overdue primary'),
    clause(others, vacant + overdue > 0 ? 'other pool' : 'pool', 'needs attention', 'need attention'),
    findings.length > 0 ? `the nodes report ${counted(findings.length, 'finding')}` : '',
  ].filter(Boolean);
  if (clauses.length === 0) {
    return all === 0
      ? ['plain', 'The cluster is ready. The first check-in creates a pool.']
      : ['good', 'All is well: every active pool has a primary and a successor.'];
  }
  const isBad = countOf(search, 'problem') > 0 || findings.some((each) => each.severity === 'SEVERITY_PROBLEM');
  return [isBad ? 'bad' : 'doubtful', `${capitalized(new Intl.ListFormat('en').format(clauses))}.`];
}

/** @type {(cluster: Cluster, search: Search | null) => HTMLElement[]} */
function totals({ status }, search) {
  const up = status.nodes.filter((node) => isReachable(node, status)).length;
  return [
    h('a', { href: toPage('pools') }, search ? counted(countOf(search, ''), 'pool') : 'Pools'),
    h('a', { href: toPage('hosts') }, counted(Number(status.instances), 'instance')),
    h('a', { href: toPage('cluster') }, `${up} of ${counted(status.nodes.length, 'node')} up`),
  ];
}

/** @type {(tile: [string, string, Tone], search: Search | null) => HTMLElement} */
function tile([state, text, tone], search) {
  const amount = search ? countOf(search, state) : 0;
  return h(
    'li',
    {},
    h(
      'a',
      { id: `tile-${state}`, class: `card tile ${amount > 0 ? tone : 'none'}`, href: toPage('pools', { state }) },
      h('span', {}, icon(tone), text),
      h('strong', {}, search ? number(amount) : '–'),
    ),
  );
}

/** @param {Cluster} cluster */
function latestChanges({ status, activity }) {
  // A grant sums up the steps that led to it.
  const shown = activity.changes
    .filter(
      (change, index, all) =>
        !STEPS.includes(kindOf(change)) ||
        !all.slice(0, index).some((later) => later.pool === change.pool && kindOf(later) === 'GRANTED'),
    )
    .slice(0, CHANGES);
  return card(
    'latest',
    'Latest changes',
    null,
    shown.length > 0 ? changeList(shown, Number(status.wallTimeMs)) : empty('None since this node started.'),
  );
}
