// How the pages read a video's frames, when things do not go smoothly.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { open } from "./records.mjs";

/** Returns the bytes of a WebM file that was written to a pipe, and therefore states no length. */
const streamed = (source) => [
  ...execFileSync("ffmpeg", `-v error -f lavfi -i ${source} -t 2 -c:v libvpx -live 1 -f webm -`.split(" ")),
];

test("reading a video reports progress, can be stopped, and says what it cannot play", async (t) => {
  const page = await open(t, "/");
  const videos = {
    moving: streamed("color=gray:s=24x16,noise=alls=100,scale=120:80,scroll=h=0.02"),
    black: streamed("color=black:s=120x80"),
    sound: streamed("sine"),
    text: [...Buffer.from("This is not a video.")],
  };
  const outcomes = await page.evaluate(async (videos) => {
    const { videoCodes } = await import("/js/video.js");
    const read = (name, options) =>
      videoCodes(new Blob([new Uint8Array(videos[name])]), "ask", options).then(
        ({ list, frames, complete, blank }) => ({ hasCodes: list.length > 0, frames, complete, blank }),
        (error) => error.name,
      );
    const progress = [];
    const stop = new AbortController();
    return {
      whole: await read("moving", { onProgress: (...step) => progress.push(step.join(" of ")) }),
      progress: [progress[0], progress.at(-1)],
      outOfTime: await read("moving", { timeLimit: 0 }),
      stopped: await read("moving", { signal: stop.signal, onProgress: () => stop.abort() }),
      black: await read("black"),
      sound: await read("sound"),
      text: await read("text"),
    };
  }, videos);
  assert.deepEqual(outcomes, {
    whole: { hasCodes: true, frames: 16, complete: true, blank: false },
    progress: ["1 of 16", "16 of 16"],
    outOfTime: { hasCodes: true, frames: 1, complete: false, blank: false },
    stopped: "AbortError",
    black: { hasCodes: false, frames: 16, complete: true, blank: true },
    sound: "UnplayableError",
    text: "UnplayableError",
  });
});
