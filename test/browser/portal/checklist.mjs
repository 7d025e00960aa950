// A new editor follows the checklist on a phone, and later recovers from the loss of that phone.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { look, newBrowser, see } from "../harness.mjs";
import * as steps from "./steps.mjs";

const { addRecords, choose, file, follow, hostile, lookUp, push, recordsMarked, type } = steps;
const email = "desk@tribune.example";

/** Returns a photograph from the test data of golang.org/x/image, under another name. */
function photo(source, name) {
  const module = execFileSync("go", ["list", "-m", "-f", "{{.Dir}}", "golang.org/x/image"], { encoding: "utf8" });
  return file(name, readFileSync(`${module.trim()}/testdata/${source}`));
}

/** Makes the browser fail to create its next key, as WebKitGTK sometimes does. It runs in the page. */
function failNextKey() {
  crypto.subtle.generateKey = async () => {
    delete crypto.subtle.generateKey;
    throw new DOMException("The operation failed for an operation-specific reason", "OperationError");
  };
}

test("an editor who works alone", async (t) => {
  const page = await steps.arrive(t, "/sign", email);
  await page.setViewportSize(steps.phone);
  const original = photo("blue-purple-pink.png", "Festival.png");
  const fake = photo("blue-purple-pink.lossy.webp", "Festival on fire.webp");

  await t.test("reaches an anchored denial step by step", async () => {
    await steps.makeIssuer(page, "The Tribune");
    assert.equal(await steps.currentStep(page), "Create your signing key");
    assert(await page.getByLabel("Your domain").isHidden(), "the domain is asked for before the key");
    await look(page, "checklist-key");
    await page.evaluate(failNextKey);
    await steps.makeKey(page, "Ed");
    await steps.save(page, "tribune.pem", page.getByRole("button", { name: "Save a backup" }));

    assert.equal(await steps.currentStep(page), "Connect your domain");
    await type(page, "Your domain", "tribune.test");
    await push(page, "Show the records");
    await see(page, "Not found yet");
    await look(page, "checklist-dns");

    // Whoever manages DNS gets a link, and has no account.
    const administrator = await (await newBrowser()).newPage();
    await administrator.goto(await page.locator(".copy", { hasText: "Link to send" }).locator("pre").textContent());
    const records = await recordsMarked(administrator, "Add it");
    assert.deepEqual(records, await recordsMarked(page, "Not found yet"));
    assert.equal(records.length, 2);
    await look(administrator, "checklist-records");
    await administrator.context().close();
    addRecords("tribune.test", records);
    await steps.comeBack(page);
    await see(page, "tribune.test is verified, and publishes your team's key.");

    const rumour = file("rumour.jpg");
    await choose(page, "Choose files", rumour);
    await page.getByRole("radio", { name: "This is not from us" }).press("Space");
    await type(page, "Context", "Fake. We never published this.");
    await steps.typeLink(page, "tribune.test/corrections");
    await push(page, /^Sign and publish/);
    await see(page, "Published: 1 of 1.");
    const [{ type: kind, anchor, issuer, signed }] = lookUp(rumour);
    assert.deepEqual([kind, anchor, issuer.verification.domain], ["NOT_ISSUED_BY", "domain", "tribune.test"]);
    assert.equal(signed.context, "Fake. We never published this. https://tribune.test/corrections");
  });

  await t.test("is warned when a denial would reach their own picture", async () => {
    await page.reload();
    assert.equal(await page.locator(".checklist").count(), 0, "the finished checklist is still shown");
    await choose(page, "Choose files", original);
    await steps.signAs(page, "ISSUED_BY");
    await steps.unlock(page);
    await see(page, "Published: 1 of 1.");
    await choose(page, "Choose files", fake);
    await page.locator("#chosen canvas").waitFor();
    await steps.typeLink(page, "https://elsewhere.test/");
    await steps.say(page, "NOT_ISSUED_BY");
    await see(page, "They can only follow a link to tribune.test.");
    await page.locator("#originals").getByRole("link", { name: "Festival.png" }).waitFor();
    await type(page, "Context", "Fake. There was no fire.");
    await steps.typeLink(page, "https://tribune.test/festival");
    await page.getByLabel(/^Context/).focus();
    await page.locator('#headline a[href="https://tribune.test/festival"]').waitFor();
    await see(page.locator("#headline"), "Fake. There was no fire.");
    await look(page, "sign");
    await steps.unfold(page, "Tags, note and privacy");
    await page.getByLabel("Publish no codes").check();
    await see(page.locator("#copy-headline"), "Only this exact file can be looked up.");
    await page.locator("#originals .caution").waitFor({ state: "detached" });
    await push(page, "Remove Festival on fire.webp");

    await follow(page, "Overview");
    const { y } = await page.locator("h1").boundingBox();
    assert(y < steps.phone.height / 4, `the header and the tabs take ${y} pixels`);
    await follow(page, "Your public page");
    assert.equal(new URL(page.url()).pathname, "/domains/tribune.test");
  });

  await t.test("loses the device with the published key", async () => {
    await page.goto("/sign");
    const since = new Date();
    const forged = file(`${hostile}.jpg`, "signed by the thief");
    await choose(page, "Choose files", forged);
    await steps.signAs(page, "ISSUED_BY");
    await steps.unlock(page);
    await see(page, "Published: 1 of 1.");

    const spare = await steps.reportLoss(t, email, since, "portal-lost");
    await page.reload();
    assert.equal(new URL(page.url()).pathname, "/login");
    await steps.replaceKey(spare, "tribune.test", "portal-lost-dns");
    await steps.declareTheft(spare);
    assert.deepEqual([lookUp(forged)[0].keyStolen, lookUp(original)[0].keyStolen], [true, undefined]);
    assert.equal(await steps.currentStep(spare), "Withdraw what a thief has signed");
    await steps.showsAsText(spare);
    await look(spare, "portal-lost-signed");
    const overview = await spare.context().newPage();
    await overview.goto("/portal");
    await overview.getByRole("link", { name: "Check what it signed" }).waitFor();
    await overview.close();
    await steps.withdrawAll(spare);
    assert.deepEqual([lookUp(forged)[0].revocation, lookUp(original)[0].anchor], ["REVOKED", "domain"]);

    await follow(spare, "Overview");
    await see(spare, "no statement that it signed after the loss is still active");
    assert.equal(
      await spare.getByText("Check what it signed").count(),
      0,
      "the editor is sent back to a finished step",
    );
    await look(spare, "portal-lost-settled");
    assert.equal(
      await spare.getByText("can sign in your name").count(),
      0,
      "the editor is asked to check their own key",
    );
    await follow(spare, "Signing keys");
    const names = await spare.locator("#keys .key").allTextContents();
    assert.equal(new Set(names).size, 2, `the lost key and the new one are called ${names}`);
  });
});
