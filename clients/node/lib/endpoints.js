// Where a member checks in: the URLs of nodes, or `unix:PATH` for the socket of an agent.
'use strict';

const { basename, dirname, isAbsolute, join } = require('./builtins.js').path;

const MAX_SOCKET_PATH = 107; // bytes, in Linux
const SOCKET = /^unix:(?!\d+(\/|$))/i; // unix:7402 is a port of a host with that name

/**
 * @param {string} endpoint
 * @returns {boolean}
 */
function isSocket(endpoint) {
  return endpoint.startsWith('unix:');
}

/**
 * @param {string} endpoint
 * @returns {string}
 */
function socketPath(endpoint) {
  return endpoint.slice('unix:'.length);
}

/**
 * Parses a list, or a text with commas or spaces. The scheme may be omitted; https admits no http.
 *
 * @param {string | readonly string[]} nodes
 * @param {string} scheme
 * @returns {string[]}
 */
function endpoints(nodes, scheme) {
  const given = [nodes].flat().map((text) => String(text ?? '')).filter((text) => text);
  const isList = Array.isArray(nodes) && given.length > 0;
  return (given.length ? given : [process.env.COORDINATOR_URLS || 'localhost:7402'])
    .flatMap((text) => (isList && SOCKET.test(text) && !text.includes(',') ? [text] : text.split(/[,"'\s]+/)))
    .filter((word) => /[^/]/.test(word))
    .map((word) => (SOCKET.test(word) ? socket(word) : url(word.replace(/\/+$/, ''), scheme)));
}

/**
 * Returns the explanation of a response that isn't HTTP/1.1.
 *
 * @param {string} endpoint
 * @returns {string}
 */
function notHttp(endpoint) {
  return isSocket(endpoint)
    ? "the response is not HTTP/1.1. If this is the agent's api.sock, which serves gRPC, use its http.sock"
    : 'the response is not HTTP/1.1. If this is the gRPC port (7400 by default), use the HTTP port (7402)';
}

/**
 * @param {string} word
 * @param {string} scheme
 * @returns {string}
 */
function url(word, scheme) {
  const whole = word.includes('://') ? word : `${scheme}://${word}`;
  if (!/^https?:\/\/[^/@]+(\/[^@]*)?$/i.test(whole) || (scheme === 'https' && !/^https:/i.test(whole))) {
    // Without a password, because URLs are logged.
    throw new TypeError(`the URL of a node is ${scheme}://HOST:PORT or unix:PATH, not ${whole.split('@').pop()}`);
  }
  return whole;
}

/**
 * @param {string} word
 * @returns {string}
 */
function socket(word) {
  const path = socketPath(word).replace(/^\/\/(?=\/)/, '');
  if (!path || path.startsWith('//')) throw new TypeError(`the socket of an agent is unix:PATH or unix:///PATH, not ${word}`);
  if (basename(path) === 'api.sock') {
    throw new TypeError(`${word} is the agent's socket for gRPC; this client needs unix:${join(dirname(path), 'http.sock')}`);
  }
  const absolute = isAbsolute(path) ? path : `${process.cwd()}/${path}`; // the application may change directory
  const fits = [absolute, path].find((candidate) => Buffer.byteLength(candidate) <= MAX_SOCKET_PATH);
  if (fits) return `unix:${fits}`;
  throw new TypeError(`the path of a socket may have ${MAX_SOCKET_PATH} bytes, but ${path} has ${Buffer.byteLength(path)}`);
}

module.exports = { endpoints, isSocket, notHttp, socketPath };
