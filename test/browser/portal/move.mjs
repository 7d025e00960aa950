import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { join } from "node:path";
import { test } from "node:test";
import { files, look, mir, see } from "../harness.mjs";
import {
  arrive,
  choose,
  connectDomain,
  file,
  follow,
  lookUp,
  makeIssuer,
  passphrase,
  push,
  type,
  unfold,
  unlock,
} from "./steps.mjs";

test("an issuer moves into the portal with its key and its history", async (t) => {
  const key = file("old-key.pem", generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" }));
  const apiKey = join(files, "old.key"),
    identity = ["--identity", join(files, "old-issuer.json")];
  const old = mir("admin", "issuer", "new", "Valley Post", "--api-key-file", apiKey).match(/issuer_[0-9a-f]{32}/)[0];
  mir("issuer", "new", "--issuer", old, "--api-key-file", apiKey, "--key", key.path, ...identity);
  mir("cluster", "publish", "valley.test", "--key", key.path);
  mir(
    "cluster",
    "publish",
    "valley.test",
    "--record",
    mir("issuer", "verify-domain", "valley.test", ...identity).trim(),
  );
  mir("issuer", "verify-domain", "valley.test", "--check", ...identity);
  const story = file("story.txt", "The bridge is open again.");
  mir("assert", story.path, "--type", "ISSUED_BY", ...identity);

  const page = await arrive(t, "/portal", "desk@valley.example");
  const issuer = await makeIssuer(page, "Valley Post");
  await page.goto(`/portal/keys?issuer=${issuer}`);
  await unfold(page, "Import");
  await choose(page, "Key file", key);
  await type(page, "Passphrase of the file", passphrase);
  await push(page, "Import");
  await push(page, "Yes, continue");
  await see(page, "The key is ready.");
  await follow(page, "Domain and name");
  await connectDomain(page, "valley.test");
  await unfold(page, "Move a signer here");
  await type(page, "ID of the old signer", old);
  await look(page, "portal-move");

  // The node reports first that it has lost contact with the old home, and later that it is catching up.
  const reports = [{ health: "no-contact", currentAsOf: "2020-06-01T12:00:00Z" }];
  let askedNode = false;
  await page.route("**/coverage", (route) => {
    askedNode = reports.length === 0;
    if (askedNode) return route.continue();
    const logs = [{ domain: "node1.test", source: "named", ...reports.shift() }];
    return route.fulfill({ json: { time: "2020-06-01T13:00:00Z", logs } });
  });
  await push(page, "Sign the move");
  await page.locator("#sure [value=yes]").click();
  await unlock(page);
  await see(page, "This server may lack what you did at node1.test after");
  await page.locator('#sure [value=""]').click();
  await see(page, "Nothing was changed.");
  assert.equal(lookUp(story)[0].issuer.movedTo, undefined);

  reports.push({ health: "catching-up", currentAsOf: "2020-06-01T12:00:00Z" });
  await push(page, "Sign the move");
  await page.locator("#sure [value=yes]").click();
  await see(page, "The signer has moved here.");
  assert.ok(askedNode, "the move did not wait for the node to catch up");
  assert.equal(lookUp(story)[0].issuer.movedTo.issuerId, issuer);
  await page.goto(`/portal/assertions?issuer=${issuer}`);
  await see(page, story.hash); // the file's name has stayed with the old signer
});
