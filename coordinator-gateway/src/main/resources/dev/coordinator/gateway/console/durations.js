/** Durations in the same format as in coordctl: 500ms, 1.5s, 2m, 1h 30m, 7d. Values are in milliseconds. */

const UNITS = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Exact duration, for settings: "1h 1m 1.5s". */
export function exact(millis) {
  if (millis < 1000) {
    return `${millis}ms`;
  }
  const parts = [];
  let rest = millis;
  for (const unit of ['d', 'h', 'm']) {
    const amount = Math.floor(rest / UNITS[unit]);
    rest -= amount * UNITS[unit];
    if (amount > 0) {
      parts.push(`${amount}${unit}`);
    }
  }
  if (rest > 0) {
    parts.push(`${rest / 1000}s`);
  }
  return parts.join(' ');
}

/** Duration with its two largest units, rounded down: "1m 32s". */
export function rough(millis) {
  const whole = Math.max(0, Math.floor(millis));
  if (whole < 10_000) {
    return exact(whole < 1000 ? whole : Math.floor(whole / 100) * 100);
  }
  const seconds = Math.floor(whole / 1000);
  if (seconds < 3600) {
    return exact(seconds * 1000);
  }
  return exact(seconds < 86_400 ? Math.floor(seconds / 60) * 60_000 : Math.floor(seconds / 3600) * 3_600_000);
}

/** Duration for a countdown: like {@link rough}, but without fractions of a second. */
export function countdown(millis) {
  const whole = Math.max(0, Math.floor(millis));
  return whole < 10_000 ? `${Math.floor(whole / 1000)}s` : rough(whole);
}

/** Duration for an upper bound: like {@link rough}, but rounded up. */
export function roughAtMost(millis) {
  const whole = Math.max(0, Math.ceil(millis));
  if (whole < 10_000) {
    return rough(whole < 1000 ? whole : Math.ceil(whole / 100) * 100);
  }
  return exact(Math.ceil(whole / 1000) * 1000);
}

/** Formats microseconds: 0.3ms, 12ms, 1.4s. */
export function micros(value) {
  const number = Number(value);
  if (number < 10_000) {
    return `${(number / 1000).toFixed(1)}ms`;
  }
  return number < 1_000_000 ? `${Math.floor(number / 1000)}ms` : `${(number / 1_000_000).toFixed(1)}s`;
}

/** Parses a duration such as "1h30m"; null if it is invalid. */
export function parse(text) {
  const wanted = /^(?:\s*\d{1,9}(?:\.\d{1,3})?\s*(?:ms|s|m|h|d))+\s*$/;
  if (!wanted.test(text)) {
    return null;
  }
  // In thousandths, because 1.1 * 3600000 is no whole number in floating point.
  let total = 0;
  for (const [, amount, unit] of text.matchAll(/(\d{1,9}(?:\.\d{1,3})?)\s*(ms|s|m|h|d)/g)) {
    total += (Math.round(Number(amount) * 1000) * UNITS[unit]) / 1000;
  }
  return Number.isInteger(total) && total > 0 ? total : null;
}
