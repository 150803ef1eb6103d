/** Text of a pool, as in `coordctl pool`. */

/** @import {Pool, Settings, Suspension, Tone} from './types.js' */

import { exact, roughAtMost } from './durations.js';
import { severityClass, words } from './format.js';

/**
 * Text of a pause or cordon: "by alice@laptop from 10.0.0.5: disk swap; for another 40m".
 *
 * @param {Suspension} value
 */
export function suspension(value) {
  const comment = value.comment ? `: ${value.comment}` : '';
  const until =
    value.remainingMs === undefined ? 'without an end time' : `for another ${roughAtMost(Number(value.remainingMs))}`;
  return `by ${value.actor}${comment}; ${until}`;
}

/**
 * Titles of the findings, the most urgent first; without any, the state, as in `coordctl pools`: "held".
 *
 * @param {Pool} pool
 * @returns {{word: string, tone: Tone}[]}
 */
export function summary(pool) {
  const found = pool.findings.filter((each) => each.title);
  return found.length > 0
    ? found.map((each) => ({ word: each.title, tone: severityClass(each.severity) }))
    : [{ word: words(pool.state, 'POOL_STATE_'), tone: 'good' }];
}

/**
 * The lease now. It is good only while the primary renews it on time.
 *
 * @param {Pool} pool
 * @param {number} age milliseconds since the pool was read
 * @returns {{left: number, fraction: number, tone: Tone}}
 */
export function lease(pool, age) {
  const isAtRisk = pool.state === 'POOL_STATE_DRAINING' || pool.findings.some((each) => each.check === 'renewal');
  // A primary that is on time has renewed its lease since, however slowly the responses arrive.
  const remaining = Number(pool.leaseRemainingMs);
  const renewed = isAtRisk ? 0 : Math.min(remaining, Number(pool.settings.leaseTtlMs) - Number(pool.settings.checkInIntervalMs));
  const left = Math.max(renewed, remaining - age);
  return { left, fraction: left / Number(pool.settings.leaseTtlMs), tone: isAtRisk ? 'doubtful' : 'good' };
}

/**
 * All settings: the option that sets each, its value, and its meaning.
 *
 * @param {Settings} set
 * @returns {[string, string, string][]}
 */
export function settings(set) {
  /** @param {string} millis */
  const time = (millis) => exact(Number(millis));
  const wait = set.bootstrapWaitMs === '0' ? 'no limit' : time(set.bootstrapWaitMs);
  return [
    ['check-in-interval', time(set.checkInIntervalMs), 'How often instances check in.'],
    ['lease-ttl', time(set.leaseTtlMs), 'A silent primary is replaced after this time.'],
    ['safety-margin', time(set.safetyMarginMs), 'The primary stops this much earlier, in case clocks differ.'],
    ['drain-timeout', time(set.drainTimeoutMs), 'Time for the primary to stop in a switchover.'],
    ['failback', set.failback ? 'on' : 'off', 'Whether the lease returns to the preferred site, or to a higher priority.'],
    ['hold-down', time(set.holdDownMs), 'How long that instance must have been healthy.'],
    ['flap-window', time(set.flapWindowMs), 'How long an instance ranks lower after it was lost.'],
    ['min-candidates', String(set.minCandidates), 'Instances that are needed before the first grant.'],
    ['bootstrap-wait', wait, 'How long the pool waits for them.'],
    ['retention', time(set.retentionMs), 'How long a silent instance is remembered.'],
  ];
}
