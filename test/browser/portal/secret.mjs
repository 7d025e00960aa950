import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { enter, look, mir, see } from "../harness.mjs";
import { addRecords, arrive, comeBack, connectDomain, copy, file, makeIssuer, push, unfold } from "./steps.mjs";

test("a shop that has signed claims itself chooses its subject secret", async (t) => {
  const domain = "cobbler.test";
  mir("key", "new", "--out", "cobbler.pem");
  mir("cluster", "publish", domain, "--key", "cobbler.pem");
  const draft = mir("claim", "new", "--type", "mir.account.created", "--domain", domain, "--subject", "ab".repeat(32));
  const claim = mir("claim", "sign", file("cobbler-draft.json", draft).path, "--key", "cobbler.pem");
  mir("claim", "submit", file("cobbler-claim.json", claim).path);

  const page = await arrive(t, "/portal", "owner@cobbler.example");
  await enter(page.getByLabel("Sign photos"), "ArrowDown");
  await makeIssuer(page, "The Cobbler");
  await connectDomain(page, domain);
  await push(page, "Show the second record");
  addRecords(domain, [`${await copy(page, "Name")}=${await copy(page, "Value")}`]);
  await page.waitForURL(/unchecked/);
  mir("admin", "forget", domain);
  await comeBack(page);
  await page.getByText(`${domain} publishes the key.`, { exact: true }).waitFor();
  await see(page, "Choose your subject secret");
  await look(page, "portal-choose-secret");
  await push(page, "Use a new secret");
  await push(page, "Yes, continue");
  await see(page, "You can send events");

  // The choice can be changed until the first event.
  const secret = "the cobbler's own secret, from before";
  const erased = [{ digest: "cd".repeat(16), erasedAt: "2026-01-02T03:04:05.678Z" }];
  const secretFile = file("cobbler.secret", `${secret}\n`);
  await unfold(page, "Import a secret");
  await page.getByLabel("File with the secret").setInputFiles(secretFile.path);
  await page.getByLabel("File with erased users").setInputFiles(secretFile.path);
  await push(page, "Import the secret");
  await see(page, "is not a list of erased users");
  await page.getByLabel("File with erased users").setInputFiles(file("cobbler.erased", JSON.stringify(erased)).path);
  await push(page, "Import the secret");
  await see(page, "Erased users imported: 1.");

  const downloads = [];
  const both = page.waitForEvent("download", (download) => downloads.push(download) === 2);
  await push(page, "Save the secret");
  await both;
  downloads.sort((a, b) => a.suggestedFilename().localeCompare(b.suggestedFilename()));
  const saved = await Promise.all(downloads.map(async (download) => readFileSync(await download.path(), "utf8")));
  assert.deepEqual(saved, [secret, `${JSON.stringify(erased)}\n`]);
});
