// What is on record before the journeys begin.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { enter, files, mir, newBrowser, newIssuer } from "../harness.mjs";

export const sha256 = (data) => createHash("sha256").update(data).digest("hex");

export function file(name, content = Buffer.from(`\xff\xd8\xff\xe0\0${name}`, "latin1")) {
  writeFileSync(join(files, name), content);
  return { path: join(files, name), hash: sha256(content), content };
}

export function signer(id, flags) {
  mkdirSync(join(files, id));
  mir("issuer", "new", ...flags, "--identity", `${id}/issuer.json`);
  return (...args) => JSON.parse(mir(...args, "--identity", `${id}/issuer.json`, "--json")).assertion.id;
}

export const hostile = {
  name: `<img src=x onerror=alert(1)>"'&amp; {1} שלום ${"W".repeat(140)}`,
  context: `</script></article><!-- <a href="javascript:alert(1)">+\u00a0x</a> $& ${"W".repeat(420)}`,
  scope: "W".repeat(500),
};

export const news = signer("news", newIssuer("Harbour News", "harbour.test"));
export const agency = signer("agency", [...newIssuer("Northlight Pictures", "northlight.test"), "--algorithm", "ES256"]);
const made = mir("admin", "issuer", "new", hostile.name, "--api-key-file", "stranger.key");
export const stranger = signer("stranger", ["--issuer", String(made.match(/issuer_\w+/)), "--api-key-file", "stranger.key"]);

export const photo = file("harbour.svg", '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 3 2"><path fill="#9bc" d="M0 0h3v2H0z"/></svg>');
export const [disputed, replaced, strange, unknown] = ["storm.jpg", "draft.jpg", "<b onclick=alert(1)>.jpg", "holiday.jpg"].map((name) => file(name));

photo.id = news("assert", photo.path, "--type", "ISSUED_BY", "--context", "The ferry terminal on the morning after the storm.");
disputed.id = news("assert", disputed.path, "--type", "ISSUED_BY");
agency("assert", disputed.path, "--type", "DISPUTE", "--context", "This is our picture of 2019, not of this week.");
const successor = agency("assertion", "supersede", agency("assert", replaced.path, "--type", "ISSUED_BY"), "--context", "A draft");
agency("assertion", "edit", successor, "--display-name", "Price list");
agency("assertion", "revoke", successor, "--reason", "Published too early");
stranger("assert", strange.path, "--type", "NOT_ISSUED_BY", "--context", hostile.context, "--scope", hostile.scope);

mir("key", "new", "--out", "shop.pem");
mir("cluster", "publish", "shop.test", "--key", "shop.pem");
file("draft.json", mir("claim", "new", "--type", "mir.transaction.completed", "--domain", "shop.test", "--subject", sha256("4711")));
export const claim = file("claim.json", mir("claim", "sign", "draft.json", "--key", "shop.pem"));
claim.id = JSON.parse(mir("claim", "submit", "--json", "claim.json")).claimId;

/** Opens a page in a browser of its own, until the test ends. */
export async function open(t, address, options) {
  const context = await newBrowser(options);
  t.after(() => context.close());
  const page = await context.newPage();
  if (address) await page.goto(address);
  return page;
}

/** Chooses files by the keyboard. */
export async function choose(page, ...paths) {
  const chooser = page.waitForEvent("filechooser");
  await enter(page.locator("input[type=file]"), "Space");
  await (await chooser).setFiles(paths);
}

/** Opens "How we know" by the keyboard, in a page or in one of its results. */
export const unfold = (within) => enter(within.locator(".how > summary").first());

/** Fails unless the stranger's words stand in an element as text, and fit a phone. */
export async function showsAsText(element) {
  const text = await element.textContent();
  assert(text.includes(hostile.name) && text.includes(hostile.context), text);
  assert.equal(await element.page().locator("[onerror], [onclick], [href^=javascript]").count(), 0);
  await element.page().setViewportSize({ width: 320, height: 800 });
  assert(await element.evaluate((e) => e.scrollWidth <= 320));
}
