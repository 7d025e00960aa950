// Claims, denials, their copies and a miss on a phone, in each language.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Reader } from "../../../api/pages/js/reader.js";
import { fake, ffmpeg, film, mirror, speak } from "../answers/clips.mjs";
import { commandSays, desk, oneLine } from "../answers/readers.mjs";
import { files, look, newBrowser, pictureFolder, sampledIf, see, site } from "../harness.mjs";

const TEXTS = "../../internal/format/language/texts";
const tags = readdirSync(TEXTS).filter((name) => !name.endsWith(".json"));
const viewport = { width: 360, height: 640 };

/** Returns a language's texts by their keys, together with the members of its about.json. */
function catalogueOf(tag) {
  const names = readdirSync(join(TEXTS, tag)).filter((name) => name !== "stamps.json");
  const entries = names.flatMap((name) => Object.entries(JSON.parse(readFileSync(join(TEXTS, tag, name), "utf8"))));
  return Object.fromEntries(entries.map(([key, text]) => [key.split("(")[0], text]));
}

const visible = (text) => oneLine(text.replace(/\p{Cf}/gu, "")).trim();
const byIssuer = (text) => visible(text.replace("{issuer}", "24news.test")); // digits first, to need isolation
const literal = (text) => text.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&");
const pattern = (text) => (text instanceof RegExp ? text : new RegExp(`^${literal(byIssuer(text))}$`));

const news = desk("News", "24news.test");
film("talk", "our results are good");
fake("talk", "our results aren't good");
ffmpeg("-f lavfi -i testsrc=s=160x120 -frames 1 denied.png");
ffmpeg("-f lavfi -i mandelbrot=s=160x120 -frames 1 unknown.png");
for (const [seed, name] of ["scam", "photo"].entries()) {
  ffmpeg(
    `-f lavfi -i color=gray:s=48x32,format=gbrp,noise=alls=100:all_seed=${seed + 1},scale=600:400 -frames 1 ${name}.png`,
  );
  ffmpeg(`-i ${name}.png -vf scale=450:-2 -q 2 ${name}-copy.jpg`);
}
mirror("talk");
speak("note.opus", "please send the money");
const warning = "This is a scam. The council never asks you to pay your water bill to a new account.";
const caption = "The mayor presents the results for the year at the town hall.";
news("assert", "denied.png", "--type", "NOT_ISSUED_BY", "--context", "We never published this!");
news("assert", "scam.png", "--type", "NOT_ISSUED_BY", "--detail-code", "--context", warning);
for (const name of ["photo.png", "talk.webm"]) {
  news("assert", name, "--type", "ISSUED_BY", "--detail-code", "--context", caption);
}
await commandSays(["talk-fake.webm"], ["This video differs", "24news.test has published"]);
const denied = readFileSync(join(files, "denied.png"));
const hash = createHash("sha256").update(denied).digest("hex");

async function openPhone(t, locale) {
  const context = await newBrowser({ viewport, locale });
  t.after(() => context.close());
  return context.newPage();
}

/**
 * Looks a file up, checks its headline, and returns the answer. The sign, the headline, the quote and the
 * page's one main button must be on the screen.
 */
async function lookUp(phone, tag, name, headline) {
  await phone.locator("#files").setInputFiles(join(files, name));
  const answer = phone.locator(".result", { hasText: name }).locator(".reading");
  assert.match(visible(await answer.locator("h2").innerText()), pattern(headline));
  assert.equal(await phone.locator(".main").count(), 1, `${name} has no single main button`);
  for (const part of [answer.locator(".headline"), answer.locator(".main")]) {
    const { y, height } = await part.boundingBox();
    assert(y >= 0 && y + height <= viewport.height, `${name}: ${part} is from ${y} to ${y + height} px`);
  }
  assert.equal(await phone.evaluate(() => document.documentElement.scrollWidth), viewport.width);
  if (process.env.TEST_PICTURES !== "off") {
    await phone.screenshot({ path: join(pictureFolder, `language-${tag}-${name.split(".")[0]}.png`) });
  }
  return answer;
}

/** Describes the shapes of an answer's sign, without their colour. */
const signOf = (answer) =>
  answer
    .locator(".headline svg > *")
    .evaluateAll((all) => all.map((shape) => shape.getAttribute("d") ?? shape.tagName));

/** Scripts and styles are the same for everybody, so each is fetched only once. */
const assets = new Map();

async function download(address, tag) {
  const answer = await fetch(address, { headers: { Accept: "text/html", "Accept-Language": tag } });
  assert.equal(answer.status, 200, address);
  const body = await answer.text();
  if (!answer.headers.has("Content-Language")) assets.set(address, body);
  return body;
}

/** Checks that a page has asked nobody but the node, and for nothing that has another language's texts. */
async function assertOnlyOwnLanguage(tag, addresses) {
  const others = tags.filter((other) => other !== tag).map(catalogueOf);
  const foreign = others.flatMap((other) => [other["js.sound.ask"], other["share.how"]]);
  for (const address of new Set(addresses.filter((address) => !address.startsWith("blob:")))) {
    assert.equal(new URL(address).origin, new URL(site).origin);
    const body = assets.get(address) ?? (await download(address, tag));
    const found = foreign.filter((text) => body.includes(text));
    assert.deepEqual(found, [], `${address} has the texts ${found}, want only those of ${tag}`);
  }
}

