// A proxy plays a dishonest node: it rewrites the answers of an honest one, and cannot sign anything.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { files, look, mir, otherNode, patience, press, see } from "../harness.mjs";
import { file, news, open, unfold } from "./records.mjs";

/** Runs `mir lookup --prove` without blocking the proxy, and returns its exit code and output. */
function prove(node, about, ...flags) {
  const args = ["lookup", about.hash, "--prove", "--node", node, ...flags];
  return new Promise((resolve) => {
    execFile(String(process.env.PROGRAM), args, { cwd: files }, (error, out, errors) => {
      resolve(`exit ${error?.code ?? 0}: ${out}${errors}`.replace(/\s+/g, " "));
    });
  });
}

/** Waits until the honest node's answer is proved and matches a pattern, and returns that answer. */
async function awaitProof(about, pattern) {
  for (const end = Date.now() + patience; ; await pause(200)) {
    const said = await prove(otherNode, about);
    if (pattern.test(said) && !said.includes("not covered")) break;
    assert(Date.now() < end, said);
  }
  return (await fetch(`${otherNode}/assertions?hash=${about.hash}&prove=true`)).json();
}

/** Starts a node that passes requests on, and lets its member `rewrite` change the proved answers. */
async function dishonestNode(t) {
  const node = { url: "", rewrite: (answer) => answer };
  const server = createServer(async (request, response) => {
    const honest = await fetch(otherNode + request.url, { headers: { accept: request.headers.accept ?? "*/*" } });
    const body = request.url.includes("prove=true")
      ? JSON.stringify(node.rewrite(await honest.json()))
      : await honest.text();
    response.writeHead(honest.status, { "content-type": honest.headers.get("content-type") ?? "" }).end(body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  node.url = `http://127.0.0.1:${server.address().port}`;
  return node;
}

test("a node that leaves something out is caught by the command and in the browser", async (t) => {
  const [fake, node, page] = [file("fake.jpg"), await dishonestNode(t), await open(t)];
  const verifyAt = async (url, ...texts) => {
    await page.goto(`${url}/a/${fake.hash}`);
    await unfold(page);
    await press(page, "Verify in my browser");
    for (const text of texts) await see(page, text);
  };
  const both = async (pattern, ...flags) => {
    assert.match(await prove(node.url, fake, ...flags), pattern);
    assert.match(await prove(node.url, fake, ...flags, "--domain", "harbour.test"), pattern);
  };

  const before = await awaitProof(fake, /PROVED: nothing is on record/);
  await both(/^exit 1: .* PROVED: nothing is on record/);
  await verifyAt(otherNode, "The signed index has no statement about this exact file as of");
  await look(page, "proved-nothing");

  const denial = news("assert", fake.path, "--type", "NOT_ISSUED_BY");
  const deniedAt = Date.now();
  const denied = await awaitProof(fake, /^exit 0: .* PROVED: this answer leaves nothing out/);
  await verifyAt(otherNode, "No statement is left out as of", "It had not been withdrawn as of");
  assert.match(mir("assertion", "verify", mir("proof", denial)), /ACCEPT.*not\s+revoked\s+as\s+of/s);

  // It hides the denial.
  node.rewrite = (answer) => ({ ...answer, assertions: [] });
  await both(/^exit 3: .* INCOMPLETE: .* leaves out entry \d+ of node1.test\S+ assertion_\w+, a NOT_ISSUED_BY/);
  await verifyAt(node.url, "This answer leaves something out", "a NOT_ISSUED_BY by");
  await look(page, "proved-incomplete");

  // It invents an assertion.
  node.rewrite = (answer) => {
    const invented = { ...answer.assertions[0], id: `assertion_${"0".repeat(64)}`, type: "ISSUED_BY" };
    return { ...answer, assertions: [invented, ...answer.assertions] };
  };
  await both(
    /^exit 3: (?!.*file is theirs).*harbour.test says this file is not theirs.* NOT PROVED: .* not in the proof/,
  );
  await verifyAt(node.url, "The server has not proved that this answer is complete", "that is not in the proof");

  // It hides the home's log too, which only a reader who names the domain or the log can notice.
  node.rewrite = ({ index, ...answer }) => {
    const logs = index.logs.filter(({ origin }) => !origin.startsWith("node1."));
    return { ...answer, assertions: [], index: { ...index, logs } };
  };
  await both(/^exit 3: .* NOT PROVED: .* no proof for node1.test/, "--log", "node1.test");
  assert.match(await prove(node.url, fake, "--domain", "harbour.test"), /^exit 3: .* no proof for node1.test/);

  // It serves the root from before the denial.
  node.rewrite = () => before;
  assert.match(await prove(node.url, fake, "--max-age", `${Date.now() - deniedAt}ms`), /^exit 3: .* STALE: /);
  await page.clock.setFixedTime(Date.now() + 3_600_000);
  await verifyAt(node.url, "The server's proof is too old");
  await page.clock.setFixedTime(Date.now());
  await verifyAt(node.url, "This page does not match the server's proof");

  // It hides the revocation.
  news("assertion", "revoke", denial);
  await awaitProof(fake, /^exit 0: .*Withdrawn or replaced.* PROVED: /);
  node.rewrite = (answer) => ({ ...answer, assertions: denied.assertions });
  await both(/^exit 3: .* INCOMPLETE: .* as active, but its issuer has revoked it/);
  await verifyAt(node.url, "This answer leaves something out", "as active, but its issuer has revoked it");
});
