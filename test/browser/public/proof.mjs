import assert from "node:assert/strict";
import { createPublicKey } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { enter, files, look, mir, otherNode, patience, pictureFolder, see } from "../harness.mjs";
import { choose, claim, disputed, file, open, photo, replaced, sha256, showsAsText, strange, unfold } from "./records.mjs";

test("a saved proof verifies itself without a network", async (t) => {
  const page = await open(t, "/status"), path = join(files, "saved.html");
  await page.locator(".tiles li").filter({ hasText: /cosigned\s*(\d+) of \1\b/ }).nth(1).waitFor({ timeout: 2 * patience });
  await page.goto(`/a/${photo.hash}`);
  await unfold(page);
  const download = page.waitForEvent("download");
  await enter(page.getByRole("link", { name: "Save the proof" }));
  await (await download).saveAs(path);

  const offline = await open(t, pathToFileURL(path).href, { offline: true });
  await see(offline, "The signatures are valid");
  await see(offline, /cosigned it: node\d.test/);
  await look(offline, "proof");
  await offline.pdf({ path: join(pictureFolder, "proof.pdf"), format: "A4" });
  await choose(offline, photo.path);
  await see(offline, "Yes, it is exactly the same");
  await choose(offline, disputed.path);
  await see(offline, "No, this proof is about a different file");
  assert.match(mir("assertion", "verify", path, "--file", photo.path, "--saved-keys"), /ACCEPT.*WHOSE KEYS/s);
  assert.throws(() => mir("assertion", "verify", path, "--file", disputed.path), { status: 1 });
  assert.throws(() => mir("proof", photo.path, "--out", path), /will not be overwritten/);
});

/** Changes a proof's data as a forger would, who also makes a new checksum. */
function forge(page, change) {
  const [, data] = /<script type="application\/json" id="mir-proof">(.*?)<\/script>/s.exec(page);
  const changed = JSON.stringify(JSON.parse(data), change);
  const text = /<article>(.*?)<\/article>/s.exec(page)[1].replace(/<.*?>/gs, "").replaceAll("&#39;", "'");
  return page.replace(data, () => changed).replace(/(?<="mir-proof" content=")\w+/, sha256((text + changed).replace(/\s/g, "")));
}

test("the file, another node's page and the command agree", async (t) => {
  const [offline, lookup] = [await open(t, null, { offline: true }), await open(t, otherNode)];
  const saved = (about) => readFileSync(join(files, mir("proof", about)), "utf8");
  const [good, ofClaim] = [saved(photo.id), saved(claim.id)];
  const swap = (from, to, only) => (name, value) => typeof value === "string" && name === (only ?? name) ? value.replace(from, to) : value;
  const flip = (letter) => (letter === "A" ? "B" : "A");
  for (const [name, content, want] of [
    ["text", good.replaceAll("is theirs", "is not theirs"), "refused"],
    ["type", forge(good, swap("ISSUED_BY", "NOT_ISSUED_BY")), "refused"],
    ["name", forge(good, swap("Harbour News", "Other News")), "refused"],
    ["shown", forge(good, swap("Harbour News", "Other News", "name")), "refused"],
    ["path", forge(good, swap(/(?<=index \d+\n)./, flip)), "refused"],
    ["checkpoint", forge(good, swap(/(?<=— node1\S+ .{20})./, flip)), "refused"],
    ["other-claim", forge(ofClaim, swap("completed", "refunded")), "refused"],
    ["unchanged", forge(good), "passed"],
    ["notepad", Buffer.from(`\ufeff${good.replaceAll("\n", "\r\n")}`, "utf16le"), "passed"],
    ["claim", ofClaim, "passed"],
    ["replaced", saved(replaced.path), "passed"],
    ["strange", saved(strange.hash), "passed"],
  ]) {
    const { path } = file(`${name}.html`, content);
    await offline.goto(pathToFileURL(path).href);
    await lookup.locator("input[type=file]").setInputFiles(path);
    for (const within of [offline, lookup.locator(".result", { has: lookup.getByText(`${name}.html`, { exact: true }) })]) {
      const check = within.locator(".check[data-outcome]:not([data-outcome=running])");
      assert.equal(await check.getAttribute("data-outcome"), want, `${name}: ${await check.textContent()}`);
    }
    assert.equal(await offline.locator(".headline").isVisible(), want === "passed", `the headline of ${name}`);
    if (want === "passed") assert.match(mir("assertion", "verify", path), /^ACCEPT/);
    else assert.throws(() => mir("assertion", "verify", path), { status: 1 }, name);
  }
  await showsAsText(offline.locator("article"));
  await unfold(lookup);
  await showsAsText(lookup.locator(".check[data-outcome]").first());
  assert.match(mir("assertion", "verify", "strange.html"), /CAUTION.*is\s+not\s+verified/s);
  await choose(lookup, file("one-side.html", saved(disputed.id)).path);
  await see(lookup, "A disagreement does not make the file fake");

  // A forger's own key convinces the file, and nobody else.
  mir("key", "new", "--out", "forger.pem");
  const record = mir("claim", "sign", "draft.json", "--key", "forger.pem");
  const { x: pub } = createPublicKey(readFileSync(join(files, "forger.pem"))).export({ format: "jwk" });
  const own = { claim: { record }, "shop.test": { keys: [{ pub, alg: "Ed25519", fingerprint: JSON.parse(record).keyFingerprint }] } };
  const { path } = file("forged.html", forge(ofClaim, (name, value) => own[name] ?? value));
  assert.match(mir("assertion", "verify", path, "--saved-keys"), /^ACCEPT/);
  assert.throws(() => mir("assertion", "verify", path), { status: 1 });
  await lookup.locator("input[type=file]").setInputFiles(path);
  await unfold(lookup.locator(".result", { hasText: "forged.html" }));
  await see(lookup, "shop.test publishes no such key");
});
