// An editor learns of contested files, approves a colleague's key, and cleans up after a lost laptop.
import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { enter, files, look, mir, newBrowser, newIssuer, nextMail, see, tabTo } from "../harness.mjs";
import * as steps from "./steps.mjs";

const { arrive, choose, copy, file, follow, hostile, loading, passphrase, push, signAs, type, unlock } = steps;

/** Waits for the next mail to an address that contains a text. */
async function mailWith(to, text) {
  for (;;) {
    const mail = await nextMail(to);
    if (mail.includes(text)) return mail;
  }
}

/** Reloads a page until it shows a text, which the node's feed adds a moment after its cause. */
async function reloadUntil(page, text) {
  for (let tries = 0; !(await page.locator("main").textContent()).includes(text); tries++) {
    assert(tries < 100, `the page never shows ${text}`);
    await page.reload();
  }
}

async function sign(page, kind, ...chosen) {
  await choose(page, "Choose files", ...chosen);
  await signAs(page, kind);
}

async function requestKey(page, label) {
  await type(page, /^Label/, label);
  await type(page, "New passphrase", passphrase);
  await type(page, "Repeat passphrase", passphrase);
  await push(page, "Create the key");
  await see(page, "Your admins have been asked to approve the key.");
}

/** Approves the key that is waiting, and returns the question that the admin was asked. */
async function approve(admin, pictureName) {
  await follow(admin, "Overview");
  await loading(admin, () => enter(admin.getByRole("link", { name: /^Review the key/ })));
  if (pictureName) await look(admin, pictureName);
  await push(admin, /^Approve/);
  const question = await admin.locator("#sure p").textContent();
  await push(admin, "Yes, continue");
  await unlock(admin);
  await see(admin, "The key has been approved and endorsed.");
  return question;
}

