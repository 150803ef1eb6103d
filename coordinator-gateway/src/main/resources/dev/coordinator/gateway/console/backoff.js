/** Delays that can be aborted. */

const MIN_MS = 400;
const MAX_MS = 8_000;

/** Waits for this time, or until the signal is aborted. */
export function delay(millis, signal) {
  return new Promise((resolve) => {
    if (signal && signal.aborted) {
      resolve();
      return;
    }
    const timer = setTimeout(done, millis);
    function done() {
      clearTimeout(timer);
      if (signal) {
        signal.removeEventListener('abort', done);
      }
      resolve();
    }
    if (signal) {
      signal.addEventListener('abort', done);
    }
  });
}

/**
 * Delay before the next attempt; the first attempt is 0. It grows with each attempt and is random, so that browsers
 * don't retry at the same time.
 */
export function backOff(attempt) {
  const longest = Math.min(MAX_MS, MIN_MS * 2 ** Math.min(attempt, 10));
  return longest / 2 + (Math.random() * longest) / 2;
}

/** Delay that can be ended early: `await bell.wait(2000, signal)` returns at once after `bell.ring()`. */
export class WakeableDelay {
  #waking = new AbortController();

  wake() {
    this.#waking.abort();
  }

  async wait(millis, signal) {
    const end = () => this.#waking.abort();
    signal.addEventListener('abort', end, { once: true });
    if (signal.aborted) {
      end();
    }
    await delay(millis, this.#waking.signal);
    signal.removeEventListener('abort', end);
    this.#waking = new AbortController();
  }
}
