// Real processes and threads that check in at a Unix socket, and are killed or frozen.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { json } from 'node:stream/consumers';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { Member } from 'coordinator-client';

/** @import { TestContext } from 'node:test' */

const linux = { skip: process.platform !== 'linux' && 'needs /proc', timeout: 60_000 };
const PROGRAM = `
  const { Member } = require(${JSON.stringify(fileURLToPath(new URL('../index.cjs', import.meta.url)))});
  const cluster = require('node:cluster');
  if (process.argv[2] === 'cluster' && cluster.isPrimary) {
    cluster.fork().on('exit', () => cluster.fork());
  } else {
    const options = { nodes: 'unix://' + __dirname + '/http.sock', stateDir: __dirname, endsWithProcess: true };
    new Member('p', 'a', options).run();
  }`;

/**
 * Starts an agent that receives check-ins and never responds.
 *
 * @param {TestContext} t
 */
async function setUp(t) {
  const root = mkdtempSync(`${tmpdir()}/node-`), program = `${root}/program.cjs`;
  writeFileSync(program, PROGRAM);
  const agent = createServer((request) => json(request).then((body) => agent.emit('checkIn', body), () => {}));
  await once(agent.listen(`${root}/http.sock`), 'listening');
  /** @type {(() => unknown)[]} */
  const stops = [];
  t.after(async () => {
    await Promise.all(stops.map((stop) => stop()));
    agent.close();
    agent.closeAllConnections();
    rmSync(root, { recursive: true });
  });
  return {
    nextCheckIn: async () => (await once(agent, 'checkIn'))[0],
    assertRefused: () => assert.rejects(new Member('p', 'a', { nodes: `unix:${root}/http.sock`, stateDir: root }).run(), /another process/),
    startProcess(mode = 'alone') {
      const child = spawn(process.execPath, [program, mode], { stdio: 'ignore' });
      stops.push(() => child.kill('SIGKILL')); // a worker of a cluster then ends too
      return child;
    },
    startThread() {
      const thread = new Worker(program, { stderr: true });
      stops.push(() => thread.terminate());
      return thread;
    },
  };
}

test('a frozen process is superseded only after its death', linux, async (t) => {
  const { nextCheckIn, assertRefused, startProcess } = await setUp(t);
  const child = startProcess(), first = await nextCheckIn();
  const startTicks = readFileSync(`/proc/${child.pid}/stat`, 'latin1').split(') ')[1].split(' ')[19];
  const firstMountId = Number(readFileSync(`/proc/${child.pid}/mountinfo`, 'latin1').split(' ')[0]);
  assert.deepEqual(first.endsWithProcess, { pid: child.pid, startTicks, firstMountId });
  child.kill('SIGSTOP');
  await assertRefused();
  child.kill('SIGKILL');
  await once(child, 'exit');
  startProcess();
  assert.deepEqual((await nextCheckIn()).supersedes, [first.incarnation]);
});

test('a killed worker of a cluster is superseded while the process that forked it lives', linux, async (t) => {
  const { nextCheckIn, startProcess } = await setUp(t);
  const parent = startProcess('cluster'), first = await nextCheckIn();
  assert.notEqual(first.endsWithProcess.pid, parent.pid);
  process.kill(first.endsWithProcess.pid, 'SIGKILL');
  assert.deepEqual((await nextCheckIn()).supersedes, [first.incarnation]);
});

test('a worker thread is superseded only after its end', linux, async (t) => {
  const { nextCheckIn, assertRefused, startThread } = await setUp(t);
  const thread = startThread(), first = await nextCheckIn();
  await assertRefused();
  await thread.terminate();
  startThread();
  assert.deepEqual((await nextCheckIn()).supersedes, [first.incarnation]);
});
