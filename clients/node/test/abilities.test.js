// What an application can report and ask: without a cluster, and with the node at TEST_NODE_URL.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { CheckpointError, Member, RejectedError, SupersededError } from 'coordinator-client';
import { leaseClock } from '../lib/clock.js';
import { defaultInstance } from '../lib/limits.js';
import { until } from './support.js';

/** @import { Lease, MemberOptions, Primary } from 'coordinator-client' */
/** @import { TestContext } from 'node:test' */

const nodes = process.env.TEST_NODE_URL;
const cluster = { skip: !nodes && 'needs a node' };

/** @param {Lease} lease */
const idle = ({ signal }) => sleep(120_000, undefined, { signal });

/**
 * Runs a member until the test ends.
 *
 * @param {TestContext} t
 * @param {string} pool
 * @param {string} instance
 * @param {MemberOptions} options
 * @param {(lease: Lease) => Promise<unknown>} work
 */
function start(t, pool, instance, options, work = idle) {
  /** @type {unknown[]} */
  const lines = [];
  const write = (/** @type {unknown} */ line) => lines.push(line);
  const member = new Member(pool, instance, { nodes, logger: { info: write, warn: write }, ...options });
  const run = member.run(work, { retry: true });
  t.after(() => {
    member.leave();
    return run;
  });
  return { member, logs: (/** @type {string} */ text) => until(() => lines.join('\n').includes(text)) };
}

test('require and import give the same classes', () => {
  const classes = { CheckpointError, Member, RejectedError, SupersededError };
  assert.deepEqual(createRequire(import.meta.url)('coordinator-client'), classes);
});

test('a standalone instance hands its checkpoints to its next epoch', async () => {
  const member = new Member('billing', 'a', { standalone: true, logger: { info() {}, warn() {} } });
  /** @type {Lease | undefined} */
  let first;
  await member.run(async (lease) => {
    if (first) {
      assert.deepEqual(lease.checkpoints, { values: { offset: '2' }, mayBeOld: false });
      await assert.rejects(first.writeCheckpoints({ offset: 'late' }), { reason: 'NOT_PRIMARY' });
      member.leave();
      await lease.writeCheckpoints({ offset: '3' });
      return;
    }
    first = lease;
    await lease.writeCheckpoints({ offset: '1', big: 'é'.repeat(2000) });
    await assert.rejects(lease.writeCheckpoints({ more: 'x'.repeat(100) }), { reason: 'TOO_LARGE', message: /4096.*4114/ });
    for (const values of [{ 'a b': '1' }, { a: 1 }, { a: undefined }, { a: '\ud800' }, new Map([['a', '1']])]) {
      await assert.rejects(lease.writeCheckpoints(/** @type {never} */ (values)), { name: 'CheckpointError', reason: 'INVALID' });
    }
    void lease.writeCheckpoints({ offset: '2', big: null }); // goes out before the release
  });
});

test('an invalid lease or spread fails at once', () => {
  assert.throws(() => new Member('billing', 'a', { leaseTtlMs: 20 }), /leaseTtlMs must be from 1000 to 10800000, was '20'/);
  assert.throws(() => new Member('billing', 'a', { spread: true }).update({ priority: 1000 }), /-999 to 999/);
});

test('a standalone instance is primary whenever it is electable', async (t) => {
  const micros = Date.now() * 1000;
  const { member, logs } = start(t, 'billing', 'a', { standalone: true, address: 'here' });
  await until(() => member.status.role === 'PRIMARY');
  const epoch = Number(member.primary?.epoch);
  assert(epoch > micros && epoch <= Date.now() * 1000 + 1, 'epochs begin at the wall clock');
  assert.deepEqual(member.primary, { instance: 'a', epoch, address: 'here', labels: {} });
  member.unelectable(`disk\nfull${'!'.repeat(300)}`);
  await until(() => member.status.role === 'UNELECTABLE');
  assert.equal(member.status.unelectableReason, `disk full${'!'.repeat(247)}`);
  member.electable();
  await until(() => member.primary?.epoch === epoch + 1);
  await logs('there is no cluster');
});

test('failed work is logged, and runs again after a rest', async (t) => {
  /** @type {number[]} */
  const begins = [];
  const { logs } = start(t, 'billing', 'a', { standalone: true }, async () => {
    begins.push(performance.now());
    throw new Error('no database');
  });
  await until(() => begins.length >= 2);
  assert(begins[1] - begins[0] >= 900);
  await logs('Error: no database');
});

