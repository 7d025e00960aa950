// The ways in which a reader hands over a forwarded picture: pasting, dropping and sharing from another app.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { enter, files, look, see } from "../harness.mjs";
import { choose, news, open, sha256, stranger, unfold, unknown } from "./records.mjs";

const phone = { viewport: { width: 360, height: 640 } };
const published = "harbour.test has published a picture that looks like this one";

const [original, copy] = ["quay.png", "forwarded.png"].map((name) => join(files, name));
const ffmpeg = (...args) => execFileSync("ffmpeg", ["-v", "error", ...args]);
ffmpeg("-f", "lavfi", "-i", "mandelbrot=start_scale=0.02", "-frames", "1", original);
ffmpeg("-i", original, "-vf", "scale=320:-2", copy);
const id = news("assert", original, "--type", "ISSUED_BY");
const copyBytes = [...readFileSync(copy)];

test("a pasted copy of a newsroom's picture leads with the newsroom", async (t) => {
  const page = await open(t, "/", { ...phone, permissions: ["clipboard-read", "clipboard-write"] });
  await page.evaluate((bytes) => {
    const picture = new Blob([new Uint8Array(bytes)], { type: "image/png" });
    return navigator.clipboard.write([new ClipboardItem({ "image/png": picture })]);
  }, copyBytes);
  await page.keyboard.press("ControlOrMeta+V");
  await page.getByRole("heading", { name: published, level: 2 }).waitFor();
  await see(page, "Not compared in detail");
  const colours = await page.locator(".thumbnail").evaluate((canvas) => {
    const { data } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
    return new Set(new Uint32Array(data.buffer)).size;
  });
  assert(colours > 100, "the thumbnail is blank");
  await enter(page.getByRole("button", { name: "Paste a picture" })); // a phone has no Ctrl-V
  await page
    .locator(".result", { hasText: "Pasted picture" })
    .getByRole("heading", { name: published, level: 2 })
    .waitFor();
  await look(page, "lookup-copy");
});

test("a reader whose browser cannot read a picture is told what to try", async (t) => {
  const page = await open(t, "/");
  await choose(page, { name: "phone.heic", mimeType: "image/heic", buffer: Buffer.from("\0\0\0\x18ftypheic") });
  await see(page, "take a screenshot, and look that up too");
});

test("a reader compares copies on the share page", async (t) => {
  const page = await open(t, `/a/${sha256(readFileSync(original))}`);
  await unfold(page);
  await see(page, id);
  await choose(page, original);
  await see(page, "Yes, your copy is exactly the file");
  await choose(page, unknown.path);
  await see(page, "Your copy does not match this file.");
  const session = await page.context().newCDPSession(page);
  const data = { items: [], files: [copy], dragOperationsMask: 1 };
  for (const type of ["dragEnter", "dragOver", "drop"]) {
    await session.send("Input.dispatchDragEvent", { type, x: 600, y: 400, data });
  }
  await see(page, "Your copy looks like this file");
  await look(page, "share-compared");

  // Only a stranger says what this file of the newsroom's looks like.
  const uncoded = join(files, "uncoded.png");
  ffmpeg("-i", original, "-vf", "scale=400:-2", uncoded);
  const other = sha256(readFileSync(uncoded));
  news("assert", uncoded, "--type", "ISSUED_BY", "--no-content-code");
  stranger("assert", uncoded, "--type", "INTENT");
  await page.goto(`/a/${other}`);
  await choose(page, copy);
  await page.locator(`.result a[href="/a/${other}"]`).waitFor({ state: "attached" });
  await see(page, "Your copy does not match this file.");
});

/** Does what a phone does when its owner shares to the installed page: it submits the manifest's form. */
function share(page, target, { bytes, text }) {
  return page.evaluate(
    ([{ action, method, enctype, params }, bytes, text]) => {
      const form = Object.assign(document.createElement("form"), { action, method, enctype });
      const field = (properties) => form.append(Object.assign(document.createElement("input"), properties));
      const chosen = new DataTransfer();
      if (bytes) chosen.items.add(new File([new Uint8Array(bytes)], "<b>chat.png", { type: "image/png" }));
      field({ type: "file", name: params.files[0].name, files: chosen.files });
      field({ name: params.text, value: text });
      document.body.appendChild(form).submit();
    },
    [target, bytes, text],
  );
}

test("a file that is shared from another app stays on the phone", async (t) => {
  const page = await open(t, "/", phone);
  await page.locator("link[rel=manifest]").waitFor({ state: "attached" });
  const manifest = await (await page.context().newCDPSession(page)).send("Page.getAppManifest");
  assert.deepEqual(manifest.errors, []);
  const target = JSON.parse(manifest.data).share_target;

  const answer = page.waitForResponse((response) => response.url().endsWith(target.action));
  await share(page, target, { bytes: copyBytes, text: "Look at this" });
  assert((await answer).fromServiceWorker(), "the file was sent to the node");
  await page.getByRole("heading", { name: published, level: 2 }).waitFor();
  await see(page, "<b>chat.png");

  await share(page, target, { text: "https://harbour.test/photo.jpg" });
  await see(page, "Save the file first");
  await page.goto("/#shared=expired");
  await see(page, "The shared file did not reach this page");
});
