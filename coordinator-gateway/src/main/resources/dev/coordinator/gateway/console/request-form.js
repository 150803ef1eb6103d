/**
 * The dialog of all operations. It shows a preview and asks for a reason. The request says what the preview was based
 * on, so the cluster refuses it if that has changed.
 */

/** @import {Child} from './dom.js' */
/** @import {Context} from './types.js' */

/**
 * @typedef {object} Preview
 * @property {Child} content
 * @property {boolean} isPossible
 * @property {(body: {comment: string, requestedBy: string}) => Promise<void>} send sends the request that it describes
 *
 * @typedef {object} Operation
 * @property {string} title
 * @property {string} confirm
 * @property {Child} [above] fields above the preview. A change of one asks for a new preview
 * @property {Child} [below] other fields
 * @property {number} [maxComment]
 * @property {(comment: string) => string} command the same with coordctl
 * @property {() => Promise<Preview>} preview
 */

import { ApiError } from './api.js';
import { delay } from './backoff.js';
import { field, open } from './dialog.js';
import { fill, h, patch } from './dom.js';
import { command } from './parts.js';
import { author, setAuthor } from './preferences.js';

export const MAX_COMMENT = 256;
const MAX_AUTHOR = 150;
const PREVIEW_AGAIN_MS = 2_000;

/** @param {string[]} texts */
export const sentences = (texts) => texts.map((text) => h('p', { class: text.startsWith('Warning:') && 'trouble' }, text));

/** @param {unknown} failure */
export const messageOf = (failure) => (failure instanceof Error ? failure.message : String(failure));

export class RequestForm {
  #context;
  #operation;
  #reason = h('input', { name: 'reason', required: true, pattern: '.*\\S.*', title: 'Not only spaces', autocomplete: 'off' });
  #author = h('input', { name: 'author', maxlength: MAX_AUTHOR, autocomplete: 'off', value: author() });
  #effect = h('div', { class: 'effect', id: 'effect', 'aria-live': 'polite' });
  #equivalent = h('div', { id: 'equivalent' });
  #dialog;
  /** @type {Preview | null} The one that is shown. */
  #preview = null;
  /** Counts the requests for a preview, so that only the last is shown. */
  #questions = 0;
  /** An earlier attempt may have been applied. */
  #isInDoubt = false;

  /**
   * Opens the dialog.
   *
   * @param {Context} context
   * @param {Operation} operation
   */
  constructor(context, operation) {
    const { title, confirm, above, below, maxComment = MAX_COMMENT } = operation;
    this.#context = context;
    this.#operation = operation;
    this.#reason.maxLength = maxComment;
    const fields = h(
      'div',
      { class: 'request', oninput: () => this.#showCommand() },
      above && h('div', { onchange: () => this.#predict(0) }, above),
      this.#effect,
      below,
      h('div', { class: 'pair' }, field('Reason', this.#reason, 'Stored in the history.'), field('Your name', this.#author, 'Stored with your address; not verified.')),
      h('div', { class: 'field' }, h('span', {}, 'The same with coordctl'), this.#equivalent),
    );
    this.#dialog = open({ title, confirm, content: [fields], confirmed: () => this.#send() });
    (fields.querySelector('select') ?? this.#reason).focus();
    this.#showCommand();
    this.#predict(0);
  }

  #showCommand() {
    fill(this.#equivalent, command(this.#operation.command(this.#reason.value.trim())));
  }

  /**
   * Asks until there is a preview that the operator can confirm. That one stays.
   *
   * @param {number} pause before the first request
   */
  async #predict(pause) {
    const own = ++this.#questions;
    const isWanted = () => own === this.#questions && this.#effect.isConnected;
    this.#dialog.enable(false);
    this.#effect.classList.remove('bad');
    fill(this.#effect, sentences(['Asking the cluster…']));
    await delay(pause);
    while (isWanted()) {
      const preview = await this.#ask();
      if (!isWanted()) {
        return;
      }
      this.#preview = preview;
      patch(this.#effect, preview.content);
      this.#effect.classList.toggle('bad', !preview.isPossible);
      this.#dialog.enable(preview.isPossible);
      if (preview.isPossible) {
        return;
      }
      await delay(PREVIEW_AGAIN_MS);
    }
  }

  /** @returns {Promise<Preview>} */
  async #ask() {
    /** @param {string} why */
    const none = (why) => ({ content: sentences([`There is no preview: ${why}.`]), isPossible: false, send: async () => {} });
    const { isStale, error } = this.#context.cluster.source;
    return isStale ? none(error) : this.#operation.preview().catch((failure) => none(messageOf(failure).split(';')[0]));
  }

  /** Returns whether the cluster has accepted the request. */
  async #send() {
    const name = this.#author.value.trim();
    setAuthor(name);
    try {
      await this.#preview?.send({ comment: this.#reason.value.trim(), requestedBy: name ? `${name} in the console` : 'the console' });
      return true;
    } catch (failure) {
      this.#dialog.fail(this.#handle(failure));
      return false;
    }
  }

  /**
   * Returns the text for the operator.
   *
   * @param {unknown} failure
   */
  #handle(failure) {
    const [cause] = messageOf(failure).split(';');
    if (!(failure instanceof ApiError) || failure.reason === 'OUTCOME_UNKNOWN' || failure.status === 504) {
      this.#isInDoubt = true;
      // The preview stays, so that the cluster refuses a repetition of what it has applied.
      return `The request may have been applied: ${cause}. Confirm again; it is applied at most once.`;
    }
    const nothing = this.#isInDoubt ? 'This attempt changed nothing, but the earlier one may have' : 'Nothing was changed';
    if (failure.isTemporary) {
      return `${nothing}: ${cause}. Confirm again in a moment.`;
    }
    if (failure.isDenial || failure.reason === 'INVALID_FIELD') {
      return `${nothing}: ${failure.message}.`;
    }
    // The pause keeps a double click from confirming a preview that the operator hasn't read.
    this.#predict(PREVIEW_AGAIN_MS);
    return `${nothing}: ${failure.message}. Read the new preview.`;
  }
}
