/** Page of one pool. */

/** @import {Change, Checkpoints, Context, Page, PoolData} from './types.js' */

import { Actions } from './actions.js';
import { announce } from './announce.js';
import { ApiError, encodeName, get } from './api.js';
import { h } from './dom.js';
import { Feed } from './feed.js';
import { JobTable } from './job-table.js';
import { badge, capitalized, card, changeList, empty, findingList, zoneNote } from './parts.js';
import { checkpointsCard, forecastCard, instanceTable, primaryCard, priorityNote, ranking, settingsCard, withoutSteps } from './pool-cards.js';
import { summary } from './pool-text.js';
import { toPool } from './route.js';
import { rangeOf, rangePicker, startOf } from './time-range.js';
import { lanes, legend, recentStart } from './timeline.js';
import { isAboutVacancy } from './vacancy.js';

const PAUSE_MS = 1_000;
const CHECKPOINTS_PAUSE_MS = 3_000;
const MAX_INSTANCES = 1_000;
const FIRST_INSTANCES = 50;
const FIRST_CHANGES = 15;
const MAX_JOBS = 32;
const MAX_READS = 3;

/** @type {[string, string][]} */
const RANGES = [['recent', 'Recent'], ['1h', '1h'], ['24h', '24h'], ['all', 'All']];

/** @implements {Page} */
export class PoolView {
  title;
  source;
  #context;
  #path;
  #feed;
  #checkpoints;
  #actions;
  #jobs;
  #range;
  /** @type {boolean | null} Unknown until the pool was found. */
  #mayReadCheckpoints = null;
  /** @type {Set<string>} Lists that are shown completely. */
  #expanded = new Set();

  /**
   * @param {Context} context
   * @param {string} name
   * @param {URLSearchParams} parameters
   */
  constructor(context, name, parameters) {
    this.title = name;
    this.#range = parameters.get('since') === 'all' ? { since: 'all', until: '' } : rangeOf(parameters, 'recent');
    this.#context = context;
    this.#path = `pools/${encodeName(name)}`;
    /** @type {Feed<PoolData | null>} */
    this.#feed = new Feed((consistency, signal) => this.#read(consistency, signal), PAUSE_MS, context);
    /** @type {Feed<Checkpoints | string | null>} */
    this.#checkpoints = new Feed((_, signal) => this.#readCheckpoints(signal), CHECKPOINTS_PAUSE_MS, context);
    this.#actions = new Actions(context, name, this.#feed);
    this.#jobs = new JobTable(context, () => this.#feed.poke());
    this.source = this.#feed.source;
  }

  /** @param {AbortSignal} signal */
  run(signal) {
    this.#feed.run(signal);
    this.#checkpoints.run(signal);
  }

