// The public classes. index.d.cts describes them.
'use strict';

const { randomBytes } = require('./builtins.js').crypto;
const { setTimeout: sleep } = require('./builtins.js').timers;
const { isDeepStrictEqual } = require('./builtins.js').util;
const { leaseClock } = require('./clock.js');
const { connectionFileOf, refuseSecrets } = require('./connection-file.js');
const { endpoints } = require('./endpoints.js');
const { EventLoopWatch } = require('./event-loop.js');
const { Connection, send } = require('./http.js');
const { sendLastRequest } = require('./last-request.js');
const {
  check, checkedAttributes, checkFunction, checkName, checkResource, defaultInstance, MAX_INSTANCE, shortened, spreadPriority,
} = require('./limits.js');
const { flush, standardError } = require('./log.js');
const { processIdentity, ProcessWatch } = require('./process.js');
const { leaveAtShutdown } = require('./shutdown.js');
const { defaultSite, nodesNear, withSite } = require('./site.js');
const { standaloneNode } = require('./standalone.js');
const { StateDirectory } = require('./state-directory.js');
const { MembershipStateMachine } = require('./state-machine.js');
const { Term } = require('./term.js');

/** @import { Attributes, Delay, JobOptions, JobRun, Lease, MemberOptions, Primary, Status } from '../index.cjs' */

