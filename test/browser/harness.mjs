// What the tests of the pages share: a browser, mails, passkeys, pictures, and what every page must pass.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, watch } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { after } from "node:test";
import { chromium } from "playwright-core";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("playwright-core").BrowserContext} BrowserContext */

/** @param {string} name */
function setting(name) {
  const value = process.env[name];
  assert(value, `browser_test.go sets ${name}`);
  return value;
}

export const site = setting("SITE"); // the node's origin
export const otherNode = setting("OTHER_NODE");
const mailFolder = setting("MAILS");
export const pictureFolder = setting("PICTURES");

const takesPictures = process.env.TEST_PICTURES !== "off"; // no test reads them, and they are slow

/** `make soak` sets TEST_SOAK, and then takes none of the shortcuts in docs/design/testing.md. */
export const thorough = Boolean(process.env.TEST_SOAK);

/** Returns the options of a test that runs outside the soak only if it is in the sample. @param {boolean} isSampled */
export const sampledIf = (isSampled) => ({ skip: !isSampled && !thorough && "make soak-browsers runs it" });

export const patience = Number(setting("PATIENCE_MS")); // how long to wait for what must come

export const files = setting("FILES"); // the script's own folder

/** Runs the program there, against the cluster, and returns what it prints. @param {...string} args */
export function mir(...args) {
  if (args[0] === "cluster") args.push("--dir", setting("CLUSTER"));
  return execFileSync(setting("PROGRAM"), args, { cwd: files, encoding: "utf8", stdio: "pipe" }).trim();
}

/** Makes an issuer that verified a domain, and returns the flags that name it. @param {string} name @param {string} domain */
export function newIssuer(name, domain, keyFile = `${domain}.key`) {
  const made = mir("admin", "issuer", "new", name, "--api-key-file", keyFile);
  const flags = ["--issuer", String(made.match(/issuer_\w+/)), "--api-key-file", keyFile];
  mir("cluster", "publish", domain, "--record", mir("issuer", "verify-domain", domain, ...flags));
  mir("issuer", "verify-domain", domain, "--check", ...flags);
  return flags;
}

// The full browser draws its own interface for each context, which costs ten times as much as opening a page.
const FIND_CHROMIUM = "command -v chromium-headless-shell || command -v chromium";

const launch = () => chromium.launch({
  executablePath: process.env.CHROMIUM ??
    execFileSync("sh", ["-c", FIND_CHROMIUM], { encoding: "utf8" }).trim(),
  args: [
    "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
    "--disable-sync",
    "--disable-gpu", // without a real one, Chromium emulates it at great cost
    "--in-process-gpu", "--enable-features=NetworkServiceInProcess2", // fewer processes pass fewer messages
    // The emulator of WebGL calls setenv at its start, which can crash any other thread that is inside getenv.
    "--disable-software-rasterizer",
    // Chromium looks up its maker's hosts all the same, so only names of this machine resolve.
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE *.localhost, EXCLUDE 127.0.0.1",
  ],
});

/** The browser, from when a script first needs it. @type {ReturnType<typeof launch> | undefined} */
let browser;
after(async () => (await browser)?.close());

/** What pages did wrong: scripts that fail, and what the content security policy blocks. @type {string[]} */
const faults = [];
after(() => assert.deepEqual(faults, []));

/**
 * Opens a browser of its own, with no cookies.
 * @param {import("playwright-core").BrowserContextOptions} [options]
 */
export async function newBrowser(options) {
  browser ??= launch();
  const deviceScaleFactor = takesPictures ? 1 : 0.25; // the layout is the same, with far fewer pixels to paint
  const context = await (await browser).newContext({ baseURL: site, deviceScaleFactor, ...options });
  context.setDefaultTimeout(patience);
  context.on("weberror", (error) => faults.push(String(error.error())));
  context.on("console", (message) => {
    // The browser notes each answer that is a refusal, which are what some tests want.
    const refusal = message.text().startsWith("Failed to load resource");
    if (message.type() === "error" && !refusal) faults.push(message.text());
  });
  return context;
}

/** Presses a button. @param {Page} page @param {string} name */
export const press = (page, name) => page.getByRole("button", { name, exact: true }).click();

/**
 * Returns the key that moves the focus towards an element, "" if it has the focus, or null if it cannot have the focus.
 * @param {Element} e
 */
function keyTowards(e) {
  if (e.matches(":focus")) return "";
  if (!e.checkVisibility() || e.matches(":disabled")) return null;
  const isPassed = e.compareDocumentPosition(document.activeElement ?? e) === Node.DOCUMENT_POSITION_FOLLOWING;
  return isPassed ? "Shift+Tab" : "Tab";
}

/** Focuses an element, and reports whether that has moved the focus to it. @param {HTMLElement | SVGElement} e */
function takeFocus(e) {
  if (e.matches(":focus")) return false;
  e.focus();
  return e.matches(":focus");
}

/**
 * Reaches a control by the tab key. Only the soak walks there from wherever the focus is. The other runs start at the
 * control before it, which still shows that it is in the tab order. Like a click, it waits until the page offers the
 * control.
 * @param {import("playwright-core").Locator} control
 */
export async function tabTo(control) {
  // Finding a control costs several times as much as a key press, so that is only repeated if the page has changed.
  let element = await control.elementHandle();
  if (!thorough && (await element?.evaluate(takeFocus).catch(() => false))) {
    await control.page().keyboard.press("Shift+Tab");
  }
  for (let presses = 0; ; presses++) {
    const key = await element?.evaluate(keyTowards).catch(() => null); // it fails if the browser has left the page
    if (key === "") return;
    assert(presses < 200, `the keyboard does not reach ${control}`);
    if (key) {
      await control.page().keyboard.press(key);
    } else {
      await control.and(control.page().locator(":not(:disabled)")).waitFor();
      element = await control.elementHandle();
    }
  }
}

