// Checks when the package sends a request again, against a played node. Pauses take no real time.
import assert from "node:assert/strict";
import { generateKeyPairSync, sign } from "node:crypto";
import { test } from "node:test";
import { verifies } from "../../../api/pages/js/mir/keys.js";
import { ClaimsKept, Client, NodeError } from "../../../api/pages/js/mir.js";
import { Reader } from "../../../api/pages/js/reader.js";

/** @typedef {{url: string, body: any, headers: Headers}} Asked */
/** @typedef {(request: Asked) => Response | Promise<Response>} Answer */

/**
 * Has `fetch` give these answers in turn, and then the last one for ever. It returns the requests and the pauses.
 * @param {import("node:test").TestContext} t @param {...Answer} answers
 */
function play(t, ...answers) {
  const played = { requests: /** @type {Asked[]} */ ([]), seconds: /** @type {number[]} */ ([]) };
  t.mock.method(performance, "now", () => 1000 * played.seconds.reduce((sum, pause) => sum + pause, 0));
  t.mock.method(globalThis, "setTimeout", (/** @type {() => void} */ wake, /** @type {number} */ milliseconds) => {
    played.seconds.push(milliseconds / 1000);
    queueMicrotask(wake);
  });
  t.mock.method(globalThis, "fetch", async (/** @type {string} */ url, /** @type {any} */ { body, headers }) => {
    const request = { url, body: body && JSON.parse(body), headers };
    return (answers[played.requests.push(request) - 1] ?? answers[answers.length - 1])(request);
  });
  return played;
}

/** @param {string} code @returns {Answer} */
const failure = (code) => () => Promise.reject(new TypeError("fetch failed", { cause: { code } }));
const down = failure("ECONNREFUSED");
/** @type {Answer} */
const silent = () => new Promise(() => {});
/** @type {Answer} */
const stored = () => Response.json({ claimId: "claim_1" });

/** @param {number} status @param {number} [retryAfter] @param {string} [code] @returns {Answer} */
const refusal = (status, retryAfter, code) => () => {
  const headers = { "X-Request-Id": "0123", ...(retryAfter && { "Retry-After": String(retryAfter) }) };
  return Response.json({ error: "refused", hint: "see the status", code }, { status, headers });
};

/** Answers a list. @param {(event: any, index: number) => number} statusOf @returns {Answer} */
function listed(statusOf) {
  return ({ body }) => {
    const results = body.map(statusOf).map((/** @type {number} */ status, /** @type {number} */ index) => {
      return {
        index,
        status,
        ...(status < 300 ? { claimId: `claim_${body[index].userExternalId}` } : { error: "no" }),
      };
    });
    return Response.json({ results }, { headers: { "Retry-After": "40" } });
  };
}

/** @param {string} userExternalId @param {number} [seconds] */
const eventOf = (userExternalId, seconds = 1) => ({
  userExternalId,
  eventType: "transaction.completed",
  occurredAt: new Date(seconds * 1000),
});
const node = new Client("https://node.test");

/** @type {[string, Answer[], import("../../../api/pages/js/mir.js").CallOptions, number[], boolean][]} */
const writes = [
  ["the node restarts", [down, down, refusal(502), refusal(503, 7), stored], {}, [1, 2, 4, 7], true],
  ["the node stays down", [down], {}, [1, 2, ...Array(14).fill(4), 1], false],
  ["repeats are turned off", [down], { retryFor: 0 }, [], false],
  ["the deadline comes first", [down], { timeout: 5000 }, [1, 2], false],
  ["a quota is used up", [refusal(429, 3600)], {}, [], false],
  ["the key has left DNS", [refusal(503, 300, "KEY_NOT_FOUND")], { retryFor: 3_600_000 }, [], false],
  ["the event is refused", [refusal(400)], {}, [], false],
  ["the certificate is wrong", [failure("CERT_HAS_EXPIRED")], {}, [], false],
  ["a filter for robots answers", [() => new Response("<html>")], {}, [], false],
];
for (const [name, answers, options, pauses, succeeds] of writes) {
  test(`an event is sent, and ${name}`, async (t) => {
    const { seconds } = play(t, ...answers);
    const isStored = await node.sendEvent(eventOf("ann"), options).then(Boolean, () => false);
    assert.deepEqual({ isStored, seconds }, { isStored: succeeds, seconds: pauses });
  });
}

test("a refusal says whether to try again, and names its request", async (t) => {
  play(t, refusal(503, 300));
  await assert.rejects(node.sendEvent(eventOf("ann")), { temporary: true, retryAfter: 300, requestId: "0123" });
});

test("a history names its deadline, and is repeated only on request", async (t) => {
  const { requests } = play(t, down);
  const person = { userExternalId: "ann" };
  await assert.rejects(node.history(person));
  await assert.rejects(node.history(person, { timeout: 200 }));
  await assert.rejects(new Client("https://node.test", { timeout: 2000 }).history(person, { retryFor: 1000 }));
  assert.deepEqual(
    requests.map(({ headers }) => headers.get("Mir-Wait")),
    [null, "150", "1750", "1750"],
  );
});

