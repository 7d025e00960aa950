// A person links a shop, and sees who asked.
import assert from "node:assert/strict";
import { test } from "node:test";
import { logIn, look, mir, newBrowser, newIssuer, press, see } from "./harness.mjs";

test("who asked about me", async () => {
  const name = "Boots <b>& Sons</b>", subject = ["--subject", "ab".repeat(32)];
  mir("key", "new", "--out", "shop.pem");
  mir("cluster", "publish", "boots.test", "--key", "shop.pem");
  mir("issuer", "api-key", "new", "--label", "x", "--scope", "history", "--out", "x.key", ...newIssuer(name, "boots.test"));
  const shop = [...subject, "--api-key-file", "x.key"];
  const code = mir("link", "invite", "--domain", "boots.test", "--key", "shop.pem", ...shop);

  const page = await (await newBrowser()).newPage();
  await logIn(page, "customer@example.org");
  for (const answer of ["No, thanks", "Accept"]) {
    assert.equal(mir("link", "status", ...shop), "not linked");
    await page.getByLabel("Invitation from a platform").fill(code.toLowerCase());
    await press(page, "Show it");
    await see(page, `boots.test (${name}) invites you`);
    await press(page, answer);
    await see(page, answer === "Accept" ? /^Linked\.$/ : "Nothing was linked.");
  }
  await press(page, "Share boots.test");
  await see(page, "Shared with the others");
  await look(page, "account-linked");

  mir("history", ...shop);
  await page.getByRole("link", { name: "See who asked about you" }).click();
  await see(page, `${name} (boots.test) asked about you at boots.test, and found nothing`);
  await see(page, "without a key");
  await look(page, "queries");

  assert.equal(mir("link", "end", ...shop), "ended");
  await page.getByRole("link", { name: "Your account" }).click();
  await see(page, "The link to boots.test ended");
});
