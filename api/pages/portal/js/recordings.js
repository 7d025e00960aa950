// The frames and the sound code of a recording that is already public, and what they reveal.
import { inTurn } from "../../js/codes.js";
import { element as make } from "../../js/dom.js";
import { nameOf, progressOf } from "../../js/files.js";
import { explain } from "../../js/problems.js";
import { Recording } from "../../js/recording.js";
import { canvasOf } from "./canvas.js";
import { text } from "./common.js";

/** @typedef {Awaited<ReturnType<Recording["codes"]>>} Codes */

/** @param {string} family @param {string[]} parts */
const series = (family, parts) => parts.map((value, i) => ({ name: `${family}.${i}`, value }));

/** Says why some codes could not be made, and how to add them, or returns "". @param {Recording} recording */
function problemsOf({ problems }) {
  const hasOnlySeveralTracks = problems.sound?.name === "TracksError" && !problems.frames;
  if (hasOnlySeveralTracks) return `${text("do.recording.tracks")} ${text("do.recording.later")}`;
  return explain(problems, "do.recording.later");
}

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
    const problems = problemsOf(recording);
    view.replaceChildren(figureOf(nameOf(file), codes, problems));
    const tracks = /** @type {const} */ (["frames", "sound"]).filter((track) => codes[track].length > 0);
    const done =
      tracks.length > 0 ? text(`do.recording.done.${tracks.join(".")}`) : text("do.recording.none", nameOf(file));
    const records = [...series("frame", codes.frames), ...series("sound", codes.sound)];
    return { records, tracks, problems, done: `${done} ${problems}`.trim() };
  });
}
