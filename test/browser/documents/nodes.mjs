// The nodes that readers ask. Each stands behind a relay that records every request, and that may falsify answers.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer, request } from "node:http";
import { createInterface } from "node:readline";
import { buffer } from "node:stream/consumers";
import { after } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { files, otherNode, patience, site } from "../harness.mjs";
import { another, logged, ofRevokedKey, withdrawn } from "./records.mjs";

/**
 * Starts a relay, and returns its URL and the requests that it receives, each with its headers and its body.
 * @param {string} node @param {(path: string) => Promise<Response> | undefined} [lie] answers in the node's place
 */
async function relay(node, lie = () => undefined) {
  const requests = [];
  const server = createServer(async (incoming, outgoing) => {
    const { method, url } = incoming;
    const body = await buffer(incoming);
    requests.push({ line: `${method} ${url} ${body}`.trim(), headers: incoming.rawHeaders.join(" ") });
    const falsified = await lie(url);
    if (falsified) {
      outgoing.writeHead(falsified.status, { "Content-Type": falsified.headers.get("Content-Type") });
      outgoing.end(await falsified.text());
      return;
    }
    const headers = { ...incoming.headers, host: new URL(node).host, ...(incoming.headers.origin && { origin: node }) };
    request(node + url, { method, headers }, (answer) =>
      answer.pipe(outgoing.writeHead(answer.statusCode, answer.headers)),
    )
      .on("error", () => outgoing.destroy())
      .end(body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  after(() => server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${server.address().port}`, requests };
}

/** Starts `mir mirror`, and returns its URL once it has caught up. */
async function startMirror() {
  const address = `127.0.0.1:${process.env.FREE_PORT}`;
  const args = ["mirror", "node1.test", "node2.test", "--listen", address, "--data-dir", "mirror"];
  const mirror = spawn(process.env.PROGRAM, args, { cwd: files, stdio: ["ignore", "pipe", "inherit"] });
  after(() => mirror.kill() && once(mirror, "exit"));
  for await (const line of createInterface(mirror.stdout)) {
    if (line.startsWith("The mirror is ready.")) {
      mirror.stdout.resume();
      return `http://${address}`;
    }
  }
  assert.fail("the mirror has ended before it was ready");
}

/** Starts a mirror that is out of date, because one of the nodes that it names does not exist. Returns its URL. */
async function startOutdated() {
  const probe = createServer();
  await once(probe.listen(0, "127.0.0.1"), "listening");
  const address = `127.0.0.1:${probe.address().port}`;
  await once(probe.close(), "close");
  const args = ["mirror", "node1.test", "node2.test", "absent.test", "--listen", address, "--data-dir", "outdated"];
  const mirror = spawn(process.env.PROGRAM, args, { cwd: files, stdio: "ignore" });
  after(() => mirror.kill() && once(mirror, "exit"));
  return `http://${address}`;
}

/** Waits until a node's answer has a text. */
async function waitFor(address, text) {
  for (const deadline = Date.now() + patience; ; await pause(100)) {
    const answer = await fetch(address).then((response) => response.text(), String);
    if (answer.includes(text)) return;
    assert(Date.now() < deadline, `GET ${address} gives ${answer}, want ${text}`);
  }
}

/** Answers with the logged claim's ID and signature, but with another type. */
async function altered() {
  const answer = await (await fetch(`${site}/claims/${logged.id}`)).text();
  return new Response(answer.replace("completed", "refunded"), { headers: { "Content-Type": "application/json" } });
}

const mirror = await startMirror();
const outdated = await startOutdated();
await waitFor(`${site}/domains/${ofRevokedKey.domain}/keys`, "revokedAt");
for (const node of [otherNode, mirror, outdated]) {
  await waitFor(`${node}/assertions/${withdrawn.id}`, '"revoked":true');
}
await waitFor(`${outdated}/claims/${logged.id}`, '"state":"partial"');

const asksForLogged = (path) => path.startsWith(`/claims/${logged.id}`);
const notKept = { error: "this node keeps only some claims", hint: "ask a node that keeps all claims" };
const unknownHash = "0".repeat(64);

export const nodes = {
  "a node": await relay(site),
  "a partial node": await relay(otherNode),
  "a mirror": await relay(mirror),
  "a node that is out of date": await relay(outdated),
  "a node that returns another claim": await relay(site, (path) =>
    asksForLogged(path) ? fetch(`${site}/claims/${another.id}`) : undefined,
  ),
  "a node that alters the claim": await relay(site, (path) => (asksForLogged(path) ? altered() : undefined)),
  "a node that cannot tell": await relay(site, (path) =>
    path.startsWith("/claims/") ? Response.json(notKept, { status: 421 }) : undefined,
  ),
  "a node that lacks the statement": await relay(site, (path) =>
    path.includes(withdrawn.hash) || path.startsWith(`/a/${withdrawn.id}`) ? lacking(path) : undefined,
  ),
};

/** Answers about the withdrawn file as about a file that is not on record. */
async function lacking(path) {
  const accept = path.startsWith("/a/") ? "text/html" : "application/json";
  const answer = await fetch(site + path.replace(/[0-9a-f]{64}/, unknownHash), { headers: { Accept: accept } });
  return new Response((await answer.text()).replaceAll(unknownHash, withdrawn.hash), answer);
}
