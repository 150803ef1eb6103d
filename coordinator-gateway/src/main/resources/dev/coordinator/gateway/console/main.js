/** Main module: connects data, pages and keyboard shortcuts. */

/** @import {Change, Cluster, Context, Page} from './types.js' */

import { announce } from './announce.js';
import { ClusterView } from './cluster-view.js';
import { withdraw } from './dialog.js';
import { h, patch, rememberFocus, setAttribute, setText } from './dom.js';
import { EventsView } from './events-view.js';
import { Feed } from './feed.js';
import { HostDrain } from './host-drain.js';
import { HostView } from './host-view.js';
import { HostsView } from './hosts-view.js';
import { JobsView } from './jobs-view.js';
import { listen, showHelp } from './keys.js';
import { ListView } from './list-view.js';
import { LiveChanges } from './live.js';
import { Notice } from './notice.js';
import { OverviewView } from './overview-view.js';
import { PoolView } from './pool-view.js';
import { THEMES, applyTheme, setTheme, theme } from './preferences.js';
import { readCluster } from './quorum.js';
import { Rights } from './rights.js';
import { parse, toPage } from './route.js';
import { signOut, token } from './session.js';
import { askToSignIn } from './sign-in.js';

const TICK_MS = 1_000;
const MIN_REDRAW_MS = 30;
const CLUSTER_PAUSE_MS = 2_000;

