/** Actions of an operator on a pool, and on its instances. */

/** @import {Notice} from './notice.js' */
/** @import {Preview} from './request-form.js' */
/** @import {Context, Instance, PoolData} from './types.js' */

import { encodeName, get, post } from './api.js';
import { field } from './dialog.js';
import { h, patch } from './dom.js';
import { exact, parse } from './durations.js';
import { kindOf } from './format.js';
import { ineligibleReason } from './instance-text.js';
import { actionButton, commandLine } from './parts.js';
import { RequestForm, sentences } from './request-form.js';

const MAX_MS = 365 * 86_400_000;

/** `moves`: it chooses a new primary. `until`: it may have a duration, and names what ends it otherwise. */
const VERBS = {
  switchOver: { words: 'Switch over', command: 'switchover', moves: true, until: '', done: 'requested a switchover of' },
  failOver: { words: 'Fail over', command: 'failover', moves: true, until: '', done: 'requested a failover of' },
  callOffHandover: { words: 'Cancel handover', command: 'call-off', moves: false, until: '', done: 'cancelled the handover of' },
  pause: { words: 'Pause', command: 'pause', moves: false, until: 'resumed', done: 'paused the failover of' },
  resume: { words: 'Resume', command: 'resume', moves: false, until: '', done: 'resumed the failover of' },
  cordon: { words: 'Cordon', command: 'cordon', moves: false, until: 'uncordoned', done: 'cordoned' },
  uncordon: { words: 'Uncordon', command: 'uncordon', moves: false, until: '', done: 'uncordoned' },
};

/** @typedef {keyof typeof VERBS} Verb */

export class Actions {
  #context;
  #name;
  #feed;
  /** @type {{logIndex: number, successor: string, report: ReturnType<Notice['report']>} | null} A move that has not ended. */
  #move = null;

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
    return this.#context.rights.mayOperate(this.#name) && verbs.map((verb) => actionButton(verb, `${words(verb)}…`, () => this.#ask(verb, '')));
  }

  /** @param {Instance} instance */
  ofInstance(instance) {
    const id = instance.instanceId;
    const verb = instance.cordon ? 'uncordon' : 'cordon';
    const mayLead = this.#feed.data?.explanation.pool.primary && ineligibleReason(instance) === null;
    return (
      this.#context.rights.mayOperate(this.#name) && [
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
    const select = h('select', { name: 'to' }, this.#candidates(id));
    const length = durationInput();
    const instance = moves ? '' : id;
    new RequestForm(this.#context, {
      title: instance ? `${words} ${instance} in ${this.#name}` : `${words}: ${this.#name}`,
      confirm: words,
      above: moves && field('To', select, ''),
      below: until && field('Duration', length, `For example 30m or 2h. Empty: until it is ${until}.`),
      command: (comment) =>
        commandLine(VERBS[verb].command, [this.#name, instance].filter(Boolean), { to: moves && select.value, for: length.value.replace(/\s/g, ''), comment }),
      preview: () => {
        patch(select, this.#candidates(select.value));
        return this.#preview(verb, moves ? select.value : instance, () => parse(length.value) ?? undefined);
      },
    });
  }

  /** @param {string} selected */
  #candidates(selected) {
    const isOffered = (/** @type {Instance} */ each) => each.instanceId === selected || !['ROLE_PRIMARY', 'ROLE_DRAINING'].includes(each.role);
    return [
      h('option', { value: '' }, 'the best candidate'),
      (this.#feed.data?.instances ?? []).filter(isOffered).map((each) => {
        const why = ineligibleReason(each);
        const properties = { value: each.instanceId, 'data-key': each.instanceId, selected: each.instanceId === selected, disabled: why !== null };
        return h('option', properties, each.instanceId, why && `, which ${why}`);
      }),
    ];
  }

  /**
   * @param {Verb} verb
   * @param {string} id of the instance that it concerns, or of the new primary; may be empty
   * @param {() => number | undefined} duration
   * @returns {Promise<Preview>}
   */
  async #preview(verb, id, duration) {
    const { moves, done } = VERBS[verb];
    const path = `pools/${encodeName(this.#name)}`;
    const operation = `PREVIEWED_OPERATION_${verb.replace(/[A-Z]/g, '_$&').toUpperCase()}`;
    /** @type {{text: string[], rejected: boolean, epoch: string, successor: string, lastAction: string}} */
    const { text, rejected, epoch, successor, lastAction } = await get(`${path}:preview`, { operation, instance_id: id });
    const instance = moves ? '' : id;
    /** @type {Preview['send']} */
    const send = async (body) => {
      const forMs = duration();
      const request = { ...body, epoch, successor, lastAction, to: moves ? id : undefined, forMs };
      const { outlook } = await post(`${path}${instance && `/instances/${encodeName(instance)}`}:${verb}`, request);
      const what = [instance && `${instance} in`, this.#name, moves && successor && `to ${successor}`, forMs && `for ${exact(forMs)}`];
      const report = this.#context.notice.report(`You ${done} ${what.filter(Boolean).join(' ')}.`);
      const isMove = moves || (verb === 'cordon' && successor !== '');
      this.#move = isMove ? { logIndex: Number(outlook.logIndex), successor, report } : null;
      this.#feed.poke();
    };
    return { content: sentences(text), isPossible: !rejected, send };
  }

  /**
   * Reports the end of a move. One that has ended elsewhere is no success.
   *
   * @param {PoolData} data just read
   */
  update({ explanation: { pool, logIndex }, changes }) {
    const end = changes.find((change) => ['GRANTED', 'DRAIN_CALLED_OFF'].includes(kindOf(change)));
    if (this.#move === null || Number(logIndex) < this.#move.logIndex || pool.state !== 'POOL_STATE_HELD' || !end) {
      return;
    }
    const { successor, report } = this.#move;
    const time = Date.parse(end.time);
    this.#move = null;
    if (kindOf(end) !== 'GRANTED') {
      report({ time, tone: 'doubtful', text: 'The handover was cancelled.' });
    } else if (successor && end.to !== successor) {
      report({ time, tone: 'doubtful', text: `The lease went to ${end.to} instead of ${successor}.` });
    } else {
      report({ time, tone: 'plain', text: `The lease went to ${end.to}.` });
    }
  }
}

/** A field that is empty, or has a valid duration. */
function durationInput() {
  const input = h('input', { name: 'length', autocomplete: 'off', placeholder: '30m' });
  input.oninput = () => {
    const isValid = input.value.trim() === '' || (parse(input.value) ?? Infinity) <= MAX_MS;
    input.setCustomValidity(isValid ? '' : `“${input.value}” is not a duration like 500ms, 30s, 2m or 1h30m, or is longer than 365d.`);
  };
  return input;
}
