/** Previews of an operator's actions: what would happen if they were requested now. They only read data. */

import { exact, roughAtMost } from './durations.js';
import { kindOf } from './format.js';
import { ineligibleReason } from './instance-text.js';

/**
 * Preview of a switchover. Makes the same checks as the cluster, in the same order.
 *
 * @param explanation the cluster's own forecast
 * @param {Array} instances of the pool
 * @param {Array} changes of the pool, newest first
 * @param {string} to the new primary; empty: the best candidate
 * @returns {{refused: boolean, sentences: string[]}}
 */
export function switchover(explanation, instances, changes, to) {
  const pool = explanation.pool;
  const successor = to || explanation.handoverTo;
  const target = instances.find((each) => each.instanceId === successor);
  if (pool.state === 'POOL_STATE_DELETED') {
    return refused(`${pool.name} was deleted, and no lease is granted under this name yet.`);
  }
  if (to && target && ineligibleReason(target)) {
    return refused(`${to} ${ineligibleReason(target)}.`);
  }
  if (!pool.primary) {
    return refused(`${pool.name} has no primary to hand over from.`);
  }
  if (!successor) {
    return refused('No other instance can take over.');
  }
  return { refused: false, sentences: handover(pool, successor, target, changes) };
}

const refused = (why) => ({ refused: true, sentences: [`The cluster would reject it: ${why}`] });

function handover(pool, successor, target, changes) {
  const primary = pool.primary.instanceId;
  const all = [];
  if (pool.state === 'POOL_STATE_DRAINING') {
    const whom = pool.target ? `, for ${pool.target}` : '';
    all.push(
      `A handover is running already: ${primary} was asked to stop${whom}. ` +
        `It would continue, and ${successor} would take over.`,
    );
  } else {
    all.push(`${primary} would be asked to stop; then ${successor} would take over.`);
    const timeout = exact(Number(pool.settings.drainTimeoutMs));
    all.push(`If ${primary} didn't stop within ${timeout}, it would stay primary.`);
  }
  all.push(expectedGap(successor, changes));
  if (target && !target.fresh) {
    all.push(`${successor} is overdue with its check-in. If it has failed, ${primary} would stay primary.`);
  }
  if (pool.paused) {
    all.push('The pool is paused, which does not stop a switchover.');
  }
  return all;
}

function expectedGap(successor, changes) {
  const last = changes.find((each) => kindOf(each) === 'GRANTED' && each.cause === 'CHANGE_CAUSE_SWITCHOVER');
  const measured = last ? ` At the last switchover that took ${exact(Number(last.vacantForMs))}.` : '';
  return `Between that stop and the next check-in of ${successor}, the pool has no primary.${measured}`;
}

/** Preview of a pause. */
export function pause(pool) {
  return [
    `Automatic failover of ${pool.name} would be paused.`,
    pool.primary
      ? `${pool.primary.instanceId} would stay primary. If its lease ended, no other instance would take over.`
      : 'It has no primary, and only the last primary could take the lease again.',
    'Switchovers and failovers that an operator requests would still work.',
  ];
}

/** Preview of the end of a pause. */
export function resume(pool) {
  return [
    `Automatic failover of ${pool.name} would be resumed.`,
    pool.primary
      ? `${pool.primary.instanceId} is primary.`
      : 'It has no primary, and would get one as soon as an instance can take over.',
  ];
}

/** Preview of a cordon. */
export function cordon(pool, instance) {
  const all = [`${instance.instanceId} could no longer become primary.`];
  if (!pool.primary || pool.primary.instanceId !== instance.instanceId) {
    all.push(pool.primary ? `${pool.primary.instanceId} stays primary.` : 'There is no primary.');
    return all;
  }
  const left = roughAtMost(Number(pool.leaseRemainingMs));
  all.push(
    `It is the primary: it would be asked to stop, and its lease would no longer be renewed and end within ${left}.`,
  );
  if (pool.paused) {
    all.push('The pool is paused, so no other instance would take over.');
  } else if (pool.nextInLine.length === 0) {
    all.push('No other instance could take over.');
  } else {
    all.push(`Then ${pool.nextInLine[0]} would take over.`);
  }
  all.push('For an orderly handover, switch over first.');
  return all;
}

/** Preview of the end of a cordon. */
export function uncordon(instance) {
  return [`${instance.instanceId} could become primary again, unless it reports that it must not.`];
}

/** Preview of the end of a handover. */
export function callOff(pool) {
  return [
    pool.primary
      ? `${pool.primary.instanceId} would stay primary of ${pool.name}.`
      : 'There would be no handover to cancel.',
  ];
}
