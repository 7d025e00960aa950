// The worker that hashes the look-up page's files, one for each message.
import { hashFile } from "./mir.js";

onmessage = ({ data: file }) =>
  hashFile(file, (bytes) => postMessage({ bytes })).then((hash) => postMessage({ hash }), () => postMessage({ hash: "" }));
