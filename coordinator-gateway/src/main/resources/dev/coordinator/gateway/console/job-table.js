/** Table of jobs with their runs and actions, for the page of all jobs and for that of a pool. */

/** @import {Preview} from './request-form.js' */
/** @import {Context, Job, JobRun, Pool, Tone} from './types.js' */

import { encodeName, get, post } from './api.js';
import { h } from './dom.js';
import { rough } from './durations.js';
import { words } from './format.js';
import { actionButton, badge, clock, commandLine, counted, errorOutput, icon, missingErrorOutput, number, toneOf } from './parts.js';
import { RequestForm, sentences } from './request-form.js';
import { toPool } from './route.js';

/** @type {Record<string, Tone>} */
const RESULT_TONES = { ok: 'good', failed: 'bad', interrupted: 'doubtful', unreadable: 'doubtful' };

/** @type {Record<string, string>} */
const STOP_REASONS = { JOB_INCIDENT_KIND_TIMED_OUT: 'reached its time limit', JOB_INCIDENT_KIND_STOPPED: 'was stopped by an operator' };

const VERBS = {
  run: {
    words: 'Run now',
    effect: ['The primary would start one run now.', 'The schedule stays as it is.'],
    done: 'requested a run of',
  },
  stop: {
    words: 'Stop run',
    effect: ['It counts as failed, and is not repeated.'],
    done: 'requested the stop of a run of',
  },
  pause: {
    words: 'Pause',
    effect: ['No scheduled run would start until the job is resumed.', 'None counts as missed. A run in progress continues.'],
    done: 'paused',
  },
  resume: {
    words: 'Resume',
    effect: ['The job would run again at its next due time.', 'The due times within the pause are not made up. A run that was due before the pause, or whose fixed delay has passed, starts at once.'],
    done: 'resumed',
  },
};

export class JobTable {
  #context;
  #changed;

  /**
   * @param {Context} context
   * @param {() => void} changed is called after an action
   */
  constructor(context, changed) {
    this.#context = context;
    this.#changed = changed;
  }

