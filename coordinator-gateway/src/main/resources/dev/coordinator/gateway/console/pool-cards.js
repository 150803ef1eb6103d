/** Cards of the page of one pool. */

/** @import {Child} from './dom.js' */
/** @import {Change, Checkpoints, Explanation, Instance, Job, Pool, PoolData, Tone} from './types.js' */

import { h, table } from './dom.js';
import { countdown, exact, roughAtMost } from './durations.js';
import { kindOf, words } from './format.js';
import { reason, role, state } from './instance-text.js';
import { badge, card, chips, clock, command, commandLine, empty, icon, meter, number, percent } from './parts.js';
import { lease, settings } from './pool-text.js';

const ROLES = ['ROLE_PRIMARY', 'ROLE_DRAINING', 'ROLE_STANDBY', 'ROLE_UNELECTABLE', 'ROLE_SUPERSEDED'];
const CANDIDATES = 4;

/** @type {Record<string, string>} */
const TIMING_SOURCES = {
  TIMING_SOURCE_DEFAULT: 'default lease',
  TIMING_SOURCE_OPERATOR: 'lease set by an operator',
  TIMING_SOURCE_APPLICATION: 'lease stated by the application',
  TIMING_SOURCE_NODE: 'lease of the development node',
};

/** @type {Record<string, Tone>} */
const JOB_TONES = { ok: 'good', failed: 'bad', interrupted: 'doubtful', unreadable: 'doubtful' };

/**
 * The primary, with its lease running down.
 *
 * @param {PoolData} data
 * @param {number} age milliseconds since it was read
 * @param {number} now
 */
export function primaryCard({ explanation: { pool }, changes }, age, now) {
  const { primary } = pool;
  if (!primary) {
    const tone = pool.findings.some((each) => each.check === 'idle') ? 'plain' : 'bad';
    return card(
      'lease',
      'Primary',
      null,
      h('p', { class: `headline ${tone}` }, icon(tone), h('strong', {}, 'No primary')),
      pool.lastChange && h('p', { class: 'note' }, `${clock(pool.lastChange.time, now)}: ${pool.lastChange.text}.`),
    );
  }
  const { left, fraction, tone } = lease(pool, age);
  const grant = changes.find((change) => kindOf(change) === 'GRANTED' && change.epoch === primary.epoch);
  const cause = grant?.cause === 'CHANGE_CAUSE_EXPIRED' ? 'its lease expired' : words(grant?.cause, 'CHANGE_CAUSE_');
  const since = `Since ${clock(primary.since, now)}${grant?.from ? `, after ${grant.from}: ${cause}` : ''}`;
  const { leaseTtlMs, checkInIntervalMs } = pool.settings;
  return card(
    'lease',
    'Primary',
    h('p', { class: 'chips' }, primary.address && h('span', { class: 'chip' }, primary.address), chips(primary.labels)),
    h(
      'p',
      { class: `headline ${tone}` },
      icon(tone),
      h('strong', {}, primary.instanceId),
      h('span', { class: 'unseen' }, ' is primary, '),
      h('span', { class: 'epoch' }, `epoch ${primary.epoch}`),
    ),
    h('p', { class: 'note' }, since, primary.confirmed ? '.' : '. It has not confirmed its epoch yet.'),
    h(
      'div',
      { class: `running ${tone}` },
      h(
        'p',
        {},
        h('span', {}, h('b', {}, countdown(left)), ' of the lease left'),
        h('small', {}, `${exact(Number(leaseTtlMs))}, renewed every ${exact(Number(checkInIntervalMs))}`),
      ),
      h('div', {}, meter(fraction, tone), h('i', { class: 'due', title: 'The next renewal is due', style: { right: percent(Number(checkInIntervalMs) / Number(leaseTtlMs)) } })),
    ),
  );
}

/**
 * What would happen if the primary failed now.
 *
 * @param {Explanation} explanation
 */
export function forecastCard({ pool, next, worstCaseMs, text, candidates, course }) {
  const isPlain = course.every(({ change }) => ['VACATED', 'DESIGNATED', 'GRANTED'].includes(kindOf(change)));
  const isAutomatic = next !== '' && worstCaseMs !== undefined;
  const others = candidates.filter((each) => each.instanceId !== next);
  return card(
    'explain',
    pool.primary ? 'If it failed now' : 'What happens next',
    null,
    isAutomatic
      ? h('p', { class: 'successor' }, icon('arrow'), h('span', {}, h('strong', {}, next), ' takes over within ', h('strong', {}, roughAtMost(Number(worstCaseMs)))))
      : h('p', { class: 'successor doubtful' }, icon('doubtful'), h('strong', {}, 'No instance takes over')),
    text.slice(isAutomatic ? 1 : 0).map((sentence) => h('p', { class: 'note' }, sentence)),
    !isPlain && h('ul', { class: 'ranking' }, course.map((each) => h('li', {}, h('b', {}, `In ${roughAtMost(Number(each.inMs))}`), ` ${each.change.text}`))),
    others.length > 0 &&
      h(
        'ul',
        { class: 'ranking', 'aria-label': 'Other candidates' },
        others.slice(0, CANDIDATES).map((each) => h('li', {}, h('b', {}, each.instanceId), ` ${each.text}`)),
        others.length > CANDIDATES && h('li', {}, `and ${number(others.length - CANDIDATES)} more`),
      ),
    command(commandLine('explain', [pool.name], {})),
  );
}

