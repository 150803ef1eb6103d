// Functions that run only on the primary, and how work learns why it must stop.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Member, SKIPPED, STOPPED } from 'coordinator-client';
import { EventLoopWatch } from '../lib/event-loop.js';

/** @param {() => unknown} condition */
async function until(condition) {
  for (const ends = performance.now() + 30_000; !(await condition()); await sleep(10)) {
    assert(performance.now() < ends, `not in time: ${condition}`);
  }
}

/** @param {import('node:test').TestContext} t */
function standalone(t) {
  /** @type {unknown[]} */
  const lines = [];
  const write = (/** @type {unknown} */ line) => lines.push(line);
  const member = new Member('billing', 'a', { standalone: true, logger: { info: write, warn: write } });
  t.after(() => member.leave());
  const epoch = member.primaryOnly((lease) => lease.epoch);
  const start = () => {
    member.run();
    return until(async () => (await epoch()) === 1);
  };
  return { member, epoch, start, lines, logs: (/** @type {string} */ text) => until(() => lines.join('\n').includes(text)) };
}

test('a call runs only on the primary', async (t) => {
  const { member, epoch, start, logs } = standalone(t);
  assert.equal(await epoch(), SKIPPED);
  await logs('until run() is called');
  await start();
  const parse = member.primaryOnly((_, /** @type {string} */ text) => JSON.parse(text));
  assert.equal(await parse('7'), 7);
  await assert.rejects(parse('{'), SyntaxError);
  await logs('a job of epoch 1 has failed: SyntaxError');
  assert.equal(await epoch(), 1);
  member.unelectable(Object.create(null));
  assert.deepEqual([await epoch(), member.status.unelectableReason], [SKIPPED, 'unprintable object']);
});

test('a job may be a method', async (t) => {
  const { member, start } = standalone(t);
  await start();
  const invoices = {
    due: 7,
    send: member.primaryOnly(/** @this {{ due: number }} */ function () {
      return this.due;
    }),
  };
  assert.equal(await invoices.send(), 7);
});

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
});

test('a generator is refused as work, because its body would never run', async (t) => {
  const generator = /** @type {() => never} */ (async function* () {});
  await assert.rejects(standalone(t).member.run(generator), /no generator/);
});

test('labels in a Map are not dropped', async (t) => {
  const { member, start } = standalone(t);
  member.update({ labels: /** @type {never} */ (new Map([['zone', 'a']])) });
  await start();
  assert.deepEqual(member.primary?.labels, { zone: 'a' });
});

test('a shutdown waits for a call, and keeps its checkpoint', async (t) => {
  const { member, epoch, start, logs } = standalone(t);
  await start();
  let mayEnd = false, left = false;
  const call = member.primaryOnly(async (lease) => {
    await until(() => mayEnd);
    await lease.writeCheckpoints({ offset: '7' });
    assert.deepEqual([lease.signal.reason.name, lease.signal.reason.stopReason], ['AbortError', 'CLOSED']);
    lease.signal.throwIfAborted();
  })();
  const leaves = member.leave().then(() => (left = true));
  await until(() => member.status.role === 'DRAINING');
  assert.deepEqual([member.status.role, left, await epoch()], ['DRAINING', false, SKIPPED]);
  mayEnd = true;
  assert.equal(await call, STOPPED);
  await leaves;
  await logs('the work of epoch 1 has stopped');
  assert.equal(member.status.role, 'CLOSED');
});

test('a call can await leave()', async (t) => {
  const { member, start } = standalone(t);
  await start();
  await member.primaryOnly(() => member.leave())();
  await until(() => member.status.role === 'CLOSED');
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

test('mistakes with primaryOnly fail at once', async (t) => {
  const { member } = standalone(t);
  assert.throws(() => member.primaryOnly(/** @type {never} */ (undefined)), /the job must be a function/);
  assert.throws(() => member.primaryOnly(function* job() { yield; }), /no generator/);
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

test('a job that a handover aborts is logged, and one that finishes is not', async (t) => {
  const { member, start, logs, lines } = standalone(t);
  await start();
  const finishes = member.primaryOnly(async function sendMail({ signal }) {
    await until(() => signal.aborted);
  })();
  const aborted = member.primaryOnly(async function sendInvoices({ signal }) {
    await finishes;
    await sleep(30_000, undefined, { signal });
  })();
  member.unelectable('disk full');
  assert.equal(await aborted, STOPPED);
  await logs('a job of epoch 1 was cut off (UNELECTABLE), and no instance repeats that run: sendInvoices');
  assert(!lines.join('\n').includes('sendMail'));
});
