// An editor replaces a key and then the domain, and an early denial stays provable.
import assert from "node:assert/strict";
import { test } from "node:test";
import { look, mir, see } from "../harness.mjs";
import * as steps from "./steps.mjs";

const { follow, lookUp, push, recordsMarked, unfold, unlock } = steps;

test("a newsroom replaces its key and its domain", async (t) => {
  const page = await steps.arrive(t, "/portal", "desk@gazette.example");
  await steps.makeIssuer(page, "Valley Gazette");
  await steps.makeKey(page, "Ed");
  await steps.connectDomain(page, "valley-gazette.test");
  const fake = steps.file("An early fake.jpg");
  await steps.choose(page, "Choose files", fake);
  await steps.signAs(page, "NOT_ISSUED_BY");
  await see(page, "Published: 1 of 1.");

  await follow(page, "Signing keys");
  await see(page, "This browser has the key.");
  assert(await page.getByText("Keep your earlier statements").isHidden(), "there is nothing to confirm yet");
  await unfold(page, "Create a key");
  await steps.createKey(page);
  await unlock(page);
  await see(page, "The key is ready.");
  await unfold(page, /^Publish the key/);
  const [name, value] = await page.locator(".record[data-key] pre").allTextContents();
  steps.addRecords("valley-gazette.test", [`${name}=${value}`]);
  await push(page, "Check now");
  await page.locator(".record[data-key]").waitFor({ state: "detached" });
  await unfold(page, `Revoke the key ${lookUp(fake)[0].keyFingerprint.slice(0, 8)}`);
  await push(page, "Revoke permanently");
  await see(page, "your current key vouches for what it signed before");

  await follow(page, "Domain and name");
  await unfold(page, "Use another domain");
  await steps.connectDomain(page, "hill-post.test");
  await see(page, "You have moved from valley-gazette.test to hill-post.test.");
  await look(page, "portal-handover");
  await push(page, "Confirm and sign");
  await unlock(page);
  await see(page, "Your confirmation has been published.");

  // The new domain has never published the key that signed the denial.
  assert.equal((await recordsMarked(page, "Found")).length, 2);
  assert.match(mir("lookup", fake.hash, "--domain", "hill-post.test"), /since moved to hill-post\.test/);
});
