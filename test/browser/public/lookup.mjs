import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, truncateSync } from "node:fs";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { enter, files, look, patience, see } from "../harness.mjs";
import { choose, file, open, photo, replaced, showsAsText, strange, unfold, unknown } from "./records.mjs";

test("a reader looks up files, and verifies one", async (t) => {
  const page = await open(t), requests = [];
  page.on("request", (request) => requests.push(request));
  await page.goto("/");
  await look(page, "lookup");
  await choose(page, photo.path, unknown.path, replaced.path, file("empty\u202egpj.exe", "").path);
  await see(page, "This file is empty");
  await see(page, "empty\ufffdgpj.exe");
  const headlines = await page.locator(".result h2").allTextContents();
  assert.match(headlines.join("|"), /^harbour.test says this file is theirs\|This exact file is not on record.*\|northlight.test withdrew .* on \d+ \w+ \d{4}, and no longer claims this file$/);
  assert(requests.every((r) => r.method() === "GET" && !r.url().includes("harbour")), "a file or its name was sent");

  let size = 0;
  for (const url of new Set(requests.map((r) => r.url()).filter((url) => !url.includes("/a/")))) {
    size += gzipSync(await (await fetch(url, { headers: { Accept: "text/html" } })).arrayBuffer()).length;
  }
  t.diagnostic(`the page has ${size} bytes gzipped`);
  assert(size < 64_000, `the page has ${size} bytes gzipped, want fewer than 64,000`);

  // The first result comes right after one line for another file, on the screen and in the tab order.
  for (const width of [1280, 320]) {
    await page.setViewportSize({ width, height: 720 });
    const [header, line, result] = await Promise.all(["header", ".drop", ".result"].map((s) => page.locator(s).first().boundingBox()));
    const gap = result.y - header.y - header.height;
    assert(line.height < 64 && gap < 100, `at ${width} px, the form is ${line.height} px high, and the result begins ${gap} px below the header`);
  }
  assert.equal(await page.locator(".result:focus .file").innerText(), "harbour.svg");
  await page.keyboard.press("Shift+Tab");
  assert.equal(await page.getByRole("button", { name: "Check another file" }).and(page.locator(":focus")).count(), 1);

  // The verifier is loaded only now. If the connection fails, the reader can try again.
  await unfold(page);
  const verify = page.getByRole("button", { name: "Verify in my browser" }).first();
  await page.route("**/js/mir.js", (route) => route.abort());
  await enter(verify);
  await see(page, "The check could not be completed");
  await enter(verify);
  await see(page, "The signatures are valid");
  assert.match(await page.locator(".check .steps").textContent(), /Ed25519 key signed.*signer's record.*entry \d+ of the log node1.test/);
  const [plain, checked] = await Promise.all([".headline h2", ".check .outcome"].map((selector) =>
    page.locator(selector).first().evaluate((e) => getComputedStyle(e).color)));
  assert.equal(checked, plain, "a valid signature has a colour of its own");
  await look(page, "lookup-results");
  await choose(page, strange.path);
  await see(page, "anybody can choose any name");
  await unfold(page);
  await showsAsText(page.locator(".result").first());
});

const megabytesOf = (id) => process.platform === "linux"
  ? Number(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${id}/status`, "utf8"))[1]) / 1024
  : Number(execFileSync("ps", ["-o", "rss=", "-p", id])) / 1024;

test("a dropped file of 1 GiB does not fill the memory", async (t) => {
  const page = await open(t, "/"), large = file("film.mp4", "");
  truncateSync(large.path, 1 << 30);
  const { processInfo } = await (await page.context().browser().newBrowserCDPSession()).send("SystemInfo.getProcessInfo");
  const memory = () => processInfo.reduce((sum, { id }) => {
    try {
      return sum + megabytesOf(id);
    } catch {
      return sum; // that process has ended
    }
  }, 0);
  const samples = [memory()], sampling = setInterval(() => samples.push(memory()), 100);
  t.after(() => clearInterval(sampling));
  const session = await page.context().newCDPSession(page), data = { items: [], files: [files, large.path], dragOperationsMask: 1 };
  for (const type of ["dragEnter", "dragOver", "drop"]) await session.send("Input.dispatchDragEvent", { type, x: 600, y: 400, data });
  await page.locator("progress:not([value='0'])").waitFor();
  await page.getByText("49bc20df15e412a64472421e13fe86ff1c5165e18b2afccf160d4dc19fe68a14").waitFor({ state: "attached", timeout: 4 * patience });
  await see(page, "If it is a folder");
  const grown = Math.max(...samples) - samples[0];
  t.diagnostic(`the browser grew by ${Math.round(grown)} MB`);
  assert(samples[0] > 0 && grown < 300);
});
