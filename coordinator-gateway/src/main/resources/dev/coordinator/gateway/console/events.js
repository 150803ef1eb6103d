/**
 * Client for server-sent events. The browser's own EventSource can't send a token. After a disconnect it continues
 * after the last event, also at another node behind the same address.
 */

import { ApiError, Unreachable, apiUrl, authorization, toError } from './api.js';
import { backOff, delay } from './backoff.js';
import { parseResponse } from './format.js';

/** The server sends a keep-alive every 15 s. */
const SILENCE_MS = 40_000;
const MAX_CHARACTERS = 8 << 20;

/**
 * Follows a watch until the signal is aborted.
 *
 * @param {object} parameters of the watch
 * @param {{event: function(string, object), up: function(), down: function(Error)}} told `event` receives a kind and
 *     its data
 */
export async function follow(parameters, handlers, signal) {
  let last = '';
  let attempt = 0;
  while (!signal.aborted) {
    try {
      const request = { headers: last ? { 'Last-Event-ID': last } : {} };
      await readEvents(apiUrl('pools:watch', parameters), request, signal, {
        up: handlers.up,
        event: (kind, data, id) => {
          last = id || last;
          if (kind !== 'failure') {
            attempt = 0;
          }
          handlers.event(kind, data);
        },
      });
    } catch (failure) {
      if (signal.aborted) {
        return;
      }
      if (failure instanceof ApiError && failure.status === 400) {
        last = '';
      }
      handlers.down(failure);
    }
    await delay(backOff(attempt), signal);
    attempt += 1;
  }
}

/** Sends a request, and passes on the events of its response. The end of the stream counts as a failure. */
export async function readEvents(url, request, signal, handlers) {
  const ending = new AbortController();
  const end = () => ending.abort();
  signal.addEventListener('abort', end, { once: true });
  let timer = setTimeout(end, SILENCE_MS);
  try {
    const headers = { Accept: 'text/event-stream', ...authorization(), ...request.headers };
    const response = await fetch(url, { ...request, headers, signal: ending.signal, cache: 'no-store', redirect: 'error' });
    if (!response.ok) {
      throw await toError(response);
    }
    handlers.up();
    const lines = new Lines(handlers.event);
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let next = await reader.read(); !next.done; next = await reader.read()) {
      clearTimeout(timer);
      timer = setTimeout(end, SILENCE_MS);
      lines.take(next.value);
    }
    throw new Unreachable('the node ended the stream');
  } catch (failure) {
    throw failure instanceof ApiError || failure instanceof Unreachable ? failure : new Unreachable('no connection');
  } finally {
    clearTimeout(timer);
    ending.abort();
    signal.removeEventListener('abort', end);
  }
}

/** Parser that turns parts of the stream into events. */
class Lines {
  #event;
  #rest = '';
  #kind = '';
  #id = '';
  #data = [];

  constructor(event) {
    this.#event = event;
  }

  take(text) {
    const lines = (this.#rest + text).split('\n');
    this.#rest = lines.pop();
    if (this.#rest.length > MAX_CHARACTERS) {
      throw new Unreachable('an event is too long');
    }
    lines.forEach((line) => this.#line(line.endsWith('\r') ? line.slice(0, -1) : line));
  }

  #line(line) {
    const colon = line.indexOf(':');
    const name = colon < 0 ? line : line.slice(0, colon);
    const value = colon < 0 ? '' : line.slice(colon + 1).replace(/^ /, '');
    if (line === '') {
      this.#end();
    } else if (name === 'event') {
      this.#kind = value;
    } else if (name === 'id') {
      this.#id = value;
    } else if (name === 'data') {
      this.#data.push(value);
    }
  }

  #end() {
    const [kind, data, id] = [this.#kind, this.#data, this.#id];
    this.#kind = '';
    this.#data = [];
    this.#id = '';
    if (data.length > 0) {
      this.#event(kind, parseResponse(data.join('\n')), id);
    }
  }
}
