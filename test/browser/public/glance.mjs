// Every kind of result gives its answer on the first screen of a phone.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { files, look, mir, newIssuer, otherNode, patience, pictureFolder, press, see, site } from "../harness.mjs";
import { agency, claim, disputed, file, news, open, photo, replaced, sha256, signer, strange } from "./records.mjs";

const phone = { viewport: { width: 360, height: 740 }, permissions: ["clipboard-read", "clipboard-write"] };
const MOST_WORDS = 85;
const denial = "Fake. We never published this.";
const speech = "The picture was altered, and our photographer was not in the city on that day. ".repeat(5);

const ffmpeg = (...args) => execFileSync("ffmpeg", ["-v", "error", ...args], { cwd: files });

/** Draws a picture that no other seed resembles, and returns it with a forwarded copy. */
function picture(name, seed) {
  const noise = `color=gray:s=48x32,format=gbrp,noise=alls=100:all_seed=${seed},scale=600:400`;
  ffmpeg("-f", "lavfi", "-i", noise, "-frames", "1", `${name}.png`);
  ffmpeg("-i", `${name}.png`, "-vf", "scale=450:-2", `${name}-copy.jpg`);
  return { path: join(files, `${name}.png`), copy: join(files, `${name}-copy.jpg`) };
}

/** Draws a letter whose last sentence ends with the word. */
async function letter(page, word) {
  const path = join(files, `letter-${word}.png`);
  const paragraph = `<p>${"We write to all our readers about the harbour and its ferries. ".repeat(3)}</p>`;
  await page.setContent(`<h1>Harbour News</h1><hr>${paragraph.repeat(3)}<p>It will be ${word}.</p>`);
  await page.screenshot({ path, clip: { x: 0, y: 0, width: 360, height: 480 } });
  return { path };
}

const says = (issuer, { path }, type, context, ...flags) =>
  issuer("assert", path, "--type", type, "--context", context, ...flags);

/** Fails unless the texts and Share, or a claim's facts, are on the screen, in few words. The picture is for people. */
async function atAGlance(page, name, ...texts) {
  const card = page.locator(".reading").first();
  const share = card.getByRole("button", { name: "Share", exact: true });
  await share.waitFor();
  mkdirSync(pictureFolder, { recursive: true });
  await page.screenshot({ path: join(pictureFolder, `glance-${name}.png`) });
  const shown = await card.innerText();
  for (const text of texts) assert(shown.includes(text), `${name} lacks "${text}": ${shown}`);
  const second = name === "claim" ? card.and(page.locator("[data-signature]")).locator(".facts") : share;
  for (const part of [card.locator(".headline"), second, ...(await page.locator(".result .file").all()).slice(0, 1)]) {
    const { y, height } = await part.boundingBox();
    assert(y >= 0 && y + height <= phone.viewport.height, `${name}: ${part} is from ${y} to ${y + height} px`);
  }
  const count = (texts) => texts.flatMap((text) => text.split(/\s+/)).filter((word) => /\w/.test(word)).length;
  const quoted = await card.locator(".headline blockquote:visible").allInnerTexts();
  const words = count(await card.locator(".headline").allInnerTexts()) - count(quoted); // the budget is for ours
  assert(words <= MOST_WORDS, `${name} has ${words} words: ${shown}`);
  assert.doesNotMatch(shown, /\b(bits?|codes?|index|assertions?|revoked|calls itself|[0-9a-f]{64})\b/i, name);
  return words;
}

/** Looks a file up as a reader does, and waits for the answer. */
async function lookUp(page, path) {
  await page.goto("/");
  await page.locator("#files").setInputFiles(path);
  await page.locator(".result .reading").waitFor();
}

/** Presses Share, and returns the link. */
async function sharedLink(page) {
  await press(page, "Share");
  await see(page, "The link is copied");
  return page.evaluate(() => navigator.clipboard.readText());
}

