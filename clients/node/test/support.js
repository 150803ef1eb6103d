// What several tests need.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { format } from 'node:util';
import { Member } from 'coordinator-client';

/** @import { TestContext } from 'node:test' */
/** @import { PlanJobs } from '../lib/job-runs.js' */

export const DUE = '2027-03-01T02:00:00Z';

/** @param {() => unknown} condition */
export async function until(condition) {
  for (const ends = performance.now() + 30_000; !(await condition()); await sleep(10)) {
    assert(performance.now() < ends, `not in time: ${condition}`);
  }
}

/** @param {AbortSignal} signal */
export async function aborted(signal) {
  if (!signal.aborted) await once(signal, 'abort');
}

/**
 * Returns a member that leaves at the end of the test, and its log.
 *
 * @param {TestContext} t
 * @param {string} pool
 * @param {import('coordinator-client').MemberOptions} options
 */
export function memberOf(t, pool, options) {
  let text = '';
  const write = (/** @type {unknown[]} */ ...line) => (text += `${format(...line)}\n`);
  const member = new Member(pool, { logger: { info: write, warn: write }, ...options });
  t.after(() => member.leave());
  return { member, log: () => text };
}

/** @param {TestContext} t */
export function standalone(t) {
  return memberOf(t, 'billing', { standalone: true });
}

/**
 * Starts a node that gives epoch 7 to everyone, and starts each job once.
 *
 * @param {TestContext} t
 */
export async function startNode(t) {
  const node = { url: '', role: 'ROLE_PRIMARY', hasLeft: false, endedRuns: /** @type {object[]} */ ([]) };
  const server = createServer(async (request, response) => {
    const { seq, planJobs } = /** @type {{ seq?: string, planJobs?: PlanJobs }} */ (await json(request).catch(() => ({})));
    node.hasLeft ||= Boolean(request.url?.endsWith(':leave'));
    const jobs = planJobs?.jobs.map(({ job: { name }, lastRun }) => {
      if (lastRun) node.endedRuns.push(lastRun);
      return lastRun ? { name } : { name, start: DUE };
    });
    response.end(JSON.stringify({
      role: node.role, reason: '', seq, epoch: '7', nonce: '0', leaseValidMs: '100000', nextCheckInMs: '300',
      checkpoints: {}, checkpointWrite: { outcome: 'CHECKPOINT_OUTCOME_CONFIRMED' }, jobPlan: { jobs },
    }));
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  t.signal.addEventListener('abort', () => server.close().closeAllConnections()); // after the members have left
  node.url = `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`;
  return node;
}

/** @param {TestContext} t */
export async function scripted(t) {
  const node = await startNode(t);
  return { node, ...memberOf(t, 'billing', { nodes: node.url }) };
}
