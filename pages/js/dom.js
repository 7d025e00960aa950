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

/** say gives a text with values in place of {0}, {1}, …, each with its own direction. @param {string} key @param {...unknown} values */
export const say = (key, ...values) =>
  texts[key].split(/\{(\d)\}/).map((part, i) => (i % 2 ? element("bdi", "", String(values[Number(part)])) : part));

/** find gives an element that the page's template has. @param {string} selector @param {ParentNode} within */
export const find = (selector, within = document) => /** @type {HTMLElement} */ (within.querySelector(selector));

/** @param {string} text */
export const parseHTML = (text) => new DOMParser().parseFromString(text, "text/html");

/** fetchText asks this node. Its error has the node's reason. @param {string} path @param {number} patience in milliseconds @param {object} [body] to post as JSON */
export async function fetchText(path, patience = 30_000, body) {
  const post = body && { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
  const answer = await fetch(path, { ...post, signal: AbortSignal.timeout(patience) }).catch(() => null);
  if (answer?.ok) return answer.text();
  throw new Error((await answer?.json().catch(() => null))?.error ?? texts["js.unreachable"]);
}

/** @param {unknown} error */
export const reason = (error) => (error instanceof Error ? error.message : String(error));
