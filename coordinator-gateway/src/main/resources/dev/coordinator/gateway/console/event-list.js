/** List of events, for their page and for the overview. */

/** @import {EventGroup, Events, PoolEvent} from './types.js' */

import { h } from './dom.js';
import { words } from './format.js';
import { clock, counted, errorOutput, icon, number, toneOf } from './parts.js';
import { toPage, toPool } from './route.js';
import { around } from './time-range.js';

/**
 * @param {Events} events
 * @param {boolean} isBrief whether a group shows only its latest event
 */
export function eventList({ groups, wallTimeMs }, isBrief) {
  return h('ol', { class: 'changes' }, groups.map((group) => entry(group, Number(wallTimeMs), isBrief)));
}

/** @type {(group: EventGroup, now: number, isBrief: boolean) => HTMLElement} */
function entry(group, now, isBrief) {
  const tone = toneOf(group.severity);
  const [latest] = group.events;
  const isSingle = group.count === 1;
  const headline = isSingle
    ? [timelineLink(latest), ' ', group.text, latest.host && h('small', {}, `host ${latest.host}`)]
    : [group.pool && [h('a', { href: toPool(group.pool) }, group.pool), ' '], h('a', { class: 'group', href: toEvents(group) }, group.text)];
  return h(
    'li',
    { class: tone, 'data-key': `${group.firstTime} ${group.cause} ${group.pool} ${group.host}` },
    icon(tone),
    h(
      'div',
      {},
      h('p', {}, h('span', { class: 'unseen' }, `${words(group.severity, 'SEVERITY_')}: `), headline),
      !isBrief && group.pool !== '' && errorOutput(latest.job),
      !isSingle && (isBrief ? h('small', { class: 'one-line' }, `Latest: ${latest.pool}: ${latest.text}`) : members(group, now)),
    ),
    h('time', { datetime: group.firstTime }, period(group, now)),
  );
}

/** @type {(group: EventGroup, now: number) => string} */
function period({ firstTime, lastTime }, now) {
  const isMoment = clock(firstTime, now) === clock(lastTime, now);
  return clock(firstTime, now) + (isMoment ? '' : ` to ${clock(lastTime, Date.parse(firstTime))}`);
}

/** @type {(group: EventGroup, now: number) => HTMLElement} */
function members({ events, count }, now) {
  return h(
    'details',
    {},
    h('summary', {}, events.length < count ? `The latest ${events.length} of ${number(count)} events` : counted(count, 'event')),
    h('ul', { class: 'members' }, events.map((each) => h('li', {}, h('time', {}, clock(each.time, now)), ' ', timelineLink(each), ' ', each.text))),
  );
}

/**
 * Link to the pool, with its timeline at the time of the event.
 *
 * @param {PoolEvent} event
 */
function timelineLink({ pool, time, outageMs, ongoing }) {
  const range = ongoing ? {} : around(Date.parse(time), Date.parse(time) + Number(outageMs));
  return h('a', { href: toPool(pool, range) }, pool);
}

/**
 * Link to the single events of a group.
 *
 * @param {EventGroup} group
 */
function toEvents({ firstTime, lastTime, pool, host, cause }) {
  const range = { since: String(Date.parse(firstTime)), until: String(Date.parse(lastTime) + 1) };
  return toPage('events', { ...range, q: pool, host, cause: words(cause, 'EVENT_CAUSE_'), ungrouped: 'yes' });
}

/**
 * Says for which pools the list may be incomplete.
 *
 * @param {Events} events
 */
export function incompleteNote({ incomplete, incompletePools, wallTimeMs }) {
  const pools = incomplete.map((each) => `${each.pool} before ${clock(each.completeSince, Number(wallTimeMs))}`);
  const more = incompletePools > pools.length ? `, and ${counted(incompletePools - pools.length, 'more pool')}` : '';
  return (
    incompletePools > 0 &&
    h('p', { id: 'incomplete', class: 'note' }, `Events may be missing, because a pool keeps only its latest changes: ${pools.join(', ')}${more}.`)
  );
}
