/** Keyboard shortcuts. */

import { isOpen, open } from './dialog.js';
import { h, table } from './dom.js';
import { hasKeys, setKeys } from './preferences.js';

const KEYS = [
  ['/', 'Search the pools.'],
  ['↑ ↓ PgUp PgDn Home End', 'Move in the list of pools.'],
  ['Enter', 'Open the selected pool.'],
  ['s, r', 'Sort the list by urgency, name, remaining lease or last change; reverse the order.'],
  ['Esc', 'Return from a pool to the list; in the list, clear the search.'],
  ['o, e, p, j, h, c', 'Show the overview, the events, the pools, the jobs, the hosts or the cluster.'],
  ['t', 'Change the theme: system, light or dark.'],
  ['?', 'Show this help.'],
];

/** @param {Object<string, function()>} does actions by key */
export function listen(does) {
  document.addEventListener('keydown', (event) => {
    const isTyping =
      event.target instanceof HTMLElement &&
      event.target.closest('input:not([type=checkbox]), select, textarea') !== null;
    if (isTyping || isOpen() || event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) {
      return;
    }
    const task = does[event.key];
    if (task && (hasKeys() || event.key === 'Escape')) {
      event.preventDefault();
      task();
    }
  });
}

/** Shows the shortcuts. @param {string | HTMLElement} about describes what the page can do */
export function showHelp(about) {
  const toggle = h('input', { type: 'checkbox', checked: hasKeys(), onchange: () => setKeys(toggle.checked) });
  open({
    title: 'Keyboard shortcuts',
    content: [
      table('Keyboard shortcuts', ['Key', 'Action'], KEYS),
      h('label', { class: 'check' }, toggle, ' Enable keyboard shortcuts'),
      h('p', {}, about),
    ],
  });
}
