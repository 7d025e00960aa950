// Prints the order of the requests of three questions that have all met a busy node, for reader_test.go.
import { Reader } from "../../api/pages/js/reader.js";

const refused = new Set();
const answered = [];
globalThis.fetch = async (url) => {
  const question = url.at(-1);
  await new Promise(setImmediate); // so that the other questions get as far as they may
  if (refused.has(question)) {
    answered.push(question);
    return new Response();
  }
  refused.add(question);
  const headers = { "Retry-After": "1" };
  return Response.json({ error: "the budget is used up", hint: "wait" }, { status: 429, headers });
};

const reader = new Reader("https://limited.test", { timeout: 3_600_000 });
const ask = (question) =>
  reader.ask(async (client) => {
    for (let i = 0; i < 3; i++) await client.request("GET", `/assertions/${question}`);
  });
await Promise.all(["a", "b", "c"].map(ask));
console.log(answered.join(""));
