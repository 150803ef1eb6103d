/** Text of a pool, as in `coordctl pool`. */

import { exact, rough, roughAtMost } from './durations.js';
import { count, labels, localTime, stateLabel } from './format.js';

/** As the API defines it for `Finding.rank`. */
const RANK_WITHOUT_FINDINGS = 100;

/** Text of a pause or cordon: "by alice@laptop from 10.0.0.5: disk swap; for another 40m". */
export function suspension(value) {
  const comment = value.comment ? `: ${value.comment}` : '';
  const until =
    value.remainingMs === undefined ? 'without an end time' : `for another ${roughAtMost(Number(value.remainingMs))}`;
  return `by ${value.actor}${comment}; ${until}`;
}

/** Findings for lists, the most urgent first; without any the state: "held". */
export function summary(pool) {
  const found = pool.findings.filter((finding) => finding.title);
  return found.length > 0 ? found : [{ title: stateLabel(pool.state), severity: 'SEVERITY_GOOD', rank: RANK_WITHOUT_FINDINGS }];
}

/** "incarnation 7 at 10.0.0.3:80". */
export function run(incarnation, address) {
  const who = String(incarnation) === '0' ? 'a client without incarnation' : `incarnation ${incarnation}`;
  return address ? `${who} at ${address}` : who;
}

function dualClaimText(each) {
  return (
    `${each.instanceId} (${run(each.incarnation, each.address)}) claimed epoch ${each.epoch} while ` +
    `${each.holder || 'no instance'} was primary, ${localTime(each.time)}`
  );
}

/**
 * State of a pool as pairs of a name and a text; omits empty texts.
 *
 * @param pool extrapolated to the current time
 */
export function facts(pool) {
  const primary = pool.primary;
  const all = [
    ['State', stateLabel(pool.state)],
    ['Target', pool.target],
    ...(pool.alarms || []).map((each) => ['Dual claim', dualClaimText(each)]),
    ['Primary', primary ? primary.instanceId + (primary.confirmed ? '' : ' (has not confirmed yet)') : 'none'],
    ['Address', primary ? primary.address : ''],
    ['Labels', primary ? labels(primary.labels) : ''],
    ['Epoch', primary ? String(primary.epoch) : ''],
    ['Since', primary ? localTime(primary.since) : ''],
    ['Lease left', primary ? rough(pool.leaseRemainingMs) : ''],
    ['Waiting for', pool.designated],
    ['Next in line', pool.nextInLine.length > 0 ? pool.nextInLine.join(', ') : 'none'],
    ['Instances', `${count(pool.instances, 'instance')}, ${pool.live} live, ${pool.successors} could take over`],
  ];
  return all.filter(([, text]) => text);
}

/** All ten settings, with the names of the options that set them. */
export function settings(set) {
  const spans = [
    ['check-in-interval', set.checkInIntervalMs],
    ['lease-ttl', set.leaseTtlMs],
    ['safety-margin', set.safetyMarginMs],
    ['retention', set.retentionMs],
    ['flap-window', set.flapWindowMs],
    ['drain-timeout', set.drainTimeoutMs],
    ['hold-down', set.holdDownMs],
  ].map(([name, millis]) => [name, exact(Number(millis))]);
  const wait = Number(set.bootstrapWaitMs);
  return [
    ...spans.slice(0, 5),
    ['min-candidates', String(set.minCandidates)],
    ['bootstrap-wait', wait === 0 ? '0 (no limit)' : exact(wait)],
    spans[5],
    ['failback', set.failback ? 'yes' : 'no'],
    spans[6],
  ];
}
