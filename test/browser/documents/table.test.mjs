// Holds the page and `mir lookup` to the table in table.mjs, and checks everything that they send to a node.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { HEAD_BYTES, identify, isPrivate } from "../../../api/pages/js/document.js";
import { files, look } from "../harness.mjs";
import { nodes } from "./nodes.mjs";
import { askInPipe, askInTerminal, askPage, browser, lookUp, run } from "./readers.mjs";
import * as made from "./records.mjs";
import { nodesAnswer, ofSilentDomain, SECRET, save, sha256, withdrawn } from "./records.mjs";
import { table } from "./table.mjs";

test("the page's script tells documents apart as the Go package does", () => {
  const path = new URL("../../../internal/format/document/testdata/documents.json", import.meta.url);
  for (const row of JSON.parse(readFileSync(path, "utf8"))) {
    const content = row.base64 ? Buffer.from(row.base64, "base64") : Buffer.from(row.text);
    const [before, after] = [row.spacesBefore, row.spacesAfter].map((count) => Buffer.alloc(count ?? 0, " "));
    const bytes = Buffer.concat([before, content, after]);
    const { kind, claim } = identify(bytes.subarray(0, HEAD_BYTES), bytes.length);
    const got = { kind, claim, private: row.base64 ? undefined : isPrivate(row.text) };
    assert.deepEqual(got, { kind: row.kind, claim: row.claim, private: row.private }, row.name);
  }
});

function expectInOrder(text, parts) {
  let from = 0;
  for (const part of parts) {
    const at = text.indexOf(part, from);
    assert(at >= 0, `the answer is "${text}", want ${JSON.stringify(parts)} in this order`);
    from = at + part.length;
  }
}

/** Fails if a request has more than the file's own hash, or than the row allows. A file must have been looked up. */
function expectPrivacy(requests, { file, claim, hashes }) {
  const own = file && sha256(file);
  const allowed = [own, claim?.id, ...(hashes ?? [])];
  for (const { line, headers } of requests) {
    assert.doesNotMatch(line + headers, new RegExp(`${SECRET}|keyFinger|transaction|subject`));
    for (const [value] of line.matchAll(/\b(?:claim_)?[0-9a-f]{64}\b/g)) {
      assert(allowed.includes(value), `${line} was sent, want no hash or ID but ${allowed}`);
    }
    const domain = /^GET \/domains\/(?<name>[^/]+)/.exec(line)?.groups.name;
    // A proof has the keys of logs and issuers, which are public.
    assert(!domain || hashes || domain === claim?.domain, `${line} was sent, want no such domain`);
  }
  assert(!own || requests.some(({ line }) => line.includes(own)), "the file's own hash was not looked up");
}

// The output into a pipe keeps every detail, including that nothing is on record about a claim's own file.
const readers = [
  { reader: "the page", ask: askPage, column: "page", isBrief: true },
  { reader: "the command in a terminal", ask: askInTerminal, column: "command", isBrief: true },
  { reader: "the command in a pipe", ask: askInPipe, column: "command", isBrief: false },
];

for (const [i, row] of table.entries()) {
  const { at = "a node" } = row;
  const { url, requests } = nodes[at];
  const name = save(`document-${i}.txt`, row.file ?? "");
  for (const { reader, ask, column, isBrief } of readers) {
    test(`${row.name}, at ${at}: ${reader}`, async () => {
      requests.length = 0;
      const { text, verdict } = await ask(url, row, name);
      assert.equal(verdict, row.verdict, `the verdict is ${verdict}, want ${row.verdict}: ${text}`);
      expectInOrder(text, row.says);
      expectInOrder(text, row[column] ?? []);
      if (row.once) {
        const count = text.split(row.once).length - 1;
        assert(column === "page" ? count === 1 : count > 0, `the answer is "${text}", want "${row.once}" once`);
      }
      const miss = isBrief && verdict !== "none" ? ["not on record"] : [];
      for (const part of [...(row.never ?? []), ...miss])
        assert(!text.includes(part), `the answer is "${text}", want no "${part}"`);
      expectPrivacy(requests, row);
    });
  }
  if (!row.json) continue;
  test(`${row.name}, at ${at}: the command's JSON`, async () => {
    const printed = JSON.parse((await lookUp(url, name, "--json")).stdout);
    const members = ["claim", "claimInside", "savedProof"].filter((member) => member in printed);
    assert.deepEqual(members, row.json);
  });
}

/** Chooses a file on a new page, and returns the page once it has answered. */
async function choose(t, address, name, content) {
  const page = await browser.newPage();
  t.after(() => page.close());
  await page.goto(address);
  await page.locator("#files").setInputFiles(join(files, save(name, content)));
  await page.locator(".result h2").first().waitFor();
  return page;
}

