// Reads how late a video's container starts the sound. A player waits that long, but decoded samples do not show it.
import { boxHeader, EBML, ebmlHeader, isMatroska, numberOf, Walker } from "./container.js";

/** The types of Matroska's tracks. */
export const TRACK = { video: 1, sound: 2 };

/** Returns how many bytes a time takes in a box, which depends on its version. @param {string} box */
const timeBytesOf = (box) => (box.startsWith("\x01") ? 8 : 4);

/** @param {string} header the content of a box "mvhd" or "mdhd" */
export const ticksPerSecondOf = (header) => numberOf(header.slice(4 + 2 * timeBytesOf(header)).slice(0, 4));

/** A track begins late if its first edit is empty. @param {Blob} file */
async function delayInMP4(file) {
  const walker = new Walker(boxHeader);
  const movie = await walker.first(file, ["moov"]);
  const ticksPerSecond = ticksPerSecondOf(await walker.bytes(movie, ["mvhd"]));
  const starts = new Map();
  for await (const track of walker.all(movie, ["trak"])) {
    const kind = (await walker.bytes(track, ["mdia", "hdlr"])).slice(8, 12);
    const edits = await walker.bytes(track, ["edts", "elst"]);
    const durationEnd = 8 + timeBytesOf(edits);
    const isEmpty = edits.startsWith("\xff\xff\xff\xff", durationEnd);
    if (!starts.has(kind)) starts.set(kind, isEmpty ? numberOf(edits.slice(8, durationEnd)) : 0);
  }
  return (starts.get("soun") - starts.get("vide")) / ticksPerSecond;
}

/** Yields the time of each block in a Matroska file, and its track's type. @param {Blob} file @param {Walker} walker */
export async function* blocksOf(file, walker) {
  const numberAt = async (/** @type {Blob} */ parent, /** @type {string[]} */ ...path) =>
    numberOf(await walker.bytes(parent, path));
  const segment = await walker.first(file, [EBML.segment]);
  const nanosecondsPerTick = (await numberAt(await walker.first(segment, [EBML.info]), EBML.timestampScale)) || 1e6;
  const types = new Map();
  for await (const track of walker.all(await walker.first(segment, [EBML.tracks]), [EBML.track])) {
    types.set(await numberAt(track, EBML.trackNumber), await numberAt(track, EBML.trackType));
  }
  let clusterTime = 0;
  for await (const { id, bytes } of walker.children(segment, [EBML.cluster, EBML.blockGroup])) {
    if (id === EBML.timestamp) clusterTime = numberOf(bytes);
    if (id !== EBML.simpleBlock && id !== EBML.block) continue;
    const type = types.get(bytes.charCodeAt(0) - 0x80);
    const offset = (numberOf(bytes.slice(1, 3)) << 16) >> 16; // it has a sign
    yield { type, seconds: ((clusterTime + offset) * nanosecondsPerTick) / 1e9 };
  }
}

/** A track begins with its first block. @param {Blob} file */
async function delayInMatroska(file) {
  const starts = new Map();
  for await (const { type, seconds } of blocksOf(file, new Walker(ebmlHeader))) {
    if (!starts.has(type)) starts.set(type, seconds);
    if (starts.has(TRACK.video) && starts.has(TRACK.sound)) break;
  }
  return starts.get(TRACK.sound) - starts.get(TRACK.video);
}

/**
 * Returns the seconds from a video's first picture to its first sample, or 0 if the file does not say. They are never
 * negative: if the sound begins first, a player shows the first picture from then on, and the frames count from there.
 * @param {Blob} file
 */
export async function soundDelayOf(file) {
  const seconds = await ((await isMatroska(file)) ? delayInMatroska(file) : delayInMP4(file));
  return Number.isFinite(seconds) ? Math.max(seconds, 0) : 0;
}
