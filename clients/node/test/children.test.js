// The lease is held until the processes and threads of the work and the jobs have ended.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import test from 'node:test';
import { Worker } from 'node:worker_threads';
import { aborted, scripted, until } from './support.js';

const posix = { skip: process.platform === 'win32' && 'needs sh' };
const linux = { skip: process.platform !== 'linux' && 'needs /proc' };

/** @type {Record<string, () => Promise<{ name: string, end: () => unknown }>>} */
const children = {
  async thread() {
    const worker = new Worker('setTimeout(() => {}, 60_000)', { eval: true });
    return { name: `worker thread ${worker.threadId}`, end: () => worker.terminate() };
  },
  async process() {
    const child = spawn('sleep', ['60']);
    return { name: `process ${child.pid} (sleep)`, end: () => child.kill() };
  },
  async descendant() {
    const [output] = await once(spawn('sh', ['-c', 'setsid sleep 60 & echo $!']).stdout, 'data');
    return { name: `process ${Number(output)}`, end: () => process.kill(Number(output)) };
  },
};

test('what is left over holds the lease, and is logged', { ...posix, concurrency: true }, async (t) => {
  const cases = Object.keys(children).flatMap((kind) => ['work', 'job'].map((parent) => ({ kind, parent })));
  await Promise.all(cases.map(({ kind, parent }) => t.test(`${kind} of ${parent}`, kind === 'descendant' ? linux : {}, async (t) => {
    const { member, node, log } = await scripted(t);
    /** @type {PromiseWithResolvers<{ name: string, end: () => unknown }>} */
    const started = Promise.withResolvers();
    if (parent === 'job') member.schedule('export', 1_000, () => children[kind]().then(started.resolve));
    void member.run(async ({ signal }) => {
      if (parent === 'work') started.resolve(await children[kind]());
      await aborted(signal);
    });
    const { name, end } = await started.promise, left = member.leave();
    await until(() => log().includes(`waits for ${name}\n`) || node.hasLeft).finally(end);
    assert(!node.hasLeft);
    await left;
    assert(node.hasLeft);
  })));
});

test('what the application has started elsewhere, or has failed to start, holds nothing', posix, async (t) => {
  const { member, node } = await scripted(t);
  const start = async () => {
    for (const child of [await children.thread(), await children.process()]) t.after(child.end);
  };
  await start();
  const failed = Promise.withResolvers();
  void member.run(async ({ signal }) => {
    spawn('/no/such/program').on('error', failed.resolve);
    await aborted(signal);
  });
  await failed.promise;
  await start();
  await member.leave();
  assert(node.hasLeft);
});
