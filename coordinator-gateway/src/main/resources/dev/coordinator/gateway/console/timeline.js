/** Timelines: who was primary when, when it was silent, and when there was none. */

/** @import {Instance, Term} from './types.js' */

import { h } from './dom.js';
import { rough } from './durations.js';
import { localTime, words } from './format.js';
import { byName, clock, counted, percent } from './parts.js';

const [SECOND, MINUTE, HOUR, DAY] = [1_000, 60_000, 3_600_000, 86_400_000];
const STRIP_SPANS = [MINUTE, 2 * MINUTE, 5 * MINUTE, 15 * MINUTE, HOUR, 6 * HOUR, DAY];
const TICK_STEPS = [5, 10, 15, 30, 60, 120, 300, 600, 1_800, 3_600, 10_800, 21_600, 86_400, 604_800, 2_592_000].map(
  (seconds) => seconds * SECOND,
);
const MAX_LANES = 12;
/** Part of the width that the label of a gap may need. */
const LABEL_WIDTH = 0.24;

/**
 * `gap` is an outage, which includes the time in which the primary was silent. `handover` is the time between two
 * primaries that was planned.
 *
 * @typedef {{kind: 'held' | 'silent' | 'gap' | 'handover', from: number, to: number, term: Term, index: number}} Span
 * @typedef {{from: number, to: number, now: number}} View the time that is shown
 */

/**
 * Splits the terms, and adds the gaps after them.
 *
 * @param {Term[]} terms
 * @param {View} view
 */
function spans(terms, { from, to, now }) {
  return terms.flatMap((term, index) => {
    const end = Number(term.endMs) || now;
    const silent = Number(term.silentFromMs) || end;
    /** @type {Span[]} */
    const parts = [{ kind: 'held', from: Number(term.startMs), to: silent, term, index }];
    if (silent < end) {
      parts.push({ kind: 'silent', from: silent, to: end, term, index });
    }
    const next = Math.max(end, Number(terms[index + 1]?.startMs ?? now));
    const outage = Number(term.outageFromMs);
    if (term.endMs !== '0') {
      parts.push({ kind: outage ? 'gap' : 'handover', from: outage || end, to: next, term, index });
    }
    return parts.filter((span) => span.to >= from && span.from <= to);
  });
}

/** @type {(time: number, view: View) => number} */
const fraction = (time, { from, to }) => Math.max(0, Math.min(1, (time - from) / (to - from)));

/** @type {(span: Span, view: View) => Record<string, string>} */
const place = (span, view) => ({
  right: percent(1 - fraction(span.to, view)),
  width: percent(fraction(span.to, view) - fraction(span.from, view)),
});

/** @param {Span} span */
const isGap = ({ kind }) => kind === 'gap' || kind === 'handover';

/** @param {Term} term */
const causeOf = (term) => (term.endCause === 'CHANGE_CAUSE_EXPIRED' ? 'failover' : words(term.endCause, 'CHANGE_CAUSE_'));

/** @param {Span} span */
function describe({ kind, from, to, term }) {
  const what = {
    held: `${term.instanceId} primary, epoch ${term.epoch},`,
    silent: `${term.instanceId} silent`,
    gap: `no working primary (${causeOf(term)})`,
    handover: `planned gap (${causeOf(term)})`,
  };
  return `${what[kind]} for ${rough(to - from)} from ${localTime(from)}`;
}

/**
 * Time that the strips of a list show: as far as their terms reach, up to a day.
 *
 * @param {Term[][]} pools
 * @param {number} now
 */
export function stripSpan(pools, now) {
  const oldest = Math.min(now, ...pools.map((terms) => Number(terms[0]?.startMs ?? now)));
  return STRIP_SPANS.find((span) => now - oldest <= span) ?? DAY;
}

/**
 * Timeline of one row.
 *
 * @param {Term[]} terms
 * @param {number} span
 * @param {number} now
 */
export function strip(terms, span, now) {
  const view = { from: now - span, to: now, now };
  const all = spans(terms, view);
  const changes = all.filter((each) => each.kind === 'held' && each.index > 0 && each.from >= view.from).length;
  const outages = all.filter((each) => each.kind === 'gap').length;
  return h(
    'span',
    { class: 'strip', role: 'img', 'aria-label': `${counted(changes, 'change')} of primary and ${counted(outages, 'outage')} in ${rough(span)}` },
    all.map((each) => h('i', { class: each.kind, style: place(each, view), title: describe(each) })),
  );
}

/**
 * Start of a timeline that shows the last changes of primary, and some time before them.
 *
 * @param {Term[]} terms
 * @param {number} now
 */
