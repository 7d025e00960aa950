// The part of the preview that lists the titles and tags which a statement publishes.
import { element as make } from "../../js/dom.js";
import { element, text } from "./common.js";

/** How many characters of a title and a name are compared, as in the Go package internal/format/filename. */
const COMPARED = 100;

/**
 * Reports whether a title only repeats a file's name. The node does not publish such a title.
 * @param {string} title @param {string} [name]
 */
export function repeatsName(title, name) {
  const beginning = (/** @type {string} */ words) => [...words].slice(0, COMPARED).join("");
  return Boolean(name) && beginning(title) === beginning(name ?? "");
}

/**
 * Returns the title and the tags that a statement's successor keeps.
 * @param {import("./supersede.js").Metadata} [metadata] the statement's
 */
export function keptOf(metadata) {
  const { displayName = "", originalFilename, tags = [] } = metadata ?? {};
  return { title: repeatsName(displayName, originalFilename) ? "" : displayName, tags };
}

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
