// Holds the browser's signer to the shared vectors. sourcelink_test.go runs it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { attach, onDomain, split } from "../../../../api/pages/js/sourcelink.js";

const vectors = JSON.parse(readFileSync(new URL("vectors.json", import.meta.url), "utf8"));
assert(vectors.length > 0, "there are no vectors");
for (const { context = "", address, signed, own = false } of vectors) {
  if (!signed) {
    assert.throws(() => attach(context, address), /must be a web address/, address);
    continue;
  }
  assert.equal(attach(context, address), signed);
  assert.equal(onDomain(split(signed).link, "herald.test"), own, signed);
}
assert.throws(() => attach("é".repeat(481), "herald.test"), /have 501 characters together/);
