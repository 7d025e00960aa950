// One question has one answer, however it is shown. Each cell compares a rendering with the page for the question that
// this rendering can ask. It must have that page's cautions, and either the rest of its answer or a caution about what
// it hides.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { files, look, see, site } from "../harness.mjs";
import { askedOnThePage, chosen, command, opened, openedProof, page, renderings, saved } from "./renderings.mjs";
import { genuine, hashOf, news, replaced, states, talk } from "./states.mjs";

const FROM_LINK = "The match comes from this link";
const FROM_SAVER = "The match comes from whoever saved this proof"; // in its place, if there was no link
const ABOUT_OLD_LINK = "The statement that this link names"; // a new link names no statement

const has = (text, want) => assert(text.includes(want), `it reads "${text}", want "${want}" in it`);

/** The command warns only once of a node that is out of date, and for a claim's file does so in other words. */
const gist = (sentence) => (sentence.startsWith("This server lacks") ? "so it may have missed" : sentence);

/** Splits texts into sentences, which a rendering may arrange differently. */
const sentencesOf = (texts) => texts.flatMap((text) => text.split(/(?<=\.) (?=\p{Lu})/u)).map(gist);

for (const state of states) {
  let asked; // the page's test comes first, and the others compare with its answers
  test(`${state.name}: the page`, async () => {
    asked = await askedOnThePage(state);
    has(asked.answers.own.text, state.shows);
  });
  for (const { name, asks, hides, refuses, onlyFiles, onlyHashes, text: render } of renderings) {
    if ((onlyFiles && state.claim) || (onlyHashes && state.link?.includes("assertion_"))) continue;
    test(`${state.name}: ${name}`, async () => {
      const { lead, cautions, details } = asked.answers[asks];
      const text = (await render(asked)).replace(FROM_SAVER, FROM_LINK);
      if (refuses && state.isUnreadable) return assert.match(text, refuses);
      const wanted = hides?.test(text) ? cautions : [lead, ...cautions, ...details];
      for (const want of sentencesOf(wanted)) {
        if (asks !== "own" || !want.startsWith(ABOUT_OLD_LINK)) has(text, want);
      }
    });
  }
}

/** Gives a file to the built-in check of the proof that is open, and waits for its words. */
async function builtInCheckSays(file, text) {
  await page.locator("#compare input").setInputFiles(join(files, file));
  await see(page, text);
}

test("a proof lends its seal to no invented match", async () => {
  const invented = `${hashOf("named-copy.jpg")}?like=${genuine.replace("assertion_", "")}-copy`;
  const proof = await saved(site, `/proof/${invented}`);
  const text = await openedProof(proof);
  has(text, FROM_LINK);
  assert.match(
    text,
    /Only the signed records below are proved.*looks like.*The signed records The signatures are valid/,
  );
  assert(!(await page.locator(".seal").isVisible()), "the seal stands above the match");
  await builtInCheckSays("named-copy.jpg", "the signed records are about a different file");

  has((await chosen(site, proof)).text, FROM_LINK);
  has(command(site, "lookup", proof), FROM_LINK);
  has(command(site, "lookup", `${site}/a/${invented}`), "The match is not verified.");
  const [said] = JSON.parse(command(site, "lookup", `${site}/a/${invented}`, "--json").match(/{.*}/)[0]).answer.shown;
  assert.deepEqual([said.verified, said.unverified], [undefined, "linked"]);
  has(command(site, "assertion", "verify", proof), FROM_LINK);
  assert.match(command(site, "assertion", "verify", proof, "--file", "named-copy.jpg"), /^REJECT.*not about this file/);
});

