/** Parts that all pages use: icons, badges, cards, meters, findings and commands. */

/** @import {Child} from './dom.js' */
/** @import {Change, Finding, JobIncident, Tone} from './types.js' */

import { announce } from './announce.js';
import { h, svg } from './dom.js';
import { localTime, severityClass } from './format.js';

const CIRCLE = 'M8 1.5a6.5 6.5 0 1 0 0 13a6.5 6.5 0 0 0 0-13Z';

/** Each tone has its own shape, so that colour is never the only sign. */
const ICONS = {
  good: `${CIRCLE}M5.2 8.2l2 2 3.6-4`,
  doubtful: 'M8 1.8l6.7 12h-13.4ZM8 6.4v3.2M8 11.7v.1',
  bad: 'M5.3 1.5h5.4l3.8 3.8v5.4l-3.8 3.8h-5.4l-3.8-3.8v-5.4ZM5.8 5.8l4.4 4.4M10.2 5.8l-4.4 4.4',
  plain: `${CIRCLE}M8 7.4v3.6M8 5v.1`,
  copy: 'M5.5 5.5h8v8h-8ZM10.5 3v-.5h-8v8h.5',
  arrow: 'M2.5 8h11M9.5 4l4 4-4 4',
};

/** @param {keyof typeof ICONS} name */
export const icon = (name) =>
  svg('svg', { class: 'icon', viewBox: '0 0 16 16', 'aria-hidden': 'true' }, svg('path', { d: ICONS[name] }));

/** @type {(severity: string) => Tone} */
export const toneOf = severityClass;

/** @type {(tone: Tone, word: string) => HTMLElement} */
export const badge = (tone, word) => h('span', { class: `badge ${tone}` }, icon(tone), word);

/** @param {number | string} value */
export const number = (value) => Number(value).toLocaleString('en-US');

/** @type {(amount: number, noun: string) => string} */
export const counted = (amount, noun) => `${number(amount)} ${noun}${amount === 1 ? '' : 's'}`;

/** @param {string[]} names */
export const listed = (names) => new Intl.ListFormat('en').format(names);

/** @param {string} text */
export const capitalized = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** @param {...Child} text */
export const empty = (...text) => h('p', { class: 'empty' }, text);

/**
 * Section with a heading.
 *
 * @param {string} name its id and class
 * @param {string} title
 * @param {Child} aside next to the title
 * @param {...Child} content
 */
export function card(name, title, aside, ...content) {
  return h(
    'section',
    { id: name, class: `card ${name}`, 'aria-labelledby': `${name}-title` },
    h('div', { class: 'card-head' }, h('h2', { id: `${name}-title` }, title), aside),
    content,
  );
}

/** @type {(fraction: number) => string} */
export const percent = (fraction) => `${(100 * Math.max(0, Math.min(1, fraction))).toFixed(2)}%`;

/**
 * Bar that is filled to a fraction. A text next to it must say the same.
 *
 * @param {number} fraction
 * @param {Tone} tone
 */
export function meter(fraction, tone) {
  return h('span', { class: `meter ${tone}`, 'aria-hidden': 'true' }, h('i', { style: { width: percent(fraction) } }));
}

/**
 * The clients use the other labels to announce their jobs.
 *
 * @param {string} key
 */
export const isUsersLabel = (key) => !key.startsWith('coordinator/');

/** @param {Record<string, string>} labels */
export function chips(labels) {
  return Object.keys(labels)
    .filter(isUsersLabel)
    .sort()
    .map((key) => h('span', { class: 'chip' }, `${key}=${labels[key]}`));
}

/** @param {[string, Child][]} pairs */
export function factList(pairs) {
  return h('dl', { class: 'facts' }, pairs.map(([name, value]) => h('div', {}, h('dt', {}, name), h('dd', {}, value))));
}

/**
 * Returns a word as a shell reads it unchanged.
 *
 * @param {string} word
 */
