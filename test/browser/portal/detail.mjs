// A newsroom publishes a photograph with its detail code, and readers at another node see where copies differ.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { enter, files, look, mir, newBrowser, otherNode, patience, see } from "../harness.mjs";
import { arrive, choose, connectDomain, makeIssuer, makeKey, signAs } from "./steps.mjs";

const published = "This looks like a picture that lantern.test has published";
const differs = "This picture differs from a similar one that lantern.test has published";
const denied = "This looks like a picture that lantern.test says is not theirs";

/** Draws a photograph with a caption along its bottom, whose second line can be chosen. */
function captioned(name, words, width = 640) {
  const script = `
import random, sys
from PIL import Image, ImageDraw
random.seed(48)
clouds = lambda side: Image.frombytes("L", (3 * side, 2 * side), random.randbytes(6 * side * side)).resize((640, 426), Image.BICUBIC)
photo = Image.blend(clouds(5), clouds(24), 0.3)
caption = Image.new("L", (213, 28), 30)
ImageDraw.Draw(caption).text((14, 2), "The harbour on Monday: " + sys.argv[2], 255)
photo.paste(caption.crop((0, 0, 213, 16)).resize((640, 48), Image.BICUBIC), (0, 356))
width = int(sys.argv[3])
photo.resize((width, width * 426 // 640), Image.LANCZOS).save(sys.argv[1], quality=70)`;
  execFileSync("/usr/bin/python3", ["-c", script, name, words, String(width)], { cwd: files });
  return { path: join(files, name) };
}

/** Returns what `mir lookup` prints at the other node, once that node has a number of detail codes for the copy. */
async function lookUpWith(count, { path }) {
  const printed = (...flags) => {
    try {
      return mir("lookup", path, "--node", otherNode, ...flags);
    } catch (error) {
      return error.stdout; // the exit code counts only exact matches
    }
  };
  for (
    const deadline = Date.now() + patience;
    JSON.parse(printed("--json")).compared?.length !== count;
    await pause(200)
  ) {
    assert(Date.now() < deadline, `the other node never has ${count} detail codes`);
  }
  return printed();
}

/** Returns the bounds of what is red in a canvas, in shares of its size. */
const redPartOf = (canvas) =>
  canvas.evaluate((canvas) => {
    const { data, width, height } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
    const red = { left: 1, top: 1, right: 0, bottom: 0 };
    for (let i = 0; i < width * height; i++) {
      if (data[4 * i] - data[4 * i + 1] < 150) continue;
      const [x, y] = [(i % width) / width, Math.floor(i / width) / height];
      Object.assign(red, {
        left: Math.min(red.left, x),
        top: Math.min(red.top, y),
        right: Math.max(red.right, x),
        bottom: y,
      });
    }
    return red;
  });

test("a recaptioned copy has its caption marked at another node", async (t) => {
  const [photo, fake] = [captioned("harbour.png", "calm"), captioned("recaptioned.png", "riots")];
  const [photoCopy, fakeCopy] = [captioned("calm.jpg", "calm", 480), captioned("riots.jpg", "riots", 480)];

  const desk = await arrive(t, "/sign", "desk@lantern.example");
  await makeIssuer(desk, "The Lantern");
  await makeKey(desk, "Ed");
  await connectDomain(desk, "lantern.test");
  const choice = desk.getByLabel("Yes, already public");
  const sign = async (file) => {
    await choose(desk, "Choose files", file);
    await choice.waitFor();
    assert(!(await choice.isChecked()), "a detail code is chosen without the signer");
    await enter(choice, "Space");
    await desk.locator("#revealed canvas").waitFor();
  };
  await sign(photo);
  await look(desk, "sign-detail");
  await signAs(desk, "ISSUED_BY");
  await see(desk, "The detail code is published too");
  assert.match(await lookUpWith(1, fakeCopy), /This picture differs from a similar one[\s\S]*differs +bottom/);

  const context = await newBrowser({ viewport: { width: 360, height: 740 } });
  t.after(() => context.close());
  const phone = await context.newPage();
  const headlineOf = async (copy) => {
    await phone.goto(otherNode);
    await choose(phone, "Choose", copy);
    return phone.locator(".result .headline h2").textContent();
  };
  assert.equal(await headlineOf(fakeCopy), differs);
  await see(phone, "The red boxes show where your copy differs: bottom");
  const red = await redPartOf(phone.locator(".reading > .marked canvas"));
  const aroundTheWord = red.left > 0.4 && red.right > red.left && red.top > 0.75 && red.bottom > 0.88;
  assert(aroundTheWord, `the marks are at ${JSON.stringify(red)}`);
  const share = await phone.locator("[data-share]").boundingBox();
  assert(share.y + share.height <= 740, `Share ends at ${share.y + share.height} px`);
  await look(phone, "lookup-recaptioned");
  await phone.goto(await phone.locator("[data-share]").getAttribute("data-share"));
  await see(phone, differs);
  await see(phone, "The match comes from this link");

  // Once the newsroom has denied the fake too, each copy leads with the statement that it matches.
  await sign(fake);
  await signAs(desk, "NOT_ISSUED_BY");
  await desk.getByText("The detail code is published too").nth(1).waitFor();
  assert((await lookUpWith(2, photoCopy)).replace(/\s+/g, " ").includes(`.jpg ${published}`));
  assert.equal(await headlineOf(photoCopy), published);
  assert.equal(await phone.locator(".marked:visible").count(), 0, "a picture without a difference is shown again");
  assert.equal(await phone.locator(".marked").count(), 1, "only the folded denial has a difference to mark");
  await see(phone, "and so can a small caption");
  assert.equal(await headlineOf(fakeCopy), denied);
  assert.match(await headlineOf(photo), /says this file is theirs/);
  assert.equal(await phone.locator(".headline .addition, .reading > .marked").count(), 0, "the original looks denied");
});

test("a browser that adds noise to a canvas is blamed, and not the file", async (t) => {
  const context = await newBrowser();
  t.after(() => context.close());
  await context.addInitScript(() => {
    const { prototype } = OffscreenCanvasRenderingContext2D;
    prototype.getImageData = (_x, _y, width, height) => {
      const noise = new ImageData(width, height);
      noise.data.set(noise.data.map((_, i) => (i * 97) % 251));
      return noise;
    };
  });
  const page = await context.newPage();
  await page.goto(otherNode);
  await choose(page, "Choose", captioned("noisy.png", "calm"));
  await see(page, "Your browser hides or distorts pictures");
});
