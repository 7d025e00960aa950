// What the journeys do again and again.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { enter, files, look, mir, newBrowser, nextLink, nextMail, see, tabTo } from "../harness.mjs";

export const passphrase = "grüne Fähre im Hafen";
export const phone = { width: 360, height: 740 };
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

/** Follows a link. On a phone, most of the portal's tabs are behind a button. */
export async function follow(page, name) {
  const link = page.getByRole("link", { name, exact: true }).first();
  const folded = page.locator("#more").getByText(name, { exact: true });
  if ((await folded.count()) && !(await folded.isVisible())) await push(page, "More");
  await loading(page, () => enter(link));
}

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

/** Fills in the link of a statement, whose field is folded away at first. */
export async function typeLink(page, link) {
  if (await page.getByLabel("Link to the original").isHidden()) await unfold(page, "Add a link");
  await type(page, "Link to the original", link);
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
  await page.goto(await nextLink(email), { waitUntil: "commit" });
  if (address === "/account") await push(page, "Continue"); // on the way to the portal, the page goes on by itself
  await page.waitForURL((url) => !url.pathname.startsWith("/auth/"));
  return page;
}

/** Creates an issuer without a key or a domain. */
export async function makeIssuer(page, name) {
  if (new URL(page.url()).pathname === "/sign") await follow(page, "Other ways to start");
  await type(page, "Public name", name);
  await loading(page, () => push(page, "Create the signer"));
  return new URL(page.url()).searchParams.get("issuer");
}

/** Fills in and sends the form for a new key. */
export async function createKey(page, { algorithm = "Ed", label = "" } = {}) {
  await type(page, "New passphrase", passphrase);
  if (algorithm !== "Ed" || label) {
    if (await page.getByLabel("Algorithm").isHidden()) await unfold(page, "Label and algorithm");
    await pick(page, "Algorithm", algorithm);
    if (label) await type(page, /^Label/, label);
  }
  await push(page, "Create the key");
}

export async function makeKey(page, algorithm) {
  await createKey(page, { algorithm });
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

/** Signs the one file that a press of the button has held back. */
export async function signAnyway(page) {
  await page.locator(".held :focus").waitFor();
  await page.locator("[aria-busy=true]").waitFor({ state: "detached" });
  await page.keyboard.press("Space");
  await push(page, /^Sign and publish: /);
}

export async function copy(page, label) {
  await push(page, `Copy: ${label}`);
  await page.locator(".copy:focus-within", { hasText: "Copied" }).waitFor();
  return page.evaluate(() => navigator.clipboard.readText());
}

/** Returns the DNS records on a page whose status has a text, each as NAME=VALUE. */
export async function recordsMarked(page, status) {
  const records = page.getByRole("group").filter({ has: page.getByText(status, { exact: true }) });
  const texts = await Promise.all((await records.all()).map((record) => record.locator("pre").allTextContents()));
  return texts.map(([name, value]) => `${name}=${value}`);
}

/** Adds TXT records to a domain, beside those that it has. */
export function addRecords(domain, records) {
  const lines = records.map((record) => record.replace(/=(.*)/, '. 300 IN TXT "$1"'));
  mir("cluster", "publish", domain, ...lines.flatMap((line) => ["--record", line]));
}

/** Returns from the DNS provider's site to a page, which then looks for its records again. */
export const comeBack = (page) => page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));

/**
 * Names a domain, adds the records that the page then lacks, and waits until it has verified the domain.
 * A shop that changes its domain is asked first.
 */
export async function connectDomain(page, domain, { asked = false } = {}) {
  await type(page, "Your domain", domain);
  await push(page, "Show the records");
  if (asked) await push(page, "Yes, continue");
  await see(page, "Not found yet");
  addRecords(domain, await recordsMarked(page, "Not found yet"));
  await comeBack(page);
  await page.locator(`#issuer [data-domain="${domain}"]`).waitFor();
}

/** Waits for the next mail to an address that contains a text. */
export async function mailWith(to, text) {
  for (;;) {
    const mail = await nextMail(to);
    if (mail.includes(text)) return mail;
  }
}

/** Reloads a page until it shows a text, which the node's feed adds a moment after its cause. */
export async function reloadUntil(page, text) {
  for (let tries = 0; !(await page.locator("main").textContent()).includes(text); tries++) {
    assert(tries < 100, `the page never shows ${text}`);
    await page.reload();
  }
}

export const lookUp = ({ hash }) => JSON.parse(mir("lookup", hash, "--json")).assertions;

export async function showsAsText(page) {
  assert((await page.locator("main").textContent()).includes(hostile));
  assert.equal(await page.locator("[onerror], [href^=javascript]").count(), 0);
}

/** Returns the title of the first step that a checklist asks for. */
export const currentStep = (page) => page.locator("h2:has(.mark.now)").first().textContent();

/** Fills in a time exactly. People give it to the minute, but a whole test may take less than one. */
export function setTime(control, date) {
  return control.evaluate((field, time) => {
    field.step = "any";
    field.valueAsNumber = time - new Date(time).getTimezoneOffset() * 60_000;
    field.dispatchEvent(new Event("input", { bubbles: true }));
  }, date.getTime());
}

/** Logs in on a spare phone, reports the person's only other device as lost, and returns the phone's page. */
export async function reportLoss(t, email, since, pictureName) {
  const page = await arrive(t, "/portal", email);
  await page.setViewportSize(phone);
  await follow(page, "I lost a device");
  await enter(page.locator("[name=sessions]"), "Space");
  assert(await page.locator("[name=keys]").isChecked(), "the device's key is not selected with it");
  if (pictureName) await look(page, pictureName);
  await setTime(page.getByLabel("When did you last have it?"), since);
  await push(page, "Log it out and revoke its keys");
  await push(page, "Yes, continue");
  await see(page, "Sessions ended: 1. Keys revoked: 1.");
  return page;
}

/** Creates a new key after a loss, and makes the changes to DNS that the page asks for, all at once. */
export async function replaceKey(page, domain, pictureName) {
  assert.equal(await currentStep(page), "Get a working key");
  assert.equal((await recordsMarked(page, "Remove it")).length, 1, "the record to remove waits for a new key");
  await makeKey(page, "Ed");
  assert.equal(await currentStep(page), "Update your DNS records");
  assert(await page.locator("#select-all").isHidden(), "the page offers a withdrawal that would not count");
  await look(page, pictureName);
  await updateRecords(page, domain);
}

/** Makes the changes to DNS that a checklist asks for, and waits until the node has seen them. */
export async function updateRecords(page, domain) {
  const revoked = await recordsMarked(page, "Remove it");
  addRecords(domain, await recordsMarked(page, "Not found yet"));
  for (const record of revoked) mir("cluster", "unpublish", domain, "--txt", record);
  await comeBack(page);
  await see(page, `${domain} is verified, and publishes your team's key.`);
}

/** Withdraws the one statement that a lost key has signed, which finishes the checklist. */
export async function withdrawAll(page) {
  await push(page, "Select all");
  await push(page, "Withdraw the selected statements");
  await push(page, "Yes, continue");
  await see(page, "Withdrawn: 1 of 1.");
  assert.equal(await page.locator(".mark.now, .mark.later").count(), 0, "the checklist is not finished");
}

/** Declares the theft of a lost key, and vouches for its past. */
export async function declareTheft(page) {
  assert.equal(await currentStep(page), "Declare the theft");
  await look(page, "portal-lost-theft");
  await page.getByLabel("Since the reported time").press("Space");
  await push(page, "Confirm and sign");
  await see(page, "What you signed before the loss stays yours.");
}
