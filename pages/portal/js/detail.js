// The signer's choice to publish detail codes, with a view of what they reveal.
import { element as make, reason } from "../../js/dom.js";
import { detailOfPicture, nameOf } from "../../js/files.js";
import { ask, element, text } from "./common.js";
import { patiently } from "./many.js";

/** Each file's code, and the figure that shows it. @type {WeakMap<File, Promise<{code: string, figure: HTMLElement}>>} */
const made = new WeakMap();
/** Counts the calls of showRevealed, so that a slow one does not undo a later one. */
let turns = 0;

/** @param {File} file */
async function describe(file) {
  const detail = await detailOfPicture(file).catch(() => null);
  if (!detail) return { code: "", figure: make("p", "hint", text("do.detail.none", nameOf(file))) };
  const { width, height } = detail.revealed;
  const canvas = Object.assign(make("canvas", ""), { width, height, ariaHidden: "true" });
  canvas.getContext("2d")?.putImageData(detail.revealed, 0, 0);
  const caption = make("figcaption", "", text("do.detail.reveals", nameOf(file)));
  return { code: detail.code, figure: make("figure", "marked", canvas, caption) };
}

/** @param {File} file */
function detailOf(file) {
  const detail = made.get(file) ?? describe(file);
  made.set(file, detail);
  return detail;
}

/**
 * Shows what the codes of the chosen files would reveal, if the signer has asked for them. The choice
 * ends with its files, because the next ones may be private.
 * @param {File[]} files
 */
export async function showRevealed(files) {
  const choice = element("[name=detail]", HTMLInputElement);
  choice.disabled = !element("[name=codes]", HTMLInputElement).checked; // nobody would find the picture
  if (choice.disabled || files.length === 0) choice.checked = false;
  const turn = ++turns;
  const details = choice.checked ? await Promise.all(files.map(detailOf)) : [];
  if (turn === turns) element("#revealed").replaceChildren(...details.map(({ figure }) => figure));
}

/**
 * Publishes a picture's detail code, and returns a sentence about the outcome, or "" if the file gets none.
 * @param {import("./codes.js").Sign} sign @param {string} assertionId @param {File} file
 */
export async function publishDetail(sign, assertionId, file) {
  const { code } = await detailOf(file);
  if (!code) return "";
  try {
    const path = `/assertions/${assertionId}/content-code`;
    await patiently(async () => ask("POST", path, await sign({ assertionId, detail: code })));
    return text("do.detail.done");
  } catch (error) {
    return text("do.detail.failed", reason(error));
  }
}
