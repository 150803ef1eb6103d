/**
 * Creates elements from data. Data of the cluster is untrusted: here it becomes text nodes and attribute values, never
 * markup. No other module creates elements.
 */

import { severityClass } from './format.js';

/** Invisible characters and characters that change the text direction are replaced by "?". */
const UNPRINTABLE = /[\p{Cc}\u200e\u200f\u202a-\u202e\u2066-\u2069\ufeff]/gu;

/** Returns a text as it is displayed. */
export function printable(text) {
  return String(text).replace(UNPRINTABLE, '?');
}

/**
 * Creates an element.
 *
 * @param {string} tag
 * @param {object} properties `on…` are listeners; true is an attribute without a value; false, null and undefined are
 *     omitted
 * @param {...(Node|string|number|null|Array)} children strings become text nodes
 */
export function h(tag, properties = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(properties)) {
    if (name.startsWith('on')) {
      element.addEventListener(name.slice(2), value);
    } else if (value !== false && value !== null && value !== undefined) {
      element.setAttribute(name, value === true ? '' : String(value));
    }
  }
  element.append(...nodes(children));
  return element;
}

function nodes(children) {
  return children
    .flat(Infinity)
    .filter((child) => child !== null && child !== undefined && child !== '' && child !== false)
    .map((child) => (child instanceof Node ? child : document.createTextNode(printable(child))));
}

/** Replaces the content of an element. */
export function fill(element, ...children) {
  element.replaceChildren(...nodes(children));
  return element;
}

/** Sets the text of an element, if it differs. */
export function setText(element, text) {
  const shown = printable(text);
  if (element.textContent !== shown) {
    element.textContent = shown;
  }
}

/** Sets an attribute if it differs, or removes it if there is no value. */
export function setAttribute(element, name, value) {
  if (value === null || value === undefined || value === false) {
    if (element.hasAttribute(name)) {
      element.removeAttribute(name);
    }
  } else if (element.getAttribute(name) !== String(value)) {
    element.setAttribute(name, String(value));
  }
}

/** Table with headings. The first column contains the row headers. */
export function table(caption, headings, rows) {
  return h(
    'table',
    {},
    h('caption', { class: 'unseen' }, caption),
    h(
      'thead',
      {},
      h(
        'tr',
        {},
        headings.map((heading) => h('th', { scope: 'col' }, heading)),
      ),
    ),
    h(
      'tbody',
      {},
      rows.map((row) => tableRow(headings, row)),
    ),
  );
}

/** @param {Array} cells each a text, an element, or {text, cssClass} */
function tableRow(headings, cells) {
  return h(
    'tr',
    {},
    cells.map((cell, column) => {
      const tag = column === 0 ? 'th' : 'td';
      const attributes = { 'data-label': headings[column], scope: column === 0 ? 'row' : null };
      return isMarked(cell) ? h(tag, { ...attributes, class: cell.cssClass }, cell.text) : h(tag, attributes, cell);
    }),
  );
}

const isMarked = (cell) => cell !== null && typeof cell === 'object' && !(cell instanceof Node) && 'cssClass' in cell;

/** What a node has found about a pool or itself, with the remedies. */
export function findingList(findings) {
  return h(
    'ul',
    { class: 'findings' },
    findings.map((finding) =>
      h(
        'li',
        {},
        h('span', { class: severityClass(finding.severity) }, `${finding.nodeId ? `${finding.nodeId}: ` : ''}${finding.text}`),
        finding.remedy ? h('span', { class: 'said' }, ` → ${finding.remedy}`) : null,
      ),
    ),
  );
}

/** List of names with their values. */
export function factList(pairs) {
  return h(
    'dl',
    { class: 'facts' },
    pairs.map(([name, text]) => [h('dt', {}, name), h('dd', {}, text)]),
  );
}
