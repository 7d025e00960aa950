// Tells a signer which copies readers will not find after a statement has been replaced. The page does not have
// the file, so it points to "Match a file".
import { element as make } from "../../js/dom.js";
import { ask, issuer, text } from "./common.js";
import { PUBLIC, publishedNames } from "./records.js";
import { neededAfter, open } from "./signing.js";

/** The item of sessionStorage with the families that a statement needs. @param {string} id */
const itemOf = (id) => `mir-needed-codes:${id}`;

/** @param {string} family */
const isSound = (family) => family === "sound";

/**
 * Reports whether the node says that somebody else had a statement's key when the statement was logged.
 * @param {{keyStolen?: boolean, keyStolenSince?: string, keyCompromisedAt?: string, createdAt: string}} statement
 */
function signedDuringTheft({ keyStolen, keyStolenSince, keyCompromisedAt, createdAt }) {
  return keyStolen || Date.parse(createdAt) >= Date.parse(keyStolenSince ?? keyCompromisedAt ?? "");
}

/**
 * Returns the families that a statement's successor will need. Call it before the statement is replaced.
 * @param {string} id @param {string} successor its type
 */
export async function neededBySuccessor(id, successor) {
  const { assertion } = await ask("GET", `/assertions/${id}`);
  const { type, artifactHash, signed, metadata } = assertion;
  const stolen = signedDuringTheft(assertion);
  if (type === successor && !stolen) return [];
  const mediaType = signed.artifactMimeType ?? metadata?.artifactMimeType ?? "";
  const published = await publishedNames({ id, type, hash: artifactHash });
  // The home still lists a stolen key's content codes, but not its sound codes.
  if (stolen && published?.includes("code")) return ["code"];
  if (stolen) return open({ mediaType, type: successor, published, consent: PUBLIC }).filter(isSound);
  return neededAfter({ mediaType, type, published }, successor);
}

/** Leaves the warning to the successor's page. @param {string} id @param {string[]} families */
export function warnOnPageOf(id, families) {
  if (families.length > 0) sessionStorage.setItem(itemOf(id), families.join(" "));
}

/** Shows the warning that was left for a statement, once. @param {string} id @param {HTMLElement} place follows it */
export function showNeeded(id, place) {
  const families = sessionStorage.getItem(itemOf(id))?.split(" ");
  if (!families) return;
  sessionStorage.removeItem(itemOf(id));
  const sentences = [...families.map((family) => text(`do.needed.${family}`)), text("do.needed.add")];
  const link = Object.assign(make("a", "", text("do.needed.match")), { href: `/portal/match?issuer=${issuer}` });
  place.before(Object.assign(make("p", "caution", sentences.join(" "), " ", link), { id: "needed", role: "alert" }));
}
