/**
 * Actions of an operator on a pool. Each opens a dialog that shows the expected result and asks for a reason for the
 * history.
 */

import { ApiError, encodeName, post } from './api.js';
import { field, open } from './dialog.js';
import { fill, h } from './dom.js';
import { parse } from './durations.js';
import * as previews from './preview-text.js';
import { ineligibleReason } from './instance-text.js';
import { RESULTS, SwitchoverTracker } from './operation-text.js';
import { author, setAuthor } from './preferences.js';
import { token, wantToken } from './session.js';

const MAX_REASON = 256;
const MAX_AUTHOR = 150;
const MAX_MS = 365 * 86_400_000;

export class Actions {
  #offered;
  #signIn;
  #tracker = null;

  /**
   * @param {boolean} offered whether this page offers actions
   * @param {function()} signIn asks for a token
   */
  constructor(offered, signIn) {
    this.#offered = offered;
    this.#signIn = signIn;
  }

  /** Buttons for a pool. @param {function(string)} notice shows the result */
  ofPool(feed, pool, notice) {
    if (!this.#offered) {
      return [];
    }
    return [
      button('switchOver', 'Switch over…', () => this.#switchOver(feed, notice, '')),
      pool.state === 'POOL_STATE_DRAINING'
        ? button('callOffHandover', 'Cancel handover…', () =>
            this.#ask(feed, notice, {
              verb: 'callOffHandover',
              title: `Cancel the handover of ${feed.name}`,
              confirm: 'Cancel handover',
              preview: () => previews.callOff(feed.pool),
            }),
          )
        : null,
      pool.paused
        ? button('resume', 'Resume…', () =>
            this.#ask(feed, notice, {
              verb: 'resume',
              title: `Resume ${feed.name}`,
              confirm: 'Resume',
              preview: () => previews.resume(feed.pool),
            }),
          )
        : button('pause', 'Pause…', () =>
            this.#ask(feed, notice, {
              verb: 'pause',
              title: `Pause ${feed.name}`,
              confirm: 'Pause',
              lasts: 'resumed',
              preview: () => previews.pause(feed.pool),
            }),
          ),
    ];
  }

  /** Buttons for an instance. */
  ofInstance(feed, instance, notice) {
    if (!this.#offered) {
      return [];
    }
    const id = instance.instanceId;
    const cordon = instance.cordon
      ? button(
          `uncordon ${id}`,
          'Uncordon…',
          () =>
            this.#ask(feed, notice, {
              verb: 'uncordon',
              instance: id,
              title: `Uncordon ${id}`,
              confirm: 'Uncordon',
              preview: () => previews.uncordon(instance),
            }),
          `Uncordon ${id}`,
        )
      : button(
          `cordon ${id}`,
          'Cordon…',
          () =>
            this.#ask(feed, notice, {
              verb: 'cordon',
              instance: id,
              title: `Cordon ${id}`,
              confirm: 'Cordon',
              lasts: 'uncordoned',
              preview: () => previews.cordon(feed.pool, instance),
            }),
          `Cordon ${id}`,
        );
    const make =
      feed.pool && feed.pool.primary && ineligibleReason(instance) === null
        ? button(`make ${id}`, 'Make primary…', () => this.#switchOver(feed, notice, id), `Make ${id} primary`)
        : null;
    return [make, cordon];
  }

  /** Processes a change. Returns the result of a switchover that was requested here, if this change ends it. */
  poolChanged(change) {
    const end = this.#tracker ? this.#tracker.end(change) : null;
    if (end) {
      this.#tracker = null;
    }
    return end;
  }

  #switchOver(feed, notice, to) {
    const best = feed.explanation && feed.explanation.handoverTo;
    const select = h(
      'select',
      { name: 'to' },
      h('option', { value: '' }, best ? `the best candidate (${best} now)` : 'the best candidate'),
      feed.instances
        .filter((each) => !['ROLE_PRIMARY', 'ROLE_DRAINING'].includes(each.role))
        .map((each) =>
          h(
            'option',
            { value: each.instanceId, selected: each.instanceId === to, disabled: ineligibleReason(each) !== null },
            each.instanceId + (ineligibleReason(each) ? `, which ${ineligibleReason(each)}` : ''),
          ),
        ),
    );
    this.#ask(feed, notice, {
      verb: 'switchOver',
      title: `Switch ${feed.name} over`,
      confirm: 'Switch over',
      extra: field('To', select),
      watched: select,
      body: () => (select.value ? { to: select.value } : {}),
      predict: () => previews.switchover(feed.explanation, feed.instances, feed.changes, select.value),
    });
  }

  /**
   * @param action `preview` or `predict` returns the expected result; `lasts` names what ends the state, if it can end
   *     automatically
   */
  #ask(feed, notice, action) {
    const effect = h('div', { class: 'effect', id: 'effect', 'aria-live': 'polite' });
    const reason = h('input', { name: 'reason', required: true, maxlength: MAX_REASON, autocomplete: 'off' });
    const who = h('input', { name: 'author', maxlength: MAX_AUTHOR, autocomplete: 'off', value: author() });
    const length = h('input', { name: 'length', autocomplete: 'off', placeholder: '30m' });
    const dialog = open({
      title: action.title,
      confirm: action.confirm,
      content: [
        action.extra,
        effect,
        action.lasts ? field('Duration', length, `For example 30m or 2h. Empty: until it is ${action.lasts}.`) : null,
        field('Reason', reason, 'Stored in the history.'),
        field('Your name', who, 'Stored in the history with your address. It is not verified.'),
      ],
      confirmed: () => this.#send(feed, notice, action, { reason, who, length }, dialog),
    });
    const predict = () => {
      const prediction = action.predict ? action.predict() : { refused: false, sentences: action.preview() };
      fill(
        effect,
        prediction.sentences.map((each) => h('p', {}, each)),
      );
      dialog.enable(!prediction.refused);
    };
    predict();
    if (action.watched) {
      action.watched.addEventListener('change', predict);
    }
    (action.watched || reason).focus();
  }

  async #send(feed, notice, action, { reason, who, length }, dialog) {
    const body = {
      ...(action.body ? action.body() : {}),
      comment: reason.value.trim(),
      requestedBy: requestedBy(who.value.trim()),
    };
    if (length.value.trim() !== '') {
      body.forMs = parse(length.value);
      if (body.forMs === null || body.forMs > MAX_MS) {
        dialog.fail(`“${length.value}” is not a duration like 500ms, 30s, 2m or 1h30m, or is longer than 365d`);
        return false;
      }
    }
    setAuthor(who.value.trim());
    const before = feed.pool;
    const of = action.instance ? `/instances/${encodeName(action.instance)}` : '';
    try {
      const { outlook } = await post(`pools/${encodeName(feed.name)}${of}:${action.verb}`, body);
      this.#tracker = action.verb === 'switchOver' ? new SwitchoverTracker(feed.name, outlook.logIndex) : null;
      notice(RESULTS[action.verb](outlook, feed.name, action.instance, before));
      feed.poke();
      return true;
    } catch (failure) {
      dialog.fail(sentence(failure));
      if (failure instanceof ApiError && failure.status === 401) {
        dialog.close();
        this.#signIn();
      } else if (failure instanceof ApiError && failure.status === 403 && !token()) {
        wantToken();
      }
      return false;
    }
  }
}

/** Name for the history. */
const requestedBy = (name) => (name ? `${name} by the console` : 'the console');

function sentence(failure) {
  if (failure instanceof ApiError && failure.reason !== 'OUTCOME_UNKNOWN' && failure.status !== 504) {
    return failure.message;
  }
  return `${failure.message}. The operation may have been applied: check the history before you retry.`;
}

function button(action, words, does, label) {
  return h(
    'button',
    { type: 'button', 'data-action': action, 'aria-label': label ? `${label}…` : null, onclick: does },
    words,
  );
}
