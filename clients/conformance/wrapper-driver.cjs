// Driver of the Node.js client for the search of the wrappers; README.md has the protocol.
// It isn't in that client's folder `test`, because `node --test` runs every file there.
'use strict';

const { AsyncResource } = require('node:async_hooks');
const { createInterface } = require('node:readline');
const { setImmediate: turn } = require('node:timers/promises');

const TURNS = 8; // of the event loop; the client needs fewer to come to rest

let now = 0;
/** @type {Set<{ due: number, wake: () => void }>} */
const sleepers = new Set();
/** @type {(text: string) => void} */
let respond = () => {};

/** @type {(millis: number, value: unknown, options?: { signal?: AbortSignal }) => Promise<void>} */
const sleep = (millis, _value, { signal } = {}) => new Promise((resolve) => {
  const wake = () => {
    sleepers.delete(sleeper);
    signal?.removeEventListener('abort', wake);
    resolve();
  };
  // A sleep without a signal is a poll, which must see the effects of each command.
  const sleeper = { due: signal ? now + millis : now, wake };
  sleepers.add(sleeper);
  signal?.addEventListener('abort', wake);
});

/** @type {(request: { path: string, body: { seq: string } }, files: unknown, signal: AbortSignal) => Promise<unknown>} */
const send = ({ path, body }, _files, signal) => new Promise((resolve, reject) => {
  console.log('request', path, JSON.stringify(body));
  respond = (text) => resolve([200, '', text]);
  signal.addEventListener('abort', () => {
    console.log('cancelled', body.seq);
    reject(signal.reason);
  });
});

// The client reads these when it is loaded.
Object.assign(require('../node/lib/builtins.js'), { timers: { setTimeout: sleep, setImmediate: turn } });
Object.assign(require('../node/lib/clock.js'), { leaseClock: () => () => now });
Object.assign(require('../node/lib/http.js'), { send });
Object.assign(globalThis, { setTimeout: () => {} }); // no request times out
Math.random = () => 0.5;
const { Member, SKIPPED } = require('../node/index.cjs');

/** @returns {Record<string, (...words: string[]) => unknown>} the commands for a new application */
function start() {
  now = 0;
  sleepers.clear();
  const logger = { info() {}, warn: (/** @type {unknown} */ text) => console.log('warning', text) };
  const member = new Member('billing', 'a', { nodes: '127.0.0.1:1', logger });
  /** @type {Record<string, { context: AsyncResource, end: (value: unknown) => void, fail: (error: Error) => void }>} */
  const runs = {};
  const wrappers = [0, 1].map(() => member.primaryOnly((lease, /** @type {string} */ id) => new Promise((end, fail) => {
    console.log(`began ${id} ${lease.epoch}`);
    runs[id] = { context: new AsyncResource('job'), end, fail };
  })));
  /** @type {(id: string, wrapper: string) => Promise<void>} */
  const call = async (id, wrapper) => {
    if (await wrappers[Number(wrapper)](id).catch(() => {}) === SKIPPED) console.log('skipped', id);
  };
  member.run();
  return {
    call,
    inner: (caller, id, wrapper) => runs[caller].context.runInAsyncScope(() => call(id, wrapper)),
    end: (id) => runs[id].end(undefined),
    fail: (id) => runs[id].fail(new Error('disk full')),
    pass: () => (now += 1000),
    respond: (text) => respond(text),
    unelectable: () => member.unelectable('disk full'),
    electable: () => member.electable(),
    close: () => member.leave().then(() => console.log('closed')),
  };
}

async function main() {
  /** @type {ReturnType<typeof start>} */
  let commands = {};
  for await (const line of createInterface({ input: process.stdin })) {
    const [verb, ...words] = line.split(' ');
    if (verb === 'start') commands = start();
    else commands[verb](...words);
    for (let i = 0; i < TURNS; i++) {
      for (const { due, wake } of [...sleepers]) if (due <= now) wake();
      await turn();
    }
    console.log('done');
  }
}

main();
