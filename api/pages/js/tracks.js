// Counts the tracks of a recording, which browsers do not reveal. A file without pictures is sound, whatever
// its name says. A file with further tracks cannot be called a copy, because only one of each kind is compared.
import { boxHeader, EBML, ebmlHeader, isMatroska, numberOf, textAt, Walker } from "./container.js";
import { hidesMaterial } from "./edits.js";

/** @typedef {{video: number, sound: number, soundType: string}} Tracks with the type that it has without pictures */

/**
 * Returns the first bytes of what states each track's kind.
 * @param {Blob} file @param {Walker} walker
 * @param {string[]} toList the elements that lead to the list of tracks
 * @param {string[]} toKind those that lead from there to a kind
 */
async function kindsIn(file, walker, toList, toKind) {
  const list = await walker.first(file, toList);
  const kinds = [];
  for await (const element of walker.all(list, toKind)) kinds.push(await textAt(element, 0, 12));
  return walker.exhausted ? [] : kinds;
}

/** @template T @param {T[]} kinds @param {T} video @param {T} sound */
const counted = (kinds, video, sound) => ({
  video: kinds.filter((kind) => kind === video).length,
  sound: kinds.filter((kind) => kind === sound).length,
});

/** @param {Blob} file */
async function kindsInMP4(file) {
  const handlers = await kindsIn(file, new Walker(boxHeader), ["moov"], ["trak", "mdia", "hdlr"]);
  return handlers.map((handler) => handler.slice(8));
}

/** @param {Blob} file */
async function kindsInMatroska(file) {
  const types = await kindsIn(file, new Walker(ebmlHeader), [EBML.segment, EBML.tracks], [EBML.track, EBML.trackType]);
  return types.map((type) => numberOf(type));
}

/** @param {Blob} file */
const ofMP4 = async (file) => counted(await kindsInMP4(file), "vide", "soun");

/** @param {Blob} file */
const ofMatroska = async (file) => counted(await kindsInMatroska(file), 1, 2);

/** Each track begins with a short page, and those pages come first. @param {Blob} file */
async function ofOgg(file) {
  const pages = (await textAt(file, 0, 8192)).split("OggS\0\x02").slice(1);
  const tracks = pages.map((page) => page.slice(0, 40)).filter((start) => !start.includes("fishead"));
  const sound = tracks.filter((start) => /OpusHead|vorbis|FLAC|Speex/.test(start)).length;
  return { video: tracks.length - sound, sound };
}

/** The header names the kind of each track with a GUID, of which these are the first bytes. @param {Blob} file */
async function ofASF(file) {
  const header = await textAt(file, 0, 32_768);
  /** @param {string} guid */
  const count = (guid) => header.split(guid).length - 1;
  return { video: count("\xc0\xef\x19\xbcM["), sound: count("@\x9ei\xf8M[") };
}

const MP4 = /^.{4}(?:ftyp|moov|mdat|wide)/s;

/** @type {[RegExp, string, typeof ofMP4?][]} the first bytes of each format, its type, and how to count its tracks */
const FORMATS = [
  [/^.{4}ftyp3g/s, "audio/3gpp", ofMP4],
  [MP4, "audio/mp4", ofMP4],
  [/^.E\xdf\xa3.*webm/s, "audio/webm", ofMatroska],
  [/^.E\xdf\xa3/s, "audio/x-matroska", ofMatroska],
  [/^OggS/, "audio/ogg", ofOgg],
  [/^0&\xb2u\x8ef/, "audio/x-ms-wma", ofASF],
  [/^(?:ID3.\0|\xff[\xe2\xe3\xf2\xf3\xfa\xfb])/s, "audio/mpeg"],
  [/^\xff[\xf0\xf1\xf8\xf9]/, "audio/aac"],
  [/^RIFF.{4}WAVE/s, "audio/wav"],
  [/^FORM.{4}AIF/s, "audio/aiff"],
  [/^fLaC/, "audio/flac"],
  [/^#!AMR/, "audio/amr"],
  [/^caff\0/, "audio/x-caf"],
];

/**
 * Returns null unless a file is a recording in a known format.
 * @param {Blob} file @param {string} [start] its first 64 bytes @returns {Promise<Tracks | null>}
 */
export async function tracksOf(file, start) {
  start ??= await textAt(file, 0, 64);
  const [, soundType, count] = FORMATS.find(([mark]) => mark.test(start)) ?? [];
  if (!soundType) return null;
  const { video, sound } = count ? await count(file) : { video: 0, sound: 1 };
  return video + sound > 0 ? { video, sound, soundType } : null;
}

/** One track of plain text may be the list of chapters instead. @param {Blob} file */
async function hasSubtitlesInMP4(file) {
  const kinds = await kindsInMP4(file);
  const chapters = await kindsIn(file, new Walker(boxHeader), ["moov"], ["trak", "tref", "chap"]);
  const texts = kinds.filter((kind) => kind === "text").length;
  return texts > Math.min(chapters.length, 1) || kinds.some((kind) => ["sbtl", "subt", "subp", "clcp"].includes(kind));
}

/**
 * Returns what a recording holds that some players show, and that no comparison reads: "hidden" and "subtitles".
 * @param {Blob} file @returns {Promise<string[]>}
 */
export async function extrasOf(file) {
  const SUBTITLE_TRACK = 17;
  if (await isMatroska(file)) return (await kindsInMatroska(file)).includes(SUBTITLE_TRACK) ? ["subtitles"] : [];
  if (!MP4.test(await textAt(file, 0, 8))) return [];
  const extras = [];
  if (await hidesMaterial(file)) extras.push("hidden");
  if (await hasSubtitlesInMP4(file)) extras.push("subtitles");
  return extras;
}
