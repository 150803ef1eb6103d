/** Range of time that the user chooses: one of a few usual lengths, or any start and end. */

import { h } from './dom.js';
import { parse } from './durations.js';
import { localTime } from './format.js';
import { choice } from './parts.js';

/**
 * As in a link. `since` is a duration such as `6h`, a time in milliseconds since 1970, or a word that the page knows.
 * `until` is such a time, or empty for now.
 *
 * @typedef {{since: string, until: string}} Range
 */

/** @param {string} text */
const isTime = (text) => /^\d{1,14}$/.test(text);

/**
 * Reads the range of a link. An invalid part is ignored.
 *
 * @param {URLSearchParams} parameters
 * @param {string} usual start, if the link has none
 * @returns {Range}
 */
export function rangeOf(parameters, usual) {
  const [since, until] = [parameters.get('since') ?? '', parameters.get('until') ?? ''];
  if (isTime(since)) {
    return { since, until: isTime(until) && Number(until) > Number(since) ? until : '' };
  }
  return { since: parse(since) === null ? usual : since, until: '' };
}

/** @type {(range: Range, now: number) => number} */
export const startOf = ({ since }, now) => (isTime(since) ? Number(since) : Math.max(1, now - (parse(since) ?? 0)));

/**
 * Range that shows an event with some time before and after it.
 *
 * @type {(from: number, to: number) => Range}
 */
export function around(from, to) {
  const margin = Math.max(30_000, Math.round((to - from) / 2));
  return { since: String(from - margin), until: String(to + margin) };
}

/**
 * Buttons for the usual ranges, and fields for any other.
 *
 * @param {[string, string][]} usual values of `since` with their texts
 * @param {Range} range
 * @param {number} start of the range, in milliseconds
 * @param {(range: Range) => void} select
 */
export function rangePicker(usual, range, start, select) {
  /** @type {(label: string, time: string, changed: (time: string) => Range) => HTMLElement} */
  const field = (label, time, changed) => {
    /** @param {Event} event */
    const onchange = (event) => {
      const input = /** @type {HTMLInputElement} */ (event.target);
      const next = changed(input.value && String(new Date(input.value).getTime()));
      const isValid = isTime(next.since) && (next.until === '' || (isTime(next.until) && Number(next.until) > Number(next.since)));
      input.setCustomValidity(isValid ? '' : 'The range needs a start, and must end after it.');
      if (input.reportValidity()) {
        select(next);
      }
    };
    // The field must not keep showing a time that is not in use.
    /** @param {Event} event */
    const onblur = (event) => {
      const input = /** @type {HTMLInputElement} */ (event.target);
      input.value = input.validity.valid ? input.value : input.defaultValue;
      input.setCustomValidity('');
    };
    const value = time && localTime(Number(time)).slice(0, 16).replace(' ', 'T');
    return h('label', {}, label, h('input', { type: 'datetime-local', value, onchange, onblur }));
  };
  const isCustom = isTime(range.since);
  const choose = (/** @type {string} */ since) => select({ since: since || String(Math.floor(start / 60_000) * 60_000), until: '' });
  return h(
    'div',
    { class: 'range' },
    choice('Range', [...usual, ['', 'Other…']], isCustom ? '' : range.since, choose),
    isCustom && field('From', range.since, (since) => ({ ...range, since })),
    isCustom && field('to', range.until, (until) => ({ ...range, until })),
  );
}
