// Builds the page's elements. Whatever a node has said becomes a text node, never markup.

/** @typedef {Node | string} Content */

/**
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag @param {string} className @param {...Content} children
 */
export function element(tag, className, ...children) {
  const made = document.createElement(tag);
  if (className) made.className = className;
  made.append(...children);
  return made;
}

/** Returns an element that index.html has. @param {string} selector @param {ParentNode} within */
export const find = (selector, within = document) => /** @type {HTMLElement} */ (within.querySelector(selector));

/** Changes a text only if it differs, which keeps a selection. @param {Element} target @param {string} text */
export function setText(target, text) {
  if (target.textContent !== text) target.textContent = text;
}

/** Returns a link that opens in another tab. @param {string} href @param {string} text */
export const link = (href, text, className = "") =>
  Object.assign(element("a", className, text), { href, target: "_blank" });

/** Returns something that is folded away. @param {string} summary @param {...Content} children */
export const folded = (summary, ...children) => element("details", "", element("summary", "", summary), ...children);

/** Returns a block of data with a caption. @param {string} caption @param {...Content} content */
export const data = (caption, ...content) => element("pre", "", element("small", "", caption), ...content);

/** @param {number} count @param {string} one @param {string} many */
export const plural = (count, one, many = `${one}s`) => `${count} ${count === 1 ? one : many}`;

/** @param {number} milliseconds */
export const duration = (milliseconds) =>
  milliseconds < 1000 ? `${Math.round(milliseconds)} ms` : `${(milliseconds / 1000).toFixed(1)} s`;
