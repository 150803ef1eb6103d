// Checkpoints: a few named values that a primary hands to the next one.
'use strict';

const MAX_NAMES = 32, MAX_BYTES = 4096;
const MAX_WAITING = 1000;

/**
 * @typedef {object} Write
 * @property {number} epoch
 * @property {Record<string, string>} values
 * @property {number} attempts
 * @property {(error: CheckpointError | null) => void} end without an error, the write is confirmed
 */

class CheckpointError extends Error {
  name = 'CheckpointError';

  /**
   * @param {string} reason
   * @param {string} detail
   */
  constructor(reason, detail) {
    super(`${reason}: ${detail}`);
    this.reason = reason;
    this.detail = detail;
  }
}

/**
 * Returns the values after a write. Throws if a node could never accept that.
 *
 * @param {Record<string, string>} values
 * @param {Record<string, string | null>} changes
 * @returns {Record<string, string>}
 */
function changed(values, changes) {
  // The entries of a Map aren't properties, so its write would be confirmed and change nothing.
  if (Object.prototype.toString.call(changes) !== '[object Object]') {
    throw new CheckpointError('INVALID', 'checkpoints must be a plain object of names and values');
  }
  atMost(2 * MAX_NAMES, Object.keys(changes).length, 'names in one write');
  for (const [name, value] of Object.entries(changes)) {
    if (!/^[A-Za-z0-9._:/-]{1,128}$/.test(name)) {
      const rule = '1 to 128 of [A-Za-z0-9._:/-]';
      throw new CheckpointError('INVALID', `the name of a checkpoint must be ${rule}, was '${name.slice(0, 200)}'`);
    }
    if (value !== null && typeof value !== 'string') {
      throw new CheckpointError('INVALID', `checkpoint ${name} must be a string, was of type ${typeof value}`);
    }
    if (value !== null && /\p{Cs}/u.test(value)) {
      throw new CheckpointError('INVALID', `checkpoint ${name} must be valid Unicode text, was '${String(value).slice(0, 200)}'`);
    }
  }
  const entries = /** @type {[string, string][]} */ (Object.entries({ ...values, ...changes }).filter(([, value]) => value));
  atMost(MAX_NAMES, entries.length, 'names');
  atMost(MAX_BYTES, Buffer.byteLength(entries.flat().join('')), 'bytes');
  return Object.fromEntries(entries);
}

/**
 * @param {number} limit
 * @param {number} size
 * @param {string} unit
 */
function atMost(limit, size, unit) {
  if (size > limit) throw new CheckpointError('TOO_LARGE', `checkpoints may have at most ${limit} ${unit}, would have ${size}`);
}

/**
 * Throws if a node could never accept the changes.
 *
 * @param {number} epoch
 * @param {Record<string, string | null>} changes
 * @param {Write['end']} end
 * @returns {Write}
 */
function newWrite(epoch, changes, end) {
  changed({}, changes);
  const values = Object.fromEntries(Object.entries(changes).map(([name, value]) => [name, value ?? '']));
  return { epoch, values, attempts: 0, end };
}

/**
 * Returns the error of a write whose epoch has ended.
 *
 * @param {Write} write
 * @param {boolean} mayBeApplied
 * @returns {CheckpointError}
 */
function tooLate({ epoch }, mayBeApplied) {
  return mayBeApplied
    ? new CheckpointError('OUTCOME_UNKNOWN', `epoch ${epoch} has ended before the write was confirmed`)
    : new CheckpointError('NOT_PRIMARY', `this instance doesn't hold epoch ${epoch}`);
}

/**
 * Returns the error of a write whose latest attempt was rejected.
 *
 * @param {CheckpointError} error
 * @param {boolean} mayBeApplied by an earlier attempt
 * @returns {CheckpointError}
 */
function rejection(error, mayBeApplied) {
  return mayBeApplied ? new CheckpointError('OUTCOME_UNKNOWN', `a repetition of the write has failed with ${error.message}`) : error;
}

/**
 * Writes of one grant that wait for their result.
 *
 * Every check-in carries the first write until its result is known, and only then the next one. Each check-in has a
 * higher sequence number, so a late attempt never overwrites a later write.
 */
class CheckpointQueue {
  /** @type {Write[]} */
  #writes = [];
  #renewsFirst = false; // a check-in was rejected with its write, which the next one could cause again

  /** @returns {number} */
  get length() {
    return this.#writes.length;
  }

  /** @returns {boolean} whether a write has been sent, so that each check-in must carry it until its result is known */
  get awaitsResult() {
    return this.#writes[0]?.attempts > 0;
  }

  /** @param {Write} write */
  add(write) {
    if (this.length < MAX_WAITING) this.#writes.push(write);
    else write.end(new CheckpointError('REJECTED', `${MAX_WAITING} writes are waiting already`));
  }

  /** @param {Record<string, unknown>} body */
  attachTo(body) {
    const [write] = this.#writes;
    if (!write || this.#renewsFirst) return;
    write.attempts++;
    body.checkpointWrite = { epoch: String(write.epoch), values: write.values };
  }

  /**
   * Applies the response to the latest check-in.
   *
   * @param {number} epoch that the instance holds
   * @param {string} outcome
   * @param {string} message
   * @param {boolean} hasCheckpoints
   */
  answered(epoch, outcome, message, hasCheckpoints) {
    this.#renewsFirst = false;
    const [write] = this.#writes;
    if (!write?.attempts) return;
    this.#writes.shift();
    if (outcome === 'CONFIRMED') {
      write.end(null);
    } else if (outcome === 'INVALID') {
      write.end(new CheckpointError(outcome, message));
    } else if (['TOO_LARGE', 'CLUSTER_FULL', 'UPGRADE_NOT_FINALIZED'].includes(outcome)) {
      // A write that was applied is accepted again in its epoch, unless an operator has changed the checkpoints since.
      // The response contains them in that case.
      const mayBeApplied = write.attempts > 1 && (hasCheckpoints || epoch !== write.epoch);
      write.end(rejection(new CheckpointError(outcome, message), mayBeApplied));
    } else if (!outcome && epoch === write.epoch) {
      const ignored = new CheckpointError('REJECTED', 'the node has ignored the write. Upgrade it first');
      write.end(rejection(ignored, write.attempts > 1));
    } else if (!outcome || outcome === 'NOT_HOLDER') {
      write.end(tooLate(write, write.attempts > 1));
    } else {
      write.end(new CheckpointError('OUTCOME_UNKNOWN', message));
    }
  }

  /**
   * The latest check-in, which carried a write, was rejected as a whole.
   *
   * @param {string} message
   */
  rejected(message) {
    this.#renewsFirst = true;
    const write = this.#writes.shift();
    write?.end(rejection(new CheckpointError('REJECTED', message), write.attempts > 1));
  }

  /**
   * The primary has just lost its access. A proxy may have delivered a copy of the write before that.
   *
   * @param {string} message
   */
  denied(message) {
    this.#renewsFirst = true;
    this.#writes.shift()?.end(new CheckpointError('OUTCOME_UNKNOWN', `access has ended during the write: ${message}`));
  }

  leaseEnded() {
    for (const write of this.#writes.splice(0)) write.end(tooLate(write, write.attempts > 0));
  }
}

module.exports = { changed, CheckpointError, CheckpointQueue, newWrite, tooLate };
