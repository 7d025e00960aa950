// The worker that hashes files, or makes the content codes of pictures, one for each message.
import { hashFile } from "./mir/sha256.js";

/** @param {{file: File, role?: "publish" | "ask" | "detail", codes?: string[]}} task */
async function work({ file, role, codes }) {
  if (!role) return hashFile(file, (bytes) => postMessage({ bytes }));
  if (role === "detail") {
    const { compareWith, detailOf } = await import("./detail.js");
    return codes ? compareWith(file, codes) : detailOf(file);
  }
  const { pictureCodes } = await import("./picture.js");
  return pictureCodes(file, role);
}

self.onmessage = async ({ data }) => postMessage({ result: await work(data).catch(() => "") });
