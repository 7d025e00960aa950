// Asks the node which codes a statement has, and publishes those that signing.js finds missing.
import { ask } from "./common.js";
import { patiently } from "./many.js";
import { isDetailed, missing } from "./signing.js";

/** @typedef {(members: object) => Promise<object>} Sign */
/** @typedef {{name: string, value: string | string[], video?: boolean}} Unsigned a code before it is signed */
/**
 * One of the issuer's statements about a file.
 * @typedef {object} Statement
 * @property {string} id
 * @property {string} type
 * @property {string} hash the file's
 * @property {string} mediaType the file's, as mediaTypeOf returns it
 * @property {string[]} published the names of its records
 */

/** The consent of a signer who wants copies to be found. */
export const COPIES = { copies: true };
/** The consent of a signer who says that a file is already public. */
export const PUBLIC = { detail: true, recordings: true };

/**
 * Returns a media type that goes by what this browser has read in a file, and not by the file's name.
 * @param {{soundType: string, isVideo: boolean, isPicture: boolean}} kind
 */
export function mediaTypeOf({ soundType, isVideo, isPicture }) {
  if (soundType) return soundType;
  if (isVideo) return "video/*";
  return isPicture ? "image/*" : "application/octet-stream";
}

/** @typedef {{id: string, domain?: string, similar?: string, grade?: string, newcomer?: boolean}} Related */
/**
 * What stands between the issuer and a statement about a file, as client.FileStatus describes it in Go.
 * @typedef {object} FileStatus
 * @property {string} [assertion]
 * @property {string[]} [published]
 * @property {boolean} [noContentCode]
 * @property {string} [revoked]
 * @property {Related} [opposite]
 * @property {Related[]} [denied]
 * @property {Related[]} [claims]
 */

/**
 * Asks the node about a file. With codes, it considers similar files too.
 * @param {string} hash @param {string} type the statement's @param {object} [codes] @returns {Promise<FileStatus>}
 */
export async function statusOf(hash, type, codes) {
  const { files } = await patiently(() => ask("POST", "/assertions/check", { type, files: [{ hash, codes }] }));
  return files[0];
}

/**
 * Reports whether the team has chosen to publish no codes for a file, and has not published any since.
 * @param {{hash: string, type: string}} statement
 */
export async function withholdsCodes({ hash, type }) {
  const { noContentCode = false, published = [] } = await statusOf(hash, type);
  return noContentCode && published.length === 0;
}

/**
 * Returns the names of the records that readers get for a statement in force. The node does not list them for a
 * statement from before a move, or for the second of one type, and the result is then undefined.
 * @param {{id: string, type: string, hash: string}} statement @returns {Promise<string[] | undefined>}
 */
export async function publishedNames({ id, type, hash }) {
  const { assertion, published } = await statusOf(hash, type);
  return assertion === id ? published : undefined;
}

/** Returns the members that are signed for a record. @param {Statement} statement @param {Unsigned} record */
function membersOf({ id, type, hash }, { name, value, video }) {
  const content = { artifactHash: hash, algorithm: "io.iscc.v0" };
  switch (name) {
    case "code":
      return { ...content, value };
    case "further":
      return { ...content, [video ? "frames" : "crops"]: value };
    case "detail":
      return { assertionId: id, detail: value };
    default:
      return { assertionId: id, assertionType: type, attachment: name, data: value };
  }
}

/**
 * Reports whether any statement lacks one of a file's records.
 * @param {Statement[]} statements @param {import("./signing.js").Consent} consent @param {Unsigned[]} records
 */
export const lackAny = (statements, consent, records) =>
  statements.some((statement) => missing({ ...statement, consent }, records).length > 0);

/**
 * Publishes the records that some statements about one file lack, and notes them as published.
 * @param {Sign} sign @param {Statement[]} statements
 * @param {import("./signing.js").Consent} consent @param {Unsigned[]} records
 */
export async function complete(sign, statements, consent, records) {
  for (const statement of statements) {
    const path = `/assertions/${statement.id}/content-code`;
    for (const record of missing({ ...statement, consent }, records)) {
      await patiently(async () => ask("POST", path, await sign(membersOf(statement, record))));
      for (const served of isDetailed(record.name) ? [statement] : statements) served.published.push(record.name);
    }
  }
}
