// Checks `concerns` against the pairs of codes that concerns_test.go sends.
import assert from "node:assert/strict";
import { json } from "node:stream/consumers";
import { concerns } from "../../api/pages/js/mir.js";

for (const { Own, Published, Similar } of await json(process.stdin)) {
  const change = { assertion: { artifactHash: "denied" }, codes: [Published] };
  const got = concerns(change, { artifactHash: "upload", codes: [Own] });
  assert.equal(got, Similar, `concerns is ${got} for ${Own} and ${Published}, want ${Similar}`);
}

const page = { changes: [], files: ["gone"] };
assert.equal(concerns(page, { artifactHash: "gone", codes: [] }), true);
assert.equal(concerns(page, { artifactHash: "crop", codes: [], matched: ["gone"] }), true);
assert.equal(concerns(page, { artifactHash: "other", codes: [] }), false);
