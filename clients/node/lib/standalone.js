// The mode without a cluster.
'use strict';

const { changed } = require('./checkpoints.js');

/** @import { CheckpointError, Write } from './checkpoints.js' */

/**
 * Returns a replacement of `send` that grants the lease whenever the instance is electable. Epochs begin at 1.
 *
 * @param {string} instanceId
 * @returns {(request: { body: Record<string, unknown> }) => Promise<[number, string, string]>}
 */
function standaloneNode(instanceId) {
  let epoch = 0;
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
      const primary = { ...body, instanceId, epoch };
      lease = { epoch, leaseValidMs: 86_400_000, primary, checkpointWrite, checkpoints: { values } };
    }
    const response = { seq, nonce: 0, epoch: 0, leaseValidMs: 0, nextCheckInMs: 30_000, ...lease };
    return [200, '', JSON.stringify({ ...response, role: `ROLE_${role}`, reason: `ROLE_REASON_${reason}` })];
  };
}

module.exports = { standaloneNode };
