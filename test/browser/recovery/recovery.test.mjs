// People lose a passkey or their domain, and get their access back.
import assert from "node:assert/strict";
import { generateKeyPairSync, sign } from "node:crypto";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import {
  addAuthenticator,
  logIn,
  look,
  mir,
  newBrowser,
  newIssuer,
  nextMail,
  patience,
  press,
  see,
} from "../harness.mjs";

/** @typedef {import("playwright-core").Page} Page */

/** Sends a request with a page's session. @param {Page} page @param {string} path @param {object} [body] */
function send(page, path, body, method = "POST") {
  return page.evaluate(
    async ({ path, body, method }) => {
      const headers = { "Content-Type": "application/json" };
      const answer = await fetch(path, { method, headers, body: body && JSON.stringify(body) });
      return { ...(await answer.json()), status: answer.status };
    },
    { path, body, method },
  );
}

/** Opens a new browser, and logs in by a link. @param {string} email */
async function byLink(email) {
  const page = await (await newBrowser()).newPage();
  await logIn(page, email);
  return page;
}

/** @param {Page} page */
async function addPasskey(page) {
  await addAuthenticator(page);
  await press(page, "Add a passkey");
  await see(page, "The passkey has been added.");
}

/** Returns what `mir status --verbose` prints, whatever its exit code. */
function status() {
  try {
    return mir("status", "--verbose");
  } catch (error) {
    return /** @type {{stdout: string}} */ (error).stdout;
  }
}

test("a reported passkey objects, and the operator resets the account", async () => {
  const email = "lost@example.org";
  const phone = await byLink(email);
  await addPasskey(phone);
  const alert = await nextMail(email);
  assert.match(alert, /A passkey was added/);
  assert.match(alert, /^Auto-Submitted: auto-generated/m);
  await send(phone, "/orgs", { name: "Night desk" });

  const laptop = await byLink(email);
  const { passkeys } = await send(laptop, "/auth/passkeys", undefined, "GET");
  const report = await send(laptop, "/auth/lost-device", { since: "2020-01-01T00:00:00Z", passkeys: [passkeys[0].id] });
  assert.equal(report.status, 200, report.error);
  await laptop.reload();
  await see(laptop, "Unless its holder objects");
  await look(laptop, "account-reported");

  await phone.goto("/login");
  await press(phone, "Log in with a passkey");
  await see(phone, "This passkey has been reported as lost.");
  await look(phone, "login-reported");
  await press(phone, "Object to the report");
  await see(phone, "Your objection has been recorded.");
  assert.equal((await send(laptop, "/auth/confirm")).status, 401);
  const account = String(status().match(/(?<=mir admin account reset )acc_\w+/));

  await laptop.goto(String(mir("admin", "account", "reset", account, "--email", "found@example.org").match(/http\S+/)));
  await see(laptop, "found@example.org");
  await look(laptop, "reset");
  await press(laptop, "Log in");
  await see(laptop, "You are back in your account.");
  await see(laptop, "You are an owner");
  await addPasskey(laptop);
  assert.doesNotMatch(status(), /objected/);
});

/** Publishes an issuer's record, and has it verified. @param {Page} page @param {string} path @param {string} domain */
async function verify(page, path, domain) {
  mir("cluster", "publish", domain, "--record", (await send(page, `${path}/domain`, { domain })).record);
  assert((await send(page, `${path}/domain/check`)).verified, `${domain} is not verified`);
}

/** Sets up an owner with an address at their issuer's domain. @param {string} domain */
async function found(domain) {
  const owner = await byLink(`owner@${domain}`);
  const team = await send(owner, "/orgs", { name: "Clinic" });
  const { id } = await send(owner, "/issuers", { name: "Clinic", organisation: team.id });
  await verify(owner, `/issuers/${id}`, domain);
  const { record } = await send(owner, `/issuers/${id}/domain`, { domain });
  const restore = () => {
    mir("cluster", "publish", domain, "--record", record);
    mir("admin", "issuer", "recheck", id);
  };
  return { owner, id, restore };
}

/** Has a buyer verify the domain, and log in by the seller's mailbox. @param {string} id @param {string} domain */
async function sell(id, domain) {
  mir("cluster", "unpublish", domain);
  newIssuer("Buyer", domain);
  const buyer = await byLink(`owner@${domain}`);
  const deadline = Date.now() + patience;
  while (!/UNVERIFIED/.test(mir("admin", "issuer", "show", id))) {
    assert(Date.now() < deadline, "the seller is still verified");
    await pause(100);
  }
  return buyer;
}

