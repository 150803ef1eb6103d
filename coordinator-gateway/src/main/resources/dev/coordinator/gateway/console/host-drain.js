/** Drain of a host, and its end. The node carries it out in one call, whose plan and progress this shows. */

/** @import {Preview} from './request-form.js' */
/** @import {Context} from './types.js' */

/**
 * @typedef {{pool: string, state: string, from: string, to: string, instanceIds: string[], note: string, job: string,
 *   losesLastStandby: boolean, epoch: string, lastAction: string}} PoolMove
 * @typedef {{drain?: string, undoDrain?: string, interruptJobs: boolean}} Goal
 */

import { announce } from './announce.js';
import { ApiError, apiUrl } from './api.js';
import { h } from './dom.js';
import { readEvents } from './events.js';
import { actionButton, clock, commandLine, counted, listed, notice, number } from './parts.js';
import { MAX_COMMENT, RequestForm, messageOf, sentences } from './request-form.js';
import { toPool } from './route.js';

const LISTED_POOLS = 200;

/** One call of `primaries:move`, with what the node has reported so far. */
class Move {
  /** @type {Map<string, PoolMove>} */
  pools = new Map();
  /** @type {string[]} */
  warnings = [];
  #isFinished = false;
  #ending = new AbortController();

  /**
   * @param {object} body
   * @param {() => void} changed is called after each message
   */
  async run(body, changed) {
    const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
    /** @type {(kind: string, data: {pools: PoolMove[], summary?: {warnings: string[]}, finished: boolean, message: string}) => void} */
    const event = (kind, data) => {
      if (kind === 'failure') {
        throw new ApiError(503, '', data.message);
      }
      data.pools.forEach((each) => this.pools.set(each.pool, each));
      this.warnings = data.summary?.warnings ?? this.warnings;
      this.#isFinished = data.finished;
      changed();
    };
    try {
      await readEvents(apiUrl('primaries:move'), request, this.#ending.signal, { up: () => {}, event });
    } catch (failure) {
      if (!this.#isFinished) {
        throw this.#ending.signal.aborted ? new Error('you stopped it') : failure;
      }
    }
  }

  stop() {
    this.#ending.abort();
  }

  /** @param {...string} states such as `PLANNED` */
  in(...states) {
    return [...this.pools.values()].filter((each) => states.includes(each.state.replace('MOVE_STATE_', '')));
  }
}

export class HostDrain {
  #context;
  /** @type {{goal: Goal, move: Move, end?: {time: number, failure: string}} | null} */
  #run = null;

  /** @param {Context} context */
  constructor(context) {
    this.#context = context;
    addEventListener('beforeunload', (event) => this.#isRunning && event.preventDefault());
  }

  get #isRunning() {
    return this.#run !== null && !this.#run.end;
  }

  /**
   * @param {string} label `KEY=VALUE`
   * @param {{mayDrain: boolean, mayEnd: boolean}} state of the instances with that label
   */
  buttons(label, { mayDrain, mayEnd }) {
    return (
      this.#context.rights.mayOperate() &&
      !this.#isRunning && [
        mayEnd && actionButton(`undrain ${label}`, 'End drain…', () => this.#ask(label, true), label),
        mayDrain && actionButton(`drain ${label}`, 'Drain…', () => this.#ask(label, false), label),
      ]
    );
  }

  /**
   * @param {string} label
   * @param {boolean} undo
   */
  #ask(label, undo) {
    const interrupt = h('input', { type: 'checkbox', name: 'interrupt-jobs' });
    new RequestForm(this.#context, {
      title: undo ? `End the drain of ${label}` : `Drain ${label}`,
      confirm: undo ? 'End drain' : 'Drain',
      above: !undo && h('label', {}, interrupt, ' Interrupt running jobs instead of waiting for them'),
      maxComment: Math.max(1, MAX_COMMENT - `undo drain ${label}: `.length),
      command: (comment) => commandLine('drain', [], { label, undo, 'interrupt-jobs': interrupt.checked, comment }),
      preview: () => this.#preview({ [undo ? 'undoDrain' : 'drain']: label, interruptJobs: interrupt.checked }),
    });
  }

  /**
   * @param {Goal} goal
   * @returns {Promise<Preview>}
   */
  async #preview(goal) {
    const plan = new Move();
    await plan.run({ ...goal, dryRun: true }, () => {});
    return { content: describePlan(plan, goal), isPossible: plan.in('PLANNED').length > 0, send: (body) => this.#start(goal, plan, body) };
  }

