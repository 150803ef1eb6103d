// The signal that tells work to stop, and why.
'use strict';

/**
 * Returns a signal, and a function that aborts it if there is a reason. The signal also calls that function when it is
 * read: after the event loop was blocked or the process suspended, work often continues before any timer fires.
 *
 * @param {() => string | null} stopReason
 * @returns {{ signal: AbortSignal, refresh: () => void }}
 */
function stopSignal(stopReason) {
  const controller = new AbortController(), { signal } = controller;
  let aborted = false;
  const refresh = () => {
    const reason = !aborted && stopReason();
    if (!reason) return;
    aborted = true;
    // Libraries recognize an abort by this name.
    controller.abort(Object.assign(new DOMException(`the work must stop: ${reason}`, 'AbortError'), { stopReason: reason }));
  };
  const read = (/** @type {string} */ property) => {
    refresh();
    return Reflect.get(AbortSignal.prototype, property, signal);
  };
  Object.defineProperties(signal, {
    aborted: { get: () => read('aborted') },
    reason: { get: () => read('reason') },
    throwIfAborted: { value: () => read('aborted') && AbortSignal.prototype.throwIfAborted.call(signal) },
  });
  return { signal, refresh };
}

/**
 * @param {unknown} error
 * @returns {boolean} whether it only reports an abort: as Node.js does, wrapped in another error, or as axios does
 */
function isAbort(error) {
  const { name, cause, code } = Object(error);
  return name === 'AbortError' || cause?.name === 'AbortError' || code === 'ERR_CANCELED';
}

module.exports = { isAbort, stopSignal };
