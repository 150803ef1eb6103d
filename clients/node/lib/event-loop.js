// Notices when the event loop was blocked, so that the log doesn't blame a node for the missed check-ins.
'use strict';

const TICK = 250; // ms
const MIN_BLOCK = 500; // ms; a busy process often has shorter delays

class EventLoopWatch {
  #ticked = 0;
  #block = { end: -Infinity, length: 0 }; // the latest one
  /** @type {NodeJS.Timeout | undefined} */
  #timer;
  #clock;

  /** @param {() => number} clock */
  constructor(clock) {
    this.#clock = clock;
  }

  start() {
    this.#ticked = this.#clock();
    this.#timer = setInterval(() => this.#tick(), TICK).unref();
  }

  stop() {
    clearInterval(this.#timer);
  }

  /**
   * @param {number} time
   * @returns {string} a description of the latest block, if it has ended after this time; otherwise empty
   */
  blockSince(time) {
    this.#tick();
    const { end, length } = this.#block;
    return end > time ? `the event loop was blocked, or the process suspended, for ${(length / 1000).toFixed(1)} s` : '';
  }

  #tick() {
    const now = this.#clock();
    if (now - this.#ticked >= TICK + MIN_BLOCK) this.#block = { end: now, length: now - this.#ticked };
    this.#ticked = now;
  }
}

module.exports = { EventLoopWatch };
