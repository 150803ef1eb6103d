/** Page of the hosts: primaries by the value of a label, with drain. */

/** @import {HostDrain} from './host-drain.js' */
/** @import {Context, Host, Hosts, Page, Tone} from './types.js' */

import { get } from './api.js';
import { h } from './dom.js';
import { Feed } from './feed.js';
import { badge, byName, capitalized, choice, command, commandLine, counted, dropDown, empty, isUsersLabel, meter, number, searchField } from './parts.js';
import { toPage } from './route.js';

const PAUSE_MS = 2_000;
const PATIENCE_MS = 30_000;
const SHOWN = 200;
/** Labels that name a place have a tab. */
const PLACES = /(^|[./_-])(host|hostname|node|rack|zone|az|region|site|dc|datacenter)$/i;

/** @implements {Page} */
export class HostsView {
  title = 'Hosts';
  source;
  #context;
  #drain;
  #feed;
  #filters;

  /**
   * @param {Context} context
   * @param {URLSearchParams} parameters
   * @param {HostDrain} drain
   */
  constructor(context, parameters, drain) {
    this.#context = context;
    this.#drain = drain;
    this.#filters = { by: parameters.get('by') || 'host', q: parameters.get('q') ?? '' };
    /** @type {Feed<Hosts & {by: string}>} */
    this.#feed = new Feed(
      async (consistency, signal) => {
        const { by, q } = this.#filters;
        return { by, ...(await get('hosts', { label: by, query: q, consistency }, { signal, patience: PATIENCE_MS })) };
      },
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

  /** @param {Record<string, string>} change */
  #filter(change) {
    Object.assign(this.#filters, change);
    history.replaceState(null, '', toPage('hosts', this.#filters));
    this.#feed.restart();
    this.#context.redraw();
  }

  render() {
    const found = this.#feed.data;
    const { by, q } = this.#filters;
    /** @type {string[]} */
    const labels = (found?.labels ?? []).filter(isUsersLabel);
    const keys = [...new Set(['host', ...labels.filter((key) => PLACES.test(key)), by])];
    /** @type {[string, string][]} */
    const others = labels.filter((key) => !keys.includes(key)).map((key) => [key, key]);
    /** @param {string} key */
    const select = (key) => key && this.#filter({ by: key });
    return h(
      'article',
      { class: 'hosts' },
      h(
        'header',
        { class: 'page-head' },
        h('h1', { tabindex: '-1' }, 'Hosts'),
        this.#context.rights.note(),
        h('div', { class: 'fields', role: 'search' }, searchField('search', `Search ${by}`, q, (value) => this.#filter({ q: value }))),
      ),
      h(
        'div',
        { class: 'range' },
        choice('Label', keys.map((key) => [key, `By ${key}`]), by, select),
        others.length > 0 && dropDown('other-label', 'Another label', [['', 'Another label…'], ...others], '', select),
      ),
      found && h('div', { id: 'results', class: 'card flush' }, this.#results(found, found.by)),
    );
  }

  /** @type {(found: Hosts, by: string) => HTMLElement | HTMLElement[]} */
  #results = (found, by) => {
    if (found.hosts.length === 0) {
      return this.#filters.q
        ? empty('Nothing matches.')
        : empty('No instance has the label ', h('code', {}, by), this.#context.rights.scope, '. Set it in the client, or with ', h('code', {}, `coordctl run --label ${by}=NAME`), '.');
    }
    const shown = [...found.hosts].sort((one, other) => byName(one.name, other.name)).slice(0, SHOWN);
    const most = Math.max(1, ...shown.map((host) => host.primaries));
    const headings = [capitalized(by), 'Status', 'Primaries', 'Live instances', h('span', { class: 'unseen' }, 'Actions')];
    const notes = [
      `Primaries in total: ${number(shown.reduce((sum, host) => sum + host.primaries, 0))}${this.#context.rights.scope}`,
      shown.length < found.hosts.length && `the first ${SHOWN} are shown; search for the others`,
      found.unlabeledInstances > 0 && `${counted(found.unlabeledInstances, 'instance')} without this label`,
    ];
    return [
      h(
        'table',
        { class: 'stacks' },
        h('caption', { class: 'unseen' }, `Primaries by ${by}`),
        h('thead', {}, h('tr', {}, headings.map((heading) => h('th', { scope: 'col' }, heading)))),
        h('tbody', {}, shown.map((host) => this.#row(host, `${by}=${host.name}`, most))),
      ),
      h('div', { class: 'pages' }, h('p', {}, notes.filter(Boolean).join('; ')), command(commandLine('rebalance', [], { by, 'dry-run': true }))),
    ];
  };

  /** @type {(host: Host, label: string, most: number) => HTMLElement} */
  #row = (host, label, most) => {
    return h(
      'tr',
      { 'data-key': host.name },
      h('th', { scope: 'row' }, h('a', { href: toPage('host', { label }) }, host.name || '(empty)')),
      h('td', {}, badge(...state(host))),
      h('td', { class: 'share', 'data-label': 'Primaries' }, h('div', {}, h('b', {}, number(host.primaries)), meter(host.primaries / most, 'plain'))),
      h('td', { 'data-label': 'Live' }, `${number(host.live)} of ${number(host.instances)}`),
      h('td', { class: 'buttons' }, this.#drain.buttons(label, { mayDrain: host.cordoned < host.instances, mayEnd: host.drained > 0 })),
    );
  };
}

/** @type {(host: Host) => [Tone, string]} */
function state(host) {
  if (host.overdue > 0) {
    return ['doubtful', `${number(host.overdue)} overdue`];
  }
  if (host.drained > 0) {
    return host.cordoned === host.instances && host.primaries === 0 ? ['plain', 'drained'] : ['doubtful', 'partly drained'];
  }
  if (host.lost > 0) {
    return host.live === 0 ? ['bad', 'no check-ins'] : ['doubtful', `${number(host.lost)} lost`];
  }
  if (host.cordoned > 0) {
    return ['plain', `${number(host.cordoned)} cordoned`];
  }
  return host.live === 0 ? ['plain', 'idle'] : ['good', 'in service'];
}
