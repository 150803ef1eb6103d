// One term as primary: calls the work and the jobs when the state machine has decided so, and aborts their signals.
'use strict';

const { newWrite } = require('./checkpoints.js');
const { typeOf } = require('./limits.js');
const { isAbort, stopSignal } = require('./signal.js');

/** @import { JobStopReason, Lease, StopReason } from '../index.cjs' */
/** @import { Run } from './job-runs.js' */
/** @typedef {InstanceType<typeof import('./grant.js').Grant>} Grant */
/** @typedef {InstanceType<typeof import('./children.js').Children>} Children */
/**
 * @typedef {object} Host what a term needs of its member
 * @property {InstanceType<typeof import('./state-machine.js').MembershipStateMachine>} machine
 * @property {() => number} clock
 * @property {(text: string, ...details: unknown[]) => void} warn
 * @property {() => void} wake announces that the state machine has changed
 * @property {(millis: number) => Promise<void>} pause ends early at such a change
 * @property {(lease: Lease) => Promise<unknown>} work
 * @property {(error: unknown) => void} onFailure of work that wasn't asked to stop
 */

const LONG_STOP = 10_000; // ms after which a stop causes a warning
const LONG_LEFTOVER = 1_000; // ms; the same for a stop that only waits for processes and threads
const SEARCH = 100; // ms between two searches for the processes that a stop waits for

class Term {
  #works = false;
  /** @type {Set<() => void>} */
  #signalRefreshes = new Set();
  #stopBegan = Infinity;
  #awaited = ''; // by the latest warning
  #grant; #host;

  /**
   * @param {Grant} grant
   * @param {Host} host
   */
  constructor(grant, host) {
    this.#grant = grant;
    this.#host = host;
  }

  /** @returns {boolean} whether the calling code stems from the work or a job of this term */
  get ownsCaller() {
    return this.#grant.workChildren.ownsCaller || this.#grant.jobChildren.ownsCaller;
  }

  /** Resolves when the work, the jobs, their children and their writes have ended. */
  async run() {
    const grant = this.#grant, { machine, clock, wake, pause } = this.#host;
    grant.workChildren.onChange = grant.jobChildren.onChange = wake;
    grant.jobs.open(machine.jobList);
    while (true) {
      const now = clock();
      machine.expire(now, grant);
      wake();
      if (grant.stopped && grant !== machine.grant) return;
      const paused = pause(this.#nextDeadline(now) - now); // first, because the calls below can end it
      for (const refresh of this.#signalRefreshes) refresh();
      for (const run of grant.jobs.takeStarts()) void this.#runJob(run);
      if (!grant.returned && !this.#works) void this.#runWork();
      if (grant.returned) void grant.workChildren.search();
      if (!grant.jobs.running.size) void grant.jobChildren.search();
      this.#warnOfLongStop(now);
      await paused;
    }
  }

  /**
   * @param {number} now
   * @returns {number}
   */
  #nextDeadline(now) {
    const grant = this.#grant;
    const search = grant.returned && grant.hasChildren ? now + SEARCH : Infinity;
    return Math.min(...[grant.end, grant.stalls, grant.jobs.nextDeadline(now), search].filter((time) => time > now));
  }

  async #runWork() {
    const grant = this.#grant, { machine, clock, wake, warn, work, onFailure } = this.#host;
    if (grant.mustStop(clock())) {
      machine.stopped(clock(), grant, null, false);
      wake();
      return;
    }
    /** @type {StopReason | null} */
    let lastReason = null; // stays when a cancelled move starts the work again
    const { lease, close } = this.#lease(grant.workChildren, () => lastReason ?? grant.stopReason(clock()));
    const progress = () => void (lastReason ?? grant.progress(clock()));
    let failure = null;
    this.#works = true;
    try {
      await grant.workChildren.own(() => work(Object.assign(lease, { progress })));
    } catch (error) {
      if (!lease.mustStop() || !isAbort(error)) failure = { error };
    }
    const askedFor = lease.stopReason();
    lastReason = askedFor ?? 'RELEASED';
    this.#works = false;
    close();
    machine.stopped(clock(), grant, failure);
    if (failure && askedFor) warn('the work stopped with an error:', failure.error);
    else if (failure) onFailure(failure.error);
    wake();
  }

  /** @param {Run} run */
  async #runJob(run) {
    const grant = this.#grant, { clock, wake, warn } = this.#host;
    const { body, description } = run.job, subject = `job ${description.name}: the run for ${run.due}`;
    const { lease, close } = this.#lease(grant.jobChildren, () => grant.jobs.stopReason(clock(), run));
    let errorType;
    try {
      if (!lease.mustStop()) await grant.jobChildren.own(() => body(Object.assign(lease, { due: new Date(run.due) })));
    } catch (error) {
      errorType = typeOf(error);
      if (!lease.mustStop() || !isAbort(error)) warn(`${subject} has failed:`, error);
    }
    grant.jobs.ended(clock(), run, errorType);
    if (run.interrupt) warn(`${subject} was interrupted: ${run.interrupt}`);
    close();
    wake();
  }

  /**
   * @template {StopReason | JobStopReason} Reason
   * @param {Children} children own what the listeners of the signal start
   * @param {() => Reason | null} stopReason
   * @returns {{ lease: Omit<Lease, 'progress' | 'stopReason'> & { stopReason(): Reason | null }, close(): void }}
   */
  #lease(children, stopReason) {
    const grant = this.#grant, { machine, clock, wake } = this.#host;
    const { signal, refresh } = stopSignal(stopReason);
    const refreshAsOwner = () => children.own(refresh);
    this.#signalRefreshes.add(refreshAsOwner);
    return {
      lease: {
        epoch: grant.epoch,
        signal,
        mustStop: () => stopReason() !== null,
        stopReason,
        signedToken: () => (!grant.stopped && clock() < grant.end && grant.signedToken) || undefined,
        get checkpoints() {
          return grant.checkpoints;
        },
        writeCheckpoints: (values) => new Promise((resolve, reject) => {
          machine.write(clock(), newWrite(grant.epoch, values, (error) => (error ? reject(error) : resolve())));
          wake();
        }),
      },
      close: () => {
        refreshAsOwner();
        this.#signalRefreshes.delete(refreshAsOwner);
      },
    };
  }

  /** @param {number} now */
  #warnOfLongStop(now) {
    const grant = this.#grant;
    if (!grant.mustStop(now)) {
      this.#stopBegan = Infinity;
      this.#awaited = '';
      return;
    }
    this.#stopBegan = Math.min(this.#stopBegan, now);
    const calls = [...grant.jobs.running].map((run) => `the job ${run.job.description.name}`);
    if (!grant.returned) calls.unshift('the work');
    if (now < this.#stopBegan + (calls.length ? LONG_STOP : LONG_LEFTOVER)) return;
    const awaited = [...calls, ...grant.workChildren.names, ...grant.jobChildren.names].join(', ');
    if (!awaited || awaited === this.#awaited) return;
    this.#awaited = awaited;
    const seconds = Math.round((now - this.#stopBegan) / 1000);
    this.#host.warn(`epoch ${grant.epoch} has had to stop for ${seconds} s, but waits for ${awaited}`);
  }
}

module.exports = { Term };
