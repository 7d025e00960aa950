// Draws short recordings, in the open formats that every browser engine can play.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { join } from "node:path";
import { files } from "../harness.mjs";

const RATE = 8000;
/** Every frame is a key frame, which makes seeking cheap. */
export const VP8 = "-c:v libvpx -deadline realtime -g 1 -b:v 1M -qmax 12 -pix_fmt yuv420p";

const randomBytes = (seed, outputLength) => createHash("shake256", { outputLength }).update(seed).digest();

/** Runs ffmpeg, whose last argument names the file that it writes, and returns that file's path. */
export function ffmpeg(line, input) {
  const args = line.split(" ");
  execFileSync("ffmpeg", ["-v", "error", ...args], { cwd: files, input });
  return join(files, args.at(-1));
}

/** Returns one second of six chords, which stand in for syllables. */
function syllables(word) {
  const TONES = 24;
  const random = randomBytes(word, 6 * TONES);
  const samples = Float32Array.from({ length: RATE }, (_, i) => {
    const time = i / RATE;
    const chord = random.subarray(Math.floor(6 * time) * TONES).subarray(0, TONES);
    const sum = chord.reduce((total, pitch) => total + Math.sin(2 * Math.PI * (300 + 10.3 * pitch) * time), 0);
    return (sum / TONES) * Math.sin(6 * Math.PI * time);
  });
  return Buffer.from(samples.buffer);
}

/** Writes a sound file with one second for each word of a text. The same word always sounds the same. */
export const speak = (name, text) =>
  ffmpeg(`-f f32le -ar ${RATE} -i - -b:a 48k ${name}`, Buffer.concat(text.split(" ").map(syllables)));

/** Writes NAME.webm, in which a camera sways over clouds for as long as a text is spoken. */
export function film(name, text) {
  speak(`${name}.wav`, text);
  const clouds = "split[a][b];[a]crop=9:6,scale=360:220[c];[b]scale=360:220[d];[c][d]blend=all_opacity=0.7";
  const sway = `loop=${8 * text.split(" ").length - 1}:1,crop=320:180:20+6*sin(t*t):20+5*sin(4*t)`;
  const input = "-f rawvideo -pix_fmt gray -s 72x44 -r 8 -i -";
  return ffmpeg(`${input} -i ${name}.wav -vf ${clouds},${sway} ${VP8} ${name}.webm`, randomBytes(name, 72 * 44));
}

/** Writes a fake of NAME.webm with another text. From its second second on, it has a patch at the top left. */
export function fake(name, text) {
  speak(`${name}-fake.wav`, text);
  const patch = "drawbox=50:24:22:18:white:3:enable='gte(t,1)'";
  return ffmpeg(`-i ${name}.webm -i ${name}-fake.wav -map 0:v -map 1 -vf ${patch} ${VP8} ${name}-fake.webm`);
}

/** Writes a mirror image of NAME.webm, which is also smaller. */
export const mirror = (name) => ffmpeg(`-i ${name}.webm -vf hflip,scale=288:162 ${VP8} ${name}-mirrored.webm`);
