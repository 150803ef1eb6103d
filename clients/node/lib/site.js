// The site of an instance: its label `site`, or else the variable COORDINATOR_SITE, or else that of the connection file.
'use strict';

const { endpoints } = require('./endpoints.js');

/** @typedef {{ urls: string, site?: string, nodeSites: string[] }} SitesOfFile */
/** @typedef {import('../index.cjs').Attributes['labels']} Labels */

/**
 * @param {Labels} labels
 * @returns {Record<string, string>}
 */
function asObject(labels) {
  return labels instanceof Map ? Object.fromEntries(labels) : { .../** @type {Record<string, string>} */ (labels) };
}

/**
 * @param {SitesOfFile | undefined} file
 * @returns {string | undefined}
 */
function defaultSite(file) {
  const variable = process.env.COORDINATOR_SITE?.trim(), site = variable || file?.site;
  if (site && !/^[A-Za-z0-9._-]{1,63}$/.test(site)) {
    const source = variable ? 'COORDINATOR_SITE' : 'the site in the connection file';
    const shown = site.length <= 32 ? `'${site}'` : `${site.length} characters`; // a longer one may be a token
    throw new TypeError(`${source} must be 1 to 63 of [A-Za-z0-9._-], was ${shown}`);
  }
  return site;
}

/**
 * Returns the labels with that of the site, unless they name one themselves.
 *
 * @param {Labels} labels
 * @param {string | undefined} site
 * @returns {Labels}
 */
function withSite(labels, site) {
  return site ? { site, ...asObject(labels) } : labels;
}

/**
 * Returns the URLs that the connection file places in the site of these labels.
 *
 * @param {Labels} labels
 * @param {SitesOfFile | undefined} file
 * @returns {string[]}
 */
function nodesNear(labels, file) {
  const { site } = asObject(labels);
  return site && file?.nodeSites.length ? endpoints(file.urls, 'https').filter((_, i) => file.nodeSites[i] === site) : [];
}

module.exports = { defaultSite, nodesNear, withSite };
