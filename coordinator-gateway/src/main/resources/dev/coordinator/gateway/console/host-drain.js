/**
 * Drain of a host, and its end. The node says what each pool needs next, and this tab does it with the ordinary
 * operations, a few pools at a time. It moves a primary only as the preview has shown. After an interruption it can be
 * repeated, also with `coordctl drain`.
 */

/** @import {Context, Instance} from './types.js' */

/**
 * @typedef {{pool: string, kind: string, instanceIds: string[], text: string, withinMs: string, successor: string,
 *   job: string, holdJobs: boolean, warning: string, remedy: string, losesLastStandby: boolean, epoch: string}} DrainStep
 * @typedef {{steps: DrainStep[], truncated: boolean, comment: string, drainedLabels: string}} DrainPreview
 */

import { announce } from './announce.js';
import { ApiError, encodeName, get, post } from './api.js';
import { delay } from './backoff.js';
import { open } from './dialog.js';
import { fill, h } from './dom.js';
import { PATIENCE_MS, RETRY_MS, awaitStart, patiently } from './drain-waits.js';
import { command, commandLine, counted, icon, notice, number } from './parts.js';
import { MAX_COMMENT, RequestForm, isRefusedByState, isTemporary, messageOf, operationFailed } from './request-form.js';
import { toPool } from './route.js';

const AT_ONCE = 3;
const POLL_MS = 400;
const MAX_INSTANCES = 1_000;
/** The cordons, and again for instances that join in the meantime. */
const MAX_ROUNDS = 3;
/** For running jobs, in all pools together. The same as the default of `coordctl drain`. */
const JOB_PATIENCE_MS = 600_000;

/** @param {DrainStep} step */
const kindOf = (step) => step.kind.replace('DRAIN_STEP_KIND_', '');

/** @type {(request: object) => Promise<DrainPreview>} */
const preview = (request) => patiently(() => get('hosts:previewDrain', request, { patience: PATIENCE_MS }));

/** @param {DrainStep} step */
const stepText = (step) =>
  [
    step.text,
    step.warning && `; ${step.warning}`,
    step.losesLastStandby ? '; no standby remains' : '',
    step.remedy && `. ${step.remedy}`,
  ].join('');

/** @param {{pool: string, text: string}[]} steps */
const stepList = (steps) =>
  h(
    'ul',
    // It scrolls, which the keyboard can do only if it has the focus.
    { class: 'steps', tabindex: 0 },
    steps.map((step) => h('li', {}, h('a', { href: toPool(step.pool) }, step.pool), `: ${step.text}`)),
  );

/**
 * @typedef {object} Run
 * @property {string} label
 * @property {boolean} undo
 * @property {{comment: string, requestedBy: string}} body of its requests
 * @property {string} drainedLabels
 * @property {boolean} interruptsJobs
 * @property {number} began
 * @property {DrainStep[]} waiting the first step of each pool that has not been started
 * @property {Set<string>} waitingForJobs pools
 * @property {number} total
 * @property {number} done
 * @property {{pool: string, text: string}[]} left pools that were not finished, with the reason
 * @property {boolean} truncated
 * @property {boolean} isStopped
 * @property {boolean} hasEnded
 */

export class HostDrain {
  #context;
  /** @type {Run | null} */
  #run = null;

  /** @param {Context} context */
  constructor(context) {
    this.#context = context;
    addEventListener('beforeunload', (event) => this.isRunning && event.preventDefault());
  }

  get isRunning() {
    return this.#run !== null && !this.#run.hasEnded;
  }

  /**
   * Opens the dialog.
   *
   * @param {string} label `KEY=VALUE`
   * @param {boolean} undo
   */
  async ask(label, undo) {
    const form = new RequestForm();
    /** @type {DrainPreview | null} */
    let plan = null;
    const interrupt = h('input', { type: 'checkbox', name: 'interrupt-jobs' });
    const jobChoice = h('div', {});
    const dialog = open({
      title: undo ? `End the drain of ${label}` : `Drain ${label}`,
      confirm: undo ? 'End drain' : 'Drain',
      content: [form.effect, jobChoice, form.fields()],
      confirmed: async () => {
        if (plan !== null) {
          const comment = undo ? form.comment : [plan.comment, form.comment].filter(Boolean).join(': ');
          this.#start({ label, undo, interruptsJobs: interrupt.checked }, plan, { comment, requestedBy: form.requestedBy() });
        }
        return true;
      },
    });
    const showCommand = () => {
      const options = { label, undo, 'interrupt-jobs': interrupt.checked, comment: form.comment };
      fill(form.equivalent, command(commandLine('drain', [], options)));
    };
    const showPlan = async () => {
      showCommand();
      dialog.enable(false);
      interrupt.disabled = true;
      try {
        plan = await preview({ label, undo, interrupt_jobs: interrupt.checked });
        form.reason.maxLength = Math.max(1, MAX_COMMENT - plan.comment.length - 2);
        fill(form.effect, describe(plan, undo));
        if (plan.steps.some((step) => step.job)) {
          fill(jobChoice, h('label', {}, interrupt, ' Interrupt running jobs instead of waiting for them'));
        }
        dialog.enable(plan.steps.some((step) => kindOf(step) !== 'SKIP'));
      } catch (failure) {
        fill(form.effect, h('p', {}, `There is no preview: ${messageOf(failure)}`));
      }
      interrupt.disabled = false;
    };
    form.reason.oninput = showCommand;
    interrupt.onchange = showPlan;
    form.reason.focus();
    await showPlan();
  }

