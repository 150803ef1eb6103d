// The public classes. index.d.cts describes them.
'use strict';

const { AsyncLocalStorage } = require('./builtins.js').asyncHooks;
const { randomBytes } = require('./builtins.js').crypto;
const { setTimeout: sleep } = require('./builtins.js').timers;
const { isDeepStrictEqual } = require('./builtins.js').util;
const { extendPath, startsNextRound } = require('./call-path.js');
const { newWrite } = require('./checkpoints.js');
const { leaseClock } = require('./clock.js');
const { connectionFileOf, refuseSecrets } = require('./connection-file.js');
const { endpoints } = require('./endpoints.js');
const { EventLoopWatch } = require('./event-loop.js');
const { Connection, send } = require('./http.js');
const { check, checkedAttributes, checkName, checkResource, shortened, spreadPriority, textOf } = require('./limits.js');
const { flush, standardError } = require('./log.js');
const { processIdentity, ProcessWatch } = require('./process.js');
const { stopSignal } = require('./signal.js');
const { defaultSite, nodesNear, withSite } = require('./site.js');
const { standaloneNode } = require('./standalone.js');
const { StateDirectory } = require('./state-directory.js');
const { MembershipStateMachine } = require('./state-machine.js');

/** @import { Attributes, Checkpoints, Lease, MemberOptions, Primary, Status } from '../index.cjs' */
/** @import { CallPath, CallState } from './call-path.js' */
/** @typedef {InstanceType<typeof import('./grant.js').Grant>} Grant */
/**
 * @typedef {object} JobCall of a function with primaryOnly
 * @property {string} name of the job
 * @property {CallState} state
 * @property {CallState} outermost that of the call which has begun the run
 * @property {CallPath} path
 */
/**
 * @typedef {object} QueuedCall of a function with primaryOnly, which waits at the start
 * @property {Promise<unknown>} turn resolves when it may begin
 * @property {Promise<unknown>} end
 * @property {boolean} ended
 */

const CHECK = 1_000; // ms; no wait is longer, because timers stop while the machine is suspended
const FIRST_RESPONSE = 10_000; // ms after the start until which anything waits for the role
const START = 20_000; // ms after the start until which a call waits behind those that have waited for the role
const LONG_STOP = 10_000; // ms after which a stop causes a warning
const ROLE_CHECK = 20; // ms between two checks of the role
const OPTIONS = [
  'nodes', 'address', 'priority', 'labels', 'ca', 'certificate', 'key', 'tokenFile', 'logger', 'progressDeadlineMs',
  'signedTokensFor', 'standalone', 'leaseTtlMs', 'spread', 'endsWithProcess', 'stateDir', 'connectionFile',
];

const SKIPPED = Symbol('SKIPPED'), STOPPED = Symbol('STOPPED');

class SupersededError extends Error {
  name = 'SupersededError';

  constructor() {
    super('another process has replaced this instance, or an operator has evicted it');
  }
}

class RejectedError extends Error {
  name = 'RejectedError';
}

class Member {
  #clock = leaseClock();
  #change = new AbortController(); // aborted and replaced whenever the state machine has changed
  /** @type {AbortController | null} */
  #call = null; // the request that is under way
  #connection = new Connection();
  #leaving = false;
  #started = false;
  #ended = Promise.resolve(); // when the work has stopped and the pool is left
  /** @type {{ lease: Lease, grant: Grant } | null} */
  #running = null; // while the work or a function with primaryOnly runs
  /** @type {import('node:async_hooks').AsyncLocalStorage<Lease | null>} */
  #callersLease = new AsyncLocalStorage(); // of the work that the caller is part of
  /** @type {import('node:async_hooks').AsyncLocalStorage<JobCall>} */
  #callersJob = new AsyncLocalStorage(); // a timer that a job has set inherits it, even after the end of the job
  #awaitsRoleUntil = -Infinity;
  #queuesUntil = -Infinity;
  #eventLoop = new EventLoopWatch(this.#clock);
  #warnedOfSkips = false;
  /** @type {InstanceType<typeof StateDirectory> | null} */
  #state = null;
  /** @type {{ error: unknown } | null} */
  #failure = null; // of the work that has just ended
  /** @type {Map<(primary: Primary | null) => unknown, Primary | null>} */
  #listeners = new Map(); // with what each has received last
  #name; #nodes; #machine; #files; #logger; #standalone; #sentPriority; #hasDeadline; #site;

