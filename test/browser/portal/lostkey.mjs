// The only signer's browser loses its key, and she has no backup.
import assert from "node:assert/strict";
import { test } from "node:test";
import { look, see } from "../harness.mjs";
import { deny, found, wantVerified } from "./newsroom.mjs";
import * as steps from "./steps.mjs";

test("the signer offers a lost key's backup, and then a new key with its record", async (t) => {
  const { page, domain, fake } = await found(t, "beacon");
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
  assert(await page.getByText("Have your key endorsed").isHidden(), "she is asked to endorse herself");
  const forAdministrator = await page.context().newPage();
  await forAdministrator.goto(await page.locator(".copy", { hasText: "Link to send" }).locator("pre").textContent());
  assert.deepEqual(
    await steps.recordsMarked(forAdministrator, "Add it"),
    await steps.recordsMarked(page, "Not found yet"),
  );
  await forAdministrator.close();
  await steps.updateRecords(page, domain);
  await wantVerified(await deny(page, "Denied with a new key.jpg", { locked: true }), domain);
});
