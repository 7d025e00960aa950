// The codes of files whose statements are already published. Those of a recording can take minutes, so they follow
// in the background, and any file's can be cut off with the connection. This browser remembers each file until its
// codes are out, and says so on later pages if they never were.
import { element as make, say } from "../../js/dom.js";
import { define } from "./actions.js";
import { buttonFor, issuer, text } from "./common.js";

const prefix = `mir-pending-codes:${issuer}:`;

/**
 * Remembers that a statement's file still lacks its codes. It returns a function that takes this back, but leaves an
 * earlier reminder about the file.
 * @param {string} hash @param {string} name
 */
export function remember(hash, name) {
  const isNew = localStorage.getItem(prefix + hash) === null;
  localStorage.setItem(prefix + hash, name);
  return () => {
    if (isNew) settle(hash);
  };
}

/** Ends the reminder about a file. @param {string} hash */
export const settle = (hash) => localStorage.removeItem(prefix + hash);

/** @type {Promise<unknown>} */
let queue = Promise.resolve();

/**
 * Runs some work after the earlier work has ended. The browser warns anybody who tries to leave meanwhile.
 * @param {() => Promise<void>} work
 */
export function inBackground(work) {
  const stay = (/** @type {Event} */ event) => event.preventDefault();
  addEventListener("beforeunload", stay);
  const done = queue.then(work).finally(() => removeEventListener("beforeunload", stay));
  queue = done.catch(() => {});
  return done;
}

/** @param {string} hash */
function reminderOf(hash) {
  const name = localStorage.getItem(prefix + hash) ?? "";
  const link = Object.assign(make("a", "", text("do.pending.match")), { href: `/portal/match?issuer=${issuer}` });
  const caution = make("p", "caution", ...say("do.pending.lost", name), " ", link);
  return make("li", "", caution, buttonFor("dismiss-codes", hash, text("do.pending.dismiss"), name));
}

const list = document.querySelector("#unfinished");
const items = Object.keys(localStorage).filter((item) => item.startsWith(prefix));
list?.replaceChildren(...items.map((item) => reminderOf(item.slice(prefix.length))));

define({
  async "dismiss-codes"(hash) {
    settle(hash);
    list?.querySelector(`li:has([data-id="${hash}"])`)?.remove();
  },
});
