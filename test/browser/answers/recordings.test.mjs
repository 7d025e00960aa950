// Videos and voice messages that the command signs, and that the page and the library compare.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { soundDelayOf } from "../../../api/pages/js/delay.js";
import { gapsOf } from "../../../api/pages/js/gaps.js";
import { Reader } from "../../../api/pages/js/reader.js";
import { extrasOf, tracksOf } from "../../../api/pages/js/tracks.js";
import { enter, files, look, otherNode, press, see } from "../harness.mjs";
import { fake, ffmpeg, film, mirror, speak } from "./clips.mjs";
import { commandSays, desk, lookUp, phone, screenSays } from "./readers.mjs";

const bytesOf = (name) => readFileSync(join(files, name));

const bank = desk("Bank", "bank.test");
film("talk", "our results are good");
fake("talk", "our results aren't good");
mirror("talk");
speak("note.opus", "please send the money to this account");
speak("edited.webm", "please send the jewels to this account");
bank("assert", "talk.webm", "--type", "ISSUED_BY", "--detail-code");
bank("assert", "note.opus", "--type", "NOT_ISSUED_BY", "--detail-code");

const requests = [];
phone.on("request", (request) => requests.push(request));
const hasSentSound = () => requests.some((request) => request.postDataJSON()?.sound);

async function bothSay(file, ...texts) {
  await commandSays([file], texts);
  await lookUp(file);
  await screenSays(file, texts);
}

test("a reader of a picture loads no code for recordings", async () => {
  ffmpeg("-i talk.webm -frames 1 still.png");
  await commandSays(["talk.webm"], ["bank.test says this file is theirs"]);
  await lookUp("still.png");
  await see(phone, "that bank.test has published");
  const loaded = requests.map((request) => request.url());
  assert.doesNotMatch(loaded.join(" "), /(?:footage|sound|recording|tracks|player|timeline)\.js/);
});

test("a mirrored copy has no difference, and comparing it sends no sound", async () => {
  await bothSay(
    "talk-mirrored.webm",
    "This looks like a video that bank.test has published",
    "No difference was found in the sound or in six frames",
    "A change to the picture that lasts up to",
  );
  assert.equal(await phone.locator(".timeline").count(), 0);
  assert(!hasSentSound(), "codes of the sound were sent without asking");
  await phone.getByText("Also search by sound").click();
  await see(phone, "reveal something about what is said");
  assert.deepEqual(await phone.locator(".main").allInnerTexts(), ["Share"]);
});

test("a fake gets a timeline that plays it from each difference", async () => {
  await bothSay("talk-fake.webm", "This video differs", "picture differs at 0:01, 0:02", "The sound differs at");
  await see(phone, /where your copy differs at 0:01: top left/);
  await phone.locator(".timeline video").evaluate((video) => {
    video.addEventListener("seeking", () => video.setAttribute("data-sought", video.currentTime));
  });
  await enter(phone.getByRole("group", { name: "Where the sound differs" }).getByRole("button"));
  await phone.waitForFunction(() => document.querySelector(".timeline video").currentTime > 2);
  const second = Number(await phone.locator("[data-sought]").getAttribute("data-sought"));
  assert(second > 1 && second <= 2, `playing began at second ${second}, want shortly before the third word`);
  await enter(phone.getByRole("group", { name: "frames that differ" }).getByRole("button").last());
  await see(phone, /where your copy differs at 0:03: top left/);
  await look(phone, "lookup-timeline");
});

test("the library compares a video, and finds that its own result supports the match", async () => {
  const check = async (bytes) => {
    const { Reader } = await import("/js/reader.js");
    return new Reader(location.origin).check(Uint8Array.from(atob(bytes), (letter) => letter.charCodeAt(0)));
  };
  const [{ match, tracks, unverified }] = (
    await phone.evaluate(check, bytesOf("talk-mirrored.webm").toString("base64"))
  ).shown;
  // The domain publishes no key, which is the last thing that is verified.
  assert.deepEqual([match, tracks.frames.count, tracks.sound.outcome, unverified], ["copy", 6, "no-difference", "key"]);
});

test("a second sound track weakens the answer", async () => {
  ffmpeg("-i talk.webm -i talk-fake.webm -map 0 -map 1:a -c copy two.webm");
  await bothSay("two.webm", "The sound could not be compared");
  await see(phone, "may have several tracks");
});

test("a file whose edit list hides a scene is no copy, and its subtitles are named", async () => {
  writeFileSync(join(files, "false.srt"), "1\n00:00:01,000 --> 00:00:03,000\nOur results are bad.\n");
  const vp9 = "-c:v libvpx-vp9 -deadline realtime -cpu-used 8 -b:v 1M -qmax 12 -c:a libopus";
  ffmpeg(`-i talk.webm -vf tpad=start=8 -af adelay=1000 ${vp9} longer.mp4`);
  ffmpeg("-ss 1 -i longer.mp4 -i false.srt -c copy -c:s mov_text hidden.mp4");
  await bothSay("hidden.mp4", "Only part of this video", "has hidden material", "has subtitles");
});

test("sound that only its container delays is out of step", async () => {
  ffmpeg("-i talk.webm -c:v copy -af atrim=0:3,asetpts=PTS+1/TB late.webm");
  await bothSay("late.webm", "The sound differs", "shifted against the pictures");
  ffmpeg("-i late.webm -c:v mpeg4 late.mp4");
  for (const [name, want] of Object.entries({ "talk.webm": 0, "late.webm": 1, "late.mp4": 1 })) {
    const got = await soundDelayOf(new Blob([bytesOf(name)]));
    assert(Math.abs(got - want) < 0.1, `the sound of ${name} is ${got} seconds late, want ${want}`);
  }
});

