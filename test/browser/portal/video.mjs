import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { fake as fakeOf, film, speak, ffmpeg as transcode, VP8 } from "../answers/clips.mjs";
import { enter, files, look, mir, newBrowser, otherNode, patience, see } from "../harness.mjs";
import {
  arrive,
  choose,
  connectDomain,
  follow,
  makeIssuer,
  makeKey,
  push,
  say,
  signAnyway,
  signAs,
  unfold,
  unlock,
} from "./steps.mjs";

/** Runs ffmpeg, whose last argument names the file that it writes. @param {...string} args */
function ffmpeg(...args) {
  execFileSync("ffmpeg", ["-v", "error", ...args], { cwd: files });
  return { path: join(files, args.at(-1)) };
}

/** Makes twelve seconds of video: three shots, each of which pans across a photograph. */
function makeFake() {
  const module = execFileSync("go", ["list", "-m", "-f", "{{.Dir}}", "golang.org/x/image"], { encoding: "utf8" });
  const photos = ["yellow_rose.png", "video-001.png", "blue-purple-pink.png"];
  const inputs = photos.flatMap((name) => [
    "-loop",
    "1",
    "-r",
    "8",
    "-t",
    "4",
    "-i",
    `${module.trim()}/testdata/${name}`,
  ]);
  const shots = photos.map((_, i) => `[${i}]scale=480:320,crop=320:180:x=20+t*25:y=40+t*10,setsar=1[s${i}];`);
  const filter = `${shots.join("")}[s0][s1][s2]concat=3,format=yuv420p`;
  return ffmpeg(...inputs, "-filter_complex", filter, "-preset", "ultrafast", "fake.mp4");
}

/** Waits until `mir lookup` prints a text at the other node. @param {string} path @param {RegExp} expected */
async function arrived(path, expected, ...flags) {
  const deadline = Date.now() + patience;
  for (;;) {
    let printed;
    try {
      printed = mir("lookup", path, "--node", otherNode, ...flags);
    } catch (error) {
      printed = error.stdout; // the exit code counts only exact matches
    }
    if (expected.test(printed) || Date.now() > deadline) return assert.match(printed, expected);
    await pause(200);
  }
}

test("a video that is denied at one node is found by its excerpt at another", async (t) => {
  const fake = makeFake();
  const reencode = ["-vf", "scale=256:144,fps=6", "-c:v", "libvpx", "-deadline", "realtime", "-b:v", "120k"];
  const excerpt = ffmpeg("-ss", "2.3", "-t", "6", "-i", fake.path, ...reencode, "forwarded.webm");
  const still = ffmpeg("-ss", "5", "-i", fake.path, "-frames", "1", "still.jpg");
  const unrelated = ffmpeg("-f", "lavfi", "-i", "mandelbrot=size=256x144:rate=6", "-t", "2", ...reencode, "other.webm");

  const desk = await arrive(t, "/sign", "desk@herald.example");
  await makeIssuer(desk, "The Herald");
  await makeKey(desk, "Ed");
  await connectDomain(desk, "herald.test");
  await choose(desk, "Choose files", fake);
  await signAs(desk, "NOT_ISSUED_BY");
  await see(desk, /The codes of \d+ frames are published too/);

  // The command line makes the same codes as the browser.
  await arrived(still.path, /may be from a different video\. It shows the same scene as one that herald\.test says/);
  await arrived(excerpt.path, /same scene as one that herald\.test says is not\s+theirs[\s\S]*compared \d+ frames/);

  const context = await newBrowser({ viewport: { width: 360, height: 740 } });
  t.after(() => context.close());
  const phone = await context.newPage();
  const sent = [];
  phone.on("request", (request) => request.postData() && sent.push(request.postDataJSON()));
  await phone.goto(otherNode);
  await choose(phone, "Choose", unrelated, still, excerpt);
  await phone.getByText(/The two videos share about \d+ seconds/).waitFor({ state: "attached" });
  await phone.locator(".result").last().getByText("A browser finds only the videos").waitFor({ state: "attached" });
  assert.deepEqual(await phone.locator(".result .headline h2").allTextContents(), [
    "Nobody has said anything about this file",
    "This picture may be from a different video. It shows the same scene as one that herald.test says is not theirs",
    "This may be a different video. It shows the same scene as one that herald.test says is not theirs",
  ]);
  const described = sent.flatMap(({ keypoints }) => keypoints ?? []);
  assert.equal(described.length, 1, "only the still has keypoints");
  assert(Buffer.from(described[0], "base64url").length <= 128 * 8, "more than the keypoints' descriptions was sent");
  const values = sent.flatMap(({ timeline, seconds, keypoints, ...codes }) => Object.values(codes).flat());
  assert(sent.length >= 3 && sent.length <= 9, `${sent.length} searches were sent`); // up to four for each video
  assert.deepEqual(
    values.filter((value) => !/^ISCC:\w{55}$/.test(value)),
    [],
    "more than codes was sent",
  );
  await look(phone, "lookup-video");
});

