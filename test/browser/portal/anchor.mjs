import assert from "node:assert/strict";
import { test } from "node:test";
import { look, mir, see } from "../harness.mjs";
import { arrive, copy, follow, makeIssuer, makeKey, passphrase, pick, push, type, unfold, unlock } from "./steps.mjs";

test("domain set-up anchors the first key, and that key endorses others", async (t) => {
  const page = await arrive(t, "/portal", "desk@anchor.example");
  const issuer = await makeIssuer(page, "Anchor News");
  const anchors = () => JSON.parse(mir("issuer", "show", issuer, "--json")).keys.map((key) => key.anchor);
  await makeKey(page, "Ed");

  await page.goto(`/portal/domain?issuer=${issuer}`);
  await type(page, "Your domain", "anchor.test");
  await push(page, "Show the record");
  const record = async (name, value) => `${await copy(page, name)}. 300 IN TXT "${await copy(page, value)}"`;
  const token = await record("Name", "Value");
  const key = await record("Name of the key’s record", "Value of the key’s record");
  mir("cluster", "publish", "anchor.test", "--record", token, "--record", key);
  await see(page, "anchor.test is verified");
  while (anchors()[0] !== "domain") await page.reload();

  // The person declines to unlock the first key, so the second one is not endorsed at first.
  await follow(page, "Signing keys");
  await see(page, "Your domain publishes this key.");
  await unfold(page, "Create a key");
  await type(page, "New passphrase", passphrase);
  await type(page, "Repeat passphrase", passphrase);
  await pick(page, "Algorithm", "ES256");
  await push(page, "Create the key");
  await page.getByRole("dialog", { name: "Unlock your key" }).waitFor();
  await page.keyboard.press("Escape");
  await see(page, "This key is not anchored.");
  await look(page, "portal-anchors");
  await push(page, /^Endorse/);
  await page.locator("#sure [value=yes]").click();
  await unlock(page);
  await see(page, "The key is endorsed.");

  await unfold(page, "Create a key");
  await makeKey(page, "ES256");
  assert.deepEqual(anchors(), ["domain", "endorsement", "endorsement"]);
});
