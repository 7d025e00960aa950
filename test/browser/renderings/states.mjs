// The rows of the table: states of the record in which an answer must not lose anything.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { ffmpeg, film, speak } from "../answers/clips.mjs";
import { desk, says } from "../answers/readers.mjs";
import { files, mir, patience, site } from "../harness.mjs";

const python = (...args) => execFileSync("/usr/bin/python3", args, { cwd: files });
export const hashOf = (file) => mir("hash", file).slice(0, 64);

/** Returns a desk whose domain publishes its key. */
function anchoredDesk(name, domain) {
  const issuer = desk(name, domain);
  mir("cluster", "publish", domain, "--key", `${name}/issuer-key.pem`);
  mir("issuer", "verify-domain", domain, "--check", "--identity", `${name}/issuer.json`);
  return issuer;
}

const pictures = "fake forwarded photo named moving stolen disputed labelled replaced later".split(" ");
python(fileURLToPath(new URL("../answers/pictures.py", import.meta.url)), ...pictures);
export const news = anchoredDesk("News", "news.test");
const other = anchoredDesk("Other", "other.test");
const robbed = anchoredDesk("Robbed", "robbed.test");

says(news, "fake", "NOT_ISSUED_BY");
other("assert", "fake-copy.jpg", "--type", "ISSUED_BY", "--detail-code");
says(news, "forwarded", "NOT_ISSUED_BY");
export const genuine = says(news, "photo", "ISSUED_BY");

writeFileSync(join(files, "broken.png"), readFileSync(join(files, "photo.png")).subarray(0, 20));
news("assert", "broken.png", "--type", "ISSUED_BY", "--no-content-code");

says(news, "named", "ISSUED_BY");
says(other, "named", "NOT_ISSUED_BY");

says(news, "moving", "ISSUED_BY");
python(
  "-c",
  "from PIL import Image; Image.open('moving.png').save('moving.gif', save_all=True, append_images=[Image.open('named.png')])",
);

film("talk", "our results are good");
speak("dubbed.wav", "our results aren't good");
ffmpeg("-i talk.webm -i dubbed.wav -map 0:v -map 1 -c:v copy dubbed.webm");
export const talk = news("assert", "talk.webm", "--type", "ISSUED_BY", "--detail-code");

const since = new Date().toISOString();
says(robbed, "stolen", "NOT_ISSUED_BY");
mir("key", "new", "--out", "next.pem");
mir("cluster", "publish", "robbed.test", "--key", "next.pem");
mir("key", "link", "robbed.test", "--previous", "Robbed/issuer-key.pem", "--key", "next.pem");
mir(
  "key",
  "compromised",
  "robbed.test",
  "--stolen",
  "Robbed/issuer-key.pem",
  "--since",
  since,
  "--key",
  "next.pem",
  "--yes",
);

says(other, "disputed", "DISPUTE", "--disputes", says(news, "disputed", "ISSUED_BY"), "--context", "It is staged.");
says(news, "labelled", "ISSUED_BY");
says(other, "labelled", "METHOD", "--scope", "AI-generated");
const claimedFirst = says(other, "later", "ISSUED_BY").replace("assertion_", "");
says(news, "later", "NOT_ISSUED_BY");
export const replaced = says(news, "replaced", "ISSUED_BY");
news("assertion", "supersede", replaced, "replaced.png", "--type", "NOT_ISSUED_BY");

const draft = ["--type", "mir.transaction.completed", "--domain", "news.test", "--subject", "7".repeat(64)];
writeFileSync(join(files, "draft.json"), mir("claim", "new", ...draft, "--metadata", '{"amount":"149.99"}'));
writeFileSync(join(files, "claim.json"), mir("claim", "sign", "draft.json", "--key", "News/issuer-key.pem"));
const claim = mir("claim", "submit", "claim.json");

/** Waits until a node's answer has a text. */
async function waitFor(address, text) {
  for (const deadline = Date.now() + patience; ; await pause(100)) {
    const answer = await fetch(address).then((response) => response.text(), String);
    if (answer.includes(text)) return;
    assert(Date.now() < deadline, `GET ${address} gives ${answer}, want ${text}`);
  }
}

// This mirror is out of date, because one of the nodes that it names does not exist.
const outdated = `http://127.0.0.1:${process.env.FREE_PORT}`;
const mirrorArgs = ["mirror", "node1.test", "absent.test", "--listen", new URL(outdated).host, "--data-dir", "mirror"];
const mirror = spawn(process.env.PROGRAM, mirrorArgs, { cwd: files, stdio: "ignore" });
after(() => mirror.kill() && once(mirror, "exit"));
await waitFor(`${site}/assertions?hash=${hashOf("stolen.png")}`, '"keyStolen":true');

/**
 * Waits until the mirror's answers no longer change. For half a minute it waits for the absent node, and gives
 * another warning. Its states come last in the table, so that the others use that time.
 */
async function mirrorSettled() {
  await waitFor(`${outdated}/claims/${claim}`, '"reasons":["missing-log"]');
  await waitFor(`${outdated}/assertions/${genuine}`, '"anchor":"domain"');
  await waitFor(`${outdated}/assertions/${genuine}`, '"domain":"news.test"');
}

/**
 * Each state has the reader's file, and a text that its page must show. It may have the link that the reader opens,
 * and otherwise that is the one which the file's answer shares. `settled` waits until its node's answers are stable.
 */
export const states = [
  {
    name: "a denied look-alike that another domain claims",
    file: "fake-copy.jpg",
    shows: "news.test says is not theirs",
  },
  { name: "a copy of a denied file", file: "forwarded-copy.jpg", shows: "news.test says is not theirs" },
  {
    name: "a later denial by another domain",
    file: "later-copy.jpg",
    link: `/a/${hashOf("later-copy.jpg")}?like=${claimedFirst}-copy`,
    shows: "news.test says a picture like this one is not theirs",
  },
  { name: "a failed search", file: "broken.png", isUnreadable: true, shows: "The search for copies failed" },
  {
    name: "a named speaker",
    file: "named.png",
    link: `/a/${hashOf("named.png")}?domain=other.test`,
    shows: "other.test says this file is not theirs",
  },
  { name: "a first frame", file: "moving.gif", shows: "Only the first frame" },
  { name: "a dubbed sound", file: "dubbed.webm", shows: "The sound differs" },
  { name: "a stolen key", file: "stolen.png", shows: "reported as stolen" },
  { name: "a dispute", file: "disputed.png", shows: "other.test disputes" },
  { name: "a label", file: "labelled.png", shows: "generated by AI" },
  { name: "a replaced statement", file: "replaced.png", link: `/a/${replaced}`, shows: "withdrawn or replaced" },
  { name: "a claim", file: "claim.json", claim, shows: "a transaction was completed" },
  {
    name: "a node that is out of date",
    file: "photo.png",
    node: outdated,
    settled: mirrorSettled,
    shows: "it may have missed",
  },
  {
    name: "a claim at a node that is out of date",
    file: "claim.json",
    claim,
    node: outdated,
    settled: mirrorSettled,
    shows: "may have missed",
  },
].map((state) => ({ node: site, ...state }));
