// The only signer's browser loses its key, and she has no backup.
import assert from "node:assert/strict";
import { test } from "node:test";
import { look, see } from "../harness.mjs";
import { deny, found, wantVerified } from "./newsroom.mjs";
import * as steps from "./steps.mjs";

test("the signer offers a lost key's backup, and then a new key with its record", async (t) => {
  const { page, domain, email, fake } = await found(t, "beacon");
  await page.evaluate(() => localStorage.clear());
  await page.goto("/sign");
  await see(page, `mir-key-${steps.lookUp(fake)[0].keyFingerprint.slice(0, 8)}.pem`);
  assert.deepEqual(await page.locator("#keyring > details > summary").allTextContents(), [
    "Import a key",
    "Create a key",
  ]);
  assert(await page.getByLabel("Key file").isVisible(), "the form for the backup is folded away");
  await look(page, "sign-lost-key");

  await steps.unfold(page, "Create a key");
  await Promise.all([page.waitForEvent("download"), steps.makeKey(page, "Ed")]);
  await see(page, "Not found yet");
  await page.reload();
  assert.equal(await steps.currentStep(page), "Connect your domain");
  assert(await page.getByText("Have your key approved").isHidden(), "she is asked to endorse herself");
  const forAdministrator = await page.context().newPage();
  await forAdministrator.goto(await page.locator(".copy", { hasText: "Link to send" }).locator("pre").textContent());
  assert.deepEqual(
    await steps.recordsMarked(forAdministrator, "Add it"),
    await steps.recordsMarked(page, "Not found yet"),
  );
  await forAdministrator.close();
  await steps.updateRecords(page, domain);
  await wantVerified(await deny(page, "Denied with a new key.jpg", { locked: true }), domain);

  // A second device needs neither a backup nor DNS, because the first one approves it.
  const second = await steps.arrive(t, "/sign", email);
  await see(second, "approve the new key on that device");
  await steps.unfold(second, "Create a key");
  await steps.makeKey(second, "Ed");
  await see(second, "That device should show this fingerprint");
  await page.goto("/portal");
  await steps.reloadUntil(page, `The key of ${email} is waiting for approval`);
  await steps.follow(page, "Signing keys");
  await steps.push(page, /^Approve/);
  await steps.push(page, "Yes, continue");
  await steps.unlock(page);
  await see(page, "The key has been approved.");
  assert.equal(await page.locator("main li").count(), 3, "the three keys are not listed once each");
  await steps.follow(page, "Overview");
  await see(page, "Nothing needs your attention");
});
