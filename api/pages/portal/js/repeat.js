// Tells somebody who signs a file again which codes its statement lacks. If the answer to the first attempt was
// lost, the node has the statement, but the page never sent the codes.
import { element as make } from "../../js/dom.js";
import { issuer, linkTo, text } from "./common.js";
import { publishedNames } from "./records.js";
import { familyOf, isDetailed, missing } from "./signing.js";

/**
 * Returns a warning that names the missing codes and says how to add them, or undefined if none is missing.
 * @param {Omit<import("./records.js").Statement, "published">} statement the one that is already published
 * @param {import("./signing.js").Consent} consent what this attempt has asked for
 * @param {import("./records.js").Unsigned[]} records the file's
 */
export async function warningOfMissingCodes(statement, consent, records) {
  const published = await publishedNames(statement);
  if (!published) return undefined;
  const absent = missing({ ...statement, published, consent }, records);
  if (absent.length === 0) return undefined;
  const families = new Set(absent.map(({ name }) => (isDetailed(name) ? familyOf(name) : "code")));
  const nouns = [...families].map((family) => text(`do.family.${family}`));
  const listed = new Intl.ListFormat(document.documentElement.lang).format(nouns);
  const link = linkTo(`/portal/match?issuer=${issuer}`, text("do.twice.add"));
  return Object.assign(make("p", "caution", text("do.twice.missing", listed), " ", link), { role: "alert" });
}