for (const tag of tags) {
  test(`a reader whose browser asks for ${tag}`, async (t) => {
    const texts = catalogueOf(tag);
    const phone = await openPhone(t, tag);
    const requests = [];
    phone.on("request", (request) => requests.push(request.url()));
    await phone.goto("/");
    assert.equal(await phone.locator("html").getAttribute("dir"), texts.direction ?? "ltr");

    const denial = await lookUp(phone, tag, "denied.png", texts["state.not-theirs"]);
    assert.equal(await denial.locator(".headline blockquote").innerText(), "We never published this!");
    assert.equal(await denial.locator(".translated").isVisible(), texts.reviewed === false);
    const shared = new URL(await denial.locator("[data-share]").getAttribute("data-share"));
    assert.equal(shared.searchParams.get("lang") ?? "en", tag);
    const { headline } = await new Reader(site, { keys: async () => "" }).check(denied, {
      onlyHash: true,
      language: tag,
    });
    assert.equal(visible(headline), byIssuer(texts["state.not-theirs"]));

    const scam = await lookUp(phone, tag, "scam-copy.jpg", texts["copy.NOT_ISSUED_BY"].picture);
    assert.equal(await scam.locator(".headline blockquote").innerText(), warning);
    assert.equal(await scam.locator(".marked").count(), 0, "the scam is shown again");
    const photo = await lookUp(phone, tag, "photo-copy.jpg", texts["copy.ISSUED_BY"].picture);
    const [deniedSign, claimedSign] = [await signOf(scam), await signOf(photo)];
    assert.deepEqual(deniedSign, await signOf(denial));
    assert(!deniedSign.some((shape) => claimedSign.includes(shape)), `both signs have a shape of ${deniedSign}`);
    await lookUp(phone, tag, "note.opus", texts["none.unheard"]);

    // Videos are slow to compare. Arabic runs from right to left, and German has long words.
    await t.test("videos", sampledIf(["ar", "de"].includes(tag)), async () => {
      await lookUp(phone, tag, "talk-mirrored.webm", texts["copy.ISSUED_BY"].video);
      const differs = new RegExp(`^${literal(visible(texts["tracks.differs"].video).slice(0, 30))}`);
      const video = await lookUp(phone, tag, "talk-fake.webm", differs);
      await video.getByRole("group", { name: texts["js.timeline.sound"] }).waitFor();
    });

    const miss = await lookUp(phone, tag, "unknown.png", texts["coverage.silent.none"]);
    await miss.getByText(texts["next.private"]).waitFor();
    await miss.getByRole("link", { name: "check.test/tips" }).waitFor();

    await assertOnlyOwnLanguage(tag, requests);
    if (texts.direction === "rtl") await look(phone, `language-${tag}`);
  });
}

test("a link keeps its language, the browser writes dates as the node does, and English is one click away", async (t) => {
  const texts = catalogueOf("de");
  const phone = await openPhone(t, "fr");
  await phone.goto("/");
  await phone.getByRole("link", { name: "Español" }).click();
  await phone.waitForURL("/?lang=es");
  await lookUp(phone, "es", "denied.png", catalogueOf("es")["state.not-theirs"]);

  await phone.getByRole("link", { name: "Deutsch" }).click();
  await phone.waitForURL(`/a/${hash}?lang=de`);
  await phone.locator(".how summary").click();
  await phone.getByRole("link", { name: "Nachweis speichern (auf Englisch)" }).waitFor();
  await phone.getByRole("link", { name: "Handbuch (auf Englisch)" }).waitFor();
  await phone.locator("[data-verify]").click();
  const steps = await phone.locator(".check .steps").innerText();
  const recorded = await phone.locator("dd", { hasText: texts["fact.recorded.by"] }).innerText();
  const time = recorded.replace(texts["fact.recorded.by"], "").trim();
  assert(steps.includes(time), `the steps are "${steps}", want the time ${time}`);

  await phone.getByRole("link", { name: texts["language.english"] }).click();
  await see(phone, "says this file is not theirs");
});

test("the badge follows the browser", async (t) => {
  const phone = await openPhone(t, "ar-EG");
  await phone.goto(`/badge?hash=${hash}`);
  await phone.locator("mir-badge .badge").click();
  const dialog = phone.locator("mir-badge dialog[dir=rtl]");
  assert.equal(visible(await dialog.locator("h2").innerText()), byIssuer(catalogueOf("ar")["state.not-theirs"]));
  const queries = await dialog.getByRole("link").evaluateAll((links) => links.map((link) => link.search));
  assert.deepEqual(queries, ["?lang=en", "?lang=ar"]);
  await phone.screenshot({ path: join(pictureFolder, "language-ar-badge.png") });
  const preview = await fetch(`${site}/a/${hash}/preview.png?lang=ar`);
  assert.equal(preview.headers.get("Content-Language"), "ar");
  writeFileSync(join(pictureFolder, "language-ar-preview.png"), Buffer.from(await preview.arrayBuffer()));
});