/** Uses a control by the keyboard alone. @param {import("playwright-core").Locator} control */
export async function enter(control, key = "Enter") {
  await tabTo(control);
  await control.page().keyboard.press(key);
}

/** Waits for a text. @param {Page} page @param {string | RegExp} text */
export const see = (page, text) => page.getByText(text).first().waitFor();

/**
 * Gives a page's browser a device that keeps passkeys, and whose owner agrees to everything. It returns
 * what takes the device away.
 * @param {Page} page
 */
export async function addAuthenticator(page) {
  const session = await page.context().newCDPSession(page);
  await session.send("WebAuthn.enable");
  const { authenticatorId } = await session.send("WebAuthn.addVirtualAuthenticator", {
    options: {
      protocol: "ctap2", transport: "internal", hasResidentKey: true, hasUserVerification: true,
      hasPrf: true, isUserVerified: true, automaticPresenceSimulation: true,
    },
  });
  return () => session.send("WebAuthn.removeVirtualAuthenticator", { authenticatorId });
}

/** @type {Set<string>} */
const read = new Set();

/** Waits for the next mail to an address, and returns its text. @param {string} to */
export async function nextMail(to) {
  const changes = new AbortController();
  const timeout = setTimeout(() => changes.abort(new Error(`no mail came to ${to}`)), patience);
  const watcher = watch(mailFolder);
  try {
    for (;;) {
      const changed = new Promise((resolve, reject) => {
        watcher.once("change", resolve);
        changes.signal.addEventListener("abort", () => reject(changes.signal.reason));
      });
      for (const name of readdirSync(mailFolder).filter((name) => name.endsWith(".eml") && !read.has(name)).sort()) {
        const text = readFileSync(join(mailFolder, name), "utf8").replace(/\r?\n[ \t]/g, " "); // long headers
        if (!text.includes(`To: <${to}>`)) continue;
        read.add(name);
        const joined = text.replace(/=\r?\n/g, "");
        return joined.replace(/=([0-9A-F]{2})/g, (_, hex) => String.fromCharCode(parseInt(hex, 16)));
      }
      await changed;
    }
  } finally {
    clearTimeout(timeout);
    watcher.close();
  }
}

/** Waits for the next link to an address, past any alerts. @param {string} to */
export async function nextLink(to) {
  for (;;) {
    const link = (await nextMail(to)).match(/http\S+\/auth\/link\?token=\S+/);
    if (link) return link[0];
  }
}

/** Logs a page's browser in by a link. @param {Page} page @param {string} email */
export async function logIn(page, email) {
  await page.goto("/login");
  await page.getByLabel("Email address").fill(email);
  await press(page, "Email me a link");
  await see(page, "a link is on its way");
  await page.goto(await nextLink(email));
  await press(page, "Continue");
  await page.waitForURL("/account");
}

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

const rules = { light: ["wcag2a", "wcag2aa", "wcag21aa", "wcag22aa", "best-practice"], dark: ["color-contrast"] };

let looks = Number(process.env.TEST_SEED ?? 1) - 1; // the seed chooses the pages that get a full look

/**
 * Looks at a page as it is: in light and dark, on a phone, a tablet and a desk. It fails if the page is
 * wider than the screen, or if axe finds barriers. The pictures are for people. Without pictures and outside
 * the soak, three looks of four take only the light page on the narrowest and the widest screen.
 * @param {Page} page @param {string} name
 */
export async function look(page, name) {
  const before = page.viewportSize();
  const dialog = takesPictures && (await page.getByRole("dialog").isVisible()); // it stands in the middle of the screen
  mkdirSync(pictureFolder, { recursive: true });
  const inFull = thorough || takesPictures || looks++ % 4 === 0;
  const widths = inFull ? [320, 360, 768, 1280] : [320, 1280];
  /** @type {("light" | "dark")[]} */
  const colorSchemes = inFull ? ["light", "dark"] : ["light"];
  for (const colorScheme of colorSchemes) {
    await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
    // The colours do not change the layout, so only the pictures need every width twice.
    for (const width of takesPictures || colorScheme === "light" ? widths : [1280]) {
      await page.setViewportSize({ width, height: 800 });
      await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(done)))));
      const wide = await page.evaluate(() => document.documentElement.scrollWidth);
      assert(wide <= width, `${name} is ${wide} pixels wide on a screen of ${width}`);
      const path = join(pictureFolder, `${name}-${width}-${colorScheme}.png`);
      if (takesPictures && width !== 320) await page.screenshot({ path, fullPage: !dialog });
    }
    if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(`${axe}; undefined`);
    // Describing every element that passes, and sending that here, would take longer than the rules themselves.
    const options = JSON.stringify({ runOnly: rules[colorScheme], resultTypes: ["violations"] });
    const found = await page.evaluate(`axe.run(${options}).then((results) => results.violations)`);
    const barriers = /** @type {import("axe-core").Result[]} */ (found)
      .map((v) => `${v.impact} ${v.id}: ${v.nodes.map((n) => n.html + " " + n.failureSummary).join("; ")}`);
    assert.deepEqual(barriers, [], `${name}, ${colorScheme}`);
  }
  await page.emulateMedia({ colorScheme: null });
  if (before) await page.setViewportSize(before);
}
