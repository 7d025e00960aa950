// The part of the preview that lists the names and tags which a statement publishes.
import { element as make } from "../../js/dom.js";
import { element, text } from "./common.js";

/** @typedef {{displayName?: string, originalFilename?: string}} Named */

/** @param {string} key of the line's label @param {string[]} values */
function line(key, values) {
  const quoted = values.flatMap((value) => [", ", make("q", "", make("bdi", "", value))]).slice(1);
  return [make("dt", "", text(key)), make("dd", "", ...(values.length > 0 ? quoted : [text("do.unsigned.none")]))];
}

/** Shows every name of some files, and their tags. @param {Named[]} files @param {string[]} tags */
export function showUnsigned(files, tags) {
  const names = new Set(
    files.flatMap(({ displayName = "", originalFilename = "" }) => [displayName, originalFilename]),
  );
  names.delete("");
  element("#unsigned").replaceChildren(...line("do.unsigned.names", [...names]), ...line("do.unsigned.tags", tags));
}