test("the command compares copies with the recordings that a browser has signed", async (t) => {
  const genuine = film("address", "we will not close down");
  const forged = fakeOf("address", "we will soon close down");
  const note = speak("voice.webm", "transfer all funds before noon");
  const copyOf = (name, filter) => transcode(`-i ${name}.webm -vf ${filter} ${VP8} -y copy.webm`);
  const desk = await arrive(t, "/sign", "desk@works.example");
  const issuer = await makeIssuer(desk, "The Works");
  await makeKey(desk, "Ed");
  await connectDomain(desk, "works.test");

  const isPublic = desk.getByLabel("Yes, already public");
  await choose(desk, "Choose files", { path: forged }, { path: note });
  await say(desk, "NOT_ISSUED_BY");
  await see(desk, "reveal something about faces and words");
  await enter(isPublic, "Space");
  await see(desk, "The sound code of voice.webm");
  assert.match(await desk.locator("#copy-headline .headline").innerText(), /in the sound or in six frames/);
  assert.equal(await desk.locator("#revealed canvas").count(), 6);
  await look(desk, "portal-recordings");
  const draft = new URLSearchParams({ issuer, hash: "a".repeat(64), type: "NOT_ISSUED_BY", copies: "sound" });
  const preview = await desk.evaluate(async (path) => (await fetch(path)).text(), `/sign/preview?${draft}`);
  assert.match(preview, /recording sounds like one that .* says is not theirs.*No difference was found in the sound/s);
  await push(desk, /^Sign and publish: /);
  await see(desk, "Published: 2 of 2.");
  await see(desk, "sign the genuine video as yours too");
  await arrived(
    transcode("-i voice.webm voice.mp3"),
    /is not theirs\nNo difference was found in the sound/,
    "--search-sound",
  );
  await arrived(copyOf("address-fake", "crop=102:180"), /not\s+theirs/);

  // Without a yes, the frames and the sound stay private, and can be added later.
  await choose(desk, "Choose files", { path: genuine });
  await signAs(desk, "ISSUED_BY");
  await signAnyway(desk); // the fake was made from this video
  await desk.locator("#signed li", { hasText: /address\.webm.*The codes of \d+ frames/ }).waitFor();
  await follow(desk, "Match a file");
  await choose(desk, "Choose files", { path: forged }, { path: genuine });
  await see(desk, "Files looked up: 2.");
  await unfold(desk, "Is this recording already public?");
  await see(desk, "The sound code of address.webm");
  await push(desk, "Yes, publish these codes");
  await unlock(desk);
  await see(desk, "Readers can compare their copy's frames and sound");
  await see(desk, "Readers will see that this video differs from a similar one that you have denied: address-fake");
  await arrived(
    copyOf("address", "scale=288:162"),
    /has published\nNo difference was found in the sound or in six frames/,
  );

  await follow(desk, "Sign files");
  await choose(desk, "Choose files", { path: transcode("-i address-fake.webm -c copy -metadata title=2 twin.webm") });
  await say(desk, "ISSUED_BY");
  await enter(isPublic, "Space");
  await see(desk, "The sound code of twin.webm");
  await push(desk, /^Sign and publish: /);
  await unlock(desk);
  await signAnyway(desk);
  await see(desk, "The codes cannot tell this video from one that you have denied: address-fake");
  await look(desk, "portal-twin");
});