const CHECK = 1_000; // ms; no wait is longer, because timers stop while the machine is suspended
const FIRST_RESPONSE = 10_000; // ms after the start until which anything waits for the role
const FORGOTTEN_RUN = 10_000; // ms after which jobs without a call of run() cause a warning
const ROLE_CHECK = 20; // ms between two checks of the role
const OPTIONS = [
  'nodes', 'address', 'priority', 'labels', 'ca', 'certificate', 'key', 'tokenFile', 'logger', 'progressDeadlineMs',
  'signedTokensFor', 'standalone', 'leaseTtlMs', 'spread', 'endsWithProcess', 'stateDir', 'connectionFile',
];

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
  #started = false;
  #ended = Promise.resolve(); // when the work has stopped and the pool is left
  /** @type {InstanceType<typeof Term> | null} */
  #term = null;
  #leaving = false;
  #awaitsRoleUntil = -Infinity;
  #eventLoop = new EventLoopWatch(this.#clock);
  /** @type {InstanceType<typeof StateDirectory> | null} */
  #state = null;
  /** @type {{ error: unknown } | null} */
  #failure = null; // of the work, if that ends the membership
  /** @type {Map<(primary: Primary | null) => unknown, Primary | null>} */
  #listeners = new Map(); // with what each has received last
  #name; #nodes; #machine; #files; #logger; #standalone; #sentPriority; #hasDeadline; #site;

  /**
   * @param {string} pool
   * @param {string | MemberOptions} [instanceOrOptions]
   * @param {MemberOptions} [laterOptions]
   */
  constructor(pool, instanceOrOptions, laterOptions = {}) {
    const hasTwoArguments = typeof instanceOrOptions === 'object' && instanceOrOptions !== null;
    const [id, options] = hasTwoArguments ? [undefined, instanceOrOptions] : [instanceOrOptions, laterOptions];
    const instance = id ?? defaultInstance();
    const { nodes = [], certificate, key, tokenFile, logger = standardError } = options;
    const { progressDeadlineMs = Infinity, signedTokensFor, standalone = false, leaseTtlMs, spread = false } = options;
    this.#name = `${pool}/${instance}`;
    const hasNodes = [nodes].flat().some((text) => text);
    const connectionFile = standalone === true ? undefined : connectionFileOf(options.connectionFile, hasNodes);
    const { ca } = options;
    refuseSecrets({ nodes: hasNodes ? nodes : process.env.COORDINATOR_URLS, ca, certificate, key, tokenFile });
    const scheme = connectionFile || ca || certificate || key ? 'https' : 'http';
    this.#nodes = endpoints(connectionFile && !hasNodes ? connectionFile.urls : nodes, scheme);
    if (!pool || !this.#nodes.length) throw new TypeError('a member needs a pool and the URL of a node');
    checkName('pool', String(pool), 253);
    checkName('instance', String(instance), MAX_INSTANCE);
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
    if (stateDir && !id) throw new TypeError('with stateDir, a member needs an instance id that stays the same across restarts');
    if (stateDir && !standalone) {
      this.#state = new StateDirectory(stateDir, String(pool), String(instance), String(incarnation), this.#logger.warn);
    }
    this.#files = { ca, certificate, key, tokenFile, connectionFile };
    this.#standalone = standalone ? standaloneNode(String(instance)) : null;
    this.#machine.hasRivals = !standalone;
  }

  /**
   * @param {string} name
   * @param {string | Delay} when
   * @param {(run: JobRun) => unknown} job
   * @param {JobOptions} options
   */
  schedule(name, when, job, options = {}) {
    if (this.#leaving || this.#machine.over) throw new Error(`the member has left its pool, so the job ${name} would never run`);
    this.#machine.schedule(this.#clock(), name, when, job, options);
    this.#wake();
    if (this.#standalone && typeof when === 'string') {
      this.#warn(`standalone: the job ${name} doesn't run, because a cron line needs a node. Start \`coordinator-server dev\``);
    }
    if (!this.#started && this.#machine.jobList.jobs.length === 1) {
      setTimeout(() => this.#started || this.#leaving || this.#warn('runs no job until run() is called'), FORGOTTEN_RUN).unref();
    }
  }

  /**
   * @param {(lease: Lease) => Promise<unknown>} work
   * @param {{ retry?: boolean }} options
   * @returns {Promise<void>}
   */
  async run(work = hold, options = {}) {
    checkFunction('the work', work);
    if (work === hold && this.#hasDeadline) {
      throw new TypeError('a member without work must not set progressDeadlineMs: give its jobs a timeLimitMs');
    }
    if (this.#started) throw new Error('a member can be used only once');
    this.#warnOfUnknown(options, ['retry']);
    this.#started = true;
    this.#awaitsRoleUntil = this.#clock() + FIRST_RESPONSE;
    if (this.#standalone) this.#warn('standalone: there is no cluster, and every instance is primary');
    else this.#logger.info(`${this.#name}: checking in at ${this.#nodes.join(', ')}`);

    const hasLeft = leaveAtShutdown({ leave: () => void this.leave(), leaveAtExit: () => this.#leaveAtExit(work) });
    const membership = this.#takePart(work, Boolean(options.retry)).finally(hasLeft);
    this.#ended = membership.catch(() => {});
    await membership;
    if (this.#failure) throw this.#failure.error;
    if (this.#machine.over === 'superseded') throw new SupersededError();
    if (this.#machine.over === 'rejected') throw new RejectedError(String(this.#machine.failure));
  }

  /**
   * Runs one term after the other, until the pool is left.
   *
   * @param {(lease: Lease) => Promise<unknown>} work
   * @param {boolean} retry
   */
  async #takePart(work, retry) {
    if (this.#state) this.#machine.supersedes = await this.#state.open();
    const checkIns = this.#checkIn();
    while (!this.#machine.over) {
      await flush(); // before the work begins
      if (this.#grant) await this.#runTerm(this.#grant, work, retry);
      else if (!this.#machine.over) await this.#pause(CHECK);
    }
    await checkIns;
    await this.#state?.close();
    await flush();
  }

  /**
   * @param {import('./term.js').Grant} grant
   * @param {(lease: Lease) => Promise<unknown>} work
   * @param {boolean} retry
   */
  async #runTerm(grant, work, retry) {
    this.#awaitsRoleUntil = -Infinity;
    this.#term = new Term(grant, {
      machine: this.#machine,
      clock: this.#clock,
      warn: (text, ...details) => this.#warn(text, ...details),
      wake: () => this.#wake(),
      pause: (millis) => this.#pause(millis),
      work,
      onFailure: (error) => {
        if (retry) {
          this.#warn('the error of the work:', error);
        } else {
          this.#failure = { error };
          this.leave();
        }
      },
    });
    await this.#term.run();
    this.#term = null;
    const block = grant.stopReason(this.#clock()) === 'LEASE_ENDED' && this.#eventLoop.blockSince(grant.end);
    if (block) this.#warn(`the lease of epoch ${grant.epoch} wasn't renewed: ${block}`);
  }

  /** @returns {Promise<boolean>} */
  async waitForRole() {
    if (!this.#started) throw new Error('call run() before you wait for the role');
    while (this.#awaitsRole()) await sleep(ROLE_CHECK);
    return this.#machine.registered;
  }

  /** @returns {boolean} whether the first lease may be about to begin */
  #awaitsRole() {
    if (this.#leaving || this.#machine.over) return false;
    return (!this.#machine.registered || this.#grant !== null) && this.#clock() < this.#awaitsRoleUntil;
  }

  /** @returns {Promise<void>} */
  leave() {
    if (this.#started && !this.#leaving && !this.#machine.over) this.#logger.info(`${this.#name}: leaves the pool`);
    this.#leaving = true;
    this.#machine.leave(this.#clock());
    this.#wake();
    return this.#term?.ownsCaller ? Promise.resolve() : this.#ended; // work and jobs must not wait for themselves
  }

  /** @returns {Promise<void>} */
  [Symbol.asyncDispose]() {
    return this.leave();
  }

  /**
   * Leaves during `process.exit()`, unless that cuts work or a job off.
   *
   * @param {(lease: Lease) => Promise<unknown>} work
   */
  #leaveAtExit(work) {
    const now = this.#clock(), { route } = this.#connection;
    if (!route || !this.#machine.registered) return;
    this.#machine.leave(now);
    if (this.#grant && work === hold) this.#machine.stopped(now, this.#grant);
    const pending = this.#machine.inFlight ?? this.#machine.nextRequest(now);
    const request = /** @type {{ path: string, body: object, leaves: boolean } | null} */ (pending);
    if (request?.leaves) sendLastRequest(request, route);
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
    if (unknown.length) this.#warn(`ignores ${unknown.join(', ')}; the options are ${known.join(', ')}`);
  }

  /**
   * @param {string} text
   * @param {unknown[]} details
   */
  #warn(text, ...details) {
    this.#logger.warn(`${this.#name}: ${text}`, ...details);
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

  /** @returns {import('./term.js').Grant | null} */
  get #grant() {
    return this.#machine.grant;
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
          this.#warn('a listener has failed:', error);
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
        if (!this.#machine.over) await this.#pause(this.#machine.due > now ? this.#machine.due - now : CHECK);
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
    this.#wake();
    this.#eventLoop.stop();
    this.#connection.close();
  }
}

/** @type {(lease: Lease) => Promise<unknown>} the work of a member that has only jobs */
const hold = async ({ signal }) => signal.aborted || new Promise((resolve) => signal.addEventListener('abort', resolve));

module.exports = { Member, RejectedError, SupersededError };
