// Leaves the pools when the process ends in an orderly way, without code in the application.
'use strict';

const { signals: NUMBERS } = require('./builtins.js').os.constants;

/** @typedef {{ leave(): void, leaveAtExit(): void }} Participant */

/** @type {NodeJS.Signals[]} */
const SIGNALS = ['SIGTERM', 'SIGINT'];
const ECHO = 1_000; // ms; under `npm start` or `timeout`, one signal arrives twice

/** @type {Set<Participant>} */
const participants = new Set();
/** @type {{ signal: NodeJS.Signals, time: number } | null} */
let shutdown = null;

/**
 * Registers a member that has joined.
 *
 * @param {Participant} participant
 * @returns {() => void} to call when it has left. After a signal, the process ends in the last such call
 */
function leaveAtShutdown(participant) {
  if (!participants.size) watchProcess('prependListener');
  participants.add(participant);
  updateHandlers();
  if (shutdown) participant.leave();
  return () => {
    participants.delete(participant);
    if (participants.size) return;
    watchProcess('removeListener');
    updateHandlers();
    if (shutdown) raise(shutdown.signal);
  };
}

/** @param {'prependListener' | 'removeListener'} method */
function watchProcess(method) {
  const events = /** @type {NodeJS.EventEmitter} */ (process);
  events[method]('newListener', onNewListener);
  events[method]('removeListener', updateHandlers);
  events[method]('exit', onExit);
}

/** @param {NodeJS.Signals} event whose listener is about to be added */
function onNewListener(event) {
  if (SIGNALS.includes(event)) queueMicrotask(updateHandlers);
}

/**
 * Our handler is installed only while there is no other. Some libraries act only if theirs is the only one. Others, as
 * NestJS, remove theirs and send the signal again, which ours then receives.
 */
function updateHandlers() {
  for (const signal of SIGNALS) {
    const handlers = process.listeners(signal);
    const isNeeded = participants.size > 0 && handlers.every((handler) => handler === onSignal);
    if (isNeeded && !handlers.length) process.on(signal, onSignal);
    else if (!isNeeded && handlers.includes(onSignal)) process.off(signal, onSignal);
  }
}

/** @param {NodeJS.Signals} signal */
function onSignal(signal) {
  if (!shutdown) {
    shutdown = { signal, time: performance.now() };
    for (const participant of participants) participant.leave();
  } else if (performance.now() >= shutdown.time + ECHO) {
    participants.clear();
    updateHandlers();
    raise(signal);
  }
}

/** @param {NodeJS.Signals} signal that ends the process, as it would have without our handler */
function raise(signal) {
  // The first process of a container isn't ended by a signal.
  if (process.pid === 1) process.exit(128 + NUMBERS[signal]);
  process.kill(process.pid, signal);
  shutdown = null; // the process continues if a handler was added meanwhile
}

/** @param {number} status */
function onExit(status) {
  const isOrderly = status === 0 || SIGNALS.some((signal) => status === 128 + NUMBERS[signal]);
  if (!isOrderly) return;
  for (const participant of participants) participant.leaveAtExit();
}

module.exports = { leaveAtShutdown };
