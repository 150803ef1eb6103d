/** Lists of events: the whole one for their page, and one line each for the overview. */

/** @import {Child} from './dom.js' */
/** @import {EventGroup, Events, JobIncident, PoolEvent} from './types.js' */

import { h } from './dom.js';
import { rough } from './durations.js';
import { localTime, words } from './format.js';
import { clock, counted, errorOutput, foldedItem, icon, missingErrorOutput, number, toneOf } from './parts.js';
import { toPage, toPool } from './route.js';
import { around } from './time-range.js';

/** @type {Record<string, string>} */
const JOB_LABELS = {
  JOB_INCIDENT_KIND_FAILED: 'job failed',
  JOB_INCIDENT_KIND_TIMED_OUT: 'time limit reached',
  JOB_INCIDENT_KIND_STOPPED: 'job stopped',
  JOB_INCIDENT_KIND_INTERRUPTED: 'job interrupted',
  JOB_INCIDENT_KIND_MISSED: 'job missed',
};

/** @type {Record<string, string>} */
const MOVE_LABELS = {
  EVENT_CAUSE_SILENT: 'failover',
  EVENT_CAUSE_CRASH: 'failover',
  EVENT_CAUSE_UNHEALTHY: 'failover',
  EVENT_CAUSE_FORCED: 'forced failover',
  EVENT_CAUSE_PLANNED: 'handover',
};

/** @param {Events} events */
export function eventList({ groups, wallTimeMs }) {
  return h('ol', { class: 'changes' }, groups.map((group) => entry(group, Number(wallTimeMs))));
}

/** @param {Events} events */
export function briefEventList({ groups, wallTimeMs }) {
  return h('ol', { class: 'folded' }, groups.map((group) => briefEntry(group, Number(wallTimeMs))));
}

/** @param {EventGroup} group */
const keyOf = (group) => `${group.firstTime} ${group.cause} ${group.pool} ${group.host}`;

/** @param {EventGroup} group */
const severity = (group) => h('span', { class: 'unseen' }, `${words(group.severity, 'SEVERITY_')}: `);

/** @type {(group: EventGroup, now: number) => HTMLElement} */
function entry(group, now) {
  const tone = toneOf(group.severity);
  const [latest] = group.events;
  const isSingle = group.count === 1;
  const headline = isSingle
    ? [timelineLink(latest), ' ', group.text, latest.host && h('small', {}, `host ${latest.host}`)]
    : [group.pool && [h('a', { href: toPool(group.pool) }, group.pool), ' '], h('span', { class: 'group' }, group.text)];
  return h(
    'li',
    { class: tone, 'data-key': keyOf(group) },
    icon(tone),
    h('div', {}, h('p', {}, severity(group), headline), output(group), !isSingle && members(group, now)),
    h('time', { datetime: group.firstTime }, period(group.firstTime, endOf(group), now)),
  );
}

/** @type {(group: EventGroup, now: number) => HTMLElement} */
function briefEntry(group, now) {
  const [latest] = group.events;
  const line = [severity(group), group.pool && [h('strong', { class: 'pool-name', title: group.pool }, group.pool), ' '], label(group)];
  const aside = h('time', { datetime: endOf(group) }, localTime(endOf(group)).slice(11, 16));
  const link = group.count === 1 ? timelineLink(latest, 'Timeline') : similarEvents(group);
  return foldedItem(
    { key: keyOf(group), tone: toneOf(group.severity), line, aside },
    h('p', {}, group.pool && `${group.pool}: `, group.text),
    latest && !group.text.includes(latest.text) && h('p', {}, 'Latest: ', !group.pool && `${latest.pool}: `, latest.text),
    output(group),
    h('small', {}, period(group.firstTime, endOf(group), now), group.host && ` · host ${group.host}`, ' · ', link),
  );
}

/**
 * What has happened, in a few words. Where the node's sentence begins with that, it serves as the label.
 *
 * @param {EventGroup} group
 */
function label(group) {
  const [latest] = group.events;
  if (latest?.job && group.pool) {
    return jobLabel(latest.job, group);
  }
  if (group.count > 1) {
    return group.text;
  }
  if (latest.ongoing) {
    return `no primary for ${rough(Number(latest.outageMs))}`;
  }
  if (latest.cause === 'EVENT_CAUSE_START' && latest.to) {
    return `${latest.to} is primary`;
  }
  const move = MOVE_LABELS[latest.cause];
  return move && latest.to ? `${move} to ${latest.to}` : group.text;
}

/** @type {(latest: JobIncident, group: EventGroup) => string} */
function jobLabel(latest, { events, count }) {
  const text = `${JOB_LABELS[latest.kind] ?? 'job'}: ${latest.source?.title || latest.job}`;
  const areAlike = events.every(({ job }) => job?.job === latest.job && job.kind === latest.kind);
  return count === 1 ? text : areAlike ? `${number(count)}× ${text}` : `${text}, and ${number(count - 1)} more`;
}

/**
 * The error output of the latest run, if the group is about the jobs of one pool.
 *
 * @type {(group: EventGroup) => Child}
 */
function output({ pool, events }) {
  const run = pool ? events[0]?.job : undefined;
  return errorOutput(run) || (run?.kind === 'JOB_INCIDENT_KIND_FAILED' && missingErrorOutput(run.instanceId));
}

/**
 * A failover begins with its outage, and ends at the time that the history shows for it.
 *
 * @param {EventGroup} group
 */
const endOf = ({ events, lastTime }) => events[0]?.endTime ?? lastTime;

/** @type {(start: string, end: string, now: number) => string} */
function period(start, end, now) {
  const isMoment = clock(start, now) === clock(end, now);
  return clock(start, now) + (isMoment ? '' : ` to ${clock(end, Date.parse(start))}`);
}

/** @type {(group: EventGroup, now: number) => HTMLElement} */
function members(group, now) {
  const { events, count } = group;
  /** @param {PoolEvent} each */
  const line = (each) => h('li', {}, h('time', {}, period(each.time, each.endTime ?? each.time, now)), ' ', timelineLink(each), ' ', each.text);
  return h(
    'details',
    {},
    h('summary', {}, events.length < count ? `The latest ${events.length} of ${number(count)} events` : counted(count, 'event')),
    h('ul', { class: 'members' }, events.map(line)),
    similarEvents(group),
  );
}

/**
 * Link to the pool, with its timeline at the time of the event.
 *
 * @param {PoolEvent} event
 * @param {string} text
 */
function timelineLink({ pool, time, outageMs, ongoing }, text = pool) {
  const range = ongoing ? {} : around(Date.parse(time), Date.parse(time) + Number(outageMs));
  return h('a', { href: toPool(pool, range) }, text);
}

/**
 * Link to the single events of a group. Other events of that time may have the same cause, so it promises no number.
 *
 * @param {EventGroup} group
 */
function similarEvents({ firstTime, lastTime, pool, host, cause }) {
  const range = { since: String(Date.parse(firstTime)), until: String(Date.parse(lastTime) + 1) };
  const href = toPage('events', { ...range, q: pool, host, cause: words(cause, 'EVENT_CAUSE_'), ungrouped: 'yes' });
  return h('a', { href }, 'These and similar events');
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
