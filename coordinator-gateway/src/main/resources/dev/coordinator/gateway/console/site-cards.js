/** Cards about sites: their picture or list with the verdicts on their loss, and the table of links. */

/** @import {Child} from './dom.js' */
/** @import {Context, NodeLink, Site, Status, Tone} from './types.js' */

import { get } from './api.js';
import { h, svg, table } from './dom.js';
import { exact, micros } from './durations.js';
import { badge, capitalized, card, counted, findingList, foldedItem, number, remedy, toneOf } from './parts.js';
import { toPage } from './route.js';

const WIDTH = 520;
const BOX = { width: 168, height: 84 };
/** More boxes would overlap. The verdicts name all sites. */
const MAX_DRAWN = 6;
const MAX_NAME = 18;

/** @typedef {{site: Site, x: number, y: number}} Place */

/** @type {(status: Status) => boolean} */
const hasSites = (status) => status.nodes.some((node) => node.site !== '');

/**
 * The read visits all pools, so it is made only if nodes name sites. It is stale, because it matters most without a quorum.
 *
 * @type {(context: Context, signal: AbortSignal) => Promise<{sites: Site[]}>}
 */
export async function readSites(context, signal) {
  const status = context.cluster.data?.status ?? (await get('cluster/status', {}, { signal }));
  return hasSites(status) ? get('sites', { consistency: 'CONSISTENCY_STALE' }, { signal }) : { sites: [] };
}

/**
 * One line for each site, with the verdict on its loss.
 *
 * @param {Site[]} sites
 */
export function briefSiteCard(sites) {
  return card('sites', 'Sites', h('a', { href: toPage('cluster') }, 'Cluster'), h('ul', { class: 'folded' }, sites.map(briefSite)));
}

/** @param {Site} site */
function briefSite(site) {
  const { name, verdict } = site;
  return foldedItem(
    { key: name, tone: verdict ? toneOf(verdict.severity) : 'plain', line: verdict ? capitalized(verdict.text) : name, aside: primaries(site) },
    verdict && [h('p', {}, capitalized(verdict.text)), remedy(verdict)],
    h('small', {}, `${counted(site.nodeIds.length, 'node')} · ${counted(site.instances, 'instance')}`),
  );
}

/** @type {(status: Status, sites: Site[]) => HTMLElement} */
export function siteCard(status, sites) {
  const verdicts = sites.flatMap((site) => (site.verdict ? [site.verdict] : []));
  return card('sites', 'Sites', null, h('div', { class: 'site-parts' }, picture(status, sites), findingList(verdicts)));
}

/** @type {(status: Status, sites: Site[]) => Element} */
function picture(status, sites) {
  const withNodesFirst = [...sites].sort((one, other) => Math.sign(other.nodeIds.length) - Math.sign(one.nodeIds.length));
  const drawn = withNodesFirst.slice(0, MAX_DRAWN);
  const rows = Math.ceil(drawn.length / 2);
  const step = 2 * BOX.height;
  /** @type {Place[]} */
  const places = drawn.map((site, index) => {
    const isAlone = index === drawn.length - 1 && index % 2 === 0;
    const edge = BOX.width / 2 + 2;
    const x = isAlone ? WIDTH / 2 : index % 2 === 0 ? edge : WIDTH - edge;
    return { site, x, y: BOX.height / 2 + 2 + step * Math.floor(index / 2) };
  });
  const height = BOX.height + 4 + step * Math.max(0, rows - 1);
  const description = drawn.map((site) => `${site.name}: ${primaries(site)}`).join(', ');
  return svg(
    'svg',
    { class: 'site-map', viewBox: `0 0 ${WIDTH} ${height}`, role: 'img', 'aria-label': `Sites and their links. ${description}` },
    places.flatMap((from, index) => places.slice(index + 1).map((to) => line(from, to, status, places.length))),
    places.map((place) => box(place, status)),
  );
}

