/**
 * Actions of an operator on a pool. Each opens a dialog with the node's preview, and asks for a reason for the history.
 * The request names the primary and the successor of that preview, so the cluster rejects it if either has changed.
 * Then the page shows its progress and its result.
 */

/** @import {Context, Instance, PoolData, Tone} from './types.js' */

import { announce } from './announce.js';
import { encodeName, get, post } from './api.js';
import { delay } from './backoff.js';
import { field, open } from './dialog.js';
import { fill, h, patch } from './dom.js';
import { parse } from './durations.js';
import { kindOf } from './format.js';
import { ineligibleReason } from './instance-text.js';
import { RESULTS } from './operation-text.js';
import { actionButton, command, commandLine, icon, notice } from './parts.js';
import { groupTrouble } from './pool-text.js';
import { RequestForm, isRefusedByState, isTemporary, messageOf, operationFailed } from './request-form.js';

const MAX_MS = 365 * 86_400_000;
const PREVIEW_AGAIN_MS = 2_000;

/** `moves`: it chooses a new primary. `until`: it may have a duration, and names what ends it otherwise. */
const VERBS = {
  switchOver: { words: 'Switch over', command: 'switchover', moves: true, until: '' },
  failOver: { words: 'Fail over', command: 'failover', moves: true, until: '' },
  callOffHandover: { words: 'Cancel handover', command: 'call-off', moves: false, until: '' },
  pause: { words: 'Pause', command: 'pause', moves: false, until: 'resumed' },
  resume: { words: 'Resume', command: 'resume', moves: false, until: '' },
  cordon: { words: 'Cordon', command: 'cordon', moves: false, until: 'uncordoned' },
  uncordon: { words: 'Uncordon', command: 'uncordon', moves: false, until: '' },
};

/**
 * @typedef {keyof typeof VERBS} Verb
 * @typedef {{epoch: string, successor: string}} Condition
 * @typedef {object} Notice
 * @property {string} text
 * @property {Tone} tone
 * @property {number} logIndex of the action; earlier data says nothing about it
 * @property {{from: string, to: string, isGranted?: boolean}} [move] that is still followed
 * @property {(data: PoolData) => boolean} [isCurrent] the notice ends with the state that it describes
 */

/** @type {(data: PoolData, id: string) => boolean} */
const isCordoned = ({ instances }, id) => instances.some((each) => each.instanceId === id && each.cordon);

/** @type {Partial<Record<Verb, (data: PoolData, instance: string) => boolean>>} */
const IS_IN_EFFECT = {
  callOffHandover: ({ explanation }) => explanation.pool.state === 'POOL_STATE_HELD',
  pause: ({ explanation }) => explanation.pool.paused,
  resume: ({ explanation }) => !explanation.pool.paused,
  cordon: isCordoned,
  uncordon: (data, instance) => !isCordoned(data, instance),
};

export class Actions {
  #context;
  #name;
  #feed;
  /** @type {Notice | null} */
  #notice = null;

  /**
   * @param {Context} context
   * @param {string} name of the pool
   * @param {{data: PoolData | null, poke: () => void}} feed
   */
  constructor(context, name, feed) {
    this.#context = context;
    this.#name = name;
    this.#feed = feed;
  }

  /** @param {PoolData} data */
  ofPool({ explanation: { pool } }) {
    /** @type {Verb[]} */
    const verbs = ['failOver', pool.paused ? 'resume' : 'pause'];
    if (pool.primary) {
      verbs.unshift('switchOver');
    }
    if (pool.state === 'POOL_STATE_DRAINING') {
      verbs.push('callOffHandover');
    }
    // Pausing a pool doesn't pause its jobs.
    /** @param {Verb} verb */
    const words = (verb) => VERBS[verb].words + (pool.jobs.length > 0 && ['pause', 'resume'].includes(verb) ? ' failover' : '');
    return this.#context.offersActions && verbs.map((verb) => actionButton(verb, `${words(verb)}…`, () => this.#ask(verb, '')));
  }

