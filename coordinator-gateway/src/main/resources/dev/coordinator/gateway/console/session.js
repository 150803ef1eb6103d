/** Token of the signed-in user. It is stored for this tab only and never part of a URL. */

const KEY = 'coordinator-token';

/** Tokens that can be sent in a header. */
const SENDABLE = /^[\x21-\x7e]{1,8192}$/;

/** Returns the token; empty if the user is not signed in. */
export function token() {
  return sessionStorage.getItem(KEY) || '';
}

/** Whether a text can be sent as a token. */
export function isSendable(text) {
  return SENDABLE.test(text);
}

export function signIn(text) {
  sessionStorage.setItem(KEY, text);
}

export function signOut() {
  sessionStorage.removeItem(KEY);
}