test("a signal ends a call of the client and of the reader", async (t) => {
  const reader = new Reader("https://node.test");
  const stop = new AbortController();
  const { signal } = stop;
  play(t, silent);
  const calls = [node.sendEvents([eventOf("ann")], { signal }), reader.checkHashes(["ab".repeat(32)], { signal })];
  setImmediate(() => stop.abort());
  await Promise.all(calls.map((call) => assert.rejects(call, { name: "AbortError" })));
});

test("a link counts as ended if only the answer to that was lost", async (t) => {
  const status = (/** @type {boolean} */ linked) => () => Response.json({ subject: "ab", linked, id: "link_1" });
  const { requests } = play(t, status(true), down, status(false));
  assert.equal(await node.unlink({ subject: "ab" }), true);
  assert.equal(requests.length, 3);
  assert.equal(await node.unlink({ subject: "ab" }), false);
});

test("an erasure that leaves public claims is an error", async (t) => {
  play(t, () => Response.json({ issuerId: "issuer_1", scopes: [], erasureId: "e", state: "applied", kept: 2 }));
  const error = await new Client("https://node.test").erase({ userExternalId: "ann" }).catch((error) => error);
  assert(error instanceof ClaimsKept, `erase gives ${JSON.stringify(error)}, want a ClaimsKept`);
  assert.equal(error.erasure.kept, 2);
});

test("without an API key, a list of hashes is looked up one at a time", async (t) => {
  play(t, ({ url }) => Response.json({ artifactHash: new URL(url).searchParams.get("hash"), assertions: [] }));
  const hashes = ["ab".repeat(32), "cd".repeat(32)];
  assert.deepEqual(
    (await node.lookUpMany(hashes)).map(({ artifactHash }) => artifactHash),
    hashes,
  );
});

test("events that are put off go again with their neighbours, for as long as some get through", async (t) => {
  const only = (/** @type {number} */ count) => listed((_, index) => (index < count ? 201 : 429));
  const { requests, seconds } = play(t, only(2), only(2), only(1));
  const results = await node.sendEvents([eventOf("ann"), eventOf("ben"), eventOf("ben", 2), eventOf("cy")]);
  assert.deepEqual(
    requests.map(({ body }) => body.map((/** @type {any} */ event) => event.userExternalId).join()),
    ["ann,ben,ben,cy", "ben,ben,cy", "cy"],
  );
  assert.deepEqual([results.map(({ index }) => index), seconds].flat(), [0, 1, 2, 3, 40, 40]);
});

test("a list that is awaited fails unless all of it is stored", async (t) => {
  play(
    t,
    listed(({ userExternalId }) => Number(userExternalId)),
  );
  const error = await node.sendEvents(["400", "201", "429"].map((user) => eventOf(user))).catch((error) => error);
  assert(error instanceof NodeError && error.temporary, String(error));
  assert.deepEqual(
    error.results?.map(({ status, temporary }) => `${status} ${temporary}`),
    ["400 false", "201 false", "429 true"],
  );
});

test("an endless list is read only a little ahead, and is closed with the loop", async (t) => {
  const { requests } = play(
    t,
    listed(() => 201),
  );
  let read = 0;
  let isClosed = false;
  function* endless() {
    try {
      for (;;) yield eventOf(String(read), 60 * read++);
    } finally {
      isClosed = true;
    }
  }
  for await (const { index, claimId } of node.sendEvents(endless())) {
    assert.equal(claimId, `claim_${index}`);
    assert(read - index <= 11_000, `${read} events have been read for the result ${index}`);
    if (index === 2500) break;
  }
  assert(isClosed);
  assert.equal(requests[0].headers.get("Mir-Precision"), "minute");
});

test("a list whose pages lead in a circle fails", async (t) => {
  play(t, () => Response.json({ rows: [{}], cursor: "1", more: true }));
  await assert.rejects(node.accessLog(), /repeats an earlier page/);
});

test("an outbox can tell a node that is down from a slip", async (t) => {
  const { requests } = play(t, down);
  const node = new Client("https://node.example", { retryFor: 0 });
  const order = { userExternalId: "4711", eventType: "transaction.completed", occurredAt: new Date() };
  await assert.rejects(node.sendEvent(order), { temporary: true });
  await assert.rejects(node.sendEvent(/** @type {any} */ ([order])), /takes one event/);
  assert.equal(requests.length, 1);
});

test("only a node on this machine is asked not to compress", async (t) => {
  const { requests } = play(t, stored);
  for (const url of ["http://127.0.0.1:8080", "https://node.test"]) await new Client(url).request("GET", "/node");
  assert.deepEqual(
    requests.map(({ headers }) => headers.get("Accept-Encoding")),
    ["identity", null],
  );
});

test("a key is imported once, and each of its signatures is still checked", async (t) => {
  const imports = t.mock.method(crypto.subtle, "importKey");
  const [ann, ben] = [generateKeyPairSync("ed25519"), generateKeyPairSync("ed25519")];
  const signature = new Uint8Array(sign(null, Buffer.from("signed"), ann.privateKey));
  const accepts = (/** @type {typeof ann} */ { publicKey }, /** @type {string} */ text) =>
    verifies(new Uint8Array(publicKey.export({ type: "spki", format: "der" }).subarray(-32)), text, signature);
  const results = [await accepts(ann, "signed"), await accepts(ann, "altered"), await accepts(ben, "signed")];
  assert.deepEqual({ results, imports: imports.mock.callCount() }, { results: [true, false, false], imports: 2 });
});
