// A press officer who has nothing but an email address denies a video, and a creator does so without a domain.
import assert from "node:assert/strict";
import { test } from "node:test";
import { film, ffmpeg as transcode, VP8 } from "../answers/clips.mjs";
import { look, mir, newBrowser, nextMail, see } from "../harness.mjs";
import * as steps from "./steps.mjs";

const { choose, follow, lookUp, passphrase, push } = steps;

const MOST_ACTIONS = 12;
const MOST_WORDS = 350;

/**
 * Returns the visible texts of a page's main part. It runs in the page, and leaves out the step about DNS, which
 * belongs to the work at the DNS provider.
 */
function visibleTexts() {
  const texts = [];
  const walker = document.createTreeWalker(document.querySelector("main"), NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const parent = walker.currentNode.parentElement;
    const isFolded = parent.matches("details:not([open])");
    if (!isFolded && parent.checkVisibility() && !parent.closest("#dns, .unseen")) texts.push(walker.currentNode.data);
  }
  return texts;
}

/** Counts what a person does, and the words of every text that they are shown on the way, once for each text. */
class Effort {
  actions = [];
  texts = new Set();

  constructor(page) {
    this.page = page;
  }

  async read() {
    for (const text of await this.page.evaluate(visibleTexts)) this.texts.add(text.trim());
  }

  /** Reads the page, and then fills in one field, presses one control, or opens one link. */
  async act(name, action) {
    await this.read();
    this.actions.push(name);
    await action();
  }

  get words() {
    return [...this.texts].flatMap((text) => text.split(/\s+/)).filter((word) => /[\p{L}\p{N}]/u.test(word)).length;
  }
}

/** Keeps a page from making the codes of any video, and returns the function that lets it go on. */
async function delayCodes(page) {
  let goOn;
  const allowed = new Promise((resolve) => {
    goOn = resolve;
  });
  // The request is gone if the browser has left the page by then.
  await page.route("**/js/video.js", (route) => allowed.then(() => route.continue()).catch(() => {}));
  return goOn;
}

/** Returns what `mir lookup` finds for a copy. Its exit code counts only exact matches. */
function lookUpCopy(path) {
  try {
    return mir("lookup", path);
  } catch (error) {
    return error.stdout.replace(/\s+/g, " ");
  }
}

test("a press officer with a video", async (t) => {
  const email = "press@riverton.example";
  const video = { path: film("mayor", "the water is not safe to drink") };
  const context = await newBrowser({ viewport: steps.phone });
  t.after(() => context.close());
  const page = await context.newPage();
  const fill = (label, text) => page.getByLabel(label).fill(text);

  await t.test(`denies it in ${MOST_ACTIONS} actions and ${MOST_WORDS} words`, async () => {
    const effort = new Effort(page);
    await page.goto("/");
    effort.actions.push("follow Sign");
    await steps.loading(page, () => page.locator('header a[href="/sign"]').click());
    await effort.act("type the address", () => fill("Email address", email));
    await effort.act("ask for the link", () => steps.loading(page, () => push(page, "Email me a link")));
    const mail = await nextMail(email);
    assert.equal(await page.locator("main :is(input, button)").count(), 0, "the page offers a code, which cannot sign");
    await look(page, "urgent-sent");
    await effort.act("open the link", () => page.goto(mail.match(/http\S+token=\S+/)[0], { waitUntil: "commit" }));
    await page.waitForURL("/sign");

    await look(page, "urgent-setup");
    await effort.act("type the name", () => fill("Public name", "Riverton Council"));
    await effort.act("type the domain", () => fill("Your domain", "riverton.test"));
    await effort.act("type the passphrase", () => fill("New passphrase", passphrase));
    const backup = page.waitForEvent("download");
    await effort.act("create the key", () => push(page, "Create my key and save a backup"));
    assert.match((await backup).suggestedFilename(), /^mir-key-\w+\.pem$/);
    await see(page, "Not found yet");
    await look(page, "urgent-checklist");

    await effort.act("choose the video", () => choose(page, "Choose files", video));
    await see(page, "This server has no statement about this file yet.");
    await effort.act("deny it", () => page.getByRole("radio", { name: "This is not from us" }).check());
    await effort.act("say that it is public", () => page.getByLabel("Yes, already public").check());
    await page.locator("#copy-headline .headline").waitFor();
    await look(page, "urgent-form");
    await effort.act("publish", () => push(page, /^Sign and publish/));
    await see(page, "Published: 1 of 1.");
    await see(page, "Readers can compare their copy's frames and sound");

    t.diagnostic(`${effort.actions.length} actions and ${effort.words} words`);
    assert(effort.actions.length <= MOST_ACTIONS, `the actions are: ${effort.actions.join(", ")}`);
    assert(effort.words <= MOST_WORDS, `there are ${effort.words} words:\n${[...effort.texts].join("\n")}`);
  });

  await t.test("signs it again in one step once the domain is verified, and keeps its codes", async () => {
    steps.addRecords("riverton.test", await steps.recordsMarked(page, "Not found yet"));
    await steps.comeBack(page);
    await see(page.locator("#early"), "mayor.webm");
    await look(page, "urgent-early");
    await follow(page, "Overview");
    await see(page, "Readers do not see riverton.test on your earlier statements");
    await look(page, "urgent-overview");
    await push(page, "Sign them again");
    await steps.unlock(page);
    await see(page, "Signed again: 1 of 1.");
    await see(page, "Nothing needs your attention");
    await page.getByText("Signed without your domain").waitFor({ state: "detached" });

    const active = lookUp({ hash: video.path }).filter(({ revoked }) => !revoked);
    const facts = active.map((a) => [a.type, a.anchor, a.domainWhenLogged, a.metadata.displayName]);
    assert.deepEqual(facts, [["NOT_ISSUED_BY", "domain", undefined, undefined]]);
    const copy = transcode(`-i mayor.webm -vf scale=288:162 ${VP8} mayor-copy.webm`);
    assert.match(lookUpCopy(copy), /riverton\.test says[^.]*not theirs.*in the sound or in six frames/);
  });

  await t.test("is asked before late codes make a denial reach their own video", async () => {
    await follow(page, "Sign files");
    await choose(page, "Choose files", { path: film("speech", "the water is safe") });
    await steps.signAs(page, "ISSUED_BY");
    await steps.unlock(page);
    await see(page, /The codes of \d+ frames/);

    const goOn = await delayCodes(page);
    await page.reload();
    const twin = { path: transcode("-i speech.webm -c copy -metadata title=2 speech-twin.webm") };
    await choose(page, "Choose files", twin);
    await steps.signAs(page, "NOT_ISSUED_BY");
    await steps.unlock(page);
    await see(page, "The statement is published, but readers cannot find copies yet.");
    assert.equal(lookUp({ hash: twin.path })[0].type, "NOT_ISSUED_BY");
    await look(page, "urgent-pending");
    goOn();
    await see(page, "Only the fingerprint is published so far");
    await page.locator("#signed").getByRole("link", { name: "speech.webm" }).waitFor();
    await look(page, "urgent-held");
    await push(page, "Publish the codes anyway");
    await see(page, /The codes of \d+ frames/);
    await follow(page, "Overview");
    assert.equal(await page.locator("#unfinished li").count(), 0, "published codes are reported as missing");
  });
});

