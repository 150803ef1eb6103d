/** Data that is read again and again. A watch doesn't report renewals, so every page also polls. */

import { ApiError } from './api.js';
import { WakeableDelay, backOff, delay } from './backoff.js';
import { Source } from './source.js';

const MIN_PAUSE_MS = 150;

/** @template T */
export class Feed {
  source = new Source();
  /** @type {T | null} The last response. */
  data = null;
  /** Whether `data` answers an earlier question. */
  isOutdated = false;
  #at = 0;
  #read;
  #pause;
  #context;
  #soon = new WakeableDelay();
  #round = new AbortController();

  /**
   * @param {(consistency: string, signal: AbortSignal) => Promise<T>} read
   * @param {number} pause between two reads, in milliseconds
   * @param {{cluster: {source: Source, data: {status: {nodeId: string}} | null}, redraw: () => void}} context
   */
  constructor(read, pause, context) {
    this.#read = read;
    this.#pause = pause;
    this.#context = context;
  }

  /** Milliseconds since the data was read. They stand still while it is stale. */
  get age() {
    return Math.min(this.source.since(this.#at), this.#context.cluster.source.since(this.#at));
  }

  get #nodeId() {
    return this.#context.cluster.data?.status.nodeId ?? '';
  }

  /** The data has changed: reads it again soon. */
  poke() {
    this.#soon.wake();
  }

  /** The question has changed: drops the running read, and starts another. */
  restart() {
    this.isOutdated = true;
    this.#round.abort();
  }

  /** @param {AbortSignal} signal */
  async run(signal) {
    let failures = 0;
    while (!signal.aborted) {
      this.#round = new AbortController();
      const round = AbortSignal.any([signal, this.#round.signal]);
      const began = performance.now();
      failures = (await this.#attempt(round)) ? 0 : failures + 1;
      // Even with many changes, a slow read gets twice its time as a rest.
      await delay(Math.max(MIN_PAUSE_MS, failures > 0 ? 0 : 2 * (performance.now() - began)), round);
      await this.#soon.wait(failures > 0 ? backOff(failures) : this.#pause, round);
    }
  }

  /** @param {AbortSignal} signal */
  async #attempt(signal) {
    try {
      await this.#take('CONSISTENCY_LINEARIZABLE', signal);
      this.source.fresh(this.#nodeId);
      return true;
    } catch (failure) {
      if (!signal.aborted) {
        await this.#fallBack(failure, signal);
      }
      return signal.aborted;
    } finally {
      this.#context.redraw();
    }
  }

  /**
   * Without a quorum, shows what this node has.
   *
   * @param {unknown} failure
   * @param {AbortSignal} signal
   */
  async #fallBack(failure, signal) {
    this.source.stop(failure);
    if (failure instanceof ApiError && failure.isTemporary) {
      try {
        await this.#take('CONSISTENCY_STALE', signal);
        this.source.readFromOneNode(this.#nodeId, failure);
      } catch (second) {
        if (!signal.aborted) {
          this.source.stop(second);
        }
      }
    }
  }

  /**
   * @param {string} consistency
   * @param {AbortSignal} signal
   */
  async #take(consistency, signal) {
    const data = await this.#read(consistency, signal);
    signal.throwIfAborted();
    this.data = data;
    this.isOutdated = false;
    this.#at = performance.now();
  }
}
