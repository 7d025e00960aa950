// What the look-up page adds for a recording: the progress of the comparison, what it could not do, and the
// question whether to search by sound.
import { element, find, say } from "./dom.js";
import { progressOf } from "./files.js";
import { explain } from "./problems.js";
import { Recording } from "./recording.js";
import { extrasOf, tracksOf } from "./tracks.js";

/** The files whose sound the reader has agreed to search by. @type {WeakSet<File>} */
const agreed = new WeakSet();

/** @param {File} file @param {string} className */
function soundButton(file, className) {
  const button = element("button", className, ...say("js.sound.ask"));
  button.addEventListener("click", () => {
    agreed.add(file);
    button.dispatchEvent(new Event("lookagain", { bubbles: true }));
  });
  return button;
}

/** Makes the search by sound the only next step, because there is no result to share yet. @param {HTMLElement} reading @param {File} file */
function askFirst(reading, file) {
  find(".headline div", reading).append(element("p", "caveat", ...say("js.sound.ask.why")));
  find(".actions", reading).replaceChildren(soundButton(file, "main"));
  reading.querySelector(".next")?.remove();
}

/** Offers the search by sound below an answer. Anybody can claim a copy, so no answer takes it away. @param {HTMLElement} reading @param {File} file */
function offerQuietly(reading, file) {
  const summary = element("summary", "", ...say("js.sound.more"));
  const why = element("p", "", ...say("js.sound.ask.why"));
  find(".next, .how", reading).before(element("details", "sound-search", summary, why, soundButton(file, "")));
}

/**
 * Returns the options with which a recording shows its progress.
 * @param {File} file @param {import("./record.js").Status} status
 */
function showingProgress(file, status) {
  const skipping = new AbortController();
  const label = element("p", "");
  const progress = Object.assign(progressOf(file), { max: 1 });
  const skip = element("button", "", ...say("js.recording.skip"));
  skip.addEventListener("click", () => skipping.abort());
  return {
    signal: skipping.signal,
    /** @param {string} step @param {number} [share] */
    onProgress(step, share) {
      if (!label.isConnected) status(label, progress, skip);
      label.replaceChildren(...say(`js.recording.${step}`));
      if (share === undefined) progress.removeAttribute("value");
      else progress.value = share;
    },
  };
}

/**
 * Adds the comparison to a search, and the codes of the sound if the reader has agreed to that.
 * @param {import("./alike.js").Search} search @param {File} file @param {import("./frames.js").Film | undefined} film
 * @param {import("./record.js").Status} status @returns {Promise<import("./alike.js").Search>}
 */
export async function withRecording(search, file, film, status) {
  const recording = new Recording(file, { film, ...showingProgress(file, status) });
  const tracks = await tracksOf(file);
  const mayHaveSound = tracks ? tracks.sound > 0 : Boolean(film);
  const sound = agreed.has(file) ? await recording.marks() : "";
  const lacksMarks = agreed.has(file) && !sound;
  const isPlain = lacksMarks && !recording.problems.sound;
  const mayAsk = mayHaveSound && !agreed.has(file);
  let unsearched = search.search;
  if (!search.body && lacksMarks && !isPlain) unsearched ??= "failed";
  if (!search.body && mayAsk) unsearched ??= "unheard";
  return {
    ...search,
    sound,
    extras: await extrasOf(file),
    search: unsearched,
    checked: sound ? [...search.checked, " ", ...say("js.checked.sound")] : search.checked,
    compare: (signed) => recording.compare(signed),
    finish(reading) {
      const headline = find(".headline div", reading);
      const cautions = [explain(recording.problems, "js.code.lookup"), isPlain ? say("js.sound.plain").join("") : ""];
      headline.append(...cautions.filter(Boolean).map((caution) => element("p", "caution", caution)));
      if (unsearched === "unheard" && reading.dataset.state === "none") askFirst(reading, file);
      else if (mayAsk) offerQuietly(reading, file);
    },
  };
}
