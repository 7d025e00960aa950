// Issuers who sign at one node, and readers who ask another with the command or on a phone.
import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { files, mir, newBrowser, newIssuer, otherNode, patience, pictureFolder } from "../harness.mjs";

mkdirSync(pictureFolder, { recursive: true });

/** Returns a function that runs a command as a new issuer of a domain, and returns its assertion's ID. */
export function desk(name, domain) {
  const identity = ["--identity", `${name}/issuer.json`];
  mkdirSync(join(files, name));
  mir("issuer", "new", ...newIssuer(name, domain, `${name}.key`), ...identity);
  return (...args) => JSON.parse(mir(...args, ...identity, "--json")).assertion.id;
}

export const says = (issuer, name, type, ...flags) =>
  issuer("assert", `${name}.png`, "--type", type, "--detail-code", ...flags);

const viewport = { width: 360, height: 740 };
export const phone = await (await newBrowser({ viewport, baseURL: otherNode })).newPage();
export const oneLine = (text) => text.replace(/\s+/g, " ");
const NEVER = /Nobody has said|CONFLICT|contradict|disagree|conflicting|30 days.*30 days/;

/** Reports whether an answer begins with the first of some texts, and has all the others. */
const reads = (answer, texts) => answer.startsWith(texts[0]) && texts.every((text) => answer.includes(text));

/** Waits until the command gives an answer at the other node. */
export async function commandSays(args, texts) {
  for (const deadline = Date.now() + patience; ; await pause(200)) {
    let printed;
    try {
      printed = mir("lookup", ...args, "--node", otherNode);
    } catch (error) {
      printed = error.stdout; // the exit code counts only exact matches
    }
    printed = oneLine(printed).slice(args[0].length + 1);
    if (reads(printed.split("How we know")[0], texts)) return assert.doesNotMatch(printed, NEVER);
    assert(Date.now() < deadline, `mir lookup ${args} prints "${printed}", want ${texts}`);
  }
}

/** Checks the phone's first screen. The picture is for people. */
export async function screenSays(name, texts) {
  const answer = phone.locator(".reading .headline");
  const shown = oneLine(await answer.innerText());
  await phone.screenshot({ path: join(pictureFolder, `answer-${name}.png`) });
  assert(reads(shown, texts), `${name} reads "${shown}", want ${texts}`);
  assert.doesNotMatch(shown, NEVER);
  const { y, height } = await answer.boundingBox();
  assert(y >= 0 && y + height <= viewport.height, `${name} is from ${y} to ${y + height} px`);
}

export async function lookUp(file) {
  await phone.goto("/");
  await phone.locator("#files").setInputFiles(join(files, file));
}
