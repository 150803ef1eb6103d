/**
 * Drain of a host, and its end. The node says what each pool needs next, and this tab does it with the ordinary
 * operations, a few pools at a time. After an interruption it can be repeated, also with `coordctl drain`.
 */

/** @import {Context, DrainPreview, DrainStep, Instance} from './types.js' */

import { announce } from './announce.js';
import { ApiError, encodeName, get, post } from './api.js';
import { delay } from './backoff.js';
import { open } from './dialog.js';
import { fill, h } from './dom.js';
import { command, commandLine, counted, icon, number } from './parts.js';
import { MAX_COMMENT, RequestForm, isTemporary, messageOf, operationFailed } from './request-form.js';
import { toPool } from './route.js';

const AT_ONCE = 3;
const POLL_MS = 400;
const RETRY_MS = 1_000;
const LISTED = 6;
const MAX_INSTANCES = 1_000;
/** The cordons, and again for instances that join in the meantime. */
const MAX_ROUNDS = 3;
const PATIENCE_MS = 30_000;

/** @param {DrainStep} step */
const kindOf = (step) => step.kind.replace('DRAIN_STEP_KIND_', '');

/**
 * Repeats a request for a while, so that it outlasts a change of the leader. All requests of a drain allow that.
 *
 * @template T
 * @param {() => Promise<T>} request
 * @param {() => boolean} isStopped
 */
async function patiently(request, isStopped = () => false) {
  const began = performance.now();
  while (true) {
    try {
      return await request();
    } catch (failure) {
      if (!isTemporary(failure) || performance.now() - began > PATIENCE_MS) {
        throw failure;
      }
      await delay(RETRY_MS);
      if (isStopped()) {
        throw failure;
      }
    }
  }
}

/** @type {(request: object) => Promise<DrainPreview>} */
const preview = (request) => patiently(() => get('hosts:previewDrain', request, { patience: PATIENCE_MS }));

/** @param {{pool: string, text: string}[]} steps */
const stepList = (steps) =>
  h(
    'ul',
    { class: 'steps' },
    steps.slice(0, LISTED).map((step) => h('li', {}, h('a', { href: toPool(step.pool) }, step.pool), `: ${step.text}`)),
    steps.length > LISTED && h('li', {}, `and ${number(steps.length - LISTED)} more`),
  );