  /**
   * @param {Job[]} jobs
   * @param {number} now
   * @param {boolean} withPools whether each job links to its pool
   */
  render(jobs, now, withPools) {
    const headings = ['Job', 'Status', 'Schedule', 'Next run', 'Last runs', h('span', { class: 'unseen' }, 'Actions')];
    return h(
      'table',
      { class: 'stacks job-table' },
      h('caption', { class: 'unseen' }, 'Jobs'),
      h('thead', {}, h('tr', {}, headings.map((heading) => h('th', { scope: 'col' }, heading)))),
      h('tbody', {}, byUrgency(jobs).map((job) => this.#row(job, now, withPools))),
    );
  }

  /** @type {(job: Job, now: number, withPool: boolean) => HTMLElement} */
  #row = (job, now, withPool) => {
    const key = `${job.pool} ${job.name}`;
    const notes = [
      job.pause && `paused by ${job.pause.actor}${job.pause.comment && `: ${job.pause.comment}`}`,
      recovery(job, now),
      job.background && `${counted(job.background.count, 'run')} in the background`,
      job.missed !== '0' && `${number(job.missed)} missed`,
      job.interrupted !== '0' && `${number(job.interrupted)} interrupted`,
    ].filter(Boolean);
    return h(
      'tr',
      { 'data-key': key },
      h(
        'th',
        { scope: 'row' },
        titleOf(job),
        job.source?.file && h('small', { class: 'reason' }, `${job.source.file}:${job.source.line}`),
        withPool && h('small', { class: 'reason' }, h('a', { href: toPool(job.pool) }, job.pool)),
      ),
      h('td', {}, h('span', { class: 'chips' }, status(job)), notes.length > 0 && h('small', { class: 'reason' }, notes.join('; '))),
      h('td', { 'data-label': 'Schedule' }, job.schedule ? h('code', {}, job.schedule) : 'unknown', ' ', h('small', {}, job.timeZone), limit(job)),
      h('td', { 'data-label': 'Next run' }, job.withoutPrimary ? badge('bad', 'no primary') : job.nextRun ? clock(job.nextRun, now) : '–'),
      h('td', { class: 'wide' }, runs(job, now)),
      h('td', { class: 'buttons' }, this.#verbs(job).map((verb) => actionButton(`${verb} job ${key}`, `${VERBS[verb].words}…`, () => this.#ask(verb, job), key))),
    );
  };

  /**
   * The buttons of a job for the head of its page.
   *
   * @param {Job} job
   */
  buttons(job) {
    const words = { run: 'Run now', stop: 'Stop run', pause: 'Pause job', resume: 'Resume job' };
    return this.#verbs(job).map((verb) => actionButton(`${verb} job`, `${words[verb]}…`, () => this.#ask(verb, job)));
  }

  /** @type {(job: Job) => (keyof typeof VERBS)[]} */
  #verbs = (job) => {
    const isRunning = job.result === 'JOB_RESULT_RUNNING';
    /** @type {(keyof typeof VERBS)[]} */
    const stop = job.stoppable && (isRunning || job.background) ? ['stop'] : [];
    /** @type {(keyof typeof VERBS)[]} */
    const run = isRunning && job.stoppable ? [] : ['run'];
    return this.#context.rights.mayOperate(job.pool) ? [...run, ...stop, job.pause ? 'resume' : 'pause'] : [];
  };

  /**
   * @param {keyof typeof VERBS} verb
   * @param {Job} job
   */
  #ask(verb, job) {
    const confirm = VERBS[verb].words;
    new RequestForm(this.#context, {
      title: `${confirm}: ${titleOf(job)} of ${job.pool}`,
      confirm,
      command: (comment) => commandLine(`jobs ${verb}`, [job.pool, job.name], { comment }),
      preview: () => this.#preview(verb, `pools/${encodeName(job.pool)}`, job.name),
    });
  }

  /**
   * @param {keyof typeof VERBS} verb
   * @param {string} poolPath
   * @param {string} name of the job
   * @returns {Promise<Preview>}
   */
  async #preview(verb, poolPath, name) {
    const path = `${poolPath}/jobs/${encodeName(name)}`;
    // The pool comes first, so that an action between the two reads leads to a refusal.
    /** @type {{pool: Pool}} */
    const { pool } = await get(poolPath);
    /** @type {{job: Job}} */
    const { job } = await get(path);
    // A dialog that has stayed open must not stop the next run.
    const due = verb !== 'stop' ? undefined : job.result === 'JOB_RESULT_RUNNING' ? job.lastRun : job.background?.firstDue;
    const obstacle = obstacleTo(verb, job);
    const run = due ? [`The primary would stop the run that was due at ${clock(due, this.#context.now)}.`] : [];
    /** @type {Preview['send']} */
    const send = async (body) => {
      await post(`${path}:${verb}`, { ...body, due, epoch: pool.primary?.epoch ?? '0', lastAction: pool.lastAction });
      this.#context.notice.report(`You ${VERBS[verb].done} the job ${titleOf(job)} of ${job.pool}.`);
      this.#changed();
    };
    return { content: sentences(obstacle ? [obstacle] : [...run, ...VERBS[verb].effect]), isPossible: !obstacle, send };
  }
}

/**
 * Returns why the action would do nothing.
 *
 * @type {(verb: keyof typeof VERBS, job: Job) => string | false | undefined}
 */
function obstacleTo(verb, job) {
  const isRunning = job.result === 'JOB_RESULT_RUNNING';
  return {
    run: job.withoutPrimary ? `No run would start, because ${job.pool} has no primary.` : isRunning && 'A run is in progress.',
    stop: !isRunning && !job.background && 'No run is in progress.',
    pause: job.pause && `The job is already paused by ${job.pause.actor}.`,
    resume: !job.pause && 'The job is not paused.',
  }[verb];
}

/** @param {Job} job */
const titleOf = (job) => job.source?.title || job.name;

/** @param {Job} job */
const limit = (job) => Number(job.timeLimitMs) > 0 && h('small', { class: 'reason' }, `at most ${rough(Number(job.timeLimitMs))}`);

/**
 * Returns the jobs that need attention first, the most urgent at the top, and the others in their order.
 *
 * @param {Job[]} jobs
 */
function byUrgency(jobs) {
  /** @param {Job} job */
  const urgency = ({ findings }) => Math.min(Number.MAX_SAFE_INTEGER, ...findings.map((each) => (each.severity === 'SEVERITY_PROBLEM' ? 0 : each.rank)));
  return [...jobs].sort((one, other) => urgency(one) - urgency(other));
}