/** Returns a copy of a proof with another question, and with the checksum that fits it. */
function withQuestion(proof, question) {
  const html = readFileSync(join(files, proof), "utf8").replace(/"question": ".*"/, `"question": "${question}"`);
  const between = (start, end) => html.split(start)[1].split(end)[0];
  const entities = { "&amp;": "&", "&#39;": "'", "&#34;": '"', "&#43;": "+" };
  const article = between("<article>", "</article>").replace(/<[^<>]*>/g, "");
  const text = article.replace(/&#?\w+;/g, (entity) => entities[entity]) + between('id="mir-proof">', "</script>");
  const sum = createHash("sha256").update(text.replace(/[ \t\r\n]/g, ""));
  writeFileSync(join(files, "edited.html"), html.replace(/(name="mir-proof" content=")\w+/, `$1${sum.digest("hex")}`));
  return "edited.html";
}

test("an edited question neither starts a search nor hides a statement", async () => {
  const [code] = command(site, "lookup", "photo.png", "--json").match(/ISCC:\w+/);
  const digits = genuine.replace("assertion_", "");
  const searching = `${hashOf("named-copy.jpg")}?like=${digits}&similar=${code.replace(":", "%3A")}`;
  const { text } = await chosen(site, withQuestion(await saved(site, `/proof/${genuine}`), searching));
  assert.match(text, /saved proof is about news.test says this file is theirs/);

  const proof = await saved(site, (await chosen(site, "fake-copy.jpg")).proof);
  const unanswerable = withQuestion(proof, `${hashOf("fake-copy.jpg")}?like=${"0".repeat(64)}`);
  has((await chosen(site, unanswerable)).text, "news.test says this file is not theirs");
  has(command(site, "lookup", unanswerable), "news.test says this file is not theirs");
});

test("the proof of a claimed look-alike names the denial wherever it is checked", async () => {
  const proof = await saved(site, (await chosen(site, "fake-copy.jpg")).proof);
  const verdict = command(site, "assertion", "verify", proof, "--file", "fake-copy.jpg");
  assert.match(verdict, /^ACCEPT.*other.test says.*about a similar file: news.test says that this file is not/);
  assert.equal(verdict.match(/ACCEPT/g).length, 1, "a statement about another file is accepted for this one");
  await openedProof(proof);
  await builtInCheckSays("fake-copy.jpg", "Some of the signed records are about exactly this file");
  await look(page, "proof-with-a-caution");
});

test("the reader of a copy can verify the denial, and save its proof alone", async () => {
  await chosen(site, "forwarded-copy.jpg");
  await page.getByText("How we know").click();
  await see(page, "This proof names the copy by its fingerprint");
  await page.getByRole("button", { name: "Verify in my browser" }).click();
  await page.locator(".check[data-outcome=passed]").waitFor();
  await see(page, "About the similar file: news.test says that this file is not theirs");
  await see(page, "The signed index has no statement about this exact file");
  const alone = await page.getByRole("link", { name: "about the similar file only" }).getAttribute("href");
  const text = await openedProof(await saved(site, alone));
  has(text, "news.test says this file is not theirs");
  assert(!(await page.content()).includes(hashOf("forwarded-copy.jpg")), "the denial's own proof names the copy");
});

test("a proof says where its match comes from", async () => {
  const own = await chosen(site, "forwarded-copy.jpg");
  has(await openedProof(await saved(site, own.proof)), FROM_SAVER);
  has(await openedProof(await saved(site, (await opened(site, own.shared)).proof)), FROM_LINK);
  command(site, "proof", "forwarded-copy.jpg", "--out", "own-copy.html");
  has(await openedProof("own-copy.html"), FROM_SAVER);
});

test("the proof of a replaced statement's link says so, and proves the present one", async () => {
  const proof = await saved(site, (await opened(site, `/a/${replaced}`)).proof);
  const text = await openedProof(proof);
  has(text, ABOUT_OLD_LINK);
  has(text, "news.test says that this file is not theirs");
  has((await chosen(site, proof)).text, ABOUT_OLD_LINK);
  has(command(site, "lookup", proof), ABOUT_OLD_LINK);
});

test("the check of an old link's proof names a later denial", async () => {
  const { link, shows } = states.find((state) => state.name === "a later denial by another domain");
  const proof = await saved(site, link.replace("/a/", "/proof/"));
  has(command(site, "assertion", "verify", proof), "news.test says that this file is not theirs");
  has(command(site, "lookup", proof), shows);
});

test("a claim's proof shows its signed values", async () => {
  const { proof } = await opened(site, `/a/${states.find((state) => state.claim).claim}`);
  assert.match(await openedProof(await saved(site, proof)), /amount 149.99/);
});

test("a file whose name is a hash is read", () => {
  const name = hashOf("photo.png");
  copyFileSync(join(files, "forwarded-copy.jpg"), join(files, name));
  has(command(site, "lookup", name), "news.test says is not theirs");
  assert.match(command(site, "assertion", "verify", genuine, "--file", name), /^REJECT.*not about this file/);
  has(command(site, "lookup", `sha256:${name}`), "news.test says this file is theirs");
});

test("a message with a claim's link and a pseudonym is about the link", () => {
  const { claim } = states.find((state) => state.claim);
  assert.match(command(site, "lookup", `Customer ${"7".repeat(64)} sent ${site}/a/${claim}`), /^ACCEPT/);
});

test("the check of a statement's signatures keeps the warning of a node that is out of date", async () => {
  const { node, settled } = states.find((state) => state.node !== site);
  await settled();
  const unknown = "0".repeat(64);
  for (const args of [
    ["assertion", "verify", genuine],
    ["assertion", "verify", `assertion_${unknown}`],
    ["lookup", `${node}/a/${hashOf("photo.png")}?like=${unknown}`],
    ["proof", `${node}/a/${hashOf("photo.png")}?like=${unknown}`],
  ]) {
    has(command(node, ...args), "so it may have missed");
  }
});

test("the check of a proof says that its file is less than a copy", async () => {
  for (const [file, caution] of [
    ["dubbed.webm", "its file differs from a similar file"],
    ["moving.gif", "only a part of its file was compared"],
  ]) {
    has(command(site, "assertion", "verify", await saved(site, (await chosen(site, file)).proof)), caution);
  }
});

test("the proof of an old link keeps its question after the statement is replaced", async () => {
  const link = (await chosen(site, "dubbed.webm")).shared;
  const [id] = talk.match(/assertion_\w{64}/);
  news("assertion", "supersede", id, "talk.webm", "--type", "ISSUED_BY", "--context", "This is the whole talk.");
  command(site, "proof", link, "--out", "old-link.html");
  has((await chosen(site, "old-link.html")).text, "The sound differs");
  has(command(site, "lookup", "old-link.html"), "The sound differs");
});
