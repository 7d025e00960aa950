// Tells readers and signers why a recording's frames or sound could not be read.
import { say } from "./dom.js";

/** @type {Record<string, string>} by the name of an error */
const REASONS = { AbortError: "skipped", LimitError: "limit", TracksError: "tracks" };

/**
 * Returns some sentences, or "" if there is no problem.
 * @param {import("./recording.js").Recording["problems"]} problems @param {string} advice the key of the last one
 */
export function explain(problems, advice) {
  const keys = Object.entries(problems).map(([track, { name }]) => `js.problem.${REASONS[name] ?? track}`);
  return keys.length === 0 ? "" : [...new Set(keys), advice].flatMap((key) => say(key)).join(" ");
}
