/** Routes of the console: `#/`, `#/events?since=7d`, `#/pools?state=paused`, `#/pools/billing`, `#/hosts?by=zone`, `#/cluster`. */

/**
 * Parses the fragment of the URL; an invalid one means the overview.
 *
 * @param {string} hash
 * @returns {{view: string, pool: string, parameters: URLSearchParams}}
 */
export function parse(hash) {
  const [path, ...query] = hash.replace(/^#\/?/, '').split('?');
  const [first, ...rest] = path.split('/');
  const parameters = new URLSearchParams(query.join('?'));
  if (first === 'pools' && rest.join('') !== '') {
    try {
      return { view: 'pool', pool: decodeURIComponent(rest.join('/')), parameters };
    } catch {
      return { view: 'pools', pool: '', parameters };
    }
  }
  return { view: ['events', 'pools', 'jobs', 'hosts', 'host', 'cluster'].includes(first) ? first : 'overview', pool: '', parameters };
}

/**
 * Link to a page.
 *
 * @param {string} view
 * @param {Record<string, string>} parameters empty ones are omitted
 */
export function toPage(view, parameters = {}) {
  const query = String(new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== '')));
  return `#/${view}${query ? `?${query}` : ''}`;
}

/** @type {(name: string, parameters?: Record<string, string>) => string} */
export const toPool = (name, parameters) => toPage(`pools/${encodeURIComponent(name)}`, parameters);
