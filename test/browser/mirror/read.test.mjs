// Looks records up at a mirror with every kind of reader. mirror_linux_test.go records the traffic meanwhile.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import dns from "node:dns";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Reader } from "../../../pages/js/reader.js";
import { files, newBrowser, press, see, site } from "../harness.mjs";

const { PROGRAM, GO_READER, PUBLIC_NODE, MIR_RESOLVERS } = process.env;
dns.setServers([new URL(MIR_RESOLVERS).host]);

const attempt = (...args) => spawnSync(PROGRAM, [...args, "--node", site], { cwd: files, encoding: "utf8" });
const decode = (name, format) =>
  execFileSync("ffmpeg", ["-v", "error", "-i", name, ...format.split(" "), "-"], { cwd: files });
const inGo = (question) => JSON.parse(execFileSync(GO_READER, { env: { ...process.env, GO_QUESTION: question } }));
const isSound = (name) => name.endsWith(".webm");

const readers = {
  "the command": (name) => JSON.parse(attempt("lookup", name, "--json", "--search-sound").stdout).answer,
  Go: (name) => inGo(join(files, name)),
  JavaScript(name) {
    const options = isSound(name)
      ? { searchSound: true, samples: new Float32Array(new Uint8Array(decode(name, "-ar 8000 -f f32le")).buffer) }
      : { pixels: { data: decode(name, "-pix_fmt rgba -f rawvideo"), width: 480, height: 360 } };
    return new Reader(site).check(readFileSync(join(files, name)), options);
  },
};

const headlines = {
  "fake.png": /^news\.test says this file is not theirs$/,
  "copy.jpg": /^This looks like a picture that news\.test says is not theirs$/,
  "forwarded.webm": /news\.test says is not theirs$/,
  "unknown.png": /^Nobody has said anything/,
};

for (const [reader, check] of Object.entries(readers)) {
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
