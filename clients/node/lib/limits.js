// Limits of the fields of a check-in. A value outside of them could never be accepted.
'use strict';

const { createHash, randomBytes } = require('./builtins.js').crypto;
const { hostname } = require('./builtins.js').os;

const MAX_TEXT = 256;
const MAX_CAUSES = 3;
const MAX_INSTANCE = 128;

/**
 * @param {string} field
 * @param {string} name
 * @param {number} limit
 */
function checkName(field, name, limit) {
  const allowed = name.length <= limit && /^(?!\/)[A-Za-z0-9._:/-]+(?<!\/)$/.test(name);
  check(allowed, field, `1 to ${limit} of [A-Za-z0-9._:/-] without a slash at either end`, name);
}

/**
 * @param {string} host
 * @returns {string} an instance id that no other process has, and that shows its place
 */
function defaultInstance(host = hostname()) {
  const suffix = `--${randomBytes(3).toString('hex')}`;
  return host.replace(/[^A-Za-z0-9._-]/gu, '-').slice(0, MAX_INSTANCE - suffix.length) + suffix;
}

/**
 * The body of a generator would run after the call has returned, without the lease.
 *
 * @param {string} field
 * @param {unknown} value
 */
function checkFunction(field, value) {
  check(typeof value === 'function' && !/Generator/.test(value.constructor.name), field, 'a function, and no generator', value);
}

/** @param {string} resource */
function checkResource(resource) {
  const allowed = /^[A-Za-z0-9._~:/?#@!$&'()*+,;=%[\]-]{1,256}$/.test(resource);
  check(allowed, 'signedTokensFor', '1 to 256 characters that are allowed in a URI', resource);
}

/**
 * Returns those that are given, as fields of a check-in.
 *
 * @param {import('../index.cjs').Attributes} attributes
 * @returns {Record<string, unknown>}
 */
function checkedAttributes({ address, priority, labels }) {
  /** @type {Record<string, unknown>} */
  const fields = {};
  if (address != null) {
    checkText('address', address);
    fields.address = address;
  }
  if (priority != null) {
    const number = Number(priority); // may be the text of a variable
    check(Number.isInteger(number) && Math.abs(number) <= 1e6, 'priority', 'from -1000000 to 1000000', priority);
    fields.priority = number;
  }
  if (labels != null) {
    const entries = (labels instanceof Map ? [...labels] : Object.entries(labels)).sort();
    check(entries.length <= 16, 'the number of labels', 'at most 16', entries.length);
    for (const [key, value] of entries) {
      check(/^[A-Za-z0-9._/-]{1,63}$/.test(key), 'the key of a label', '1 to 63 of [A-Za-z0-9._/-]', key);
      checkText(`label ${key}`, value);
    }
    fields.labels = Object.fromEntries(entries);
  }
  return fields;
}

/**
 * Returns a priority by which each pool prefers another instance. A higher given one still wins.
 *
 * @param {string} pool
 * @param {string} instance
 * @param {number} priority
 * @returns {number}
 */
function spreadPriority(pool, instance, priority) {
  check(Math.abs(priority) < 1000, 'priority', 'from -999 to 999 with spread', priority);
  return priority * 1000 - (createHash('sha256').update(`${pool} ${instance}`).digest().readUInt32BE() % 1000);
}

/**
 * Returns the text of an error with its causes, because that of a failed connection or of fetch() names none.
 *
 * @param {unknown} value
 * @param {number} causes how many to add at most
 * @returns {string} also for an object without a prototype, or whose toString() throws
 */
function textOf(value, causes = MAX_CAUSES) {
  try {
    const { message, cause, errors } = Object(value);
    const own = String(value);
    const text = own === '[object Object]' && typeof message === 'string' ? message : own;
    const inner = cause ?? (Array.isArray(errors) ? errors[0] : undefined);
    const innerText = inner && causes ? textOf(inner, causes - 1) : '';
    return text.includes(innerText) ? text : `${text}: ${innerText}`;
  } catch {
    return `unprintable ${typeof value}`;
  }
}

/**
 * @param {unknown} error
 * @returns {string} its name for the cluster. A message can contain a password, and all readers of the pool would see it
 */
function typeOf(error) {
  return error instanceof Error ? error.constructor.name || 'Error' : typeof error;
}

/**
 * Returns a reason that a node accepts. It often is the text of an error, so it is never refused.
 *
 * @param {unknown} reason
 * @returns {string}
 */
function shortened(reason) {
  return textOf(reason).replace(/\s+/g, ' ').trim().slice(0, MAX_TEXT).replace(/\p{C}/gu, '?');
}

/**
 * @param {string} field
 * @param {unknown} text
 */
function checkText(field, text) {
  check(typeof text === 'string' && [...text].length <= MAX_TEXT, field, 'a text of at most 256 characters', text);
}

/**
 * @param {boolean} allowed
 * @param {string} field
 * @param {string} rule
 * @param {unknown} value
 */
function check(allowed, field, rule, value) {
  if (!allowed) throw new TypeError(`${field} must be ${rule}, was '${String(value).slice(0, 300)}'`);
}

module.exports = {
  check, checkedAttributes, checkFunction, checkName, checkResource, defaultInstance, MAX_INSTANCE, shortened, spreadPriority,
  textOf, typeOf,
};
