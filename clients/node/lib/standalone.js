// The mode without a cluster.
'use strict';

/**
 * Returns a replacement of `send` that grants the lease whenever the instance is electable. Epochs begin at 1.
 *
 * @param {string} instanceId
 * @returns {(request: { body: Record<string, unknown> }) => Promise<[number, string, string]>}
 */
function standaloneNode(instanceId) {
  let epoch = 0;
  return async ({ body }) => {
    const { seq, holdingEpoch = '0', release = false, electable = true } = body;
    const holds = holdingEpoch !== '0' && !release;
    let [role, reason] = electable ? ['STANDBY', 'YIELDED'] : ['UNELECTABLE', 'REPORTED_UNELECTABLE'];
    let lease = {};
    if (holds || (electable && !release)) {
      if (!holds) epoch++;
      [role, reason] = ['PRIMARY', holds ? 'RENEWED' : 'GRANTED'];
      lease = { epoch, leaseValidMs: 86_400_000, primary: { ...body, instanceId, epoch } };
    }
    const response = { seq, nonce: 0, epoch: 0, leaseValidMs: 0, nextCheckInMs: 30_000, ...lease };
    return [200, '', JSON.stringify({ ...response, role: `ROLE_${role}`, reason: `ROLE_REASON_${reason}` })];
  };
}

module.exports = { standaloneNode };
