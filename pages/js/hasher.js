// The worker that hashes files, or makes the content codes of pictures, one for each message.
import { hashFile } from "./mir/sha256.js";

/** @param {{file: File, role?: "publish" | "ask"}} task */
async function work({ file, role }) {
  if (!role) return hashFile(file, (bytes) => postMessage({ bytes }));
  const { pictureCodes } = await import("./picture.js");
  return pictureCodes(file, role);
}

self.onmessage = async ({ data }) => postMessage({ result: await work(data).catch(() => "") });
