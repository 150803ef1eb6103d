/** Sign-in dialog. */

import { ApiError, get } from './api.js';
import { field, open } from './dialog.js';
import { h } from './dom.js';
import { isSendable, signIn } from './session.js';

/** Opens the dialog. @param {function()} done called after a successful sign-in */
export function askToSignIn(done) {
  const input = h('input', {
    type: 'password',
    name: 'token',
    required: true,
    autocomplete: 'off',
    spellcheck: 'false',
  });
  const dialog = open({
    title: 'Sign in',
    confirm: 'Sign in',
    content: [field('Token', input, 'Stored in this tab only, and sent to this node only.')],
    confirmed: () => take(input, dialog, done),
  });
  input.focus();
}

async function take(input, dialog, done) {
  const text = input.value.trim();
  if (!isSendable(text)) {
    dialog.fail('This is not a valid token: it contains spaces or special characters.');
    return false;
  }
  try {
    await get('cluster/status', {}, { bearer: text });
  } catch (failure) {
    const status = failure instanceof ApiError ? failure.status : 0;
    // A token without permissions is valid, and the page then says what it lacks.
    if (status !== 403) {
      dialog.fail(status === 401 ? failure.message : `The token could not be checked: ${failure.message}.`);
      return false;
    }
  }
  signIn(text);
  done();
  return true;
}
