import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createPrivateKey, generateKeyPairSync } from "node:crypto";
import { mkdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { addAuthenticator, enter, files, look, mir, see } from "../harness.mjs";
import {
  addRecords, arrive, choose, comeBack, copy, createKey, currentStep, file, follow, loading, lookUp, makeIssuer, makeKey, passphrase, pick, push, recordsMarked, save, say, signAs, type, unfold, unlock,
} from "./steps.mjs";

async function sign(page, chosen, unlocking = async () => {}) {
  await choose(page, "Choose files", chosen);
  await signAs(page, "ISSUED_BY");
  await unlocking(page);
  await see(page, "Published: 1 of 1.");
  return lookUp(chosen)[0];
}

async function importKey(page, key, typed, outcome) {
  await choose(page, "Key file", key);
  await type(page, "Passphrase of the file", typed);
  await push(page, "Import");
  await see(page, outcome);
}

test("an editor signs first, forgets the key's record, and withdraws a statement", async (t) => {
  const page = await arrive(t, "/portal", "desk@harbour.example");
  await look(page, "portal-new");
  const issuer = await makeIssuer(page, "Harbour News");
  await follow(page, "Overview");
  assert.equal(await copy(page, "Issuer ID"), issuer);
  await follow(page, "Get a key");
  await makeKey(page, "Ed");

  const ferry = file("ferry terminal.jpg"), storm = file("storm.jpg");
  await choose(page, "Choose files", ferry, storm, file("failed.mp4", "<!DOCTYPE html><title>404</title>"));
  await see(page, "the error page of a download");
  await type(page, "Public title (optional): ferry", "The ferry terminal");
  await type(page, "Context", "The morning after the storm.");
  await unfold(page, "Tags, note and privacy");
  await type(page, "Tags", "weather, Q4");
  await type(page, "Note for your team", "embargoed");
  await say(page, "ISSUED_BY");
  await see(page, "says this file is theirs");
  await signAs(page, "ISSUED_BY");
  await see(page, "Published: 2 of 3. The list");
  const [first] = lookUp(ferry);
  assert.deepEqual(first.metadata, {
    displayName: "The ferry terminal", artifactMimeType: "image/jpeg",
    artifactByteSize: ferry.content.length, tags: ["weather", "Q4"],
  });
  assert(first.contextSigned && !JSON.stringify(first).includes("embargoed"));
  await choose(page, "Choose files", storm);
  await signAs(page, "ISSUED_BY");
  await see(page, "You have already said this");
  await signAs(page, "NOT_ISSUED_BY");
  await see(page, "You have said the opposite");

  await follow(page, "Overview");
  await follow(page, "Verify a domain");
  await type(page, "Your domain", "https://www.harbour.test/news");
  await push(page, "Show the records");
  await page.waitForURL(/unchecked/);
  const hint = page.locator(".hint", { hasText: "Changes can take a few minutes" });
  assert.match(await hint.innerText(), /minutes\. When you have saved your changes, choose “Check now”\.$/);
  await comeBack(page);
  assert.match(await hint.innerText(), /minutes\. This page keeps checking\.$/);
  await see(page, "The record that verifies your domain has not been found yet"); // by the live check
  const [token, key] = await recordsMarked(page, "Not found yet");
  addRecords("harbour.test", [token]);
  await comeBack(page);
  await see(page, "Your domain is verified, but the record for your key has not been found yet.");
  await follow(page, "Overview");
  await see(page, "Publish your key in your domain");
  await look(page, "portal-unanchored");
  await follow(page, "Domain and name");
  assert.deepEqual([await recordsMarked(page, "Found"), await recordsMarked(page, "Not found yet")], [[token], [key]]);
  await look(page, "portal-domain");
  addRecords("harbour.test", [key]);
  await comeBack(page);
  await see(page, "The DNS records of harbour.test are in place.");

  await follow(page, "Statements");
  await type(page, "Title, file name", "EMBARGOED ferry");
  await loading(page, () => push(page, "Search"));
  assert.equal(await page.locator("main li").count(), 1);
  await follow(page, "The ferry terminal");
  await unfold(page, "Edit the title");
  await type(page, "Public title", "The terminal");
  await push(page, "Save");
  await page.getByRole("heading", { name: "The terminal" }).waitFor();
  await unfold(page, "Replace this statement");
  assert.equal(await page.locator("[name=choice]:checked").inputValue(), "ISSUED_BY");
  await say(page, "ROLE_SCOPE");
  await type(page, "Details", "publisher");
  await look(page, "portal-assertion");
  await push(page, /^Sign and replace: /);
  await loading(page, () => unlock(page));
  assert.equal(await page.locator("[name=note]").inputValue(), "embargoed");
  await unfold(page, "Withdraw this statement");
  await type(page, "Reason", "Published too early");
  await push(page, "Sign and withdraw");
  await unlock(page, "wrong");
  await see(page, "That passphrase is incorrect");
  await look(page, "unlock");
  await loading(page, () => unlock(page));
  await see(page, "withdrew this statement");
  assert.deepEqual(lookUp(ferry).map((a) => [a.type, a.scope, a.revocation, a.metadata.displayName]).sort(),
    [["ISSUED_BY", null, "SUPERSEDED", "The terminal"], ["ROLE_SCOPE", "publisher", "REVOKED", "The terminal"]]);
  await follow(page, "Statements");
  await pick(page, "Status", "Active");
  await loading(page, () => push(page, "Search"));
  assert.deepEqual(await page.locator("main li a").allTextContents(), ["storm.jpg"]);

  // The editor declines to unlock the published key, so a second key is not endorsed at first.
  await follow(page, "Signing keys");
  await see(page, "Published in your domain");
  await unfold(page, "Create a key");
  await createKey(page, { algorithm: "ES256" });
  await page.getByRole("dialog", { name: "Unlock your key" }).waitFor();
  await page.keyboard.press("Escape");
  await see(page, "Waiting for approval");
  const signer = await page.context().newPage();
  await signer.goto("/sign");
  assert.equal(await currentStep(signer), "Connect your domain");
  await see(signer, "If one of your browsers still has your earlier key");
  await look(signer, "checklist-endorsement");
  await signer.close();
  await push(page, /^Approve/);
  await push(page, "Yes, continue");
  await unlock(page);
  await see(page, "The key has been approved.");
  await unfold(page, "Create a key");
  await makeKey(page, "ES256");
  assert.deepEqual(JSON.parse(mir("issuer", "show", issuer, "--json")).keys.map((one) => one.anchor), ["domain", "endorsement", "endorsement"]);
});

for (const algorithm of ["Ed25519", "ES256"]) {
  test(`a key of ${algorithm} signs, after a reload too, and in a fresh profile`, async (t) => {
    const email = `${algorithm.toLowerCase()}@example.org`, page = await arrive(t, "/sign", email), sent = [];
    page.on("request", (request) => sent.push(request.url(), request.postData()));
    const losePasskey = await addAuthenticator(page), issuer = await makeIssuer(page, algorithm);
    await makeKey(page, algorithm);
    const { id, keyFingerprint } = await sign(page, file(`${algorithm}-1.txt`, `${algorithm} stays here`));
    assert.match(mir("assertion", "verify", id), new RegExp(algorithm));
    await push(page, /^Protect with a passkey/);
    await unlock(page);
    await see(page, "Your passkey now unlocks the key");
    const sealed = await page.evaluate(() => JSON.stringify(localStorage));
    await push(page, /^Use another passkey/);
    await unlock(page);
    await page.waitForFunction((before) => JSON.stringify(localStorage) !== before, sealed);
    await page.clock.setSystemTime(Date.now() - 3_600_000);
    await page.reload();
    await sign(page, file(`${algorithm}-2.jpg`), () => push(page, "Use my passkey"));
    await losePasskey();

    const backup = await save(page, `${algorithm}.pem`, page.getByRole("button", { name: "Save a backup" }));
    const secret = createPrivateKey({ key: readFileSync(backup.path), passphrase }), seed = Buffer.from(secret.export({ format: "jwk" }).d, "base64url");
    const seen = sent.join() + await page.evaluate(() => JSON.stringify(localStorage));
    const forms = [seed.toString("hex"), seed.toString("base64url"), secret.export({ type: "pkcs8", format: "der" }).toString("base64").slice(0, 64)];
    for (const hidden of [...forms, passphrase, "stays here"]) assert(!seen.includes(hidden), hidden);

    const fresh = await arrive(t, `/sign?issuer=${issuer}`, email);
    await see(fresh, `mir-key-${keyFingerprint.slice(0, 8)}.pem`);
    await importKey(fresh, backup, passphrase, "The key is ready.");
    await fresh.reload();
    assert.equal((await sign(fresh, file(`${algorithm}-3.jpg`), unlock)).keyFingerprint, keyFingerprint);

    mkdirSync(`${files}/${algorithm}`);
    const other = String(mir("admin", "issuer", "new", "CLI", "--api-key-file", `${algorithm}.key`).match(/issuer_\w+/));
    assert(mir("issuer", "new", "--issuer", other, "--api-key-file", `${algorithm}.key`, "--identity", `${algorithm}/issuer.json`,
      "--key", backup.path, "--passphrase-file", file("pass", passphrase).path).includes(keyFingerprint));
  });
}

test("an issuer of the command line moves in", async (t) => {
  const issuer = String(mir("admin", "issuer", "new", "Archive", "--api-key-file", "archive.key").match(/issuer_\w+/));
  const locked = ["--passphrase-file", file("pass", passphrase).path], old = file("1962.jpg");
  mir("issuer", "new", "--issuer", issuer, "--api-key-file", "archive.key", ...locked);
  mir("assert", "--hash", old.hash, "--type", "ISSUED_BY", ...locked);
  const page = await arrive(t, "/portal", "archive@example.org");
  await unfold(page, "I already have a signer");
  await type(page, "API key with", readFileSync(`${files}/archive.key`, "utf8").trim());
  await loading(page, () => push(page, "Add the signer"));
  await follow(page, "Match a file");
  await choose(page, "Choose files", old, file("other.jpg"));
  await see(page, "You have not said anything about this exact file");
  await see(page, "The file name “1962.jpg” will be saved, but not published.");
  await look(page, "portal-match");
  await push(page, "Publish the missing details");
  await see(page, "Saved.");
  assert.deepEqual(lookUp(old)[0].metadata, { artifactMimeType: "image/jpeg", artifactByteSize: old.content.length });

  await follow(page, "Sign files");
  await unfold(page, "Import a key");
  const pem = readFileSync(`${files}/.mir/issuer-key.pem`, "utf8"), { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-384" });
  const plain = execFileSync("openssl", ["ecparam", "-genkey", "-name", "prime256v1"]);
  for (const [content, typed, outcome] of [
    [pem, "wrong", "passphrase is incorrect"], [pem.slice(0, 150), passphrase, "cut off"],
    [publicKey.export({ type: "spki", format: "pem" }), passphrase, "has no private key"],
    [privateKey.export({ type: "pkcs8", format: "pem" }), passphrase, "neither Ed25519 nor ES256"],
    [plain, "short", "has no passphrase yet"],
  ]) await importKey(page, file("key.pem", content), typed, outcome);
  const keyCount = () => JSON.parse(mir("issuer", "show", issuer, "--json")).keys.length;
  for (const [answer, outcome, keys] of [["Cancel", "Nothing was changed.", 1], ["Yes, continue", "The key is ready.", 2]]) {
    await importKey(page, file("key.pem", plain), passphrase, "This signer has never had the key");
    await push(page, answer);
    await see(page, outcome);
    assert.equal(keyCount(), keys, `the signer's keys after “${answer}”`);
  }
  await unfold(page, "Import a key");
  await importKey(page, file("key.pem", Buffer.from(`\ufeff${pem.replaceAll("\n", "\r\n")}`, "utf16le")), passphrase, "The key is ready.");

  // More than the node takes at once.
  const many = Array.from({ length: 64 }, (_, i) => file(`fake-${i}.mp4`));
  await choose(page, "Choose files", many[0]);
  const session = await page.context().newCDPSession(page), data = { items: [], files: many.slice(1).map((f) => f.path), dragOperationsMask: 1 };
  for (const type of ["dragEnter", "dragOver", "drop"]) await session.send("Input.dispatchDragEvent", { type, x: 20, y: 400, data });
  await see(page, many[63].hash);
  await signAs(page, "NOT_ISSUED_BY");
  await see(page, "Published: 64 of 64.");
  assert(!JSON.stringify(lookUp(many[63])).includes("fake-"));
  await page.goto(await page.getByRole("link", { name: "Share" }).first().getAttribute("href"));
  await see(page, "says this file is not theirs");

  await page.goto("/portal/assertions?q=1962");
  await see(page, "1962.jpg");
  await follow(page, "Signing keys");
  await unfold(page, `Revoke the key ${lookUp(old)[0].keyFingerprint.slice(0, 8)}`);
  await look(page, "portal-keys");
  await push(page, "Revoke permanently");
  await page.locator("#keys li", { hasText: /ES256.*In use/s }).waitFor();
  assert(lookUp(old)[0].keyRevokedAt);
});
