/** Texts for enum constants of the API, numbers and times. */

/** words('POOL_STATE_HELD', 'POOL_STATE_') returns "held"; empty for an unset value. */
export function words(name, prefix) {
  const bare = name && name.startsWith(prefix) ? name.slice(prefix.length) : name || '';
  return bare === 'UNSPECIFIED' ? '' : bare.toLowerCase().replaceAll('_', ' ');
}

export const roleLabel = (role) => words(role, 'ROLE_');

const SEVERITY_CLASSES = { SEVERITY_GOOD: 'good', SEVERITY_WARNING: 'doubtful', SEVERITY_PROBLEM: 'bad' };

/** Class of an element that shows something of this severity. */
export const severityClass = (severity) => SEVERITY_CLASSES[severity] || 'plain';

/** Kind of a change without its prefix. */
export const kindOf = (change) => change.kind.replace('CHANGE_KIND_', '');

const two = (number) => String(number).padStart(2, '0');

/** Local time without the zone: "2026-03-01 12:00:00". Empty for an invalid time. */
export function localTime(timestamp) {
  const time = new Date(timestamp);
  if (Number.isNaN(time.getTime())) {
    return '';
  }
  const day = `${time.getFullYear()}-${two(time.getMonth() + 1)}-${two(time.getDate())}`;
  return `${day} ${two(time.getHours())}:${two(time.getMinutes())}:${two(time.getSeconds())}`;
}

/** The node writes UTC into its sentences; the page shows all times in the browser's zone. */
export const withLocalTimes = (text) => text.replace(/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ/g, (time) => localTime(time) || time);

/** Parses a response of the API. A sentence has a severity, or is in a list; a label may be named "text" too. */
export function parseResponse(json) {
  return JSON.parse(json, function (key, value) {
    if (key === 'text' && Array.isArray(value)) {
      return value.map(withLocalTimes);
    }
    return key === 'text' && String(this.severity).startsWith('SEVERITY_') ? withLocalTimes(value) : value;
  });
}

/** Size of memory or storage, in powers of 1024: "12.3 GiB". */
export function bytes(number) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
  let amount = number;
  let unit = 0;
  while (amount >= 1024 && unit < units.length - 1) {
    amount /= 1024;
    unit += 1;
  }
  if (unit === 0) {
    return `${number} B`;
  }
  return `${amount < 100 ? amount.toFixed(1) : amount.toFixed(0)} ${units[unit]}`;
}
