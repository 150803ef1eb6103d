/** Data of one pool while its page is open: the pool, its instances, its history and the failover forecast. */

import { ApiError, get, encodeName } from './api.js';
import { WakeableDelay, backOff } from './backoff.js';
import { Source } from './source.js';

const PAUSE_MS = 2_000;
const MAX_INSTANCES = 1000;
const MAX_CHANGES = 128;

export class PoolFeed {
  name;
  source = new Source();
  /** Time of the last successful read; null if there was none. */
  at = null;
  pool = null;
  instances = [];
  moreInstances = false;
  changes = [];
  explanation = null;
  /** The pool doesn't exist, or its name is invalid. */
  isUnknown = false;
  #node;
  #changed;
  #soon = new WakeableDelay();

  /** @param {{id: function(): string}} node the node that responds */
  constructor(name, node, changed) {
    this.name = name;
    this.#node = node;
    this.#changed = changed;
  }

  /** The pool has changed: reads it again at once. */
  poke() {
    this.#soon.wake();
  }

  async run(signal) {
    let failures = 0;
    while (!signal.aborted) {
      failures = (await this.#read(signal)) ? 0 : failures + 1;
      await this.#soon.wait(failures > 0 ? backOff(failures) : PAUSE_MS, signal);
    }
  }

  async #read(signal) {
    try {
      await this.#ask('CONSISTENCY_LINEARIZABLE', signal);
      this.source.fresh(this.#node.id());
      return true;
    } catch (failure) {
      if (signal.aborted) {
        return false;
      }
      if (failure instanceof ApiError && (failure.status === 404 || failure.status === 400)) {
        this.#forget();
        return true;
      }
      await this.#askAlone(failure, signal);
      return false;
    } finally {
      this.#changed();
    }
  }

  async #askAlone(failure, signal) {
    if (!(failure instanceof ApiError) || !failure.isTemporary) {
      this.source.stop(failure);
      return;
    }
    try {
      await this.#ask('CONSISTENCY_STALE', signal);
      this.source.readFromOneNode(this.#node.id(), failure);
    } catch {
      this.source.stop(failure);
    }
  }

  /** The first request is linearizable. The node has applied at least that state when it responds to the others. */
  async #ask(consistency, signal) {
    const path = `pools/${encodeName(this.name)}`;
    const { pool } = await get(path, { consistency }, { signal });
    const rest = { consistency: 'CONSISTENCY_STALE' };
    const [page, history, explanation] = await Promise.all([
      get(`${path}/instances`, { page_size: MAX_INSTANCES, ...rest }, { signal }),
      get(`${path}/history`, { limit: MAX_CHANGES, newest_first: true, ...rest }, { signal }),
      get(`${path}:explain`, rest, { signal }),
    ]);
    this.pool = pool;
    this.instances = page.instances;
    this.moreInstances = page.nextPageToken !== '';
    this.changes = history.changes;
    this.explanation = explanation;
    this.isUnknown = false;
    this.at = performance.now();
  }

  #forget() {
    this.isUnknown = true;
    this.pool = null;
    this.instances = [];
    this.changes = [];
    this.explanation = null;
    this.source.fresh(this.#node.id());
  }
}
