/** Table of jobs with their runs and actions, for the page of all jobs and for that of a pool. */

/** @import {Context, Job, JobRun, Tone} from './types.js' */

import { announce } from './announce.js';
import { encodeName, get, post } from './api.js';
import { open } from './dialog.js';
import { fill, h } from './dom.js';
import { rough } from './durations.js';
import { words } from './format.js';
import { actionButton, badge, clock, command, commandLine, counted, errorOutput, icon, missingErrorOutput, notice, number, toneOf } from './parts.js';
import { RequestForm, messageOf, operationFailed } from './request-form.js';
import { toPool } from './route.js';

/** @type {Record<string, Tone>} */
const RESULT_TONES = { ok: 'good', failed: 'bad', interrupted: 'doubtful', unreadable: 'doubtful' };

/** @type {Record<string, string>} */
const STOP_REASONS = { JOB_INCIDENT_KIND_TIMED_OUT: 'reached its time limit', JOB_INCIDENT_KIND_STOPPED: 'was stopped by an operator' };

const VERBS = {
  run: {
    words: 'Run now',
    effect: ['The primary would start one run now.', 'The schedule stays as it is.'],
    done: 'A run was requested',
  },
  stop: {
    words: 'Stop run',
    effect: ['The primary would stop the run in progress, or else the oldest one that works in the background.', 'It counts as failed, and is not repeated.'],
    done: 'The run was asked to stop',
  },
  pause: {
    words: 'Pause',
    effect: ['No scheduled run would start until the job is resumed.', 'None counts as missed. A run in progress continues.'],
    done: 'The job was paused',
  },
  resume: {
    words: 'Resume',
    effect: ['The job would run again at its next due time.', 'The due times within the pause are not made up. A run that was due before the pause, or whose fixed delay has passed, starts at once.'],
    done: 'The job was resumed',
  },
};

export class JobTable {
  #context;
  #changed;
  /** The result of the last action. */
  #done = '';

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

  /** The result of the last action, until it is dismissed. */
  renderNotice() {
    const onclick = () => {
      this.#done = '';
      this.#context.redraw();
    };
    return this.#done && notice({ id: 'job-notice', tone: 'plain', onclick }, h('p', {}, this.#done));
  }

  /** @type {(job: Job, now: number, withPool: boolean) => HTMLElement} */
  #row = (job, now, withPool) => {
    const key = `${job.pool} ${job.name}`;
    const notes = [
      job.pause && `paused by ${job.pause.actor}${job.pause.comment && `: ${job.pause.comment}`}`,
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
      h('td', { 'data-label': 'Next run' }, job.nextRun ? clock(job.nextRun, now) : '–'),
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
    return this.#context.offersActions ? [...run, ...stop, job.pause ? 'resume' : 'pause'] : [];
  };

  /**
   * @param {keyof typeof VERBS} verb
   * @param {Job} job
   */
  async #ask(verb, job) {
    const { pool, name } = job;
    const { words: confirm, done } = VERBS[verb];
    const form = new RequestForm();
    // A dialog that has stayed open must not stop the next run.
    const due = verb !== 'stop' ? undefined : job.result === 'JOB_RESULT_RUNNING' ? job.lastRun : job.background?.firstDue;
    const dialog = open({
      title: `${confirm}: ${titleOf(job)} of ${pool}`,
      confirm,
      content: [form.effect, form.fields()],
      confirmed: async () => {
        try {
          await post(`pools/${encodeName(pool)}/jobs/${encodeName(name)}:${verb}`, { due, comment: form.comment, requestedBy: form.requestedBy() });
          this.#done = `${done}: ${titleOf(job)} of ${pool}.`;
          announce(this.#done);
          this.#changed();
          return true;
        } catch (failure) {
          dialog.fail(operationFailed(failure, this.#context));
          return false;
        }
      },
    });
    const showCommand = () => fill(form.equivalent, command(commandLine(`jobs ${verb}`, [pool, name], { comment: form.comment })));
    form.reason.oninput = showCommand;
    showCommand();
    form.reason.focus();
    dialog.enable(false);
    const obstacle = verb === 'run' ? await obstacleToRun(pool) : '';
    fill(form.effect, (obstacle ? [obstacle] : VERBS[verb].effect).map((sentence) => h('p', {}, sentence)));
    form.effect.classList.toggle('bad', obstacle !== '');
    dialog.enable(obstacle === '');
  }
}

/**
 * Returns why no run would start in this pool; empty if one would.
 *
 * @param {string} name
 */
async function obstacleToRun(name) {
  try {
    const { pool } = await get(`pools/${encodeName(name)}`);
    return pool.primary ? '' : `No run would start, because ${name} has no primary.`;
  } catch (failure) {
    return `There is no preview: ${messageOf(failure)}`;
  }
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
  const list = (/** @type {JobRun[]} */ some) => h('ul', { class: 'runs' }, some.map((run) => runLine(job, run, now)));
  return [
    strip(job, now),
    list(first),
    (failed || job.findings.length > 0) && labelledErrorOutput(job.lastIncident, failed, now),
    failed && !stopReason(job, failed) && !job.lastIncident?.errorOutput && missingErrorOutput(failed.instanceId),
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
  const marks = oldestFirst.map((run) => h('i', { class: toneOfRun(run), title: runText(job, run, now) }));
  return h('span', { class: 'run-strip', role: 'img', 'aria-label': label }, marks);
}

/** @type {(run: JobRun) => Tone} */
const toneOfRun = (run) => RESULT_TONES[words(run.result, 'JOB_RESULT_')] ?? 'plain';

/** @type {(job: Job, run: JobRun, now: number) => HTMLElement} */
const runLine = (job, run, now) => h('li', { class: toneOfRun(run) }, icon(toneOfRun(run)), runText(job, run, now));

/**
 * The record of a run only says that it has failed. The job's last incident tells whether it was stopped, and why.
 *
 * @type {(job: Job, run: JobRun) => string | undefined}
 */
function stopReason({ lastIncident }, run) {
  return lastIncident?.due === run.due && !lastIncident.background && run.result === 'JOB_RESULT_FAILED' ? STOP_REASONS[lastIncident.kind] : undefined;
}

/** @type {(job: Job, run: JobRun, now: number) => string} */
function runText(job, run, now) {
  const result = stopReason(job, run) ?? words(run.result, 'JOB_RESULT_');
  const facts = [
    `${clock(run.started ?? run.due, now)} ${result}${run.instanceId && ` on ${run.instanceId}`}`,
    run.durationMs !== undefined && rough(Number(run.durationMs)),
    run.exitStatus !== undefined && `exit status ${run.exitStatus}`,
    run.requested && 'requested',
  ];
  return facts.filter(Boolean).join(' · ');
}
