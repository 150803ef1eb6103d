/** Modal dialogs. They use the browser's own dialog element, which keeps the focus inside. */

import { fill, h } from './dom.js';

let openDialog = null;

/** Whether a dialog is open. */
export const isOpen = () => openDialog !== null;

/** Form field with its label. */
export function field(label, input, hint) {
  return h('label', { class: 'field' }, h('span', {}, label, input.required && h('small', {}, ' (required)')), input, hint ? h('small', {}, hint) : null);
}

/**
 * Opens a dialog.
 *
 * @param {{title: string, content: Array, confirm?: string, confirmed?: function(): Promise<boolean>}} asked
 *     `confirmed` returns whether to close the dialog; until then its buttons are disabled
 * @returns {{fail: function(string), enable: function(boolean), close: function()}}
 */
export function open(asked) {
  if (openDialog) {
    openDialog.close();
  }
  const errorLine = h('p', { class: 'bad trouble', role: 'alert' });
  const cancel = h('button', { type: 'button', onclick: () => dialog.close() }, asked.confirm ? 'Cancel' : 'Close');
  const confirm = asked.confirm ? h('button', { type: 'submit', class: 'primary' }, asked.confirm) : null;
  const form = h(
    'form',
    { method: 'dialog', onsubmit: (event) => submit(event) },
    h('h2', { id: 'dialog-title' }, asked.title),
    asked.content,
    errorLine,
    h('div', { class: 'buttons' }, cancel, confirm),
  );
  const dialog = h('dialog', { 'aria-labelledby': 'dialog-title' }, form);
  const before = document.activeElement;
  const beforeAction = before instanceof HTMLElement ? before.dataset.action : undefined;
  dialog.addEventListener('close', () => {
    if (openDialog === dialog) {
      openDialog = null;
    }
    dialog.remove();
    restoreFocus(before, beforeAction);
  });

  async function submit(event) {
    event.preventDefault();
    if (!asked.confirmed || confirm.disabled) {
      return;
    }
    fill(errorLine);
    confirm.disabled = true;
    dialog.setAttribute('aria-busy', 'true');
    const done = await asked.confirmed();
    confirm.disabled = false;
    dialog.removeAttribute('aria-busy');
    if (done) {
      dialog.close();
    }
  }

  document.body.append(dialog);
  openDialog = dialog;
  dialog.showModal();
  return {
    fail: (text) => fill(errorLine, text),
    enable: (whether) => {
      if (confirm) {
        confirm.disabled = !whether;
      }
    },
    close: () => dialog.close(),
  };
}

/** Returns the focus to the element that had it, or to its replacement. */
function restoreFocus(before, action) {
  const again = action
    ? [...document.querySelectorAll('[data-action]')].find((each) => each.dataset.action === action)
    : before;
  if (again instanceof HTMLElement && again.isConnected) {
    again.focus({ preventScroll: true });
  }
}
