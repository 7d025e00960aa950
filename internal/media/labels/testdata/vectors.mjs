// Holds the look-up page to the shared vectors. labels_test.go runs it.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { labelsOf } from "../../../../api/pages/js/labels.js";

const vectors = JSON.parse(readFileSync(new URL("vectors.json", import.meta.url), "utf8"));
assert(vectors.length > 0, "there are no vectors");
for (const { name, head, zeros, tail, labels } of vectors) {
  const file = new Blob([Buffer.from(head, "latin1"), Buffer.alloc(zeros), Buffer.from(tail, "latin1")]);
  assert.deepEqual(await labelsOf(file), labels, name);
}
