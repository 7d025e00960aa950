import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import readQR from "jsqr";
import { enter, look, mir, pictureFolder, see, site } from "../harness.mjs";
import { disputed, open, photo, showsAsText, strange, unfold } from "./records.mjs";

test("an editor passes a record on", async (t) => {
  const page = await open(t, `/assertions?hash=${disputed.hash}&fbclid=1`, { permissions: ["clipboard-read", "clipboard-write"] });
  await see(page, "harbour.test says this file is theirs");
  await page.locator(".headline").getByText("northlight.test disputes what is said").waitFor();
  assert.match(mir("lookup", `${site}/a/${disputed.hash}.`), /harbour.test says this file is theirs\n(.*\n)?northlight.test disputes/);
  assert.match(await page.locator('meta[property="og:description"]').getAttribute("content"), /^northlight.test disputes/);
  await look(page, "share");
  await enter(page.getByRole("button", { name: "Copy: For a video" }));
  await see(page, "Copied");
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()),
    `---\nMIR Assertion Hash: ${disputed.hash}\nVerify at: ${site}/assertions?hash=${disputed.hash}\n---`);
  const pixels = await page.getByAltText("QR code").evaluate((image) => {
    const canvas = new OffscreenCanvas(192, 192).getContext("2d");
    canvas.drawImage(image, 0, 0, 192, 192);
    return canvas.getImageData(0, 0, 192, 192).data;
  });
  assert.equal(readQR(pixels, 192, 192).data, `${site}/a/${disputed.hash}`);

  const preview = (name) => page.locator(`meta[property="og:${name}"]`).getAttribute("content");
  for (const [name, { hash }] of Object.entries({ disputed, photo, strange })) {
    await page.goto(`/a/${hash}`);
    const picture = Buffer.from(await (await fetch(await preview("image"))).arrayBuffer());
    assert.deepEqual([picture.readUint32BE(16), picture.readUint32BE(20)], [1200, 630]);
    writeFileSync(join(pictureFolder, `preview-${name}.png`), picture);
  }
  assert.equal(await preview("title"), "A signer with no verified domain says this file is not theirs");
  assert.match(await preview("description"), /is not verified/);
  await unfold(page);
  await showsAsText(page.locator("main"));
  await page.goto("/a/harbour");
  await see(page, "is cut off");
  await look(page, "share-refused");
});

test("the manual is at every node", async (t) => {
  const page = await open(t, "/manual");
  await look(page, "manual");
  await enter(page.locator("a[href='/manual/guides/watch-a-domain']"));
  await page.getByRole("heading", { name: "The monitor", exact: true }).waitFor();
  await look(page, "manual-page");
});