  /** @param {Instance} instance */
  ofInstance(instance) {
    const id = instance.instanceId;
    const verb = instance.cordon ? 'uncordon' : 'cordon';
    const mayLead = this.#feed.data?.explanation.pool.primary && ineligibleReason(instance) === null;
    return (
      this.#context.offersActions && [
        mayLead && actionButton(`make ${id}`, 'Make primary…', () => this.#ask('switchOver', id), id),
        actionButton(`${verb} ${id}`, `${VERBS[verb].words}…`, () => this.#ask(verb, id), id),
      ]
    );
  }

  /**
   * @param {Verb} verb
   * @param {string} id of the instance that it concerns, or of the new primary; may be empty
   */
  #ask(verb, id) {
    const { words, moves, until } = VERBS[verb];
    const form = new RequestForm();
    const select = h('select', { name: 'to' }, this.#candidates(id));
    const length = h('input', { name: 'length', autocomplete: 'off', placeholder: '30m' });
    const instance = moves ? '' : id;
    /** Of the preview that is shown. */
    let condition = { epoch: '0', successor: '' };
    let predictions = 0;
    const dialog = open({
      title: instance ? `${words} ${instance}` : `${words}: ${this.#name}`,
      confirm: words,
      content: [
        moves && field('To', select, ''),
        form.effect,
        until && field('Duration', length, `For example 30m or 2h. Empty: until it is ${until}.`),
        form.fields(),
      ],
      confirmed: async () => {
        const forMs = length.value.trim() === '' ? undefined : parse(length.value);
        if (forMs === null || (forMs ?? 0) > MAX_MS) {
          dialog.fail(`“${length.value}” is not a duration like 500ms, 30s, 2m or 1h30m, or is longer than 365d`);
          return false;
        }
        const to = moves ? select.value : undefined;
        try {
          await this.#send(verb, instance, { ...condition, to, forMs, comment: form.comment, requestedBy: form.requestedBy() });
          return true;
        } catch (failure) {
          if (isRefusedByState(failure)) {
            dialog.fail(`Nothing was changed: ${messageOf(failure)}. Read the new preview.`);
            predictAgain();
          } else {
            dialog.fail(operationFailed(failure, this.#context));
          }
          return false;
        }
      },
    });
    const showCommand = () => {
      const options = { to: moves && select.value, for: length.value.replace(/\s/g, ''), comment: form.comment };
      fill(form.equivalent, command(commandLine(VERBS[verb].command, [this.#name, instance].filter(Boolean), options)));
    };
    /** Asks until there is a preview that the operator can confirm. That one stays. */
    const predict = async () => {
      const own = ++predictions;
      const isWanted = () => own === predictions && form.effect.isConnected;
      dialog.enable(false);
      showCommand();
      while (isWanted()) {
        const preview = await this.#preview(verb, moves ? select.value : instance);
        if (!isWanted()) {
          return;
        }
        condition = { epoch: preview.epoch, successor: preview.successor };
        patch(form.effect, preview.text.map((sentence) => h('p', { class: sentence.startsWith('Warning:') && 'trouble' }, sentence)));
        form.effect.classList.toggle('bad', preview.rejected);
        dialog.enable(!preview.rejected);
        if (!preview.rejected || preview.isFinal) {
          return;
        }
        await delay(PREVIEW_AGAIN_MS);
      }
    };
    /** The pause keeps a double click from confirming a preview that the operator hasn't read. */
    const predictAgain = async () => {
      dialog.enable(false);
      fill(form.effect, h('p', {}, 'Asking the cluster…'));
      await delay(PREVIEW_AGAIN_MS);
      fill(select, this.#candidates(select.value));
      predict();
    };
    select.onchange = predict;
    length.oninput = showCommand;
    form.reason.oninput = showCommand;
    (moves ? select : form.reason).focus();
    predict();
  }

  /** @param {string} selected */
  #candidates(selected) {
    const isOffered = (/** @type {Instance} */ each) => each.instanceId === selected || !['ROLE_PRIMARY', 'ROLE_DRAINING'].includes(each.role);
    return [
      h('option', { value: '' }, 'the best candidate'),
      (this.#feed.data?.instances ?? []).filter(isOffered).map((each) => {
        const why = ineligibleReason(each);
        const properties = { value: each.instanceId, selected: each.instanceId === selected, disabled: why !== null };
        return h('option', properties, each.instanceId, why && `, which ${why}`);
      }),
    ];
  }

  /**
   * @param {Verb} verb
   * @param {string} instance
   * @returns {Promise<Condition & {rejected: boolean, text: string[], isFinal?: boolean}>}
   */
  async #preview(verb, instance) {
    const operation = `PREVIEWED_OPERATION_${verb.replace(/[A-Z]/g, '_$&').toUpperCase()}`;
    try {
      return await get(`pools/${encodeName(this.#name)}:preview`, { operation, instance_id: instance });
    } catch (failure) {
      return { rejected: true, text: [`There is no preview: ${messageOf(failure)}`], epoch: '0', successor: '', isFinal: !isTemporary(failure) };
    }
  }

  /**
   * @param {Verb} verb
   * @param {string} instance
   * @param {Condition & Record<string, unknown>} body
   */
  async #send(verb, instance, body) {
    const of = instance ? `/instances/${encodeName(instance)}` : '';
    const { outlook } = await post(`pools/${encodeName(this.#name)}${of}:${verb}`, body);
    const text = RESULTS[verb === 'failOver' ? 'switchOver' : verb](outlook, this.#name, instance, body.successor);
    const logIndex = Number(outlook.logIndex);
    const isMove = VERBS[verb].moves || (verb === 'cordon' && body.successor !== '');
    this.#notice = isMove
      ? { text, logIndex, tone: 'plain', move: { from: outlook.primary, to: body.successor } }
      : { text, logIndex, tone: 'good', isCurrent: (data) => IS_IN_EFFECT[verb]?.(data, instance) ?? true };
    announce(text);
    this.#feed.poke();
    this.#context.redraw();
  }

  /**
   * Follows a move to its end, and then the start of a group. Ends a notice that is no longer true.
   *
   * @param {PoolData} data just read
   */
  update(data) {
    if (this.#notice === null || Number(data.explanation.logIndex) < this.#notice.logIndex) {
      return;
    }
    const { move, logIndex, isCurrent } = this.#notice;
    if (move && data.explanation.pool.state === 'POOL_STATE_HELD') {
      this.#notice = { logIndex, ...endOfMove(move, data) };
    } else if (isCurrent && !isCurrent(data)) {
      this.#notice = null;
    }
  }

  /** The progress or the result of the last action. */
  render() {
    if (this.#notice === null) {
      return null;
    }
    const { text, tone, move } = this.#notice;
    const hasStopped = !this.#feed.data?.explanation.pool.primary;
    /** @type {(isDone: boolean, words: string) => HTMLElement} */
    const step = (isDone, words) =>
      h('li', {}, icon(isDone ? 'good' : 'waiting'), words, h('span', { class: 'unseen' }, isDone ? ': done' : ': waiting'));
    const onclick = () => {
      this.#notice = null;
      this.#context.redraw();
    };
    return notice(
      { tone, onclick },
      h('p', {}, text),
      move &&
        !move.isGranted &&
        h('ol', { class: 'progress' }, step(true, 'Requested'), move.from && step(hasStopped, `${move.from} stops`), step(false, 'The next primary checks in')),
    );
  }
}

/**
 * The notice once the pool has a primary again. A move that has ended elsewhere is no success.
 *
 * @type {(move: {from: string, to: string}, data: PoolData) => Omit<Notice, 'logIndex'>}
 */
function endOfMove(move, { explanation: { pool }, changes }) {
  const end = changes.find((change) => ['GRANTED', 'DRAIN_CALLED_OFF'].includes(kindOf(change)));
  const text = `${end?.text ?? 'The handover has ended'}.`;
  if (pool.primary?.instanceId !== move.to) {
    return { text: `${move.to} is not primary. ${text}`, tone: 'doubtful' };
  }
  const trouble = groupTrouble(pool);
  if (trouble) {
    const tone = trouble.severity === 'SEVERITY_INFO' ? 'plain' : 'doubtful';
    return { text: `${text} Waiting for the service: ${trouble.text}.`, tone, move: { ...move, isGranted: true } };
  }
  return { text, tone: 'good', isCurrent: ({ explanation }) => explanation.pool.primary?.epoch === pool.primary?.epoch };
}
