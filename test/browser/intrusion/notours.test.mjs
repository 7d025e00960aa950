// An intruder signs in a newsroom's name, and the alert leads the editor to a corrected answer.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { files, look, mir, newIssuer, see } from "../harness.mjs";
import { eventually } from "../portal/newsroom.mjs";
import * as steps from "../portal/steps.mjs";

const { follow, push } = steps;

test("a newsroom reports a key that is not its own", async (t) => {
  const domain = "harbour-times.test";
  const email = "desk@harbour-times.example";
  const page = await steps.arrive(t, "/portal", email);
  await steps.makeIssuer(page, "Harbour Times");
  await steps.makeKey(page, "Ed");
  await steps.connectDomain(page, domain);
  const genuine = steps.file("The harbour.jpg");
  await steps.choose(page, "Choose files", genuine);
  await steps.signAs(page, "ISSUED_BY");
  await see(page, "Published: 1 of 1.");
  await page.goto("/portal/events");
  await push(page, "Show the second record");
  const eventRecord = `${await steps.copy(page, "Name")}=${await steps.copy(page, "Value")}`;
  steps.addRecords(domain, [eventRecord]);
  await page.waitForURL(/unchecked/);
  await steps.comeBack(page);
  await see(page, "You can send events");
  // Keys that a node first sees within 250 ms are equally old, and this node runs on the real clock.
  await pause(500);

  mir("issuer", "new", ...newIssuer("Intruder", domain));
  const strayKey = ".mir/issuer-key.pem";
  mir("cluster", "publish", domain, "--key", strayKey, "--channel", "dns");
  mir("issuer", "verify-domain", domain, "--check");
  const forged = steps.file("A forged harbour.jpg");
  mir("assert", "--hash", forged.hash, "--type", "ISSUED_BY");
  const reader = await page.context().newPage();
  await reader.goto(`/a/${forged.hash}`);
  await steps.reloadUntil(reader, "Signed with a key that their own domain publishes");
  await reader.getByRole("heading", { name: `${domain} says this file is theirs`, exact: true }).waitFor();

  const mail = await steps.mailWith(email, "This key is not ours");
  const [link] = mail.match(/http\S+not-ours\S+/);
  const [command] = mail.match(/key compromised .*/);
  assert.throws(() => mir(...command.split(" ")), /The key has signed 0 claims and 1 assertion/);
  await page.bringToFront();
  await page.goto(link);
  await see(page, "The key is still published in DNS.");
  await see(page, "Claims: 0. Statements about files: 1.");
  await see(page, "A signer that calls itself “Intruder” uses this key.");
  await push(page, "Sign the report");
  await page.getByRole("dialog").getByText("Your domain still publishes this key").waitFor();
  await push(page, "Yes, continue");
  await steps.unlock(page);
  await see(page, "The report does not count yet");
  await steps.mailWith(email, "has reported the key");
  await look(page, "portal-not-ours");

  // A colleague's key is usually still published, and a correction must work all the same.
  await push(page, "Correct the report");
  await see(page, "Now ask its holder to replace the key.");
  await push(page, "Sign the report");
  await push(page, "Yes, continue");
  await see(page, "Your report has been published.");

  await steps.unfold(page, "Sign with a key file");
  await steps.choose(page, /^Key file/, { path: join(files, strayKey) });
  await push(page, "Sign the report");
  await push(page, "Yes, continue");
  await see(page, "The key in this file is not one of those listed above.");

  mir("cluster", "unpublish", domain, "--key", strayKey);
  await steps.comeBack(page);
  await see(page, "The report counts.");
  await reader.reload();
  await see(reader, "Do not rely on this as the domain's own statement.");

  await follow(page, "Domain and name");
  await follow(page, "Reported");
  await see(page, "This server does not find the key");

  // The link also works while the verification is paused, and resumes it.
  await follow(page, "Domain and name");
  const records = await steps.recordsMarked(page, "Found");
  mir("cluster", "unpublish", domain);
  mir("cluster", "publish", domain, "--txt", `${domain}=taken`);
  assert.throws(() => mir("admin", "issuer", "recheck", String(link.match(/issuer_\w+/))));
  await steps.mailWith(email, "Readers no longer see");
  await page.goto(link);
  await see(page, "Your verification is paused.");
  steps.addRecords(domain, [...records, eventRecord]);
  const [colleagueKey, youngerKey] = ["colleague.pem", "younger.pem"];
  const [colleague] = mir("key", "new", "--out", colleagueKey).match(/[0-9a-f]{64}/);
  mir("key", "new", "--out", youngerKey);
  for (const key of [colleagueKey, youngerKey]) mir("cluster", "publish", domain, "--key", key, "--channel", "dns");
  await push(page, "Check now");
  await page.locator(`#issuer [data-domain="${domain}"]`).waitFor();
  await steps.reloadUntil(page, "It now publishes these keys");

  const own = steps.lookUp(genuine)[0].keyFingerprint;
  for (const key of [own, "0".repeat(64)]) {
    const answer = await page.goto(link.replace(/key=\w+/, `key=${key}`));
    assert.equal(answer.status(), 404, `the page offers to report the key ${key}`);
  }

  // A key that is younger than the reported one cannot correct the report.
  await page.goto(link);
  await steps.unfold(page, "Sign with a key file");
  await steps.choose(page, /^Key file/, { path: join(files, youngerKey) });
  await push(page, "Correct the report");
  const outcome = page.locator(".correction").getByText(/Your correction has been published|Now ask its holder/);
  assert.match(await outcome.textContent(), /does not confirm that it counts/);
  assert(steps.lookUp(forged)[0].keyStolen, "the younger key has cleared the statement");

  // If the report has never counted, there is nothing to clear.
  await page.goto(link.replace(/key=\w+/, `key=${colleague}`));
  await steps.reloadUntil(page, "It now publishes these keys");
  await steps.unfold(page, "Sign with a key file");
  await steps.choose(page, /^Key file/, { path: join(files, youngerKey) });
  await push(page, "Sign the report");
  await push(page, "Yes, continue");
  await push(page, "Correct the report");
  await see(page, "there was nothing to clear");

  // Had the key been a colleague's, a correction would clear its statement. Like a shop's, this browser has no
  // key now, so the node signs with the key for events.
  await page.evaluate(() => localStorage.clear());
  await page.goto(link);
  await push(page, "Correct the report");
  await see(page, "Now ask its holder to replace the key.");
  await eventually(() => assert(!steps.lookUp(forged)[0].keyStolen, "the statement is still flagged"));
});
