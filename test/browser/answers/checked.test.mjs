// Answers that could claim more than was checked. Each is signed at one node, and read at another: with the
// command, with the JavaScript library, on a phone's first screen, and through the link that the reader shares.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { files, mir, otherNode, site } from "../harness.mjs";
import { commandSays, desk, lookUp, phone, says, screenSays } from "./readers.mjs";

const SEED = "77";
const GREY = "#566072";

const run = (program, ...args) => execFileSync(program, args, { cwd: files });
const draw = (script, ...args) => run("/usr/bin/python3", fileURLToPath(new URL(script, import.meta.url)), ...args);
const ffmpeg = (args) => run("ffmpeg", "-v", "error", ...args.split(" "));
/** Runs the program, whatever its exit code. */
const attempt = (...args) => spawnSync(process.env.PROGRAM, args, { cwd: files, encoding: "utf8" }).stdout.trim();

draw("../../../internal/media/extent/testdata/files.py", SEED);
draw("pictures.py", "stolen", "sold", "moved", "reused", "speech", "interview", "quay");

/** Returns a desk whose domain publishes its key. */
function anchoredDesk(name, domain) {
  const issuer = desk(name, domain);
  issuer.identity = ["--identity", `${name}/issuer.json`];
  issuer.key = `${name}/issuer-key.pem`;
  mir("cluster", "publish", domain, "--key", issuer.key);
  mir("issuer", "verify-domain", domain, "--check", ...issuer.identity);
  return issuer;
}

const company = desk("Company", "company.test");

const commandAnswers = (file) => JSON.parse(attempt("lookup", file, "--json", "--node", otherNode)).answer;

function libraryAnswers(file) {
  const check = async (base64) => {
    const { Reader } = await import("/js/reader.js");
    return new Reader(location.origin).check(Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0)));
  };
  return phone.evaluate(check, readFileSync(join(files, file), "base64"));
}

/** Checks the members of the statement in the headline. */
function leadHas(answer, members) {
  const got = Object.fromEntries(Object.keys(members).map((name) => [name, answer.shown?.[0][name]]));
  assert.deepEqual(got, members, `the answer "${answer.headline}" has ${JSON.stringify(got)}`);
}

async function everybodySees(file, members, ...texts) {
  await commandSays([file], texts);
  leadHas(commandAnswers(file), members);
  await lookUp(file);
  await screenSays(file, texts);
  leadHas(await libraryAnswers(file), members);
  await phone.goto(await phone.locator("[data-share]").getAttribute("data-share"));
  await screenSays(`${file}-shared`, texts);
}

async function hasNoColour() {
  assert.match(await phone.locator(".reading .headline").innerHTML(), new RegExp(GREY));
  assert.equal(await phone.locator(".addition.denial").count(), 0, "a further sentence has a denial's colour");
}

const LIMITS = {
  "first-page": "Only the first page was compared. It matches a document",
  "first-frame": "Only the first frame of this animation was compared. It matches",
  "one-picture": "Only one of the pictures in this file was compared. It matches",
};

for (const [kind, extent] of Object.entries({
  pdf: "first-page",
  gif: "first-frame",
  png: "first-frame",
  tiff: "one-picture",
  heic: "one-picture",
  avif: "one-picture",
})) {
  test(`a change after the beginning of a file in ${kind} is never "no difference"`, async () => {
    const changed = `${kind}-changed.${kind}`;
    company("assert", `${kind}-signed.${kind}`, "--type", "ISSUED_BY", "--detail-code");
    await commandSays([`${kind}-single.${kind}`], ["This looks like", "company.test has published"]);
    await commandSays([changed], [LIMITS[extent]]);
    leadHas(commandAnswers(changed), { match: "part", extent });
    assert.doesNotMatch(attempt("lookup", changed, "--node", otherNode), /no difference/i);
  });
}

test("a browser names the first frame too", async () => {
  await everybodySees("gif-changed.gif", { match: "part", extent: "first-frame" }, LIMITS["first-frame"]);
  await hasNoColour();

  // Only a browser can decode an animated WebP.
  company("assert", "webp-single.webp", "--type", "ISSUED_BY", "--detail-code");
  ffmpeg("-i webp-single.webp still.png");
  await commandSays(["still.png"], ["This looks like", "company.test has published"]);
  await lookUp("webp-changed.webp");
  await screenSays("webp-changed", [LIMITS["first-frame"]]);
});

test("a mirrored picture is found, and is called mirrored", async () => {
  const published = "This looks like a picture that company.test has published";
  const id = says(company, "quay", "ISSUED_BY");
  ffmpeg("-i quay.png -q:v 3 quay-plain.jpg -vf hflip -q:v 3 quay-mirrored.jpg");
  const mirrored = ["The two pictures are mirror images of each other.", "No other difference was found."];
  await everybodySees("quay-mirrored.jpg", { match: "copy", mirrored: true }, published, ...mirrored);
  await everybodySees("quay-plain.jpg", { match: "copy", mirrored: undefined }, published, "No difference was found.");

  await phone.goto(`/a/${id}`);
  await phone.locator("#files").setInputFiles(join(files, "quay-mirrored.jpg"));
  assert.equal(await phone.locator(".compared h2").innerText(), "Your copy is a mirror image of this file.");
});

/** Films a picture, and makes a fake of that video with a small change. */
function film(name) {
  const encode = "-c:v libvpx -deadline realtime -b:v 400k";
  ffmpeg(`-loop 1 -r 5 -t 6 -i ${name}.png -vf crop=320:240:50*t:30*t ${encode} ${name}.webm`);
  ffmpeg(`-i ${name}.webm -vf drawbox=150:110:12:8:gray:fill ${encode} ${name}-fake.webm`);
}

