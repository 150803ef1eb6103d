/**
 * Creates and updates elements. Data of the cluster is untrusted: here it becomes text nodes and attribute values,
 * never markup. No other module creates elements.
 */

/** @typedef {Node | string | number | boolean | null | undefined | unknown[]} Child */
/** @typedef {Record<string, unknown>} Properties */

/** Invisible characters and characters that change the text direction are replaced by "?". */
const UNPRINTABLE = /[\p{Cc}\u200e\u200f\u202a-\u202e\u2066-\u2069\ufeff]/gu;

/**
 * Returns a text as it is displayed.
 *
 * @param {unknown} text
 */
export function printable(text) {
  return String(text).replace(UNPRINTABLE, '?');
}

/**
 * Creates an element.
 *
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag
 * @param {Properties} properties `on…` are listeners, `style` is an object; true is an attribute without a value;
 *     false, null and undefined are omitted
 * @param {...Child} children strings become text nodes
 */
export function h(tag, properties = {}, ...children) {
  return equip(document.createElement(tag), properties, children);
}

/**
 * Creates an element of a drawing.
 *
 * @param {string} tag
 * @param {Properties} properties
 * @param {...Child} children
 */
export function svg(tag, properties = {}, ...children) {
  return equip(document.createElementNS('http://www.w3.org/2000/svg', tag), properties, children);
}

/**
 * @template {HTMLElement | SVGElement} E
 * @param {E} element
 * @param {Properties} properties
 * @param {Child[]} children
 */
function equip(element, properties, children) {
  for (const [name, value] of Object.entries(properties)) {
    if (name.startsWith('on')) {
      Object.assign(element, { [name]: value });
    } else if (name === 'style') {
      Object.assign(element.style, value); // The content security policy forbids the attribute.
    } else if (value !== false && value !== null && value !== undefined) {
      element.setAttribute(name, value === true ? '' : name === 'title' ? printable(value) : String(value));
    }
  }
  element.append(...nodes(children));
  return element;
}

/**
 * @param {unknown[]} children
 * @returns {Node[]}
 */
function nodes(children) {
  return children.flatMap((child) => {
    if (Array.isArray(child)) {
      return nodes(child);
    }
    if (child === null || child === undefined || child === '' || child === false) {
      return [];
    }
    return child instanceof Node ? child : document.createTextNode(printable(child));
  });
}

/**
 * Replaces the content of an element.
 *
 * @param {Element} element
 * @param {...Child} children
 */
export function fill(element, ...children) {
  element.replaceChildren(...nodes(children));
}

/**
 * Makes the content of an element equal to these children, but keeps the elements that it has. So the focus, a
 * selection, typed text and a button that is being pressed survive. Elements are recognized by `id` or `data-key`,
 * and otherwise by their order.
 *
 * @param {Element} parent
 * @param {...Child} children
 */
export function patch(parent, ...children) {
  /** @type {Map<string, Node[]>} */
  const unused = new Map();
  for (const child of parent.childNodes) {
    const same = unused.get(keyOf(child)) ?? [];
    unused.set(keyOf(child), same);
    same.push(child);
  }
  const result = nodes(children).map((wanted) => {
    const present = unused.get(keyOf(wanted))?.shift();
    return present ? update(present, wanted) : wanted;
  });
  unused.forEach((rest) => rest.forEach((child) => parent.removeChild(child)));
  /** @type {Node | null} */
  let next = parent.firstChild;
  for (const child of result) {
    if (child === next) {
      next = child.nextSibling;
    } else {
      parent.insertBefore(child, next);
    }
  }
}

/** @param {Node} node */
function keyOf(node) {
  return node instanceof Element ? `${node.nodeName} ${node.id || node.getAttribute('data-key') || ''}` : '';
}

/**
 * @param {Node} present
 * @param {Node} wanted
 */
function update(present, wanted) {
  if (present instanceof Element && wanted instanceof Element) {
    for (const name of new Set([...present.getAttributeNames(), ...wanted.getAttributeNames()])) {
      if (name !== 'style' && name !== 'open') {
        setAttribute(present, name, wanted.getAttribute(name));
      }
    }
    if (present instanceof HTMLElement && wanted instanceof HTMLElement) {
      const { onclick, oninput, onchange, onkeydown } = wanted;
      Object.assign(present, { onclick, oninput, onchange, onkeydown });
      if (present.style.cssText !== wanted.style.cssText) {
        present.style.cssText = wanted.style.cssText;
      }
    }
    patch(present, [...wanted.childNodes]);
  } else if (present.nodeValue !== wanted.nodeValue) {
    present.nodeValue = wanted.nodeValue;
  }
  return present;
}

/**
 * Remembers the focus, and returns a function that restores it. If its element has gone by then, the heading gets the
 * focus: on another button, the next Enter would begin an action that the user hasn't chosen.
 */
export function rememberFocus() {
  const focused = document.activeElement;
  return () => {
    const next = focused?.isConnected ? focused : document.querySelector('main h1');
    if (next instanceof HTMLElement && next !== document.activeElement) {
      next.focus({ preventScroll: true });
    }
  };
}

/**
 * Sets the text of an element, if it differs.
 *
 * @param {Element} element
 * @param {string} text
 */
export function setText(element, text) {
  const shown = printable(text);
  if (element.textContent !== shown) {
    element.textContent = shown;
  }
}

/**
 * Sets an attribute if it differs, or removes it if there is no value.
 *
 * @param {Element} element
 * @param {string} name
 * @param {string | null} value
 */
export function setAttribute(element, name, value) {
  if (value === null) {
    element.removeAttribute(name);
  } else if (element.getAttribute(name) !== value) {
    element.setAttribute(name, value);
  }
}

/**
 * Table with headings. The first column contains the row headers.
 *
 * @param {string} caption
 * @param {string[]} headings
 * @param {Child[][]} rows
 */
export function table(caption, headings, rows) {
  /** @type {(content: Child, column: number) => HTMLElement} */
  const cell = (content, column) =>
    column === 0 ? h('th', { scope: 'row' }, content) : h('td', { 'data-label': headings[column] }, content);
  return h(
    'table',
    { class: 'stacks' },
    h('caption', { class: 'unseen' }, caption),
    h('thead', {}, h('tr', {}, headings.map((heading) => h('th', { scope: 'col' }, heading)))),
    h('tbody', {}, rows.map((row) => h('tr', {}, row.map(cell)))),
  );
}
