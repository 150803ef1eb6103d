/** The read that all pages share: the status of the cluster, and whether it has a quorum. */

/** @import {Cluster, ClusterNode, Status} from './types.js' */

import { ApiError, get } from './api.js';
import { listed } from './parts.js';

/**
 * A node reports its status without a quorum too, so a linearizable read must prove that there is one.
 *
 * @type {(consistency: string, signal: AbortSignal) => Promise<Cluster>}
 */
export async function readCluster(consistency, signal) {
  /** @type {Status} */
  const status = await get('cluster/status', {}, { signal });
  const proof = consistency === 'CONSISTENCY_STALE' ? null : get('policy', {}, { signal }).catch((failure) => explain(failure, status));
  const [activity] = await Promise.all([get('cluster/activity', {}, { signal }), proof]);
  return { status, activity };
}

/** @type {(failure: unknown, status: Status) => never} */
function explain(failure, status) {
  const isOtherError = failure instanceof ApiError && !['NO_LEADER', 'OUTCOME_UNKNOWN'].includes(failure.reason);
  throw isOtherError ? failure : new ApiError(503, 'NO_LEADER', `no quorum: ${whyNoQuorum(status)}`);
}

/**
 * Says which nodes to start.
 *
 * @param {Status} status
 */
export function whyNoQuorum(status) {
  const { silent, spare } = countVoters(status);
  return spare >= 0
    ? `${status.nodeId} gets no response from a leader`
    : `${silentNodes(status)}. Start or reconnect ${silent.length === -spare ? listed(silent) : `${-spare} of them`}`;
}

/**
 * "n2 and n3 do not respond"; empty if all do.
 *
 * @param {Status} status
 */
export function silentNodes(status) {
  const { silent } = countVoters(status);
  return silent.length === 0 ? '' : `${listed(silent)} ${silent.length === 1 ? 'does' : 'do'} not respond`;
}

/**
 * `spare` is how many more voters may fail. It is negative if so many are missing for a majority.
 *
 * @param {Status} status
 */
export function countVoters(status) {
  const voters = status.nodes.filter((node) => node.standing !== 'NODE_STANDING_JOINING');
  const silent = voters.filter((node) => !isReachable(node, status)).map((node) => node.nodeId);
  return { all: voters.length, silent, spare: voters.length - silent.length - (Math.floor(voters.length / 2) + 1) };
}

/**
 * Only the leader reports `withinReach`. Every node measures its links.
 *
 * @type {(node: ClusterNode, status: Status) => boolean}
 */
export const isReachable = ({ nodeId, withinReach }, status) =>
  nodeId === status.nodeId || (withinReach ?? status.links.some((link) => link.from === status.nodeId && link.to === nodeId && link.up));
