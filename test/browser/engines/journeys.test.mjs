// One reader's and one signer's journey in each of the other browser engines. The command line plays the
// other part, so a browser cannot pass by making the same mistake twice. What it signs and
// answers does not depend on the engine, so the readers share that. Outside the soak, only WebKit signs.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { fake, ffmpeg, film, mirror } from "../answers/clips.mjs";
import { files, mir, newIssuer, nextLink, otherNode, sampledIf, site } from "../harness.mjs";
import { passphrase } from "../portal/steps.mjs";
import { firefox, until, webKit } from "./drivers.mjs";

/** @typedef {import("./drivers.mjs").Driver} Driver */

/**
 * Draws a large photograph that is stored on its side, as a phone stores it, a small copy, and a copy with a
 * change near the bottom. No height is a multiple of the strips in which the page reads a picture.
 * @param {string} name
 */
function photographs(name) {
  const script = `
import random, sys
from PIL import Image
name = sys.argv[1]
random.seed(name)
clouds = lambda n: Image.frombytes("RGB", (3 * n, 2 * n), random.randbytes(18 * n * n)).resize((750, 500), Image.BICUBIC)
photo = Image.blend(clouds(5), clouds(24), 0.3)
exif = Image.Exif()
exif[0x112] = 6
photo.resize((2100, 1400)).transpose(Image.ROTATE_90).save(name + ".jpg", exif=exif)
photo.save(name + "-copy.jpg")
photo.paste(clouds(40).crop((0, 0, 90, 60)), (330, 410))
photo.save(name + "-changed.jpg")`;
  execFileSync("/usr/bin/python3", ["-c", script, name], { cwd: files });
  const [photo, copy, changed] = ["", "-copy", "-changed"].map((suffix) => join(files, `${name}${suffix}.jpg`));
  return { photo, copy, changed };
}

/** Waits until the page has loaded and shows an element, and returns its text. @param {Driver} browser @param {string} selector */
async function shown(browser, selector) {
  const script = `const found = document.readyState === "complete" && document.querySelector(arguments[0]);
    return found && found.getClientRects().length > 0 && { text: found.textContent };`;
  try {
    // A script fails if the browser leaves the page at that moment.
    return (await until(selector, () => browser.run(script, [selector]).catch(() => null))).text;
  } catch (cause) {
    const page = await browser.run("return document.body.innerText", []);
    throw new Error(`the page has no ${selector}, but says:\n${page}`, { cause });
  }
}

/** @param {Driver} browser @param {string} selector */
async function press(browser, selector) {
  await shown(browser, selector);
  await browser.run("document.querySelector(arguments[0]).click()", [selector]);
}

/** Fills in a form's fields by their names, and sends it. @param {Driver} browser @param {string} form @param {Record<string, string>} fields */
async function submit(browser, form, fields) {
  await shown(browser, form);
  const script = `const form = document.querySelector(arguments[0]);
    for (const [name, value] of Object.entries(arguments[1])) form.elements[name].value = value;`;
  await browser.run(script, [form, fields]);
  await press(browser, `${form} button:not([type=button])`);
}

/**
 * Looks up a file. The attribute data-steps of the page's body collects the labels of the progress bar.
 * @param {Driver} browser @param {string} path
 */
async function headlineOf(browser, path) {
  await browser.open(otherNode);
  await shown(browser, ".drop");
  const collectSteps = `const steps = new Set();
    new MutationObserver(() => {
      steps.add(document.querySelector("progress")?.previousSibling?.textContent);
      document.body.dataset.steps = [...steps].join(" ");
    }).observe(document.body, { childList: true, subtree: true });`;
  await browser.run(collectSteps, []);
  await browser.type("#files", path);
  return shown(browser, ".result .headline h2");
}

/** @param {string} path */
const answered = (path) => ({ path, headline: commandsAnswer(path).answer.headline });

/** Has a newsroom sign a picture and a recording. Returns versions of both, with the command's headlines. */
function publish() {
  const pictures = photographs("read");
  mir("issuer", "new", ...newIssuer("Engine News", "engine.test"));
  for (const path of [pictures.copy, film("clip", "our results are good")]) {
    mir("assert", path, "--type", "ISSUED_BY", "--detail-code");
  }
  return {
    ...pictures,
    faked: answered(fake("clip", "our results aren't good")),
    mirrored: answered(mirror("clip")),
    damaged: ffmpeg("-i clip.webm -an -c copy -bsf:v noise=1 clip-damaged.webm"),
  };
}

/** Signs a claim without submitting it, and returns its path and that of a forged copy. */
function signClaim() {
  mir("key", "new", "--out", "shop.pem");
  mir("cluster", "publish", "shop.test", "--key", "shop.pem");
  const [draft, genuine, forged] = ["draft", "claim", "forged"].map((name) => join(files, `${name}.json`));
  const members = ["--type", "mir.account.created", "--domain", "shop.test", "--subject", "a".repeat(64)];
  writeFileSync(draft, mir("claim", "new", ...members));
  const signed = mir("claim", "sign", draft, "--key", "shop.pem");
  writeFileSync(genuine, signed);
  writeFileSync(forged, signed.replace("created", "verified"));
  return { genuine, forged };
}

