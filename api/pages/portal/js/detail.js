// The question whether pictures and recordings are already public. If they are, their detail codes are
// published, and the signer first sees what those reveal.
import { kindOf } from "../../js/codes.js";
import { element as make, reason } from "../../js/dom.js";
import { detailOfPicture, nameOf } from "../../js/files.js";
import { canvasOf } from "./canvas.js";
import { element, text } from "./common.js";
import { complete, PUBLIC } from "./records.js";

/**
 * @typedef {object} Detail
 * @property {import("./records.js").Unsigned[]} records
 * @property {("frames" | "sound")[]} [tracks] those of a recording that have codes
 * @property {string} [problems] why a track of a recording has no codes, and how to add them
 * @property {string} done what the signer is told once they are published
 */

/** @type {WeakMap<File, {view: HTMLElement, detail: Promise<Detail>}>} */
const made = new WeakMap();

/** @param {File} file @param {HTMLElement} view @returns {Promise<Detail>} */
async function describe(file, view) {
  const { isVideo, soundType } = await kindOf(file);
  if (isVideo || soundType) {
    const coded = await (await import("./recordings.js")).describeRecording(file, isVideo, view);
    if (!view.isConnected) made.delete(file); // the work was abandoned, so another "yes" begins it again
    return coded;
  }
  const detail = await detailOfPicture(file).catch(() => null);
  if (!detail) {
    view.append(make("p", "hint", text("do.detail.none", nameOf(file))));
    return { records: [], done: "" };
  }
  const caption = make("figcaption", "", text("do.detail.reveals", nameOf(file)));
  view.append(make("figure", "marked", canvasOf(detail.revealed), caption));
  const records = [{ name: "detail", value: detail.code }];
  if (detail.keypoints) records.push({ name: "keypoints", value: detail.keypoints });
  return { records, done: text("do.detail.done") };
}

/** Begins to make a file's codes, once. The view will show what they reveal. @param {File} file */
function described(file) {
  const view = make("div", "");
  const known = made.get(file) ?? { view, detail: describe(file, view) };
  made.set(file, known);
  return known;
}

/** @param {File} file */
export const detailOf = (file) => described(file).detail;

/** Returns the element that shows the progress of a file's codes, and then what they reveal. @param {File} file */
export const viewOf = (file) => described(file).view;

/**
 * Shows the question while there are files, and after a "yes" what their codes would reveal. The answer ends
 * with its files, because the next ones may be private. An answer about pictures does not cover recordings.
 * @param {File[]} files @param {boolean} hasRecording
 */
export function askWhetherPublic(files, hasRecording) {
  const question = element("#public", HTMLFieldSetElement);
  const key = hasRecording ? "do.public.recording" : "do.public";
  question.hidden = files.length === 0;
  question.disabled = question.hidden;
  if (question.hidden || (hasRecording && question.dataset.key !== key)) {
    for (const answer of question.querySelectorAll("input")) answer.checked = false;
  }
  question.dataset.key = key;
  element("#public legend").textContent = text(files.length > 1 ? `${key}.many` : key);
  element("#public [value=yes] + span small").textContent = text(`${key}.effect`);
  element("#public [value=no] + span small").textContent = text(`${key}.no.effect`);
  const isPublic = element("#public [value=yes]", HTMLInputElement).checked;
  element("#revealed").replaceChildren(...(isPublic ? files.map(viewOf) : []));
}

/**
 * Publishes a file's detail codes, and describes the outcome. The message is "" if the file gets none.
 * @param {import("./records.js").Sign} sign @param {import("./records.js").Statement} statement @param {File} file
 */
export async function publishDetail(sign, statement, file) {
  try {
    const { records, done, problems } = await detailOf(file);
    await complete(sign, [statement], PUBLIC, records);
    return { message: done, failed: false, problems };
  } catch (error) {
    return { message: text("do.detail.failed", reason(error)), failed: true };
  }
}

/**
 * Compares a video with the issuer's similar ones, if its frames have just been published.
 * @param {HTMLElement} place where the result is appended @param {File} file @param {{type: string}} statement
 * @param {string[]} frames its content codes
 */
export async function reportTwins(place, file, { type }, frames) {
  if (!(await detailOf(file)).tracks?.includes("frames")) return;
  const { showTwins } = await import("./twins.js");
  await showTwins(place, file, type, frames);
}
