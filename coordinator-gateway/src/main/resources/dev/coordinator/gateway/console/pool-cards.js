/** Cards of the page of one pool. */

/** @import {Child} from './dom.js' */
/** @import {Change, Checkpoints, Explanation, Instance, Job, Pool, PoolData, Tone} from './types.js' */

import { h, table } from './dom.js';
import { countdown, exact, rough, roughAtMost } from './durations.js';
import { kindOf, words } from './format.js';
import { reason, role, state } from './instance-text.js';
import { badge, byName, card, chips, clock, command, commandLine, empty, factList, icon, meter, number, percent } from './parts.js';
import { lease, settings } from './pool-text.js';
import { vacancyCard } from './vacancy.js';

const ROLES = ['ROLE_PRIMARY', 'ROLE_DRAINING', 'ROLE_STANDBY', 'ROLE_UNELECTABLE', 'ROLE_SUPERSEDED'];
const JOB_RECORDS = ['job', 'job-run', 'job-pause', 'job-resume'];
const CANDIDATES = 4;
/** A checkpoint of more characters scrolls in a box. */
const LONG_VALUE = 200;

/** @type {Record<string, string>} The verdicts whose names don't explain them. */
const VERDICTS = {
  CANDIDATE_VERDICT_LIVE_SHORTER: 'joined later',
  CANDIDATE_VERDICT_QUEUED: 'passed over, because it joined while terms were failing',
  CANDIDATE_VERDICT_TERM_FAILED: 'passed over, because its term has failed',
};

/** @type {Record<string, string>} */
const TIMING_SOURCES = {
  TIMING_SOURCE_DEFAULT: 'default lease',
  TIMING_SOURCE_OPERATOR: 'lease set by an operator',
  TIMING_SOURCE_APPLICATION: 'lease stated by the application',
  TIMING_SOURCE_NODE: 'lease set by dev --lease-ttl or cluster cap-ttl',
};

/**
 * The primary, with its lease running down.
 *
 * @param {PoolData} data
 * @param {number} age milliseconds since it was read
 * @param {number} now
 */
export function primaryCard(data, age, now) {
  const { explanation: { pool }, changes } = data;
  const { primary } = pool;
  if (!primary) {
    return vacancyCard(data, now);
  }
  const { left, fraction, tone } = lease(pool, age);
  const grant = changes.find((change) => kindOf(change) === 'GRANTED' && change.epoch === primary.epoch);
  const cause = grant?.cause === 'CHANGE_CAUSE_EXPIRED' ? 'its lease expired' : words(grant?.cause, 'CHANGE_CAUSE_');
  const outage = Number(grant?.outageMs) > 0 ? `; no working primary for ${rough(Number(grant?.outageMs))}` : '';
  const since = `Since ${clock(primary.since, now)}${grant?.from ? `, after ${grant.from}: ${cause}${outage}` : ''}`;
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
  const sorted = [...instances].sort((one, other) => ROLES.indexOf(one.role) - ROLES.indexOf(other.role) || byName(one.instanceId, other.instanceId));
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

/**
 * Explains priorities that no person has chosen.
 *
 * @param {Instance[]} instances
 */
export function priorityNote(instances) {
  const text = 'The highest priority wins. With spread, a client sends 1000 × its priority, less a hash of 0 to 999, so that each pool prefers another instance.';
  return instances.some((each) => each.priority < 0 || each.priority > 100) && h('small', {}, text);
}

/** @type {(instance: Instance) => [Tone, string]} */
export function instanceStatus(instance) {
  const [is, does] = [state(instance), role(instance)];
  if (is.text === 'live') {
    return [does.cssClass, does.text];
  }
  const word = is.text === 'stale' ? 'overdue' : is.text;
  const holds = ['ROLE_PRIMARY', 'ROLE_DRAINING'].includes(instance.role);
  return [/** @type {Tone} */ (is.cssClass), holds || word === 'overdue' ? `${does.text}, ${word}` : word];
}

/**
 * Leaves out the routine steps that led to a grant, because the grant sums them up. A failure stays.
 *
 * @param {Change[]} changes newest first
 */
export function withoutSteps(changes) {
  let grantFollows = false;
  return changes.filter((change) => {
    const kind = kindOf(change);
    if (kind === 'GRANTED' || kind === 'DRAIN_CALLED_OFF') {
      grantFollows = kind === 'GRANTED';
      return true;
    }
    return !(grantFollows && (change.planned || kind === 'DESIGNATED'));
  });
}

/** @param {string} verdict */
const verdictText = (verdict) => VERDICTS[verdict] ?? words(verdict, 'CANDIDATE_VERDICT_');

/**
 * "Ranking: app-2 (chosen), app-3 (lower priority)".
 *
 * @param {Change} change
 */
export function ranking(change) {
  const ranked = change.candidates.map((each) => `${each.instanceId} (${verdictText(each.verdict)})`);
  return kindOf(change) === 'GRANTED' && ranked.length > 1 && h('small', {}, `Ranking: ${ranked.join(', ')}`);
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
  const records = jobs.filter((job) => job.result !== 'JOB_RESULT_UNREADABLE').flatMap((job) => JOB_RECORDS.map((kind) => `${kind}/${job.name}`));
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
      ? table('Checkpoints', ['Name', 'Value'], values.map(([name, value]) => [name, h('code', { tabindex: value.length > LONG_VALUE && '0', class: value.length > LONG_VALUE && 'long' }, value)]))
      : empty(jobs.length > 0 ? 'Only the records of the jobs.' : 'None. A primary can store a few values here for the next one.'),
  );
}

/** @param {Pool} pool */
export function settingsCard(pool) {
  const all = settings(pool.settings);
  const ttl = exact(Number(pool.settings.leaseTtlMs)).replaceAll(' ', '');
  return card(
    'settings',
    'Settings',
    h('small', {}, TIMING_SOURCES[pool.timingSource]),
    factList(all.map(([name, value]) => [name, value])),
    h(
      'details',
      {},
      h('summary', {}, 'What they mean, and how to change them'),
      h('ul', { class: 'ranking' }, all.map(([name, , meaning]) => h('li', {}, h('b', {}, name), ` ${meaning}`))),
      command(commandLine('pool set', [pool.name], { 'lease-ttl': ttl })),
    ),
  );
}
