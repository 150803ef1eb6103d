/** Main module: connects data, views and keyboard shortcuts. */

import { Actions } from './actions.js';
import { announce } from './announce.js';
import { ClusterFeed } from './cluster-feed.js';
import { ClusterView } from './cluster-view.js';
import { setAttribute, setText } from './dom.js';
import { listen, showHelp } from './keys.js';
import { ListView } from './list-view.js';
import { PoolFeed } from './pool-feed.js';
import { PoolView } from './pool-view.js';
import { PoolsFeed } from './pools-feed.js';
import { THEMES, applyTheme, setTheme, theme } from './preferences.js';
import { TO_CLUSTER, TO_POOLS, parse } from './route.js';
import { isTokenWanted, onSession, signOut, token } from './session.js';
import { askToSignIn } from './sign-in.js';

const TICK_MS = 1_000;
const MIN_REDRAW_MS = 100;

const find = (id) => document.getElementById(id);

class Console {
  #offered = document.documentElement.dataset.actions === 'on';
  #cluster = new ClusterFeed(() => this.#scheduleRedraw());
  #pools = new PoolsFeed(
    this.#cluster,
    () => this.#scheduleRedraw(),
    (change) => this.#poolChanged(change),
  );
  #actions = new Actions(this.#offered, () => this.#signIn());
  #listView = new ListView(this.#pools, this.#cluster);
  #clusterView = new ClusterView(this.#cluster);
  #view = null;
  #pool = null;
  #connection = null;
  #poolConnection = null;
  #scheduled = false;
  #wasStale = null;
  /** No token was entered and the node requires one: the page asks for it and sends no requests until then. */
  #isLocked = false;

  start() {
    applyTheme();
    addEventListener('hashchange', () => this.#route());
    document.addEventListener('visibilitychange', () => this.#resume());
    onSession(() => this.#restart());
    find('account').addEventListener('click', () => (token() ? this.#signOut() : this.#signIn()));
    find('theme').addEventListener('click', () => this.#nextTheme());
    find('help').addEventListener('click', () => this.#help());
    find('skip').addEventListener('click', (event) => {
      event.preventDefault();
      find('main').focus();
    });
    find('stale-sign-in').addEventListener('click', () => this.#signIn());
    find('sign-in-button').addEventListener('click', () => this.#signIn());
    listen({
      '/': () => this.#search(),
      '?': () => this.#help(),
      s: () => this.#inList(() => this.#listView.nextOrder()),
      r: () => this.#inList(() => this.#listView.reverse()),
      p: () => this.#go(TO_POOLS),
      c: () => this.#go(TO_CLUSTER),
      t: () => this.#nextTheme(),
      Escape: () => this.#back(),
    });
    this.#showTheme();
    this.#route();
    this.#resume();
    setInterval(() => this.#tick(), TICK_MS);
  }

  /** Requests data only while the tab is visible. */
  #resume() {
    if (document.hidden) {
      this.#suspend('paused while the page was hidden');
    } else if (this.#connection === null && !this.#isLocked) {
      this.#connection = new AbortController();
      this.#cluster.run(this.#connection.signal);
      this.#pools.run(this.#connection.signal);
      this.#follow();
    }
  }

  #suspend(why) {
    if (this.#connection !== null) {
      this.#connection.abort();
      this.#connection = null;
      [this.#pools, this.#cluster, this.#pool].forEach((feed) => feed && feed.source.stop(why));
    }
  }

  /** Restarts all requests, with another token or after the machine was suspended. */
  #restart() {
    this.#suspend('reconnecting');
    this.#isLocked = false;
    this.#resume();
    this.#changed();
  }

  #follow() {
    if (this.#poolConnection !== null) {
      this.#poolConnection.abort();
      this.#poolConnection = null;
    }
    if (this.#pool !== null && this.#connection !== null) {
      const connection = new AbortController();
      this.#connection.signal.addEventListener('abort', () => connection.abort(), { once: true });
      this.#poolConnection = connection;
      this.#pool.run(connection.signal);
    }
  }

  #route() {
    const route = parse(location.hash);
    const before = this.#view;
    this.#pool = null;
    if (route.view === 'pool') {
      this.#pool = new PoolFeed(route.pool, this.#cluster, () => this.#scheduleRedraw());
      this.#view = new PoolView(this.#pool, this.#actions);
    } else {
      this.#view = route.view === 'cluster' ? this.#clusterView : this.#listView;
    }
    this.#pools.setPeriodic(this.#view === this.#listView);
    this.#cluster.setOpen(this.#view === this.#clusterView);
    this.#follow();
    find('main').replaceChildren(this.#view.element);
    setAttribute(find('to-pools'), 'aria-current', route.view === 'cluster' ? null : 'page');
    setAttribute(find('to-cluster'), 'aria-current', route.view === 'cluster' ? 'page' : null);
    document.title = `${this.#view.title} – Coordinator`;
    this.#wasStale = null;
    this.#changed();
    if (this.#view === this.#listView) {
      this.#listView.shown();
    }
    if (before !== null) {
      this.#view.focus();
    }
  }

  #poolChanged(change) {
    if (this.#pool !== null && change.pool === this.#pool.name) {
      this.#pool.poke();
      this.#view.poolChanged(change);
      const end = this.#actions.poolChanged(change);
      if (end) {
        this.#view.notice(end);
      }
    }
  }

  #scheduleRedraw() {
    if (!this.#scheduled) {
      this.#scheduled = true;
      setTimeout(() => {
        this.#scheduled = false;
        this.#changed();
      }, MIN_REDRAW_MS);
    }
  }

  #changed() {
    if (this.#view !== null) {
      this.#view.changed();
    }
    this.#showSource();
  }

  #tick() {
    if (this.#connection !== null && this.#pools.source.hasSlept()) {
      this.#restart();
    }
    this.#view.tick();
    this.#showSource();
  }

  /** Shows how current the data is, and announces it when that changes. */
  #showSource() {
    const source = this.#view.source;
    if (!this.#isLocked && !token() && source.at === null && source.wantsToken) {
      this.#isLocked = true;
      this.#suspend('signed out');
    }
    find('sign-in').hidden = !this.#isLocked;
    find('main').hidden = this.#isLocked;
    const status = this.#cluster.status;
    const isUnread = source.at === null && !source.isStale;
    const liveness = source.isStale ? 'STALE' : isUnread ? 'Loading' : this.#pools.watching ? 'Live' : 'Polling';
    const words = this.#isLocked ? '' : liveness;
    setText(find('cluster-name'), status ? status.clusterId : '');
    setText(find('liveness'), words);
    setAttribute(find('liveness'), 'class', source.isStale ? 'bad' : words === 'Live' ? 'good' : 'plain');
    setText(find('freshness'), source.isStale ? '' : source.sentence());
    find('stale').hidden = !source.isStale || this.#isLocked;
    setText(find('stale-text'), source.isStale ? `STALE: ${source.sentence()}` : '');
    find('stale-sign-in').hidden = !this.#cluster.wantsToken;
    find('account').hidden = !token() && !this.#cluster.wantsToken && !isTokenWanted();
    setText(find('account'), token() ? 'Sign out' : 'Sign in');
    if (!this.#isLocked && this.#wasStale !== null && this.#wasStale !== source.isStale) {
      announce(source.isStale ? `The data is outdated: ${source.error}` : 'The data is up to date again');
    }
    this.#wasStale = isUnread ? null : source.isStale;
  }

  #signIn() {
    askToSignIn(() => this.#restart());
  }

  /** Reloads the page, so that data that was read with the token disappears. */
  #signOut() {
    signOut();
    location.reload();
  }

  #go(hash) {
    location.hash = hash;
  }

  #inList(task) {
    if (this.#view === this.#listView) {
      task();
    }
  }

  #search() {
    if (this.#view !== this.#listView) {
      history.pushState(null, '', TO_POOLS);
      this.#route();
    }
    this.#listView.focusSearch();
  }

  #back() {
    if (this.#view === this.#listView) {
      this.#listView.clearSearch();
    } else {
      this.#go(TO_POOLS);
    }
  }

  #nextTheme() {
    setTheme(THEMES[(THEMES.indexOf(theme()) + 1) % THEMES.length]);
    this.#showTheme();
    announce(`Theme: ${theme()}`);
  }

  #showTheme() {
    setText(find('theme'), `Theme: ${theme()}`);
  }

  #help() {
    showHelp(
      this.#offered
        ? 'The page of each pool has actions for operators. Each asks for confirmation.'
        : 'This console is read-only. Use coordctl for changes, or set http.console to “on” in the configuration.',
    );
  }
}

new Console().start();
