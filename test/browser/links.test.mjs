// A person links a shop, and sees who asked.
import assert from "node:assert/strict";
import { test } from "node:test";
import { enter, look, mir, newBrowser, newIssuer, nextLink, press, see } from "./harness.mjs";

test("who asked about me", async () => {
  const name = "Boots <b>& Sons</b>", subject = ["--subject", "ab".repeat(32)];
  mir("key", "new", "--out", "shop.pem");
  mir("cluster", "publish", "boots.test", "--key", "shop.pem");
  mir("issuer", "api-key", "new", "--label", "x", "--scope", "history", "--out", "x.key", ...newIssuer(name, "boots.test"));
  const shop = [...subject, "--api-key-file", "x.key"];
  const code = mir("link", "invite", "--domain", "boots.test", "--key", "shop.pem", ...shop);

  const page = await (await newBrowser()).newPage();
  await page.goto(`/link?code=${code}`);
  await look(page, "link-code-stranger");
  await see(page, "boots.test invites you to link your account");
  await page.getByLabel("Email address").fill("customer@example.org");
  await press(page, "Email me a link");
  await page.goto(await nextLink("customer@example.org"));
  await press(page, "Continue");
  await see(page, "boots.test invites you to link your account");
  await see(page, `The platform's name is “${name}”.`);
  await look(page, "link-code");
  await page.getByRole("link", { name: "No, thanks" }).click();
  assert.equal(mir("link", "status", ...shop), "not linked");

  await page.getByLabel("Link code from a platform").fill('"><b>wrong');
  await press(page, "Continue");
  await see(page, "This server does not know this code.");
  await look(page, "link-code-refused");
  await page.getByLabel("Link code from a platform").fill(code.toLowerCase());
  await press(page, "Continue");
  await enter(page.getByRole("button", { name: "Link without sharing" }));
  await see(page, "The platform is now linked");

  await press(page, "Delete the account");
  await see(page, /will keep their events:\s+boots.test/);
  await look(page, "delete-linked");
  await press(page, "Keep my account");
  await press(page, "Share a summary for boots.test");
  await see(page, "You now share a summary");
  await look(page, "account-linked");

  mir("history", ...shop);
  await page.getByRole("link", { name: "See who asked about you" }).click();
  await see(page, `boots.test (“${name}”) asked about you at boots.test, and found nothing`);
  await see(page, "without a key");
  await look(page, "queries");

  assert.equal(mir("link", "end", ...shop), "ended");
  await page.getByRole("link", { name: "Your account" }).click();
  await see(page, "The link to boots.test ended");
});