test('values that no node accepts fail at once', () => {
  for (const [pool, instance] of [['my shop', 'a'], ['shop/', 'a'], ['shop', 'a\n'], ['shop', 'a'.repeat(129)]]) {
    assert.throws(() => new Member(pool, instance), /^TypeError: (pool|instance) must be 1 to/);
  }
  /** @type {object[]} */
  const invalid = [
    { address: 'a'.repeat(257) }, { priority: 1_000_001 }, { priority: 'high' }, { labels: { 'a zone': 'a' } },
    { labels: { zone: 1 } }, { signedTokensFor: 'the ledger' }, { progressDeadlineMs: 0 }, { standalone: 'false' },
  ];
  for (const options of invalid) assert.throws(() => new Member('shop', 'a', options), /^TypeError: .* must be /);
});

test('the instance id is optional, except with a state directory', async () => {
  assert.match(defaultInstance('web 1.example'), /^web-1\.example--[0-9a-f]{6}$/);
  assert.equal(defaultInstance('x'.repeat(200)).length, 128);
  assert.throws(() => new Member('shop', { stateDir: 'state' }), /with stateDir, a member needs an instance id/);
  assert.throws(() => new Member('shop', ''), /instance must be 1 to/);
  await using member = new Member('shop', { standalone: true, logger: { info() {}, warn() {} } });
  void member.run();
  await member.waitForRole();
  assert.match(String(member.primary?.instance), /.--[0-9a-f]{6}$/);
});

test('a pause between two readings of the clocks counts once', () => {
  let now = 0, pause = 0;
  const clock = leaseClock(() => now, () => (now += pause));
  pause = 5_000;
  clock();
  pause = 0;
  assert.equal(clock(), 5_000);
});

test('the log reaches a process manager that has replaced process.stderr.write', () => {
  const program = `
    process.stderr.write = (text) => process.stdout.write(text);
    const member = new (require('./index.cjs').Member)('shop', 'a', { standalone: true });
    member.run(async () => member.leave());`;
  const output = execFileSync(process.execPath, ['-e', program], { cwd: new URL('..', import.meta.url), timeout: 30_000 });
  assert.match(String(output), /PRIMARY \(GRANTED\)[^]*the work of epoch \d+ has stopped/);
});

test('a standby follows the primary, and replaces an unelectable one', cluster, async (t) => {
  const pool = `node-${randomUUID()}`;
  /** @type {Lease | undefined} */
  let lease;
  const options = { labels: { zone: 'x' }, signedTokensFor: 'ledger' };
  const { member: first } = start(t, pool, 'a', options, (granted) => idle(lease = granted));
  await until(() => lease?.signedToken()?.split('.').length === 3);
  const { member: second } = start(t, pool, 'b', { address: 'b:80' });
  /** @type {(Primary | null)[]} */
  const seen = [];
  second.onPrimaryChange((primary) => seen.push(primary));
  await until(() => seen[0]?.instance === 'a');
  first.update({ address: 'moved:80', priority: 3 });
  await until(() => first.primary?.address === 'moved:80' && first.primary.labels.zone === 'x');

  first.unelectable(`disk\0 full \ud83d !${'\u{1f4be}'.repeat(200)}`);
  await until(() => second.status.role === 'PRIMARY' && seen.at(-1)?.instance === 'b' && first.primary?.address === 'b:80');
  assert.deepEqual([first.status.role, first.status.failure, lease?.signedToken()], ['UNELECTABLE', null, undefined]);
  first.electable();
  await until(() => first.status.role === 'STANDBY');
});

test('work that hangs keeps the lease until it has ended', cluster, async (t) => {
  const pool = `node-${randomUUID()}`;
  let hangs = true;
  const first = start(t, pool, 'a', { progressDeadlineMs: 1_000 }, () => until(() => !hangs));
  await first.logs('DRAINING (REPORTED_UNELECTABLE)');
  const { member: second } = start(t, pool, 'b', {});
  await until(() => second.status.reason === 'ANOTHER_HOLDS');

  hangs = false;
  await until(() => second.status.role === 'PRIMARY' && first.member.status.role === 'STANDBY');
});