export function recentStart(terms, now) {
  const first = Number(terms[0].startMs);
  const earliest = terms.filter((term) => term.endMs !== '0' || term.silentFromMs !== '0').slice(-4)[0];
  const event = earliest ? Number(earliest.silentFromMs) || Number(earliest.endMs) : first;
  return Math.min(now - 20 * SECOND, Math.max(first, event - (now - event) / 3));
}

/**
 * Timeline with a lane for each instance.
 *
 * @param {Term[]} terms
 * @param {Instance[]} instances
 * @param {View} view
 */
export function lanes(terms, instances, view) {
  const all = spans(terms, view);
  const bars = all.filter((span) => !isGap(span));
  const primaries = bars.map((span) => span.term.instanceId);
  const others = instances.filter((each) => !each.left).map((each) => each.instanceId).sort(byName);
  const names = [...new Set([...primaries, ...others])].slice(0, Math.max(MAX_LANES, new Set(primaries).size)).sort(byName);
  /** @param {Span} span */
  const bar = (span) =>
    h(
      'span',
      { class: `bar ${span.kind}`, style: place(span, view), title: describe(span) },
      h('span', {}, span.kind === 'held' ? `epoch ${span.term.epoch}` : `silent ${rough(span.to - span.from)}`),
    );
  /** @param {string} name */
  const lane = (name) =>
    h(
      'div',
      { class: 'lane', 'data-key': name },
      h('span', { class: 'lane-name' }, name),
      h('div', { class: 'track' }, bars.filter((span) => span.term.instanceId === name).map(bar)),
    );
  return h(
    'div',
    { class: 'lanes', role: 'img', 'aria-label': `Timeline: ${all.slice(-8).map(describe).join('; ')}` },
    h('div', { class: 'overlay' }, ticks(view), gapMarks(all.filter(isGap), view)),
    names.map(lane),
  );
}

/** @type {(gaps: Span[], view: View) => HTMLElement[]} */
function gapMarks(gaps, view) {
  // A label points towards the middle, so that it stays inside the card.
  /** @param {Span} gap */
  const isLeft = (gap) => fraction(gap.to, view) < 0.5;
  /** @param {Span} gap */
  const labelStart = (gap) => (isLeft(gap) ? fraction(gap.from, view) : fraction(gap.to, view) - LABEL_WIDTH);
  /** @type {(one: Span, other: Span) => number} Outages first, then the longest. */
  const byImportance = (one, other) => Number(other.kind === 'gap') - Number(one.kind === 'gap') || other.to - other.from - (one.to - one.from);
  /** @type {Span[]} */
  const labeled = [];
  for (const gap of [...gaps].sort(byImportance)) {
    if (labeled.every((each) => Math.abs(labelStart(each) - labelStart(gap)) > LABEL_WIDTH)) {
      labeled.push(gap);
    }
  }
  /** @param {Span} gap */
  const label = (gap) =>
    h(
      'b',
      { class: `${gap === labeled[0] ? 'longest' : ''} ${isLeft(gap) ? 'rightwards' : ''}` },
      h('span', {}, `${causeOf(gap.term)}: `),
      `${rough(gap.to - gap.from)} ${gap.kind === 'gap' ? 'outage' : 'planned'}`,
    );
  return gaps.map((gap) => h('span', { class: gap.kind, style: place(gap, view), title: describe(gap) }, labeled.includes(gap) && label(gap)));
}

/** @type {(view: View) => HTMLElement[]} */
function ticks({ from, to, now }) {
  const step = TICK_STEPS.find((each) => (to - from) / each <= 7) ?? (to - from) / 6;
  const marks = [h('span', { class: 'tick now', style: { left: '100%' } }, h('span', {}, to === now ? 'now' : localTime(to).slice(11)))];
  for (let index = Math.ceil(from / step); index * step < to - (to - from) / 12; index += 1) {
    const text = step >= DAY ? localTime(index * step).slice(0, 10) : clock(index * step, now).replace(/^\d{4}-/, '');
    const at = (index * step - from) / (to - from);
    // A narrow screen has room for every other text, and none next to "now".
    const isMinor = index % 2 === 1 || at > 0.72;
    marks.push(
      h('span', { class: `tick ${isMinor ? 'minor' : ''}`, style: { left: percent(at) } }, h('span', {}, step < MINUTE ? text : text.replace(/:00$/, ''))),
    );
  }
  return marks;
}

export const legend = () =>
  h(
    'p',
    { class: 'legend', 'aria-hidden': 'true' },
    [['held', 'primary'], ['silent', 'silent, lease runs out'], ['gap', 'outage'], ['handover', 'planned handover']].map(([kind, text]) =>
      h('span', {}, h('i', { class: kind }), text),
    ),
  );