/** @param {Site} site */
const primaries = (site) => `${number(site.primaries)} ${site.primaries === 1 ? 'primary' : 'primaries'}`;

/** @type {(from: Place, to: Place, status: Status, count: number) => Child} */
function line(from, to, status, count) {
  /** @type {(link: NodeLink, one: Place, other: Place) => boolean} */
  const leads = (link, one, other) => one.site.nodeIds.includes(link.from) && other.site.nodeIds.includes(link.to);
  const links = status.links.filter((link) => leads(link, from, to) || leads(link, to, from));
  if (links.length === 0) {
    return null;
  }
  const [tone, text] = worst(links);
  // The diagonals of four sites cross in the middle.
  const share = count > 3 && from.x !== to.x && from.y !== to.y ? 0.35 : 0.5;
  return svg(
    'g',
    { class: `site-link ${tone}` },
    svg('line', { x1: from.x, y1: from.y, x2: to.x, y2: to.y }),
    svg('text', { x: from.x + share * (to.x - from.x), y: from.y + share * (to.y - from.y) + 4 }, text),
  );
}

/** @type {(links: NodeLink[]) => [Tone, string]} */
function worst(links) {
  if (links.some((link) => link.broken)) {
    return ['bad', 'broken'];
  }
  const up = links.filter((link) => link.up);
  if (up.length === 0) {
    return ['bad', 'no response'];
  }
  const longest = Math.max(...up.map((link) => Number(link.roundTripUs)));
  return [up.length < links.length ? 'doubtful' : 'plain', longest > 0 ? micros(longest) : 'up'];
}

/** @type {(place: Place, status: Status) => Element} */
function box({ site, x, y }, status) {
  const nodes = status.nodes.filter((node) => site.nodeIds.includes(node.nodeId));
  /** @param {string} id */
  const runs = (id) => id === status.nodeId || status.links.some((link) => link.to === id && link.up);
  const down = nodes.filter((node) => !runs(node.nodeId)).length;
  const roles = [
    nodes.length > 0 ? counted(nodes.length, 'node') : 'no node',
    down > 0 && `${down} down`,
    site.nodeIds.includes(status.leaderId) && 'leader',
    down === 0 && nodes.some((node) => node.witness) && 'witness',
  ];
  const tone = down > 0 ? 'bad' : site.nodeIds.includes(status.leaderId) ? 'good' : '';
  const name = site.name.length > MAX_NAME ? `${site.name.slice(0, MAX_NAME - 1)}…` : site.name;
  return svg(
    'g',
    { class: `site-box ${tone}`, 'data-site': site.name },
    svg('rect', { x: x - BOX.width / 2, y: y - BOX.height / 2, ...BOX, rx: 10 }),
    svg('text', { x, y: y - 19, class: 'name' }, name),
    svg('text', { x, y: y - 2 }, roles.filter(Boolean).join(' · ')),
    svg('text', { x, y: y + 16, class: 'primaries' }, primaries(site)),
    svg('text', { x, y: y + 32 }, counted(site.instances, 'instance')),
  );
}

/** @type {(status: Status) => Child} */
export function linkCard(status) {
  /** @type {(from: string, to: string) => Child} */
  const cell = (from, to) => {
    const link = status.links.find((each) => each.from === from && each.to === to);
    if (!link) {
      return from === to ? '–' : 'unknown';
    }
    const [tone, text] = worst([link]);
    return tone === 'bad' ? badge(tone, text) : text;
  };
  const rows = status.nodes.map((from) => [
    from.nodeId,
    ...status.nodes.map((to) => cell(from.nodeId, to.nodeId)),
    from.electionTimeoutMs === '0' ? 'unknown' : `${exact(Number(from.electionTimeoutMs))}${from.electionTimeoutFixed ? ' (set)' : ''}`,
  ]);
  const headings = ['From', ...status.nodes.map((node) => `To ${node.nodeId}`), 'Election timeout'];
  return status.links.length > 0 && card('links', 'Round trips', null, table('Round trips between the nodes', headings, rows));
}