test("the page of a file answers at a glance", async (t) => {
  const names = ["denied", "crowded", "both", "made", "cropped", "imitated", "elsewhere", "withheld", "missing"];
  const made = Object.fromEntries(names.map((name) => [name, file(`${name}.jpg`)]));
  const impostor = signer("harbor", newIssuer("Harbour News", "harbor.test"));
  says(news, made.denied, "NOT_ISSUED_BY", `${speech}https://www.harbour.test/corrections/17`);
  says(news, made.crowded, "NOT_ISSUED_BY", `${denial} https://harbour.test/corrections/18`);
  says(agency, made.crowded, "ISSUED_BY", speech);
  says(impostor, made.crowded, "NOT_ISSUED_BY", "Not ours either.");
  says(news, made.both, "ISSUED_BY", "Our front page.");
  says(agency, made.both, "ISSUED_BY", "Licensed to Harbour News.");
  says(news, made.made, "METHOD", "An illustration.", "--scope", "AI-generated");
  says(news, made.cropped, "TRANSFORMED_BY", "Cropped for print.");
  says(impostor, made.imitated, "ISSUED_BY", "Breaking news.");
  says(news, made.elsewhere, "ISSUED_BY", "See https://harbour.test.evil.test/");
  mir("admin", "withhold", says(news, made.withheld, "ISSUED_BY", "A name."), "--record", "--reason", "A court order");

  const page = await open(t, null, phone);
  const counts = [];
  for (const [name, { hash, id }, ...texts] of [
    ["theirs", photo, "harbour.test says this file is theirs", "The ferry terminal"],
    ["denied", made.denied, "is not theirs", "The picture was altered", "Read more at www.harbour.test"],
    ["disputed", disputed, "northlight.test disputes", "This is our picture of 2019"],
    ["crowded", made.crowded, denial, "northlight.test says this file is theirs", "Not ours either."],
    ["shared", made.both, "Our front page.", "Licensed to Harbour News."],
    ["described", made.made, "was generated by AI", "An illustration."],
    ["version", made.cropped, "another version", "Cropped for print."],
    ["withdrawn", replaced, "northlight.test withdrew", "Published too early"],
    ["impostor", made.imitated, "harbor.test is not harbour.test", "Breaking news."],
    ["withheld", made.withheld, "withholds what was said", "A court order"],
    ["none", made.missing, "Nobody has said anything"],
    ["claim", { id: claim.id }, "shop.test says that a transaction was completed on"],
    ["elsewhere", made.elsewhere, "See https://harbour.test.evil.test/"],
  ]) {
    await page.goto(`/a/${hash ?? id}`);
    counts.push(`${name} ${await atAGlance(page, name, ...texts)}`);
  }
  t.diagnostic(`words: ${counts.join(", ")}`);
  assert.equal(await page.locator('a[href*="evil.test"]').count(), 0, "a link leaves the issuer's domain");

  // The leading issuer's words are never cut, so a thousand wide letters do not fit. The caution comes before them.
  await page.goto(`/a/${strange.hash}`);
  const caution = await page.locator(".headline .caution").last().boundingBox();
  assert(caution.y + caution.height <= phone.viewport.height, `the caution ends at ${caution.y + caution.height} px`);

  // The link that a newsroom shares leads with that newsroom, and so does the link that its readers share.
  await page.goto(`/a/${made.crowded.hash}?domain=northlight.test`);
  assert.equal(await page.locator(".headline h2").innerText(), "northlight.test says this file is theirs");
  assert.equal(await page.locator(".source a").first().getAttribute("href"), "https://harbour.test/corrections/18");
  assert.equal(await sharedLink(page), page.url());
  const preview = await fetch(await page.locator('meta[property="og:image"]').getAttribute("content"));
  writeFileSync(join(pictureFolder, "preview-crowded.png"), Buffer.from(await preview.arrayBuffer()));
});

