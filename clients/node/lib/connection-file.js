// The connection file of `coordctl setup`: lines of `key = value`, and then the CA's certificate.
'use strict';

const { fs, path: paths } = require('./builtins.js');

const KEY = '(?:endpoints|urls|token|site|node_sites)[ \\t]*=';
const CONTENT = new RegExp(`^[ \\t]*${KEY}|-----BEGIN `, 'm');
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]*-----END CERTIFICATE-----/g;
const SECRET = /coord_[\w-]{32,}|eyJ[\w-]{8,}\.[\w-]{8,}\.|PRIVATE KEY-----/;

/** @type {Map<string, string>} by device and inode; a pipe gives its content only once */
const pipes = new Map();

/**
 * The URLs and sites are read once. The token and the CA of a regular file are read again for each request. Errors don't
 * contain the token, because they are logged.
 */
class ConnectionFile {
  /** @type {string} */
  #name;
  /** @type {string | undefined} */
  #content;

  /** @param {string} given the path of a file or a pipe, or the content */
  constructor(given) {
    this.#name = paths.resolve(given); // the application may change directory
    if (fs.existsSync(given)) {
      this.#content = contentOfPipe(given);
    } else if (CONTENT.test(restored(given))) {
      [this.#name, this.#content] = ['the given text', given];
    } else if (mayBeSecret(given)) {
      throw new TypeError('the value is neither the path nor the content of a connection file.'
        + ' It is not shown, because it may be a token');
    }
    const text = restored(this.#content ?? decoded(this.#name, fs.readFileSync(this.#name)));
    this.urls = this.#required(text, 'urls');
    this.#tokenIn(text);
    this.#certificatesIn(text);
    this.site = valueOf(text, 'site') || undefined;
    /** In the order of the URLs; empty if the file names none. */
    this.nodeSites = this.#nodeSitesIn(text);
  }

  /** @returns {Promise<string>} */
  async token() {
    return this.#tokenIn(await this.#text());
  }

  /** @returns {Promise<string>} the certificates of the CA, between their PEM markers */
  async certificates() {
    return this.#certificatesIn(await this.#text());
  }

  /** @returns {Promise<string>} */
  async #text() {
    return restored(this.#content ?? decoded(this.#name, await fs.promises.readFile(this.#name)));
  }

  /**
   * @param {string} text
   * @returns {string}
   */
  #tokenIn(text) {
    const token = this.#required(text, 'token');
    if (!/^[!-~]{1,8192}$/.test(token)) {
      throw new TypeError(`${this.#name}: a token must have 1 to 8192 visible ASCII characters, without spaces`);
    }
    return token;
  }

  /**
   * @param {string} text
   * @returns {string}
   */
  #certificatesIn(text) {
    const found = text.match(CERTIFICATE);
    if (!found) throw this.#incomplete('CA certificate');
    return found.join('\n');
  }

  /**
   * @param {string} text
   * @returns {string[]}
   */
  #nodeSitesIn(text) {
    const listed = valueOf(text, 'node_sites');
    const sites = listed ? listed.split(',').map((site) => site.trim()) : [];
    const nodes = this.urls.match(/[^,"'\s]+/g)?.length ?? 0;
    if (sites.length && sites.length !== nodes) {
      throw new TypeError(`${this.#name}: node_sites has ${sites.length} entries, but urls has ${nodes}.`
        + ' Name one site for each node, in the same order');
    }
    return sites;
  }

  /**
   * @param {string} text
   * @param {string} key
   * @returns {string}
   */
  #required(text, key) {
    const value = valueOf(text, key);
    if (!value) throw this.#incomplete(`line '${key} = ...'`);
    return value;
  }

  /**
   * @param {string} missing
   * @returns {TypeError}
   */
  #incomplete(missing) {
    return new TypeError(`${this.#name} is not a complete connection file: it has no ${missing}.`
      + ' Copy NAME.connection from the folder of `coordctl setup`');
  }
}

/**
 * Returns the given file. That of the variable counts only if nothing names other nodes, which must not get its token.
 *
 * @param {string | undefined} given
 * @param {boolean} hasNodes whether the options name nodes
 * @returns {ConnectionFile | undefined}
 */
function connectionFileOf(given, hasNodes) {
  const value = given || (hasNodes || process.env.COORDINATOR_URLS ? undefined : process.env.COORDINATOR_CONNECTION_FILE);
  return value ? new ConnectionFile(value) : undefined;
}

/**
 * Refuses a token or key in an option that takes a path or an address, because later errors would quote it.
 *
 * @param {Record<string, unknown>} options
 * @returns {void}
 */
function refuseSecrets(options) {
  for (const [name, value] of Object.entries(options)) {
    if (SECRET.test(String(value)) && !fs.existsSync(String(value))) {
      throw new TypeError(`${name} contains a token or key, but takes only its path or an address`);
    }
  }
}

/**
 * @param {string} value
 * @returns {boolean}
 */
function mayBeSecret(value) {
  const looksLikePath = value.includes('/') || value.endsWith('.connection') || value.length < 20;
  return !looksLikePath || value.length > 512 || SECRET.test(value);
}

/**
 * @param {string} path
 * @returns {string | undefined} nothing for a regular file
 */
function contentOfPipe(path) {
  const status = fs.statSync(path), key = `${status.dev}:${status.ino}`;
  if (status.isFile()) return undefined;
  if (!pipes.has(key)) pipes.set(key, decoded(path, fs.readFileSync(path)));
  return pipes.get(key);
}

/**
 * Reads UTF-8, or UTF-16 with a byte-order mark.
 *
 * @param {string} name of the file
 * @param {Buffer} bytes
 * @returns {string}
 */
function decoded(name, bytes) {
  const text = new TextDecoder({ fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)]).decode(bytes);
  if (!text.includes('\0') && !text.includes('\uFFFD')) return text;
  const encoding = text.includes('\0') ? 'binary, UTF-32, or UTF-16 without a byte-order mark' : 'in an 8-bit encoding such as Windows-1252';
  throw new TypeError(`${name}: is ${encoding}. Save it as UTF-8 text`);
}

/**
 * Accepts quotes around everything, Base64, byte-order marks, and line ends that are CR, written as \n, or spaces.
 *
 * @param {string} given
 * @returns {string}
 */
function restored(given) {
  let text = unquoted(given);
  if (/^[A-Za-z0-9+/]{256,}=*$/.test(text.replace(/\s/g, ''))) text = Buffer.from(text, 'base64').toString();
  text = text.replace(/\uFEFF/g, '').replace(/\r/g, '\n').trim();
  if (!text.includes('\n')) text = text.replace(/(\\r)?\\n/g, '\n');
  if (!text.includes('\n')) text = text.replace(new RegExp(` (?=${KEY}|#|-----BEGIN )`, 'g'), '\n');
  return text;
}

/**
 * @param {string} value
 * @returns {string}
 */
function unquoted(value) {
  return value.replace(/\u00A0/g, ' ').trim().replace(/^(["'])(.*)\1$/s, '$2').trim();
}

/**
 * @param {string} text
 * @param {string} key
 * @returns {string}
 */
function valueOf(text, key) {
  return unquoted(new RegExp(`^[ \\t]*${key}[ \\t]*=(.*)$`, 'm').exec(text)?.[1].replace(/(?<=\S)\s+#.*/, '') ?? '');
}

module.exports = { connectionFileOf, refuseSecrets };