  /**
   * Returns with the node's first message, so that the dialog shows a refusal, and the notice everything later.
   *
   * @type {(goal: Goal, plan: Move, body: object) => Promise<void>}
   */
  #start = (goal, plan, body) => {
    const move = new Move();
    const pools = plan.in('PLANNED').map(({ pool, from, to, epoch, lastAction }) => ({ pool, from, to, epoch, lastAction }));
    plan.in('LEFT').forEach((each) => move.pools.set(each.pool, each));
    /** @param {string} failure */
    const end = (failure) => {
      if (this.#run?.move === move) {
        this.#run.end = { time: this.#context.now, failure };
        announce(result(goal, move, failure));
        this.#context.redraw();
      }
    };
    return new Promise((resolve, reject) => {
      const changed = () => {
        this.#run = { goal, move };
        this.#context.redraw();
        resolve();
      };
      move.run({ ...goal, ...body, confirmed: { pools } }, changed).then(
        () => end(''),
        (failure) => {
          reject(failure);
          end(messageOf(failure).split(';')[0]);
        },
      );
    });
  };

  /** Stops a running drain, and removes its notice. */
  forget() {
    this.#run?.move.stop();
    this.#run = null;
    this.#context.redraw();
  }

  /** The progress or the result. */
  render() {
    if (this.#run === null) {
      return null;
    }
    const { goal, move, end } = this.#run;
    const [done, left, planned] = [move.in('DONE'), move.in('LEFT'), move.in('PLANNED')];
    if (!end) {
      const all = done.length + left.length + planned.length;
      return notice(
        { id: 'drain', tone: 'plain', button: 'Stop', onclick: () => move.stop() },
        h('p', {}, `${goal.drain ? `Draining ${goal.drain}` : `Ending the drain of ${goal.undoDrain}`}: ${count(move)}. Keep this tab open.`),
        h('progress', { max: all, value: all - planned.length, 'aria-label': 'Progress' }),
        poolList([...planned.filter((each) => each.job), ...left], (each) => (each.state === 'MOVE_STATE_LEFT' ? each.note : `waits for its job ${each.job}`)),
      );
    }
    const noted = [...left, ...done.filter((each) => each.note)];
    return notice(
      { id: 'drain', tone: end.failure || left.length + move.warnings.length > 0 ? 'doubtful' : 'plain', onclick: () => this.forget() },
      h('p', {}, h('time', {}, clock(end.time, this.#context.now)), ' ', result(goal, move, end.failure)),
      sentences(move.warnings),
      poolList(noted, (each) => each.note),
    );
  }
}

/** @param {Move} move */
const count = (move) => `${number(move.in('DONE').length)} of ${counted(move.in('DONE', 'LEFT', 'PLANNED').length, 'pool')}`;

/** @type {(goal: Goal, move: Move, failure: string) => string} */
function result({ drain, undoDrain }, move, failure) {
  const done = `You ${drain ? `drained ${drain}` : `ended the drain of ${undoDrain}`} in ${count(move)}.`;
  return failure ? `${done} It was not finished: ${failure}. Handovers that had begun were not cancelled. Repeat it for the rest.` : done;
}

/** @type {(pools: PoolMove[], text: (pool: PoolMove) => string) => HTMLElement | false} */
const poolList = (pools, text) =>
  pools.length > 0 &&
  h(
    'ul',
    // It scrolls, which the keyboard can do only if it has the focus.
    { class: 'steps', tabindex: 0 },
    pools.slice(0, LISTED_POOLS).map((each) => h('li', {}, h('a', { href: toPool(each.pool) }, each.pool), `: ${text(each)}`)),
    pools.length > LISTED_POOLS && h('li', {}, `and ${number(pools.length - LISTED_POOLS)} more`),
  );

/** @type {(plan: Move, goal: Goal) => (HTMLElement | HTMLElement[] | false)[]} */
function describePlan(plan, { drain }) {
  const [planned, others] = [plan.in('PLANNED'), plan.in('LEFT', 'UNCHANGED')];
  /** @param {PoolMove} each */
  const steps = ({ job, to, instanceIds, note, losesLastStandby }) => {
    const actions = [job && `wait for the job ${job}`, to && `switch over to ${to}`, instanceIds.length > 0 && `${drain ? 'cordon' : 'uncordon'} ${listed(instanceIds)}`];
    return [actions.filter(Boolean).join(', then '), note, losesLastStandby && 'no standby remains'].filter(Boolean).join('; ');
  };
  const what = drain
    ? `Its instances would be cordoned in ${counted(planned.length, 'pool')}, after ${counted(planned.filter((each) => each.to).length, 'switchover')}.`
    : `The cordons of this drain would be lifted in ${counted(planned.length, 'pool')}. No primary moves back without failback.`;
  return [
    h('p', {}, what),
    sentences(plan.warnings),
    poolList(planned, steps),
    others.length > 0 && h('p', {}, `${counted(others.length, 'pool')} would stay unchanged:`),
    poolList(others, (each) => each.note),
  ];
}
