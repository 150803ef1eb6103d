/** Page of one pool: state, instances, failover forecast, history and settings. */

import { agedPool } from './extrapolation.js';
import { announce } from './announce.js';
import { factList, fill, findingList, h, setAttribute, setText, table } from './dom.js';
import { countdown, roughAtMost } from './durations.js';
import { kindOf, severityClass } from './format.js';
import { InstancesView } from './instances-view.js';
import { facts, settings, summary } from './pool-text.js';
import { TO_POOLS } from './route.js';
import { Timeline } from './timeline.js';

export class PoolView {
  element;
  #feed;
  #actions;
  #title;
  #state = h('p', { class: 'state' });
  #lease = h('p', { class: 'lease' });
  #findings = h('div');
  #buttons = h('div', { class: 'buttons', role: 'group', 'aria-label': 'Actions' });
  #notice = h('p', { class: 'notice', role: 'status', hidden: true });
  #facts = h('section', { 'aria-labelledby': 'facts-title' });
  #explain = h('section', { class: 'explain', 'aria-labelledby': 'explain-title' });
  #settings = h('section', { 'aria-labelledby': 'settings-title' });
  #instances;
  #timeline = new Timeline();
  #shownFacts = '';
  #offered = '';

  /**
   * @param feed data of the pool
   * @param actions of an operator; none if the page is read-only
   */
  constructor(feed, actions) {
    this.#feed = feed;
    this.#actions = actions;
    this.#title = h('h1', { tabindex: '-1' }, feed.name);
    this.#instances = new InstancesView(feed, (instance) =>
      actions.ofInstance(feed, instance, (text) => this.notice(text)),
    );
    this.element = h(
      'article',
      { class: 'pool' },
      h('p', { class: 'up' }, h('a', { href: TO_POOLS }, '← Pools')),
      h('header', {}, this.#title, this.#state, this.#lease, this.#findings, this.#buttons),
      this.#notice,
      h(
        'div',
        { class: 'columns' },
        h('div', { class: 'column' }, this.#instances.element, this.#timeline.element),
        h('div', { class: 'column side' }, this.#explain, this.#facts, this.#settings),
      ),
    );
  }

  get title() {
    return this.#feed.name;
  }

  get source() {
    return this.#feed.source;
  }

  focus() {
    this.#title.focus({ preventScroll: true });
  }

  /** Shows the result of an action. */
  notice(text) {
    this.#notice.hidden = text === '';
    setText(this.#notice, text);
  }

  /** The pool has changed. */
  poolChanged(change) {
    announce(change.text);
  }

  changed() {
    const { pool, explanation } = this.#feed;
    this.element.classList.toggle('unknown', pool === null);
    if (pool === null) {
      setText(this.#state, this.#feed.isUnknown ? 'This pool does not exist.' : '');
      setText(this.#lease, '');
      this.#offered = '';
      this.#shownFacts = '';
      [this.#buttons, this.#findings, this.#facts, this.#explain, this.#settings].forEach((part) => fill(part));
      return;
    }
    const keep = this.#focused();
    this.#offer(pool);
    this.#report(pool);
    this.#instances.changed();
    this.#restore(keep);
    this.#timeline.changed(this.#feed.changes);
    fill(this.#settings, h('h2', { id: 'settings-title' }, 'Settings'), factList(settings(pool.settings)));
    if (explanation) {
      this.#explainIt(explanation);
    }
    this.tick();
  }

  #report(pool) {
    const found = summary(pool);
    setText(this.#state, found.map((finding) => finding.title).join('; '));
    setAttribute(this.#state, 'class', `state ${severityClass(found[0].severity)}`);
    fill(this.#findings, findingList(pool.findings));
  }

  /** Returns the button that has the focus, so that its replacement gets it. */
  #focused() {
    const active = document.activeElement;
    return active && this.element.contains(active) ? active.dataset.action : undefined;
  }

  #restore(action) {
    if (action) {
      const again = [...this.element.querySelectorAll('[data-action]')].find((each) => each.dataset.action === action);
      (again || this.#title).focus({ preventScroll: true });
    }
  }

  /** Replaces the buttons only if they differ: a click on a button that is replaced at that moment would be lost. */
  #offer(pool) {
    const offered = `${pool.state === 'POOL_STATE_DRAINING'} ${pool.paused}`;
    if (offered === this.#offered) {
      return;
    }
    this.#offered = offered;
    fill(
      this.#buttons,
      this.#actions.ofPool(this.#feed, pool, (text) => this.notice(text)),
    );
  }

  #explainIt(explanation) {
    const rows = explanation.candidates.map((each) => [each.instanceId, each.text]);
    const predictedChanges = (isPlain(explanation.course) ? [] : explanation.course).map((each) => [
      roughAtMost(Number(each.inMs)),
      { text: each.change.text, cssClass: severityClass(each.change.severity) },
    ]);
    fill(
      this.#explain,
      h('h2', { id: 'explain-title' }, 'Failover forecast'),
      explanation.text.map((each) => h('p', {}, each)),
      predictedChanges.length > 0 ? table('Expected changes', ['In', 'Change'], predictedChanges) : null,
      rows.length > 0 ? table('Candidates by rank', ['Candidate', 'Reason'], rows) : null,
    );
  }

  /** Updates the countdowns. */
  tick() {
    const { pool, source, at } = this.#feed;
    if (pool === null || at === null) {
      return;
    }
    const now = agedPool(pool, source.since(at));
    setText(
      this.#lease,
      now.primary
        ? `${now.primary.instanceId} is primary, epoch ${now.primary.epoch}; ` +
            `${countdown(now.leaseRemainingMs)} of the lease left`
        : 'There is no primary',
    );
    const shown = facts(now);
    const key = JSON.stringify(shown);
    if (key !== this.#shownFacts) {
      this.#shownFacts = key;
      fill(this.#facts, h('h2', { id: 'facts-title' }, 'State'), factList(shown));
    }
    this.#instances.tick();
  }
}

/** Whether the changes that lead to the new primary are only the end of the lease and the choice of an instance. */
const isPlain = (course) => course.every((each) => ['VACATED', 'DESIGNATED'].includes(kindOf(each.change)));
