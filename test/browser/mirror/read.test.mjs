// Looks records up at a mirror with every kind of reader. mirror_linux_test.go records the traffic meanwhile.
import assert from "node:assert/strict";
import dns from "node:dns";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Reader } from "../../../api/pages/js/reader.js";
import { files, newBrowser, press, see, site } from "../harness.mjs";
import { attempt, inGo, isSound, programs } from "../programs.mjs";

const { PUBLIC_NODE, MIR_RESOLVERS } = process.env;
dns.setServers([new URL(MIR_RESOLVERS).host]);

const headlines = {
  "fake.png": /^news\.test says this file is not theirs$/,
  "copy.jpg": /^This looks like a picture that news\.test says is not theirs$/,
  "forwarded.webm": /news\.test says is not theirs$/,
  "unknown.png": /^Nobody has said anything/,
};

for (const [reader, check] of Object.entries(programs)) {
  test(`${reader} verifies the mirror's answers, and links to a public node`, async () => {
    for (const [name, headline] of Object.entries(headlines)) {
      const answer = await check(name);
      assert.match(answer.headline, headline);
      assert.deepEqual(
        (answer.shown ?? []).map((said) => said.unverified ?? said.verified),
        name === "unknown.png" ? [] : [true],
        name,
      );
      assert(answer.link.startsWith(`${PUBLIC_NODE}/a/`), `the link is ${answer.link}, want one to ${PUBLIC_NODE}`);
    }
  });
}

const claimId = readFileSync(join(files, "claim.id"), "utf8");

test("a claim is read and verified", async () => {
  const { status, stderr } = attempt("claim", "get", claimId, "--verify");
  assert.equal(status, 0, stderr);
  const reader = new Reader(site);
  assert.equal((await reader.ask((node) => node.request("GET", `/claims/${claimId}`))).answer.claimId, claimId);
  assert.equal(inGo(claimId).claimId, claimId);
  const fresh = await (await fetch(`${site}/claims?domain=shop.test&fresh=true`)).json();
  assert.deepEqual([fresh.claims.length, fresh.fresh.reached], [1, false]);
});

test("the command says that the look-up was private, and suggests nothing that is not", () => {
  const { stderr } = attempt("lookup", "fake.png");
  assert.match(stderr, /^Answered by your own mirror at .*\nOpening a link to share tells https:\S* the file\.\n$/);
});

test("the command refuses a proof, which it would check against DNS", () => {
  const { status, stderr } = attempt("lookup", "fake.png", "--prove");
  assert.equal(status, 2);
  assert.match(stderr, /not private/);
});

test("the page answers, and asks only the mirror", async () => {
  const page = await (await newBrowser()).newPage();
  const elsewhere = []; // the tests' browser resolves no other names, so these would not reach the network
  page.on("request", (request) => new URL(request.url()).origin === site || elsewhere.push(request.url()));
  for (const [name, headline] of Object.entries(headlines)) {
    await page.goto("/");
    await page.locator("#files").setInputFiles(join(files, name));
    if (isSound(name)) await press(page, "Search by sound");
    await page
      .locator(".reading .headline")
      .filter({ hasText: new RegExp(headline.source.replace(/[$^]/g, "")) })
      .waitFor();
  }
  await see(page, "This server is a mirror");
  await page.goto(`/a/${claimId}`);
  await see(page, "shop.test");
  assert.deepEqual(elsewhere, []);
});
