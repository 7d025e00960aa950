// What is already on record about a file that somebody is about to sign.
import { element as make, parseHTML, reason } from "../../js/dom.js";
import { linkTo, request, text } from "./common.js";
import { patiently } from "./many.js";
import { headlineOf } from "./saying.js";

/** Files are looked up one at a time, so that a large batch does not use up the node's rate limit. */
let queue = Promise.resolve();

/** @param {string} hash @param {string} code the file's content code, or "" */
async function onRecord(hash, code) {
  const address = `/a/${hash}${code ? `?${new URLSearchParams({ similar: code })}` : ""}`;
  const page = parseHTML(await (await patiently(() => request("GET", address))).text());
  // A caution without a statement means that the node may have missed something.
  if (!page.querySelector(".reading .statement, .headline .caution")) return make("small", "", text("do.others.none"));
  const title = make("p", "eyebrow", text("do.others"));
  return make("div", "others", title, headlineOf(page), linkTo(address, text("do.others.open")));
}

/**
 * Fills a place with the headline of the file's public page, unless the place has left the page by then.
 * @param {HTMLElement} place @param {string} hash @param {string} code the file's content code, or ""
 */
export function showOthers(place, hash, code) {
  queue = queue.then(async () => {
    if (!place.isConnected) return;
    const failed = (/** @type {unknown} */ error) => make("small", "bad", text("do.others.failed", reason(error)));
    place.replaceChildren(await onRecord(hash, code).catch(failed));
  });
}