  /** @type {(what: Pick<Run, 'label' | 'undo' | 'interruptsJobs'>, plan: DrainPreview, body: Run['body']) => Promise<void>} */
  #start = async (what, plan, body) => {
    // Pools that wait for a job come last, so that they don't hold up the others.
    const waiting = [...plan.steps.filter((step) => !step.job), ...plan.steps.filter((step) => step.job)];
    /** @type {Run} */
    const run = {
      ...what,
      body,
      drainedLabels: plan.drainedLabels,
      began: performance.now(),
      waiting,
      waitingForJobs: new Set(),
      total: waiting.length,
      done: 0,
      left: [],
      truncated: plan.truncated,
      isStopped: false,
      hasEnded: false,
    };
    this.#run = run;
    this.#context.redraw();
    await Promise.all(Array.from({ length: AT_ONCE }, () => this.#work(run)));
    run.hasEnded = true;
    announce(sentence(run));
    this.#context.redraw();
  };

  /** @param {Run} run */
  async #work(run) {
    for (let first = run.waiting.shift(); first !== undefined && !run.isStopped; first = run.waiting.shift()) {
      const { pool } = first;
      let text;
      try {
        text = await finish(run, first, () => this.#context.redraw());
      } catch (failure) {
        text = operationFailed(failure, this.#context);
        // The other pools would fail in the same way.
        run.isStopped ||= isTemporary(failure) || (failure instanceof ApiError && failure.status === 401);
      }
      run.waitingForJobs.delete(pool);
      if (text) {
        run.left.push({ pool, text });
      } else {
        run.done += 1;
      }
      this.#context.redraw();
    }
  }

  /** The progress or the result. */
  render() {
    const run = this.#run;
    if (run === null) {
      return null;
    }
    const tone = !run.hasEnded ? 'plain' : run.done === run.total && !run.truncated ? 'good' : 'doubtful';
    const onclick = () => {
      run.isStopped = true;
      this.#run = run.hasEnded ? null : run;
      this.#context.redraw();
    };
    return notice(
      { tone, onclick, button: run.hasEnded ? 'Dismiss' : 'Stop' },
      h('p', {}, sentence(run)),
      !run.hasEnded && h('progress', { max: run.total, value: run.done + run.left.length, 'aria-label': 'Progress' }),
      run.left.length > 0 && stepList(run.left),
    );
  }
}

/**
 * Performs the steps of one pool. Returns why it is not finished; empty if it is.
 *
 * @param {Run} run
 * @param {DrainStep} first its step in the plan for all pools
 * @param {() => void} redraw
 */
async function finish(run, first, redraw) {
  const { pool } = first;
  const path = `pools/${encodeName(pool)}`;
  const request = {
    label: run.label,
    undo: run.undo,
    pool,
    drained_labels: run.drainedLabels,
    interrupt_jobs: run.interruptsJobs,
    planned_successor: first.successor,
    holds_jobs: true,
  };
  let began = performance.now();
  let hasSwitched = false;
  let hasStarted = false;
  let refusal = '';
  let rounds = 0;
  while (!run.isStopped) {
    const [step] = (await preview(request)).steps;
    const kind = step ? kindOf(step) : '';
    if (kind === '' || kind === 'SKIP') {
      return step ? stepText(step) : '';
    }
    if (run.isStopped) {
      break;
    }
    if (step.job) {
      if (performance.now() - run.began > JOB_PATIENCE_MS) {
        return `its job ${step.job} is still running. Drain again later, or interrupt running jobs`;
      }
      if (!run.waitingForJobs.has(pool)) {
        run.waitingForJobs.add(pool);
        redraw();
      }
      if (step.holdJobs) {
        // If this fails, the next step asks for it again.
        await post(`${path}:holdJobs`, run.body).catch(() => {});
      }
      await delay(RETRY_MS);
      began = performance.now();
    } else if (kind === 'SWITCH_OVER' && (step.epoch !== first.epoch || step.successor !== first.successor)) {
      return 'its primary or successor has changed since the preview';
    } else if (kind === 'SWITCH_OVER' && !hasSwitched) {
      try {
        await post(`${path}:switchOver`, { ...run.body, to: step.successor, epoch: step.epoch });
        hasSwitched = true;
      } catch (failure) {
        // The next step decides whether to send it again: a job may have started in the meantime.
        if (isTemporary(failure) && performance.now() - began < PATIENCE_MS) {
          await delay(RETRY_MS);
        } else {
          hasSwitched = true;
          refusal = refusalByState(failure);
        }
      }
    } else if (kind === 'WAIT' && performance.now() - began < 2 * Number(step.withinMs)) {
      await delay(POLL_MS);
    } else if (kind === 'SWITCH_OVER' || kind === 'WAIT') {
      return refusal || 'the primary did not hand over';
    } else if (hasSwitched && !hasStarted) {
      const failure = await awaitStart(path, first.successor, () => run.isStopped);
      if (failure) {
        return failure;
      }
      hasStarted = true;
    } else if (rounds++ === MAX_ROUNDS) {
      return 'it keeps changing';
    } else if (kind === 'UNCORDON') {
      await operate(run.body, path, step, 'uncordon');
    } else if (!(await cordon(run, path, step))) {
      return 'no other instance can be primary';
    }
  }
  return 'stopped before it was finished';
}

/**
 * Returns the text of a rejection by the state of the pool. An unconfirmed attempt may have changed that state, so the
 * next step decides whether it matters.
 *
 * @param {unknown} failure
 */
function refusalByState(failure) {
  if (!isRefusedByState(failure)) {
    throw failure;
  }
  return messageOf(failure);
}

/**
 * Cordons, and takes that back if the other candidates have gone since the step was planned. Of two drains at the same
 * time, at least one sees the cordons of the other here. Returns whether the cordons stay.
 *
 * @param {Run} run
 * @param {string} path of the pool
 * @param {DrainStep} step
 */
async function cordon(run, path, step) {
  // If another instance has become primary, the next step decides again.
  await operate({ ...run.body, epoch: step.epoch }, path, step, 'cordon').catch((failure) => {
    if (failure.reason !== 'WRONG_EPOCH') {
      throw failure;
    }
  });
  /** @type {{instances: Instance[]}} */
  const { instances } = await patiently(() => get(`${path}/instances`, { page_size: MAX_INSTANCES }));
  const able = instances.filter((each) => each.live && each.electable && !each.left && !each.eviction);
  const tookTheLast = able.every((each) => each.cordon) && able.some((each) => step.instanceIds.includes(each.instanceId));
  if (tookTheLast) {
    await operate(run.body, path, step, 'uncordon');
  }
  return !tookTheLast;
}

/**
 * @param {object} body
 * @param {string} path of the pool
 * @param {DrainStep} step
 * @param {'cordon' | 'uncordon'} verb
 */
async function operate(body, path, step, verb) {
  for (const id of step.instanceIds) {
    await patiently(() => post(`${path}/instances/${encodeName(id)}:${verb}`, body));
  }
}

/** @param {Run} run */
function sentence(run) {
  const count = `${number(run.done)} of ${counted(run.total, 'pool')}`;
  if (!run.hasEnded) {
    const jobs = run.waitingForJobs.size > 0 ? ` Waiting for the jobs of ${[...run.waitingForJobs].join(', ')}.` : '';
    return `${run.undo ? 'Ending the drain of' : 'Draining'} ${run.label}: ${count}.${jobs} Keep this tab open.`;
  }
  if (run.done === run.total && !run.truncated) {
    return `${run.label} is ${run.undo ? 'in service again' : 'drained'}: ${count}.`;
  }
  const hasUntried = run.truncated || run.done + run.left.length < run.total;
  return `${run.label} is only partly ${run.undo ? 'in service' : 'drained'}: ${count}.${hasUntried ? ' Repeat this for the rest.' : ''}`;
}

/** @type {(plan: DrainPreview, undo: boolean) => (HTMLElement | false)[]} */
function describe(plan, undo) {
  const skipped = plan.steps.filter((step) => kindOf(step) === 'SKIP');
  const changed = plan.steps.filter((step) => kindOf(step) !== 'SKIP');
  const moves = changed.filter((step) => step.successor).length;
  const alone = changed.filter((step) => step.losesLastStandby).length;
  const listed = (/** @type {DrainStep[]} */ steps) => stepList(steps.map((step) => ({ pool: step.pool, text: stepText(step) })));
  const what = undo
    ? `The cordons of this drain would be lifted in ${counted(changed.length, 'pool')}. No primary moves back without failback.`
    : `Its instances would be cordoned in ${counted(changed.length, 'pool')}, after ${counted(moves, 'switchover')}.`;
  return [
    h('p', {}, what),
    alone > 0 && h('p', {}, icon('doubtful'), ` ${counted(alone, 'pool')} would be left without a standby, and could not fail over.`),
    changed.length > 0 && listed(changed),
    skipped.length > 0 && h('p', {}, `${counted(skipped.length, 'pool')} would stay unchanged:`),
    skipped.length > 0 && listed(skipped),
    plan.truncated && h('p', {}, 'There are more pools. Repeat this afterwards, or use coordctl.'),
  ];
}
