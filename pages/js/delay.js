// Reads how late a video's container starts the sound. A player waits that long, but decoded samples do not show it.
import { boxHeader, EBML, ebmlHeader, numberOf, textAt, Walker } from "./container.js";

/** Returns how many bytes a time takes in a box, which depends on its version. @param {string} box */
const timeBytesOf = (box) => (box.startsWith("\x01") ? 8 : 4);

/** A track begins late if its first edit is empty. @param {Blob} file */
async function delayInMP4(file) {
  const walker = new Walker(boxHeader);
  const movie = await walker.first(file, ["moov"]);
  const header = await walker.bytes(movie, ["mvhd"]);
  const ticksPerSecond = numberOf(header.slice(4 + 2 * timeBytesOf(header)).slice(0, 4));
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

/** A track begins with its first block. @param {Blob} file */
async function delayInMatroska(file) {
  const VIDEO = 1;
  const SOUND = 2;
  const walker = new Walker(ebmlHeader);
  const numberAt = async (/** @type {Blob} */ parent, /** @type {string[]} */ ...path) =>
    numberOf(await walker.bytes(parent, path));
  const segment = await walker.first(file, [EBML.segment]);
  const nanosecondsPerTick = (await numberAt(await walker.first(segment, [EBML.info]), EBML.timestampScale)) || 1e6;
  const types = new Map();
  for await (const track of walker.all(await walker.first(segment, [EBML.tracks]), [EBML.track])) {
    types.set(await numberAt(track, EBML.trackNumber), await numberAt(track, EBML.trackType));
  }
  const starts = new Map();
  let clusterTime = 0;
  for await (const { id, content } of walker.children(segment, [EBML.cluster, EBML.blockGroup])) {
    const bytes = await textAt(content, 0, 8);
    if (id === EBML.timestamp) clusterTime = numberOf(bytes);
    if (id !== EBML.simpleBlock && id !== EBML.block) continue;
    const type = types.get(bytes.charCodeAt(0) - 0x80);
    const offset = (numberOf(bytes.slice(1, 3)) << 16) >> 16; // it has a sign
    if (!starts.has(type)) starts.set(type, clusterTime + offset);
    if (starts.has(VIDEO) && starts.has(SOUND)) break;
  }
  return ((starts.get(SOUND) - starts.get(VIDEO)) * nanosecondsPerTick) / 1e9;
}

/**
 * Returns the seconds from a video's first picture to its first sample, or 0 if the file does not say. They are never
 * negative: if the sound begins first, a player shows the first picture from then on, and the frames count from there.
 * @param {Blob} file
 */
export async function soundDelayOf(file) {
  const isMatroska = (await textAt(file, 0, 4)) === "\x1aE\xdf\xa3";
  const seconds = await (isMatroska ? delayInMatroska(file) : delayInMP4(file));
  return Number.isFinite(seconds) ? Math.max(seconds, 0) : 0;
}
