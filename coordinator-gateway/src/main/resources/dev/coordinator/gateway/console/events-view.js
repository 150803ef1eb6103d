/** Page of the events of all pools. The node filters and groups them; the URL contains the filters. */

/** @import {Context, Events, Page} from './types.js' */

import { get } from './api.js';
import { h } from './dom.js';
import { eventList, incompleteNote } from './event-list.js';
import { Feed } from './feed.js';
import { counted, dropDown, empty, searchField, zoneNote } from './parts.js';
import { toPage } from './route.js';
import { rangeOf, rangePicker, startOf } from './time-range.js';

const PAUSE_MS = 5_000;
const PATIENCE_MS = 30_000;
const LINES = 200;

/** @type {[string, string][]} */
const RANGES = [['1h', '1h'], ['12h', '12h'], ['24h', '24h'], ['7d', '7d'], ['30d', '30d']];

/** @type {[string, string][]} */
const CAUSES = [
  ['', 'Every cause'],
  ['silent', 'Primary fell silent'],
  ['unreachable', 'Cluster was unreachable'],
  ['crash', 'Process died'],
  ['job', 'Run of a job went wrong'],
  ['unhealthy', 'Primary was unhealthy'],
  ['forced', 'Forced failover'],
  ['planned', 'Planned handover'],
  ['start', 'First primary'],
  ['operation', 'Other operation'],
  ['conflict', 'Conflict of processes'],
];

/** @type {[string, string][]} */
const SEVERITIES = [['', 'Every severity'], ['warning', 'Warnings and problems'], ['problem', 'Problems only']];

/** @type {[string, string][]} */
const GROUPINGS = [['', 'Grouped by cause'], ['yes', 'Single events']];

/** @implements {Page} */
export class EventsView {
  title = 'Events';
  source;
  #context;
  /** @type {Feed<Events>} */
  #feed;
  #filters;

  /**
   * @param {Context} context
   * @param {URLSearchParams} parameters
   */
  constructor(context, parameters) {
    /** @type {(name: string, allowed: [string, string][]) => string} */
    const oneOf = (name, allowed) => allowed.find(([value]) => value === parameters.get(name))?.[0] ?? '';
    this.#context = context;
    this.#filters = {
      ...rangeOf(parameters, '24h'),
      q: parameters.get('q') ?? '',
      host: parameters.get('host') ?? '',
      cause: oneOf('cause', CAUSES),
      severity: oneOf('severity', SEVERITIES),
      ungrouped: oneOf('ungrouped', GROUPINGS),
    };
    this.#feed = new Feed((consistency, signal) => this.#read(consistency, signal), PAUSE_MS, context);
    this.source = this.#feed.source;
  }

  /** @param {AbortSignal} signal */
  run(signal) {
    this.#feed.run(signal);
  }

  poolChanged() {
    this.#feed.poke();
  }

  get #now() {
    return Math.round(this.#context.now);
  }

  /**
   * @param {string} consistency
   * @param {AbortSignal} signal
   */
  #read(consistency, signal) {
    const { since, until, q, host, cause, severity, ungrouped } = this.#filters;
    const request = {
      since_ms: since === '24h' ? '' : startOf(this.#filters, this.#now),
      until_ms: until,
      query: q,
      host,
      cause: cause && `EVENT_CAUSE_${cause.toUpperCase()}`,
      severity: severity && `SEVERITY_${severity.toUpperCase()}`,
      ungrouped: ungrouped !== '',
      limit: LINES,
      consistency,
    };
    return get('events', request, { signal, patience: PATIENCE_MS });
  }

  /** @param {Record<string, string>} change */
  #filter(change) {
    Object.assign(this.#filters, change);
    history.replaceState(null, '', toPage('events', this.#filters));
    this.#feed.restart();
    this.#context.redraw();
  }

  render() {
    const found = this.#feed.data;
    const { q, host, cause, severity, ungrouped } = this.#filters;
    return h(
      'article',
      { class: 'events' },
      h(
        'header',
        { class: 'page-head' },
        h('h1', { tabindex: '-1' }, 'Events'),
        rangePicker(RANGES, this.#filters, startOf(this.#filters, this.#now), (range) => this.#filter(range)),
      ),
      h(
        'div',
        { class: 'fields', role: 'search' },
        searchField('search', 'Search pool', q, (value) => this.#filter({ q: value })),
        searchField('host', 'Host, such as app-04', host, (value) => this.#filter({ host: value })),
        dropDown('cause', 'Cause', CAUSES, cause, (value) => this.#filter({ cause: value })),
        dropDown('severity', 'Severity', SEVERITIES, severity, (value) => this.#filter({ severity: value })),
        dropDown('grouping', 'Grouping', GROUPINGS, ungrouped, (value) => this.#filter({ ungrouped: value })),
      ),
      h(
        'div',
        { id: 'results', class: 'card', 'aria-busy': String(found === null || this.#feed.isOutdated) },
        found ? results(found) : empty('Reading the histories of all pools…'),
      ),
    );
  }
}

/** @param {Events} found */
function results(found) {
  const shown = found.groups.reduce((sum, group) => sum + group.count, 0);
  const omitted = Number(found.omittedEvents);
  const more = omitted > 0 ? `. Not shown: ${counted(omitted, 'less important event')}; use a filter or a shorter range` : '';
  return [
    h('div', { class: 'card-head' }, h('p', { id: 'summary', class: 'note' }, `${counted(shown, 'event')}, newest first${more}`), zoneNote()),
    incompleteNote(found),
    shown > 0 ? eventList(found) : empty('Nothing in this range matches.'),
  ];
}