test("the result about a copy answers at a glance, and can be shared", async (t) => {
  const [forged, genuine, doctored, claimed] = ["forgery", "genuine", "doctored", "claimed"].map((name, i) =>
    picture(name, i + 1),
  );
  ffmpeg("-i", doctored.path, "-vf", "drawbox=y=380:w=8:h=4:c=black@0.2:t=fill", "recaptioned.png");
  const id = says(news, forged, "NOT_ISSUED_BY", `${denial} https://harbour.test/corrections/19`);
  says(news, genuine, "ISSUED_BY", "The quay at dawn. https://harbour.test/photos/quay");
  says(news, doctored, "ISSUED_BY", "https://harbour.test/photos/march");
  says(news, { path: "recaptioned.png" }, "NOT_ISSUED_BY", "The caption was changed.");
  says(news, claimed, "NOT_ISSUED_BY", denial);
  says(agency, { path: claimed.copy }, "ISSUED_BY", speech);

  const [page, friend] = [await open(t, null, phone), await open(t, null, phone)];
  const denied = "harbour.test says a picture like this one is not theirs";
  const counts = [];
  says(news, await letter(page, "closed"), "NOT_ISSUED_BY", "The letter about closures is forged.");
  await lookUp(page, (await letter(page, "opened")).path);
  counts.push(`copy-weak ${await atAGlance(page, "copy-weak", "possibly related to a picture that harbour.test")}`);
  assert.doesNotMatch(await page.locator(".headline").innerText(), /is forged/, "the words are about another file");
  let link;
  for (const [name, { copy }, ...texts] of [
    ["copy-published", genuine, "has published a picture", "The quay at dawn.", "See their original at harbour.test"],
    ["copy-both", doctored, denied, "has published a picture", "The caption was changed.", "See their original at"],
    ["copy-claimed", claimed, denied, denial, "northlight.test says this file is theirs"],
    ["copy-denied", forged, denied, denial, "Read more at harbour.test"],
  ]) {
    await lookUp(page, copy);
    counts.push(`${name} ${await atAGlance(page, name, ...texts)}`);
    await page.locator(".result .thumbnail").waitFor();
    link = await sharedLink(page);
    await friend.goto(link);
    await atAGlance(friend, `${name}-shared`, ...texts, "check your own copy");
  }
  t.diagnostic(`words: ${counts.join(", ")}`);
  const title = await friend.locator('meta[property="og:title"]').getAttribute("content");
  assert.equal(title, "Check whether your copy matches a picture that harbour.test says is not theirs");
  assert.equal(link, `${site}/a/${sha256(readFileSync(forged.copy))}?like=${id.replace("assertion_", "")}`);
  await look(friend, "share-copy");
  const printed = mir("lookup", claimed.copy).replace(/\s+/g, " ");
  assert.match(printed, /not theirs .*“Fake\. We never.*file is theirs .* share \S+\?like=\w+ How we know sha256/);

  // Anybody can write such a link, so a reader's own file gets its own answer.
  const unrelated = file("unrelated.jpg");
  await friend.goto(link.replace(/(?<=\/a\/)\w+/, unrelated.hash));
  await friend.locator("#files").setInputFiles(unrelated.path);
  await friend.locator(".result").getByText("This exact file is not on record").waitFor();

  // A reader who sends only the hash is remembered, and finds no copies.
  await page.getByLabel("Send only the fingerprint").check();
  const sent = [];
  page.on("request", (request) => sent.push(`${request.method()} ${request.url()}`));
  await lookUp(page, forged.copy);
  await atAGlance(page, "hash-only", "Nobody has said anything", "Only this exact file was looked up");
  assert.doesNotMatch(sent.join("\n"), /^POST|ISCC/m);

  news("assertion", "revoke", id);
  await friend.goto(link);
  assert.doesNotMatch(await friend.locator(".headline").innerText(), /not theirs|Fake/);
});

test("a miss says what the file claims about itself, and what to try", async (t) => {
  const drawn = readFileSync(picture("generated", 9).copy);
  const term = "http://cv.iptc.org/newscodes/digitalsourcetype/trainedAlgorithmicMedia";
  /** Returns the picture with a segment after its first marker. */
  const marked = (name, marker, text) => {
    const head = Buffer.from([0xff, 0xd8, 0xff, marker, 0, text.length + 2]);
    return file(name, Buffer.concat([head, Buffer.from(text, "latin1"), drawn.subarray(2)])).path;
  };
  const labelled = marked("labelled.jpg", 0xe1, `http://ns.adobe.com/xap/1.0/\0<a Ext:DigitalSourceType="${term}"/>`);
  const signed = marked("credentials.jpg", 0xeb, "JP\0\x01\0\0\0\x01\0\0\0\x26jumb\0\0\0\x1ejumdc2pa\0\x11\0\x10");
  const noise = "color=gray:s=24x16,noise=alls=100:all_seed=77,scale=120:80,scroll=h=0.02";
  ffmpeg("-f", "lavfi", "-i", noise, "-t", "1", "-c:v", "libvpx", "unknown.webm");

  const page = await open(t, null, phone);
  for (const [name, path, ...texts] of [
    ["miss-video", join(files, "unknown.webm"), "Try a screenshot"],
    ["miss-label", labelled, "says that it was generated by AI", "not verified", "getpmd.iptc.org"],
    ["miss-credentials", signed, "Content Credentials (C2PA)", "not verified", "contentcredentials.org/verify"],
  ]) {
    await lookUp(page, path);
    await atAGlance(page, name, "Nobody has said anything", ...texts);
    const tellsTheSame = ({ status, stdout }) => status === 1 && texts.every((text) => stdout.includes(text));
    assert.throws(() => mir("lookup", path), tellsTheSame);
  }
  await look(page, "lookup-miss");
});

