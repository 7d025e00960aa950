// What the journeys do again and again.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { enter, files, mir, newBrowser, nextLink, see, tabTo } from "../harness.mjs";

export const passphrase = "grüne Fähre im Hafen";
export const hostile = `<img src=x onerror=alert(1)>"'&amp;{1}שלום${"W".repeat(120)}`;

export function file(name, content = Buffer.from(`\xff\xd8\xff\xe0\0${name}`, "latin1")) {
  writeFileSync(join(files, name), content);
  return { path: join(files, name), hash: createHash("sha256").update(content).digest("hex"), content };
}

export const push = (page, name) => enter(page.getByRole("button", { name, exact: typeof name === "string" }).first());
export const unfold = (page, name) => enter(page.locator("summary", { hasText: name }));
const field = (page, label) => page.getByLabel(label).filter({ visible: true }).last();

/** Does something that leads to another page. */
export const loading = (page, step) => Promise.all([page.waitForEvent("load"), step()]);
export const follow = (page, name) => loading(page, () => enter(page.getByRole("link", { name, exact: true }).first()));

export async function type(page, label, text) {
  await tabTo(field(page, label));
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.insertText(text);
}

/** Chooses an option by its first letters. */
export async function pick(page, label, letters) {
  await tabTo(field(page, label));
  await page.keyboard.type(letters);
}

export async function choose(page, label, ...chosen) {
  const chooser = page.waitForEvent("filechooser");
  await enter(field(page, label), "Space");
  await (await chooser).setFiles(chosen.map(({ path }) => path));
}

export async function save(page, name, control) {
  const download = page.waitForEvent("download");
  await enter(control);
  await (await download).saveAs(join(files, name));
  return { path: join(files, name) };
}

/** Opens an address in a fresh profile, and logs in where that asks for it. */
export async function arrive(t, address, email) {
  const context = await newBrowser({ permissions: ["clipboard-read", "clipboard-write"] }),
    page = await context.newPage();
  t.after(() => context.close());
  await page.goto(address);
  await type(page, "Email address", email);
  await loading(page, () => push(page, "Email me a link"));
  await page.goto(await nextLink(email));
  await loading(page, () => push(page, "Continue"));
  return page;
}

export async function makeIssuer(page, name) {
  await type(page, "Public name", name);
  await loading(page, () => push(page, "Create the issuer"));
  return new URL(page.url()).searchParams.get("issuer");
}

export async function makeKey(page, algorithm) {
  await type(page, "New passphrase", passphrase);
  await type(page, "Repeat passphrase", passphrase);
  await pick(page, "Algorithm", algorithm);
  await push(page, "Create the key");
  await see(page, "The key is ready.");
}

export async function unlock(page, typed = passphrase) {
  await page.getByRole("dialog", { name: "Unlock your key" }).waitFor();
  await type(page, /^Passphrase/, typed);
  await page.keyboard.press("Enter");
}

/** The first letters of the less common types in the signer's list. */
const kinds = {
  DISPUTE: "We d",
  ROLE_SCOPE: "Our",
  INTENT: "What",
  METHOD: "How",
  LICENSED_TO: "Lic",
  TRANSFORMED_BY: "We m",
};

/** Chooses the type of an assertion with the arrow keys. */
export async function say(page, type) {
  const wanted = page.locator(`[name=choice][value=${type in kinds ? "other" : type}]`);
  await tabTo(field(page, /^Context/));
  while (!(await page.locator("[name=choice]:focus").count())) await page.keyboard.press("Shift+Tab");
  while (!(await wanted.isChecked())) await page.keyboard.press("ArrowDown");
  if (!(type in kinds)) return;
  await tabTo(field(page, "Type of statement"));
  await page.keyboard.press("Home");
  await page.keyboard.type(kinds[type]);
}

/** Signs the chosen files. The types that have a scope need `details`. */
export async function signAs(page, assertionType, details) {
  await say(page, assertionType);
  if (details) await type(page, "Details", details);
  await push(page, /^Sign and publish: /);
}

export async function copy(page, label) {
  await push(page, `Copy: ${label}`);
  await page.locator(".copy:focus-within", { hasText: "Copied" }).waitFor();
  return page.evaluate(() => navigator.clipboard.readText());
}

/** Enters the record that a page shows in the domain's DNS. */
export async function publish(page, domain) {
  mir(
    "cluster",
    "publish",
    domain,
    "--record",
    `${await copy(page, "Name")}. 300 IN TXT "${await copy(page, "Value")}"`,
  );
}

export const lookUp = ({ hash }) => JSON.parse(mir("lookup", hash, "--json")).assertions;

export async function showsAsText(page) {
  assert((await page.locator("main").textContent()).includes(hostile));
  assert.equal(await page.locator("[onerror], [href^=javascript]").count(), 0);
}
