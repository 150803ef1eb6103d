// A request during `process.exit()`. The event loop no longer runs then, so a thread sends it.
'use strict';

const { Worker } = require('./builtins.js').threads;

const PATIENCE = 2_000; // ms

// As text, because a bundle has no file that a thread could load.
const SENDER = `
  const { url, options, body, done } = process.getBuiltinModule('node:worker_threads').workerData;
  const finish = () => {
    Atomics.store(done, 0, 1);
    Atomics.notify(done, 0);
  };
  const protocol = process.getBuiltinModule(new URL(url).protocol.replace(':', ''));
  protocol.request(url, options, finish).on('error', finish).end(body);`;

/**
 * Makes one attempt, and blocks until it has ended.
 *
 * @param {{ path: string, body: object }} request
 * @param {{ base: string, options: object }} route of an earlier request, with its credentials
 */
function sendLastRequest({ path, body }, { base, options }) {
  const done = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const workerData = { url: base + path, options, body: JSON.stringify(body), done };
  try {
    new Worker(SENDER, { eval: true, workerData, execArgv: [], env: {} });
    Atomics.wait(done, 0, 0, PATIENCE);
  } catch {
    // The process may not start threads. Its lease expires, and its exit status must not change.
  }
}

module.exports = { sendLastRequest };
