// Files as people have them: the JPEG of a letter, a browser that adds noise, and a panorama without its end.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { files, mir, newBrowser, newIssuer, see, site } from "../harness.mjs";

const script = `
import random
from PIL import Image, ImageDraw
random.seed("files")
words = "the harbour stays closed until Monday because ferries need repairs".split()
letter = Image.new("RGB", (300, 420), "white")
for y, count in [(40, 2), (62, 5), (75, 4), (88, 5), (110, 1)]:
    ImageDraw.Draw(letter).text((36, y), " ".join(random.sample(words, count)), "black")
letter = letter.resize((600, 840), Image.BICUBIC)
letter.save("letter.png")
letter.save("saved-again.png", compress_level=1)
letter.paste((250, 250, 250), (560, 800, 576, 816))
letter.save("letter.jpg", quality=70)
Image.new("RGB", (640, 480), "white").save("white.png")
clouds = lambda n: Image.frombytes("L", (n, n), random.randbytes(n * n)).resize((750, 400), Image.BICUBIC)
Image.blend(clouds(12), clouds(50), 0.3).convert("RGB").save("view.jpg")
Image.open("view.jpg").save("view.png")
jpeg, png = open("view.jpg", "rb").read(), open("view.png", "rb").read()
open("cut.jpg", "wb").write(jpeg[:-500])
open("cut.png", "wb").write(png[: png.rindex(b"IDAT") - 4])
open("endless.png", "wb").write(png[:-12])
open("panorama.jpg", "wb").write(jpeg[:-2] + b"\\0\\0\\1\\2Panorama_Shot_Info\\0SEFT")`;
execFileSync("/usr/bin/python3", ["-c", script], { cwd: files });

mkdirSync(join(files, "port"));
const identity = ["--identity", "port/issuer.json"];
mir("issuer", "new", ...newIssuer("Port Office", "port-office.test"), ...identity);
for (const name of ["letter.png", "view.jpg"]) mir("assert", name, "--type", "ISSUED_BY", "--detail-code", ...identity);
const found = /This looks like a picture that port-office\.test has published/;

/**
 * Returns the headline for a file, and the file's own code as the page has sent it.
 * @param {import("node:test").TestContext} t @param {string} name @param {string} [prelude] for the page's worker
 */
async function lookUp(t, name, prelude = "") {
  const context = await newBrowser();
  t.after(() => context.close());
  const body = prelude + (await (await fetch(`${site}/js/hasher.js`)).text());
  await context.route("**/js/hasher.js", (route) => route.fulfill({ body, contentType: "text/javascript" }));
  const page = await context.newPage();
  await page.goto(site);
  const search = page.waitForRequest((request) => request.method() === "POST");
  await page.locator("#files").setInputFiles(join(files, name));
  const { code } = (await search).postDataJSON();
  return { code, headline: await page.locator(".result .headline h2").innerText() };
}

for (const name of ["letter.jpg", "panorama.jpg", "endless.png"]) {
  test(`${name} leads to its original`, async (t) => {
    assert.match((await lookUp(t, name)).headline, found);
  });
}

test("a picture that lacks some of its pixels gets no codes", async (t) => {
  const context = await newBrowser();
  t.after(() => context.close());
  const page = await context.newPage();
  for (const name of ["cut.jpg", "cut.png"]) {
    await page.goto(site);
    await page.locator("#files").setInputFiles(join(files, name));
    await see(page, "take a screenshot, and look that up too");
  }
});

test("a blank picture has too little detail, and is not called unreadable", async (t) => {
  const context = await newBrowser();
  t.after(() => context.close());
  const page = await context.newPage();
  await page.goto(site);
  await page.locator("#files").setInputFiles(join(files, "white.png"));
  const answer = await page.locator(".result .headline").innerText();
  assert.match(answer, /This picture shows too little detail to search for copies of it/);
  assert.doesNotMatch(answer, /could not read|screenshot|may find more/);
});

test("a canvas that flips some lowest bits, as Brave's does, leaves a letter's code alone", async (t) => {
  const noise = `{
    const { prototype } = OffscreenCanvasRenderingContext2D;
    const { getImageData } = prototype;
    prototype.getImageData = function (...box) {
      const pixels = getImageData.apply(this, box);
      for (let i = 0; i < 256; i++) pixels.data[(i * 104729) % pixels.data.length] ^= 1;
      return pixels;
    };
  }`;
  const { code, headline } = await lookUp(t, "saved-again.png", noise);
  assert.match(headline, found);
  const { similar } = await (await fetch(`${site}/assertions?similar=${code}`)).json();
  assert(similar[0]?.distance <= 10, `the page's code is ${similar[0]?.distance} bits off, want at most 10`);
});
