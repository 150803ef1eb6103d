// The calls of wrapped jobs that have led to an inner call.
'use strict';

const MAX_LENGTH = 100; // of a path, and of a recursion in it; a program may create a new wrapper for each call

/** @typedef {{ ended: boolean }} CallState */
/** @typedef {{ wrapper: unknown, calls: CallState[] }[]} CallPath each wrapper once, the outermost first */

/**
 * A wrapper that comes again cuts the path there: the calls after it belong to its previous round.
 *
 * @param {CallPath} path of the caller
 * @param {unknown} wrapper
 * @param {CallState} call
 * @returns {CallPath}
 */
function extendPath(path, wrapper, call) {
  const index = path.findIndex((step) => step.wrapper === wrapper);
  const calls = [...(path[index]?.calls ?? []), call].slice(-MAX_LENGTH);
  return [...(index < 0 ? path : path.slice(0, index)), { wrapper, calls }].slice(-MAX_LENGTH);
}

/**
 * In a recursion, all callers still wait. A job that starts its next round doesn't.
 *
 * @param {CallPath} path of the caller
 * @param {unknown} wrapper
 * @returns {boolean} whether a call of this wrapper in the path has returned
 */
function startsNextRound(path, wrapper) {
  return path.some((step) => step.wrapper === wrapper && step.calls.some((call) => call.ended));
}

module.exports = { extendPath, startsNextRound };
