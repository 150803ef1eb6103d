/** Watch of all changes. It begins at a cursor, so that the node doesn't send the state of every pool first. */

/** @import {Change} from './types.js' */

import { delay } from './backoff.js';
import { follow } from './events.js';

const NO_CURSOR_MS = 100;
const RESTART_MS = 4_000;

export class LiveChanges {
  /** Whether changes arrive as they happen. */
  isWatching = false;
  #cursor;
  #changed;

  /**
   * @param {() => string} cursor a recent one; empty if there is none yet
   * @param {(change: Change | null) => void} changed null: only the connection has changed
   */
  constructor(cursor, changed) {
    this.#cursor = cursor;
    this.#changed = changed;
  }

  /** @param {AbortSignal} signal */
  async run(signal) {
    while (!signal.aborted) {
      const cursor = this.#cursor();
      if (cursor) {
        await this.#watch(cursor, signal);
      }
      await delay(cursor ? RESTART_MS : NO_CURSOR_MS, signal);
    }
  }

  /**
   * Ends when the node no longer has the changes since the cursor.
   *
   * @param {string} cursor
   * @param {AbortSignal} signal
   */
  async #watch(cursor, signal) {
    const lost = new AbortController();
    const handlers = {
      up: () => this.#setWatching(true),
      down: () => this.#setWatching(false),
      /** @type {(kind: string, message: {change: Change}) => void} */
      event: (kind, message) => {
        if (kind === 'change') {
          this.#changed(message.change);
        } else if (kind === 'resync') {
          lost.abort();
        }
      },
    };
    await follow({ cursor }, handlers, AbortSignal.any([signal, lost.signal]));
    if (!signal.aborted) {
      this.#setWatching(false);
    }
  }

  /** @param {boolean} whether */
  #setWatching(whether) {
    this.isWatching = whether;
    this.#changed(null);
  }
}
