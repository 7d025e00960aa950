// A page stays open while a colleague changes what it shows.
import assert from "node:assert/strict";
import { test } from "node:test";
import { see } from "../harness.mjs";
import { deny, found, hire } from "./newsroom.mjs";
import * as steps from "./steps.mjs";

/** Saves some fields of a statement's form "Edit", by their labels. */
async function edit(page, address, fields) {
  await page.goto(address);
  await steps.unfold(page, "Edit the title");
  for (const [label, value] of Object.entries(fields)) await steps.type(page, label, value);
  await steps.push(page, "Save");
  await see(page, "Saved.");
}

/** Names a domain, and waits for its records. */
async function nameDomain(page, domain) {
  if (await page.getByText("Use another domain").count()) await steps.unfold(page, "Use another domain");
  await steps.type(page, "Your domain", domain);
  await steps.push(page, "Show the records");
  await see(page, `_mir-verify.${domain}`);
}

test("a page that is out of date says what has happened", async (t) => {
  const founder = await found(t, "stale");
  const { page, fake } = founder;
  const { page: colleague } = await hire(t, founder, "night@stale.example");
  const address = `/portal/assertion?id=${steps.lookUp(fake)[0].id}`;
  const withdrawing = await page.context().newPage();

  await t.test("to a statement's title and note", async () => {
    await withdrawing.goto(address);
    await page.bringToFront();
    await Promise.all([page.waitForResponse("**/assertions/assertion_*"), page.goto(address)]);
    await steps.unfold(page, "Replace this statement");
    await edit(colleague, address, { "Public title": "The harbour fake", "Note for your team": "Legal has seen it." });
    await steps.type(page, "Context", "There was no fire.");
    await steps.push(page, /^Sign and replace: /);
    await steps.unlock(page);
    await see(page, "the title or the tags have changed");
    await see(page.locator("#unsigned"), "The harbour fake");
    assert.equal(steps.lookUp(fake).length, 1, "the page has signed a title that it had not shown");
    await steps.loading(page, () => steps.push(page, /^Sign and replace: /));
    assert.equal(await page.locator("[name=note]").inputValue(), "Legal has seen it.");
  });

  await t.test("to a statement that has been replaced", async () => {
    await withdrawing.bringToFront();
    await steps.unfold(withdrawing, "Withdraw this statement");
    await steps.push(withdrawing, "Sign and withdraw");
    await steps.unlock(withdrawing);
    await see(withdrawing, "this statement has been replaced");
    await steps.loading(withdrawing, () => withdrawing.locator(".message a").click());
    assert.equal(withdrawing.url(), page.url());
  });

  await t.test("to the domain", async () => {
    await page.bringToFront();
    await steps.follow(page, "Domain and name");
    await nameDomain(page, "stael.test");
    await steps.follow(page, "Domain and name");
    await steps.push(page, "Check now");
    await see(page, "The DNS records of stale.test are in place. Your team has also begun a change to stael.test");
    await nameDomain(page, "stale.test");
    await page.waitForURL(/domain=stale/);
    await steps.push(page, "Check now");
    await see(page, /^The DNS records of stale.test are in place.$/);
  });

  await t.test("to a key's record while another domain is awaited", async () => {
    const second = await steps.arrive(t, "/sign", "desk@halfway.example");
    await steps.makeIssuer(second, "Halfway");
    await steps.makeKey(second, "Ed");
    await nameDomain(second, "halfway.test");
    const [token, key] = await steps.recordsMarked(second, "Not found yet");
    steps.addRecords("halfway.test", [token]);
    await steps.push(second, "Check now");
    await see(second, "the record for your key has not been found yet");
    await steps.follow(second, "Domain and name");
    await nameDomain(second, "halfwya.test");
    await steps.follow(second, "Domain and name");
    steps.addRecords("halfway.test", [key]);
    await steps.comeBack(second);
    await see(second, "The DNS records of halfway.test are in place.");
  });

  await t.test("to the person's membership", async () => {
    await colleague.goto("/sign");
    await steps.choose(colleague, "Choose files", steps.file("too late.jpg"));
    await steps.follow(page, "Team");
    await steps.push(page, /^Remove.*night@/);
    await steps.loading(page, () => steps.push(page, "Yes, continue"));
    await steps.signAs(colleague, "ISSUED_BY");
    await see(colleague.locator(".message"), "You are no longer a member of this team");
  });
});

test("statements are not signed again with a title that the list has not shown", async (t) => {
  const page = await steps.arrive(t, "/sign", "desk@latecomer.example");
  await steps.makeIssuer(page, "Latecomer");
  await steps.makeKey(page, "Ed");
  const fake = await deny(page, "early fake.jpg");
  await steps.connectDomain(page, "latecomer.test");
  await see(page.locator("#early"), "early fake.jpg");
  const other = await page.context().newPage();
  const { id } = steps.lookUp(fake)[0];
  await edit(other, `/portal/assertion?id=${id}`, { "Public title": "A new title", "Note for your team": "Newer." });

  await page.bringToFront();
  await steps.push(page, "Sign them again");
  await see(page, "the list has changed");
  await see(page.locator("#early"), "A new title");
  await steps.push(page, "Sign them again");
  await see(page, "Signed again: 1 of 1.");
  await other.goto(`/portal/assertion?id=${steps.lookUp(fake).find(({ revoked }) => !revoked).id}`);
  assert.equal(await other.locator("[name=note]").inputValue(), "Newer.");
  await other.goto(`/a/${id}`);
  await see(other.locator(".headline"), "latecomer.test says");
  assert.equal(await other.getByText("this link names").count(), 0, "the old link looks withdrawn");
});
