// The part of the preview that lists the titles and tags which a statement publishes.
import { element as make } from "../../js/dom.js";
import { element, text } from "./common.js";

/** Returns a line, or nothing if it has no values. @param {string} key of the line's label @param {string[]} values */
function line(key, values) {
  if (values.length === 0) return [];
  const quoted = values.flatMap((value) => [", ", make("q", "", make("bdi", "", value))]).slice(1);
  return [make("dt", "", text(key)), make("dd", "", ...quoted)];
}

/**
 * Shows the titles of some files, and their tags.
 * @param {string[]} titles with "" for a file that has none @param {string[]} tags
 */
export function showUnsigned(titles, tags) {
  const distinct = [...new Set(titles)].filter(Boolean);
  element("#unsigned").replaceChildren(...line("do.unsigned.titles", distinct), ...line("do.unsigned.tags", tags));
}
