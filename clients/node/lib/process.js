// The option `endsWithProcess`: an agent watches this process, and ends its incarnation when it has exited.
'use strict';

const { readFileSync } = require('./builtins.js').fs;
const { isSocket } = require('./endpoints.js');

/** @typedef {{ pid: number, startTicks: string, firstMountId: number }} ProcessIdentity */

/**
 * Returns the field `endsWithProcess` of a check-in, or null if the system doesn't show when this process started.
 *
 * @param {string} stat
 * @returns {ProcessIdentity | null}
 */
function processIdentity(stat = '/proc/self/stat') {
  try {
    const text = readFileSync(stat, 'latin1');
    const startTicks = text.slice(text.lastIndexOf(')') + 2).split(' ')[19]; // the name may contain spaces and parentheses
    const firstMountId = Number.parseInt(readFileSync('/proc/self/mountinfo', 'latin1'), 10); // differs between containers
    return /^\d+$/.test(startTicks) && firstMountId >= 0 ? { pid: process.pid, startTicks, firstMountId } : null;
  } catch {
    return null;
  }
}

/** Request to be watched, in the check-ins of one membership. Warns once if no agent does it. */
class ProcessWatch {
  watching = false; // by the latest response
  #warned = false;
  #name; #identity; #logger;

  /**
   * @param {string} name
   * @param {ProcessIdentity | null} identity
   * @param {{ warn: (line: string) => unknown }} logger
   */
  constructor(name, identity, logger) {
    this.#name = name;
    this.#identity = identity;
    this.#logger = logger;
  }

  /**
   * @param {Record<string, unknown>} body
   * @param {string} node
   */
  attachTo(body, node) {
    if (this.#identity && isSocket(node)) body.endsWithProcess = this.#identity;
  }

  /**
   * Applies the field `processWatch` of the response to an accepted check-in.
   *
   * @param {string} node
   * @param {{ watching?: boolean, problem?: string } | null | undefined} result
   */
  answered(node, result) {
    if (!this.#identity) this.#unwatched('this system has no /proc/self/stat');
    else if (!isSocket(node)) this.#unwatched(`${node} is not the socket of an agent; use unix:PATH with its http.sock`);
    else if (!result) this.#unwatched(`${node} is not an agent that watches processes`);
    else if (!result.watching) this.#unwatched(result.problem || 'the agent gives no reason');
    else this.watching = true;
  }

  /** @param {string} why */
  #unwatched(why) {
    this.watching = false;
    if (this.#warned) return;
    this.#warned = true;
    this.#logger.warn(`${this.#name}: no agent watches this process, so a crash costs the whole lease: ${why}`);
  }
}

module.exports = { processIdentity, ProcessWatch };
