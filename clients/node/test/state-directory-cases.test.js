// The cases for state directories that all clients pass.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import test from 'node:test';
import { StateDirectory } from '../lib/state-directory.js';

/** @import { TestContext } from 'node:test' */

const cases = readFileSync(new URL('../../conformance/state-directory.txt', import.meta.url), 'utf8').split('\ncase ').slice(1);
assert.ok(cases.length);

for (const [name, ...lines] of cases.map((text) => text.trim().split('\n'))) {
  test(name, { skip: process.platform !== 'linux' && 'needs /proc' }, async (t) => {
    const steps = stepsOfNewHost(t);
    for (const line of ['boot first', 'mounts ext4', ...lines]) {
      const [action, outcome] = line.split(' -> '), [verb, ...words] = action.split(' ');
      assert.equal(await steps[verb](...words), outcome, line);
    }
  });
}

/**
 * @param {TestContext} t
 * @returns {Record<string, (...words: string[]) => unknown>}
 */
function stepsOfNewHost(t) {
  const folder = mkdtempSync(`${tmpdir()}/state-`), kernel = { bootId: `${folder}/boot`, mountTable: `${folder}/mounts` };
  let root = `${folder}/state`;
  const files = () => `${root}/p.d/a.node`;
  /** @type {Record<string, InstanceType<typeof StateDirectory>>} */
  const processes = {};
  t.after(async () => {
    await Promise.all(Object.values(processes).map((state) => state.close()));
    rmSync(folder, { recursive: true });
  });
  return {
    start(number) {
      let warns = '';
      processes[number] = new StateDirectory(root, 'p', 'a', number, () => (warns = ', warns'), kernel);
      return processes[number].open().then(
        (dead) => `supersedes ${dead.join(' ') || 'none'}${warns}`,
        (error) => (/another process/.test(error.message) ? 'fails' : error),
      );
    },
    register: (number) => processes[number].forgetEarlierIncarnations(),
    end: (number) => processes[number].close(),
    copy() {
      execFileSync('cp', ['-a', root, `${folder}/copy`]);
      root = `${folder}/copy`;
    },
    record(how) {
      const file = `${files()}/runs`, whole = readFileSync(file, 'utf8');
      /** @type {Record<string, string>} */
      const damaged = { empty: '', truncated: whole.slice(0, -2), zeros: '\0'.repeat(whole.length), changed: whole.replace('"1"', '"3"') };
      rmSync(file);
      if (how === 'directory') mkdirSync(file);
      else writeFileSync(file, damaged[how]);
    },
    lock(how) {
      const socket = `${files()}/${readdirSync(files()).find((name) => name.endsWith('.sock'))}`;
      execFileSync('cp', ['-a', socket, `${folder}/socket`]);
      rmSync(socket);
      if (how === 'copied') renameSync(`${folder}/socket`, socket);
    },
    block(what) {
      if (what === 'directory') return writeFileSync(root, '');
      mkdirSync(what === 'record' ? `${files()}/runs.new` : `${root}/p.d`, { recursive: true });
      if (what === 'lock') writeFileSync(files(), '');
    },
    boot: (id = '') => writeFileSync(kernel.bootId, id),
    mounts(...types) {
      const lines = readFileSync('/proc/self/mountinfo', 'latin1').trim().split('\n').flatMap((line) => {
        const [id, parent, device, top, point] = line.split(' ');
        const lower = types.slice(0, -1).map((type) => `9999${id} ${parent} 999:1 / ${point} rw - ${type} none rw\n`);
        return [...lower, `${id} ${parent} ${device} ${top} ${point} rw - ${types.at(-1)} none rw\n`];
      });
      writeFileSync(kernel.mountTable, lines.join(''));
    },
    subvolume: () => writeFileSync(kernel.mountTable, readFileSync(kernel.mountTable, 'utf8').replace(/ \d+:\d+ /g, ' 999:2 ')),
  };
}
