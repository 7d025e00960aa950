// Finds out whether an MP4's edit list hides material, which some players show all the same.
// internal/media/convert/edits.go has the same rule, and its test gives both the same files.
import { boxHeader, Walker } from "./container.js";
import { ticksPerSecondOf } from "./delay.js";

/** The edit lists of phones and encoders drop about a tenth of a second. */
const MOST_HIDDEN_SECONDS = 0.5;
/** Bounds the description of a movie. Ten hours need less. */
const MOST_BYTES = 64 << 20;
/** The entries of a box begin after its version, its flags and their number. */
const TABLE_START = 8;
const RUN_BYTES = 8;

/** Returns the last box at a path, or an empty one. @param {Walker} walker @param {Blob} track @param {string[]} path */
async function tableAt(walker, track, path) {
  let box = new Blob([]);
  for await (const next of walker.all(track, path)) box = next;
  return new DataView(await box.arrayBuffer());
}

/** Yields the place of each entry that a table both announces and has. @param {DataView} table @param {number} size */
function* entriesOf(table, size) {
  if (table.byteLength < TABLE_START) return;
  const end = Math.min(table.byteLength, TABLE_START + size * table.getUint32(4));
  for (let at = TABLE_START; at + size <= end; at += size) yield at;
}

/**
 * Returns the edits that are not pauses.
 * @param {DataView} list @param {number} scale converts the movie's ticks into the track's
 */
function editsOf(list, scale) {
  const size = list.getUint8(0) === 1 ? 8 : 4;
  const timeAt = (/** @type {number} */ at) => (size === 8 ? Number(list.getBigUint64(at)) : list.getUint32(at));
  const edits = [...entriesOf(list, 2 * size + 4)]
    .filter((at) => list.getInt8(at + size) >= 0)
    .map((at) => ({ from: timeAt(at + size), to: timeAt(at + size) + scale * timeAt(at) }));
  // A fragmented file does not know its length.
  if (edits.length === 1 && edits[0].to === edits[0].from) edits[0].to = Infinity;
  return edits;
}

/**
 * Returns when the earliest and the latest sample begin, and the sum of all durations, in ticks.
 * @param {DataView} durations the box "stts" @param {DataView} offsets the box "ctts"
 */
function sampleTimes(durations, offsets) {
  const offsetRuns = entriesOf(offsets, RUN_BYTES);
  let first = Infinity;
  let last = 0;
  let length = 0;
  let offset = 0;
  let withOffset = 0;
  for (const at of entriesOf(durations, RUN_BYTES)) {
    const duration = durations.getUint32(at + 4);
    for (let remaining = durations.getUint32(at); remaining > 0; ) {
      while (withOffset === 0) {
        const run = offsetRuns.next();
        [withOffset, offset] = run.done
          ? [Infinity, 0]
          : [offsets.getUint32(run.value), offsets.getInt32(run.value + 4)];
      }
      const count = Math.min(remaining, withOffset);
      first = Math.min(first, length + offset);
      last = Math.max(last, length + offset + (count - 1) * duration);
      length += count * duration;
      remaining -= count;
      withOffset -= count;
    }
  }
  return { first: Math.min(first, last), last, length };
}

/** @param {Walker} walker @param {Blob} track @param {number} movieRate the movie's ticks in a second */
async function hiddenSeconds(walker, track, movieRate) {
  const list = await tableAt(walker, track, ["edts", "elst"]);
  if (list.byteLength <= TABLE_START) return 0;
  const rate = ticksPerSecondOf(await walker.bytes(track, ["mdia", "mdhd"]));
  if (rate === 0 || movieRate === 0) return Infinity; // each player makes its own guess
  const table = (/** @type {string} */ name) => tableAt(walker, track, ["mdia", "minf", "stbl", name]);
  const { first, last, length } = sampleTimes(await table("stts"), await table("ctts"));
  let hidden = 0;
  let reached = first;
  for (const { from, to } of editsOf(list, rate / movieRate)) {
    hidden += Math.max(from - reached, 0);
    reached = Math.max(reached, to);
  }
  // A last sample that is only cut short hides nothing.
  if (reached <= last) hidden += Math.max(last, first + length) - reached;
  return hidden / rate;
}

/** Tells whether an MP4 hides pictures or sound, or has too many boxes to rule that out. @param {Blob} file */
export async function hidesMaterial(file) {
  const walker = new Walker(boxHeader);
  const movie = await walker.first(file, ["moov"]);
  if (movie.size > MOST_BYTES) return true;
  const movieRate = ticksPerSecondOf(await walker.bytes(movie, ["mvhd"]));
  for await (const track of walker.all(movie, ["trak"])) {
    const kind = (await walker.bytes(track, ["mdia", "hdlr"])).slice(8, 12);
    if (kind !== "vide" && kind !== "soun") continue;
    if ((await hiddenSeconds(walker, track, movieRate)) > MOST_HIDDEN_SECONDS) return true;
  }
  return walker.exhausted;
}
