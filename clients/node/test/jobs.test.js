// Scheduled jobs of a whole member: without a cluster, with a scripted node, and with the node at TEST_NODE_URL.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import test from 'node:test';
import { aborted, DUE, memberOf, scripted, standalone, until } from './support.js';

/** @import { JobRun } from 'coordinator-client' */

const nodes = process.env.TEST_NODE_URL;
const cluster = { skip: !nodes && 'needs a node' };

/**
 * @param {string} pool
 * @param {string} verb
 */
async function operate(pool, verb) {
  const response = await fetch(`${nodes}/v1/pools/${pool}${verb}`, { method: 'POST' });
  assert(response.ok, await response.text());
}

test('an invalid job fails at the call', (t) => {
  const { member } = standalone(t), job = () => {};
  const schedule = /** @type {(...values: unknown[]) => void} */ (member.schedule.bind(member));
  member.schedule('taken', Temporal.Duration.from({ hours: 1 }), job);
  for (const [field, ...values] of /** @type {[RegExp, ...unknown[]][]} */ ([
    [/name of a job must be 1 to 64/, 'a/b', 1_000, job],
    [/unique/, 'taken', 1_000, job],
    [/delay of a/, 'a', 60, job],
    [/delay of a/, 'a', 1_500, job],
    [/delay of a/, 'a', Temporal.Duration.from({ days: 366 }), job],
    [/delay of a/, 'a', null, job],
    [/cron line of a/, 'a', '', job],
    [/job a must be a function/, 'a', 1_000, {}],
    [/no generator/, 'a', 1_000, function* () {}],
    [/catchUpMs of a/, 'a', 1_000, job, { catchUpMs: 0 }],
    [/timeLimitMs of a/, 'a', 1_000, job, { timeLimitMs: -1 }],
    [/repeatInterrupted of a/, 'a', 1_000, job, { repeatInterrupted: 'false' }],
    [/was 'timeLimit'/, 'a', 1_000, job, { timeLimit: 5 }],
  ])) {
    assert.throws(() => schedule(...values), { name: 'TypeError', message: field });
  }
  for (let number = 1; number < 1_000; number++) member.schedule(`job-${number}`, 1_000, job);
  assert.throws(() => member.schedule('more', 1_000, job), /at most 1000/);
  void member.leave();
  assert.throws(() => member.schedule('late', 1_000, job), /has left/);
});

test('a standalone instance runs the jobs with a delay, and warns of the others', async (t) => {
  const { member, log } = standalone(t);
  /** @type {number[]} */
  const dueTimes = [];
  member.schedule('nightly', '* * * * * *', () => dueTimes.push(0));
  void member.run();
  await member.waitForRole();
  member.schedule('poll', 1_000, ({ due }) => dueTimes.push(due.getTime()));
  await until(() => dueTimes.length === 2);
  assert(dueTimes[0] > 0 && dueTimes[1] - dueTimes[0] >= 1_000, `${dueTimes}`);
  assert.equal(log().match(/job nightly doesn't run.*coordinator-server dev/g)?.length, 1);
});

test('a job that throws is logged with its stack, and the cluster learns only the type', async (t) => {
  const { member, node, log } = await scripted(t);
  member.schedule('send', 1_000, function sendInvoices() {
    throw new RangeError('no access with Tr0ub4dor');
  });
  void member.run();
  await until(() => node.endedRuns.length && /Tr0ub4dor\n\s+at .*sendInvoices/.test(log()));
  const [run] = node.endedRuns;
  assert.deepEqual({ ...run, durationMs: 0 }, { due: DUE, durationMs: 0, incident: 'JOB_INCIDENT_KIND_FAILED', errorType: 'RangeError' });
  assert.equal(member.status.role, 'PRIMARY');
});

test('a job can await leave(), which does not abort it, and can still write', async (t) => {
  const { member, node } = await scripted(t);
  /** @type {unknown[]} */
  let seen = [];
  member.schedule('send', 1_000, async ({ due, epoch, signal, writeCheckpoints }) => {
    await member.leave();
    await writeCheckpoints({ offset: '7' });
    seen = [due, epoch, signal.aborted, node.hasLeft];
  });
  await member.run();
  assert.deepEqual([seen, node.endedRuns.length, node.hasLeft], [[new Date(DUE), 7, false, false], 1, true]);
});

test('the time limit aborts the signal', async (t) => {
  const { member } = await scripted(t);
  const { promise, resolve } = Promise.withResolvers();
  member.schedule('send', 1_000, ({ signal }) => aborted(signal).then(() => resolve(signal.reason.stopReason)), { timeLimitMs: 300 });
  void member.run();
  assert.equal(await promise, 'TIMED_OUT');
});

test('an invalid cron line ends run() with the message of the node, also after the instance has joined', cluster, async (t) => {
  for (const hasJoined of [false, true]) {
    const { member } = memberOf(t, `node-${randomUUID()}`, { nodes });
    const run = member.run();
    if (hasJoined) await member.waitForRole();
    member.schedule('nightly', '0 25 * * * UTC', () => {});
    await assert.rejects(run, { name: 'RejectedError', message: /nightly.*25/ });
  }
});

test('a switchover waits for a run, which the next primary does not repeat', cluster, async (t) => {
  const pool = `node-${randomUUID()}`, [first, second] = [1, 2].map(() => memberOf(t, pool, { nodes }).member);
  const end = Promise.withResolvers();
  /** @type {JobRun[]} */
  const runs = [];
  let ticks = 0;
  for (const member of [first, second]) {
    member.schedule('long', 3_600_000, (run) => runs.push(run) && end.promise);
    member.schedule('tick', '* * * * * *', () => (ticks += member === second ? 1 : 0));
    void member.run();
    await member.waitForRole();
  }
  await until(() => runs.length);
  await operate(pool, ':switchOver');
  await until(() => first.status.role === 'DRAINING');
  assert.deepEqual([runs[0].signal.aborted, ticks], [false, 0]);
  end.resolve(0);
  await until(() => ticks);
  assert.equal(runs.length, 1);
});
