// Holds mir.js to the shared vectors. javascript_test.go runs it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { decide } from "../../../../api/pages/js/mir/position.js";

const vectors = JSON.parse(readFileSync(new URL("vectors.json", import.meta.url), "utf8"));
assert(vectors.length > 0, "there are no vectors");
for (const { name, input, result } of vectors) {
  assert.deepEqual({ [name]: decide(input) }, { [name]: result });
  const reversed = { ...input, issuers: input.issuers.toReversed(), statements: input.statements.toReversed() };
  assert.deepEqual({ [name]: decide(reversed).positions }, { [name]: result.positions });
}