  /**
   * The first request has the consistency. The node has applied at least that state when it responds to the others. If
   * the primary has changed between them, all are read again.
   *
   * @param {string} consistency
   * @param {AbortSignal} signal
   * @returns {Promise<PoolData>}
   */
  async #readParts(consistency, signal, reads = 1) {
    const rest = { consistency: 'CONSISTENCY_STALE' };
    /** @type {PoolData['explanation']} */
    const explanation = await get(`${this.#path}:explain`, { consistency }, { signal });
    const { pool } = explanation;
    const [{ instances }, { changes }, timeline, { jobs }] = await Promise.all([
      get(`${this.#path}/instances`, { page_size: MAX_INSTANCES, ...rest }, { signal }),
      get(`${this.#path}/history`, { newest_first: true, ...rest }, { signal }),
      get(`${this.#path}/timeline`, rest, { signal }),
      pool.jobs.length > 0 ? get('jobs', { prefix: pool.name, page_size: MAX_JOBS, ...rest }, { signal }) : { jobs: [] },
    ]);
    /** @type {PoolData} */
    const data = { explanation, instances, changes, timeline, jobs };
    const holder = data.instances.find((each) => ['ROLE_PRIMARY', 'ROLE_DRAINING'].includes(each.role));
    if (holder && holder.instanceId !== pool.primary?.instanceId && reads < MAX_READS) {
      return this.#readParts(consistency, signal, reads + 1);
    }
    return { ...data, jobs: data.jobs.filter((job) => job.pool === pool.name) };
  }

  /**
   * @param {string} consistency
   * @param {AbortSignal} signal
   * @returns {Promise<PoolData | null>} null: the pool doesn't exist, or its name is invalid
   */
  async #read(consistency, signal) {
    try {
      const data = await this.#readParts(consistency, signal);
      const { timeline } = data;
      this.#actions.update(data);
      if (this.#mayReadCheckpoints !== timeline.mayReadCheckpoints) {
        this.#mayReadCheckpoints = timeline.mayReadCheckpoints;
        this.#checkpoints.poke();
      }
      return data;
    } catch (failure) {
      if (failure instanceof ApiError && (failure.reason === 'UNKNOWN_POOL' || failure.status === 400)) {
        this.#mayReadCheckpoints = null;
        return null;
      }
      throw failure;
    }
  }

  /**
   * @param {AbortSignal} signal
   * @returns {Promise<Checkpoints | string | null>} a text says why there are none
   */
  async #readCheckpoints(signal) {
    if (!this.#mayReadCheckpoints) {
      return this.#mayReadCheckpoints === null ? null : 'To see them, you need the permission read_checkpoints.';
    }
    try {
      return await get(`${this.#path}/checkpoints`, {}, { signal });
    } catch (failure) {
      if (failure instanceof ApiError && !failure.isTemporary) {
        return `${capitalized(failure.message)}.`;
      }
      throw failure;
    }
  }

  /** @param {Change} change */
  poolChanged(change) {
    if (change.pool === this.title) {
      announce(change.text);
      this.#feed.poke();
      this.#checkpoints.poke();
    }
  }

  render() {
    const data = this.#feed.data;
    return h(
      'article',
      { class: 'pool' },
      h(
        'header',
        { class: 'page-head' },
        h(
          'div',
          { class: 'title' },
          h('a', { class: 'up', href: this.#context.listHash }, 'Pools'),
          h('h1', { tabindex: '-1' }, this.title),
          data && h('p', { class: 'state' }, summary(data.explanation.pool).map(({ tone, word }) => badge(tone, word))),
        ),
        data && (this.#context.rights.note(this.title) || h('div', { class: 'buttons', role: 'group', 'aria-label': 'Actions' }, this.#buttons(data))),
      ),
      data ? this.#content(data) : this.source.at !== null && h('div', { class: 'card' }, empty('This pool does not exist.')),
    );
  }

  /**
   * On the page of a single job, operators expect "Pause" to pause that job.
   *
   * @param {PoolData} data
   */
  #buttons(data) {
    return [data.jobs.length === 1 && this.#jobs.buttons(data.jobs[0]), this.#actions.ofPool(data)];
  }

  /** @param {PoolData} data */
  #content(data) {
    const { explanation, instances, changes } = data;
    const { pool } = explanation;
    const age = this.#feed.age;
    const now = Number(data.timeline.wallTimeMs) + age;
    const shownInstances = this.#expanded.has('instances') ? MAX_INSTANCES : FIRST_INSTANCES;
    const shownChanges = this.#expanded.has('changes') ? changes : withoutSteps(changes).slice(0, FIRST_CHANGES);
    return [
      findingList(pool.findings.filter((each) => pool.primary || !isAboutVacancy(each))),
      data.jobs.length > 0 && card('jobs', 'Jobs', zoneNote(), this.#jobs.render(data.jobs, now, false)),
      h('div', { id: 'now', class: 'columns even' }, primaryCard(data, age, now), forecastCard(explanation)),
      this.#timeline(data, now),
      card(
        'instances',
        'Instances',
        h('small', {}, `${pool.live} of ${pool.instances} live, ${pool.successors} could take over`),
        instances.length > 0
          ? instanceTable(instances, shownInstances, age, (each) => this.#actions.ofInstance(each))
          : empty('This pool has no instances.'),
        instances.length > shownInstances && this.#expander('instances', instances.length),
        priorityNote(instances),
      ),
      card(
        'history',
        'History',
        zoneNote(),
        changes.length > 0 ? changeList(shownChanges, now, ranking) : empty('This pool has no history yet.'),
        changes.length > shownChanges.length && this.#expander('changes', changes.length),
      ),
      this.#checkpoints.data && checkpointsCard(this.#checkpoints.data, pool.jobs, now),
      settingsCard(pool),
    ];
  }

  /** @type {(list: string, length: number) => HTMLElement} */
  #expander = (list, length) => {
    const onclick = () => {
      this.#expanded.add(list);
      this.#context.redraw();
    };
    return h('p', {}, h('button', { type: 'button', onclick }, `Show all ${length} ${list}`));
  };

  /** @type {(data: PoolData, now: number) => HTMLElement} */
  #timeline = ({ timeline: { terms }, instances }, now) => {
    if (terms.length === 0) {
      return card('timeline', 'Timeline', null, empty('This pool has had no primary yet.'));
    }
    const recent = recentStart(terms, now);
    const start = { recent, all: Math.min(recent, Number(terms[0].startMs)) }[this.#range.since] ?? startOf(this.#range, now);
    const to = Math.min(now, Number(this.#range.until) || now);
    const from = Math.min(start, to - 1_000);
    const picker = rangePicker(RANGES, this.#range, from, (range) => {
      this.#range = range;
      history.replaceState(null, '', toPool(this.title, range.since === 'recent' ? {} : range));
      this.#context.redraw();
    });
    return card('timeline', 'Timeline', picker, lanes(terms, instances, { from, to, now }), h('div', { class: 'card-head' }, legend(), zoneNote()));
  };
}
