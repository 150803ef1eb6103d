/** Timelines: who was primary when, when it was silent, and when there was none. */

/** @import {Instance, Term} from './types.js' */

import { h } from './dom.js';
import { rough } from './durations.js';
import { localTime, words } from './format.js';
import { clock, counted, percent } from './parts.js';

const [SECOND, MINUTE, HOUR, DAY] = [1_000, 60_000, 3_600_000, 86_400_000];
const STRIP_SPANS = [MINUTE, 2 * MINUTE, 5 * MINUTE, 15 * MINUTE, HOUR, 6 * HOUR, DAY];
const TICK_STEPS = [5, 10, 15, 30, 60, 120, 300, 600, 1_800, 3_600, 10_800, 21_600, 86_400, 604_800, 2_592_000].map(
  (seconds) => seconds * SECOND,
);
const MAX_LANES = 12;

/** @typedef {{kind: 'held' | 'silent' | 'gap', from: number, to: number, term: Term, index: number}} Span */

/**
 * Splits the terms, and adds the gaps after them.
 *
 * @param {Term[]} terms
 * @param {number} from
 * @param {number} now
 */
function spans(terms, from, now) {
  return terms.flatMap((term, index) => {
    const end = Number(term.endMs) || now;
    const silent = Number(term.silentFromMs) || end;
    /** @type {Span[]} */
    const parts = [{ kind: 'held', from: Number(term.startMs), to: silent, term, index }];
    if (silent < end) {
      parts.push({ kind: 'silent', from: silent, to: end, term, index });
    }
    const next = Number(terms[index + 1]?.startMs ?? now);
    if (end < next) {
      parts.push({ kind: 'gap', from: end, to: next, term, index });
    }
    return parts.filter((span) => span.to >= from);
  });
}

/** @type {(span: Span, from: number, now: number) => Record<string, string>} */
const place = (span, from, now) => ({
  right: percent((now - span.to) / (now - from)),
  width: percent((span.to - Math.max(from, span.from)) / (now - from)),
});

/** @param {Term} term */
const causeOf = (term) => (term.endCause === 'CHANGE_CAUSE_EXPIRED' ? 'failover' : words(term.endCause, 'CHANGE_CAUSE_'));

/** @param {Span} span */
function describe({ kind, from, to, term }) {
  const what = {
    held: `${term.instanceId} primary, epoch ${term.epoch},`,
    silent: `${term.instanceId} silent`,
    gap: `no primary (${causeOf(term)})`,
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
 * Timeline of one row. Its shade changes with the primary.
 *
 * @param {Term[]} terms
 * @param {number} span
 * @param {number} now
 */
export function strip(terms, span, now) {
  const all = spans(terms, now - span, now);
  const changes = all.filter((each) => each.kind === 'held' && each.index > 0 && each.from >= now - span).length;
  /** @param {Span} each */
  const shade = (each) => ((terms.length - each.index) % 2 === 0 ? 'other' : '');
  return h(
    'span',
    { class: 'strip', role: 'img', 'aria-label': `${counted(changes, 'change')} of primary in ${rough(span)}` },
    all.map((each) =>
      h('i', { class: `${each.kind} ${shade(each)}`, style: place(each, now - span, now), title: describe(each) }),
    ),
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
 * @param {number} from
 * @param {number} now
 */
export function lanes(terms, instances, from, now) {
  const all = spans(terms, from, now);
  const primaries = all.filter((span) => span.kind !== 'gap').map((span) => span.term.instanceId);
  const others = instances.filter((each) => !each.left).map((each) => each.instanceId);
  const names = [...new Set([...primaries, ...others])].slice(0, Math.max(MAX_LANES, new Set(primaries).size)).sort();
  const gaps = all.filter((span) => span.kind === 'gap');
  /** @param {Span} span */
  const bar = (span) =>
    h(
      'span',
      { class: `bar ${span.kind}`, style: place(span, from, now), title: describe(span) },
      h('span', {}, span.kind === 'held' ? `epoch ${span.term.epoch}` : `silent ${rough(span.to - span.from)}`),
    );
  /** @param {string} name */
  const lane = (name) =>
    h(
      'div',
      { class: 'lane', 'data-key': name },
      h('span', { class: 'lane-name', title: name }, name),
      h('div', { class: 'track' }, all.filter((span) => span.kind !== 'gap' && span.term.instanceId === name).map(bar)),
    );
  return h(
    'div',
    { class: 'lanes', role: 'img', 'aria-label': `Timeline: ${all.slice(-8).map(describe).join('; ')}` },
    h('div', { class: 'overlay' }, ticks(from, now), gapMarks(gaps, from, now)),
    names.map(lane),
  );
}

/** @type {(gaps: Span[], from: number, now: number) => HTMLElement[]} */
function gapMarks(gaps, from, now) {
  /** @param {Span} gap */
  const position = (gap) => (gap.to - from) / (now - from);
  // The longest gaps have a label, as far as there is room.
  /** @type {Span[]} */
  const labeled = [];
  for (const gap of [...gaps].sort((one, other) => other.to - other.from - (one.to - one.from))) {
    if (labeled.every((each) => Math.abs(position(each) - position(gap)) > 0.24)) {
      labeled.push(gap);
    }
  }
  return gaps.map((gap) =>
    h(
      'span',
      { class: 'gap', style: place(gap, from, now), title: describe(gap) },
      labeled.includes(gap) &&
        h('b', { class: gap === labeled[0] ? 'longest' : '' }, h('span', {}, `${causeOf(gap.term)}: `), `${rough(gap.to - gap.from)} gap`),
    ),
  );
}

/** @type {(from: number, now: number) => HTMLElement[]} */
function ticks(from, now) {
  const step = TICK_STEPS.find((each) => (now - from) / each <= 7) ?? (now - from) / 6;
  const marks = [h('span', { class: 'tick now', style: { left: '100%' } }, h('span', {}, 'now'))];
  for (let index = Math.ceil(from / step); index * step < now - (now - from) / 12; index += 1) {
    const text = step >= DAY ? localTime(index * step).slice(0, 10) : clock(index * step, now).replace(/^\d{4}-/, '');
    const at = (index * step - from) / (now - from);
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
    [['held', 'primary'], ['silent', 'silent, lease runs out'], ['gap', 'no primary']].map(([kind, text]) =>
      h('span', {}, h('i', { class: kind }), text),
    ),
  );
