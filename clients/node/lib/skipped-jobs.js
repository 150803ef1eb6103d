// The wrapped jobs that an instance has skipped since its last grant. Times are in milliseconds of the lease clock.
'use strict';

const MAX_JOBS = 100;

/** A wrapped call has no due time, so a run that no instance has made can only be reported. */
class SkippedJobs {
  primarySeen = -Infinity; // when a response has last named another primary
  /** @type {Map<string, number>} */
  #latestSkips = new Map();

  /**
   * @param {number} now
   * @param {string} name
   */
  add(now, name) {
    if (this.#latestSkips.size < MAX_JOBS || this.#latestSkips.has(name)) this.#latestSkips.set(name, now);
  }

  /**
   * Forgets all jobs. The cluster names a dead primary for one more TTL, which is the lease and its safety margin.
   *
   * @param {number} lease
   * @returns {string[]} the jobs that no primary may have run
   */
  takeUnattended(lease) {
    const skips = [...this.#latestSkips];
    this.#latestSkips.clear();
    return skips.filter(([, time]) => time >= this.primarySeen - 1.5 * lease).map(([name]) => name).sort();
  }
}

module.exports = { SkippedJobs };