/**
 * Names the first success after the latest failure.
 *
 * @type {(job: Job, now: number) => string}
 */
function recovery({ runs }, now) {
  const failure = runs.findIndex((run) => run.result === 'JOB_RESULT_FAILED');
  const success = runs.slice(0, Math.max(0, failure)).findLast((run) => run.result === 'JOB_RESULT_OK');
  return success ? `recovered with the run of ${clock(success.started ?? success.due, now)}` : '';
}

/** @param {Job} job */
function status(job) {
  const result = words(job.result, 'JOB_RESULT_');
  const badges = [
    ...job.findings.map((each) => h('span', { title: each.text }, badge(toneOf(each.severity), each.title.replace(/^job /, '') || each.text))),
    job.paused && badge('plain', 'paused'),
    Number(job.heldForMs) > 0 && badge('plain', 'held for a drain'),
    job.runRequested && badge('plain', 'run requested'),
    result === 'running' && badge('plain', result),
  ].filter(Boolean);
  return badges.length > 0 ? badges : badge(RESULT_TONES[result] ?? 'plain', result === 'none' ? 'not run yet' : result);
}

/**
 * A strip of the last runs, then the last run and the last failed one with its error. The others unfold.
 *
 * @type {(job: Job, now: number) => unknown[] | string}
 */
function runs(job, now) {
  if (job.runs.length === 0) {
    return job.lastRun ? clock(job.lastRun, now) : '–';
  }
  const failed = job.runs.find((run) => run.result === 'JOB_RESULT_FAILED');
  const first = job.runs.filter((run, index) => index === 0 || run === failed);
  const list = (/** @type {JobRun[]} */ some) => h('ul', { class: 'runs' }, some.map((run) => runLine(run, now)));
  return [
    strip(job, now),
    list(first),
    (failed || job.findings.length > 0) && labelledErrorOutput(job.lastIncident, failed, now),
    failed && !STOP_REASONS[failed.incidentKind] && !job.lastIncident?.errorOutput && missingErrorOutput(failed.instanceId),
    job.runs.length > first.length && h('details', {}, h('summary', {}, `The last ${job.runs.length} runs`), list(job.runs)),
  ];
}

/**
 * Names the run to which the output belongs, unless that is the failed run just above it.
 *
 * @type {(incident: Job['lastIncident'], failed: JobRun | undefined, now: number) => unknown}
 */
function labelledErrorOutput(incident, failed, now) {
  const isOfOtherRun = incident?.errorOutput && incident.due && incident.due !== failed?.due;
  return [isOfOtherRun && h('div', {}, `Error output of the run due ${clock(incident.due, now)}:`), errorOutput(incident)];
}

/**
 * One mark for each run, the oldest on the left. A run that has gone wrong is taller, so that colour is not the only sign.
 *
 * @type {(job: Job, now: number) => HTMLElement}
 */
function strip(job, now) {
  const oldestFirst = [...job.runs].reverse();
  const label = `The last runs, oldest first: ${oldestFirst.map((run) => words(run.result, 'JOB_RESULT_')).join(', ')}`;
  const marks = oldestFirst.map((run) => h('i', { class: toneOfRun(run), title: runText(run, now) }));
  return h('span', { class: 'run-strip', role: 'img', 'aria-label': label }, marks);
}

/** @type {(run: JobRun) => Tone} */
const toneOfRun = (run) => RESULT_TONES[words(run.result, 'JOB_RESULT_')] ?? 'plain';

/** @type {(run: JobRun, now: number) => HTMLElement} */
const runLine = (run, now) => h('li', { class: toneOfRun(run) }, icon(toneOfRun(run)), runText(run, now));

/** @type {(run: JobRun, now: number) => string} */
function runText(run, now) {
  const result = STOP_REASONS[run.incidentKind] ?? words(run.result, 'JOB_RESULT_');
  const facts = [
    `${clock(run.started ?? run.due, now)} ${result}${run.instanceId && ` on ${run.instanceId}`}`,
    run.durationMs !== undefined && rough(Number(run.durationMs)),
    run.exitStatus !== undefined && `exit status ${run.exitStatus}`,
    run.requested && 'requested',
  ];
  return facts.filter(Boolean).join(' · ');
}
