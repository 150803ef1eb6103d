// The processes and worker threads that work or jobs have started. An abort ends only the wait for them.
'use strict';

const { AsyncLocalStorage } = require('./builtins.js').asyncHooks;
const { randomBytes } = require('./builtins.js').crypto;
const { subscribe } = require('./builtins.js').diagnostics;
const { readdir, readFile } = require('./builtins.js').fs.promises;

/** @import { ChildProcess } from 'node:child_process' */
/** @import { Worker } from 'node:worker_threads' */

/** @type {import('node:async_hooks').AsyncLocalStorage<Children>} */
const owner = new AsyncLocalStorage(); // of what the calling code starts

/**
 * Node.js announces each child. Descendants are found on Linux by a variable that they inherit, because their parent may
 * exit before it can be asked.
 */
class Children {
  onChange = () => {};
  /** @type {Map<ChildProcess | Worker, string>} */
  #direct = new Map(); // with their descriptions
  /** @type {string[]} */
  #descendants = []; // process ids, by the latest search
  #variable = `COORDINATOR_WORK_${randomBytes(8).toString('hex')}=1`;
  #spawned = 0;
  #cleared = 0; // how many of the spawned processes are known to have left no descendant
  #isSearching = false;

  static {
    subscribe('tracing:child_process.spawn:start', (message) => {
      const { process: child, options } = /** @type {{ process: ChildProcess, options: { envPairs?: string[] } }} */ (message);
      const children = owner.getStore();
      if (children) children.#addProcess(child, options.envPairs);
    });
    subscribe('worker_threads', (message) => {
      const { worker } = /** @type {{ worker: Worker }} */ (message);
      const children = owner.getStore();
      if (children) children.#add(worker, `worker thread ${worker.threadId}`);
    });
  }

  /**
   * Calls the function. All that it starts belongs here, also after an `await` or in a callback.
   *
   * @template Result
   * @param {() => Result} action
   * @returns {Result}
   */
  own(action) {
    return owner.run(this, action);
  }

  /** @returns {boolean} whether the calling code stems from `own` */
  get ownsCaller() {
    return owner.getStore() === this;
  }

  /** @returns {boolean} after a process has exited, true until `search` has found no descendant */
  get mayRun() {
    return this.#direct.size > 0 || this.#cleared < this.#spawned;
  }

  /** @returns {string[]} those that are known to run, for the log */
  get names() {
    return [...this.#direct.values(), ...this.#descendants.map((pid) => `process ${pid}`)];
  }

  /** Looks for descendants, if nothing else runs any more. */
  async search() {
    if (this.#isSearching || this.#direct.size || !this.mayRun) return;
    this.#isSearching = true;
    const spawned = this.#spawned;
    let found = await this.#withVariable(this.#descendants);
    // Twice, because a process may hand over to a new one between the listing and the reading.
    for (let round = 0; round < 2 && !found.length; round++) found = await this.#withVariable(await processIds());
    this.#descendants = found;
    this.#isSearching = false;
    if (found.length) return;
    this.#cleared = spawned;
    this.onChange();
  }

  /**
   * @param {string[]} pids
   * @returns {Promise<string[]>}
   */
  async #withVariable(pids) {
    const found = [];
    for (const pid of pids) {
      const environment = await readFile(`/proc/${pid}/environ`, 'latin1').catch(() => ''); // has ended, or is another user's
      if (environment.includes(this.#variable)) found.push(pid);
    }
    return found;
  }

  /**
   * @param {ChildProcess} child that is about to be spawned
   * @param {string[] | undefined} environment
   */
  #addProcess(child, environment) {
    if (process.platform === 'linux') environment?.push(this.#variable);
    this.#spawned++;
    this.#direct.set(child, child.spawnfile);
    queueMicrotask(() => {
      if (child.pid === undefined) this.#remove(child); // the spawn has failed
      else this.#add(child, `process ${child.pid} (${child.spawnfile})`);
    });
  }

  /**
   * @param {ChildProcess | Worker} child
   * @param {string} description
   */
  #add(child, description) {
    this.#direct.set(child, description);
    /** @type {NodeJS.EventEmitter} */ (child).once('exit', () => this.#remove(child));
  }

  /** @param {ChildProcess | Worker} child */
  #remove(child) {
    this.#direct.delete(child);
    this.onChange();
  }
}

/** @returns {Promise<string[]>} none on a system without /proc */
async function processIds() {
  const names = await readdir('/proc').catch(() => []);
  return names.filter((name) => /^\d+$/.test(name));
}

module.exports = { Children };
