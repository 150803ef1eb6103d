// Searches the manual in the browser. While the search field has text, the results replace the page.
/* global document */
'use strict';

/** @typedef {{location: string, page: string, title: string, text: string}} Section */

{
  const MAX_RESULTS = 20;
  const EXCERPT_LENGTH = 220;

  const root = /** @type {HTMLScriptElement} */ (document.currentScript).src;
  const field = /** @type {HTMLInputElement} */ (document.getElementById('query'));
  const results = /** @type {HTMLElement} */ (document.getElementById('search-results'));
  const pageText = /** @type {HTMLElement} */ (document.getElementById('page-text'));

  /** @type {Promise<(query: string) => Section[]> | undefined} */
  let loading;

  /** @type {(path: string) => Promise<unknown>} */
  const loadScript = (path) =>
    new Promise((onload, onerror) => {
      document.head.append(Object.assign(document.createElement('script'), { src: new URL(path, root), onload, onerror }));
    });

  /**
   * Builds the index, and returns a function that finds the best sections.
   * @returns {Promise<(query: string) => Section[]>}
   */
  const loadSearch = async () => {
    await Promise.all([loadScript('search/lunr.min.js'), loadScript('search/sections.js')]);
    const { lunr, manualSections } = /** @type {typeof globalThis & {lunr: any, manualSections: Section[]}} */ (globalThis);
    lunr.tokenizer.separator = /[^a-zA-Z0-9]+/; // So --lease-ttl also finds lease_ttl.
    const index = lunr((/** @type {any} */ builder) => {
      builder.field('page', { boost: 3 });
      builder.field('title', { boost: 4 });
      builder.field('text');
      // Decision records are for contributors, so the pages for users come first.
      manualSections.forEach((section, id) =>
        builder.add({ ...section, id }, { boost: section.location.startsWith('decisions/') ? 0.3 : 1 }),
      );
    });
    return (query) => {
      const words = lunr.tokenizer(query).filter(lunr.stopWordFilter).map(String);
      if (words.length === 0) return [];
      const found = index.query((/** @type {any} */ search) => {
        search.term(words);
        // The last word may be incomplete.
        search.term(words.at(-1), { wildcard: lunr.Query.wildcard.TRAILING, usePipeline: false, boost: 0.1 });
      });
      return found.slice(0, MAX_RESULTS).map((/** @type {{ref: string}} */ hit) => manualSections[Number(hit.ref)]);
    };
  };

  /**
   * The part of a text around the longest word of the query that it contains.
   * @type {(text: string, query: string) => string}
   */
  const excerpt = (text, query) => {
    const words = query.toLowerCase().split(/\s+/).sort((a, b) => b.length - a.length);
    const position = words.map((word) => text.toLowerCase().indexOf(word)).find((at) => at >= 0) ?? 0;
    const start = text.lastIndexOf(' ', position - EXCERPT_LENGTH / 4) + 1;
    const end = start + EXCERPT_LENGTH;
    return (start > 0 ? '… ' : '') + text.slice(start, end) + (end < text.length ? ' …' : '');
  };

  /** @type {(tag: string, textContent: string) => HTMLElement} */
  const element = (tag, textContent) => Object.assign(document.createElement(tag), { textContent });

  /** @type {(section: Section, query: string) => HTMLElement[]} */
  const describe = (section, query) => {
    const link = element('a', section.title === section.page ? section.page : `${section.page} › ${section.title}`);
    link.setAttribute('href', new URL(section.location, root).href);
    return [link, element('p', excerpt(section.text, query))];
  };

  /** @returns {Promise<void>} */
  const showResults = async () => {
    const query = field.value.trim();
    results.hidden = query === '';
    pageText.hidden = query !== '';
    if (query === '') return;
    try {
      const search = await (loading ??= loadSearch());
      const sections = search(query);
      const heading = element('h1', sections.length > 0 ? 'Search results' : 'Nothing was found');
      results.replaceChildren(heading, ...sections.flatMap((section) => describe(section, query)));
      document.documentElement.scrollTop = 0;
    } catch {
      loading = undefined;
      results.replaceChildren(element('p', 'The search index could not be loaded from the folder "search".'));
    }
  };

  field.addEventListener('input', showResults);
  // A link to a section of the current page loads nothing, so the page must become visible again.
  document.addEventListener('click', (event) => {
    if (/** @type {Element} */ (event.target).closest('a') && !event.ctrlKey && !event.metaKey) {
      field.value = '';
      showResults();
    }
  });
}
