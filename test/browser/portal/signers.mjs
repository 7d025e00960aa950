// Crosses the portal's ways of signing with the kinds of file and of statement. cmd/mir/signers_test.go does the
// same for the commands.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { ffmpeg, film, speak, VP8 } from "../answers/clips.mjs";
import { files, mir, otherNode, patience, sampledIf, see } from "../harness.mjs";
import * as steps from "./steps.mjs";

const PICTURE = "code detail further keypoints";
const VIDEO = "frame further sound"; // a browser cannot make a video's own code
const FAMILIES = {
  ISSUED_BY: { picture: PICTURE, video: VIDEO, voice: "", text: "" },
  NOT_ISSUED_BY: { picture: PICTURE, video: VIDEO, voice: "sound", text: "" },
  METHOD: { picture: PICTURE, video: VIDEO, voice: "sound", text: "" },
};

const fileAt = (path) => ({ path, hash: createHash("sha256").update(readFileSync(path)).digest("hex") });

/** Makes a file of each kind. Files with different names do not resemble each other. */
function filesNamed(name) {
  const script = `
import random, sys
from PIL import Image, ImageDraw
random.seed(sys.argv[1])
photo = Image.frombytes("L", (12, 8), random.randbytes(96)).resize((480, 320), Image.BICUBIC)
for _ in range(150):
    x, y = random.randrange(480), random.randrange(320)
    corners = [(x + random.randint(-25, 25), y + random.randint(-25, 25)) for _ in range(3)]
    ImageDraw.Draw(photo).polygon(corners, random.randrange(256))
photo.save(sys.argv[1] + ".png")
photo.crop((144, 32, 432, 224)).save(sys.argv[1] + "-crop.jpg", quality=85)`;
  execFileSync("/usr/bin/python3", ["-c", script, name], { cwd: files });
  const words = (kind, count) => Array.from({ length: count }, (_, i) => `${name}-${kind}-${i}`).join(" ");
  return {
    picture: fileAt(join(files, `${name}.png`)),
    video: fileAt(film(name, words("video", 3))),
    voice: fileAt(speak(`${name}-voice.wav`, words("voice", 5))),
    text: steps.file(`${name}.txt`, `Notes about ${name}`),
  };
}

/** A signer at the portal. */
class Desk {
  static async open(t, name) {
    const desk = new Desk();
    desk.page = await steps.arrive(t, "/sign", `desk@${name}.example`);
    desk.issuer = await steps.makeIssuer(desk.page, name);
    await steps.makeKey(desk.page, "Ed");
    await steps.connectDomain(desk.page, `${name}.test`);
    return desk;
  }

  /** Presses a button that signs. The key stays unlocked until the page is left. */
  async pressAndUnlock(button) {
    await button.click();
    if (this.isLocked) await steps.unlock(this.page);
    this.isLocked = false;
  }

  async visit(path, more = "") {
    await this.page.goto(`${path}?issuer=${this.issuer}${more}`);
    this.isLocked = true;
  }

  /** Signs some files with all their codes, or else with none, and waits for the last code. */
  async sign(chosen, type, { withCodes }) {
    const { page } = this;
    await this.visit("/sign");
    await steps.choose(page, "Choose files", ...chosen);
    await page
      .locator("#chosen .fingerprint")
      .nth(chosen.length - 1)
      .waitFor();
    await steps.say(page, type);
    if (type === "METHOD") await steps.type(page, "Details", "synthetic");
    if (withCodes) {
      await page.getByLabel("Yes, already public").check();
    } else {
      await steps.unfold(page, "Tags, note and privacy");
      await page.getByLabel("Publish no codes").check();
    }
    await this.pressAndUnlock(page.getByRole("button", { name: /^Sign and publish: / }));
    await see(page, `Published: ${chosen.length} of ${chosen.length}.`);
    await page.getByText("Keep this page open").first().waitFor({ state: "detached" });
  }

  /** Chooses files under "Match a file", and returns the rows that offer something. */
  async offersFor(chosen) {
    await this.visit("/portal/match");
    await steps.choose(this.page, "Choose files", ...chosen);
    await see(this.page, `Files looked up: ${chosen.length}.`);
    assert.deepEqual(await this.page.locator("#matches .bad").allTextContents(), []);
    return this.page.locator("#matches li:has(button)").allTextContents();
  }

  /** Says that each file is public, wherever "Match a file" asks. */
  async match(chosen) {
    await this.offersFor(chosen);
    const offers = this.page.locator("#matches details");
    for (let left = await offers.count(); left > 0; left--) {
      await offers.first().locator("summary").click();
      await this.pressAndUnlock(offers.first().getByRole("button", { name: /^Yes, publish/ }));
      await offers.nth(left - 1).waitFor({ state: "detached" });
    }
  }

  /** Replaces a statement, and returns the warning on its successor's page, or "". */
  async replace(file, from, to) {
    const { page } = this;
    await this.visit("/portal/assertion", `&id=${(await this.status(file, from)).assertion}`);
    await steps.unfold(page, "Replace this statement");
    await steps.say(page, to);
    await steps.loading(page, () => this.pressAndUnlock(page.getByRole("button", { name: /^Sign and replace: / })));
    return (await page.locator("#needed").allTextContents()).join("");
  }

  /** Returns what the home says about a file's statement of a type. */
  status({ hash }, type) {
    const request = {
      method: "POST",
      headers: { "Content-Type": "application/json", "X-Issuer": this.issuer },
      body: JSON.stringify({ type, files: [{ hash }] }),
    };
    const check = async (request) => (await (await fetch("/assertions/check", request)).json()).files[0];
    return this.page.evaluate(check, request);
  }