test("a newsroom under attack", async (t) => {
  const chief = "chief@courier.example";
  const editor = await arrive(t, "/portal", chief);
  const issuer = await steps.makeIssuer(editor, "Coast Courier");
  await steps.makeKey(editor, "Ed");
  const photos = [`${hostile}.jpg`, "Lifeboat launch.jpg", "Harbour wall at dawn.jpg"].map((name) => file(name));
  await sign(editor, "ISSUED_BY", ...photos);
  await see(editor, "Published: 3 of 3.");
  await follow(editor, "Domain and name");
  await type(editor, "Your domain", "courier.test");
  await push(editor, "Show the record");
  const record = async (name, value) => `${await copy(editor, name)}. 300 IN TXT "${await copy(editor, value)}"`;
  const records = [
    await record("Name", "Value"),
    await record("Name of the key’s record", "Value of the key’s record"),
  ];
  mir("cluster", "publish", "courier.test", "--record", records[0], "--record", records[1]);
  await see(editor, "courier.test is verified");
  await follow(editor, "Overview");
  await see(editor, "Nothing needs your attention");

  await t.test("contested files and a namesake need attention", async () => {
    const rival = newIssuer("Coast Courier", "courier-news.test");
    mkdirSync(join(files, "rival"));
    const identity = ["--identity", join(files, "rival", "issuer.json")];
    mir("issuer", "new", ...rival, ...identity);
    mir("assert", photos[1].path, "--type", "ISSUED_BY", ...identity);
    assert.doesNotMatch(await mailWith(chief, "has contested"), /courier-news/);
    await reloadUntil(editor, "could be mistaken for you");
    await look(editor, "portal-attention");
    mir("assert", photos[0].path, "--type", "DISPUTE", ...identity);
    await reloadUntil(editor, "contests 2 of your files");
    await steps.showsAsText(editor);

    await loading(editor, () => enter(editor.getByRole("link", { name: /^Review:/ })));
    await see(editor, "also claims this file.");
    assert.equal(await editor.locator("main li").count(), 2);
    await look(editor, "portal-contested");

    const storageState = await editor.context().storageState();
    const plain = await (await newBrowser({ javaScriptEnabled: false, storageState })).newPage();
    await plain.goto("/portal");
    await follow(plain, "Lifeboat launch.jpg");
    await see(plain, "also claims this file.");
    await plain.context().close();

    await follow(editor, "Overview");
    await push(editor, /^Dismiss: .*contests/);
    await see(editor, "The item has been dismissed");
    assert.equal(await editor.getByRole("heading", { name: /contests/ }).count(), 0);
    await follow(editor, "My assertions");
    await editor.setViewportSize({ width: 360, height: 800 });
    assert(await editor.getByRole("searchbox").isVisible());
    await editor.setViewportSize({ width: 1280, height: 800 });
    await steps.pick(editor, "Status", "Contested");
    await loading(editor, () => push(editor, "Search"));
    assert.equal(await editor.locator("main li").count(), 2);
  });

  const email = "reporter@courier.example";
  await follow(editor, "Team");
  await type(editor, "Email address", email);
  await push(editor, "Invite");
  await nextMail(email);
  const laptop = await arrive(t, "/portal", email);
  const forged = file("Mayor resigns.jpg");
  const label = hostile.slice(0, 60);

  await t.test("a member creates a key, which an admin approves", async () => {
    await loading(laptop, () => push(laptop, "Join"));
    await follow(laptop, "Get a key");
    await requestKey(laptop, label);
    assert(await laptop.getByLabel("New passphrase").isHidden());
    await look(laptop, "sign-waiting");
    const [fingerprint] = (await laptop.locator("#held .caution").textContent()).match(/(\w{8} ){7}\w{8}/);
    await mailWith(chief, "asks you to approve");
    assert((await approve(editor, "portal-key-request")).includes(fingerprint));
    await mailWith(email, "has approved");

    await sign(laptop, "ISSUED_BY", forged);
    await see(laptop, "Published: 1 of 1.");
    assert.equal(steps.lookUp(forged)[0].anchor, "endorsement");
    const signed = editor.getByRole("link", { name: `See what it signed: ${label}` });
    while (!(await signed.count())) await editor.reload();
    await look(editor, "portal-team-signing-keys");
    await loading(editor, () => enter(signed));
    assert.deepEqual(await editor.locator("main li a").allTextContents(), ["Mayor resigns.jpg"]);
    await see(editor.locator("main li"), email);
    assert.equal(await editor.locator("[onerror]").count(), 0);
  });

  await t.test("the member loses the laptop", async () => {
    const phone = await arrive(t, `/portal?issuer=${issuer}`, email);
    await phone.setViewportSize({ width: 360, height: 800 });
    await follow(phone, "I lost a device");
    await enter(phone.locator("[name=sessions]"), "Space");
    assert(await phone.locator("[name=keys]").isChecked());
    const since = phone.getByLabel("When did you last have it?");
    await tabTo(since);
    await since.fill("2026-01-01T08:00"); // the order of a date's fields depends on the system
    await look(phone, "portal-lost");
    await push(phone, "Log it out and revoke its keys");
    await push(phone, "Yes, continue");
    await see(phone, "Sessions ended: 1. Keys revoked: 1.");
    await laptop.reload();
    assert.equal(new URL(laptop.url()).pathname, "/login");

    await requestKey(phone, "Phone");
    await approve(editor);
    await push(phone, "Select all");
    await look(phone, "portal-lost-signed");
    await push(phone, "Revoke the selected assertions");
    await push(phone, "Yes, continue");
    await see(phone, "Revoked 1 of 1.");
    await see(phone, "No active assertion was signed");
    assert.equal(steps.lookUp(forged)[0].revocation, "REVOKED");
  });

  await t.test("the commands show the same", async () => {
    const apiKey = await editor.evaluate(async (path) => {
      const request = { method: "POST", headers: { "Content-Type": "application/json" }, body: '{"label":"desk"}' };
      return (await (await fetch(path, request)).json()).apiKey;
    }, `/issuers/${issuer}/api-keys`);
    const flags = ["--issuer", issuer, "--api-key-file", file("courier-api.key", Buffer.from(apiKey)).path];
    const [, namesake] = mir("watch", "attention", ...flags).match(/^namesake .* courier-news\.test +(\S+)$/m);
    assert.doesNotMatch(mir("watch", "dismiss", namesake, ...flags), /namesake/);
    const [, phoneKey] = mir("issuer", "key", "team", ...flags).match(/^(\w{8})\w+ +active .* Phone$/m);
    assert.match(mir("issuer", "key", "label", phoneKey, "Work phone", ...flags), /acc_\w+ +Work phone$/);
  });
});
