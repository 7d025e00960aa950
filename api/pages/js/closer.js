// Marks where a reader's copy differs from the detail codes in an answer.
import { element, find, say } from "./dom.js";
import { previewOf } from "./files.js";
import { marked, placesOf } from "./marks.js";

/** @typedef {import("./detail/compare.js").Result} Result */

/**
 * Returns the parts of a figure, or null if there is no difference to mark. A picture without marks would
 * only spread what may be a scam.
 * @param {File} file @param {Result} result
 */
async function pictureFigure(file, result) {
  if (!result.frame || result.regions.length === 0) return null;
  const picture = await previewOf(file);
  const content = marked(picture, picture, result);
  picture.close();
  return { content, text: say("js.detail.different", placesOf(result.regions)), about: say("js.detail.about") };
}

/** @param {File} file @param {import("./recording.js").Result} result */
async function recordingFigure(file, result) {
  const content = await (await import("./timeline.js")).timelineOf(file, result);
  return content && { content, text: say("js.timeline"), about: say("js.timeline.about") };
}

/** Returns the IDs of the statements about similar files that an answer shows without being unfolded. @param {HTMLElement} reading */
function shownIn(reading) {
  const link = new URL(find("[data-share]", reading).dataset.share ?? "", location.href);
  return link.searchParams.getAll("like").map((like) => `assertion_${like.split(/[-~]/)[0]}`);
}

/**
 * Adds a figure for each result that has one. If its statement is in the answer, it goes right below
 * Share, which has to stay on a phone's first screen.
 * @param {HTMLElement} reading @param {File} file @param {Map<string, import("./evidence.js").Result>} results by statement
 */
export async function addFigures(reading, file, results) {
  const shown = shownIn(reading);
  for (const statement of statementsIn(reading)) {
    const id = statement.dataset.alike ?? "";
    const result = results.get(id);
    const parts = result && (await ("tracks" in result ? recordingFigure(file, result) : pictureFigure(file, result)));
    if (!parts) continue;
    const caption = element("figcaption", "", ...parts.text);
    const figure = element("figure", "marked", parts.content, caption);
    if (!shown.includes(id)) {
      statement.append(figure);
      continue;
    }
    if (shown.length > 1)
      caption.append(" ", ...parts.about, " ", element("q", "", `${find("h3", statement).textContent}`));
    find(".next, .how", reading).before(figure);
  }
}

/** @param {HTMLElement} reading */
const statementsIn = (reading) => [
  .../** @type {NodeListOf<HTMLElement>} */ (reading.querySelectorAll("[data-alike]")),
];