/** @typedef {ReturnType<typeof publish>} Published */

/** @param {Driver} browser @param {Published} published */
async function read(browser, { photo, changed }) {
  assert.match(await headlineOf(browser, photo), /This looks like a picture that engine.test has published/);
  await shown(browser, ".result .thumbnail");
  assert.match(await headlineOf(browser, changed), /differs/);
  assert.match(await shown(browser, ".marked figcaption"), /differs: bottom/);
}

/** @param {Driver} browser @param {{path: string, headline: string}} recording @param {RegExp} want */
async function bothSay(browser, recording, want) {
  const headline = await headlineOf(browser, recording.path);
  assert.match(headline, want);
  assert.equal(headline, recording.headline);
}

/** @param {Driver} browser @param {Published} published */
async function watch(browser, { mirrored, faked, damaged }) {
  await bothSay(browser, mirrored, /This looks like a video that engine.test has published/);
  assert.equal(await shown(browser, ".method"), "No difference was found in the sound or in six frames.");
  assert.match(await browser.run("return document.body.dataset.steps", []), /Reading the sound.*Comparing the video/);

  await bothSay(browser, faked, /differs/);
  assert.match(await shown(browser, ".timeline"), /differs at 0:01: top left\..*sound differs.*0:0[12]–0:0[34]$/);
  await press(browser, ".timeline fieldset:last-of-type button");
  const hasSought = `const { readyState, currentTime } = document.querySelector(".timeline video");
    return readyState > 0 && currentTime > 1;`;
  await until("the player to reach the changed word", () => browser.run(hasSought, []));

  await headlineOf(browser, damaged);
  assert.match(await shown(browser, ".result"), /Your browser (?:could not play|drew only blank frames)/);
}

/** Looks up recordings whose containers shift their sound. @param {Driver} browser @param {string} name */
async function watchShifted(browser, name) {
  // The sound lacks its first second, but the container plays the rest at the right time.
  const rest = ffmpeg(`-i clip.webm -c:v copy -af atrim=1 ${name}-rest.webm`);
  await bothSay(browser, answered(rest), /matches only part/);
  const gap = "atrim=0:3.2,asetpts='PTS+gt(T,1.6)*0.8/TB'";
  await bothSay(browser, answered(ffmpeg(`-i clip.webm -c:v copy -af ${gap} ${name}-gap.webm`)), /differs/);
}

/** Returns what `mir lookup --json` prints. @param {string} path */
function commandsAnswer(path) {
  try {
    return JSON.parse(mir("lookup", path, "--json"));
  } catch (error) {
    return JSON.parse(error.stdout); // the exit code counts only exact matches
  }
}

/** Returns the best match, with the outcomes of the comparisons that `mir lookup` makes. @param {string} path */
function outcomesOf(path) {
  const { similar, compared = [] } = commandsAnswer(path);
  return { ...similar[0], outcomes: compared.map(({ outcome }) => outcome) };
}

/** @param {Driver} browser @param {string} name */
async function sign(browser, name) {
  const { photo, copy, changed } = photographs(`${name}-signed`);
  const email = `desk@${name}.example`;
  await browser.open(`${site}/sign`);
  await submit(browser, "form:has(#email)", { email });
  await browser.open(await nextLink(email));
  await submit(browser, "[data-do=set-up]", { name: `${name} Desk`, passphrase });
  await shown(browser, "#keyring.folded").catch(async () =>
    assert.fail(`the key is not ready, and the page says:\n${await shown(browser, "#keyring")}`),
  );

  await browser.type("#files", photo);
  await press(browser, "#public [value=yes]");
  await shown(browser, "#revealed canvas");
  await press(browser, "[name=choice][value=NOT_ISSUED_BY]");
  await press(browser, "[data-do=sign] > button.main");
  assert.match(await shown(browser, "#signed li"), /The detail code is published too/);

  const { distance, keypoints, outcomes } = outcomesOf(copy);
  assert(distance <= 8, `the copy's code is ${distance} bits from the published one, want at most 8`);
  assert(keypoints, "the denial has no keypoints");
  assert.deepEqual(outcomes, ["no-difference"]);
  assert.deepEqual(outcomesOf(changed).outcomes, ["different"]);
}

const published = publish();
const claim = signClaim();

for (const [name, launch] of Object.entries({ firefox, webkit: webKit })) {
  const skip = name === "webkit" && process.platform !== "linux" && "WebKitGTK runs only on Linux";
  test(name, { skip }, async (t) => {
    const browser = await launch(t);
    await read(browser, published);
    assert.match(await headlineOf(browser, claim.genuine), /^shop.test says that an account was created on/);
    assert.match(await headlineOf(browser, claim.forged), /is forged/);
    await watch(browser, published);
    await t.test("shifted sound", sampledIf(false), () => watchShifted(browser, name));
    await t.test("signing", sampledIf(name === "webkit"), () => sign(browser, name));
  });
}
