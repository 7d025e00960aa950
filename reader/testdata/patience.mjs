// Prints which node answers a question of three requests, and after how many seconds, for reader_test.go.
import { Reader } from "../../api/pages/js/reader.js";

const [nodes, retryAfter, every] = process.argv.slice(2);
let now = 0;
let nextTurn = 0;
const realTimeout = globalThis.setTimeout;
// The pauses for a busy node are whole seconds, and take no real time here.
globalThis.setTimeout = (callback, milliseconds) => {
  if (milliseconds % 1000 !== 0) return realTimeout(callback, milliseconds);
  now += milliseconds / 1000;
  return realTimeout(callback, 0);
};
globalThis.fetch = async (url) => {
  if (!url.startsWith("https://limited.test/assertions")) return new Response();
  if (now >= nextTurn) {
    nextTurn = now + Number(every);
    return new Response();
  }
  const headers = { "Retry-After": retryAfter };
  return Response.json({ error: "the budget is used up", hint: "wait" }, { status: 429, headers });
};

try {
  const { node } = await new Reader(nodes, { timeout: 10_001 }).ask(async (client) => {
    for (let i = 0; i < 3; i++) await client.request("GET", "/assertions");
  });
  console.log(node, now);
} catch (error) {
  console.log(error.status, now);
}
