// Checks many files at once at a node that refuses every other one, for reader_test.go.
import { Reader } from "../../api/pages/js/reader.js";

let asked = 0;
let running = 0;
let most = 0;
globalThis.fetch = async (url) => {
  const isRefused = asked++ % 2 === 0;
  most = Math.max(most, ++running);
  for (let i = 0; i < 50; i++) await new Promise(setImmediate); // so that the other checks get as far as they may
  running--;
  if (isRefused) return Response.json({ error: "refused", hint: "ask another node" }, { status: 400 });
  const [artifactHash] = /[0-9a-f]{64}/.exec(url);
  return Response.json({ answer: { artifactHash, state: "none" }, candidates: [] });
};

const reader = new Reader("https://node.test");
const checks = Array.from({ length: 300 }, (_, i) => reader.check(Buffer.from(`file ${i}`), { onlyHash: true }));
const answered = (await Promise.allSettled(checks)).filter(({ status }) => status === "fulfilled").length;
console.log(`at most ${most} at once, ${answered} answered, ${checks.length - answered} failed`);
