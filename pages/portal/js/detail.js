// The question whether pictures and recordings are already public. If they are, their detail codes are
// published, and the signer first sees what those reveal.
import { kindOf } from "../../js/codes.js";
import { element as make, reason } from "../../js/dom.js";
import { comparePicture, detailOfPicture, nameOf } from "../../js/files.js";
import { ask, element, issuer, run, text } from "./common.js";
import { signer } from "./keyring.js";
import { patiently } from "./many.js";

/**
 * @typedef {object} Detail
 * @property {string} code a picture's detail code, or ""
 * @property {Attachment[]} attachments
 * @property {("frames" | "sound")[]} [tracks] those of a recording that have codes
 * @property {string} done what the signer is told once they are published
 */
/** @typedef {{attachment: string, data: string}} Attachment its name, and its data in base64url */
/** @typedef {{id: string, type: string}} Assertion */

/** @type {WeakMap<File, {view: HTMLElement, detail: Promise<Detail>}>} */
const made = new WeakMap();

/** Reports whether nodes search the sound of a statement, as attachment.SearchedTypes says. @param {unknown} type */
export const isSearchedBySound = (type) => ["NOT_ISSUED_BY", "DISPUTE", "METHOD", "INTENT"].includes(String(type));

/** @param {ImageData} picture */
export function canvasOf(picture) {
  const canvas = Object.assign(make("canvas", ""), {
    width: picture.width,
    height: picture.height,
    ariaHidden: "true",
  });
  canvas.getContext("2d")?.putImageData(picture, 0, 0);
  return canvas;
}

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
    return { code: "", attachments: [], done: "" };
  }
  const caption = make("figcaption", "", text("do.detail.reveals", nameOf(file)));
  view.append(make("figure", "marked", canvasOf(detail.revealed), caption));
  const attachments = detail.keypoints ? [{ attachment: "keypoints", data: detail.keypoints }] : [];
  return { code: detail.code, attachments, done: text("do.detail.done") };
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

/** @param {import("./codes.js").Sign} sign @param {Assertion} assertion @param {Detail} detail */
async function send(sign, { id, type }, { code, attachments }) {
  /** @param {Record<string, string>} members */
  const attach = (members) =>
    patiently(async () => ask("POST", `/assertions/${id}/content-code`, await sign({ assertionId: id, ...members })));
  if (code) await attach({ detail: code });
  for (const attachment of attachments) await attach({ assertionType: type, ...attachment });
}

/**
 * Publishes a file's detail codes, and describes the outcome. The message is "" if the file gets none.
 * @param {import("./codes.js").Sign} sign @param {Assertion} assertion @param {File} file
 */
export async function publishDetail(sign, assertion, file) {
  try {
    const detail = await detailOf(file);
    await send(sign, assertion, detail);
    return { message: detail.done, failed: false };
  } catch (error) {
    return { message: text("do.detail.failed", reason(error)), failed: true };
  }
}

/**
 * Compares a video with the issuer's similar ones, if its frames have just been published.
 * @param {HTMLElement} place where the result is appended @param {File} file @param {Assertion} assertion
 * @param {string[]} frames its content codes
 */
export async function reportTwins(place, file, { type }, frames) {
  if (!(await detailOf(file)).tracks?.includes("frames")) return;
  const { showTwins } = await import("./twins.js");
  await showTwins(place, file, type, frames);
}

/**
 * Returns the detail code that readers get for one of the issuer's pictures, and whether they get
 * keypoints too. It returns null if they get no detail code.
 * @param {string} hash @param {string} code the picture's content code
 */
async function publishedDetail(hash, code) {
  /** @type {{similar: {artifactHash: string, detail?: string, keypoints?: string}[]}} */
  const { similar } = await patiently(() => ask("POST", "/assertions/similar", { code, issuer }));
  const own = similar.find((match) => match.artifactHash === hash && match.detail);
  if (!own?.detail) return null;
  return { detail: `${JSON.parse(JSON.parse(own.detail).payload).detail}`, hasKeypoints: Boolean(own.keypoints) };
}

/**
 * Reports whether a picture differs from its own published detail code.
 * @param {{file: File, hash: string, code: string}} picture with its content code
 */
export async function hasWrongDetail({ file, hash, code }) {
  const published = await publishedDetail(hash, code);
  const [result] = (published && (await comparePicture(file, [published]))) || [];
  return result?.outcome === "different" || result?.outcome === "layout";
}

/**
 * Replaces a wrong detail code. It never adds one to a picture for which the signer has published none.
 * @param {{file: File, hash: string, code: string, assertion: Assertion}} picture with its content code
 */
export async function replaceWrongDetail(picture) {
  if (!(await hasWrongDetail(picture))) return;
  const detail = await detailOf(picture.file);
  if (detail.code) await send(await signer(), picture.assertion, detail);
}

/**
 * Offers to add the detail code and the keypoints of a signed picture, unless readers get both already.
 * @param {HTMLElement} place where the offer is appended
 * @param {{file: File, hash: string, code: string, assertion: Assertion}} picture with its content code
 * @param {() => Promise<void>} publishCodes publishes any missing content codes, without which nobody finds it
 */
export async function offerDetail(place, { file, hash, code, assertion }, publishCodes) {
  const published = await publishedDetail(hash, code);
  if (published?.hasKeypoints) return;
  const detail = await detailOf(file);
  if (!detail.code || (published && detail.attachments.length === 0)) return;
  addOffer(place, "do.public", { file, assertion }, publishCodes);
}

/**
 * Appends a folded question whether a signed file is public. Its codes are made when it is unfolded.
 * @param {HTMLElement} place @param {string} key of the question
 * @param {{file: File, assertion: Assertion, frames?: string[], isNeeded?: (attachment: Attachment) => boolean}} signed
 *   with the content codes of a video's frames
 * @param {() => Promise<void>} publishCodes publishes any missing content codes
 */
export function addOffer(place, key, { file, assertion, frames = [], isNeeded = () => true }, publishCodes) {
  const button = make("button", "", text(`${key}.add`));
  const summary = make("summary", "", text(key));
  const offer = make("details", "", summary, make("p", "hint", text(`${key}.effect`)), button);
  summary.addEventListener("click", () => button.before(viewOf(file)));
  button.addEventListener("click", () =>
    run(button, async () => {
      const detail = await detailOf(file);
      await publishCodes();
      await send(await signer(), assertion, { ...detail, attachments: detail.attachments.filter(isNeeded) });
      place.querySelector("a")?.focus();
      offer.remove();
      reportTwins(place, file, assertion, frames);
      return detail.code ? text("do.detail.added") : detail.done;
    }),
  );
  place.append(offer);
}
