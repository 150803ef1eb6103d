// The client certificate.
'use strict';

const { createPrivateKey, X509Certificate } = require('./builtins.js').crypto;

/**
 * Moves the certificate of the key to the front of its chain, where OpenSSL expects it.
 *
 * @param {Buffer | undefined} chain
 * @param {Buffer | undefined} key
 * @returns {Buffer | string | undefined}
 */
function ownFirst(chain, key) {
  const all = String(chain).match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [];
  if (!key || all.length < 2) return chain;
  const privateKey = createPrivateKey(key);
  const own = all.find((each) => new X509Certificate(each).checkPrivateKey(privateKey));
  return own ? [own, ...all.filter((each) => each !== own)].join('\n') : chain;
}

/**
 * Explains the alert "certificate required" to a user who has a certificate.
 *
 * @param {string} file
 * @returns {string}
 */
function withheld(file) {
  return `the node requires a client certificate, and can't use ${file}: it accepts only RSA, P-256 and P-384 keys,`
    + " unless it uses the JDK's TLS, and only certificates from a CA in its client_ca";
}

module.exports = { ownFirst, withheld };
