/** Main module: connects data, pages and keyboard shortcuts. */

/** @import {Change, Cluster, Context, Page} from './types.js' */

import { announce } from './announce.js';
import { get } from './api.js';
import { ClusterView } from './cluster-view.js';
import { patch, rememberFocus, setAttribute, setText } from './dom.js';
import { EventsView } from './events-view.js';
import { Feed } from './feed.js';
import { HostDrain } from './host-drain.js';
import { HostView } from './host-view.js';
import { HostsView } from './hosts-view.js';
import { JobsView } from './jobs-view.js';
import { listen, showHelp } from './keys.js';
import { ListView } from './list-view.js';
import { LiveChanges } from './live.js';
import { OverviewView } from './overview-view.js';
import { PoolView } from './pool-view.js';
import { THEMES, applyTheme, setTheme, theme } from './preferences.js';
import { parse, toPage } from './route.js';
import { isTokenWanted, onSession, signOut, token } from './session.js';
import { askToSignIn } from './sign-in.js';

const TICK_MS = 1_000;
const MIN_REDRAW_MS = 30;
const CLUSTER_PAUSE_MS = 2_000;

/** @param {string} id */
const find = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** @type {(consistency: string, signal: AbortSignal) => Promise<Cluster>} */
async function readCluster(_, signal) {
  const status = await get('cluster/status', {}, { signal });
  return { status, activity: await get('cluster/activity', {}, { signal }) };
}

/** @implements {Context} */
class Console {
  offersActions = document.documentElement.dataset.actions === 'on';
  redraw = () => this.#scheduleRedraw();
  signIn = () => askToSignIn(() => this.#restart());
  /** @type {Feed<Cluster>} */
  cluster = new Feed(readCluster, CLUSTER_PAUSE_MS, this);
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
  /** The list with the filters that it had last. */
  #listHash = toPage('pools');
  #isScheduled = false;
  /** @type {boolean | null} */
  #wasStale = null;
  /** No token was entered and the node requires one: the page asks for it and sends no requests until then. */
  #isLocked = false;

  start() {
    applyTheme();
    addEventListener('hashchange', () => this.#route());
    document.addEventListener('visibilitychange', () => this.#resume());
    onSession(() => this.#restart());
    find('account').onclick = () => (token() ? this.#signOut() : this.signIn());
    find('theme').onclick = () => this.#nextTheme();
    find('help').onclick = () => this.#help();
    find('skip').onclick = (event) => {
      event.preventDefault();
      find('main').focus();
    };
    find('stale-sign-in').onclick = this.signIn;
    find('sign-in-button').onclick = this.signIn;
    listen({
      '/': () => this.#search(),
      '?': () => this.#help(),
      s: () => this.#page instanceof ListView && this.#page.nextOrder(),
      r: () => this.#page instanceof ListView && this.#page.reverse(),
      o: () => location.assign(toPage('')),
      p: () => location.assign(toPage('pools')),
      e: () => location.assign(toPage('events')),
      j: () => location.assign(toPage('jobs')),
      h: () => location.assign(toPage('hosts')),
      c: () => location.assign(toPage('cluster')),
      t: () => this.#nextTheme(),
      Escape: () => (this.#page instanceof ListView ? this.#page.clearSearch() : this.#page instanceof PoolView && location.assign(this.#listHash)),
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
        return new ListView(this, parameters, (hash) => (this.#listHash = hash));
      case 'events':
        return new EventsView(this, parameters);
      case 'jobs':
        return new JobsView(this, parameters);
      case 'host':
        return new HostView(this, parameters.get('label') || 'host');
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

  /** Restarts all requests, with another token or after the machine was suspended. */
  #restart() {
    this.#suspend('reconnecting');
    this.#isLocked = false;
    this.#resume();
    this.#draw();
  }

  #follow() {
    this.#pageConnection.abort();
    this.#pageConnection = new AbortController();
    if (this.#connection !== null) {
      this.#page.run(AbortSignal.any([this.#connection.signal, this.#pageConnection.signal]));
    }
  }

  #route() {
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
      this.#restart();
    }
    if (!document.hidden) {
      this.#draw();
    }
  }

  #draw() {
    const restoreFocus = rememberFocus();
    patch(find('main'), this.#page.render());
    restoreFocus();
    const name = this.cluster.data?.status.clusterName ?? '';
    setText(find('cluster-name'), name);
    const title = [...new Set([this.#page.title, name, 'Coordinator'])].filter(Boolean).join(' – ');
    if (document.title !== title) {
      document.title = title;
    }
    this.#showSource();
  }

  /** Shows how current the data is, and announces it when that changes. */
  #showSource() {
    const source = this.#page.source;
    if (!this.#isLocked && !token() && source.at === null && source.wantsToken) {
      this.#isLocked = true;
      this.#suspend('signed out');
    }
    const wantsToken = this.#isLocked || this.cluster.source.wantsToken;
    const isUnread = source.at === null && !source.isStale;
    const liveness = source.isStale ? 'STALE' : isUnread ? 'Loading' : this.#live.isWatching ? 'Live' : 'Polling';
    find('sign-in').hidden = !this.#isLocked;
    find('main').hidden = this.#isLocked;
    find('main').classList.toggle('outdated', source.isStale);
    find('liveness').hidden = this.#isLocked;
    setText(find('liveness'), liveness);
    setAttribute(find('liveness'), 'class', liveness.toLowerCase());
    setAttribute(find('liveness'), 'title', source.sentence());
    find('stale').hidden = !source.isStale || this.#isLocked;
    setText(find('stale-text'), source.isStale ? `STALE: ${source.sentence()}` : '');
    find('stale-sign-in').hidden = !wantsToken;
    find('account').hidden = !token() && !wantsToken && !isTokenWanted();
    setText(find('account'), token() ? 'Sign out' : 'Sign in');
    if (!this.#isLocked && this.#wasStale !== null && this.#wasStale !== source.isStale) {
      announce(source.isStale ? `The data is outdated: ${source.error}` : 'The data is up to date again');
    }
    this.#wasStale = isUnread ? null : source.isStale;
  }

  /** Reloads the page, so that data that was read with the token disappears. */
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
    showHelp(
      this.offersActions
        ? 'The pages of pools, jobs and hosts have actions for operators. Each asks for confirmation.'
        : 'This console is read-only. Use coordctl for changes, or set http.console to “on” in the configuration.',
    );
  }
}

new Console().start();
