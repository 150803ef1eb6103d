// The cases of clients/conformance/guarded-jobs.txt, and a repeated signal for the example.
import assert from 'node:assert/strict';
import { AsyncResource } from 'node:async_hooks';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { Member, SKIPPED } from 'coordinator-client';

const logger = { info() {}, warn() {} };

/**
 * Starts a node that responds only to the first check-in and to a leave.
 *
 * @param {import('node:test').TestContext} t
 * @param {string | undefined} role without one, it responds to no check-in
 * @param {() => unknown} onLeave
 * @returns {Promise<string>} its URL
 */
async function startNode(t, role, onLeave = () => {}) {
  const server = createServer(async (request, response) => {
    const { seq } = /** @type {{ seq?: string }} */ (await json(request).catch(() => ({})));
    if (request.url?.endsWith(':leave')) {
      onLeave();
      response.end('{}');
    } else if (role && seq === '1') {
      response.end(JSON.stringify({ role, reason: '', seq, epoch: '7', nonce: '0', leaseValidMs: '100000', nextCheckInMs: '30000' }));
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`;
}

const cases = readFileSync(new URL('../../conformance/guarded-jobs.txt', import.meta.url), 'utf8');
for (const line of cases.trim().split('\n').slice(1)) {
  const [name, text] = line.split(': '), [first, ...steps] = text.split(' ');
  test(name, { timeout: 60_000 }, async (t) => {
    const nodes = await startNode(t, { grant: 'ROLE_PRIMARY', deny: 'ROLE_STANDBY' }[first]);
    let skipped = 0;
    const now = performance.now.bind(performance);
    t.mock.method(performance, 'now', () => now() + skipped);
    const member = new Member('billing', 'a', { nodes, logger }), elsewhere = new AsyncResource('scheduler');
    const job = member.primaryOnly(() => true);
    /** @type {Record<string, () => unknown>} */
    const actions = {
      'begin': async () => assert.equal(await member.primaryOnly(perform)(), undefined),
      'runs': async () => assert.equal(await job(), true),
      'skipped': async () => assert.equal(await job(), SKIPPED),
      'skipped-elsewhere': () => elsewhere.runInAsyncScope(actions.skipped),
      'role': async () => assert.equal(await member.waitForRole(), true),
      'no-role': async () => assert.equal(await member.waitForRole(), false),
      'handover': () => member.unelectable('disk full'),
      'close': () => member.leave(),
      'expire': () => (skipped += 200_000),
    };
    async function perform() {
      for (let step = steps.shift(); step && step !== 'end'; step = steps.shift()) await actions[step]();
    }
    member.run();
    if (first === 'silence') skipped += 10_000;
    await perform().finally(() => member.leave());
  });
}

test('a callback of a job that has ended is part of no job', async (t) => {
  const member = new Member('billing', 'a', { standalone: true, logger });
  t.after(() => member.leave());
  member.run();
  const callback = await member.primaryOnly(() => AsyncResource.bind(member.primaryOnly(() => true)))();
  assert(typeof callback === 'function');
  member.unelectable('disk full');
  assert.equal(await callback(), SKIPPED);
});

test('the wait for the role needs a member that runs', async () => {
  await assert.rejects(new Member('billing', 'a', { standalone: true, logger }).waitForRole(), /call run\(\)/);
});

test('the example survives a second signal while it leaves', { timeout: 60_000 }, async (t) => {
  const url = await startNode(t, 'ROLE_PRIMARY', () => example.kill());
  const file = fileURLToPath(new URL('../../examples/member.mjs', import.meta.url));
  const example = spawn(process.execPath, [file, 'billing', 'a'], { env: { COORDINATOR_URLS: url } });
  t.after(() => example.kill('SIGKILL'));
  await once(example.stdout, 'data');
  example.kill();
  assert.deepEqual(await once(example, 'exit'), [0, null]);
});