/**
 * @typedef {object} Run
 * @property {string} label
 * @property {boolean} undo
 * @property {{comment: string, requestedBy: string}} body of its requests
 * @property {string} drainedLabels
 * @property {string[]} waiting pools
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
    const dialog = open({
      title: undo ? `End the drain of ${label}` : `Drain ${label}`,
      confirm: undo ? 'End drain' : 'Drain',
      content: [form.effect, form.fields()],
      confirmed: async () => {
        if (plan !== null) {
          const comment = undo ? form.comment : [plan.comment, form.comment].filter(Boolean).join(': ');
          this.#start(label, undo, plan, { comment, requestedBy: form.requestedBy() });
        }
        return true;
      },
    });
    const showCommand = () => fill(form.equivalent, command(commandLine('drain', [], { label, undo, comment: form.comment })));
    form.reason.oninput = showCommand;
    form.reason.focus();
    showCommand();
    dialog.enable(false);
    try {
      plan = await preview({ label, undo });
      form.reason.maxLength = Math.max(1, MAX_COMMENT - plan.comment.length - 2);
      fill(form.effect, describe(plan, undo));
      dialog.enable(plan.steps.some((step) => kindOf(step) !== 'SKIP'));
    } catch (failure) {
      fill(form.effect, h('p', {}, `There is no preview: ${messageOf(failure)}`));
    }
  }

  /** @type {(label: string, undo: boolean, plan: DrainPreview, body: Run['body']) => Promise<void>} */
  #start = async (label, undo, plan, body) => {
    const waiting = plan.steps.map((step) => step.pool);
    const { truncated, drainedLabels } = plan;
    /** @type {Run} */
    const run = { label, undo, body, drainedLabels, waiting, total: waiting.length, done: 0, left: [], truncated, isStopped: false, hasEnded: false };
    this.#run = run;
    this.#context.redraw();
    await Promise.all(Array.from({ length: AT_ONCE }, () => this.#work(run)));
    run.hasEnded = true;
    announce(sentence(run));
    this.#context.redraw();
  };

  /** @param {Run} run */
  async #work(run) {
    for (let pool = run.waiting.shift(); pool !== undefined && !run.isStopped; pool = run.waiting.shift()) {
      let text;
      try {
        text = await finish(run, pool);
      } catch (failure) {
        text = operationFailed(failure, this.#context);
        // The other pools would fail in the same way.
        run.isStopped ||= isTemporary(failure) || (failure instanceof ApiError && failure.status === 401);
      }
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
    return h(
      'div',
      { id: 'notice', class: `notice ${tone}` },
      icon(tone),
      h(
        'div',
        {},
        h('p', {}, sentence(run)),
        !run.hasEnded && h('progress', { max: run.total, value: run.done + run.left.length, 'aria-label': 'Progress' }),
        run.left.length > 0 && stepList(run.left),
      ),
      h('button', { type: 'button', onclick }, run.hasEnded ? 'Dismiss' : 'Stop'),
    );
  }
}

/**
 * Performs the steps of one pool. Returns why it is not finished; empty if it is.
 *
 * @param {Run} run
 * @param {string} pool
 */
async function finish(run, pool) {
  const path = `pools/${encodeName(pool)}`;
  const began = performance.now();
  let hasSwitched = false;
  let refusal = '';
  let rounds = 0;
  while (!run.isStopped) {
    const [step] = (await preview({ label: run.label, undo: run.undo, pool, drained_labels: run.drainedLabels })).steps;
    const kind = step ? kindOf(step) : '';
    if (kind === '' || kind === 'SKIP') {
      return step?.text ?? '';
    }
    if (run.isStopped) {
      break;
    }
    if (kind === 'SWITCH_OVER' && !hasSwitched) {
      hasSwitched = true;
      const switchOver = () => post(`${path}:switchOver`, { ...run.body, to: step.instanceIds[0] });
      refusal = await patiently(switchOver, () => run.isStopped).then(() => '', refusalByState);
    } else if (kind === 'WAIT' && performance.now() - began < 2 * Number(step.withinMs)) {
      await delay(POLL_MS);
    } else if (kind === 'SWITCH_OVER' || kind === 'WAIT') {
      return refusal || 'the primary did not hand over';
    } else if (rounds++ === MAX_ROUNDS) {
      return 'it keeps changing';
    } else if (kind === 'UNCORDON') {
      await operate(run, path, step, 'uncordon');
    } else if (!(await cordon(run, path, step))) {
      return 'no instance elsewhere can be primary';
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
  if (!(failure instanceof ApiError) || failure.status !== 400 || failure.reason === 'INVALID_FIELD') {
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
  await operate(run, path, step, 'cordon');
  /** @type {{instances: Instance[]}} */
  const { instances } = await patiently(() => get(`${path}/instances`, { page_size: MAX_INSTANCES }));
  const able = instances.filter((each) => each.live && each.electable && !each.left && !each.eviction);
  const tookTheLast = able.every((each) => each.cordon) && able.some((each) => step.instanceIds.includes(each.instanceId));
  if (tookTheLast) {
    await operate(run, path, step, 'uncordon');
  }
  return !tookTheLast;
}

/**
 * @param {Run} run
 * @param {string} path of the pool
 * @param {DrainStep} step
 * @param {'cordon' | 'uncordon'} verb
 */
async function operate(run, path, step, verb) {
  for (const id of step.instanceIds) {
    await patiently(() => post(`${path}/instances/${encodeName(id)}:${verb}`, run.body));
  }
}

/** @param {Run} run */
function sentence(run) {
  const count = `${number(run.done)} of ${counted(run.total, 'pool')}`;
  if (!run.hasEnded) {
    return `${run.undo ? 'Ending the drain of' : 'Draining'} ${run.label}: ${count}. Keep this tab open.`;
  }
  if (run.done === run.total && !run.truncated) {
    return `${run.label} is ${run.undo ? 'in service again' : 'drained'}: ${count}.`;
  }
  return `${run.label} is only partly ${run.undo ? 'in service' : 'drained'}: ${count}. Repeat this for the rest.`;
}

/** @type {(plan: DrainPreview, undo: boolean) => (HTMLElement | false)[]} */
function describe(plan, undo) {
  const skipped = plan.steps.filter((step) => kindOf(step) === 'SKIP');
  const changed = plan.steps.filter((step) => kindOf(step) !== 'SKIP');
  const moves = changed.filter((step) => kindOf(step) === 'SWITCH_OVER').length;
  const what = undo
    ? `The cordons of this drain would be lifted in ${counted(changed.length, 'pool')}. No primary moves back without failback.`
    : `Its instances would be cordoned in ${counted(changed.length, 'pool')}, after ${counted(moves, 'switchover')}.`;
  return [
    h('p', {}, what),
    changed.length > 0 && stepList(changed),
    skipped.length > 0 && h('p', {}, `${counted(skipped.length, 'pool')} would stay unchanged:`),
    skipped.length > 0 && stepList(skipped),
    plan.truncated && h('p', {}, 'There are more pools. Repeat this afterwards, or use coordctl.'),
  ];
}
