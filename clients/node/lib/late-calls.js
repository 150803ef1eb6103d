// The calls of one wrapper that the wait for the role has delayed. Times are in milliseconds of the lease clock.
'use strict';

/** Share of their distance that late calls keep. They catch up by the rest, even if one of them never returns. */
const KEPT_DISTANCE = 0.99;

/** @typedef {{ arrival: number }} LateCall */

/** Queue in which calls keep their distance, so that the delay doesn't make them overlap. */
class LateCalls {
  /** @type {Set<LateCall>} */
  #calls = new Set(); // that have not returned, the oldest first
  #offset = Infinity; // of the times at which calls are due; unknown until the first one begins

  /**
   * @param {number} now
   * @returns {boolean} whether a call that arrives now is late too
   */
  delays(now) {
    return this.#calls.size > 0 && this.#offset + now * KEPT_DISTANCE > now;
  }

  /** @param {LateCall} call */
  add(call) {
    this.#calls.add(call);
  }

  /** @param {LateCall} call */
  remove(call) {
    this.#calls.delete(call);
  }

  /**
   * Call it when the role is known. The oldest call begins at once, and the others follow at their distance from it.
   *
   * @param {LateCall} call
   * @param {number} now
   * @returns {number} how long the call must still wait
   */
  remainingWait(call, now) {
    const [oldest] = this.#calls, offsetIfDue = now - call.arrival * KEPT_DISTANCE;
    if (call === oldest) this.#offset = Math.min(this.#offset, offsetIfDue);
    return Math.max(0, this.#offset - offsetIfDue);
  }
}

module.exports = { LateCalls };
