// The worker that hashes files, or makes their content codes, one for each message.
import { imageCode } from "./iscc.js";
import { hashFile } from "./mir.js";

onmessage = async ({ data: { file, code } }) =>
  postMessage({ result: await (code ? imageCode(file) : hashFile(file, (bytes) => postMessage({ bytes }))).catch(() => "") });
