// Which earlier processes a state directory proves to be dead.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import test from 'node:test';
import { StateDirectory } from '../lib/state-directory.js';

test('only a process that has ended is superseded', async (t) => {
  const root = mkdtempSync(`${tmpdir()}/${'long'.repeat(30)}`);
  t.after(() => rmSync(root, { recursive: true }));
  const state = (/** @type {string} */ run, folder = 'x') => new StateDirectory(`${root}/${folder}`, 'p', 'a', run, () => {});
  const first = state('1');
  assert.deepEqual(await first.open(), []);
  await assert.rejects(state('2').open(), /another process/);
  execFileSync('cp', ['-a', `${root}/x`, `${root}/copy`]);
  assert.deepEqual(await state('3', 'copy').open(), []);
  await first.close();
  const atOnce = await Promise.allSettled([state('4').open(), state('5').open()]);
  assert.deepEqual(atOnce.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : [])), [['1']]);
});

test('a socket that can not be probed prevents no start', async (t) => {
  const root = mkdtempSync(`${tmpdir()}/state-`);
  t.after(() => rmSync(root, { recursive: true }));
  mkdirSync(`${root}/p.d/a.node`, { recursive: true });
  symlinkSync('loop.sock', `${root}/p.d/a.node/loop.sock`); // fails for root too, unlike another user's socket
  const state = new StateDirectory(root, 'p', 'a', '1', () => {});
  assert.deepEqual(await state.open(), []);
  await state.close();
});