  /**
   * @param {string} pool
   * @param {string} instance
   * @param {MemberOptions} options
   */
  constructor(pool, instance, options = {}) {
    const { nodes = [], certificate, key, tokenFile, logger = standardError } = options;
    const { progressDeadlineMs = Infinity, signedTokensFor, standalone = false, leaseTtlMs, spread = false } = options;
    this.#name = `${pool}/${instance}`;
    const hasNodes = [nodes].flat().some((text) => text);
    const connectionFile = standalone === true ? undefined : connectionFileOf(options.connectionFile, hasNodes);
    const { ca } = options;
    refuseSecrets({ nodes: hasNodes ? nodes : process.env.COORDINATOR_URLS, ca, certificate, key, tokenFile });
    const scheme = connectionFile || ca || certificate || key ? 'https' : 'http';
    this.#nodes = endpoints(connectionFile && !hasNodes ? connectionFile.urls : nodes, scheme);
    if (!pool || !instance || !this.#nodes.length) {
      throw new TypeError('a member needs a pool, an instance and the URL of a node');
    }
    checkName('pool', String(pool), 253);
    checkName('instance', String(instance), 128);
    check(typeof spread === 'boolean', 'spread', 'a boolean', spread);
    this.#sentPriority = (/** @type {number} */ priority) => (spread ? spreadPriority(pool, instance, priority) : priority);
    this.#site = defaultSite(connectionFile);
    const given = { ...options, labels: withSite(options.labels, this.#site) };
    const attributes = this.#checkedAttributes(spread ? { ...given, priority: options.priority ?? 0 } : given);
    if (leaseTtlMs !== undefined) {
      check(leaseTtlMs >= 1_000 && leaseTtlMs <= 10_800_000, 'leaseTtlMs', 'from 1000 to 10800000', leaseTtlMs);
      attributes.leaseTtlMs = String(Math.round(leaseTtlMs));
    }
    if (signedTokensFor !== undefined) {
      checkResource(signedTokensFor);
      attributes.fencingAudience = signedTokensFor;
    }
    check(progressDeadlineMs > 0, 'progressDeadlineMs', 'above 0', progressDeadlineMs);
    this.#hasDeadline = progressDeadlineMs < Infinity;
    // The text 'false' would make every instance primary.
    check(typeof standalone === 'boolean', 'standalone', 'a boolean', standalone);
    const incarnation = (randomBytes(8).readBigUInt64BE() >> 1n) | 1n; // identifies this process
    const { endsWithProcess = false } = options;
    check(typeof endsWithProcess === 'boolean', 'endsWithProcess', 'a boolean', endsWithProcess);
    const methods = /** @type {Record<string, (...line: unknown[]) => unknown>} */ (logger ?? {});
    const info = typeof methods.info === 'function' ? 'info' : 'log';
    check(typeof methods[info] === 'function', 'logger', 'an object with warn() and info() or log()', typeof logger);
    // The logger of an application can block. So it is called after the signals have been aborted.
    /** @type {(level: 'info' | 'warn') => (...line: unknown[]) => unknown} */
    const later = (level) => (...line) => setImmediate(async () => {
      try {
        await methods[level === 'warn' && methods.warn ? level : info](...line);
      } catch {
        standardError[level](...line); // no caller could catch it
      }
    });
    this.#logger = { info: later('info'), warn: later('warn') };
    this.#machine = new MembershipStateMachine(
      pool, instance, this.#nodes, incarnation, attributes, this.#logger, Number(progressDeadlineMs),
      nodesNear(given.labels, connectionFile));
    this.#warnOfUnknown(options, OPTIONS);
    if (endsWithProcess && !standalone) this.#machine.processWatch = new ProcessWatch(this.#name, processIdentity(), this.#logger);
    const { stateDir } = options;
    check(stateDir === undefined || (typeof stateDir === 'string' && stateDir !== ''), 'stateDir', 'a path', stateDir);
    if (stateDir && !standalone) {
      this.#state = new StateDirectory(stateDir, String(pool), String(instance), String(incarnation), this.#logger.warn);
    }
    this.#files = { ca, certificate, key, tokenFile, connectionFile };
    this.#standalone = standalone ? standaloneNode(String(instance)) : null;
  }

  /** @returns {AsyncGenerator<Lease, void, void>} */
  async *#leases() {
    if (this.#started) throw new Error('a member can be used only once');
    this.#started = true;
    this.#awaitsRoleUntil = this.#clock() + FIRST_RESPONSE;
    this.#queuesUntil = this.#clock() + START;
    if (this.#standalone) this.#logger.warn(`${this.#name}: standalone: there is no cluster, and every instance is primary`);
    else this.#logger.info(`${this.#name}: checking in at ${this.#nodes.join(', ')}`);
    if (this.#state) this.#machine.supersedes = await this.#state.open();
    const checkIns = this.#checkIn();
    let loopEnded = () => {};
    const loop = new Promise((resolve) => (loopEnded = () => resolve(0)));
    this.#ended = Promise.all([checkIns, loop]).then(() => this.#state?.close()).then(flush);
    try {
      while (!this.#leaving && !this.#machine.over) {
        await flush(); // before the work begins
        const grant = this.#grant;
        if (!grant) {
          if (!this.#leaving && !this.#machine.over) await this.#pause(CHECK);
        } else if (grant.mustStop(this.#clock())) {
          this.#stopped(grant, false); // has ended before its work began
        } else {
          const { signal, refresh } = stopSignal(() => grant.stopReason(this.#clock()));
          const lease = this.#lease(grant, signal), guard = this.#guard(grant, refresh);
          this.#running = { lease, grant };
          this.#awaitsRoleUntil = -Infinity;
          try {
            yield lease;
          } finally {
            this.#stopped(grant, true);
            await guard;
            this.#running = null;
          }
        }
      }
      if (this.#machine.over === 'superseded') throw new SupersededError();
      if (this.#machine.over === 'rejected') throw new RejectedError(String(this.#machine.failure));
    } finally {
      if (!this.#machine.over) this.#logger.info(`${this.#name}: leaves the pool`);
      this.leave();
      if (this.#grant) this.#stopped(this.#grant, false);
      loopEnded();
      await this.#ended;
      this.#callersLease.disable();
      this.#callersJob.disable();
    }
  }

  /**
   * @param {(lease: Lease) => Promise<unknown>} work
   * @param {{ retry?: boolean }} options
   * @returns {Promise<void>}
   */
  async run(work = hold, options = {}) {
    const { retry = false } = options;
    check(isPlainFunction(work), 'the work', 'a function, and no generator', work);
    if (work === hold && this.#hasDeadline) {
      throw new TypeError('a member without work must not set progressDeadlineMs: nothing reports progress between calls');
    }
    this.#warnOfUnknown(options, ['retry']);
    for await (const lease of this.#leases()) {
      try {
        await this.#callersLease.run(lease, work, lease);
      } catch (error) {
        if (lease.mustStop()) {
          if (!isAbort(error)) this.#logger.warn(`${this.#name}: the work stopped with an error:`, error);
          continue;
        }
        this.#failure = { error };
        if (!retry) throw error;
        this.#logger.warn(`${this.#name}: the error of the work:`, error);
      }
    }
  }

  /**
   * @param {(lease: Lease, ...args: unknown[]) => unknown} job
   * @returns {(...args: unknown[]) => Promise<unknown>}
   */
  primaryOnly(job) {
    check(isPlainFunction(job), 'the job', 'a function, and no generator', job);
    const wrapper = { name: nameOf(job, Member.prototype.primaryOnly) };
    /** @type {QueuedCall} */
    let last = { turn: Promise.resolve(), end: Promise.resolve(), ended: true };
    /** @type {(receiver: unknown, args: unknown[]) => Promise<unknown>} */
    const call = async (receiver, args) => {
      if (!this.#started && !this.#warnedOfSkips) {
        this.#warnedOfSkips = true;
        this.#logger.warn(`${this.#name}: skips all functions with primaryOnly until run() is called`);
      }
      const run = () => this.#runJob(wrapper, (lease) => job.call(receiver, lease, ...args));
      if (this.#caller() || !(this.#awaitsRole() || this.#holdsUp(last))) return run();
      const previous = last, turn = previous.turn.then(() => this.#awaitTurn(previous)), result = turn.then(run);
      const onEnd = () => (queued.ended = true);
      /** @type {QueuedCall} */
      const queued = { turn, end: result.then(onEnd, onEnd), ended: false };
      last = queued;
      return result;
    };
    return /** @this {unknown} */ function (...args) {
      return call(this, args); // The job may be a method.
    };
  }

  /** @param {QueuedCall} previous */
  async #awaitTurn(previous) {
    await this.waitForRole();
    while (this.#holdsUp(previous)) await Promise.race([previous.end, sleep(ROLE_CHECK)]);
  }

  /**
   * @param {QueuedCall} call
   * @returns {boolean} whether the next call of its wrapper must wait for it
   */
  #holdsUp(call) {
    return !call.ended && this.#clock() < this.#queuesUntil && this.#running?.lease.mustStop() === false;
  }

  /**
   * @param {{ name: string }} wrapper
   * @param {(lease: Lease) => unknown} job
   * @returns {Promise<unknown>}
   */
  async #runJob(wrapper, job) {
    const caller = this.#caller();
    if (!this.#running || (!caller && this.#running.lease.mustStop())) {
      if (this.#started) this.#machine.skippedJobs.add(this.#clock(), wrapper.name);
      return SKIPPED;
    }
    const { lease, grant } = this.#running;
    const refusal = caller
      && grant.refusalOfInnerCall(this.#clock(), caller.outermost.ended && startsNextRound(caller.path, wrapper));
    if (refusal) {
      this.#logger.warn(`${this.#name}: skips a part of a job: ${refusal}`);
      return SKIPPED;
    }
    const state = { ended: false };
    const outermost = caller && (!caller.outermost.ended || lease.mustStop()) ? caller.outermost : state;
    const call = { name: wrapper.name, state, outermost, path: extendPath(caller?.path ?? [], wrapper, state) };
    grant.calls.add(call);
    try {
      return await this.#callersJob.run(call, () => this.#callersLease.run(lease, job, lease));
    } catch (error) {
      const subject = `${this.#name}: a job of epoch ${grant.epoch}`;
      if (lease.mustStop() && isAbort(error)) { // Schedulers drop the result.
        this.#logger.warn(`${subject} was cut off (${lease.stopReason()}), and no instance repeats that run: ${wrapper.name}`);
        return STOPPED;
      }
      this.#logger.warn(`${subject} has failed: ${textOf(error)}`);
      throw error;
    } finally {
      state.ended = true;
      this.#machine.callEnded(this.#clock(), grant, call);
      this.#wake();
    }
  }

  /** @returns {JobCall | undefined} the call that the calling code is part of, unless it and its outermost call have ended */
  #caller() {
    const call = this.#callersJob.getStore();
    return call?.state.ended && call.outermost.ended ? undefined : call;
  }

  /** @returns {Promise<boolean>} */
  async waitForRole() {
    if (!this.#started) throw new Error('call run() before you wait for the role');
    while (this.#awaitsRole()) await sleep(ROLE_CHECK);
    return this.#machine.registered;
  }

  /** @returns {boolean} whether the first lease may be about to begin */
  #awaitsRole() {
    if (this.#running || this.#leaving || this.#machine.over) return false;
    return (!this.#machine.registered || this.#grant !== null) && this.#clock() < this.#awaitsRoleUntil;
  }

  /** @returns {Promise<void>} */
  leave() {
    this.#leaving = true;
    this.#machine.leave(this.#clock());
    this.#wake();
    // The work must not wait for itself.
    if (this.#running && this.#callersLease.getStore() === this.#running.lease) return Promise.resolve();
    return this.#ended;
  }

  /** @returns {Status} */
  get status() {
    return /** @type {Status} */ (this.#machine.status(this.#clock()));
  }

  /** @returns {Primary | null} */
  get primary() {
    return this.status.primary;
  }

  /**
   * @param {(primary: Primary | null) => unknown} listener
   * @returns {() => void}
   */
  onPrimaryChange(listener) {
    this.#listeners.set(listener, null);
    this.#wake();
    return () => void this.#listeners.delete(listener);
  }

  /** @param {string} reason */
  unelectable(reason) {
    this.#machine.setUnelectable(this.#clock(), shortened(reason));
    this.#wake();
  }

  electable() {
    this.#machine.setUnelectable(this.#clock(), null);
    this.#wake();
  }

  /** @param {Attributes} attributes */
  update(attributes) {
    this.#warnOfUnknown(attributes, ['address', 'priority', 'labels']);
    const labels = attributes.labels && withSite(attributes.labels, this.#site);
    this.#machine.update(this.#clock(), this.#checkedAttributes({ ...attributes, labels }));
    this.#wake();
  }

  /**
   * Only warns, because programs with such a mistake may work.
   *
   * @param {object} options
   * @param {string[]} known
   */
  #warnOfUnknown(options, known) {
    const unknown = Object.keys(options).filter((name) => !known.includes(name));
    if (unknown.length) this.#logger.warn(`${this.#name}: ignores ${unknown.join(', ')}; the options are ${known.join(', ')}`);
  }

  /**
   * @param {Attributes} attributes
   * @returns {Record<string, unknown>}
   */
  #checkedAttributes(attributes) {
    const fields = checkedAttributes(attributes);
    if ('priority' in fields) fields.priority = this.#sentPriority(Number(fields.priority));
    return fields;
  }

  /** @returns {Grant | null} */
  get #grant() {
    return this.#machine.grant;
  }

  /**
   * @param {Grant} grant
   * @param {AbortSignal} signal
   * @returns {Lease}
   */
  #lease(grant, signal) {
    return {
      epoch: grant.epoch,
      signal,
      mustStop: () => grant.mustStop(this.#clock()),
      stopReason: () => grant.stopReason(this.#clock()),
      progress: () => grant.progress(this.#clock()),
      signedToken: () => (!grant.stopped && this.#clock() < grant.end && grant.signedToken) || undefined,
      get checkpoints() {
        return grant.checkpoints;
      },
      writeCheckpoints: (values) => new Promise((resolve, reject) => {
        this.#machine.write(this.#clock(), newWrite(grant.epoch, values, (error) => (error ? reject(error) : resolve())));
        this.#wake();
      }),
    };
  }

  /**
   * Aborts the signal when the work must stop, and applies the deadlines until it has and its writes have ended.
   *
   * @param {Grant} grant
   * @param {() => void} refreshSignal
   */
  async #guard(grant, refreshSignal) {
    const lasts = () => !grant.stopped || grant === this.#grant;
    let stopBegan = Infinity, hasWarned = false;
    while (lasts()) {
      const now = this.#clock();
      refreshSignal();
      this.#machine.expire(now);
      if (this.#call && !this.#machine.inFlight) this.#wake();
      this.#notify();
      if (grant.mustStop(now)) stopBegan = Math.min(stopBegan, now);
      if (!hasWarned && !grant.stopped && now >= stopBegan + LONG_STOP) {
        hasWarned = true;
        this.#logger.warn(`${this.#name}: epoch ${grant.epoch} has had to stop for 10 s, but waits for ${grant.unfinished}`);
      }
      const deadlines = [grant.end, grant.stalls].filter((deadline) => deadline > now);
      if (lasts()) await this.#pause(Math.min(...deadlines) - now);
    }
    refreshSignal();
    const block = grant.stopReason(this.#clock()) === 'LEASE_ENDED' && this.#eventLoop.blockSince(grant.end);
    if (block) this.#logger.warn(`${this.#name}: the lease of epoch ${grant.epoch} wasn't renewed: ${block}`);
  }

  /**
   * @param {Grant} grant
   * @param {boolean} began whether its work has run
   */
  #stopped(grant, began) {
    this.#machine.stopped(this.#clock(), grant, this.#failure, began);
    this.#failure = null;
    this.#wake();
  }

  #wake() {
    if (!this.#machine.inFlight) this.#call?.abort(); // ends a long poll whose response is void
    this.#change.abort();
    this.#change = new AbortController();
    this.#notify();
  }

  /** A listener can block or fail, so it is called after the signals have been aborted. */
  #notify() {
    for (const [listener, known] of this.#listeners) {
      const primary = this.primary;
      if (isDeepStrictEqual(primary, known)) continue;
      this.#listeners.set(listener, primary);
      setImmediate(async () => {
        try {
          await listener(primary);
        } catch (error) {
          this.#logger.warn(`${this.#name}: a listener has failed:`, error);
        }
      });
    }
  }

  /** @param {number} millis */
  async #pause(millis) {
    const time = Math.min(Math.max(millis, 1), CHECK);
    await sleep(time, undefined, { signal: this.#change.signal }).catch(() => {});
  }

  async #checkIn() {
    this.#eventLoop.start();
    while (!this.#machine.over) {
      const now = this.#clock();
      const request = /** @type {{ body: Record<string, unknown>, timeout: number } | null} */ (this.#machine.nextRequest(now));
      if (!request) {
        await this.#pause(this.#machine.due > now ? this.#machine.due - now : CHECK);
        continue;
      }
      const call = this.#call = new AbortController();
      const timeOut = () => call.abort(new Error(this.#eventLoop.blockSince(now + request.timeout) || 'no response in time'));
      const timeout = setTimeout(timeOut, request.timeout);
      const sent = this.#standalone?.(request) ?? send(request, this.#files, call.signal, this.#connection);
      const answer = await sent.catch((/** @type {unknown} */ error) => {
        this.#machine.failed(this.#clock(), request, call.signal.reason ?? error);
      });
      clearTimeout(timeout);
      this.#call = null;
      if (answer) this.#machine.answered(this.#clock(), request, answer[0], answer[1], answer[2]);
      if (this.#machine.registered && this.#machine.supersedes.splice(0).length) this.#state?.forgetEarlierIncarnations();
      this.#wake();
    }
    this.#eventLoop.stop();
    this.#connection.close();
  }
}

/** @type {(lease: Lease) => Promise<unknown>} the work of a member that has only functions with primaryOnly */
const hold = async ({ signal }) => signal.aborted || new Promise((resolve) => signal.addEventListener('abort', resolve));

/** @type {(value: unknown) => boolean} the body of a generator would run after the call has returned, without the lease */
const isPlainFunction = (value) => typeof value === 'function' && !/Generator/.test(value.constructor.name);

/**
 * @param {Function} job
 * @param {Function} wrap the method that is wrapping it
 * @returns {string} the name of the job, or the place where it is wrapped
 */
function nameOf(job, wrap) {
  if (job.name) return job.name;
  const trace = { stack: '' };
  Error.captureStackTrace(trace, wrap);
  return String(trace.stack).split('\n')[1]?.trim() ?? 'without a name';
}

/** @type {(error: unknown) => boolean} */
const isAbort = (error) => /** @type {Error | undefined} */ (error)?.name === 'AbortError';

module.exports = { Member, RejectedError, SKIPPED, STOPPED, SupersededError };
