// An editor is shown what a statement means before signing it, and cannot shed a name by changing it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { look, mir, newIssuer, otherNode, patience, see, site } from "../harness.mjs";
import {
  arrive,
  choose,
  file,
  follow,
  hostile,
  lookUp,
  makeIssuer,
  makeKey,
  push,
  say,
  showsAsText,
  signAs,
  type,
} from "./steps.mjs";

test("an editor denies a fake, disputes a statement, and renames the issuer", async (t) => {
  const courier = [...newIssuer("The Courier", "courier.test"), "--identity", "courier.json"];
  const taken = file("harbour at night.jpg");
  mir("issuer", "new", ...courier);
  mir("assert", taken.path, "--type", "ISSUED_BY", "--identity", "courier.json");
  const [theirs] = lookUp(taken);

  const page = await arrive(t, "/sign", "night@gazette.example");
  await page.setViewportSize({ width: 360, height: 800 });
  await makeIssuer(page, hostile);
  await makeKey(page, "Ed");
  const fake = file("fake.jpg");
  await choose(page, "Choose files", fake);
  await see(page, "This server has no statement about this file yet.");
  await type(page, "Context", `Fake. ${hostile}`);
  await push(page, "Sign and publish");
  await page.locator("[name=choice]:focus:invalid").waitFor();
  await look(page, "sign-undecided");

  await say(page, "NOT_ISSUED_BY");
  const previewed = await page.locator("#headline .quoted", { hasText: "is not theirs" }).textContent();
  await showsAsText(page);
  await push(page, "Sign and publish: “This is not from us”");
  await see(page, "Published: 1 of 1.");
  const [denial, ...more] = lookUp(fake);
  assert.deepEqual([denial.type, more], ["NOT_ISSUED_BY", []]);
  const reader = await page.context().newPage();
  await reader.goto(`/a/${fake.hash}`);
  assert.equal(await reader.locator(".headline h2").textContent(), previewed);

  await page.bringToFront();
  await choose(page, "Choose files", taken);
  await page.locator(".others", { hasText: "courier.test says this file is theirs" }).waitFor();
  assert.equal(await page.locator("[name=choice]:checked").count(), 0, "the last choice has become a default");
  await say(page, "DISPUTE");
  for (const [pasted, outcome] of [
    ["the one by the Courier", "is not a link or an ID"],
    [`${site}/a/${denial.id}`, "is about a different file"],
    [theirs.id.toUpperCase(), "courier.test says this file is theirs"],
    [`${site}/a/${taken.hash}?utm_source=mail`, "courier.test says this file is theirs"],
  ]) {
    await type(page, "Link or ID", pasted);
    await page.locator("#headline", { hasText: outcome }).waitFor();
  }
  await see(page, "Your statement will not be in the headline.");
  await look(page, "sign-dispute");
  await signAs(page, "DISPUTE");
  await see(page, "Published: 1 of 1.");
  assert.equal(lookUp(taken).find((a) => a.type === "DISPUTE").signed.disputes, theirs.id);

  await follow(page, "Statements");
  assert(await page.getByRole("searchbox").isVisible(), "a phone has no search field");

  await follow(page, "Domain and name");
  await type(page, "New name", "The Courier");
  await push(page, "Change the name");
  await push(page, "Yes, continue");
  await see(page, "The name has been changed.");
  await see(page, "courier.test uses the same name");
  await showsAsText(page);
  await look(page, "portal-name");
  const deadline = Date.now() + patience;
  do {
    assert(Date.now() < deadline, "the other node does not show the earlier name");
    await reader.goto(`${otherNode}/a/${fake.hash}`);
  } while (!(await reader.getByText("Name when signed").count()));
  await showsAsText(reader);
  mir("assertion", "verify", denial.id);

  assert.match(mir("issuer", "rename", "Courier Media", "--identity", "courier.json"), /is now called "Courier Media"/);
  assert.match(mir("issuer", "show", theirs.issuer.id), /Courier Media.*The Courier/s);

  await page.bringToFront();
  await follow(page, "Audit log");
  await see(page, "night@gazette.example changed the signer's name.");
  await page.locator("li", { hasText: /published a statement about “fake.jpg”.*This is not from us/s }).waitFor();
  assert.doesNotMatch(await page.locator("main").textContent(), /revoked the API key|details of the signing key/);
  await look(page, "portal-audit-files");
});