/** Publishes a denial of a picture, and returns the three kinds of look-up that it allows. */
function deniedPicture(name, seed) {
  const fake = picture(name, seed);
  says(news, fake, "NOT_ISSUED_BY", `${denial} https://harbour.test/corrections/${seed}`);
  return { exact: fake.path, copy: fake.copy, unknown: picture(`${name}-unknown`, seed + 1).copy };
}

/** Runs the other node with further flags, and waits until it has a file's statement and a state of coverage. */
async function withOtherNode(flags, { exact }, state, use) {
  const { configFile } = JSON.parse(readFileSync(join(process.env.CLUSTER, "cluster.json"), "utf8")).nodes.at(-1);
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("MIR_")));
  const args = ["node", "--config", configFile, "--listen", new URL(otherNode).host, ...flags];
  const node = spawn(process.env.PROGRAM, args, { env, stdio: "ignore" });
  const exited = once(node, "exit");
  try {
    for (const deadline = Date.now() + patience; ; await pause(200)) {
      const asked = fetch(`${otherNode}/assertions?hash=${sha256(readFileSync(exact))}`);
      const answer = await asked.then((response) => response.json()).catch(() => ({}));
      if (answer.coverage?.state === state && answer.assertions.length > 0) break;
      assert(Date.now() < deadline, `the node is never ${state}: ${JSON.stringify(answer)}`);
    }
    await use();
  } finally {
    node.kill();
    await exited;
  }
}

test("a node that may have missed records answers at a glance", async (t) => {
  const fake = deniedPicture("rumour", 20);
  const page = await open(t, null, { ...phone, baseURL: otherNode });
  const counts = [];
  mir("cluster", "stop", "node2", "node3");
  t.after(() => mir("cluster", "start", "node2", "node3"));
  for (const [state, flag, found, missed] of [
    ["partial", "--peers-domains=node1.test,node2.test,absent.test", "from incomplete records", "lacks some records"],
    [
      "stale",
      "--peers-stale-after=3s --peers-block=node1.test",
      "has been out of date since",
      "has been out of date since",
    ],
  ]) {
    await withOtherNode(flag.split(" "), fake, state, async () => {
      for (const [kind, ...texts] of [
        ["exact", "this file is not theirs", found, denial],
        ["copy", "like this one is not theirs", found, denial],
        ["unknown", missed, "may have missed"],
      ]) {
        await lookUp(page, fake[kind]);
        counts.push(`${state}-${kind} ${await atAGlance(page, `${state}-${kind}`, ...texts)}`);
      }
    });
  }
  t.diagnostic(`words: ${counts.join(", ")}`);
});

// This test comes last, because every later search says that something was left out.
test("a node that has blocked an issuer answers at a glance", async (t) => {
  const [fake, advert] = [deniedPicture("hoax", 30), picture("advert", 40)];
  const spammer = signer("spam", newIssuer("Daily Deals", "spam.test"));
  says(spammer, advert, "ISSUED_BY", "Buy now.");
  says(spammer, { path: fake.exact }, "ISSUED_BY", "Buy now.");
  const reason = "Floods the node with adverts";
  mir("admin", "block", "spam.test", "--reason", reason, "--purge");

  const page = await open(t, null, phone);
  const counts = [];
  for (const [name, path, ...texts] of [
    ["blocked", advert.path, "does not keep what was said", "has blocked spam.test", reason],
    ["blocked-exact", fake.exact, "this file is not theirs", denial, "has blocked spam.test", reason],
    ["blocked-copy", fake.copy, "like this one is not theirs", denial, "has blocked some signers"],
    ["blocked-unknown", fake.unknown, "the search was incomplete", "has blocked some signers"],
  ]) {
    await lookUp(page, path);
    counts.push(`${name} ${await atAGlance(page, name, ...texts)}`);
  }
  t.diagnostic(`words: ${counts.join(", ")}`);
});
