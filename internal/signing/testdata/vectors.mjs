// Checks the portal's signing.js against vectors.json.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { lost, missing, neededAfter } from "../../../api/pages/portal/js/signing.js";

const { plans, successors } = JSON.parse(readFileSync(new URL("vectors.json", import.meta.url), "utf8"));
assert(plans.length > 0 && successors.length > 0, "vectors.json has no vectors");

for (const vector of plans) {
  test(vector.name, () => {
    const made = vector.made.map((name) => ({ name }));
    const names = missing(vector, made).map(({ name }) => name);
    assert.deepEqual(names, vector.missing);
    const published = [...(vector.published ?? []), ...names];
    assert.deepEqual(missing({ ...vector, published }, made), [], "a second run would publish more");
  });
}

for (const vector of successors) {
  test(vector.name, () => {
    assert.deepEqual(lost(vector, vector.successor), vector.lost);
    assert.deepEqual(neededAfter(vector, vector.successor), vector.lost);
  });
}

test("a claimed voice message needs a sound code once it is denied", () => {
  assert.deepEqual(neededAfter({ mediaType: "audio/ogg", type: "ISSUED_BY" }, "NOT_ISSUED_BY"), ["sound"]);
});
