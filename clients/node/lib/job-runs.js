// The runs of jobs in one term, by the rules of docs/reference/job-protocol.md. It has no timers and no network.
//
// `now` is in milliseconds of the lease clock. Due times are those of the wall clock.
'use strict';

/** @import { JobStopReason } from '../index.cjs' */
/** @import { Job } from './job-list.js' */
/**
 * @typedef {object} Run
 * @property {Job} job
 * @property {string} due as the node has named it
 * @property {number} begin
 * @property {number} deadline by its time limit
 * @property {JobStopReason | null} interrupt
 */
/**
 * @typedef {object} JobState
 * @property {Job} job
 * @property {number} next when to ask about it, by the wall clock
 * @property {Run | null} run
 * @property {'nothing' | 'answer' | 'report'} lacks before a release: the answer to a question, or the report of an end
 * @property {{ due: string, durationMs: number, incident?: string, errorType?: string }} [lastRun]
 * @property {number} failures in a row
 * @property {string} failure the latest one, for people
 */
/** @typedef {{ epoch: string, now: string, jobs: { job: Job['description'], lastRun?: object, startNone: boolean }[] }} PlanJobs */
/** @typedef {{ jobs?: { name: string, start?: string, next?: string, warnings?: string[] }[], problem?: string }} JobPlan */
/**
 * @typedef {object} JobRequests
 * @property {string} [holdForMs]
 * @property {{ job: string, due: string }[]} [stops]
 * @property {string} [runsAtStop]
 * @property {boolean} [givesWay]
 * @property {string} [revision]
 */
/**
 * @typedef {object} HeldLease
 * @property {number} epoch
 * @property {string[]} leftovers
 * @property {(now: number) => JobStopReason | null} endReason
 * @property {(now: number) => void} distrust
 */

const MAX_ASKED = 100; // jobs in one question
const RETRY = 1_000; // ms until a question is repeated
const CLOCK_JUMP = 2_000; // ms
const FAILURES = 3; // in a row, after which a job is reported
const MAX_FAILING = 8;
// How many ms a release waits for the cluster. After a failure of nodes, a majority serves again within 20 s.
const PATIENCE = { nothing: 0, answer: 5_000, report: 20_000 };

class JobRuns {
  /** @type {Set<Run>} */
  running = new Set();
  isDraining = false;
  /** @type {{ jobs: Job[], accepted: number }} */
  #list = { jobs: [], accepted: 0 };
  /** @type {Map<string, JobState>} */
  #states = new Map();
  /** @type {Run[]} */
  #starts = [];
  /** @type {PlanJobs | null} */
  #question = null; // until the next response. After a failed question, a check-in without one renews the lease
  #retryAt = -Infinity;
  #problem = ''; // the latest one that was logged
  #revision = '';
  #wallOffset = -Infinity;
  #closes = false;
  #quietSince = Infinity; // since when no job runs, and none may start
  #heldUntil = -Infinity;
  #givesWay = false;
  #interrupts = false;
  /** @type {Set<Run> | null} */
  #awaited = null; // during a planned move: the runs that were in progress when it began, and still are
  #lease; #warn; #wallClock;

  /**
   * @param {HeldLease} lease
   * @param {(line: string) => void} warn
   * @param {() => number} wallClock
   */
  constructor(lease, warn, wallClock = () => Date.now()) {
    this.#lease = lease;
    this.#warn = warn;
    this.#wallClock = wallClock;
  }

  /** @param {{ jobs: Job[], accepted: number }} list whose accepted jobs run from now on; it may grow */
  open(list) {
    this.#list = list;
  }

  /**
   * Applies the time that has passed. Call it before each decision.
   *
   * @param {number} now
   * @param {boolean} closes whether the instance itself ends the term
   */
  advance(now, closes) {
    for (const job of this.#list.jobs.slice(this.#states.size, this.#list.accepted)) {
      this.#states.set(job.description.name, { job, next: 0, run: null, lacks: 'nothing', failures: 0, failure: '' });
    }
    const wallOffset = this.#wallClock() - now;
    if (wallOffset < this.#wallOffset - CLOCK_JUMP) this.#planAllAgain();
    this.#wallOffset = wallOffset;
    this.#closes = closes;
    this.#awaited = this.isDraining || now < this.#heldUntil ? (this.#awaited ?? new Set(this.running)) : null;
    this.#quietSince = this.#mayStart || this.running.size ? Infinity : Math.min(this.#quietSince, now);
  }

  /** @returns {boolean} whether a move has reached the point at which the work must stop */
  get stepsDown() {
    return this.isDraining && !this.#postponesMove;
  }

  /** @returns {boolean} */
  get #mayStart() {
    return !this.#closes && (!this.#awaited || this.#postponesMove);
  }

