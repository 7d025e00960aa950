// What is captured of a file.
import { codesOf, kindOf } from "../../js/codes.js";
import { hash, nameOf, textOf } from "../../js/files.js";
import { ask, issuer, text } from "./common.js";
import { patiently } from "./many.js";

/** Refuses what only stands in for a file: a denial of it would apply to every failed download. @param {File} file */
async function check(file) {
  if (file.size === 0) throw new Error(text("js.file.empty"));
  const start = await textOf(file.slice(0, 512)),
    media = /^(image\/(?!svg)|video|audio|application\/(pdf|zip))/.test(file.type);
  if (
    /^(version https:\/\/git-lfs|\/annex\/objects\/)/.test(start) ||
    /^\._|\.(crdownload|opdownload|icloud|webloc|url)$/.test(file.name) ||
    (media && /^\s*(<(!doctype|html|head|body|\?xml)|\{\s*"|$)/i.test(start))
  ) {
    throw new Error(text("do.file.standin"));
  }
  if (/^\s*-----BEGIN [A-Z ]*PRIVATE KEY/.test(start)) throw new Error(text("do.file.key"));
}

/**
 * Returns a file's hash, a picture's own code, its kind, and a promise of all its codes, because those
 * of a video can take a minute. Errors are for people.
 * @param {File} file @param {HTMLProgressElement} progress is removed at the end
 */
export async function capture(file, progress) {
  try {
    const artifactHash = await hash(file, progress);
    if (!artifactHash) throw new Error(text("js.file.unreadable"));
    await check(file);
    const kind = await kindOf(file);
    const codes = codesOf(file, "publish", progress).finally(() => progress.remove());
    return { artifactHash, codes, ...kind, code: kind.isVideo ? "" : (await codes).code };
  } catch (error) {
    progress.remove();
    throw error;
  }
}

/**
 * The browser goes by a file's name for its type, so none of this is signed. The node keeps the name for the team.
 * @param {File} file
 */
export const metadataOf = (file) => ({
  originalFilename: nameOf(file),
  artifactMimeType: file.type || "application/octet-stream",
  artifactByteSize: file.size,
});

/** Returns everything that is asserted about a file. @param {string} hash */
export async function assertionsAbout(hash) {
  const all = [];
  let cursor = "";
  do {
    const query = new URLSearchParams(cursor ? { hash, cursor } : { hash });
    const page = await patiently(() => ask("GET", `/assertions?${query}`));
    all.push(...page.assertions);
    cursor = page.cursor;
  } while (cursor);
  return all;
}

/**
 * Reports whether the page's issuer made an assertion, under this ID or before it moved here.
 * @param {{issuer: {id: string, afterMove?: boolean, movedTo?: {issuerId: string}}}} assertion
 */
export const isOwn = ({ issuer: by }) => by.id === issuer || (!by.afterMove && by.movedTo?.issuerId === issuer);

/** Returns what the page's issuer has said about a file. @param {string} hash */
export const ownAssertions = async (hash) => (await assertionsAbout(hash)).filter(isOwn);