/**
 * Table of the instances, the primary first.
 *
 * @param {Instance[]} instances
 * @param {number} max
 * @param {number} age
 * @param {(instance: Instance) => Child} buttons
 */
export function instanceTable(instances, max, age, buttons) {
  const sorted = [...instances].sort((one, other) => ROLES.indexOf(one.role) - ROLES.indexOf(other.role));
  const headings = ['Instance', 'Status', 'Checked in', 'Priority', 'Address and labels', h('span', { class: 'unseen' }, 'Actions')];
  /** @param {Instance} each */
  const row = (each) =>
    h(
      'tr',
      { 'data-key': each.instanceId },
      h('th', { scope: 'row' }, each.instanceId),
      h('td', {}, badge(...instanceStatus(each)), reason(each) && h('small', { class: 'reason' }, reason(each))),
      h('td', { 'data-label': 'Checked in' }, `${countdown(Number(each.lastCheckInAgoMs) + age)} ago`),
      h('td', { 'data-label': 'Priority' }, String(each.priority)),
      h('td', { class: 'wide' }, h('span', { class: 'chips' }, each.address && h('span', { class: 'chip' }, each.address), chips(each.labels))),
      h('td', { class: 'buttons' }, buttons(each)),
    );
  return h(
    'table',
    { class: 'stacks', 'aria-labelledby': 'instances-title' },
    h('thead', {}, h('tr', {}, headings.map((heading) => h('th', { scope: 'col' }, heading)))),
    h('tbody', {}, sorted.slice(0, max).map(row)),
  );
}

/** @type {(instance: Instance) => [Tone, string]} */
function instanceStatus(instance) {
  const [is, does] = [state(instance), role(instance)];
  if (is.text === 'live') {
    return [does.cssClass, does.text];
  }
  const word = is.text === 'stale' ? 'overdue' : is.text;
  const holds = ['ROLE_PRIMARY', 'ROLE_DRAINING'].includes(instance.role);
  return [/** @type {Tone} */ (is.cssClass), holds || word === 'overdue' ? `${does.text}, ${word}` : word];
}

/**
 * "Ranking: app-2 (chosen), app-3 (lower priority)".
 *
 * @param {Change} change
 */
export function ranking(change) {
  const ranked = change.candidates.map((each) => `${each.instanceId} (${words(each.verdict, 'CANDIDATE_VERDICT_')})`);
  return kindOf(change) === 'GRANTED' && ranked.length > 1 && h('small', {}, `Ranking: ${ranked.join(', ')}`);
}

/** @type {(jobs: Job[], now: number) => HTMLElement} */
export function jobsCard(jobs, now) {
  /** @param {Job} job */
  const entry = (job) => {
    const result = words(job.result, 'JOB_RESULT_');
    const notes = [
      job.lastRun && `last ${clock(job.lastRun, now)}`,
      job.nextRun && `next ${clock(job.nextRun, now)}`,
      job.missed !== '0' && `${number(job.missed)} missed`,
      job.interrupted !== '0' && `${number(job.interrupted)} interrupted`,
    ];
    return h(
      'div',
      {},
      h('dt', {}, job.name),
      h('dd', {}, job.overdue ? badge('doubtful', 'overdue') : badge(JOB_TONES[result] ?? 'plain', result === 'none' ? 'not run yet' : result)),
      h('dd', { class: 'meaning' }, notes.filter(Boolean).join(' · ')),
    );
  };
  return card('jobs', 'Jobs', null, h('dl', { class: 'explained' }, jobs.map(entry)));
}

/**
 * @param {Checkpoints | string} found or why they can't be read
 * @param {Job[]} jobs their records are not repeated here
 * @param {number} now
 */
export function checkpointsCard(found, jobs, now) {
  if (typeof found === 'string') {
    return card('checkpoints', 'Checkpoints', null, empty(found));
  }
  const records = jobs.filter((job) => job.result !== 'JOB_RESULT_UNREADABLE').map((job) => `job/${job.name}`);
  const values = Object.entries(found.checkpoints?.values ?? {})
    .filter(([name]) => !records.includes(name))
    .sort();
  const writer = found.writtenByEpoch === '0' ? 'an operator' : `epoch ${found.writtenByEpoch}`;
  return card(
    'checkpoints',
    'Checkpoints',
    found.writtenAt && h('small', {}, `${clock(found.writtenAt, now)} by ${writer}`),
    found.checkpoints?.mayBeOld && h('p', {}, badge('doubtful', 'may be old: restored from a backup')),
    values.length > 0
      ? table('Checkpoints', ['Name', 'Value'], values.map(([name, value]) => [name, h('code', {}, value)]))
      : empty(jobs.length > 0 ? 'Only the records of the jobs.' : 'None. A primary can store a few values here for the next one.'),
  );
}

/** @param {Pool} pool */
export function settingsCard(pool) {
  const entries = settings(pool.settings).map(([name, value, meaning]) =>
    h('div', {}, h('dt', {}, name), h('dd', {}, value), h('dd', { class: 'meaning' }, meaning)),
  );
  const ttl = exact(Number(pool.settings.leaseTtlMs)).replaceAll(' ', '');
  return card(
    'settings',
    'Settings',
    h('small', {}, TIMING_SOURCES[pool.timingSource]),
    h('dl', { class: 'explained' }, entries),
    command(commandLine('pool set', [pool.name], { 'lease-ttl': ttl })),
  );
}