/** @param {string} id */
const find = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** @implements {Context} */
class Console {
  redraw = () => this.#scheduleRedraw();
  /** @type {Feed<Cluster>} */
  cluster = new Feed(readCluster, CLUSTER_PAUSE_MS, this);
  rights = new Rights(this.cluster);
  /** @type {Notice} */
  notice = new Notice(this);
  /** The list of pools with the filters that it had last. */
  listHash = toPage('pools');
  #live = new LiveChanges(
    () => this.cluster.data?.activity.cursor ?? '',
    (change) => this.#poolChanged(change),
  );
  /** It continues while other pages are shown. */
  #drain = new HostDrain(this);
  /** @type {Page} */
  #page = this.#createPage();
  /** @type {AbortController | null} */
  #connection = null;
  #pageConnection = new AbortController();
  #isScheduled = false;
  /** @type {boolean | null} */
  #wasStale = null;
  /** The node lets this user read nothing: the page says why, and sends no requests until the user signs in. */
  #isLocked = false;

  get now() {
    return this.cluster.data ? Number(this.cluster.data.status.wallTimeMs) + this.cluster.age : Date.now();
  }

  /** All pages are stale if the cluster is. The data of a single page can also be stale alone. */
  get source() {
    return this.cluster.source.isStale || !this.#page.source.isStale ? this.cluster.source : this.#page.source;
  }

  start() {
    applyTheme();
    addEventListener('hashchange', () => this.#route());
    document.addEventListener('visibilitychange', () => this.#resume());
    find('account').onclick = () => (token() ? this.#signOut() : this.#signIn());
    find('theme').onclick = () => this.#nextTheme();
    find('help').onclick = () => this.#help();
    find('skip').onclick = (event) => {
      event.preventDefault();
      find('main').focus();
    };
    find('sign-in-button').onclick = () => this.#signIn();
    listen({
      '/': () => this.#search(),
      '?': () => this.#help(),
      s: () => this.#page instanceof ListView && this.#page.nextOrder(),
      r: () => this.#page instanceof ListView && this.#page.reverse(),
      o: () => location.assign(toPage('')),
      p: () => find('to-pools').click(),
      e: () => location.assign(toPage('events')),
      j: () => location.assign(toPage('jobs')),
      h: () => location.assign(toPage('hosts')),
      c: () => location.assign(toPage('cluster')),
      t: () => this.#nextTheme(),
      Escape: () => (this.#page instanceof ListView ? this.#page.clearSearch() : this.#page instanceof PoolView && location.assign(this.listHash)),
    });
    this.#showTheme();
    this.#showPage();
    this.#resume();
    setInterval(() => this.#tick(), TICK_MS);
  }

  /** @returns {Page} */
  #createPage() {
    const { view, pool, parameters } = parse(location.hash);
    switch (view) {
      case 'pool':
        return new PoolView(this, pool, parameters);
      case 'pools':
        return new ListView(this, parameters);
      case 'events':
        return new EventsView(this, parameters);
      case 'jobs':
        return new JobsView(this, parameters);
      case 'host':
        return new HostView(this, parameters, this.#drain);
      case 'hosts':
        return new HostsView(this, parameters, this.#drain);
      case 'cluster':
        return new ClusterView(this);
      default:
        return new OverviewView(this);
    }
  }

  /** Requests data only while the tab is visible. */
  #resume() {
    if (document.hidden) {
      this.#suspend('paused while the page was hidden');
    } else if (this.#connection === null && !this.#isLocked) {
      this.#connection = new AbortController();
      this.cluster.run(this.#connection.signal);
      this.#live.run(this.#connection.signal);
      this.#follow();
    }
  }

  /** @param {string} why */
  #suspend(why) {
    if (this.#connection !== null) {
      this.#connection.abort();
      this.#connection = null;
      this.cluster.source.stop(why);
      this.#page.source.stop(why);
    }
  }

  /** @param {string} denial */
  #lock(denial) {
    this.#suspend('signed out');
    this.#isLocked = true;
    this.cluster.data = null;
    this.#drain.forget();
    this.#route();
    setText(find('sign-in-text'), token() ? `The node shows nothing for your token: ${denial}.` : 'This node requires a token to show its pools.');
  }

  #follow() {
    this.#pageConnection.abort();
    this.#pageConnection = new AbortController();
    if (this.#connection !== null) {
      this.#page.run(AbortSignal.any([this.#connection.signal, this.#pageConnection.signal]));
    }
  }

  #route() {
    withdraw();
    this.notice.dismiss();
    this.#page = this.#createPage();
    this.#follow();
    this.#showPage();
    scrollTo(0, 0);
    find('main').querySelector('h1')?.focus({ preventScroll: true });
  }

  #showPage() {
    const section = parse(location.hash).view.replace(/^(pool|host)$/, '$1s');
    for (const link of document.querySelectorAll('.top nav a')) {
      setAttribute(link, 'aria-current', link.id === `to-${section}` ? 'page' : null);
    }
    setAttribute(find('to-pools'), 'href', this.#page instanceof PoolView ? this.listHash : toPage('pools'));
    this.#wasStale = null;
    find('main').replaceChildren();
    this.#draw();
  }

  /** @param {Change | null} change */
  #poolChanged(change) {
    if (change !== null) {
      this.#page.poolChanged(change);
    } else {
      this.redraw();
    }
  }

  #scheduleRedraw() {
    if (!this.#isScheduled) {
      this.#isScheduled = true;
      setTimeout(() => {
        this.#isScheduled = false;
        this.#draw();
      }, MIN_REDRAW_MS);
    }
  }

  #tick() {
    if (this.#connection !== null && this.cluster.source.hasSlept()) {
      this.#suspend('reconnecting');
      this.#resume();
    }
    if (!document.hidden) {
      this.#draw();
    }
  }

  #draw() {
    if (this.cluster.source.denial && !this.#isLocked) {
      this.#lock(this.cluster.source.denial);
    }
    const { denial } = this.#page.source;
    const restoreFocus = rememberFocus();
    const notices = h('div', { id: 'notices' }, this.#drain.render(), this.notice.render());
    patch(find('main'), notices, denial ? deniedPage(this.#page.title, denial) : this.#page.render());
    restoreFocus();
    const name = this.cluster.data?.status.clusterName ?? '';
    setText(find('cluster-name'), name);
    const title = [...new Set([this.#page.title, name, 'Coordinator'])].filter(Boolean).join(' – ');
    if (document.title !== title) {
      document.title = title;
    }
    this.#showSource();
    this.#showUser();
  }

  /** Shows how current the data is, and announces it when that changes. */
  #showSource() {
    const { source } = this;
    const page = this.#page.source;
    const isStale = source.isStale && !source.denial && !this.#isLocked;
    const isUnread = source.at === null || (page.at === null && !page.isStale);
    const liveness = isStale ? 'STALE' : isUnread ? 'Loading' : this.#live.isWatching ? 'Live' : 'Polling';
    find('main').classList.toggle('outdated', isStale);
    find('liveness').hidden = this.#isLocked || source.denial !== '';
    setText(find('liveness'), liveness);
    setAttribute(find('liveness'), 'class', liveness.toLowerCase());
    setAttribute(find('liveness'), 'title', source.sentence());
    find('stale').hidden = !isStale;
    setText(find('stale'), isStale ? `STALE: ${source.sentence()}` : '');
    if (this.#wasStale === !isStale) {
      announce(isStale ? `The data is outdated: ${source.error}` : 'The data is up to date again');
    }
    this.#wasStale = liveness === 'Loading' ? null : isStale;
  }

  /** A user without a token has a name too, if the access rules have one for certificates or for anonymous callers. */
  #showUser() {
    const { caller } = this.rights;
    find('sign-in').hidden = !this.#isLocked;
    find('main').hidden = this.#isLocked;
    setText(find('user'), caller?.principal ?? '');
    setAttribute(find('user'), 'title', caller ? `Signed in as ${caller.principal}, who may read ${caller.readablePools.join(', ')}` : null);
    find('account').hidden = !token() && !caller && !this.#isLocked;
    setText(find('account'), token() ? 'Sign out' : 'Sign in');
  }

  /** Reloads the page, so that nothing stays that was read with other rights. */
  #signIn() {
    askToSignIn(() => location.reload());
  }

  #signOut() {
    signOut();
    location.reload();
  }

  #search() {
    if (!document.getElementById('search')) {
      history.pushState(null, '', toPage('pools'));
      this.#route();
    }
    /** @type {HTMLInputElement} */ (find('search')).focus();
    /** @type {HTMLInputElement} */ (find('search')).select();
  }

  #nextTheme() {
    setTheme(THEMES[(THEMES.indexOf(theme()) + 1) % THEMES.length]);
    this.#showTheme();
    announce(`Theme: ${theme()}`);
  }

  #showTheme() {
    setAttribute(find('theme'), 'aria-label', `Theme: ${theme()}`);
    setAttribute(find('theme'), 'title', `Theme: ${theme()}`);
  }

  #help() {
    showHelp(this.rights.note() || 'The pages of pools, jobs and hosts have actions for operators. Each asks for confirmation.');
  }
}

/** @type {(title: string, denial: string) => HTMLElement} */
const deniedPage = (title, denial) =>
  h('article', { id: 'denied' }, h('h1', { tabindex: '-1' }, title), h('p', { class: 'card' }, `You have no access: ${denial}.`));

new Console().start();