/** @param {Page} page @param {string} id of the issuer */
async function wantBarred(page, id) {
  assert.match((await send(page, `/issuers/${id}/events/subject-secret/export`)).error, /may have a new owner/);
  assert.match((await send(page, "/auth/account", undefined, "DELETE")).error, /may have a new owner/);
  await page.goto("/portal");
  await see(page, "may have a new owner");
}

test("a buyer stays out until an earlier passkey confirms that the domain is back", async () => {
  const { owner, id, restore } = await found("clinic.test");
  await addPasskey(owner);
  const buyer = await sell(id, "clinic.test");
  await wantBarred(buyer, id);
  assert.equal((await send(owner, `/issuers/${id}/api-keys`, undefined, "GET")).status, 200);
  assert.equal((await send(owner, "/auth/domain-back", { issuerId: id })).status, 404, "the record is still missing");

  restore();
  await wantBarred(buyer, id);
  assert.equal((await send(buyer, "/auth/domain-back", { issuerId: id })).status, 403);
  await owner.goto("/account/domain");
  await look(owner, "sold-domain");
  assert.equal(await owner.getByLabel("Key file or backup").count(), 0, "a team without keys is asked for one");
  await owner.getByLabel("We control this domain").check();
  await press(owner, "Confirm with my passkey");
  await owner.waitForURL(/portal/);
  assert.equal((await send(buyer, "/auth/confirm")).status, 401, "the intruder's session has gained rights");
  const later = await byLink("owner@clinic.test");
  assert.equal((await send(later, `/issuers/${id}/api-keys`, undefined, "GET")).status, 200);
});

/** Adds a signing key to an issuer, and returns its fingerprint and its file. @param {Page} page @param {string} id */
async function addKey(page, id) {
  const { publicKey, privateKey } = generateKeyPairSync("ed25519");
  const { challenge } = await send(page, `/issuers/${id}/keys/challenge`);
  const added = await send(page, `/issuers/${id}/keys`, {
    publicKey: publicKey.export({ type: "spki", format: "pem" }),
    challenge,
    signature: sign(null, Buffer.from(`mir-key-possession:1:${id}:${challenge}`), privateKey).toString("base64"),
  });
  assert.equal(added.status, 201, added.error);
  const buffer = Buffer.from(privateKey.export({ type: "pkcs8", format: "pem" }));
  return { fingerprint: (added.key ?? added).fingerprint, file: { name: "key.pem", mimeType: "text/plain", buffer } };
}

test("only an unrevoked signing key admits a new session", async () => {
  const { owner, id, restore } = await found("surgery.test");
  const key = await addKey(owner, id);
  const revoked = await addKey(owner, id);
  await send(owner, `/issuers/${id}/keys/${revoked.fingerprint}/revoke`, {});
  const buyer = await sell(id, "surgery.test");
  const signature = Buffer.alloc(64).toString("base64");
  const wrong = { issuerId: id, keyFingerprint: key.fingerprint, time: new Date(), signature };
  assert.match((await send(buyer, "/auth/domain-back", wrong)).error, /does not verify/);
  assert.match((await send(buyer, "/auth/domain-back", { ...wrong, time: new Date(1) })).error, /not recent/);

  const returning = await byLink("owner@surgery.test");
  await wantBarred(returning, id);
  await see(returning, "_mir-verify.surgery.test");
  await press(returning, "Confirm with this browser's signing key");
  await see(returning, "This browser has no signing key");
  await returning.getByLabel("Key file or backup").setInputFiles(revoked.file);
  await press(returning, "Confirm with the key file");
  await see(returning, "This key has been revoked.");
  await returning.getByLabel("We control this domain").check();
  await returning.getByLabel("Key file or backup").setInputFiles(key.file);
  await press(returning, "Confirm with the key file");
  await see(returning, "emailed links do not work yet");
  await see(returning, "This browser can still act for your team.");

  restore();
  await returning.reload();
  await returning.getByLabel("We control this domain").uncheck();
  await returning.getByLabel("Key file or backup").setInputFiles(key.file);
  await press(returning, "Confirm with the key file");
  await returning.waitForURL(/portal/);
  await see(returning, "Addresses at surgery.test no longer give access");
  await wantBarred(buyer, id);
});
