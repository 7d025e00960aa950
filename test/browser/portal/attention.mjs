// An editor learns of contested files, approves a colleague's key, and cleans up after a lost laptop.
import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { enter, files, look, mir, newBrowser, newIssuer, nextMail, see } from "../harness.mjs";
import * as steps from "./steps.mjs";

const { arrive, choose, file, follow, hostile, loading, mailWith, push, reloadUntil, signAs, type, unlock } = steps;

async function sign(page, kind, ...chosen) {
  await choose(page, "Choose files", ...chosen);
  await signAs(page, kind);
}

/** Approves the key that is waiting, and returns the question that the admin was asked. */
async function approve(admin) {
  await follow(admin, "Overview");
  await loading(admin, () => enter(admin.getByRole("link", { name: /^Review the key/ })));
  await look(admin, "portal-key-request");
  await push(admin, /^Approve/);
  const question = await admin.locator("#sure p").textContent();
  await push(admin, "Yes, continue");
  await unlock(admin);
  await see(admin, "The key has been approved. You do not need");
  return question;
}

test("a newsroom under attack", async (t) => {
  const chief = "chief@courier.example";
  const editor = await arrive(t, "/portal", chief);
  const issuer = await steps.makeIssuer(editor, "Coast Courier");
  await steps.makeKey(editor, "Ed");
  await steps.connectDomain(editor, "courier.test");
  const photos = [`${hostile}.jpg`, "Lifeboat launch.jpg", "Harbour wall at dawn.jpg"].map((name) => file(name));
  await sign(editor, "ISSUED_BY", ...photos);
  await see(editor, "Published: 3 of 3.");
  await follow(editor, "Overview");
  await see(editor, "Nothing needs your attention");

  await t.test("contested files and a namesake need attention", async () => {
    const rival = newIssuer("Coast Courier", "courier-news.test");
    mkdirSync(join(files, "rival"));
    const identity = ["--identity", join(files, "rival", "issuer.json")];
    mir("issuer", "new", ...rival, ...identity);
    mir("assert", photos[1].path, "--type", "ISSUED_BY", "--context", hostile, ...identity);
    const mail = await mailWith(chief, "has contested");
    assert.match(mail, new RegExp(`courier-news.test also says this file is theirs:\\s+${photos[1].hash}`));
    assert(!mail.includes("onerror"), "the mail quotes the other issuer");
    await reloadUntil(editor, "could be mistaken for you");
    await look(editor, "portal-attention");
    mir("assert", photos[0].path, "--type", "DISPUTE", ...identity);
    await reloadUntil(editor, "contests 2 of your files");
    await steps.showsAsText(editor);

    await loading(editor, () => enter(editor.getByRole("link", { name: /^Review:/ })));
    await see(editor, "also says this file is theirs.");
    assert.equal(await editor.locator("main li").count(), 2);
    await editor.goto(mail.match(/http\S+assertion\?\S+/)[0]);
    assert.equal(await editor.locator(".contested blockquote").textContent(), hostile);
    await steps.showsAsText(editor);
    await look(editor, "portal-contested");

    const storageState = await editor.context().storageState();
    const plain = await (await newBrowser({ javaScriptEnabled: false, storageState })).newPage();
    await plain.goto("/portal");
    await follow(plain, "Lifeboat launch.jpg");
    await see(plain, "also says this file is theirs.");
    await plain.context().close();

    await follow(editor, "Overview");
    await push(editor, /^Dismiss: .*contests/);
    await see(editor, "The item has been dismissed");
    assert.equal(await editor.getByRole("heading", { name: /contests/ }).count(), 0);
    await follow(editor, "Statements");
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
  const report = file("Mayor resigns.jpg");
  const label = hostile.slice(0, 60);

  await t.test("a member creates a key, which an admin approves", async () => {
    await loading(laptop, () => push(laptop, "Join"));
    await follow(laptop, "Get a key");
    await steps.createKey(laptop, { label });
    await see(laptop, "Your admins have been asked to approve the key.");
    assert(await laptop.getByLabel("New passphrase").isHidden());
    await look(laptop, "sign-waiting");
    const [fingerprint] = (await laptop.locator("#held .caution").textContent()).match(/(\w{8} ){7}\w{8}/);
    await mailWith(chief, "asks you to approve");
    assert((await approve(editor)).includes(fingerprint));
    await mailWith(email, "has approved");

    await sign(laptop, "ISSUED_BY", report);
    await see(laptop, "Published: 1 of 1.");
    assert.equal(steps.lookUp(report)[0].anchor, "endorsement");
    const signed = editor.getByRole("link", { name: `See what it signed: ${label}` });
    while (!(await signed.count())) await editor.reload();
    await look(editor, "portal-team-signing-keys");
    await loading(editor, () => enter(signed));
    assert.deepEqual(await editor.locator("main li a").allTextContents(), ["Mayor resigns.jpg"]);
    assert((await editor.locator("[name=key] :checked").textContent()).includes(email), "the filter names no owner");
    assert.equal(await editor.locator("[onerror]").count(), 0);
  });

  let phone;
  await t.test("the editor loses the laptop whose key has endorsed the member's", async () => {
    await follow(editor, "Sign files");
    const since = new Date();
    const forged = file("Harbour closed.jpg");
    await sign(editor, "ISSUED_BY", forged);
    await unlock(editor);
    await see(editor, "Published: 1 of 1.");

    phone = await steps.reportLoss(t, chief, since);
    await steps.replaceKey(phone, "courier.test", "portal-lost-team");
    const alerts = await phone.evaluate(async (id) => {
      const answer = await fetch("/feed/events?types=signing-key.unanchored", { headers: { "X-Issuer": id } });
      return (await answer.json()).events.map((event) => event.data.keyFingerprint);
    }, issuer);
    assert.deepEqual(alerts, [steps.lookUp(report)[0].keyFingerprint]);
    const overview = await phone.context().newPage();
    await overview.goto("/portal");
    await see(overview, "is signing without approval");
    const meanwhile = file("Tide tables.jpg");
    await sign(laptop, "ISSUED_BY", meanwhile);
    await laptop.locator("#signed li", { hasText: "Tide tables.jpg" }).waitFor();
    assert.equal(steps.lookUp(meanwhile)[0].anchor, "home");

    await phone.bringToFront();
    assert.equal(await steps.currentStep(phone), "Approve your team's other keys");
    await look(phone, "portal-lost-colleagues");
    await push(phone, /^Approve/);
    await push(phone, "Yes, continue");
    await see(phone, "All of your team's keys are approved.");
    await steps.declareTheft(phone);
    await steps.withdrawAll(phone);
    assert.deepEqual(
      [steps.lookUp(forged)[0].revocation, steps.lookUp(meanwhile)[0].anchor],
      ["REVOKED", "endorsement"],
    );
    await overview.reload();
    assert.equal(await overview.getByText("is signing without approval").count(), 0);
  });

  await t.test("the commands show the same", async () => {
    const apiKey = await phone.evaluate(async (path) => {
      const request = {
        method: "POST",
        headers: { "Content-Type": "application/json" },
        body: '{"label":"desk","scopes":["manage"]}',
      };
      return (await (await fetch(path, request)).json()).apiKey;
    }, `/issuers/${issuer}/api-keys`);
    const flags = ["--issuer", issuer, "--api-key-file", file("courier-api.key", Buffer.from(apiKey)).path];
    const [, namesake] = mir("watch", "attention", ...flags).match(/^namesake .* courier-news\.test +(\S+)$/m);
    assert.doesNotMatch(mir("watch", "dismiss", namesake, ...flags), /namesake/);
    const [, key] = mir("issuer", "key", "team", ...flags).match(/^(\w{8})\w+ +active /m);
    assert.match(mir("issuer", "key", "label", key, "Work laptop", ...flags), /acc_\w+ +Work laptop$/);
  });
});
