// A fake looks like the picture that it was made from. So a denial of the fake can also reach the
// people who look up a copy of the issuer's own picture, and the signer says so beforehand.
import { element as make, say } from "../../js/dom.js";
import { ask, issuer, linkTo, pageOf, text } from "./common.js";
import { patiently } from "./many.js";
import { teamDetailsOf } from "./teamdetails.js";

/** @typedef {{id: string, type: string, artifactHash: string, metadata?: Record<string, string>}} Published */

/**
 * Returns the statements by which the issuer has claimed other files that look like this one.
 * @param {string} hash @param {import("../../js/codes.js").Codes} codes
 * @returns {Promise<Published[]>}
 */
export async function ownLookalikes(hash, { code, list, video }) {
  if (!code && list.length === 0) return [];
  const further = list.length > 0 ? { [video ? "frames" : "views"]: list } : {};
  const asked = { code: code || undefined, ...further, issuer };
  /** @type {{similar: {artifactHash: string, assertions: Published[]}[]}} */
  const { similar } = await patiently(() => ask("POST", "/assertions/similar", asked));
  const others = similar.filter((match) => match.artifactHash !== hash);
  const claimed = others.flatMap((match) => match.assertions).filter(({ type }) => type === "ISSUED_BY");
  return [...new Map(claimed.map((one) => [one.id, one])).values()];
}

/**
 * Returns a link to one of the issuer's statements, which names its title, or else its file. It never rejects.
 * @param {Published} statement
 */
export async function linkToOwn({ id, artifactHash, metadata }) {
  const name = metadata?.displayName || (await teamDetailsOf(id).catch(() => undefined))?.fileName;
  return linkTo(pageOf(id), name || artifactHash);
}

/** Returns the warning about a file. @param {string} name @param {Published[]} lookalikes */
export async function warningAbout(name, lookalikes) {
  const links = (await Promise.all(lookalikes.map(linkToOwn))).map((link) => make("li", "", link));
  const heading = make("strong", "", ...say("do.original", name));
  return make("div", "caution", heading, make("ul", "", ...links), text("do.original.why"));
}
