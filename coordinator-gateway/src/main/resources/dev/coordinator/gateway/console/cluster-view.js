/** Page of the cluster: pictures of the sites and the nodes, their findings, and charts. */

/** @import {Child} from './dom.js' */
/** @import {Cluster, ClusterNode, Context, Finding, NodeChange, NodeReport, Page, Site, Status, Tone} from './types.js' */

import { get } from './api.js';
import { activityCharts } from './charts.js';
import { h, table } from './dom.js';
import { micros, rough } from './durations.js';
import { Feed } from './feed.js';
import { bytes, localTime, words } from './format.js';
import { badge, card, counted, empty, factList, findingList, icon, number } from './parts.js';
import { countVoters, isReachable, silentNodes, whyNoQuorum } from './quorum.js';
import { linkCard, readSites, siteCard } from './site-cards.js';

const PAUSE_MS = 3_000;
const DAY_MS = 86_400_000;

/**
 * Findings of this node and of all that report to it, each once, problems first.
 *
 * @param {Cluster} cluster
 */
export function clusterFindings({ status, activity }) {
  const others = activity.reports.filter((report) => report.nodeId !== status.nodeId);
  const all = [...others.flatMap((report) => report.findings), ...status.findings];
  const unique = new Map(all.map((each) => [`${each.nodeId} ${each.check} ${each.text.replace(/\d+/g, '')}`, each]));
  /** @param {Finding} each */
  const rank = (each) => (each.severity === 'SEVERITY_PROBLEM' ? 0 : 1);
  return [...unique.values()].sort((one, other) => rank(one) - rank(other));
}

/** @implements {Page} */
export class ClusterView {
  title = 'Cluster';
  source;
  #context;
  #changes;
  #sites;

  /** @param {Context} context */
  constructor(context) {
    this.#context = context;
    this.source = context.cluster.source;
    /** @type {Feed<{changes: NodeChange[]}>} */
    this.#changes = new Feed((_, signal) => get('cluster/changes', {}, { signal }), PAUSE_MS, context);
    /** @type {Feed<{sites: Site[]}>} */
    this.#sites = new Feed((_, signal) => readSites(context, signal), PAUSE_MS, context);
  }

  /** @param {AbortSignal} signal */
  run(signal) {
    this.#context.cluster.poke();
    this.#changes.run(signal);
    this.#sites.run(signal);
  }

  poolChanged() {
    // This page shows no pools.
  }

  render() {
    const cluster = this.#context.cluster.data;
    return h(
      'article',
      { class: 'cluster' },
      h('header', { class: 'page-head' }, h('h1', { tabindex: '-1' }, 'Cluster')),
      cluster && this.#content(cluster),
    );
  }

