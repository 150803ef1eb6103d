// The public classes. index.d.cts describes them.
'use strict';

const { AsyncLocalStorage } = require('./builtins.js').asyncHooks;
const { randomBytes } = require('./builtins.js').crypto;
const { setTimeout: sleep } = require('./builtins.js').timers;
const { isDeepStrictEqual } = require('./builtins.js').util;
const { newWrite } = require('./checkpoints.js');
const { leaseClock } = require('./clock.js');
const { endpoints } = require('./endpoints.js');
const { Connection, send } = require('./http.js');
const { check, checkedAttributes, checkName, checkResource, shortened, spreadPriority } = require('./limits.js');
const { flush, standardError } = require('./log.js');
const { processIdentity, ProcessWatch } = require('./process.js');
const { standaloneNode } = require('./standalone.js');
const { StateDirectory } = require('./state-directory.js');
const { MembershipStateMachine } = require('./state-machine.js');

/** @import { Attributes, Checkpoints, Lease, MemberOptions, Primary, Status } from '../index.cjs' */
/** @import { Grant } from './grant.js' */

const CHECK = 1_000; // ms; no wait is longer, because timers stop while the machine is suspended
const LOOP_PATIENCE = 10_000; // ms for which leave() waits for the body of a loop, which may be its caller
const OPTIONS = [
  'nodes', 'address', 'priority', 'labels', 'ca', 'certificate', 'key', 'tokenFile', 'logger', 'progressDeadlineMs',
  'signedTokensFor', 'standalone', 'leaseTtlMs', 'spread', 'endsWithProcess', 'stateDir',
];

/** @type {import('node:async_hooks').AsyncLocalStorage<Lease>} the lease of the work that the caller is part of */
const currentLease = new AsyncLocalStorage();

class SupersededError extends Error {
  name = 'SupersededError';

