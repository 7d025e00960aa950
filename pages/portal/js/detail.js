// The question whether pictures are already public. If they are, their detail codes are published,
// and the signer first sees what those reveal.
import { element as make, reason } from "../../js/dom.js";
import { comparePicture, detailOfPicture, nameOf } from "../../js/files.js";
import { ask, element, issuer, run, text } from "./common.js";
import { signer } from "./keyring.js";
import { patiently } from "./many.js";

/** @typedef {{code: string, keypoints?: string, figure: HTMLElement}} Detail with the figure that shows the code */
/** @typedef {{id: string, type: string}} Assertion */

/** @type {WeakMap<File, Promise<Detail>>} */
const made = new WeakMap();
/** Counts the calls of askWhetherPublic, so that a slow one does not undo a later one. */
let turns = 0;

/** @param {File} file */
async function describe(file) {
  const detail = await detailOfPicture(file).catch(() => null);
  if (!detail) return { code: "", figure: make("p", "hint", text("do.detail.none", nameOf(file))) };
  const { width, height } = detail.revealed;
  const canvas = Object.assign(make("canvas", ""), { width, height, ariaHidden: "true" });
  canvas.getContext("2d")?.putImageData(detail.revealed, 0, 0);
  const caption = make("figcaption", "", text("do.detail.reveals", nameOf(file)));
  return { code: detail.code, keypoints: detail.keypoints, figure: make("figure", "marked", canvas, caption) };
}

/** Returns a file's detail code, which is "" if it gets none, and a view of what it reveals. @param {File} file */
export function detailOf(file) {
  const detail = made.get(file) ?? describe(file);
  made.set(file, detail);
  return detail;
}

/**
 * Shows the question while there are pictures, and after a "yes" what their codes would reveal. The
 * answer ends with its pictures, because the next ones may be private.
 * @param {File[]} pictures
 */
export async function askWhetherPublic(pictures) {
  const question = element("#public", HTMLFieldSetElement);
  question.hidden = pictures.length === 0;
  question.disabled = question.hidden;
  element("#public legend").textContent = text(pictures.length > 1 ? "do.public.many" : "do.public");
  if (question.hidden) {
    for (const answer of question.querySelectorAll("input")) answer.checked = false;
  }
  const turn = ++turns;
  const isPublic = element("#public [value=yes]", HTMLInputElement).checked;
  const details = isPublic ? await Promise.all(pictures.map(detailOf)) : [];
  if (turn === turns) element("#revealed").replaceChildren(...details.map(({ figure }) => figure));
}

/** @param {import("./codes.js").Sign} sign @param {Assertion} assertion @param {Detail} detail */
async function send(sign, { id, type }, { code, keypoints }) {
  /** @param {Record<string, string>} members */
  const attach = (members) =>
    patiently(async () => ask("POST", `/assertions/${id}/content-code`, await sign({ assertionId: id, ...members })));
  await attach({ detail: code });
  if (keypoints) await attach({ assertionType: type, attachment: "keypoints", data: keypoints });
}

/**
 * Publishes a picture's detail code, and returns a sentence about the outcome, or "" if the file gets none.
 * @param {import("./codes.js").Sign} sign @param {Assertion} assertion @param {File} file
 */
export async function publishDetail(sign, assertion, file) {
  const detail = await detailOf(file);
  if (!detail.code) return "";
  try {
    await send(sign, assertion, detail);
    return text("do.detail.done");
  } catch (error) {
    return text("do.detail.failed", reason(error));
  }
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
  if (!detail.code || (published && !detail.keypoints)) return;
  const button = make("button", "", text("do.public.add"));
  const effect = make("p", "hint", text("do.public.effect"));
  const offer = make("details", "", make("summary", "", text("do.public")), effect, detail.figure, button);
  button.addEventListener("click", () =>
    run(button, async () => {
      await publishCodes();
      await send(await signer(), assertion, detail);
      place.querySelector("a")?.focus();
      offer.remove();
      return text("do.detail.added");
    }),
  );
  place.append(offer);
}