const quoted = (word) => (/^[\w./:=@+,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/**
 * Command line of coordctl.
 *
 * @param {string} name
 * @param {string[]} operands
 * @param {Record<string, string | boolean>} options without a value they are omitted
 */
export function commandLine(name, operands, options) {
  const flags = Object.entries(options)
    .filter(([, value]) => value)
    .flatMap(([option, value]) => (value === true ? [`--${option}`] : [`--${option}`, String(value)]));
  const words = operands.some((word) => word.startsWith('-')) ? [...flags, '--', ...operands] : [...operands, ...flags];
  return ['coordctl', name, ...words.map(quoted)].join(' ');
}

/**
 * Command with a button that copies it.
 *
 * @param {string} text
 */
export function command(text) {
  const label = `Copy ${text}`;
  const button = h('button', { type: 'button', class: 'copy', 'aria-label': label, title: 'Copy', onclick: copy }, icon('copy'));
  return h('span', { class: 'command' }, h('code', {}, text), button);
}

/** @param {MouseEvent} event */
async function copy(event) {
  const code = /** @type {Element} */ (/** @type {Element} */ (event.currentTarget).previousElementSibling);
  getSelection()?.selectAllChildren(code);
  try {
    await navigator.clipboard.writeText(code.textContent ?? '');
    announce('Copied');
  } catch {
    // Without TLS a page has no clipboard.
    announce(document.execCommand('copy') ? 'Copied' : 'The command is selected');
  }
}

/**
 * Findings, each with its remedy.
 *
 * @param {Finding[]} findings
 */
export function findingList(findings) {
  return findings.length > 0 && h('ul', { class: 'findings' }, findings.map(finding));
}

/** @param {Finding} each */
function finding(each) {
  const tone = toneOf(each.severity);
  return h('li', { class: tone }, icon(tone), h('p', {}, each.nodeId ? `${each.nodeId} ${each.text}` : each.text), remedy(each));
}

/** @param {Finding} each */
export function remedy(each) {
  const [, advice, line] = /^(.*?)(coordctl [^;,]+)$/.exec(each.remedy) ?? ['', each.remedy, ''];
  return each.remedy && h('p', { class: 'remedy' }, capitalized(advice), line && command(line));
}

/**
 * Local time of day; with the date if that is not today's.
 *
 * @param {number | string} time
 * @param {number} now by the node's wall clock
 */
export function clock(time, now) {
  const text = localTime(time);
  return text.startsWith(localTime(now).slice(0, 10)) ? text.slice(11) : text;
}

/** Says in which time zone the page shows times. */
export const zoneNote = () => h('small', {}, `Times in ${Intl.DateTimeFormat().resolvedOptions().timeZone}`);

/** Compares names so that `s-2` comes before `s-10`. */
export const byName = new Intl.Collator('en', { numeric: true }).compare;

/**
 * A planned handover is no alarm, and the end of an outage is no success.
 *
 * @param {Change} change
 * @returns {Tone}
 */
function toneOfChange({ severity, planned, outageMs }) {
  if (severity === 'SEVERITY_GOOD' && Number(outageMs) > 0) {
    return 'doubtful';
  }
  return planned ? 'plain' : toneOf(severity);
}

/**
 * The last lines that a run has written to standard error.
 *
 * @param {JobIncident | undefined} incident
 */
export function errorOutput(incident) {
  const lines = incident?.errorOutput ? incident.errorOutput.split('\n') : [];
  return lines.length > 0 && h('samp', { class: 'error-output' }, lines.map((line) => h('span', {}, line)));
}

/** @param {string} instance */
export const missingErrorOutput = (instance) => h('small', { class: 'no-output' }, `For its error output, see the log of ${instance || 'its instance'}.`);

/**
 * The progress or the result of an action.
 *
 * @param {{id?: string, tone: Tone, button?: string, onclick: () => void}} how
 * @param {...Child} content
 */
export function notice({ id = 'notice', tone, button = 'Dismiss', onclick }, ...content) {
  return h('div', { id, class: `notice ${tone}` }, icon(tone), h('div', {}, content), h('button', { type: 'button', onclick }, button));
}

/**
 * Item of a list that shows one line, and its details on demand.
 *
 * @param {{key: string, tone: Tone, line: Child, aside: Child}} head
 * @param {...Child} details
 */
export function foldedItem({ key, tone, line, aside }, ...details) {
  return h(
    'li',
    { class: tone, 'data-key': key },
    h('details', {}, h('summary', {}, icon(tone), h('span', { class: 'one-line' }, line), h('small', {}, aside)), h('div', { class: 'unfolded' }, details)),
  );
}

/**
 * List of the changes of one pool.
 *
 * @param {Change[]} changes
 * @param {number} now
 * @param {(change: Change) => Child} details
 */
export function changeList(changes, now, details) {
  /** @param {Change} change */
  const entry = (change) =>
    h(
      'li',
      { class: toneOfChange(change), 'data-key': `${change.time} ${change.kind}` },
      icon(toneOfChange(change)),
      h('p', {}, change.text, details(change), errorOutput(change.job)),
      h('time', { datetime: change.time }, clock(change.time, now)),
    );
  return h('ol', { class: 'changes' }, changes.map(entry));
}

/**
 * Drop-down list.
 *
 * @param {string} id
 * @param {string} label
 * @param {[string, string][]} choices values with their texts
 * @param {string} selected
 * @param {(value: string) => void} select
 */
export function dropDown(id, label, choices, selected, select) {
  /** @param {Event} event */
  const onchange = (event) => select(/** @type {HTMLSelectElement} */ (event.target).value);
  const options = choices.map(([value, text]) => h('option', { value, 'data-key': value, selected: value === selected }, text));
  return h('select', { id, 'aria-label': label, onchange }, options);
}

/**
 * A page in an address consists of the tokens of all pages up to it, so that "Previous" works after a reload.
 *
 * @param {string} page empty: the first
 */
export const pageTokens = (page) => page.split('.').filter(Boolean);

/**
 * Buttons that turn the pages of a list.
 *
 * @param {string} page that is shown
 * @param {string} next token of the next page; empty if there is none
 * @param {(page: string) => void} turn
 */
export function pager(page, next, turn) {
  const tokens = pageTokens(page);
  /** @param {string[]} to */
  const show = (to) => {
    turn(to.join('.'));
    scrollTo(0, 0);
  };
  /** @type {(id: string, text: string, to: string[], isPossible: boolean) => HTMLElement} */
  const button = (id, text, to, isPossible) =>
    h('button', { id, type: 'button', 'aria-disabled': String(!isPossible), onclick: () => isPossible && show(to) }, text);
  return [button('previous', 'Previous', tokens.slice(0, -1), page !== ''), button('next', 'Next', [...tokens, next], next !== '')];
}

/**
 * Buttons of which one is selected.
 *
 * @param {string} label
 * @param {[string, Child][]} choices values with their texts
 * @param {string} selected
 * @param {(value: string) => void} select
 */
export function choice(label, choices, selected, select) {
  return h(
    'div',
    { class: 'choice', role: 'group', 'aria-label': label },
    choices.map(([value, text]) =>
      h('button', { type: 'button', 'data-key': value, 'aria-pressed': String(value === selected), onclick: () => select(value) }, text),
    ),
  );
}

/**
 * Field for a search.
 *
 * @param {string} id
 * @param {string} label
 * @param {string} value at first
 * @param {(value: string) => void} typed
 */
export function searchField(id, label, value, typed) {
  /** @param {Event} event */
  const oninput = (event) => typed(/** @type {HTMLInputElement} */ (event.target).value.trim());
  const plain = { type: 'search', autocomplete: 'off', spellcheck: 'false', maxlength: 253 };
  return h('input', { id, value, placeholder: label, 'aria-label': label, oninput, ...plain });
}

/**
 * Button for an action of an operator, which opens a dialog. An action and its inverse are one button, which keeps the focus.
 *
 * @param {string} action unique on the page
 * @param {string} words
 * @param {() => void} onclick
 * @param {string} [about] completes the words for screen readers
 */
export function actionButton(action, words, onclick, about) {
  const key = action.replace(/^resume/, 'pause').replace(/^uncordon/, 'cordon');
  return h('button', { type: 'button', 'data-key': key, 'data-action': action, 'aria-label': about && `${words}: ${about}`, onclick }, words);
}
