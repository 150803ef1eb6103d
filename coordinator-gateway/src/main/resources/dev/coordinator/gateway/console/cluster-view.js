/** Page of the cluster, as one node sees it: nodes, roles, replication lag and findings. */

import { factList, fill, findingList, h, setAttribute, setText, table } from './dom.js';
import { micros, rough } from './durations.js';
import { bytes, count, localTime, nodeRoleLabel } from './format.js';

const KINDS = { ADDED: 'was added', JOINED: 'joined', MOVED: 'was moved', REMOVED: 'was removed', LEFT: 'left' };

export class ClusterView {
  element;
  #feed;
  #title = h('h1', { tabindex: '-1' }, 'Cluster');
  #state = h('p', { class: 'state' });
  #findings = h('div');
  #nodes = h('section', { 'aria-labelledby': 'nodes-title' });
  #own = h('section', { 'aria-labelledby': 'own-title' });
  #changes = h('section', { 'aria-labelledby': 'changes-title' });
  #shown = '';

  constructor(feed) {
    this.#feed = feed;
    this.element = h(
      'article',
      { class: 'cluster' },
      h('header', {}, this.#title, this.#state, this.#findings),
      h(
        'div',
        { class: 'columns' },
        h('div', { class: 'column' }, this.#nodes, this.#changes),
        h('div', { class: 'column side' }, this.#own),
      ),
    );
  }

  get title() {
    return 'Cluster';
  }

  get source() {
    return this.#feed.source;
  }

  focus() {
    this.#title.focus({ preventScroll: true });
  }

  changed() {
    const status = this.#feed.status;
    const key = JSON.stringify([status, this.#feed.changes]);
    if (status === null || key === this.#shown) {
      return;
    }
    this.#shown = key;
    const leads = status.leaderId !== '';
    setText(
      this.#state,
      `Cluster ${status.clusterId}: ` +
        `${leads ? `${status.leaderId} is the leader in term ${status.term}` : 'no leader is known'}; ` +
        `${count(status.nodes.length, 'node')}. Reported by ${status.nodeId}.`,
    );
    setAttribute(this.#state, 'class', `state ${leads ? (status.findings.length > 0 ? 'doubtful' : 'good') : 'bad'}`);
    fill(this.#findings, findingList(status.findings));
    this.#showNodes(status);
    this.#showOwn(status);
    this.#showChanges();
  }

  tick() {
    // This page has no countdowns.
  }

  #showNodes(status) {
    const rows = status.nodes.map((node) => [
      node.nodeId + (node.nodeId === status.nodeId ? ' (this node)' : ''),
      role(node, status),
      behind(node, status),
      reachable(node, status),
      node.apiAddress,
      node.raftAddress,
      problem(node, status),
    ]);
    const headings = ['Node', 'Role', 'Behind', 'Reachable', 'API', 'Raft', 'Problem'];
    fill(
      this.#nodes,
      h('h2', { id: 'nodes-title' }, 'Nodes'),
      h('div', { class: 'wide' }, table('The nodes of the cluster', headings, rows)),
      h(
        'p',
        { class: 'note' },
        'Behind: number of log entries, as last reported by each node. For details, run coordctl cluster status.',
      ),
    );
  }

  #showOwn(status) {
    const writes = status.logWrites;
    const pairs = [
      ['Role', nodeRoleLabel(status.role)],
      ['Term', status.term],
      ['Applied', status.appliedIndex],
      ['Committed', status.committedIndex],
      ['Stored', status.lastLogIndex],
      ['Check-ins applied', status.checkInsApplied],
      ['Pools, instances', `${status.pools}, ${status.instances}`],
      ['Sessions', status.sessions],
      ['Cluster time', rough(Number(status.clusterTimeMs))],
      ['Up for', rough(Number(status.uptimeMs))],
      ['Disk', `${bytes(Number(status.diskFreeBytes))} of ${bytes(Number(status.diskTotalBytes))} free`],
      [
        'Log writes',
        writes && writes.count !== '0'
          ? `median ${micros(writes.medianUs)}, p99 ${micros(writes.p99Us)}, max ${micros(writes.maxUs)}`
          : 'none recently',
      ],
      ['Version', status.version],
    ];
    fill(this.#own, h('h2', { id: 'own-title' }, status.nodeId), factList(pairs));
  }

  #showChanges() {
    const rows = this.#feed.changes.map((each) => [
      localTime(Number(each.wallTimeMs)),
      `${each.node.nodeId} ${KINDS[String(each.kind).replace('NODE_CHANGE_KIND_', '')] || 'was changed'}`,
      each.requestedBy || '–',
      each.comment || '',
    ]);
    fill(
      this.#changes,
      h('h2', { id: 'changes-title' }, 'Changes of the nodes'),
      rows.length === 0
        ? h('p', {}, 'None since the cluster was created.')
        : h('div', { class: 'wide' }, table('Changes of the nodes', ['Time', 'Change', 'By', 'Reason'], rows)),
    );
  }
}

function role(node, status) {
  if (node.standing === 'NODE_STANDING_JOINING' || node.standing === 'NODE_STANDING_LEAVING') {
    return { text: node.standing === 'NODE_STANDING_JOINING' ? 'joining' : 'leaving', cssClass: 'doubtful' };
  }
  if (node.nodeId === status.nodeId) {
    const good = status.role === 'NODE_ROLE_LEADER' ? 'good' : 'plain';
    return { text: nodeRoleLabel(status.role), cssClass: status.role === 'NODE_ROLE_FAILED' ? 'bad' : good };
  }
  return node.nodeId === status.leaderId ? { text: 'leader', cssClass: 'good' } : { text: 'voter', cssClass: 'plain' };
}

function behind(node, status) {
  if (node.nodeId === status.nodeId) {
    return String(Math.max(0, Number(status.committedIndex) - Number(status.appliedIndex)));
  }
  if (node.behind !== undefined) {
    return node.behind;
  }
  return node.lastLogIndex === '0' ? '–' : String(Math.max(0, Number(status.lastLogIndex) - Number(node.lastLogIndex)));
}

function reachable(node, status) {
  if (node.withinReach === undefined && node.behind === undefined) {
    return '–';
  }
  const reached = node.withinReach || node.behind !== undefined || node.nodeId === status.nodeId;
  return reached ? { text: 'yes', cssClass: 'plain' } : { text: 'no', cssClass: 'bad' };
}

function problem(node, status) {
  const own = node.nodeId === status.nodeId;
  const text =
    node.trouble ||
    (own && status.draining ? 'is being drained' : '') ||
    (own && status.leaderId === '' ? 'knows no leader' : '');
  return text ? { text, cssClass: 'bad' } : '–';
}