  async familiesOf(file, type) {
    const { published } = await this.status(file, type);
    return [...new Set(published.map((name) => name.split(".")[0]))].sort().join(" ");
  }
}

/** Waits until a copy leads to a statement at the other node. */
async function wantFound(copy, id) {
  for (const deadline = Date.now() + patience; ; await pause(200)) {
    let printed;
    try {
      printed = mir("lookup", copy, "--node", otherNode, "--search-sound", "--json");
    } catch (error) {
      printed = error.stdout; // the exit code counts only exact matches
    }
    if (printed.includes(id)) return;
    assert(Date.now() < deadline, `${basename(copy)} does not lead to ${id}:\n${printed}`);
  }
}

/** Each way gives a file of each kind a statement of a type, with all its codes. */
const WAYS = {
  async signed(desk, kinds, type) {
    await desk.sign(Object.values(kinds), type, { withCodes: true });
  },

  async matched(desk, kinds, type) {
    const all = Object.values(kinds);
    await desk.sign(all, "METHOD", { withCodes: false });
    await desk.sign(all, type, { withCodes: false });
    assert.equal(await desk.familiesOf(kinds.picture, type), "", "more than the fingerprint was published");
    await desk.match(all);
    for (const [kind, file] of Object.entries(kinds)) {
      assert.equal(await desk.familiesOf(file, "METHOD"), FAMILIES.METHOD[kind], `the label of the ${kind}`);
    }
  },

  async replaced(desk, kinds, type) {
    const isDenial = type === "NOT_ISSUED_BY";
    const former = isDenial ? "ISSUED_BY" : "NOT_ISSUED_BY";
    const bySound = /not find copies of this recording by their sound.*Match a file$/;
    const warnings = isDenial ? { picture: /not find most crops.*Match a file$/, video: bySound, voice: bySound } : {};
    await desk.sign(Object.values(kinds), former, { withCodes: true });
    for (const [kind, file] of Object.entries(kinds)) {
      assert.match(await desk.replace(file, former, type), warnings[kind] ?? /^$/, `the warning about the ${kind}`);
    }
    if (isDenial) await desk.match(Object.values(kinds)); // a claim inherits all that it needs
  },
};

/** The types that each way signs outside the soak. What a replacement inherits depends on its type. */
const SAMPLED = { signed: ["NOT_ISSUED_BY"], matched: ["ISSUED_BY"], replaced: ["ISSUED_BY", "NOT_ISSUED_BY"] };

test("every way of signing in the portal publishes the same codes", async (t) => {
  const desk = await Desk.open(t, "crossing");
  for (const type of ["ISSUED_BY", "NOT_ISSUED_BY"]) {
    for (const [way, signAll] of Object.entries(WAYS)) {
      await t.test(`${type}, ${way}`, sampledIf(SAMPLED[way].includes(type)), async () => {
        const name = `${way}-${type}`;
        const kinds = filesNamed(name);
        await signAll(desk, kinds, type);
        for (const [kind, file] of Object.entries(kinds)) {
          // A published sound code cannot be taken back, so a claim inherits that of a denial.
          const families = way === "replaced" && kind === "voice" ? "sound" : FAMILIES[type][kind];
          assert.equal(await desk.familiesOf(file, type), families, `the families of the ${kind}`);
        }
        assert.deepEqual(await desk.offersFor(Object.values(kinds)), [], "a second match offers more");
        if (type !== "NOT_ISSUED_BY") return;
        const copies = {
          picture: `${name}-crop.jpg`,
          video: ffmpeg(`-i ${name}.webm -vf scale=288:162 ${VP8} ${name}-copy.webm`),
          voice: ffmpeg(`-i ${name}-voice.wav ${name}-copy.mp3`),
        };
        for (const [kind, copy] of Object.entries(copies)) {
          await wantFound(copy, (await desk.status(kinds[kind], type)).assertion);
        }
      });
    }
  }
});

test("the portal names the command for several sound tracks, and completes an interrupted series", async (t) => {
  const desk = await Desk.open(t, "bilingual");
  const { page } = desk;
  film("interview", "we speak English");
  speak("dubbed.webm", "wir sprechen Deutsch");
  const video = fileAt(ffmpeg("-i interview.webm -i dubbed.webm -map 0 -map 1 -c copy bilingual.webm"));
  const advice = /several sound tracks.*no sound code.*mir assertion match --detail-code/;

  await page.route("**/content-code", (route) =>
    route.request().postData().includes("frame.2") ? route.abort() : route.continue(),
  );
  await desk.sign([video], "ISSUED_BY", { withCodes: true });
  await page.unrouteAll();
  assert.deepEqual((await desk.status(video, "ISSUED_BY")).published, ["further", "frame.0", "frame.1"]);
  await desk.match([video]);
  await see(page.locator(".message"), advice);
  assert((await desk.status(video, "ISSUED_BY")).published.includes("frame.2"), "the series is still interrupted");

  await desk.sign([video], "METHOD", { withCodes: true });
  assert.match(await page.locator("#signed .caution").textContent(), advice);
  assert.equal(await desk.familiesOf(video, "METHOD"), "frame further");
  assert.deepEqual(await desk.offersFor([video]), []);
  assert.match(await page.locator("#matches .caution").textContent(), advice);
});
