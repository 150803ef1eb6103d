// The option `stateDir`: proof that earlier incarnations of an instance have ended, so that a new one needn't wait for
// them.
//
// Node.js can't lock a file. So each incarnation listens on a socket of its own, and then looks for others that listen.
// The record counts only if it names this boot and a socket file that now refuses connections. A listener keeps its
// inode in use, so a copy or a replaced file never matches.
//
// The only error is another process that listens. If anything else goes wrong, the process starts and supersedes no other.
'use strict';

const { crypto, fs, net, path, timers } = require('./builtins.js');

const MAX_SUPERSEDED = 16;
const MAX_RECORD_BYTES = 4096;
const ATTEMPTS = 40; // about 2 s: for a killed process to disappear, and for one of two that start at once to win
const LOCAL = [
  'ext2', 'ext3', 'ext4', 'xfs', 'btrfs', 'zfs', 'f2fs', 'bcachefs', 'jfs', 'reiserfs', 'ubifs',
  'tmpfs', 'ramfs', 'rootfs', 'overlay', 'fuse.fuse-overlayfs',
];
const KERNEL_FILES = { bootId: '/proc/sys/kernel/random/boot_id', mountTable: '/proc/self/mountinfo' };

class StateDirectory {
  /** @type {import('node:net').Server | null} */
  #server = null;
  #written = Promise.resolve();
  #proof = '';
  #folder; #incarnation; #warn; #kernel;

  /**
   * @param {string} root
   * @param {string} pool
   * @param {string} instance
   * @param {string} incarnation
   * @param {(line: string) => unknown} warn
   * @param {typeof KERNEL_FILES} kernel
   */
  constructor(root, pool, instance, incarnation, warn, kernel = KERNEL_FILES) {
    this.#folder = path.resolve(root, `${pool.replaceAll('/', '+')}.d`, `${instance.replaceAll('/', '+')}.node`);
    this.#incarnation = incarnation;
    this.#warn = (/** @type {string} */ line) => warn(`${pool}/${instance}: ${line}`);
    this.#kernel = kernel;
  }

  /** @returns {Promise<string[]>} the earlier incarnations that are certainly dead, once this one is recorded */
  async open() {
    const dead = await this.#lockAndRecord().catch(async (error) => {
      await this.close();
      return this.#unproven(`${this.#folder} can't be used (${error})`);
    });
    if (!dead) throw new Error(`another process runs this instance: it listens on a socket in ${this.#folder}`);
    return dead;
  }

  /** @returns {Promise<string[] | null>} the dead incarnations; null if another process lives */
  async #lockAndRecord() {
    fs.mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    if (process.platform !== 'linux') return this.#unproven(`${this.#folder} is not on a local file system of Linux`);
    const folder = fs.openSync(this.#folder, 'r'), short = `/proc/self/fd/${folder}`; // fits into the address of a socket
    try {
      const boot = bootIfLocal(folder, this.#kernel);
      if (!boot) return this.#unproven(`${this.#folder} is not on a local file system of Linux`);
      const dead = await this.#lock(short, boot);
      if (!dead) return null;
      const runs = this.#read([...dead.values()]);
      const earlier = [...runs.slice(0, 1), ...runs.slice(1).slice(1 - MAX_SUPERSEDED)]; // the first may hold the lease
      try {
        await this.#write([...earlier, this.#incarnation]);
      } catch (error) { // What the old record says is still true, and it needs its socket.
        this.#warn(`can't write to ${this.#folder} (${error}): after a crash, the next process has to wait for the old lease`);
        return earlier;
      }
      await Promise.allSettled([...dead.keys()].map((socket) => fs.promises.unlink(socket)));
      return earlier;
    } finally {
      fs.closeSync(folder);
    }
  }

  /** Call it once, when the cluster has registered this incarnation. */
  forgetEarlierIncarnations() {
    if (this.#server) this.#written = this.#write([this.#incarnation]).catch(() => {}); // the longer record is right too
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
   * @returns {Promise<Map<string, string> | null>} paths and identities of the dead sockets; null if another one listens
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
      const states = await Promise.all(others.map(probe));
      if (!states.includes('alive') && others.every((socket) => identities.get(socket) === identity(socket))) {
        this.#proof = identity(own);
        return new Map([...identities].filter((_, index) => states[index] === 'dead'));
      }
      fs.rmSync(own, { force: true });
      await this.close();
      await timers.setTimeout(Math.random() * 100);
    }
    return null;
  }

  /**
   * @param {string[]} dead identities of sockets
   * @returns {string[]}
   */
  #read(dead) {
    const file = `${this.#folder}/runs`;
    try {
      const status = fs.statSync(file, { throwIfNoEntry: false });
      if (!status) return [];
      const content = status.isFile() && status.size <= MAX_RECORD_BYTES ? fs.readFileSync(file, 'utf8') : '';
      const [sum, text = ''] = content.split('\n');
      if (sum !== checksum(text)) return this.#unproven(`${file} is damaged`);
      const { lock, runs } = JSON.parse(text);
      return lock && dead.includes(lock) ? runs : this.#unproven(`${file} is a copy, or was written before the last boot`);
    } catch (error) {
      return this.#unproven(`${file} can't be read (${error})`);
    }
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
    this.#warn(`${why}, so the lease of an earlier process has to expire first`);
    return [];
  }
}

/** @type {(text: string) => string} */
const checksum = (text) => crypto.createHash('sha256').update(text).digest('hex');

/**
 * The full backlog of a frozen process gives EAGAIN. Other errors prove nothing, such as EACCES for another user's socket.
 *
 * @type {(socket: string) => Promise<'alive' | 'dead' | 'unknown'>}
 */
const probe = (socket) => new Promise((resolve) => {
  const connection = net.connect(socket, () => {
    connection.destroy();
    resolve('alive');
  });
  connection.on('error', (/** @type {NodeJS.ErrnoException} */ { code }) => {
    if (code === 'ECONNREFUSED') resolve('dead');
    else resolve(code === 'EAGAIN' ? 'alive' : 'unknown');
  });
});

/**
 * @param {number} file
 * @param {typeof KERNEL_FILES} kernel
 * @returns {string} the boot id; empty if processes of other hosts may use the file
 */
function bootIfLocal(file, kernel) {
  try {
    const mount = /mnt_id:\s*(\d+)/.exec(fs.readFileSync(`/proc/self/fdinfo/${file}`, 'latin1'))?.[1];
    const kind = new RegExp(`^${mount} .*? - (\\S+)`, 'm').exec(fs.readFileSync(kernel.mountTable, 'latin1'))?.[1];
    return LOCAL.includes(kind ?? '') ? fs.readFileSync(kernel.bootId, 'latin1').trim() : '';
  } catch {
    return '';
  }
}

module.exports = { StateDirectory };
