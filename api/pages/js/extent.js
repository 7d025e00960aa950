// Says whether a file has further pages, frames or pictures besides the one that is compared. The Go
// package internal/media/extent explains the formats, and its test gives both the same files.

/** @typedef {"" | "first-page" | "first-frame" | "one-picture"} Extent "" is the whole file */

/** The types of item in a HEIC or AVIF file that hold no picture of their own. */
const OTHER_ITEMS = ["Exif", "mime", "uri ", "tmap", "rgan", "mski"];

/** Reads the fields of a file in turn. Past the end, texts are empty and numbers are 0. */
class Fields {
  /** @param {Uint8Array} rest */
  constructor(rest) {
    this.rest = rest;
  }

  /** @param {number} size */
  next(size) {
    const taken = this.rest.subarray(0, Math.max(size, 0));
    this.rest = this.rest.subarray(taken.length);
    return taken;
  }

  /** @param {number} size */
  skip(size) {
    this.next(size);
    return this;
  }

  /** @param {number} size */
  text(size) {
    return String.fromCharCode(...this.next(size));
  }

  /** @param {number} size */
  number(size, littleEndian = false) {
    const digits = [...this.next(size)];
    if (littleEndian) digits.reverse();
    return digits.reduce((sum, digit) => 256 * sum + digit, 0);
  }

  /** Yields the type and the content of each box in the rest. @returns {Generator<[string, Fields]>} */
  *boxes() {
    while (this.rest.length > 0) {
      const size = this.number(4) || Infinity;
      const type = this.text(4);
      yield [type, new Fields(this.next(size === 1 ? this.number(8) - 16 : size - 8))];
    }
  }
}

/** @param {Fields} file @returns {Extent} */
function ofPNG(file) {
  file.skip(8);
  while (file.rest.length > 0) {
    const size = file.number(4);
    const type = file.text(4);
    if (type === "IDAT") return "";
    if (type === "acTL") break;
    file.skip(size + 4);
  }
  return "first-frame";
}

/** @param {Fields} file @returns {Extent} */
function ofTIFF(file) {
  const littleEndian = file.text(4).startsWith("II");
  const directory = file.number(4, littleEndian);
  const entries = file.skip(directory - 8).number(2, littleEndian);
  return file.skip(12 * entries).number(4) === 0 ? "" : "one-picture";
}

/** @param {number} flags */
const paletteBytes = (flags) => (flags & 0x80 ? 6 << (flags & 7) : 0);

/** @param {Fields} file @returns {Extent} */
function ofGIF(file) {
  const screenFlags = file.skip(10).number(1);
  file.skip(2 + paletteBytes(screenFlags));
  let hasFrame = false;
  for (let block = file.text(1); block !== ";"; block = file.text(1)) {
    if (block === "," && !hasFrame) {
      hasFrame = true;
      file.skip(paletteBytes(file.skip(8).number(1)));
    } else if (block !== "!") {
      return "first-frame";
    }
    file.skip(1); // an extension's label, or a frame's code size
    for (let size = file.number(1); size > 0; size = file.number(1)) file.skip(size);
  }
  return "";
}

/** @param {Fields} entries */
function* visiblePictures(entries) {
  for (const [, entry] of entries.boxes()) {
    const idBytes = entry.number(1) > 2 ? 4 : 2;
    const hidden = entry.number(3) & 1;
    const id = entry.number(idBytes);
    if (!hidden && !OTHER_ITEMS.includes(entry.skip(2).text(4))) yield id;
  }
}

/** Yields the thumbnails, the auxiliary maps and the tiles. @param {Fields} references @param {number} idBytes */
function* servingItems(references, idBytes) {
  for (const [type, reference] of references.boxes()) {
    const from = reference.number(idBytes);
    reference.skip(2);
    if (type === "thmb" || type === "auxl") yield from;
    while (type === "dimg" && reference.rest.length > 0) yield reference.number(idBytes);
  }
}

/** Reports whether every visible picture but the primary one only serves another. @param {Fields} meta */
function hasOnePicture(meta) {
  const pictures = [];
  const accounted = new Set();
  for (const [type, box] of meta.skip(4).boxes()) {
    const idBytes = box.number(1) > 0 ? 4 : 2;
    box.skip(3);
    if (type === "pitm") {
      accounted.add(box.number(idBytes));
    } else if (type === "iinf") {
      for (const id of visiblePictures(box.skip(idBytes))) pictures.push(id);
    } else if (type === "iref") {
      for (const id of servingItems(box, idBytes)) accounted.add(id);
    }
  }
  return pictures.length > 0 && pictures.every((id) => accounted.has(id));
}

/** @param {Fields} file @returns {Extent} */
function ofHEIF(file) {
  let meta;
  for (const [type, box] of file.boxes()) {
    if (type === "moov") return "first-frame";
    if (type === "meta") meta ??= box;
  }
  return meta && hasOnePicture(meta) ? "" : "one-picture";
}

/** @type {[RegExp, (file: Fields) => Extent][]} the first bytes of each format, and how to read it */
const FORMATS = [
  [/^GIF8/, ofGIF],
  [/^\x89PNG/, ofPNG],
  [/^RIFF.{4}WEBPVP8X/s, (file) => (file.skip(20).number(1) & 2 ? "first-frame" : "")],
  [/^(?:II\*\0|MM\0\*)/, ofTIFF],
  [/^.{4}ftyp/s, ofHEIF],
];

/** Returns the part of a file that its first picture shows. @param {Blob} file @returns {Promise<Extent>} */
export async function extentOf(file) {
  const start = String.fromCharCode(...new Uint8Array(await file.slice(0, 16).arrayBuffer()));
  if (start.startsWith("%PDF-")) return "first-page";
  const read = FORMATS.find(([mark]) => mark.test(start))?.[1];
  return read ? read(new Fields(new Uint8Array(await file.arrayBuffer()))) : "";
}