test("a gap that a container leaves in the sound counts as silence", async () => {
  ffmpeg("-i talk.webm -c:v copy -af atrim=0:3.2,asetpts='PTS+gt(T,1.6)*0.8/TB' gap.webm");
  await bothSay("gap.webm", "The sound differs", "The sound differs at 0:01");
  ffmpeg("-i gap.webm -c:v mpeg4 gap.mp4");
  for (const [name, want] of Object.entries({ "talk.webm": [], "gap.webm": [[2, "0.8"]], "gap.mp4": [[2, "0.8"]] })) {
    const gaps = await gapsOf(new Blob([bytesOf(name)]));
    const got = gaps.map(({ at, seconds }) => [Math.round(at), seconds.toFixed(1)]);
    assert.deepEqual(got, want, name);
  }
});

test("a skipped comparison leaves only the scene", async () => {
  await phone.goto("/");
  await phone.evaluate(() => {
    const skip = () =>
      [...document.querySelectorAll("button")].find((one) => one.textContent === "Skip this step")?.click();
    new MutationObserver(skip).observe(document.body, { childList: true, subtree: true });
  });
  await phone.locator("#files").setInputFiles(join(files, "talk-mirrored.webm"));
  await screenSays("skipped", ["This may be a different video", "You skipped a step"]);
});

test("a WebM without pictures is sound, and is searched for once the reader agrees", async () => {
  const texts = ["This recording differs from a similar one that bank.test says is not theirs", "The sound differs at"];
  await commandSays(["edited.webm", "--search-sound"], texts);
  await lookUp("edited.webm");
  await see(phone, "reveal something about what is said");
  await screenSays("sound-question", ["Search by sound to check this recording"]);
  assert.deepEqual(await phone.locator(".main").allInnerTexts(), ["Search by sound"]);
  assert.equal(await phone.locator("[data-share]").count(), 0, "there is nothing to share yet");
  await look(phone, "lookup-sound-question");
  assert(!hasSentSound(), "codes of the sound were sent without asking");
  await enter(phone.getByRole("button", { name: "Search by sound" }));
  await screenSays("sound-found", texts);
  await phone.getByRole("button", { name: /^Play 0:0[23]–0:0[45]$/ }).waitFor();
});

test("the page says why it cannot search for a sound", async () => {
  ffmpeg("-f lavfi -i anullsrc=r=8000:cl=mono -t 610 long.flac");
  ffmpeg("-f lavfi -i anullsrc=r=8000:cl=mono -t 4 silent.flac");
  writeFileSync(join(files, "damaged.opus"), bytesOf("note.opus").subarray(0, 60));
  const reasons = { "long.flac": "up to 10 minutes", "silent.flac": "too quiet", "damaged.opus": "could not decode" };
  for (const [file, reason] of Object.entries(reasons)) {
    await lookUp(file);
    await press(phone, "Search by sound");
    await see(phone, reason);
    await see(phone, file === "silent.flac" ? "anything about this exact file" : "the search for copies failed");
  }
});

test("Node.js searches by sound if it is asked to, and has the samples", async () => {
  const reader = new Reader(otherNode, { keys: () => "" });
  const file = bytesOf("edited.webm");
  const { search, headline } = await reader.check(file);
  assert.deepEqual([search, headline], ["skipped", "Search by sound to check this recording"]);
  await assert.rejects(reader.check(file, { searchSound: true }), { name: "TypeError", message: /`samples`/ });
  const decoded = execFileSync("ffmpeg", "-v error -i - -ac 1 -ar 8000 -f f32le -".split(" "), { input: file });
  const samples = new Float32Array(Uint8Array.from(decoded).buffer);
  const [{ match, unverified }] = (await reader.check(file, { searchSound: true, samples })).shown;
  assert.deepEqual([match, unverified], ["differs", "key"]);
});

test("tracks are counted, and no damage to a container makes that fail", async () => {
  ffmpeg("-i talk.webm -map 0 -map 0:v -t 0.2 -c:v mpeg4 -movflags faststart two.mp4");
  ffmpeg("-i talk.wav -t 0.2 sound.mp4");
  ffmpeg("-i talk.wav -t 0.2 sound.wma");
  ffmpeg("-i talk.webm -t 0.2 talk.wmv");
  const counts = {
    "two.mp4": [2, 1],
    "sound.mp4": [0, 1],
    "talk.webm": [1, 1],
    "note.opus": [0, 1],
    "sound.wma": [0, 1],
    "talk.wmv": [1, 1],
  };
  for (const [name, want] of Object.entries(counts)) {
    const { video, sound } = await tracksOf(new Blob([bytesOf(name)]));
    assert.deepEqual([video, sound], want, name);
    const start = bytesOf(name).subarray(0, 500);
    for (let at = 0; at < start.length; at += 5) {
      for (const damaged of [start.subarray(0, at), start.with(at, 1), start.with(at, 255)]) {
        const reading = [tracksOf, extrasOf, soundDelayOf, gapsOf].map((read) => read(new Blob([damaged])));
        await assert.doesNotReject(Promise.all(reading), `${name} with damage at byte ${at}`);
      }
    }
  }
});
