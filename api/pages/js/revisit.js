// Keeps the text of the answers in the tab's history, so that the page can ask for them again after going back.
import { parseHTML } from "./dom.js";

/** A rejection is shown again as it was, so it must be recent. */
const MAX_AGE = 30 * 60_000; // milliseconds

/** These parts show the reader's file, or do not work without it. */
const NEEDS_FILE = "canvas, figure, [data-comparable], button:not([data-share], [data-verify])";

/** Stores the finished answers. @param {HTMLElement} list */
export function remember(list) {
  const results = [...list.querySelectorAll(".result[data-time]")].map((result) => {
    const copy = /** @type {HTMLElement} */ (result.cloneNode(true));
    for (const part of copy.querySelectorAll(NEEDS_FILE)) part.remove();
    return copy.outerHTML;
  });
  try {
    history.replaceState({ results }, "");
  } catch {
    // The browser limits the size and the rate of these calls.
  }
}

/** Returns the recent answers if the reader has gone back or forward to this page. Otherwise it forgets them. */
export function recall() {
  const [visit] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  const stored = visit?.type === "back_forward" ? (history.state?.results ?? []) : [];
  const results = [...parseHTML(stored.join("")).body.children];
  const recent = results.filter((result) => Date.now() - Number(result.getAttribute("data-time")) < MAX_AGE);
  if (history.state && recent.length === 0) history.replaceState(null, "");
  return recent;
}
