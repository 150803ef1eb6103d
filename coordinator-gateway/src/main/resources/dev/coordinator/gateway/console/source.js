/**
 * Source and age of the displayed data. Time is measured by the browser's monotonic clock only: the server sends
 * remaining durations, and clocks of different machines are never compared. While the data is stale, countdowns are
 * stopped, because cluster time also stops without a leader.
 */

import { rough } from './durations.js';
import { ApiError } from './api.js';

/** The machine was suspended if the browser's two clocks differ by more than this. */
const SLEPT_MS = 2_000;

export class Source {
  node = '';
  at = null;
  error = '';
  isFromOneNode = false;
  /** Why the node denies the data to this user; empty if it doesn't. */
  denial = '';
  #stoppedAt = null;
  #drift = 0;

  /** The data was read now, and is current. */
  fresh(node) {
    this.node = node;
    this.at = performance.now();
    this.error = '';
    this.isFromOneNode = false;
    this.denial = '';
    this.#stoppedAt = null;
    this.#drift = Date.now() - performance.now();
  }

  /** The data was read now from one node only, because there is no quorum. */
  readFromOneNode(node, failure) {
    this.stop(failure);
    this.node = node;
    this.at = performance.now();
    this.#stoppedAt = this.at;
    this.isFromOneNode = true;
  }

  /** The data could not be read again. */
  stop(failure) {
    this.error = describe(failure);
    this.denial = failure instanceof ApiError && failure.isDenial ? failure.message : '';
    this.isFromOneNode = false;
    this.#stoppedAt ??= performance.now();
  }

  get isStale() {
    return this.error !== '';
  }

  /** Age of data in milliseconds. Time stops while the data is stale. */
  since(at) {
    return Math.max(0, (this.#stoppedAt ?? performance.now()) - at);
  }

  /**
   * Whether the machine was suspended since the last read, so that more time has passed than the monotonic clock shows.
   */
  hasSlept() {
    return this.at !== null && Math.abs(Date.now() - performance.now() - this.#drift) > SLEPT_MS;
  }

  #read() {
    return `read ${ago(performance.now() - this.at)}${this.node ? ` through ${this.node}` : ''}`;
  }

  /** Describes how current the data is. */
  sentence() {
    if (!this.isStale) {
      return this.at === null ? 'Loading…' : this.#read();
    }
    if (this.at === null) {
      return `${this.error}. There is no data yet.`;
    }
    const what = this.isFromOneNode ? `of ${this.node || 'one node'} only` : this.#read();
    return `${this.error}. You see data ${what}, and countdowns are stopped.`;
  }
}

const ago = (millis) => (millis < 1000 ? 'less than 1s ago' : `${rough(Math.floor(millis / 1000) * 1000)} ago`);

/** Describes an error briefly. The node's advice on repeating a request is for programs. */
function describe(failure) {
  if (failure instanceof ApiError) {
    return failure.isTemporary ? failure.message.split(';')[0] : failure.message;
  }
  return failure && failure.message ? `the node does not respond: ${failure.message}` : String(failure);
}
