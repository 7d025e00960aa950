// Checks the codes by which a similar file has matched. Here the node has weighed the evidence, so its word for
// the match is also compared with what the reader has found.
import { gradeMatch, parse, similar } from "../mir/grade.js";
import { demand, lower, readSigned } from "./records.js";

/** @typedef {import("../verify.js").Seen} Seen */

/** The least share of a picture that counts as all of it, as in the Go package position. */
const WHOLE_SHARE = 0.88;

/**
 * Returns the matches that a comparison allows.
 * @param {import("../detail.js").Result} result @param {Seen["copy"]} copy @returns {string[]}
 */
function matchesAfter({ outcome, caveat, frame }, { extent }) {
  const share = frame ? Number((frame.width * frame.height).toFixed(3)) : 1;
  /** @type {Record<string, string[]>} */
  const allowed = {
    "no-difference": share >= WHOLE_SHARE && !extent ? ["copy", "part"] : ["part"],
    different: ["differs", "overlap"],
    cropped: ["crop"],
    "shared-part": ["overlap"],
    layout: ["layout"],
  };
  return allowed[caveat ?? outcome] ?? [];
}

/**
 * Returns the matches that the comparison of a recording allows.
 * @param {import("../recording.js").Result} result
 * @param {boolean} isVideo whether the reader has one @param {boolean} isAlike whether its scene matches strongly
 */
function matchesOfTracks({ tracks: { frames, sound }, area }, isVideo, isAlike) {
  const outcome = (isVideo ? frames : sound)?.outcome ?? "unknown";
  const weak = sound?.share ? ["overlap", "related"] : [];
  const isContained = sound?.outcome === "shared-part" && sound.extended;
  const hasOtherSound = ["different", "shared-part", "unrelated"].includes(sound?.outcome ?? "") && !isContained;
  const agrees = outcome === "no-difference" || outcome === "cropped";
  if (outcome === "different" || (hasOtherSound && (agrees || isAlike))) return ["differs", "overlap"];
  if (!agrees) return weak;
  if (outcome === "cropped" || sound?.outcome === "cropped") return ["crop", ...weak];
  const fillsPicture = !isVideo || Number(area.toFixed(3)) >= WHOLE_SHARE;
  const hasMore = frames?.extended || sound?.extended || sound?.outcome === "unknown";
  return fillsPicture && !hasMore ? ["copy", "part", ...weak] : ["part", ...weak];
}

/**
 * Tells whether a comparison with signed codes allows a match.
 * @param {string} match @param {any[]} payloads @param {Seen} seen
 */
function comparisonSupports(match, payloads, { copy, comparisons }) {
  if (match === "copy" && copy.extras?.includes("hidden")) return false;
  const isSigned = (/** @type {string} */ data) =>
    payloads.some((payload) => (payload.detail ?? payload.data) === data);
  return comparisons.some(({ detail, keypoints, frames, sound, result }) => {
    const parts = [detail, keypoints, frames, sound].join(" ").split(" ").filter(Boolean);
    if (parts.length === 0 || !parts.every(isSigned)) return false;
    if (!("tracks" in result)) return matchesAfter(result, copy).includes(match);
    return matchesOfTracks(result, Boolean(copy.body), codesSupport("alike", payloads, copy)).includes(match);
  });
}

/**
 * Tells whether signed content codes match the reader's file as well as the node says.
 * @param {string} match @param {any[]} payloads @param {Seen["copy"]} copy
 */
function codesSupport(match, payloads, copy) {
  if (match !== "alike" && match !== "related") return false;
  /** @type {import("../mir/grade.js").AskedCodes[]} */
  const searches = [copy.body ?? {}, ...(copy.reframed ?? [])];
  /** @type {string[][]} */
  const lists = payloads.map(({ value, crops, frames }) => crops ?? frames ?? (value ? [value] : []));
  if (match === "alike") {
    return searches.some((asked) => lists.some((signed) => gradeMatch(asked, signed).grade === "strong"));
  }
  const own = searches.flatMap(({ code, views = [], frames = [] }) => [code ?? [], views, frames].flat()).map(parse);
  const published = lists.flat().map(parse);
  return own.some((code) => published.some((other) => similar(code, other)));
}

/**
 * Checks that a match's records, whatever their names, are about the statement's file, and notes their signatures.
 * @param {import("../reader.js").Said} said @param {Seen} seen
 * @param {import("./records.js").Records} records @param {import("../verify.js").Findings} findings
 */
export async function compareCodes(said, seen, records, findings) {
  demand((said.match === "exact") === (said.file === seen.hash), "its file is not what was signed");
  if (said.match === "exact") return;
  const signed = (seen.codeRecords[said.assertion.id] ?? []).map(readSigned);
  if (signed.length === 0) findings.gap ??= "no-record";
  for (const record of signed) {
    let { payload } = record;
    if (payload.assertionId) {
      const named = await records.of(lower(payload.assertionId)); // which may be a predecessor
      if (!named) {
        findings.gap ??= "no-record";
        return;
      }
      findings.issuers.push(...named.issuers);
      payload = named.assertion.payload;
    }
    demand(lower(payload.artifactHash) === said.file, "one of its codes is about another file");
    findings.signatures.push(record);
  }
  const payloads = signed.map((record) => record.payload);
  const isSupported = codesSupport(said.match, payloads, seen.copy) || comparisonSupports(said.match, payloads, seen);
  if (!isSupported) findings.gap ??= "match";
}
