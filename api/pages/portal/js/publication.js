// Warns a signer if what they have just signed has reached no other node.
import { element as make } from "../../js/dom.js";
import { text } from "./common.js";

/** How long the warning stands before the node is asked again, in milliseconds. */
const ASK_AGAIN = 15_000;
/** The item of sessionStorage that tells the next page to ask. */
const JUST_SIGNED = "mir-just-signed";

const warning = Object.assign(make("div", "caution"), { id: "unpublished", role: "alert" });
/** @type {ReturnType<typeof setTimeout> | undefined} */
let timer;

/**
 * Shows a warning until another node has this node's records. It never fails.
 * @param {HTMLElement} place the element before which the warning goes
 */
export async function watchPublication(place) {
  /** @type {{state?: string, reasons?: string[]}} */
  const { state, reasons = [] } = await fetch("/log/publication")
    .then((answer) => answer.json())
    .catch(() => ({}));
  if (state === "unpublished" || state === "pending") {
    const lines = [text("do.unpublished"), ...reasons];
    if (warning.textContent !== lines.join("")) warning.replaceChildren(...lines.map((line) => make("p", "", line)));
    if (!warning.isConnected) place.before(warning);
  } else if (state) {
    warning.remove();
  }
  clearTimeout(timer);
  if (warning.isConnected) timer = setTimeout(() => watchPublication(place), ASK_AGAIN);
}

/** Leaves the watching to the next page, which calls resumeWatching. */
export function watchOnNextPage() {
  sessionStorage.setItem(JUST_SIGNED, "true");
}

/** Calls watchPublication if the previous page has asked for that. @param {HTMLElement} place */
export function resumeWatching(place) {
  if (!sessionStorage.getItem(JUST_SIGNED)) return;
  sessionStorage.removeItem(JUST_SIGNED);
  watchPublication(place);
}
