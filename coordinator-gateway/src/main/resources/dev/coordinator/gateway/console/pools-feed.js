/**
 * Data of all pools. A watch reports changes at once. It doesn't report renewals, so the list is also read
 * periodically, as often as that is cheap. Limited to the first pools by name.
 */

import { ApiError, get, encodeName } from './api.js';
import { follow } from './events.js';
import { WakeableDelay, backOff, delay } from './backoff.js';
import { Source } from './source.js';

export const MAX_POOLS = 20_000;
const PAGE = 1000;
const MIN_PAUSE_MS = 2_000;
const FIRST_PAUSE_MS = 3_000;
/** With more changes than this at once, the whole list is read instead. */
const MANY_CHANGES = 100;
const AT_ONCE = 4;

export class PoolsFeed {
  /** Pools by name, each with the time when it was read. */
  pools = new Map();
  source = new Source();
  /** Whether there are more pools than the limit. */
  more = false;
  /** Whether the watch is connected. */
  watching = false;
  #node;
  #changed;
  #poolChanged;
  #dirty = new Set();
  #refreshing = 0;
  #soon = new WakeableDelay();
  #whole = false;
  #isPeriodic = true;

  /**
   * @param {{id: function(): string}} node the node that responds
   * @param {function()} changed called when the display must be updated
   * @param {function(object)} poolChanged receives each change of a pool
   */
  constructor(node, changed, poolChanged) {
    this.#node = node;
    this.#changed = changed;
    this.#poolChanged = poolChanged;
  }

  /** Sets whether the whole list is read periodically, or changes only. */
  setPeriodic(whether) {
    if (whether && !this.#isPeriodic) {
      this.#soon.wake();
    }
    this.#isPeriodic = whether;
  }

  /** Runs until the signal is aborted. */
  async run(signal) {
    await Promise.all([this.#watch(signal), this.#readOn(signal)]);
  }

  #watch(signal) {
    const handlers = {
      up: () => {
        this.watching = true;
      },
      down: (failure) => {
        this.watching = false;
        if (failure instanceof ApiError || this.source.at === null) {
          this.#soon.wake();
        }
        this.#changed();
      },
      event: (kind, message) => this.#take(kind, message, signal),
    };
    return follow({}, handlers, signal);
  }

  #take(kind, message, signal) {
    if (kind === 'pool') {
      this.#put(message.pool, 0);
      this.#changed();
    } else if (kind === 'change') {
      this.#poolChanged(message.change);
      this.#dirty.add(message.change.pool);
      this.#refresh(signal);
    } else if (kind === 'resync') {
      this.#soon.wake();
    } else if (kind === 'synced') {
      if (!this.#whole) {
        this.#whole = true;
        this.source.fresh(this.#node.id());
      }
      this.#changed();
    }
  }

  /** @param {number} index log index of the data; older data than the known is ignored */
  #put(pool, index) {
    const known = this.pools.get(pool.name);
    if (known && known.index > index) {
      return;
    }
    if (this.pools.size >= MAX_POOLS && !known) {
      this.more = true;
      return;
    }
    const at = performance.now();
    this.pools.set(pool.name, { name: pool.name, pool, index, at });
  }

  /** Reads the pools that have changed. */
  async #refresh(signal) {
    if (this.#dirty.size > MANY_CHANGES) {
      this.#dirty.clear();
      this.#soon.wake();
    }
    while (this.#dirty.size > 0 && this.#refreshing < AT_ONCE && !signal.aborted) {
      const [name] = this.#dirty;
      this.#dirty.delete(name);
      this.#refreshing += 1;
      try {
        const answer = await get(`pools/${encodeName(name)}`, { consistency: 'CONSISTENCY_STALE' }, { signal });
        this.#put(answer.pool, Number(answer.logIndex));
        this.#changed();
      } catch (failure) {
        if (failure instanceof ApiError && failure.status === 404) {
          this.pools.delete(name);
          this.#changed();
        }
      }
      this.#refreshing -= 1;
    }
  }

  async #readOn(signal) {
    await this.#soon.wait(this.#whole ? 0 : FIRST_PAUSE_MS, signal);
    let failures = 0;
    while (!signal.aborted) {
      const began = performance.now();
      if (this.#isPeriodic) {
        failures = (await this.#read(signal)) ? 0 : failures + 1;
      }
      const took = performance.now() - began;
      await this.#soon.wait(failures > 0 ? backOff(failures) : Math.max(MIN_PAUSE_MS, 4 * took), signal);
    }
  }

  /** The first page is linearizable, the others come from the same node. */
  async #read(signal) {
    try {
      await this.#pages('CONSISTENCY_LINEARIZABLE', signal);
      this.source.fresh(this.#node.id());
      return true;
    } catch (failure) {
      if (signal.aborted) {
        return false;
      }
      await this.#readAlone(failure, signal);
      return false;
    } finally {
      this.#changed();
    }
  }

  async #readAlone(failure, signal) {
    if (!(failure instanceof ApiError) || !failure.isTemporary) {
      this.source.stop(failure);
      return;
    }
    try {
      await this.#pages('CONSISTENCY_STALE', signal);
      this.source.readFromOneNode(this.#node.id(), failure);
    } catch {
      this.source.stop(failure);
    }
  }

  async #pages(consistency, signal) {
    const began = performance.now();
    let token = '';
    let seen = 0;
    do {
      const fresh = token === '' ? consistency : 'CONSISTENCY_STALE';
      const page = await get('pools', { page_size: PAGE, page_token: token, consistency: fresh }, { signal });
      page.pools.forEach((pool) => this.#put(pool, Number(page.logIndex)));
      seen += page.pools.length;
      if (!this.#whole) {
        this.#changed();
      }
      token = page.nextPageToken;
      await delay(0, signal);
    } while (token !== '' && seen < MAX_POOLS && !signal.aborted);
    this.more = token !== '';
    this.#whole = true;
    for (const [name, entry] of this.pools) {
      if (entry.at < began) {
        this.pools.delete(name);
      }
    }
  }
}
