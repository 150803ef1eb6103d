// How work ends, and what an instance reports about it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Member } from 'coordinator-client';
import { EventLoopWatch } from '../lib/event-loop.js';
import { aborted, scripted, standalone, until } from './support.js';

test('the reported text of an error names its cause', async (t) => {
  const { member } = standalone(t);
  const reported = (/** @type {unknown} */ error) => {
    member.unelectable(/** @type {string} */ (error));
    return member.status.unelectableReason;
  };
  const refused = new AggregateError([new Error('connect ECONNREFUSED')]), circular = new Error('again');
  circular.cause = circular;
  assert.equal(
    reported(new TypeError('fetch failed', { cause: refused })),
    'TypeError: fetch failed: AggregateError: Error: connect ECONNREFUSED');
  assert.equal(reported({ code: '57P01', message: 'the database shuts down' }), 'the database shuts down');
  assert.equal(reported(circular), 'Error: again');
  assert.equal(reported(Object.create(null)), 'unprintable object');
});

test('a generator is refused as work, because its body would never run', async (t) => {
  const generator = /** @type {() => never} */ (async function* () {});
  await assert.rejects(standalone(t).member.run(generator), /no generator/);
});

test('labels in a Map are not dropped', async (t) => {
  const { member } = standalone(t);
  member.update({ labels: /** @type {never} */ (new Map([['zone', 'a']])) });
  void member.run();
  await member.waitForRole();
  assert.deepEqual(member.primary?.labels, { zone: 'a' });
});

test('the wait for the role needs a member that runs', async (t) => {
  await assert.rejects(standalone(t).member.waitForRole(), /call run\(\)/);
});

test('`await using` leaves the pool', async (t) => {
  const { member, node } = await scripted(t);
  {
    await using joined = member;
    void joined.run();
    assert(await joined.waitForRole());
  }
  assert(node.hasLeft);
});

for (const [name, error, leaves] of /** @type {[string, Error, boolean][]} */ ([
  ['an abort releases the lease', new DOMException('stop', 'AbortError'), true],
  ['a wrapped abort releases the lease', new Error('no rows', { cause: new DOMException('stop', 'AbortError') }), true],
  ['another error releases nothing', new RangeError('the rollback has failed'), false],
])) {
  test(`work that stops with ${name}`, async (t) => {
    const { member, node, log } = await scripted(t);
    await member.run(async ({ signal }) => {
      void member.leave();
      await aborted(signal);
      throw error;
    });
    assert.deepEqual([node.hasLeft, /expire, because the work/.test(log())], [leaves, !leaves]);
  });
}

test('work that outlasts a cancelled move begins again in its epoch, with a new signal', async (t) => {
  const { member, node } = await scripted(t);
  /** @type {import('coordinator-client').Lease[]} */
  const leases = [];
  void member.run(async (lease) => {
    if (leases.push(lease) === 2) return aborted(lease.signal);
    node.role = 'ROLE_DRAINING';
    await aborted(lease.signal);
    node.role = 'ROLE_PRIMARY';
    return lease.writeCheckpoints({ offset: '1' }); // its response shows the role
  });
  await until(() => leases.length === 2);
  assert.deepEqual(leases.map((lease) => [lease.epoch, lease.stopReason()]), [[7, 'STEP_DOWN'], [7, null]]);
});

test('leave() waits for the work, but not in it', async (t) => {
  const { member } = standalone(t);
  /** @type {string[]} */
  const events = [];
  const run = member.run(async (lease) => {
    events.push('began');
    await until(() => lease.mustStop());
    events.push(await Promise.race([member.leave().then(() => 'did not wait'), sleep(0, 'waited')]));
  });
  await until(() => events.length);
  await member.leave();
  assert.deepEqual(events, ['began', 'did not wait']);
  await run;
});

test('a progress deadline needs work', async () => {
  await assert.rejects(new Member('p', 'a', { standalone: true, progressDeadlineMs: 1 }).run(), /without work/);
});

test('a block of the event loop explains only what it has delayed', () => {
  let now = 0;
  const watch = new EventLoopWatch(() => now);
  now = 300;
  assert.equal(watch.blockSince(0), '');
  now = 4_300;
  assert.match(watch.blockSince(2_000), /event loop was blocked.* 4\.0 s/);
  assert.equal(watch.blockSince(4_300), '');
});