  /** @returns {boolean} whether everything continues as usual, although a move has begun */
  get #postponesMove() {
    if (!this.#awaited || this.#interrupts) return false;
    if (!this.#givesWay) return this.#awaited.size > 0;
    return this.running.size > 0 || this.#question?.jobs[0].startNone === false;
  }

  /**
   * @param {number} now
   * @returns {boolean} whether no run and no missing response keeps the lease from being released
   */
  allowsRelease(now) {
    if (this.running.size) return false;
    if (this.#lease.endReason(now)) return true;
    return this.#states.values().every(({ lacks }) => lacks === 'nothing' || now >= this.#quietSince + PATIENCE[lacks]);
  }

  /** @returns {string[]} the jobs whose last run has ended without the cluster knowing it */
  get unreported() {
    return [...this.#states].filter(([, state]) => state.lacks === 'report').map(([name]) => name);
  }

  /**
   * @param {number} now
   * @returns {number} the next time at which something is to be done without an event
   */
  nextDeadline(now) {
    const dueTimes = this.#states.values().map((state) => state.next - this.#wallOffset);
    const limits = this.running.values().map((run) => run.deadline);
    return Math.min(...[...dueTimes, ...limits, this.#retryAt, this.#heldUntil].filter((time) => time > now));
  }

  /**
   * @param {number} now
   * @returns {boolean}
   */
  hasQuestion(now) {
    return !this.#question && now >= this.#retryAt && !this.#lease.endReason(now) && this.#toAsk(now).length > 0;
  }

  /**
   * @param {number} now
   * @returns {PlanJobs} the question that `hasQuestion` has announced
   */
  ask(now) {
    const states = this.#toAsk(now).sort((a, b) => a.next - b.next).slice(0, MAX_ASKED);
    const startNone = !this.#mayStart;
    for (const state of states) {
      if (state.lacks === 'nothing') state.lacks = 'answer';
    }
    this.#retryAt = now + RETRY;
    this.#question = {
      epoch: String(this.#lease.epoch),
      now: new Date(Math.round(now + this.#wallOffset)).toISOString(),
      jobs: states.map(({ job, lastRun }) => ({ job: job.description, lastRun, startNone })),
    };
    return this.#question;
  }

  /**
   * @param {number} now
   * @returns {JobState[]}
   */
  #toAsk(now) {
    const dueUntil = this.#mayStart ? Math.round(now + this.#wallOffset) : -Infinity;
    return [...this.#states.values()].filter(({ run, lacks, next }) => !run && (lacks !== 'nothing' || next <= dueUntil));
  }

  /** @returns {{ failingParts?: object[], awaitedJob?: string } | undefined} the field `work` of a check-in */
  get workReport() {
    const [leftover] = this.#lease.leftovers;
    const waitingWork = leftover && !this.#closes && !this.isDraining ? [{ member: 'work', reason: `waits for ${leftover}` }] : [];
    const failingJobs = [...this.#states]
      .filter(([, state]) => state.failures >= FAILURES)
      .map(([job, state]) => ({ job, reason: state.failure }));
    const failingParts = [...waitingWork, ...failingJobs].slice(0, MAX_FAILING);
    const [oldest] = this.running;
    const awaitedJob = this.isDraining ? (oldest?.job.description.name ?? leftover) : undefined;
    return failingParts.length || awaitedJob ? { failingParts, awaitedJob } : undefined;
  }

  /**
   * Applies a response that has confirmed the epoch.
   *
   * @param {number} now
   * @param {PlanJobs | undefined} question of its check-in
   * @param {{ role: string, jobPlan?: JobPlan, jobRequests?: JobRequests }} response
   */
  answered(now, question, { role, jobPlan, jobRequests }) {
    this.#question = null;
    if (question) this.#followPlan(now, question, jobPlan ?? {});
    this.isDraining = role === 'ROLE_DRAINING';
    this.#followRequests(now, jobRequests ?? {});
  }

  /**
   * @param {number} now
   * @param {PlanJobs} question
   * @param {JobPlan} plan
   */
  #followPlan(now, question, { jobs, problem }) {
    if (problem || !jobs?.length) {
      const text = problem || 'the agent or node has ignored the request. Upgrade it first';
      if (text !== this.#problem) this.#warn(`no job can start or end: ${text}`);
      this.#problem = text;
      this.#retryAt = now + RETRY;
      return;
    }
    this.#problem = '';
    this.#retryAt = -Infinity;
    for (const { name, start, next, warnings = [] } of jobs) {
      const state = this.#states.get(name);
      if (!state || state.run) continue;
      for (const warning of warnings) this.#warn(`job ${name}: ${warning}`);
      state.lacks = 'nothing';
      state.next = next ? Date.parse(next) : Infinity;
      // A node that calls a job due and doesn't start it must not be flooded.
      if (state.next <= Date.parse(question.now) && !question.jobs[0].startNone) state.next = Date.parse(question.now) + RETRY;
      if (start) this.#start(now, state, start);
    }
  }

  /**
   * @param {number} now
   * @param {JobState} state
   * @param {string} due
   */
  #start(now, state, due) {
    const { job } = state;
    state.run = { job, due, begin: now, deadline: now + (job.description.timeLimitMs ?? Infinity), interrupt: null };
    this.running.add(state.run);
    this.#starts.push(state.run);
  }

  /**
   * @param {number} now
   * @param {JobRequests} requests
   */
  #followRequests(now, { holdForMs = '0', stops = [], runsAtStop, givesWay = false, revision = '0' }) {
    this.#heldUntil = now + Number(holdForMs);
    this.#givesWay = givesWay;
    this.#interrupts = runsAtStop === 'RUNS_AT_STOP_INTERRUPT';
    for (const run of this.running) {
      const isNamed = stops.some(({ job, due }) => job === run.job.description.name && Date.parse(due) === Date.parse(run.due));
      if (isNamed || this.#interrupts) run.interrupt = this.stopReason(now, run) ?? (isNamed ? 'STOPPED' : 'INTERRUPTED');
    }
    if (revision !== '0' && revision !== this.#revision) {
      this.#revision = revision;
      this.#planAllAgain();
    }
  }

  #planAllAgain() {
    for (const state of this.#states.values()) state.next = 0;
  }

  /** @returns {Run[]} the runs that must begin. Report the end of each with `ended` */
  takeStarts() {
    return this.#starts.splice(0);
  }

  /**
   * The first reason stays.
   *
   * @param {number} now
   * @param {Run} run
   * @returns {JobStopReason | null}
   */
  stopReason(now, run) {
    run.interrupt ??= this.#lease.endReason(now) ?? (now >= run.deadline ? 'TIMED_OUT' : null);
    return run.interrupt;
  }

  /**
   * @param {number} now
   * @param {Run} run
   * @param {string} [errorType] if it has thrown
   */
  ended(now, run, errorType) {
    const state = /** @type {JobState} */ (this.#states.get(run.job.description.name));
    const interrupt = this.stopReason(now, run);
    state.run = null;
    this.running.delete(run);
    this.#awaited?.delete(run);
    if (interrupt && errorType) this.#lease.distrust(now);
    if (this.#lease.endReason(now)) return; // the next primary reports it

    const incident = interrupt ?? (errorType ? 'FAILED' : undefined);
    const durationMs = Math.round(now - run.begin);
    state.lastRun = { due: run.due, durationMs, incident: incident && `JOB_INCIDENT_KIND_${incident}`, errorType };
    state.lacks = 'report';
    state.next = 0;
    if (incident === 'FAILED' || incident === 'TIMED_OUT') {
      state.failures++;
      state.failure = interrupt ? 'time limit' : String(errorType);
    } else if (!incident) {
      state.failures = 0;
    }
  }
}

module.exports = { JobRuns };
