// A browser that loses the bottom of a picture is caught, and the codes that it once published can be replaced.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { enter, files, mir, otherNode, see } from "../harness.mjs";
import { arrive, choose, file, follow, makeIssuer, makeKey, push, signAs, unlock } from "./steps.mjs";

/** Draws a photograph and its copy. @param {string} name @param {number} height */
function photograph(name, height) {
  const script = `
import random, sys
from PIL import Image
name, height = sys.argv[1], int(sys.argv[2])
random.seed(name)
clouds = lambda n: Image.frombytes("L", (n, n), random.randbytes(n * n)).resize((500, height), Image.BICUBIC)
photo = Image.blend(clouds(12), clouds(50), 0.3)
photo.save(name + ".png")
photo.save(name + ".jpg")`;
  execFileSync("/usr/bin/python3", ["-c", script, name, String(height)], { cwd: files });
  return { path: join(files, `${name}.png`), copy: `${name}.jpg` };
}

/** Returns what `mir lookup` finds for a picture's copy. @param {{copy: string}} picture */
function foundFor({ copy }) {
  try {
    return JSON.parse(mir("lookup", copy, "--json"));
  } catch (error) {
    return JSON.parse(error.stdout); // the exit code counts only exact matches
  }
}

/**
 * Makes the worker lose the last strip of each picture that has a least width.
 * @param {import("playwright-core").Page} page @param {number} leastWidth
 */
async function loseLastStrip(page, leastWidth) {
  const fault = `{
    const { prototype } = OffscreenCanvasRenderingContext2D;
    const { drawImage } = prototype;
    prototype.drawImage = function (picture, ...box) {
      if (box.length < 8 || box[3] === 128 || picture.width < ${leastWidth}) drawImage.call(this, picture, ...box);
    };
  }`;
  const body = fault + (await (await fetch(`${otherNode}/js/hasher.js`)).text());
  await page.context().route("**/js/hasher.js", (route) => route.fulfill({ body, contentType: "text/javascript" }));
}

test("wrong codes are replaced by choosing the file again", async (t) => {
  const desk = await arrive(t, "/sign", "desk@faulty.example");
  await makeIssuer(desk, "Faulty News");
  await makeKey(desk, "Ed");
  await loseLastStrip(desk, 100); // this spares the known picture, as if there were no self-check
  const pictures = [photograph("slightly-wrong", 524), photograph("very-wrong", 500)];
  await choose(desk, "Choose files", ...pictures, file("voice.opus", "OggS"), file("letter.pdf", "%PDF-1.7"));
  await enter(desk.getByLabel("Yes, already public"), "Space");
  await signAs(desk, "ISSUED_BY");
  await see(desk, "Published: 4 of 4.");
  await see(desk, "Readers will find only this exact file");
  await see(desk, "Take a screenshot of its first page");
  for (const picture of pictures) assert.notEqual(foundFor(picture).compared?.[0].outcome, "no-difference");

  await desk.context().unrouteAll();
  for (const picture of pictures) {
    await follow(desk, "Match a file");
    await choose(desk, "Choose files", picture);
    await see(desk, "Content codes are missing or wrong");
    await see(desk.locator(".additions"), "A new detail code (a rough thumbnail)");
    await push(desk, "Publish the missing details");
    await unlock(desk);
    await see(desk, "Saved.");
    assert.doesNotMatch(await desk.locator("#matches").innerText(), /missing or wrong/);
    const { similar, compared } = foundFor(picture);
    assert.deepEqual([similar[0].grade, compared[0].outcome], ["strong", "no-difference"], picture.copy);
  }

  await loseLastStrip(desk, 0);
  await desk.goto("/");
  await choose(desk, "Choose", { path: join(files, pictures[0].copy) });
  await see(desk, "Your browser drew our test picture incorrectly");
});
