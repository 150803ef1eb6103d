// One grant of the lease, and why its work must stop. Times are in milliseconds of the lease clock.
'use strict';

const { CheckpointQueue } = require('./checkpoints.js');

/** @import { Checkpoints, StopReason } from '../index.cjs' */

/** One grant of the lease. Once it has ended it never returns. */
class Grant {
  returned = false; // the work has ended, or will never begin
  /** @type {Set<{ name: string }>} */
  calls = new Set(); // of functions with `primaryOnly` that are running
  stopsWithCalls = false; // the work has followed a request to stop before the calls have
  stopped = false; // the work and all calls have ended
  signedToken = '';
  checkpoints = checkpointsOf({});
  writes = new CheckpointQueue();
  releases = false; // the work has ended without having been asked to
  replacedEnd = 0; // `end` before another process replaced this one; the cluster still accepts its writes
  /** @type {StopReason | null} */
  #reason = null;
  #progressDeadline;

  /**
   * @param {number} epoch
   * @param {number} begin
   * @param {number} end
   * @param {number} progressDeadline
   */
  constructor(epoch, begin, end, progressDeadline) {
    this.epoch = epoch;
    this.begin = begin;
    this.end = end;
    this.stalls = begin + progressDeadline; // unless the work reports progress
    this.#progressDeadline = progressDeadline;
  }

  /** @returns {number} */
  get writesEnd() {
    return Math.max(this.end, this.replacedEnd);
  }

  /** @returns {boolean} whether the work was asked to stop */
  get stop() {
    return this.#reason !== null;
  }

  /** @returns {string} what keeps this grant from having stopped */
  get unfinished() {
    const jobs = [...new Set([...this.calls].map((call) => `the job ${call.name}`))];
    return [...(this.returned ? [] : ['the work']), ...jobs].join(', ');
  }

  /**
   * The first reason stays.
   *
   * @param {number} now
   * @param {StopReason} reason
   */
  askToStop(now, reason) {
    this.#reason = this.stopReason(now) ?? reason;
  }

  /**
   * @param {number} now
   * @param {boolean} restarts whether the call would begin the next round of a job whose outermost call has returned
   * @returns {string} why a job must not call another one; empty if it may
   */
  refusalOfInnerCall(now, restarts) {
    if (now >= this.end) return `the lease of epoch ${this.epoch} has ended`;
    return this.mustStop(now) && restarts ? 'the work must stop, and the job starts itself again' : '';
  }

  /**
   * @param {number} now
   * @returns {StopReason | null}
   */
  stopReason(now) {
    if (this.#reason || now < Math.min(this.end, this.stalls)) return this.#reason;
    return this.stalls < this.end ? 'NO_PROGRESS' : 'LEASE_ENDED';
  }

  /**
   * @param {number} now
   * @returns {boolean}
   */
  mustStop(now) {
    return this.stopReason(now) !== null;
  }

  /** @param {number} now */
  progress(now) {
    if (now < this.stalls) this.stalls = now + this.#progressDeadline;
  }
}

/**
 * @param {{ values?: Record<string, string>, mayBeOld?: boolean }} field of a response
 * @returns {Checkpoints}
 */
function checkpointsOf({ values, mayBeOld }) {
  return Object.freeze({ values: Object.freeze({ ...values }), mayBeOld: Boolean(mayBeOld) });
}

module.exports = { checkpointsOf, Grant };
