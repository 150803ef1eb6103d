/** What the user may see and do. This only decides what the pages offer: the node checks every request itself. */

/** @import {Cluster} from './types.js' */

import { h } from './dom.js';

const IS_READ_ONLY = document.documentElement.dataset.actions !== 'on';

export class Rights {
  #cluster;

  /** @param {{data: Cluster | null}} cluster */
  constructor(cluster) {
    this.#cluster = cluster;
  }

  /** Undefined without access rules, and until the node has responded. */
  get caller() {
    return this.#cluster.data?.status.caller;
  }

  /** Follows a statement about all pools: " among the pools that you may read". Empty if the user may read all. */
  get scope() {
    return this.caller?.readablePools.every((pattern) => /[^*]/.test(pattern)) ? ' among the pools that you may read' : '';
  }

  /** @param {string} [pool] undefined: at least one pool */
  mayOperate(pool) {
    const patterns = this.caller?.operablePools ?? ['*'];
    return !IS_READ_ONLY && this.#cluster.data !== null && patterns.some((pattern) => pool === undefined || matches(pattern, pool));
  }

  /**
   * Says why the buttons are missing, if they are.
   *
   * @param {string} [pool] undefined: any pool
   */
  note(pool) {
    const why = IS_READ_ONLY ? 'this console is read-only. See http.console in the node’s configuration' : `${this.caller?.principal} may not operate ${pool ? 'this' : 'any'} pool`;
    return this.#cluster.data !== null && !this.mayOperate(pool) && h('small', { id: 'no-actions' }, `No actions: ${why}.`);
  }
}

/**
 * Each `*` matches any characters, or none.
 *
 * @type {(pattern: string, name: string) => boolean}
 */
function matches(pattern, name) {
  const parts = pattern.split('*').map((part) => part.replace(/\W/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`).test(name);
}
