// The connection file of `coordctl setup`: lines of `key = value`, and then the CA's certificate.
'use strict';

const { fs, path: paths } = require('./builtins.js');

/** The URLs are read once, the token again for each request. The file itself serves as the PEM file of the CA. */
class ConnectionFile {
  /** @param {string} path */
  constructor(path) {
    this.path = paths.resolve(path); // the application may change directory
    const text = fs.readFileSync(this.path, 'utf8');
    this.urls = this.#value(text, 'urls');
    this.#tokenIn(text);
    if (!text.includes('-----END CERTIFICATE-----')) throw this.#incomplete('CA certificate');
  }

  /** @returns {Promise<string>} */
  async token() {
    return this.#tokenIn(await fs.promises.readFile(this.path, 'utf8'));
  }

  /**
   * Errors don't contain the token, because they are logged.
   *
   * @param {string} text
   * @returns {string}
   */
  #tokenIn(text) {
    const token = this.#value(text, 'token');
    if (!/^[!-~]{1,8192}$/.test(token)) {
      throw new TypeError(`${this.path}: a token must have 1 to 8192 visible ASCII characters, without spaces`);
    }
    return token;
  }

  /**
   * @param {string} text
   * @param {string} key
   * @returns {string}
   */
  #value(text, key) {
    const value = new RegExp(`^[ \\t\\uFEFF]*${key}[ \\t]*=(.*)$`, 'm').exec(text)?.[1].trim();
    if (!value) throw this.#incomplete(`line '${key} = ...'`);
    return value;
  }

  /**
   * @param {string} missing
   * @returns {TypeError}
   */
  #incomplete(missing) {
    return new TypeError(`${this.path} is not a complete connection file in UTF-8: it has no ${missing}.`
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
  const path = given || (hasNodes || process.env.COORDINATOR_URLS ? undefined : process.env.COORDINATOR_CONNECTION_FILE);
  return path ? new ConnectionFile(path) : undefined;
}

module.exports = { connectionFileOf };