test("a video that was not compared is neither denied nor claimed", async () => {
  const limit = "This may be a different video. It shows the same scene as one that company.test";
  const members = { match: "alike", extent: "scene" };
  const quote = ["About that other video, they say:", "Impersonates our CFO"];
  film("speech");
  company("assert", "speech-fake.webm", "--type", "NOT_ISSUED_BY", "--context", quote[1]);
  await everybodySees("speech.webm", members, `${limit} says is not theirs`, ...quote);
  await hasNoColour();

  company("assert", "speech.webm", "--type", "ISSUED_BY", "--yes");
  const claimed = ["company.test says this file is theirs", "The same scene appears in another video"];
  await everybodySees("speech.webm", { match: "exact" }, ...claimed, ...quote);
  assert.equal(await phone.locator(".addition.denial").count(), 0, "the other video's denial has its colour");

  film("interview");
  company("assert", "interview.webm", "--type", "ISSUED_BY", "--yes");
  await everybodySees("interview-fake.webm", members, `${limit} has published`);
  await hasNoColour();
});

/** Runs the first program in a language that a guide has, and returns what it prints about a file. */
function runExample(guide, language, file) {
  const [program, name] = language === "js" ? ["node", "who.mjs"] : ["python3", "look.py"];
  const manual = readFileSync(`../../docs/reference/${guide}.md`, "utf8");
  const [, rest] = manual.slice(manual.indexOf(name)).split(`\`\`\`${language}\n`);
  writeFileSync(join(files, name), rest.split("```")[0]);
  return execFileSync(program, [name, file], { cwd: files, encoding: "utf8", env: { ...process.env, NODE: site } });
}

test("a thief's denial is not the domain's own word", async () => {
  const gazette = anchoredDesk("Gazette", "gazette.test");
  const since = new Date().toISOString();
  says(gazette, "stolen", "NOT_ISSUED_BY");
  await commandSays(["stolen.png"], ["gazette.test says this file is not theirs"]);
  leadHas(commandAnswers("stolen.png"), { ownWord: true, cautions: undefined });
  writeFileSync(join(files, "mir.mjs"), await (await fetch(`${site}/js/mir.js`)).text());
  assert.match(runExample("javascript", "js", "stolen.png"), /^gazette.test NOT_ISSUED_BY/);

  mir("key", "new", "--out", "next.pem");
  mir("cluster", "publish", "gazette.test", "--key", "next.pem");
  mir("key", "link", "gazette.test", "--previous", gazette.key, "--key", "next.pem");
  mir("key", "compromised", "gazette.test", "--stolen", gazette.key, "--since", since, "--key", "next.pem", "--yes");
  const members = { ownWord: false, unconfirmed: true, cautions: ["key-stolen"] };
  await everybodySees("stolen.png", members, "Someone using a key reported as stolen from gazette.test", "Do not rely");
  assert.equal(commandAnswers("stolen.png").state, "disowned");
  assert.equal(runExample("javascript", "js", "stolen.png"), "");
  assert.match(runExample("api", "python", "stolen.png"), /^Someone using a key reported as stolen/);
  await hasNoColour();
});

test("a denial that is reworded at another home keeps its codes and its link", async () => {
  const tribune = anchoredDesk("Tribune", "tribune.test");
  const id = says(tribune, "moved", "NOT_ISSUED_BY", "--context", "Fake. https://tribune.test/fix");
  const denied = "This looks like a picture that tribune.test says is not theirs";
  await commandSays(["moved-copy.jpg"], [denied]);

  const operator = mir("cluster", "status", "--json").match(/(?<="operator": *")[^"]+/g)[1];
  const made = mir("admin", "issuer", "new", "Tribune", "--api-key-file", "new.key", "--operator", operator);
  const move = ["issuer", "migrate", "--to", String(made.match(/issuer_\w+/)), "--api-key-file", "new.key"];
  move.push("--node", otherNode, ...tribune.identity);
  mir("cluster", "publish", "tribune.test", "--record", attempt(...move));
  mir(...move);
  tribune("assertion", "supersede", id, "--context", "We never published this.", "--node", otherNode);
  await everybodySees("moved-copy.jpg", { match: "copy", ownWord: true }, denied, "We never published this.");
  assert.equal(await phone.locator(".headline .source a").getAttribute("href"), "https://tribune.test/fix");
});

test("a photo that is used again keeps its first date", async () => {
  const dated = "Published on 14 March 2013.";
  const id = says(company, "reused", "ISSUED_BY", "--context", dated);
  company("assertion", "supersede", id, "--context", "By our staff.");
  ffmpeg("-i reused.png -vf scale=560:-1 again.png");
  says(company, "again", "ISSUED_BY", "--context", "Published on 1 March 2026.");
  await commandSays(["again.png"], ["company.test says this file is theirs"]);
  await everybodySees(
    "reused-copy.jpg",
    { match: "copy" },
    "This looks like a picture that company.test has",
    `${dated} By our staff.`,
  );
});

test("a domain's buyer does not replace the seller's denial", async () => {
  says(desk("Seller", "sold.test"), "sold", "NOT_ISSUED_BY");
  await commandSays(["sold.png"], ["sold.test says this file is not theirs"]);
  mir("cluster", "unpublish", "sold.test");
  says(desk("Buyer", "sold.test"), "sold", "ISSUED_BY", "--yes");
  const texts = ["An earlier holder of sold.test says this file is not theirs", "A later holder of sold.test says"];
  await everybodySees("sold.png", { holder: "earlier", cautions: ["domain-changed"] }, ...texts);
});
