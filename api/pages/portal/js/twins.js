// Tells a signer whether readers can tell a video from its twins, which are the similar videos about which the
// issuer has said the opposite. archive.Twins does the same on the command line.
import { inTurn } from "../../js/codes.js";
import { element as make, reason } from "../../js/dom.js";
import { nameOf } from "../../js/files.js";
import { explain } from "../../js/problems.js";
import { Recording } from "../../js/recording.js";
import { videoCodes } from "../../js/video.js";
import { ask, issuer, text } from "./common.js";
import { patiently } from "./many.js";
import { linkToOwn } from "./originals.js";
import { showingProgress } from "./recordings.js";
import { familyOf } from "./signing.js";

/** @typedef {import("./originals.js").Published & {revoked?: boolean, supersededBy?: string}} Statement */
/** @typedef {import("../../js/reader.js").Track} Track */

/** @type {Record<string, string>} */
const OPPOSITES = { ISSUED_BY: "NOT_ISSUED_BY", NOT_ISSUED_BY: "ISSUED_BY" };

/** @param {Track} [track] */
const isUnchanged = (track) =>
  track?.outcome === "shared-part" ? track.extended : ["no-difference", "cropped"].includes(track?.outcome ?? "");

/** @param {Track} [track] */
const isChanged = (track) => track && track.outcome !== "unknown" && !isUnchanged(track);

/** Returns the data of one family in order, with spaces between. @param {string} family @param {string[]} records */
function partsOf(family, records = []) {
  /** @type {{attachment: string, data: string}[]} */
  const attachments = records.map((record) => JSON.parse(JSON.parse(record).payload));
  return attachments
    .filter(({ attachment }) => familyOf(attachment) === family)
    .sort((a, b) => a.attachment.localeCompare(b.attachment))
    .map(({ data }) => data)
    .join(" ");
}

/** @param {string} type of the signer's statement @param {object} codes the members of a search */
async function searchTwins(type, codes) {
  /** @type {{similar: {grade: string, assertions: Statement[], attachments?: string[]}[]}} */
  const { similar } = await patiently(() => ask("POST", "/assertions/similar", { ...codes, issuer }));
  return similar.flatMap(({ grade, assertions, attachments }) => {
    const statement = assertions.find((a) => a.type === OPPOSITES[type] && !a.revoked && !a.supersededBy);
    if (!statement) return [];
    return [{ statement, grade, frames: partsOf("frame", attachments), sound: partsOf("sound", attachments) }];
  });
}

/** @param {Statement} statement @param {{frames?: Track, sound?: Track}} tracks */
async function noteAbout(statement, { frames, sound }) {
  const link = await linkToOwn(statement);
  if (isChanged(frames) || isChanged(sound)) {
    return make("p", "hint", text(`do.twin.differs.${statement.type}`), " ", link);
  }
  const advice = text(frames ? "do.twin.describe" : "do.twin.uncoded");
  return make("p", "caution", text(`do.twin.same.${statement.type}`), " ", link, ". ", advice);
}

/**
 * Looks a video up as a reader would, and returns a note for each twin.
 * @param {File} file @param {string} type @param {ReturnType<typeof showingProgress>} options
 */
async function compareWithTwins(file, type, options) {
  const { list, timeline, seconds, film } = await videoCodes(file, "ask", { signal: options.signal });
  const twins = await searchTwins(type, { frames: list, timeline, seconds });
  const recording = new Recording(file, { film, ...options });
  const results = await recording.compare(twins);
  if (recording.problems.frames) throw new Error(explain(recording.problems, "js.code.lookup"));
  const notes = twins.flatMap(({ statement, grade }, i) => {
    const { tracks } = results[i];
    return grade === "strong" || isUnchanged(tracks.frames) ? [noteAbout(statement, tracks)] : [];
  });
  return Promise.all(notes);
}

/**
 * Appends a note for each twin of a video, and never rejects. It reads the video again only if there may be one.
 * @param {HTMLElement} place @param {File} file @param {string} type of the signer's statement
 * @param {string[]} frames the video's published content codes
 */
export async function showTwins(place, file, type, frames) {
  if (!OPPOSITES[type] || frames.length === 0) return;
  const view = Object.assign(make("div", ""), { ariaLive: "polite" });
  place.append(view);
  /** @type {AbortSignal | undefined} */
  let skipping;
  try {
    if ((await searchTwins(type, { frames })).length === 0) return;
    const options = showingProgress(file, view, "do.twin.comparing");
    skipping = options.signal;
    view.replaceChildren(...(await inTurn(() => compareWithTwins(file, type, options))));
  } catch (error) {
    const why = skipping?.aborted ? text("js.problem.skipped") : reason(error);
    view.replaceChildren(make("p", "caution", text("do.twin.unknown", nameOf(file), why)));
  }
}
