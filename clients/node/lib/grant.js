// One grant of the lease, and why its work must stop. Times are in milliseconds of the lease clock.
'use strict';

const { CheckpointQueue } = require('./checkpoints.js');
const { Children } = require('./children.js');
const { JobRuns } = require('./job-runs.js');

/** @import { Checkpoints, LeaseEnd, StopReason } from '../index.cjs' */

const CHILD_PATIENCE = 10_000; // ms for what is left over at a shutdown, or after the end of the lease

/** One grant of the lease. Once it has ended it never returns. */
class Grant {
  returned = false; // the work has ended, or hasn't begun because it must stop
  stopped = false; // the work, the jobs and their children have ended, and nothing starts again
  workChildren = new Children();
  jobChildren = new Children();
  validFor = 0; // the longest lease that a response has given
  distrustedUntil = -Infinity; // until then, a child or a statement that was cut off may still run
  signedToken = '';
  checkpoints = checkpointsOf({});
  writes = new CheckpointQueue();
  releases = false; // the work has ended without having been asked to
  replacedEnd = 0; // `end` before another process replaced this one; the cluster still accepts its writes
  /** @type {StopReason | null} */
  #reason = null; // for the work
  /** @type {LeaseEnd} */
  #endReason = 'LEASE_ENDED';
  #childrenAwaitedUntil = Infinity;
  #progressDeadline;

  /**
   * @param {number} epoch
   * @param {number} begin
   * @param {number} end
   * @param {number} progressDeadline
   * @param {(line: string) => void} warn
   */
  constructor(epoch, begin, end, progressDeadline, warn) {
    this.epoch = epoch;
    this.begin = begin;
    this.end = end;
    this.stalls = begin + progressDeadline; // unless the work reports progress
    this.jobs = new JobRuns(this, warn);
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

  /** @returns {boolean} whether news is worth a long poll. A job can still be stopped by an operator */
  get awaitsNews() {
    return !this.stop || this.jobs.running.size > 0;
  }

  /** @returns {boolean} */
  get hasChildren() {
    return this.workChildren.mayRun || this.jobChildren.mayRun;
  }

  /** @returns {string[]} the children that run although the work has returned; its own come first */
  get leftovers() {
    return this.returned ? [...this.workChildren.names, ...this.jobChildren.names] : [];
  }

  /**
   * A child that is left over prevents the release. It only delays a shutdown or the next term.
   * Call this only after the work has returned.
   *
   * @param {number} now
   * @param {boolean} isLeaving
   * @returns {boolean}
   */
  awaitsChildren(now, isLeaving) {
    const isLimited = (isLeaving || now >= this.end) && !this.jobs.running.size;
    this.#childrenAwaitedUntil = isLimited ? Math.min(this.#childrenAwaitedUntil, now + CHILD_PATIENCE) : Infinity;
    return this.hasChildren && now < this.#childrenAwaitedUntil;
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

  /** @param {number} now */
  workReturned(now) {
    this.releases = !this.mustStop(now);
    this.askToStop(now, 'RELEASED');
    this.returned = true;
    this.stalls = Infinity;
  }

  /**
   * Lets the work begin again, after a request to stop was taken back.
   *
   * @param {number} now
   */
  resume(now) {
    this.#reason = null;
    this.returned = false;
    this.begin = now;
    this.stalls = now + this.#progressDeadline;
  }

  /**
   * Notes that something may still run: it has thrown while it stopped, or is left over.
   *
   * @param {number} now
   */
  distrust(now) {
    this.distrustedUntil = now + this.validFor;
  }

  /**
   * Ends the lease before its time.
   *
   * @param {number} now
   * @param {LeaseEnd} reason
   */
  revoke(now, reason) {
    this.askToStop(now, reason);
    if (now < this.end) this.#endReason = reason;
    this.end = Math.min(this.end, now);
  }

  /**
   * @param {number} now
   * @returns {LeaseEnd | null}
   */
  endReason(now) {
    return now < this.end ? null : this.#endReason;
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
