// Counts the tracks of a recording, which browsers do not reveal. A file without pictures is sound, whatever
// its name says. A file with further tracks cannot be called a copy, because only one of each kind is compared.

/** @typedef {{video: number, sound: number, soundType: string}} Tracks with the type that it has without pictures */
/** @typedef {{id: string, start: number, size: number}} Header of an element, whose content begins at start */

/** Bounds the elements of a container that are read in search of its tracks. */
const MOST_ELEMENTS = 4096;

/** Returns one character for each byte. @param {Blob} file @param {number} from @param {number} length */
const textAt = async (file, from, length) =>
  String.fromCharCode(...new Uint8Array(await file.slice(from, from + length).arrayBuffer()));

/** @param {string} bytes in big-endian order */
const numberOf = (bytes, first = 0) => [...bytes].reduce((sum, byte) => 256 * sum + byte.charCodeAt(0), first);

/** @param {string} bytes @returns {Header} */
function boxHeader(bytes) {
  const id = bytes.slice(4, 8);
  const length = numberOf(bytes.slice(0, 4)) || Infinity;
  if (length === 1) return { id, start: 16, size: numberOf(bytes.slice(8)) - 16 };
  return { id, start: 8, size: length - 8 };
}

/** The ID and the size state their own lengths by leading zeros. @param {string} bytes @returns {Header} */
function ebmlHeader(bytes) {
  const lengthAt = (/** @type {number} */ at) => Math.clz32(bytes.charCodeAt(at) | 1) - 23;
  const idBytes = lengthAt(0);
  const sizeBytes = lengthAt(idBytes);
  const start = idBytes + sizeBytes;
  const size = numberOf(bytes.slice(idBytes + 1, start), bytes.charCodeAt(idBytes) & (0xff >> sizeBytes));
  const isUnknown = size >= 2 ** (7 * sizeBytes) - 1; // as in a browser's recording
  return { id: bytes.slice(0, idBytes), start, size: isUnknown ? Infinity : size };
}

/**
 * Returns the first bytes of what states each track's kind.
 * @param {Blob} file @param {(bytes: string) => Header} headerOf
 * @param {string[]} toList the elements that lead to the list of tracks
 * @param {string[]} toKind those that lead from there to a kind
 */
async function kindsIn(file, headerOf, toList, toKind) {
  let elements = 0;
  /** @param {Blob} parent @param {string[]} path @returns {AsyncGenerator<Blob>} */
  async function* visit(parent, [wanted, ...below]) {
    for (let at = 0; at < parent.size && elements < MOST_ELEMENTS; elements++) {
      const { id, start, size } = headerOf(await textAt(parent, at, 16));
      const end = Math.min(at + start + Math.max(size, 0), parent.size);
      const content = parent.slice(at + start, end);
      if (id === wanted) yield* below.length > 0 ? visit(content, below) : [content];
      at = end;
    }
  }
  const { value: list = new Blob([]) } = await visit(file, toList).next();
  const kinds = [];
  for await (const element of visit(list, toKind)) kinds.push(await textAt(element, 0, 12));
  return elements < MOST_ELEMENTS ? kinds : [];
}

/** @template T @param {T[]} kinds @param {T} video @param {T} sound */
const counted = (kinds, video, sound) => ({
  video: kinds.filter((kind) => kind === video).length,
  sound: kinds.filter((kind) => kind === sound).length,
});

/** @param {Blob} file */
async function ofMP4(file) {
  const handlers = await kindsIn(file, boxHeader, ["moov"], ["trak", "mdia", "hdlr"]);
  const kinds = handlers.map((handler) => handler.slice(8));
  return counted(kinds, "vide", "soun");
}

/** @param {Blob} file */
async function ofMatroska(file) {
  const SEGMENT_AND_TRACKS = ["\x18\x53\x80\x67", "\x16\x54\xae\x6b"];
  const ENTRY_AND_TYPE = ["\xae", "\x83"];
  const kinds = (await kindsIn(file, ebmlHeader, SEGMENT_AND_TRACKS, ENTRY_AND_TYPE)).map((type) => numberOf(type));
  return counted(kinds, 1, 2);
}

/** Each track begins with a short page, and those pages come first. @param {Blob} file */
async function ofOgg(file) {
  const pages = (await textAt(file, 0, 8192)).split("OggS\0\x02").slice(1);
  const tracks = pages.map((page) => page.slice(0, 40)).filter((start) => !start.includes("fishead"));
  const sound = tracks.filter((start) => /OpusHead|vorbis|FLAC|Speex/.test(start)).length;
  return { video: tracks.length - sound, sound };
}

/** @type {[RegExp, string, typeof ofMP4?][]} the first bytes of each format, its type, and how to count its tracks */
const FORMATS = [
  [/^.{4}ftyp3g/s, "audio/3gpp", ofMP4],
  [/^.{4}(?:ftyp|moov|mdat|wide)/s, "audio/mp4", ofMP4],
  [/^.E\xdf\xa3.*webm/s, "audio/webm", ofMatroska],
  [/^.E\xdf\xa3/s, "audio/x-matroska", ofMatroska],
  [/^OggS/, "audio/ogg", ofOgg],
  [/^(?:ID3.\0|\xff[\xe2\xe3\xf2\xf3\xfa\xfb])/s, "audio/mpeg"],
  [/^\xff[\xf0\xf1\xf8\xf9]/, "audio/aac"],
  [/^RIFF.{4}WAVE/s, "audio/wav"],
  [/^FORM.{4}AIF/s, "audio/aiff"],
  [/^fLaC/, "audio/flac"],
  [/^#!AMR/, "audio/amr"],
];

/** Returns null unless a file is a recording in a known format. @param {Blob} file @returns {Promise<Tracks | null>} */
export async function tracksOf(file) {
  const start = await textAt(file, 0, 64);
  const [, soundType, count] = FORMATS.find(([mark]) => mark.test(start)) ?? [];
  if (!soundType) return null;
  const { video, sound } = count ? await count(file) : { video: 0, sound: 1 };
  return video + sound > 0 ? { video, sound, soundType } : null;
}
