/** Modal dialogs. They use the browser's own dialog element, which keeps the focus inside. */

import { fill, h, rememberFocus, setAttribute } from './dom.js';

let openDialog = null;
let withdrawOpen = () => {};

/** Whether a dialog is open. */
export const isOpen = () => openDialog !== null;

/** Closes the open dialog. One that waits for its response stays to show it, but can't be confirmed again. */
export const withdraw = () => withdrawOpen();

/** Form field with its label. */
export function field(label, input, hint) {
  return h('label', { class: 'field' }, h('span', {}, label, input.required && h('small', {}, ' (required)')), input, hint ? h('small', {}, hint) : null);
}

/**
 * Opens a dialog.
 *
 * @param {{title: string, content: Array, confirm?: string, confirmed?: () => Promise<boolean>}} asked
 *     `confirmed` returns whether to close the dialog; until then its buttons are disabled
 * @returns {{fail: (text: string) => void, enable: (isEnabled: boolean) => void}}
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
  const restoreFocus = rememberFocus();
  let isEnabled = true;
  let isBusy = false;
  dialog.addEventListener('close', () => {
    if (openDialog === dialog) {
      openDialog = null;
    }
    dialog.remove();
    restoreFocus();
  });

  function showButtons() {
    setAttribute(dialog, 'aria-busy', isBusy ? 'true' : null);
    cancel.disabled = isBusy;
    if (confirm) {
      confirm.disabled = isBusy || !isEnabled;
    }
  }

  /** A request that was sent can't be taken back, so the dialog stays until its result is known. */
  async function submit(event) {
    event.preventDefault();
    if (!confirm?.isConnected || confirm.disabled) {
      return;
    }
    fill(errorLine);
    isBusy = true;
    showButtons();
    addEventListener('keydown', ignoreEscape);
    const done = await asked.confirmed();
    removeEventListener('keydown', ignoreEscape);
    isBusy = false;
    showButtons();
    if (done) {
      dialog.close();
    }
  }

  document.body.append(dialog);
  openDialog = dialog;
  withdrawOpen = () => (isBusy ? confirm.remove() : dialog.close());
  dialog.showModal();
  return {
    fail: (text) => fill(errorLine, text),
    enable: (whether) => {
      isEnabled = whether;
      showButtons();
    },
  };
}

/** The dialog's own event `cancel` can't be prevented twice. */
function ignoreEscape(event) {
  if (event.key === 'Escape') {
    event.preventDefault();
  }
}
