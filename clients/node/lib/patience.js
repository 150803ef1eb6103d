// How long a check-in may take before another node is tried. Times are in milliseconds.
'use strict';

const MIN_PATIENCE = 2_000; // enough for a new TLS connection and a commit between distant sites
const MAX_FACTOR = 4;
const REMEMBERED = 8;

/**
 * Follows the pool's check-in interval, so that a silent node costs the same share of every lease.
 *
 * A response asks for an earlier check-in while the pool waits for this instance. So the longest of the latest delays
 * counts as the interval.
 */
class Patience {
  /** @type {number[]} */
  #delays = [];
  #first;

  /** @param {number} statedLease counts until the first response; 0: none */
  constructor(statedLease) {
    this.#first = statedLease / 4 || Infinity;
  }

  /**
   * @param {number} nextCheckIn
   * @param {number} waited the time of a long poll, which a node subtracts from the delay
   * @returns {void}
   */
  record(nextCheckIn, waited) {
    this.#delays = [...this.#delays, Math.max(nextCheckIn, waited)].slice(-REMEMBERED);
  }

  /**
   * It grows with the failures in a row, because all nodes may be slow.
   *
   * @param {boolean} longPoll
   * @param {number} failures
   * @returns {number}
   */
  timeout(longPoll, failures) {
    const interval = Math.max(MIN_PATIENCE, ...(this.#delays.length ? this.#delays : [this.#first]));
    return Math.ceil(interval * (longPoll ? 2 : 1) * Math.min(MAX_FACTOR, 1 + Math.floor(failures / 2)));
  }
}

module.exports = { Patience };