  constructor() {
    super('another run has replaced this instance, or an operator has evicted it');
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
  /** @type {Lease | null} */
  #running = null; // of the work that run() has called
  #usesRun = false;
  /** @type {StateDirectory | null} */
  #state = null;
  #failure = ''; // of the work that has just ended
  /** @type {Map<(primary: Primary | null) => unknown, Primary | null>} */
  #listeners = new Map(); // with what each has received last
  #name; #nodes; #machine; #files; #logger; #standalone; #sentPriority;

  /**
   * @param {string} pool
   * @param {string} instance
   * @param {MemberOptions} options
   */
  constructor(pool, instance, options = {}) {
    const { nodes = [], ca, certificate, key, tokenFile, logger = standardError } = options;
    const { progressDeadlineMs = Infinity, signedTokensFor, standalone = false, leaseTtlMs, spread = false } = options;
    this.#name = `${pool}/${instance}`;
    this.#nodes = endpoints(nodes, ca || certificate || key ? 'https' : 'http');
    if (!pool || !instance || !this.#nodes.length) {
      throw new TypeError('a member needs a pool, an instance and the URL of a node');
    }
    checkName('pool', String(pool), 253);
    checkName('instance', String(instance), 128);
    check(typeof spread === 'boolean', 'spread', 'a boolean', spread);
    this.#sentPriority = (/** @type {number} */ priority) => (spread ? spreadPriority(pool, instance, priority) : priority);
    const attributes = this.#checkedAttributes(spread ? { ...options, priority: options.priority ?? 0 } : options);
    if (leaseTtlMs !== undefined) {
      check(leaseTtlMs >= 1_000 && leaseTtlMs <= 10_800_000, 'leaseTtlMs', 'from 1000 to 10800000', leaseTtlMs);
      attributes.leaseTtlMs = String(Math.round(leaseTtlMs));
    }
    if (signedTokensFor !== undefined) {
      checkResource(signedTokensFor);
      attributes.fencingAudience = signedTokensFor;
    }
    check(progressDeadlineMs > 0, 'progressDeadlineMs', 'above 0', progressDeadlineMs);
    // The text 'false' would make every instance primary.
    check(typeof standalone === 'boolean', 'standalone', 'a boolean', standalone);
    const incarnation = (randomBytes(8).readBigUInt64BE() >> 1n) | 1n; // identifies this run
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
      pool, instance, this.#nodes, incarnation, attributes, this.#logger, Number(progressDeadlineMs));
    this.#warnOfUnknown(options, OPTIONS);
    if (endsWithProcess && !standalone) this.#machine.processWatch = new ProcessWatch(this.#name, processIdentity(), this.#logger);
    const { stateDir } = options;
    check(stateDir === undefined || (typeof stateDir === 'string' && stateDir !== ''), 'stateDir', 'a path', stateDir);
    if (stateDir && !standalone) {
      this.#state = new StateDirectory(stateDir, String(pool), String(instance), String(incarnation), this.#logger.warn);
    }
    this.#files = { ca, certificate, key, tokenFile };
    this.#standalone = standalone ? standaloneNode(String(instance)) : null;
  }

  /** @returns {AsyncGenerator<Lease, void, void>} */
  async *[Symbol.asyncIterator]() {
    if (this.#started) throw new Error('a member can be used only once');
    this.#started = true;
    if (this.#standalone) this.#logger.warn(`${this.#name}: standalone: there is no cluster, and every instance is primary`);
    else this.#logger.info(`${this.#name}: checking in at ${this.#nodes.join(', ')}`);
    if (this.#state) {
      this.#machine.supersedes = await this.#state.open().catch(async (error) => {
        await this.#state?.close();
        throw error;
      });
    }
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
          const stop = new AbortController(), guard = this.#guard(grant, stop);
          try {
            yield this.#lease(grant, stop);
          } finally {
            this.#stopped(grant, true);
            await guard;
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
    }
  }

  /**
   * @param {(lease: Lease) => Promise<unknown>} work
   * @param {{ retry?: boolean }} options
   * @returns {Promise<void>}
   */
  async run(work, options = {}) {
    const { retry = false } = options;
    check(typeof work === 'function', 'the work', 'a function', work);
    this.#warnOfUnknown(options, ['retry']);
    this.#usesRun = true;
    for await (const lease of this) {
      try {
        this.#running = lease;
        await currentLease.run(lease, work, lease);
      } catch (error) {
        if (lease.mustStop()) {
          const aborted = /** @type {Error | undefined} */ (error)?.name === 'AbortError';
          if (!aborted) this.#logger.warn(`${this.#name}: the work stopped with an error:`, error);
          continue;
        }
        this.#failure = String(error) || 'an error';
        if (!retry) throw error;
        this.#logger.warn(`${this.#name}: the error of the work:`, error);
      } finally {
        this.#running = null;
      }
    }
  }

  /** @returns {Promise<void>} */
  leave() {
    this.#leaving = true;
    this.#machine.leave(this.#clock());
    this.#wake();
    if (currentLease.getStore() === this.#running) return Promise.resolve(); // the work must not wait for itself
    if (this.#usesRun) return this.#ended;
    return Promise.race([this.#ended, sleep(LOOP_PATIENCE, undefined, { ref: false })]);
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
    this.#machine.update(this.#clock(), this.#checkedAttributes(attributes));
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
   * @param {AbortController} stop
   * @returns {Lease}
   */
  #lease(grant, stop) {
    const mustStop = () => grant.mustStop(this.#clock());
    return {
      epoch: grant.epoch,
      signal: exact(stop, mustStop),
      mustStop,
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
   * @param {AbortController} stop
   */
  async #guard(grant, stop) {
    const lasts = () => !grant.stopped || grant === this.#grant;
    while (lasts()) {
      const now = this.#clock();
      if (grant.mustStop(now)) stop.abort();
      this.#machine.expire(now);
      if (this.#call && !this.#machine.inFlight) this.#wake();
      this.#notify();
      const deadlines = [grant.end, grant.stalls].filter((deadline) => deadline > now);
      if (lasts()) await this.#pause(Math.min(...deadlines) - now);
    }
    stop.abort();
  }

  /**
   * @param {Grant} grant
   * @param {boolean} began whether its work has run
   */
  #stopped(grant, began) {
    this.#machine.stopped(this.#clock(), grant, this.#failure, began);
    this.#failure = '';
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
    while (!this.#machine.over) {
      const now = this.#clock();
      const request = /** @type {{ body: Record<string, unknown>, timeout: number } | null} */ (this.#machine.nextRequest(now));
      if (!request) {
        await this.#pause(this.#machine.due > now ? this.#machine.due - now : CHECK);
        continue;
      }
      const call = this.#call = new AbortController();
      const timeout = setTimeout(() => call.abort(new Error('no response in time')), request.timeout);
      const sent = this.#standalone?.(request) ?? send(request, this.#files, call.signal, this.#connection);
      const answer = await sent.catch((/** @type {unknown} */ error) => {
        this.#machine.failed(this.#clock(), request, call.signal.reason ?? error);
      });
      clearTimeout(timeout);
      this.#call = null;
      if (answer) this.#machine.answered(this.#clock(), request, answer[0], answer[1], answer[2]);
      if (this.#machine.registered && this.#machine.supersedes.splice(0).length) this.#state?.forgetEarlierRuns();
      this.#wake();
    }
    this.#connection.close();
  }
}

/**
 * Returns the signal, which also reads the lease clock when it is asked. After the event loop was blocked or the
 * process suspended, work often continues before the signal is aborted.
 *
 * @param {AbortController} stop
 * @param {() => boolean} mustStop
 * @returns {AbortSignal}
 */
function exact(stop, mustStop) {
  const { signal } = stop;
  const aborted = () => {
    if (mustStop()) stop.abort();
    return Reflect.get(AbortSignal.prototype, 'aborted', signal);
  };
  return Object.defineProperties(signal, {
    aborted: { get: aborted },
    throwIfAborted: { value: () => aborted() && AbortSignal.prototype.throwIfAborted.call(signal) },
  });
}

module.exports = { Member, RejectedError, SupersededError };
