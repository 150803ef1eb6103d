// The option `stateDir`: proof that earlier runs of an instance have ended, so that a new one needn't wait for them.
//
// Node.js can't lock a file. So each run listens on a socket of its own, and then looks for others that listen. The
// record counts only if it names this boot and a socket file that now refuses connections. A listener keeps its inode in
// use, so a copy or a replaced file never matches.
'use strict';

const { crypto, fs, net, path, timers } = require('./builtins.js');

const MAX_SUPERSEDED = 16;
const ATTEMPTS = 40; // about 2 s: for a killed process to disappear, and for one of two that start at once to win
const LOCAL = ['ext2', 'ext3', 'ext4', 'xfs', 'btrfs', 'zfs', 'f2fs', 'bcachefs', 'tmpfs', 'ramfs', 'overlay'];

class StateDirectory {
  /** @type {import('node:net').Server | null} */
  #server = null;
  #written = Promise.resolve();
  #proof = '';
  #folder; #run; #warn;

  /**
   * @param {string} root
   * @param {string} pool
   * @param {string} instance
   * @param {string} run
   * @param {(line: string) => unknown} warn
   */
  constructor(root, pool, instance, run, warn) {
    this.#folder = path.resolve(root, `${pool.replaceAll('/', '+')}.d`, `${instance.replaceAll('/', '+')}.node`);
    this.#run = run;
    this.#warn = (/** @type {string} */ why) => warn(`${pool}/${instance}: ${why}, so the lease of an earlier run has to expire first`);
  }

  /** @returns {Promise<string[]>} the earlier runs that are certainly dead, once this one is recorded */
  async open() {
    fs.mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    if (process.platform !== 'linux') return this.#unproven(`${this.#folder} is not on a local file system of Linux`);
    const folder = fs.openSync(this.#folder, 'r'), short = `/proc/self/fd/${folder}`; // fits into the address of a socket
    try {
      const boot = bootIfLocal(folder);
      if (!boot) return this.#unproven(`${this.#folder} is not on a local file system of Linux`);
      const dead = await this.#lock(short, boot), runs = this.#read([...dead.values()]);
      const earlier = [...runs.slice(0, 1), ...runs.slice(1).slice(1 - MAX_SUPERSEDED)]; // the first may hold the lease
      await this.#write([...earlier, this.#run]);
      for (const socket of dead.keys()) fs.rmSync(socket, { force: true });
      return earlier;
    } finally {
      fs.closeSync(folder);
    }
  }

  /** Call it once, when the cluster has registered this run. */
  forgetEarlierRuns() {
    if (this.#server) this.#written = this.#write([this.#run]).catch(() => {}); // the longer record is right too
  }

  /** Call it only when the work has stopped for good. */
  async close() {
    await this.#written;
    this.#server?.close();
    this.#server = null;
  }

  /**
   * @param {string} folder
   * @param {string} boot
   * @returns {Promise<Map<string, string>>} the paths and identities of all other sockets, which refuse connections
   */
  async #lock(folder, boot) {
    const identity = (/** @type {string} */ socket) => {
      const status = fs.lstatSync(socket, { bigint: true, throwIfNoEntry: false });
      return status?.isSocket() ? `${boot} ${status.dev} ${status.ino} ${path.basename(socket)}` : '';
    };
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const own = `${folder}/${crypto.randomBytes(8).toString('hex')}.sock`;
      const server = this.#server = net.createServer((connection) => connection.destroy()).unref();
      // Exclusive: a cluster worker listens itself. Renamed: others see it only once it listens, and it outlasts close().
      await new Promise((ready, fail) => server.on('error', fail).listen({ path: `${own}.new`, exclusive: true }, () => ready(0)));
      fs.renameSync(`${own}.new`, own);
      const others = fs.readdirSync(folder).map((name) => `${folder}/${name}`).filter((file) => file.endsWith('.sock') && file !== own);
      const identities = new Map(others.map((socket) => [socket, identity(socket)]));
      const refusals = await Promise.all(others.map(refuses));
      if (refusals.every(Boolean) && others.every((socket) => identities.get(socket) === identity(socket))) {
        this.#proof = identity(own);
        return identities;
      }
      fs.rmSync(own, { force: true });
      await this.close();
      await timers.setTimeout(Math.random() * 100);
    }
    throw new Error(`another process runs this instance: it listens on a socket in ${this.#folder}`);
  }

  /**
   * @param {string[]} dead identities of sockets
   * @returns {string[]}
   */
  #read(dead) {
    const file = `${this.#folder}/runs`;
    if (!fs.existsSync(file)) return [];
    const [sum, text = ''] = fs.readFileSync(file, 'utf8').split('\n');
    if (sum !== checksum(text)) return this.#unproven(`${file} is damaged`);
    const { lock, runs } = JSON.parse(text);
    return lock && dead.includes(lock) ? runs : this.#unproven(`${file} is a copy, or was written before the last boot`);
  }

  /** @param {string[]} runs */
  async #write(runs) {
    const text = JSON.stringify({ lock: this.#proof, runs }), file = await fs.promises.open(`${this.#folder}/runs.new`, 'w');
    await file.writeFile(`${checksum(text)}\n${text}`).then(() => file.sync()).finally(() => file.close());
    await fs.promises.rename(`${this.#folder}/runs.new`, `${this.#folder}/runs`);
  }

  /**
   * @param {string} why
   * @returns {string[]}
   */
  #unproven(why) {
    this.#warn(why);
    return [];
  }
}

/** @type {(text: string) => string} */
const checksum = (text) => crypto.createHash('sha256').update(text).digest('hex');

/** @type {(socket: string) => Promise<boolean>} The full backlog of a frozen process gives EAGAIN, which is no refusal. */
const refuses = (socket) => new Promise((resolve) => {
  const connection = net.connect(socket, () => resolve(!connection.destroy()));
  connection.on('error', (error) => resolve('code' in error && error.code === 'ECONNREFUSED'));
});

/**
 * @param {number} file
 * @returns {string} the boot id; empty if processes of other hosts may use the file
 */
function bootIfLocal(file) {
  try {
    const mount = /mnt_id:\s*(\d+)/.exec(fs.readFileSync(`/proc/self/fdinfo/${file}`, 'latin1'))?.[1];
    const kind = new RegExp(`^${mount} .*? - (\\S+)`, 'm').exec(fs.readFileSync('/proc/self/mountinfo', 'latin1'))?.[1];
    return LOCAL.includes(kind ?? '') ? fs.readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').trim() : '';
  } catch {
    return '';
  }
}

module.exports = { StateDirectory };
