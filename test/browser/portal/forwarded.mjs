// What a signer sees and decides about the readers who will only have a forwarded copy.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { files, look, see } from "../harness.mjs";
import * as steps from "./steps.mjs";

/** Draws a photograph, and returns it with a smaller copy. */
function photoAndCopy() {
  const script = `
import random
from PIL import Image
random.seed(66)
clouds = lambda side: Image.frombytes("L", (3 * side, 2 * side), random.randbytes(6 * side * side)).resize((640, 426), Image.BICUBIC)
photo = Image.blend(clouds(5), clouds(24), 0.3)
photo.save("square.png")
photo.resize((480, 320), Image.LANCZOS).save("square.jpg", quality=70)`;
  execFileSync("/usr/bin/python3", ["-c", script], { cwd: files });
  return ["square.png", "square.jpg"].map((name) => ({ path: join(files, name) }));
}

test("the signer's preview is what a reader with a copy sees, also after the detail code is added", async (t) => {
  const [photo, copy] = photoAndCopy();
  const desk = await steps.arrive(t, "/sign", "desk@oasis.example");
  await steps.makeIssuer(desk, "The Oasis");
  await steps.makeKey(desk, "Ed");
  await steps.connectDomain(desk, "oasis.test");
  const reader = await desk.context().newPage();
  const read = async () => {
    await reader.goto("/");
    await steps.choose(reader, "Choose", copy);
    return reader.locator(".result .headline h2").textContent();
  };

  await steps.choose(desk, "Choose files", photo);
  await steps.say(desk, "NOT_ISSUED_BY");
  const context = desk.getByLabel(/^Context/);
  await context.fill("\u200fهذه الصورة\u200f مزيفة\u200f");
  assert.equal(await context.inputValue(), "هذه الصورة مزيفة");
  const previewAfter = async (answer) => {
    await desk.getByLabel(answer).check();
    return desk.locator("#copy-headline .quoted").textContent();
  };
  const ifPublic = await previewAfter("Yes, already public");
  await see(desk.locator("#copy-headline"), "No difference was found");
  await look(desk, "sign-forwarded");
  const ifPrivate = await previewAfter("No, or not sure");
  await steps.push(desk, /^Sign and publish: /);
  await see(desk, "Published: 1 of 1.");
  assert.equal(await read(), ifPrivate);
  await see(reader, "هذه الصورة مزيفة");
  assert.equal(await reader.locator(".marked").count(), 0, "a private picture got a detail code");

  await steps.follow(desk, "Match a file");
  await steps.choose(desk, "Choose files", photo);
  await steps.unfold(desk, "Is this picture already public?");
  await steps.push(desk, "Yes, publish its detail code");
  await steps.unlock(desk);
  await see(desk, "The detail code is published");
  assert.equal(await read(), ifPublic);
  await see(reader, "No difference was found");
});
