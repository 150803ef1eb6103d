'use strict';

const { writeFile } = require('./builtins.js').fs;
const { setImmediate: turn, setTimeout: sleep } = require('./builtins.js').timers;
const { format } = require('./builtins.js').util;

const PATIENCE = 100; // ms; keeps the order of the log and of what the work prints
const MAX_WAITING = 100; // further lines are lost

let waiting = 0, written = Promise.resolve();

/**
 * Writes to standard error, in a thread of Node.js. With `console`, a full pipe or a paused terminal stops the event
 * loop. Then no signal is aborted, although processes and threads that the work has started continue.
 *
 * Process managers such as pm2 collect the log by replacing `process.stderr.write`. Then it uses that.
 */
function write(...line) {
  if (waiting === MAX_WAITING) return;
  waiting++;
  const text = `${format(...line)}\n`;
  written = written.then(() => new Promise((done) => {
    if (Object.hasOwn(process.stderr, 'write')) done(process.stderr.write(text));
    else writeFile(2, text, done);
  })).catch(() => {}).then(() => waiting--);
}

const standardError = { info: write, warn: write };

/** Waits until the log is written, but not for long. */
async function flush() {
  await turn(); // for loggers of the application
  await Promise.race([written, sleep(PATIENCE, undefined, { ref: false })]);
}

module.exports = { standardError, flush };
