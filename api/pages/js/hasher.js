// The worker that hashes files, or makes the content codes of pictures, one for each message.
import { hashFile } from "./mir/sha256.js";

/** Each decoded picture takes about five megabytes. */
const KEPT_FILES = 8;

/** The latest files by their numbers, with the oldest first. @type {Map<number, File>} */
const recent = new Map();

/**
 * Returns the object under which a file was first seen. Each message brings a new one, but decoded.js
 * keeps a picture only for as long as its object lives.
 * @param {{file: File, number: number}} task
 */
function firstSeen({ file, number }) {
  if (!recent.has(number)) recent.set(number, file);
  if (recent.size > KEPT_FILES) recent.delete([...recent.keys()][0]);
  return recent.get(number);
}

/** @param {{file: File, role?: "publish" | "ask" | "detail" | "preview" | "self-check", codes?: import("./detail.js").Signed[]}} task */
async function work({ file, role, codes }) {
  if (!role) return hashFile(file, (bytes) => postMessage({ bytes }));
  if (role === "preview" || role === "self-check") {
    const { decoded, drawsCorrectly } = await import("./decoded.js");
    return role === "preview" ? (await decoded(file)).preview : drawsCorrectly();
  }
  if (role === "detail") {
    const { compareWith, detailOf } = await import("./detail.js");
    return codes ? compareWith(file, codes) : detailOf(file);
  }
  const { pictureCodes } = await import("./picture.js");
  return pictureCodes(file, role);
}

self.onmessage = async ({ data }) => {
  const result = await work({ ...data, file: firstSeen(data) }).catch(() => "");
  postMessage({ result });
};