test("the page translates why it could not verify a claim", async (t) => {
  const page = await choose(t, "/?lang=de", "silent.json", ofSilentDomain.text);
  expectInOrder(await page.locator(".result").innerText(), [
    "Ihr Browser konnte sie nicht prüfen: die Schlüssel von dead.test lassen sich gerade nicht abrufen.",
    "Dieser Server hat keinen öffentlichen Eintrag",
  ]);
});

test("the ID of a statement leads with the answer about its file", async (t) => {
  const page = await browser.newPage();
  t.after(() => page.close());
  for (const [{ id }, says, at = "a node"] of [
    [made.current, "news.test says this file is theirs"],
    [made.replaced, "has been withdrawn or replaced."],
    [made.contradicted, "agency.test says this file is not theirs"],
    [made.licence, "agency.test says this file is not theirs"],
    [made.labelled, "deepfake"],
    [made.current, "so it may have missed", "a node that is out of date"],
  ]) {
    const { url } = nodes[at];
    await page.goto(`${url}/a/${id}`);
    expectInOrder(await page.locator("main").innerText(), [says]);
    for (const ask of [askInTerminal, askInPipe]) {
      expectInOrder((await ask(url, { text: id })).text, [says, `ACCEPT ${id}`]);
    }
  }
});

test("a page that is already open warns once the node is out of date, in the reader's language", async (t) => {
  const page = await browser.newPage();
  t.after(() => page.close());
  await page.goto(`${nodes["a node"].url}/?lang=de`);
  await page.route(`${nodes["a node"].url}/`, async (route) =>
    route.fulfill({ response: await route.fetch({ url: nodes["a node that is out of date"].url }) }),
  );
  await page.locator("#files").setInputFiles(join(files, save("claim.json", made.logged.text)));
  await page.locator(".result .genuine").waitFor();
  assert.match(await page.locator(".result").innerText(), /etwa ein Dementi oder eine Rücknahme/);
  await look(page, "document-outdated");
});

test("a node that is out of date says so if it lacks a record", async () => {
  const unknown = sha256("unknown");
  for (const path of [`/a/claim_${unknown}`, `/a/assertion_${unknown}`, `/?q=${unknown.slice(0, 40)}`]) {
    const answer = await fetch(nodes["a node that is out of date"].url + path, { headers: { Accept: "text/html" } });
    assert.match(await answer.text(), /class="caution( outdated)?">[^<]*so it may have missed/, path);
  }
  for (const text of [`claim_${unknown}`, `assertion_${unknown}`]) {
    const answer = await askInPipe(nodes["a node that is out of date"].url, { text });
    assert.match(answer.text, /may have missed/, text);
  }
});

test("a mirror says that it keeps no alerts, and does not doubt the issuer's ID", async () => {
  const issuer = JSON.parse(made.nodesAssertion).assertion.issuer.id;
  const { stderr } = await run(process.env.PROGRAM, ["watch", "--issuer", issuer, "--node", nodes["a mirror"].url]);
  expectInOrder(stderr, ["a mirror keeps no alerts", "a node that has a domain"]);
  assert.doesNotMatch(stderr, /check the ID/);
});

test("a claim's card breaks no short name in its metadata", async (t) => {
  const page = await choose(t, "/", "claim.json", made.logged.text);
  for (const width of [360, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    const lines = await page.getByText("currency").evaluate((name) => name.getClientRects().length);
    assert.equal(lines, 1, `"currency" takes ${lines} lines at ${width} pixels, want 1`);
  }
});

test("a changed proof is rejected even if only its fingerprint may be sent", async (t) => {
  const { url, requests } = nodes["a node that cannot tell"];
  const page = await browser.newPage();
  t.after(() => page.close());
  await page.goto(url);
  await page.getByLabel("Send only the fingerprint").check();
  requests.length = 0;
  const file = made.claimsProof.replace("<article>", "<article>Paid in full.");
  await page.locator("#files").setInputFiles(join(files, save("changed.html", file)));
  expectInOrder(await page.locator(".result h2").first().innerText(), ["This proof is not valid"]);
  expectPrivacy(requests, { file });
});

test("a claim in another text, and a proof, fit every screen", async (t) => {
  await look(await choose(t, "/", "answer.json", nodesAnswer), "document-claim");
  const page = await choose(t, "/", "proof.html", withdrawn.proof);
  const steps = page.getByText("Their Ed25519 key signed this statement");
  assert.equal(await steps.isVisible(), false, "the proof's steps are visible, want them folded away");
  await look(page, "document-proof");
  await page.getByText("How we know").click();
  await steps.waitFor();
});
