// An owner loses the phone that has her published key and a passkey.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addAuthenticator, enter, look, mir, see } from "../harness.mjs";
import { deny, found, wantVerified } from "./newsroom.mjs";
import * as steps from "./steps.mjs";

const { push } = steps;

/** Adds a passkey with a name, as the account's page does, and confirms the session with it. */
const addPasskey = (page, name) =>
  page.evaluate(async (name) => {
    const { addPasskey, usePasskey } = await import("/auth/ui/common.js");
    await addPasskey(name);
    await usePasskey();
  }, name);

/** Gives a browser a device for passkeys. The result moves them to another browser. */
async function addSecurityKey(page, credentials = []) {
  const session = await page.context().newCDPSession(page);
  await session.send("WebAuthn.enable");
  const abilities = { hasResidentKey: true, hasUserVerification: true, isUserVerified: true };
  const options = { protocol: "ctap2", transport: "usb", ...abilities };
  const device = await session.send("WebAuthn.addVirtualAuthenticator", { options });
  for (const credential of credentials) await session.send("WebAuthn.addCredential", { ...device, credential });
  return async (other) => {
    await addSecurityKey(other, (await session.send("WebAuthn.getCredentials", device)).credentials);
    await session.send("WebAuthn.removeVirtualAuthenticator", device);
  };
}

/** Reports the phone on the laptop, and checks that the phone cannot get back in. */
async function reportPhone(laptop, phone, since) {
  await steps.follow(laptop, "I lost a device");
  await see(laptop, "you will have to wait a week");
  await laptop.locator("[name=sessions]").press("Space");
  await laptop.locator("label", { hasNotText: "Security key" }).locator("[name=passkeys]").press("Space");
  await steps.setTime(laptop.getByLabel("When did you last have it?"), since);
  await look(laptop, "portal-lost-passkeys");
  await push(laptop, "Log it out and revoke its keys");
  await push(laptop, "Yes, continue");
  await see(laptop, "Sessions ended: 1. Keys revoked: 1. Passkeys reported: 1.");
  await see(laptop, "still publishes a revoked key");

  await phone.goto("/portal");
  await push(phone, /passkey/);
  await see(phone.locator(".message"), "reported as lost");
  assert.equal(new URL(phone.url()).pathname, "/login");
}

async function reportSyncedPasskey(page) {
  await steps.unfold(page, "Report another device");
  assert.equal(await page.getByText("you will have to wait a week").count(), 0, "a passkey's holder is told to wait");
  await page.locator("[name=passkeys]").press("Space");
  await steps.setTime(page.getByLabel("When did you last have it?"), new Date());
  await push(page, "Log it out and revoke its keys");
  await push(page, "Yes, continue");
  await see(page, "You have no working passkey left.");
}

async function wantRecovered(page, { domain, fake }) {
  assert.equal(await page.locator(".mark.now, .mark.later, .mark.open").count(), 0, "the checklist is not finished");
  await steps.follow(page, "Sign files");
  await wantVerified(await deny(page, `A new fake of ${domain}.jpg`, { locked: true }), domain);
  await wantVerified(fake, domain);
}

test("an owner reports one passkey, and recovers with the other", async (t) => {
  const owner = await found(t, "lantern");
  const phone = owner.page;
  const laptop = await steps.arrive(t, "/portal", owner.email);
  const moveSecurityKey = await addSecurityKey(phone);
  await addPasskey(phone, "Security key");
  await moveSecurityKey(laptop);
  await addAuthenticator(phone);
  await addPasskey(phone, "Phone");
  const since = new Date();
  await deny(phone, "Denied by the thief.jpg");

  await reportPhone(laptop, phone, since);
  await see(laptop, /can still log in.*:\s+Security key$/);
  await steps.createKey(laptop);
  await enter(laptop.getByRole("dialog").getByRole("button", { name: /passkey/ }));
  await see(laptop, "The key is ready.");
  await steps.updateRecords(laptop, owner.domain);
  await steps.declareTheft(laptop);
  await steps.withdrawAll(laptop);
  await wantRecovered(laptop, owner);
});

test("an owner who has lost her only passkey needs one command and one change of DNS", async (t) => {
  const owner = await found(t, "compass");
  const phone = owner.page;
  await addAuthenticator(phone);
  await push(phone, /^Protect with a passkey/);
  await steps.unlock(phone);
  await see(phone, "Your passkey now unlocks the key");
  const laptop = await steps.arrive(t, "/portal", owner.email);

  await reportPhone(laptop, phone, new Date());
  await see(laptop.locator("#loss"), "ask the server's operator");
  await look(laptop, "portal-lost-waiting");
  await laptop.goto("about:blank"); // the checklist keeps asking, and leaves for /login once the reset ends its session
  await laptop.goto(mir("admin", "account", "reset", owner.email).match(/http\S+/)[0]);
  await steps.loading(laptop, () => push(laptop, "Log in"));
  await laptop.goto("/portal");
  await steps.follow(laptop, "Open the checklist");
  await steps.replaceKey(laptop, owner.domain, "portal-lost-reset");
  await steps.declareTheft(laptop);
  await wantRecovered(laptop, owner);

  // Her next passkey is synced, so she can show it before she reports it, and need not wait.
  await addAuthenticator(laptop);
  await addPasskey(laptop, "Synced");
  await steps.follow(laptop, "I lost a device");
  await reportSyncedPasskey(laptop);
  await look(laptop, "portal-lost-synced");
  await push(laptop, "Cancel the report");
  await see(laptop, "The passkey works again.");
  await reportSyncedPasskey(laptop);
  await push(laptop, "Add a passkey");
  await see(laptop, "The passkey has been added.");
});
