// The frames and the sound code of a recording that is already public, and what they reveal.
import { fromBase64url } from "../../js/base64url.js";
import { inTurn } from "../../js/codes.js";
import { element as make } from "../../js/dom.js";
import { nameOf, progressOf } from "../../js/files.js";
import { MAX_FRAMES, parseAll } from "../../js/footage.js";
import { explain } from "../../js/problems.js";
import { Recording } from "../../js/recording.js";
import { parse } from "../../js/sound.js";
import { tracksOf } from "../../js/tracks.js";
import { ask, issuer, text } from "./common.js";
import { addOffer, canvasOf, isSearchedBySound } from "./detail.js";
import { patiently } from "./many.js";

/** @typedef {Awaited<ReturnType<Recording["codes"]>>} Codes */
/** @typedef {import("./detail.js").Attachment} Attachment */

/** @param {string} family @param {string[]} parts */
const series = (family, parts) => parts.map((data, i) => ({ attachment: `${family}.${i}`, data }));

/** Shows what a recording's codes reveal. @param {string} name @param {Codes} codes @param {string} problems */
function figureOf(name, { frames, sound, revealed }, problems) {
  const sentences = [
    frames.length > 0 ? text("do.recording.reveals.frames", name) : "",
    sound.length > 0 ? text("do.recording.reveals.sound", name) : "",
    frames.length + sound.length === 0 ? text("do.recording.none", name) : "",
    problems,
  ];
  const stills = make("div", "stills", ...revealed.map(canvasOf));
  return make("figure", "marked", stills, make("figcaption", "", sentences.filter(Boolean).join(" ")));
}

/**
 * Returns the options with which a recording shows its progress in a view, where the signer may also skip it.
 * @param {File} file @param {HTMLElement} view @param {string} key of the sentence that says what is happening
 */
export function showingProgress(file, view, key) {
  const skipping = new AbortController();
  const progress = Object.assign(progressOf(file), { max: 2 });
  const skip = Object.assign(make("button", "", text("js.recording.skip")), { type: "button" });
  skip.addEventListener("click", () => skipping.abort());
  view.replaceChildren(make("p", "hint", text(key, nameOf(file))), progress, skip);
  /** @param {string} step */
  const onProgress = (step, share = 0) => {
    if (!view.isConnected) skipping.abort(); // the signer has removed the file, or changed the answer
    progress.value = share + Number(step === "frames");
  };
  return { signal: skipping.signal, onProgress };
}

/**
 * Makes a recording's attachments, which can take minutes.
 * @param {File} file @param {boolean} isVideo @param {HTMLElement} view shows the progress, and then the result
 * @returns {Promise<import("./detail.js").Detail>}
 */
export async function describeRecording(file, isVideo, view) {
  const options = showingProgress(file, view, "do.recording.reading");
  return inTurn(async () => {
    const recording = new Recording(file, options);
    const codes = await recording.codes(isVideo);
    const problems = explain(recording.problems, "do.recording.later");
    view.replaceChildren(figureOf(nameOf(file), codes, problems));
    const tracks = /** @type {const} */ (["frames", "sound"]).filter((track) => codes[track].length > 0);
    const done =
      tracks.length > 0 ? text(`do.recording.done.${tracks.join(".")}`) : text("do.recording.none", nameOf(file));
    const attachments = [...series("frame", codes.frames), ...series("sound", codes.sound)];
    return { code: "", attachments, tracks, done: `${done} ${problems}`.trim() };
  });
}

/** Returns the attachments in some records, in the order of their names. @param {string[]} records */
export function attachmentsIn(records = []) {
  /** @type {Attachment[]} */
  const published = records.map((record) => JSON.parse(JSON.parse(record).payload));
  return published.sort((a, b) => a.attachment.localeCompare(b.attachment));
}

/** Returns the data of one family, in base64url. @param {Attachment[]} attachments @param {string} family */
export const familyOf = (attachments, family) =>
  attachments.filter(({ attachment }) => attachment.startsWith(`${family}.`)).map(({ data }) => data);

/**
 * Returns the attachments that readers get for one of the issuer's videos.
 * @param {string} hash @param {string[]} frames its content codes
 */
async function publishedFor(hash, frames) {
  /** @type {{similar: {artifactHash: string, attachments?: string[]}[]}} */
  const { similar } = await patiently(() => ask("POST", "/assertions/similar", { frames, issuer }));
  return attachmentsIn(similar.find((match) => match.artifactHash === hash)?.attachments);
}

/** Returns the families that need no further attachments. @param {File} file @param {Attachment[]} published */
async function completeFamilies(file, published) {
  const partsOf = (/** @type {string} */ family) => familyOf(published, family).map(fromBase64url);
  const complete = new Set();
  if (parseAll(partsOf("frame")).length === MAX_FRAMES) complete.add("frame");
  if (parse(partsOf("sound")) || (await tracksOf(file))?.sound === 0) complete.add("sound");
  return complete;
}

/**
 * Offers to add the codes of a signed recording, if readers could use them. Only a search would tell whether a
 * sound file has its code already, and the signer has not yet agreed to send one.
 * @param {HTMLElement} place where the offer is appended
 * @param {{file: File, hash: string, codes: import("./codes.js").Codes}} recording
 * @param {(import("./detail.js").Assertion & {signed: {artifactMimeType?: string}})[]} assertions those in force
 * @param {() => Promise<void>} publishCodes publishes any missing content codes
 */
export async function offerRecording(place, { file, hash, codes }, assertions, publishCodes) {
  const hasFrames = codes.list.length > 0;
  const assertion = assertions.find(({ type }) => isSearchedBySound(type)) ?? (hasFrames && assertions[0]);
  if (!assertion) return;
  if (codes.sound && !assertion.signed.artifactMimeType) return; // readers would take it for a video
  const published = hasFrames ? await publishedFor(hash, codes.list) : [];
  const complete = await completeFamilies(file, published);
  if (complete.has("frame") && complete.has("sound")) return;
  // A replaced attachment still counts towards the limit of 16.
  const isNeeded = (/** @type {Attachment} */ { attachment, data }) =>
    !complete.has(attachment.split(".")[0]) && published.every((other) => other.data !== data);
  addOffer(place, "do.public.recording", { file, assertion, frames: codes.list, isNeeded }, publishCodes);
}