  /** @param {Cluster} cluster */
  #content(cluster) {
    const { status, activity } = cluster;
    const findings = clusterFindings(cluster);
    const [tone, sentence] = this.source.isStale ? staleHealth(this.#context) : quorum(status, findings);
    const leader = status.nodes.find((node) => node.nodeId === status.leaderId);
    /** @param {ClusterNode} node */
    const show = (node) =>
      nodeCard(
        node,
        status,
        activity.reports.find((report) => report.nodeId === node.nodeId),
        findings.filter((each) => each.nodeId === node.nodeId),
      );
    const followers = status.nodes.filter((node) => node !== leader);
    const sites = this.#sites.data?.sites ?? [];
    return [
      h('p', { id: 'health', class: `health ${tone}` }, icon(tone), sentence),
      findingList(findings.filter((each) => !status.nodes.some((node) => node.nodeId === each.nodeId))),
      sites.length > 0 && siteCard(status, sites),
      h(
        'section',
        { id: 'nodes', class: `nodes ${leader ? 'led' : ''}`, 'aria-label': 'Nodes' },
        leader && h('div', { class: 'leader' }, show(leader)),
        followers.length > 0 &&
          h(
            'ul',
            { class: 'followers' },
            followers.map((node) =>
              h('li', { 'data-key': node.nodeId, class: isReachable(node, status) ? '' : 'cut' }, show(node)),
            ),
          ),
      ),
      linkCard(status),
      activityCharts(activity.periods),
      h('div', { id: 'columns', class: 'columns' }, nodeChanges(this.#changes.data?.changes ?? []), about(status)),
    ];
  }
}

/**
 * The headline while the data is stale, also for the overview.
 *
 * @type {(context: Context) => [Tone, string]}
 */
export function staleHealth({ cluster }) {
  return cluster.data && cluster.source.error.startsWith('no quorum')
    ? ['bad', `No quorum, so no lease is granted or renewed: ${whyNoQuorum(cluster.data.status)}.`]
    : ['doubtful', 'The health of the cluster is unknown, because its data can’t be read.'];
}

/** @type {(status: Status, findings: Finding[]) => [Tone, string]} */
function quorum(status, findings) {
  const { all, silent, spare: byVoters } = countVoters(status);
  const up = all - silent.length;
  const spare = Math.min(byVoters, status.criticalNodeIds.length > 0 ? status.criticalNodeIds.length - 1 : Infinity);
  const isBad = findings.some((each) => each.severity === 'SEVERITY_PROBLEM');
  const sentences = [
    silentNodes(status),
    `${up} of ${counted(all, 'voter')} ${up === 1 ? 'responds' : 'respond'}, so ${spare > 0 ? number(spare) : 'none'} may fail`,
    status.leaderId && `${status.leaderId} is the leader in term ${status.term}`,
  ];
  return [isBad ? 'bad' : findings.length > 0 || up < all ? 'doubtful' : 'good', `${sentences.filter(Boolean).join('. ')}.`];
}

/** @type {(node: ClusterNode, status: Status) => [Tone, string]} */
function role(node, status) {
  if (!isReachable(node, status)) {
    const runs = status.links.some((link) => link.to === node.nodeId && link.broken);
    return ['bad', runs ? 'broken link' : 'no response'];
  }
  if (node.standing !== 'NODE_STANDING_MEMBER') {
    return ['doubtful', words(node.standing, 'NODE_STANDING_')];
  }
  if (node.nodeId === status.leaderId) {
    return ['good', 'leader'];
  }
  if (node.nodeId === status.nodeId && status.role === 'NODE_ROLE_FAILED') {
    return ['bad', 'failed'];
  }
  return status.leaderId ? ['plain', 'follower'] : ['doubtful', 'voter'];
}

/** @type {(node: ClusterNode, status: Status, report: NodeReport | undefined, findings: Finding[]) => HTMLElement} */
function nodeCard(node, status, report, findings) {
  const isSelf = node.nodeId === status.nodeId;
  const lag = isSelf ? Math.max(0, Number(status.committedIndex) - Number(status.appliedIndex)) : node.behind;
  const writes = report?.logWrites;
  const days = Math.floor((Number(report?.certificateEndMs) - Number(status.wallTimeMs)) / DAY_MS);
  const certificate = report?.certificateEndMs === '0' ? 'no TLS' : days < 0 ? 'expired' : `${counted(days, 'day')} left`;
  /** @type {[string, Child][]} */
  const figures = [
    ['Lag', lag === undefined ? '–' : `${number(lag)} ${Number(lag) === 1 ? 'entry' : 'entries'}`],
    ['Disk write, p99', writes && writes.count !== '0' ? micros(writes.p99Us) : '–'],
    ['Disk free', report ? bytes(Number(report.diskFreeBytes)) : '–'],
    ['Connections', report ? number(report.connections) : '–'],
    ['Certificate', report ? certificate : '–'],
    ['Version', report ? report.version : '–'],
  ];
  const uptime = report ? ` · up ${rough(Number(report.uptimeMs))}` : '';
  const place = [node.site && `Site ${node.site} · `, node.witness ? 'Witness · ' : ''].join('');
  return h(
    'div',
    { class: 'card node', 'data-node': node.nodeId },
    h('div', { class: 'card-head' }, h('h2', {}, node.nodeId, isSelf && h('small', {}, ' this node')), badge(...role(node, status))),
    h('p', { class: 'note' }, `${place}API ${node.apiAddress} · Raft ${node.raftAddress}${uptime}`),
    factList(figures),
    findingList(findings),
  );
}

/** @param {NodeChange[]} changes oldest first */
function nodeChanges(changes) {
  const rows = changes.map((each) => [
    `${each.node.nodeId} ${words(each.kind, 'NODE_CHANGE_KIND_')}`,
    localTime(Number(each.wallTimeMs)),
    each.requestedBy || '–',
    each.comment,
  ]);
  return card(
    'roster',
    'Changes of the nodes',
    null,
    rows.length > 0
      ? table('Changes of the nodes', ['Change', 'Time', 'By', 'Reason'], rows.reverse())
      : empty('None since the cluster was created.'),
  );
}

/** @param {Status} status */
function about(status) {
  return card(
    'about',
    'About',
    null,
    factList([
      ['Name', status.clusterName || 'not set: cluster.name'],
      ['Id', h('code', {}, status.clusterId)],
      ['Lease rules', `version ${status.rulesVersion}`],
      ['Committed entries', number(status.committedIndex)],
    ]),
  );
}
