/** Table of pools, for the list and the overview. */

/** @import {Child} from './dom.js' */
/** @import {FoundPool, Search} from './types.js' */

import { h } from './dom.js';
import { countdown, rough } from './durations.js';
import { badge, meter } from './parts.js';
import { lease, summary } from './pool-text.js';
import { toPool } from './route.js';
import { legend, strip, stripSpan } from './timeline.js';

/**
 * Number of pools in a condition.
 *
 * @param {Search} search
 * @param {string} condition such as `no_primary`; empty: all
 */
export function countOf(search, condition) {
  return search.counts.find((each) => each.condition === conditionName(condition))?.pools ?? 0;
}

/** @param {string} condition */
export const conditionName = (condition) => `POOL_CONDITION_${condition.toUpperCase() || 'UNSPECIFIED'}`;

/**
 * @param {Search} search
 * @param {number} age milliseconds since it was read
 * @param {(text: string, order: string, name: string) => Child} [sortable] creates a heading that sorts
 */
export function poolTable(search, age, sortable) {
  const now = Number(search.wallTimeMs) + age;
  const span = stripSpan(search.pools.map((found) => found.terms), now);
  const columns = [
    ['name', 'Pool', 'name'],
    ['status', 'Status', 'urgency'],
    ['holder', 'Primary', ''],
    ['left', 'Lease', 'lease'],
    ['live', 'Live', ''],
    ['past', `Last ${rough(span)}`, ''],
    ['changed', 'Changed', 'change'],
  ];
  const heads = columns.map(([name, text, order]) =>
    sortable && order ? sortable(text, order, name) : h('th', { scope: 'col', class: name }, text),
  );
  const table = h(
    'table',
    { id: 'pools', class: 'pools', tabindex: '-1' },
    h('caption', { class: 'unseen' }, 'Pools'),
    h('thead', {}, h('tr', {}, heads)),
    h('tbody', {}, search.pools.map((found) => row(found, age, span, now, search.wallTimeMs !== '0'))),
  );
  return [table, search.pools.length > 0 && legend()];
}

/** @type {(found: FoundPool, age: number, span: number, now: number, hasTerms: boolean) => HTMLElement} */
function row({ pool, terms }, age, span, now, hasTerms) {
  const [worst, ...more] = summary(pool);
  const { left, fraction, tone } = lease(pool, age);
  const isNew = !pool.primary && terms.length === 0 && hasTerms;
  /** @param {MouseEvent} event */
  const onclick = (event) => {
    if (!(event.target instanceof HTMLAnchorElement) && String(getSelection()) === '') {
      location.assign(toPool(pool.name));
    }
  };
  return h(
    'tr',
    { 'data-key': pool.name, onclick },
    h('th', { scope: 'row', class: 'name' }, h('a', { href: toPool(pool.name), title: pool.name }, pool.name)),
    h(
      'td',
      { class: 'status', title: pool.findings.map((each) => each.text).join('; ') },
      badge(worst.tone, worst.word),
      more.length > 0 && h('small', {}, more.map((each) => each.word).join(', ')),
    ),
    h('td', { class: 'holder' }, pool.primary?.instanceId ?? '–'),
    h('td', { class: 'left' }, pool.primary ? [meter(fraction, tone), countdown(left)] : '–'),
    h('td', { class: 'live' }, `${pool.live} of ${pool.instances}`),
    h('td', { class: 'past' }, isNew ? h('small', { class: 'never' }, 'never had a primary') : strip(terms, span, now)),
    h('td', { class: 'changed' }, pool.lastChange ? `${countdown(now - Date.parse(pool.lastChange.time)).split(' ')[0]} ago` : '–'),
  );
}
