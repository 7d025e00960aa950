// Decides which codes a signer publishes for a file. The Go package internal/signing does the same, and explains
// the rules. Both follow its testdata/vectors.json.

/**
 * What a signer has agreed to publish.
 * @typedef {object} Consent
 * @property {boolean} [copies] content codes, by which copies are found
 * @property {boolean} [detail] the detail code and the keypoints of a picture
 * @property {boolean} [recordings] the frames of a video, and sound
 */
/**
 * One statement about a file.
 * @typedef {object} Plan
 * @property {string} mediaType as in image/jpeg
 * @property {string} type the statement's
 * @property {Consent} consent
 * @property {string[]} [published] the names of the records that readers get, such as "code" and "sound.0"
 */

/** Returns a record's name without its number. @param {string} name */
export const familyOf = (name) => name.split(".")[0];

/**
 * Reports whether a record or a family reveals something about faces and words. Such a record belongs to one
 * statement, whereas the content codes serve all of the issuer's statements about the file.
 * @param {string} name
 */
export const isDetailed = (name) => name !== "code" && name !== "further";

/** Reports whether nodes search the keypoints and the sound of a type of statement. @param {string} type */
const isSearched = (type) => ["NOT_ISSUED_BY", "DISPUTE", "METHOD", "INTENT"].includes(type);

/** @param {string} mediaType */
const isSound = (mediaType) =>
  (mediaType.startsWith("audio/") && mediaType !== "audio/midi") || mediaType === "application/ogg";

/**
 * Returns the families that a statement should have, in the order in which they are published.
 * @param {Plan} plan @returns {string[]}
 */
export function wanted({ mediaType, type, consent }) {
  if (isSound(mediaType)) return consent.recordings && isSearched(type) ? ["sound"] : [];
  const contentCodes = consent.copies ? ["code", "further"] : [];
  if (mediaType.startsWith("video/") || mediaType === "application/mxf") {
    return consent.recordings ? [...contentCodes, "frame", "sound"] : contentCodes;
  }
  if (mediaType.startsWith("image/") || mediaType === "application/pdf") {
    return consent.detail ? [...contentCodes, "detail", "keypoints"] : contentCodes;
  }
  return [];
}

/** Returns the wanted families of which no record is published. It needs no file. @param {Plan} plan */
export const open = (plan) => wanted(plan).filter((family) => !plan.published?.map(familyOf).includes(family));

/**
 * Returns those of a file's records that have to be published. If a series lacks one part, that is all of its
 * parts, because parts that different programs have made do not fit together.
 * @template {{name: string}} T @param {Plan} plan @param {T[]} made
 */
export function missing(plan, made) {
  return wanted(plan).flatMap((family) => {
    const records = made.filter(({ name }) => familyOf(name) === family);
    return records.every(({ name }) => plan.published?.includes(name)) ? [] : records;
  });
}

/**
 * Returns the families that a statement's successor does not inherit, so that readers do not find some copies
 * until they are published again.
 * @param {Omit<Plan, "consent">} replaced @param {string} successor its type
 */
export function lost({ type, published = [] }, successor) {
  if (isSearched(type) || !isSearched(successor)) return [];
  return ["keypoints", "sound"].filter((family) => published.map(familyOf).includes(family));
}

/**
 * Returns the families that a signer should be asked to add to a successor. Besides the lost ones, those are
 * the families that only the new type needs, such as the sound of a voice message that was claimed before.
 * @param {Omit<Plan, "consent">} replaced @param {string} successor its type
 */
export function neededAfter(replaced, successor) {
  const plan = { ...replaced, consent: { copies: true, detail: true, recordings: true } };
  const added = open({ ...plan, type: successor }).filter((family) => !wanted(plan).includes(family));
  return [...new Set([...lost(replaced, successor), ...added])];
}
