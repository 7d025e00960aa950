// Keeps the status page current, by fetching it again.
import { fetchText, find, parseHTML, say } from "./dom.js";

const EVERY = 2000; // milliseconds
const live = /** @type {HTMLInputElement} */ (find("#live"));

async function refresh() {
  const page = await fetchText("/status", 3 * EVERY).then(parseHTML, () => null);
  const summary = page ? find("#summary", page).textContent : say("js.status.gone").join("");
  if (find("#summary").textContent !== summary) find("#summary").textContent = summary; // screen readers say it
  find("#summary").className = page ? find("#summary", page).className : "down";
  find("#state").classList.toggle("stale", !page);
  if (page && !find("#state").isEqualNode(find("#state", page))) find("#state").replaceWith(find("#state", page));
}

for (;;) {
  await new Promise((resolve) => setTimeout(resolve, EVERY));
  if (live.checked && !document.hidden) await refresh();
}
