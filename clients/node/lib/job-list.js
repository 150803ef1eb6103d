// The jobs that an application has scheduled, and their description in each check-in.
'use strict';

const { randomInt } = require('./builtins.js').crypto;
const { check, checkFunction } = require('./limits.js');

/** @import { Delay, JobOptions, JobRun } from '../index.cjs' */
/**
 * @typedef {object} JobDescription as in job_report.proto
 * @property {string} name
 * @property {string} [cron]
 * @property {number} [delayMs]
 * @property {number} [catchUpMs]
 * @property {number} [timeLimitMs]
 * @property {boolean} repeatInterrupted
 * @property {boolean} stoppable
 */
/** @typedef {{ description: JobDescription, body: (run: JobRun) => unknown }} Job */

const MAX_JOBS = 1_000;
const MAX_CRON = 256; // characters
const YEAR = 365 * 86_400_000; // ms
const OPTIONS = ['catchUpMs', 'repeatInterrupted', 'timeLimitMs'];

class JobList {
  /** @type {Job[]} */
  jobs = [];
  accepted = 0; // number of the first jobs that a node has found valid
  #firstRevision = randomInt(1, 2 ** 47); // differs from those of an earlier process with this instance id
  #storedRevision = 0;

  /**
   * Throws if a node could never accept the job. Only a node parses a cron line.
   *
   * @param {string} name
   * @param {string | Delay} when
   * @param {Job['body']} body
   * @param {JobOptions} options
   */
  add(name, when, body, options) {
    const isName = typeof name === 'string' && /^[A-Za-z0-9._:-]{1,64}$/.test(name);
    check(isName, 'the name of a job', '1 to 64 of [A-Za-z0-9._:-]', name);
    check(!this.jobs.some((job) => job.description.name === name), 'the name of a job', 'unique', name);
    check(this.jobs.length < MAX_JOBS, 'the number of jobs', `at most ${MAX_JOBS}`, this.jobs.length + 1);
    checkFunction(`the job ${name}`, body);
    const description = { name, ...scheduleOf(name, when), ...checkedOptions(name, options), stoppable: true };
    this.jobs.push({ description, body });
  }

  /** @param {Record<string, unknown>} body of a check-in */
  attachTo(body) {
    if (!this.jobs.length) return;
    const revision = this.#firstRevision + this.jobs.length;
    const jobs = revision === this.#storedRevision ? undefined : this.jobs.map((job) => job.description);
    body.jobReport = { jobs, revision, omitRecords: true };
  }

  /**
   * @param {{ jobs?: JobDescription[] } | undefined} report of a check-in that has succeeded
   * @param {number} storedRevision in its response
   */
  answered(report, storedRevision) {
    this.accepted = report?.jobs?.length ?? this.accepted;
    this.#storedRevision = storedRevision;
  }

  /** Removes the jobs that no node has accepted yet. An invalid one fails each check-in, and so each renewal. */
  dropUnaccepted() {
    this.jobs.length = this.accepted;
  }
}

/**
 * @param {string} name
 * @param {string | Delay} when
 * @returns {{ cron: string } | { delayMs: number }}
 */
function scheduleOf(name, when) {
  if (typeof when === 'string') {
    check(when.trim() !== '' && when.length <= MAX_CRON, `the cron line of ${name}`, `1 to ${MAX_CRON} characters`, when);
    return { cron: when };
  }
  const delayMs = typeof when === 'object' && typeof when?.total === 'function' ? when.total('milliseconds') : when;
  return { delayMs: wholeSeconds(`the delay of ${name}`, delayMs) };
}

/**
 * @param {string} name
 * @param {JobOptions} options
 * @returns {Pick<JobDescription, 'catchUpMs' | 'timeLimitMs' | 'repeatInterrupted'>}
 */
function checkedOptions(name, options) {
  check(typeof options === 'object' && options !== null, `the options of ${name}`, 'an object', options);
  for (const option of Object.keys(options)) {
    check(OPTIONS.includes(option), `an option of ${name}`, `one of ${OPTIONS.join(', ')}`, option);
  }
  const { catchUpMs, repeatInterrupted = false, timeLimitMs } = options;
  if (catchUpMs !== undefined) wholeSeconds(`catchUpMs of ${name}`, catchUpMs);
  check(typeof repeatInterrupted === 'boolean', `repeatInterrupted of ${name}`, 'a boolean', repeatInterrupted);
  if (timeLimitMs !== undefined) {
    const isValid = Number.isInteger(timeLimitMs) && timeLimitMs > 0 && timeLimitMs <= YEAR;
    check(isValid, `timeLimitMs of ${name}`, 'an integer from 1 to 365 days in milliseconds', timeLimitMs);
  }
  return { catchUpMs, repeatInterrupted, timeLimitMs };
}

/**
 * @param {string} field
 * @param {unknown} millis
 * @returns {number}
 */
function wholeSeconds(field, millis) {
  const isValid = typeof millis === 'number' && millis >= 1_000 && millis <= YEAR && millis % 1_000 === 0;
  check(isValid, field, 'whole seconds in milliseconds, from 1000 to 365 days', millis);
  return Number(millis);
}

module.exports = { JobList };
