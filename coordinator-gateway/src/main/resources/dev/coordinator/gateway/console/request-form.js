/** What the dialogs of all operations share: the reason, the requester, and the handling of errors. */

/** @import {Context} from './types.js' */

import { ApiError } from './api.js';
import { field } from './dialog.js';
import { h } from './dom.js';
import { author, setAuthor } from './preferences.js';
import { token, wantToken } from './session.js';

export const MAX_COMMENT = 256;
const MAX_AUTHOR = 150;

export class RequestForm {
  reason = h('input', { name: 'reason', required: true, pattern: '.*\\S.*', title: 'Not only spaces', maxlength: MAX_COMMENT, autocomplete: 'off' });
  #who = h('input', { name: 'author', maxlength: MAX_AUTHOR, autocomplete: 'off', value: author() });
  /** For the preview. */
  effect = h('div', { class: 'effect', id: 'effect', 'aria-live': 'polite' }, h('p', {}, 'Asking the cluster…'));
  /** For the equivalent command. */
  equivalent = h('div', { id: 'equivalent' });

  fields() {
    return [
      h(
        'div',
        { class: 'pair' },
        field('Reason', this.reason, 'Stored in the history.'),
        field('Your name', this.#who, 'Stored with your address; not verified.'),
      ),
      h('div', { class: 'field' }, h('span', {}, 'The same with coordctl'), this.equivalent),
    ];
  }

  get comment() {
    return this.reason.value.trim();
  }

  /** Returns the name for the history, and remembers it for the next dialog. */
  requestedBy() {
    const name = this.#who.value.trim();
    setAuthor(name);
    return name ? `${name} in the console` : 'the console';
  }
}

/** @param {unknown} failure */
export const messageOf = (failure) => (failure instanceof Error ? failure.message : String(failure));

/**
 * Whether the same request may succeed soon.
 *
 * @param {unknown} failure
 */
export const isTemporary = (failure) => !(failure instanceof ApiError) || failure.isTemporary;

/**
 * Whether the cluster has rejected a request because of the state of the pool.
 *
 * @param {unknown} failure
 */
export const isRefusedByState = (failure) => failure instanceof ApiError && failure.status === 400 && failure.reason !== 'INVALID_FIELD';

/**
 * Describes why an operation has failed, and offers to sign in if that may help.
 *
 * @param {unknown} failure
 * @param {Context} context
 */
export function operationFailed(failure, context) {
  if (!(failure instanceof ApiError) || failure.reason === 'OUTCOME_UNKNOWN' || failure.status === 504) {
    return `${messageOf(failure)}. The operation may have been applied: check the history before you retry.`;
  }
  if (failure.status === 401) {
    context.signIn();
  } else if (failure.status === 403 && !token()) {
    wantToken();
  }
  return failure.message;
}
