/** Notice of the last action. It reports what has happened and when, so it stays true; the page shows the state. */

/** @import {Context, Tone} from './types.js' */

import { announce } from './announce.js';
import { h } from './dom.js';
import { clock, notice } from './parts.js';

export class Notice {
  #context;
  /** @type {{text: string, time: number, tone: Tone}[]} */
  #lines = [];

  /** @param {Pick<Context, 'now' | 'redraw'>} context */
  constructor(context) {
    this.#context = context;
  }

  /**
   * Replaces the notice. Returns a function that adds the outcome of the action, unless the notice has gone by then.
   *
   * @param {string} text
   */
  report(text) {
    this.#lines = [];
    const lines = this.#lines;
    /** @type {(line: {text: string, time: number, tone: Tone}) => void} */
    const add = (line) => {
      lines.push(line);
      announce(line.text);
      this.#context.redraw();
    };
    add({ text, time: this.#context.now, tone: 'plain' });
    return add;
  }

  dismiss() {
    this.#lines = [];
    this.#context.redraw();
  }

  render() {
    const last = this.#lines.at(-1);
    const lines = this.#lines.map(({ text, time }) => h('p', {}, h('time', {}, clock(time, this.#context.now)), ' ', text));
    return last && notice({ tone: last.tone, onclick: () => this.dismiss() }, lines);
  }
}
