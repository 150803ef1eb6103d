/** Client of the node's HTTP API. Sends the token of the signed-in user. */

import { parseResponse, withLocalTimes } from './format.js';
import { token } from './session.js';

/** The node rejected the request. `message` is its own text. */
export class ApiError extends Error {
  constructor(status, reason, message) {
    super(message);
    this.status = status;
    this.reason = reason;
  }

  /** Whether the error is temporary, for example because there is no leader. */
  get isTemporary() {
    return this.status === 503 || this.status === 504 || this.status === 429;
  }

  /** Whether the token is invalid, or lacks a permission. */
  get isDenial() {
    return this.status === 401 || this.status === 403;
  }
}

/** There was no response, or none from a node. */
export class Unreachable extends Error {}

/** Encodes a name for a path. */
export const encodeName = (name) => encodeURIComponent(name);

/** URL of an API call. It is relative to the page, which may be behind a proxy. */
export function apiUrl(path, parameters = {}) {
  const url = new URL(`v1/${path}`, document.baseURI);
  for (const [name, value] of Object.entries(parameters)) {
    if (value !== '' && value !== undefined) {
      url.searchParams.set(name, String(value));
    }
  }
  return url;
}

/**
 * Sends a GET request. @param {{patience?: number, signal?: AbortSignal, bearer?: string}} [options] patience is the
 * timeout in milliseconds; bearer replaces the stored token
 */
export function get(path, parameters = {}, options = {}) {
  return send('GET', apiUrl(path, parameters), undefined, options);
}

/** Sends a POST request. */
export function post(path, body, options = {}) {
  return send('POST', apiUrl(path), body, { patience: 35_000, ...options });
}

export function authorization(bearer = token()) {
  return bearer ? { Authorization: `Bearer ${bearer}` } : {};
}

async function send(method, url, body, { patience = 5_000, signal, bearer } = {}) {
  const ending = new AbortController();
  const end = () => ending.abort();
  const timer = setTimeout(end, patience);
  if (signal) {
    signal.addEventListener('abort', end, { once: true });
    if (signal.aborted) {
      end();
    }
  }
  try {
    const headers = { Accept: 'application/json', ...authorization(bearer) };
    const request = {
      method,
      headers,
      signal: ending.signal,
      cache: 'no-store',
      credentials: 'same-origin',
      redirect: 'error',
    };
    if (body !== undefined) {
      headers['Content-Type'] = 'application/json';
      request.body = JSON.stringify(body);
    }
    const response = await fetch(url, request);
    return await read(response);
  } catch (failure) {
    if (failure instanceof ApiError || failure instanceof Unreachable) {
      throw failure;
    }
    const why = ending.signal.aborted ? `no response within ${patience / 1000}s` : 'no connection';
    throw new Unreachable(why);
  } finally {
    clearTimeout(timer);
    if (signal) {
      signal.removeEventListener('abort', end);
    }
  }
}

async function read(response) {
  if (response.ok) {
    return parseResponse(await response.text());
  }
  throw await toError(response);
}

/** Returns the error of an unsuccessful response. */
export async function toError(response) {
  try {
    const status = JSON.parse(await response.text());
    const info = (status.details || []).find((each) => String(each['@type']).endsWith('google.rpc.ErrorInfo'));
    return new ApiError(response.status, info ? info.reason : '', withLocalTimes(String(status.message)));
  } catch {
    return new Unreachable(`${response.status} ${response.statusText}, not sent by a node`.replace(' ,', ','));
  }
}
