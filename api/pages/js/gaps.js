// Restores the pauses that a video's container puts into its sound, as convert.SoundOfVideo does in Go. A browser
// joins the samples on both sides of such a gap, which takes them out of step with the pictures.
import { boxHeader, ebmlHeader, isMatroska, Walker } from "./container.js";
import { blocksOf, TRACK, ticksPerSecondOf } from "./delay.js";

/** @typedef {{count: number, seconds: number}} Run of packets, with the time from each one's start to the next */
/** @typedef {{at: number, seconds: number}} Gap which comes after `at` seconds of samples */

/** In seconds. */
const SHORTEST_GAP = 0.2;
const LONGEST_GAP = 60;
/** Ten minutes have fewer packets of pictures and sound. */
const MOST_PACKETS = 200_000;

/** A fragmented file has no table of times, and gives no runs. @param {Blob} file @returns {Promise<Run[]>} */
async function runsInMP4(file) {
  const ENTRY_BYTES = 8;
  const walker = new Walker(boxHeader);
  for await (const media of walker.all(await walker.first(file, ["moov"]), ["trak", "mdia"])) {
    if (!(await walker.bytes(media, ["hdlr"])).startsWith("soun", 8)) continue;
    const ticksPerSecond = ticksPerSecondOf(await walker.bytes(media, ["mdhd"]));
    const box = await walker.first(media, ["minf", "stbl", "stts"]);
    const table = new DataView(await box.slice(8, ENTRY_BYTES * MOST_PACKETS).arrayBuffer());
    return Array.from({ length: Math.floor(table.byteLength / ENTRY_BYTES) }, (_, i) => ({
      count: table.getUint32(ENTRY_BYTES * i),
      seconds: table.getUint32(ENTRY_BYTES * i + 4) / ticksPerSecond,
    }));
  }
  return [];
}

/** @param {Blob} file @returns {Promise<Run[]>} */
async function runsInMatroska(file) {
  /** @type {number[]} */
  const times = [];
  for await (const { type, seconds } of blocksOf(file, new Walker(ebmlHeader, MOST_PACKETS))) {
    if (type === TRACK.sound) times.push(seconds);
  }
  return times.slice(1).map((time, i) => ({ count: 1, seconds: Math.max(time - times[i], 0) }));
}

/** Returns the median time between packets, which is taken to be the length of each. @param {Run[]} runs */
function usualSeconds(runs) {
  let remaining = runs.reduce((sum, { count }) => sum + count, 0) / 2;
  for (const { count, seconds } of [...runs].sort((a, b) => a.seconds - b.seconds)) {
    remaining -= count;
    if (remaining <= 0) return seconds;
  }
  return 0;
}

/** Returns the gaps in an MP4 or a Matroska file with one sound track, in order. @param {Blob} file */
export async function gapsOf(file) {
  const runs = await ((await isMatroska(file)) ? runsInMatroska(file) : runsInMP4(file));
  const usual = usualSeconds(runs);
  /** @type {Gap[]} */
  const gaps = [];
  let at = 0;
  for (const { count, seconds } of runs) {
    if (seconds - usual > SHORTEST_GAP) {
      for (let i = 0; i < count && gaps.length < MOST_PACKETS; i++) {
        at += usual;
        gaps.push({ at, seconds: Math.min(seconds - usual, LONGEST_GAP) });
      }
    } else {
      at += count * seconds;
    }
  }
  return gaps;
}

/**
 * Returns a video's samples with silence in its gaps, unless the video is too short to have room for that.
 * @param {Blob} file @param {Float32Array} samples @param {number} rate samples a second
 * @param {number} room by how many seconds the video outlasts the samples
 */
export async function withGaps(file, samples, rate, room) {
  const gaps = room > SHORTEST_GAP / 2 ? await gapsOf(file) : [];
  const silence = gaps.reduce((sum, { seconds }) => sum + Math.round(seconds * rate), 0);
  if (silence === 0 || silence / rate > room + SHORTEST_GAP) return samples;
  const filled = new Float32Array(samples.length + silence);
  let from = 0;
  let shift = 0;
  for (const { at, seconds } of gaps) {
    const to = Math.min(Math.round(at * rate), samples.length);
    filled.set(samples.subarray(from, to), from + shift);
    from = to;
    shift += Math.round(seconds * rate);
  }
  filled.set(samples.subarray(from), from + shift);
  return filled;
}
