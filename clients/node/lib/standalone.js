// The mode without a cluster.
'use strict';

const { changed } = require('./checkpoints.js');

/** @import { CheckpointError, Write } from './checkpoints.js' */
/** @import { JobPlan, PlanJobs } from './job-runs.js' */

/**
 * Returns a replacement of `send` that grants the lease whenever the instance is electable.
 *
 * Epochs begin at the wall clock in microseconds, so that a fence in a developer's database accepts them.
 *
 * @param {string} instanceId
 * @returns {(request: { body: Record<string, unknown> }) => Promise<[number, string, string]>}
 */
function standaloneNode(instanceId) {
  const plan = delayPlanner();
  let epoch = Date.now() * 1000;
  /** @type {Record<string, string>} */
  let values = {};
  /** @type {(changes: Record<string, string>) => { outcome: string, message?: string }} */
  const write = (changes) => {
    try {
      values = changed(values, changes);
      return { outcome: 'CHECKPOINT_OUTCOME_CONFIRMED' };
    } catch (error) {
      const { reason, detail } = /** @type {InstanceType<typeof CheckpointError>} */ (error);
      return { outcome: `CHECKPOINT_OUTCOME_${reason}`, message: detail };
    }
  };
  return async ({ body }) => {
    await new Promise(setImmediate); // work that writes in a loop must not keep timers and signals from running
    const { seq, holdingEpoch = '0', release = false, electable = true } = body;
    const holds = holdingEpoch !== '0' && !release;
    let [role, reason] = electable ? ['STANDBY', 'YIELDED'] : ['UNELECTABLE', 'REPORTED_UNELECTABLE'];
    let lease = {};
    if (holds || (electable && !release)) {
      if (!holds) epoch++;
      [role, reason] = ['PRIMARY', holds ? 'RENEWED' : 'GRANTED'];
      const checkpointWrite = body.checkpointWrite && write(/** @type {Write} */ (body.checkpointWrite).values);
      const jobPlan = body.planJobs && plan(/** @type {PlanJobs} */ (body.planJobs));
      const primary = { instanceId, epoch, address: body.address, labels: body.labels };
      lease = { epoch, leaseValidMs: 86_400_000, primary, checkpointWrite, checkpoints: { values }, jobPlan };
    }
    const response = { seq, nonce: 0, epoch: 0, leaseValidMs: 0, nextCheckInMs: 30_000, ...lease };
    return [200, '', JSON.stringify({ ...response, role: `ROLE_${role}`, reason: `ROLE_REASON_${reason}` })];
  };
}

/** @returns {(question: PlanJobs) => JobPlan} a planner of the jobs with a delay. The others are never due */
function delayPlanner() {
  /** @type {Map<string, number | 'running'>} */
  const nextTimes = new Map();
  return ({ now, jobs }) => ({
    jobs: jobs.map(({ job: { name, delayMs }, startNone }) => {
      if (!delayMs) return { name };
      const time = Date.parse(now), known = nextTimes.get(name) ?? time;
      const next = known === 'running' ? time + delayMs : Math.min(known, time + delayMs); // the clock may be set back
      const starts = next <= time && !startNone;
      nextTimes.set(name, starts ? 'running' : next);
      return { name, [starts ? 'start' : 'next']: new Date(next).toISOString() };
    }),
  });
}

module.exports = { standaloneNode };
