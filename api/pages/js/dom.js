// What the pages' scripts share. Texts are those of package words, and become text nodes, never markup.

/** @type {Record<string, string>} */
const texts = JSON.parse(document.body.dataset.words ?? "{}");

/**
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag @param {string} className @param {...(Node | string)} children
 */
export function element(tag, className, ...children) {
  const made = Object.assign(document.createElement(tag), { className });
  made.append(...children);
  return made;
}

const language = document.documentElement.lang || "en";
const plurals = new Intl.PluralRules(language);

/** Writes a value as the Go package language does. A node is taken as it is. @param {unknown} value */
function written(value) {
  if (value instanceof Node) return value.cloneNode(true);
  const separator = Number.isInteger(value) && texts["format.thousands"];
  return element("bdi", "", separator ? String(value).replace(/\B(?=(?:\d{3})+$)/g, separator) : String(value));
}

/**
 * Returns a text with values in place of {0}, {1}, …, each with its own direction. If the first value is a
 * number, it chooses the plural.
 * @param {string} key @param {...unknown} values
 */
export function say(key, ...values) {
  const plural = typeof values[0] === "number" && texts[`${key}#${plurals.select(values[0])}`];
  return (plural || texts[key]).split(/\{(\d)\}/).map((part, i) => (i % 2 ? written(values[Number(part)]) : part));
}

/** Reports whether the page has a text with this key. @param {string} key */
export const hasText = (key) => Object.hasOwn(texts, key);

/** Returns a text without markup. @param {string} key @param {...unknown} values */
export const plainText = (key, ...values) => element("p", "", ...say(key, ...values)).textContent ?? "";

/** find gives an element that the page's template has. @param {string} selector @param {ParentNode} within */
export const find = (selector, within = document) => /** @type {HTMLElement} */ (within.querySelector(selector));

/** @param {string} text */
export const parseHTML = (text) => new DOMParser().parseFromString(text, "text/html");

/** fetchText asks this node, in the page's language. Its error has the node's reason. @param {string} path @param {number} patience in milliseconds @param {object} [body] to post as JSON */
export async function fetchText(path, patience = 30_000, body) {
  const headers = { "Accept-Language": language, ...(body && { "Content-Type": "application/json" }) };
  const post = body && { method: "POST", body: JSON.stringify(body) };
  const signal = AbortSignal.timeout(patience);
  // After going back, a browser would otherwise answer from its cache, however old that is.
  const answer = await fetch(path, { ...post, headers, signal, cache: "no-cache" }).catch(() => null);
  if (answer?.ok) return answer.text();
  throw new Error((await answer?.json().catch(() => null))?.error ?? texts["js.unreachable"]);
}

/** @param {unknown} error */
export const reason = (error) => (error instanceof Error ? error.message : String(error));
