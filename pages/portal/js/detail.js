// The question whether pictures are already public. If they are, their detail codes are published,
// and the signer first sees what those reveal.
import { element as make, reason } from "../../js/dom.js";
import { comparePicture, detailOfPicture, nameOf } from "../../js/files.js";
import { ask, element, issuer, run, text } from "./common.js";
import { signer } from "./keyring.js";
import { patiently } from "./many.js";

/** Each file's code, and the figure that shows it. @type {WeakMap<File, Promise<{code: string, figure: HTMLElement}>>} */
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
  return { code: detail.code, figure: make("figure", "marked", canvas, caption) };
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

/** @param {import("./codes.js").Sign} sign @param {string} assertionId @param {string} detail */
const send = (sign, assertionId, detail) =>
  patiently(async () => ask("POST", `/assertions/${assertionId}/content-code`, await sign({ assertionId, detail })));

/**
 * Publishes a picture's detail code, and returns a sentence about the outcome, or "" if the file gets none.
 * @param {import("./codes.js").Sign} sign @param {string} assertionId @param {File} file
 */
export async function publishDetail(sign, assertionId, file) {
  const { code } = await detailOf(file);
  if (!code) return "";
  try {
    await send(sign, assertionId, code);
    return text("do.detail.done");
  } catch (error) {
    return text("do.detail.failed", reason(error));
  }
}

/**
 * Returns the detail code that readers get for one of the issuer's pictures, or "".
 * @param {string} hash @param {string} code the picture's content code @returns {Promise<string>}
 */
async function publishedDetail(hash, code) {
  /** @type {{similar: {artifactHash: string, detail?: string}[]}} */
  const { similar } = await patiently(() => ask("POST", "/assertions/similar", { code, issuer }));
  const record = similar.find((match) => match.artifactHash === hash && match.detail)?.detail;
  return record ? JSON.parse(JSON.parse(record).payload).detail : "";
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
 * @param {{file: File, hash: string, code: string, assertionId: string}} picture with its content code
 */
export async function replaceWrongDetail(picture) {
  if (!(await hasWrongDetail(picture))) return;
  const detail = await detailOf(picture.file);
  if (detail.code) await send(await signer(), picture.assertionId, detail.code);
}

/**
 * Offers to add the detail code of a picture that is already signed, unless readers get one already.
 * @param {HTMLElement} place where the offer is appended
 * @param {{file: File, hash: string, code: string, assertionId: string}} picture with its content code
 * @param {() => Promise<void>} publishCodes publishes any missing content codes, without which nobody finds it
 */
export async function offerDetail(place, { file, hash, code, assertionId }, publishCodes) {
  if (await publishedDetail(hash, code)) return;
  const detail = await detailOf(file);
  if (!detail.code) return;
  const button = make("button", "", text("do.public.add"));
  const effect = make("p", "hint", text("do.public.effect"));
  const offer = make("details", "", make("summary", "", text("do.public")), effect, detail.figure, button);
  button.addEventListener("click", () =>
    run(button, async () => {
      await publishCodes();
      await send(await signer(), assertionId, detail.code);
      place.querySelector("a")?.focus();
      offer.remove();
      return text("do.detail.added");
    }),
  );
  place.append(offer);
}
