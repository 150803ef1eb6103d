/** First page: the health of the cluster, what needs attention, and the events of the last day. */

/** @import {Cluster, Context, Events, Host, Hosts, Page, Pool, Search, Site, Tone} from './types.js' */

import { get } from './api.js';
import { activityCharts } from './charts.js';
import { clusterFindings, staleHealth } from './cluster-view.js';
import { h } from './dom.js';
import { briefEventList, incompleteNote } from './event-list.js';
import { Feed } from './feed.js';
import { capitalized, card, counted, empty, findingList, icon, listed, number, zoneNote } from './parts.js';
import { conditionName, countOf, poolTable } from './pool-table.js';
import { isReachable, silentNodes } from './quorum.js';
import { toPage } from './route.js';
import { briefSiteCard, readSites } from './site-cards.js';
import { isAboutVacancy } from './vacancy.js';

const PAUSE_MS = 2_000;
const PATIENCE_MS = 30_000;
const POOLS = 8;
const EVENTS = 8;
const NAMED_HOSTS = 3;
const SLOW_PAUSE_MS = 10_000;

/** @type {[string, string, Tone][]} */
const TILES = [
  ['no_primary', 'No primary', 'bad'],
  ['keeps_failing', 'Keeps failing', 'bad'],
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
  #events;
  #jobs;
  #hosts;
  #sites;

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
    /** @type {Feed<Events>} */
    this.#events = new Feed((consistency, signal) => get('events', { limit: EVENTS, consistency }, { signal, patience: PATIENCE_MS }), SLOW_PAUSE_MS, context);
    /** @type {Feed<{failed: number, failing: number}>} */
    this.#jobs = new Feed((_, signal) => get('jobs:count', {}, { signal, patience: PATIENCE_MS }), SLOW_PAUSE_MS, context);
    /** @type {Feed<Hosts>} */
    this.#hosts = new Feed((consistency, signal) => get('hosts', { consistency }, { signal, patience: PATIENCE_MS }), SLOW_PAUSE_MS, context);
    /** @type {Feed<{sites: Site[]}>} */
    this.#sites = new Feed((_, signal) => readSites(context, signal), SLOW_PAUSE_MS, context);
    this.source = this.#feed.source;
  }

  /** @param {AbortSignal} signal */
  run(signal) {
    this.#feed.run(signal);
    this.#events.run(signal);
    this.#jobs.run(signal);
    this.#hosts.run(signal);
    this.#sites.run(signal);
  }

  poolChanged() {
    this.#feed.poke();
    this.#events.poke();
    this.#hosts.poke();
    this.#context.cluster.poke();
  }

  render() {
    const cluster = this.#context.cluster.data;
    const search = this.#feed.data;
    const sites = this.#sites.data?.sites ?? [];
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
      h(
        'ul',
        { id: 'tiles', class: 'tiles' },
        TILES.map((each) => tile(each, search ? countOf(search, each[0]) : undefined, toPage('pools', { state: each[0] }))),
        jobTile(this.#jobs.data),
      ),
      h(
        'div',
        { id: 'columns', class: 'columns' },
        h(
          'div',
          { class: 'column' },
          search && this.#attention(search),
          sites.length > 0 && briefSiteCard(sites),
          cluster && activityCharts(cluster.activity.periods),
        ),
        h('div', { class: 'column' }, this.#events.data && lastDay(this.#events.data)),
      ),
    );
  }

  /** @type {(cluster: Cluster | null, search: Search | null) => [Tone, string]} */
  #health = (cluster, search) => {
    if (this.#context.source.isStale) {
      return staleHealth(this.#context);
    }
    return cluster && search ? health(cluster, search, this.#hosts.data?.hosts ?? [], this.#context.rights.scope) : ['plain', 'Checking all pools…'];
  };

  /** @param {Search} search */
  #attention(search) {
    const all = countOf(search, 'attention');
    return card(
      'attention',
      'Needs attention',
      h('a', { href: toPage('pools', { state: all > POOLS ? 'attention' : '' }) }, all > POOLS ? `All ${number(all)}` : 'All pools'),
      search.pools.length > 0 ? poolTable(search, this.#feed.age) : empty(`No pool needs attention${this.#context.rights.scope}.`),
      findingList(search.pools.flatMap(({ pool }) => failuresOf(pool))),
    );
  }
}

/**
 * The table has room only for the title of a problem, which doesn't tell what has failed.
 *
 * @param {Pool} pool
 */
function failuresOf({ name, findings }) {
  const worst = findings.find((each) => each.check === 'keeps-failing' || (each.severity === 'SEVERITY_PROBLEM' && !isAboutVacancy(each)));
  return worst ? [{ ...worst, text: `${name}: ${worst.text}`, remedy: '' }] : [];
}

/**
 * Names the hosts on which nothing checks in any more, because they explain the findings of many pools. If that is true
 * of all hosts, the cause is more likely on the side of the cluster.
 *
 * @param {Host[]} hosts
 */
function hostsDown(hosts) {
  const inUse = hosts.filter((host) => host.live + host.lost > 0);
  const down = inUse.filter((host) => host.live === 0 && !host.reportsCrashes).map((host) => host.name);
  if (down.length === 0) {
    return '';
  }
  if (down.length === inUse.length && down.length > 1) {
    return 'No host checks in: the cluster may be unreachable. ';
  }
  const names = listed(down.length > NAMED_HOSTS ? [...down.slice(0, NAMED_HOSTS), `${down.length - NAMED_HOSTS} more`] : down);
  return down.length === 1 ? `Host ${names} is down. ` : `Hosts ${names} are down. `;
}

/** @type {(cluster: Cluster, search: Search, hosts: Host[], scope: string) => [Tone, string]} */
function health(cluster, search, hosts, scope) {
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
      ? ['plain', `The cluster is ready, and no pool exists${scope}. The first check-in creates one.`]
      : ['good', `All is well${scope}: every active pool has a primary and a successor.`];
  }
  const isBad = countOf(search, 'problem') > 0 || findings.some((each) => each.severity === 'SEVERITY_PROBLEM');
  const silent = silentNodes(cluster.status);
  const cause = (silent && `${silent}. `) + (countOf(search, 'attention') > 0 ? hostsDown(hosts) : '');
  return [isBad ? 'bad' : 'doubtful', `${cause}${capitalized(listed(clauses))}.`];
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

/**
 * @param {[string, string, Tone]} kind
 * @param {number | undefined} amount
 * @param {string} href
 */
function tile([name, text, tone], amount, href) {
  return h(
    'li',
    {},
    h(
      'a',
      { id: `tile-${name}`, class: `card tile ${amount ? tone : 'none'}`, href },
      h('span', {}, icon(tone), text),
      h('strong', {}, amount === undefined ? '–' : number(amount)),
    ),
  );
}

/**
 * Counts the jobs that still fail. Without any, it counts those that have succeeded after a recent failure.
 *
 * @param {{failed: number, failing: number} | null} counts
 */
function jobTile(counts) {
  const href = toPage('jobs', { state: counts?.failed ? 'attention' : '' });
  return counts?.failed && !counts.failing
    ? tile(['failed_jobs', 'Jobs failed earlier', 'doubtful'], counts.failed, href)
    : tile(['failed_jobs', 'Failing jobs', 'bad'], counts?.failing, href);
}

/** @param {Events} events */
function lastDay(events) {
  const omitted = Number(events.omittedEvents);
  return card(
    'latest',
    'Last 24 hours',
    h('a', { href: toPage('events') }, 'All events'),
    events.groups.length > 0 ? briefEventList(events) : empty('Nothing has happened.'),
    incompleteNote(events),
    h('div', { class: 'card-head' }, omitted > 0 && h('small', {}, `And ${counted(omitted, 'less important event')}`), zoneNote()),
  );
}