test("a creator without a domain, who leaves before a video's codes are ready", async (t) => {
  const page = await steps.arrive(t, "/sign", "mia@creator.example");
  await page.setViewportSize(steps.phone);
  const goOn = await delayCodes(page);
  await steps.type(page, "Public name", "Mia");
  await page.getByLabel("Show the passphrase").check();
  assert.equal(await page.getByLabel("New passphrase").getAttribute("type"), "text");
  await steps.type(page, "New passphrase", passphrase);
  await push(page, "Create my key and save a backup");
  await see(page, "The backup is in your downloads.");
  await page.getByRole("link", { name: "Sign without one" }).click();
  await see(page, "Readers will see your statement, with a warning");
  await look(page, "urgent-creator");

  const video = { path: film("creator", "buy this coin today") };
  await choose(page, "Choose files", video);
  await steps.signAs(page, "NOT_ISSUED_BY");
  await see(page, "readers cannot find copies yet");
  const asked = page.waitForEvent("dialog").then((dialog) => dialog.accept().then(() => dialog.type()));
  await follow(page, "Overview");
  assert.equal(await asked, "beforeunload");
  goOn();
  await see(page, "Not all codes of “creator.webm” have been published");
  await look(page, "urgent-reminder");

  await follow(page, "Choose the file again to add them.");
  await choose(page, "Choose files", video);
  await push(page, "Publish the missing details");
  await steps.unlock(page);
  await see(page, "Saved.");
  await follow(page, "Overview");
  assert.equal(await page.locator("#unfinished li").count(), 0, "the reminder stays although the codes are published");
});

test("codes that are ready only after a statement was signed again belong to its successor", async (t) => {
  const page = await steps.arrive(t, "/sign", "press@lakeside.example");
  const goOn = await delayCodes(page);
  await steps.type(page, "Public name", "Lakeside Council");
  await steps.type(page, "Your domain", "lakeside.test");
  await steps.type(page, "New passphrase", passphrase);
  await push(page, "Create my key and save a backup");
  await see(page, "Not found yet");
  await choose(page, "Choose files", { path: film("lake", "the lake is closed") });
  await steps.say(page, "NOT_ISSUED_BY");
  await page.getByLabel("Yes, already public").check();
  await steps.unfold(page, "Tags, note and privacy");
  await steps.type(page, "Note for your team", "Ask Ben");
  await push(page, /^Sign and publish/);
  await see(page, "readers cannot find copies yet");

  steps.addRecords("lakeside.test", await steps.recordsMarked(page, "Not found yet"));
  await steps.comeBack(page);
  await push(page, "Sign them again");
  await see(page, "Signed again: 1 of 1.");
  goOn();
  await see(page, "Readers can compare their copy's frames and sound");
  await page.goto("/portal/assertions?state=ACTIVE&q=Ask+Ben");
  assert.deepEqual(await page.locator("main li a").allTextContents(), ["lake.webm"], "the note was lost");
  const copy = transcode(`-i lake.webm -vf scale=288:162 ${VP8} lake-copy.webm`);
  assert.match(lookUpCopy(copy), /lakeside\.test says[^.]*not theirs.*in the sound or in six frames/);
});
