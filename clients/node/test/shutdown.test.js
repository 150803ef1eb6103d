// A program ends as it would without a member, and leaves its pool if that end is orderly.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { Member } from 'coordinator-client';
import { startNode, until } from './support.js';

const posix = { skip: process.platform === 'win32' && 'needs signals', timeout: 60_000 };
const JOIN = 'member.run().then(() => process.exit(9)); member.waitForRole().then(ready);';
const LONG_JOB = `
  member.schedule('long', 1000, async ({ signal }) => {
    ready();
    await require('node:events').once(process.stdin, 'data');
    console.log('aborted: ' + signal.aborted);
  });
  member.run();`;

/**
 * Starts a program, and waits until it has called `ready`.
 *
 * @param {import('node:test').TestContext} t
 * @param {string} code
 */
async function start(t, code) {
  const node = await startNode(t);
  const program = `
    const { Member } = require(${JSON.stringify(fileURLToPath(new URL('../index.cjs', import.meta.url)))});
    const member = new Member('billing', { nodes: '${node.url}', logger: console }), ready = () => console.log('ready');
    ${code}`;
  const child = spawn(process.execPath, ['-e', program]), ended = once(child, 'close');
  t.after(() => child.kill('SIGKILL'));
  let output = '';
  child.stdout.on('data', (part) => (output += part));
  const prints = (/** @type {string} */ text) => until(() => output.includes(text));
  await prints('ready');
  return { node, child, prints, end: async () => (await ended).find((part) => part !== null) };
}

const onTerm = (/** @type {string} */ code) => `${JOIN} process.once('SIGTERM', () => { ${code} });`;

for (const [name, code, signal, end, leaves] of /** @type {[string, string, NodeJS.Signals, unknown, boolean][]} */ ([
  ['TERM without a handler', JOIN, 'SIGTERM', 'SIGTERM', true],
  ['INT with a handler only for TERM', onTerm(''), 'SIGINT', 'SIGINT', true],
  ['a handler that leaves', onTerm('member.leave()'), 'SIGTERM', 9, true],
  ['a handler that exits', onTerm('process.exit()'), 'SIGTERM', 0, true],
  ['a handler that exits with an error', onTerm('process.exit(3)'), 'SIGTERM', 3, false],
  ['an uncaught error', onTerm('throw new Error()'), 'SIGTERM', 1, false],
  ['a handler that sends the signal again if it is the only one', `${JOIN}
    process.on('SIGTERM', function handler() {
      if (process.listenerCount('SIGTERM') === 1) process.off('SIGTERM', handler).kill(process.pid, 'SIGTERM');
    });`, 'SIGTERM', 'SIGTERM', true],
  ['an exit during the work', `process.on('SIGTERM', () => process.exit()); member.run(() => new Promise(ready));`, 'SIGTERM', 0, false],
  ['an exit during a job', `process.on('SIGTERM', () => process.exit()); ${LONG_JOB}`, 'SIGTERM', 0, false],
])) {
  test(`${name} ends with ${end}, and ${leaves ? 'leaves the pool' : 'releases nothing'}`, posix, async (t) => {
    const program = await start(t, code);
    program.child.kill(signal);
    assert.deepEqual([await program.end(), program.node.hasLeft], [end, leaves]);
  });
}

test('TERM waits for a job, also if the signal arrives twice', posix, async (t) => {
  const { node, child, prints, end } = await start(t, `${LONG_JOB}
    const timer = setInterval(() => {
      if (member.status.role !== 'DRAINING') return;
      clearInterval(timer);
      process.kill(process.pid, 'SIGTERM');
      setImmediate(() => console.log('repeated'));
    }, 1);`);
  child.kill();
  await prints('repeated');
  child.stdin.write('finish');
  await prints('aborted: false');
  assert.deepEqual([await end(), node.endedRuns.length, node.hasLeft], ['SIGTERM', 1, true]);
});

test('a later signal ends the process at once', posix, async (t) => {
  const { node, child, end } = await start(t, LONG_JOB);
  const timer = setInterval(() => child.kill('SIGINT'), 100);
  t.after(() => clearInterval(timer));
  assert.deepEqual([await end(), node.hasLeft], ['SIGINT', false]);
});

test('no handler stays after the last member has left', async () => {
  const counts = () => ['SIGTERM', 'SIGINT', 'exit', 'newListener', 'removeListener'].map((name) => process.listenerCount(name));
  const before = counts(), members = ['a', 'b'].map((pool) => new Member(pool, { standalone: true, logger: { info() {}, warn() {} } }));
  for (const member of members) void member.run();
  await members[0].leave();
  assert.equal(process.listenerCount('SIGTERM'), 1);
  await members[1].leave();
  assert.deepEqual(counts(), before);
});
