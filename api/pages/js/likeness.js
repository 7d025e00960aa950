// Chooses the further content codes that lead from a forwarded copy to its original. The Go package
// internal/media/likeness takes the same steps and explains them, so change both together.
import { nearlySame, withinBackdrop } from "./backdrop.js";
import { bitsOf, normalised, resample, SIDE, textOf, times } from "./iscc.js";

/** @typedef {import("./iscc.js").Grey} Grey */
/** @typedef {{left: number, top: number, width: number, height: number}} Box */
/** @typedef {number[]} Bits The bits of a code. A picture with too little detail has none. */

/** The width and the height to which a video's frames are stretched. */
export const FRAME_SIDE = 256;
const FRAMES_PER_SECOND = 8;
const KEY_FRAMES_PER_SECOND = 2;
const MAX_FRAMES = 64;
const MAX_ASKED = 128;
const SAME_BITS = 4;
const KEY_FRAME_BITS = 24;
const WORKING_SIDE = 1024;
const THUMBNAIL_SIDE = 128;
const SHADE_TOLERANCE = 3;
const ANY_SHADE = -1;
const SMALLEST_FRAMING = 10;
const PLAIN_PERCENTS = [97, 60];
export const SMALLEST_SIDE = 48;
const TILES_PER_SIDE = 8;
const PAPER_PERCENT = 20;
const MOST_PAPER_TILES = 48;
const MOST_TWO_SHADES_PERCENT = 50;
const SIGNER_MARGINS = [
  [0.03, 0.085],
  [0.085, 0.03],
];
const READER_MARGINS = [
  [0, 0.03],
  [0.03, 0],
];
const CLOSER_MARGINS = [...READER_MARGINS, [0.02, 0.065], [0.065, 0.02]];

/** @param {Bits} a @param {Bits} b */
const distance = (a, b) => (a.length && b.length ? a.reduce((sum, bit, i) => sum + (bit ^ b[i]), 0) : 0);

/** @param {Bits[]} list @param {Bits} code @param {number} bits */
export const isNew = (list, code, bits) => code.length > 0 && list.every((other) => distance(code, other) > bits);

/** Returns codes as text, without those that would find nothing new. @param {Bits[]} codes */
export function distinct(codes) {
  /** @type {Bits[]} */
  const list = [];
  for (const code of codes) if (isNew(list, code, SAME_BITS)) list.push(code);
  return list.map(textOf);
}

/** @param {Grey} grey @returns {Box} */
const boundsOf = ({ width, height }) => ({ left: 0, top: 0, width, height });

/** @param {Grey} grey @param {Box} box @returns {Grey} */
export const partOf = ({ values, first, down }, { left, top, width, height }) => ({
  values,
  width,
  height,
  first: first + top * down + left,
  down,
});

/** @param {Grey} grey */
function reduce(grey) {
  const longer = Math.max(grey.width, grey.height);
  if (longer <= WORKING_SIDE) return grey;
  const scaled = (/** @type {number} */ side) => Math.max(Math.floor((side * WORKING_SIDE) / longer), 1);
  return resample(resample(grey, scaled(grey.width)), scaled(grey.height));
}

/** @param {Grey} grey @param {Box} box */
const thumbnail = (grey, box) => resample(resample(partOf(grey, box), THUMBNAIL_SIDE), THUMBNAIL_SIDE);

/** @param {Grey} grey @param {number[][]} cuts */
const windows = (grey, cuts) =>
  cuts.flatMap((horizontal) => {
    const across = resample(grey, SIDE, horizontal);
    return cuts.map((vertical) => resample(across, SIDE, vertical).values);
  });

/** @param {Uint8ClampedArray} pixels */
const mirrored = (pixels) => pixels.map((_, i) => pixels[i - (i % SIDE) + SIDE - 1 - (i % SIDE)]);

/**
 * Counts the pixels of a row or a column. Browsers optimise such a small function sooner than a nested loop.
 * @param {Uint32Array} counts @param {Uint8ClampedArray} values
 * @param {number} first @param {number} length @param {number} step
 */
function countLine(counts, values, first, length, step) {
  for (let i = 0, at = first; i < length; i++, at += step) counts[values[at]]++;
}

/** Counts pixels by their grey value, into counts. @param {Grey} grey */
function histogram({ values, width, height, first, down }, counts = new Uint32Array(256)) {
  counts.fill(0);
  if (width === 1) countLine(counts, values, first, height, down);
  else for (let y = 0; y < height; y++) countLine(counts, values, first + y * down, width, 1);
  return counts;
}

/** @param {Uint32Array} counts @param {number} shade */
function near(counts, shade) {
  let count = 0;
  for (let i = Math.max(shade - SHADE_TOLERANCE, 0); i <= Math.min(shade + SHADE_TOLERANCE, 255); i++) {
    count += counts[i];
  }
  return count;
}

/** Returns the commonest shade. @param {Uint32Array} counts */
function peak(counts) {
  let shade = 0;
  for (let i = 1; i < counts.length; i++) if (counts[i] > counts[shade]) shade = i;
  return shade;
}

/** Returns the two commonest shades, and how many pixels are near either of them. @param {Grey} grey */
function commonestShades(grey) {
  const counts = histogram(grey);
  const first = peak(counts);
  const nearFirst = near(counts, first);
  counts.fill(0, Math.max(first - 2 * SHADE_TOLERANCE, 0), first + 2 * SHADE_TOLERANCE + 1);
  const second = peak(counts);
  return { first, second, covered: nearFirst + near(counts, second) };
}

const lineCounts = new Uint32Array(256); // reused, because a video has a hundred thousand lines

/**
 * Reports whether percent of a row, column or tile have a shade.
 * @param {Grey} area @param {number} shade @param {number} percent
 */
function isPlain(area, shade, percent) {
  const counts = histogram(area, lineCounts);
  return 100 * near(counts, shade === ANY_SHADE ? peak(counts) : shade) >= percent * area.width * area.height;
}

/** Reports whether a part of a picture shows enough to get further codes. @param {Grey} grey @param {Box} box */
function detailed(grey, box) {
  if (Math.min(box.width, box.height) < SMALLEST_SIDE) return false;
  const part = partOf(grey, box);
  const paper = peak(histogram(part));
  const edges = (/** @type {number} */ side) =>
    times(TILES_PER_SIDE + 1, (i) => Math.floor((i * side) / TILES_PER_SIDE));
  const [xs, ys] = [edges(box.width), edges(box.height)];
  let tiles = 0;
  for (let row = 0; row < TILES_PER_SIDE; row++) {
    for (let column = 0; column < TILES_PER_SIDE; column++) {
      const [left, top] = [xs[column], ys[row]];
      const tile = { left, top, width: xs[column + 1] - left, height: ys[row + 1] - top };
      if (isPlain(partOf(part, tile), paper, PAPER_PERCENT)) tiles++;
    }
  }
  return tiles <= MOST_PAPER_TILES;
}

/** Applies the stricter rule for still pictures, which also leaves out chats. @param {Grey} grey @param {Box} box */
function photographic(grey, box) {
  if (!detailed(grey, box)) return false;
  const { covered } = commonestShades(partOf(grey, box));
  return 100 * covered <= MOST_TWO_SHADES_PERCENT * box.width * box.height;
}

/**
 * Returns the start and the length of the longest range in which inside is always true.
 * @param {number} from @param {number} length @param {(i: number) => boolean} inside
 */
function longestRun(from, length, inside) {
  let longest = [from, 0];
  for (let start = from, i = from; i < from + length; i++) {
    if (!inside(i)) start = i + 1;
    else if (i + 1 - start > longest[1]) longest = [start, i + 1 - start];
  }
  return longest;
}

/**
 * Returns the largest block within a box whose rows and columns all show something.
 * @param {Box} box @param {(line: Box) => boolean} shows
 * @returns {Box}
 */
function content({ left, top, width, height }, shows) {
  for (let round = 0; round < 2; round++) {
    [top, height] = longestRun(top, height, (y) => shows({ left, top: y, width, height: 1 }));
    [left, width] = longestRun(left, width, (x) => shows({ left: x, top, width: 1, height }));
  }
  return { left, top, width, height };
}

/**
 * Returns a function that says how many pixels of a line have the picture's commonest shade, its second
 * commonest shade, and the line's own commonest shade. It counts each line only once.
 * @param {Grey} grey
 */
function plainCounter(grey) {
  const { first, second } = commonestShades(grey);
  /** @type {Map<number, number[]>} */
  const known = new Map();
  const base = WORKING_SIDE + 1;
  return (/** @type {Box} */ line) => {
    const key = ((line.left * base + line.top) * base + line.width) * base + line.height;
    let plain = known.get(key);
    if (!plain) {
      const counts = histogram(partOf(grey, line), lineCounts);
      plain = [near(counts, first), near(counts, second), near(counts, peak(counts))];
      known.set(key, plain);
    }
    return plain;
  };
}

/** Returns guesses at where the picture proper lies, between bars or in an app. @param {Grey} grey */
function framings(grey) {
  const plainIn = plainCounter(grey);
  const area = grey.width * grey.height;
  /** @type {Map<string, Box>} */
  const boxes = new Map();
  for (const shade of [0, 1, 2]) {
    for (const percent of PLAIN_PERCENTS) {
      const box = content(boundsOf(grey), (line) => 100 * plainIn(line)[shade] < percent * line.width * line.height);
      const covered = box.width * box.height;
      if (SMALLEST_FRAMING * covered >= area && covered < area) boxes.set(JSON.stringify(box), box);
    }
  }
  const plain = [...boxes.values()];
  const inner = withinBackdrop([grey]);
  return [boundsOf(grey), ...plain].some((box) => nearlySame(box, inner)) ? plain : [inner, ...plain];
}

/** Returns thumbnails of the entire picture and of its framings, if they show enough. @param {Grey} picture */
function subjects(picture) {
  const grey = reduce(picture);
  const thumbnails = (/** @type {Box[]} */ boxes) =>
    boxes.filter((box) => photographic(grey, box)).map((box) => thumbnail(grey, box));
  return { entire: thumbnails([boundsOf(grey)]), parts: thumbnails(framings(grey)) };
}

/** Returns the codes that a signer publishes beside a picture's own. @param {Grey} picture */
export function crops(picture) {
  const { entire, parts } = subjects(picture);
  const all = [...entire.flatMap((small) => windows(small, SIGNER_MARGINS)), ...parts.map(normalised)];
  return distinct(all.map(bitsOf));
}

/** Returns the codes that a reader tries beside a picture's own. @param {Grey} picture */
export function views(picture) {
  const { entire, parts } = subjects(picture);
  const all = [
    ...[...parts, ...entire].map(normalised),
    ...[...parts.slice(0, 1), ...entire].flatMap((small) => windows(small, READER_MARGINS)),
  ];
  const closer = entire.flatMap((small) => windows(small, CLOSER_MARGINS));
  return distinct([...all.flatMap((view) => [view, mirrored(view)]), ...closer].map(bitsOf));
}

/** Returns how many frames of a video to read, and the seconds between them. @param {number} seconds */
export function sampling(seconds) {
  let interval = 1 / FRAMES_PER_SECOND;
  while (Math.ceil(seconds / interval) > MAX_ASKED) interval *= 2;
  return { count: Math.ceil(seconds / interval), interval };
}

/** Returns the largest block whose lines are not plain in a quarter of the frames. @param {Grey[]} frames @param {number} shade @param {number} percent */
const contentOf = (frames, shade, percent, within = boundsOf(frames[0])) =>
  content(within, (line) => {
    const showing = frames.filter((frame) => !isPlain(partOf(frame, line), shade, percent));
    return 4 * showing.length >= frames.length;
  });

/** Returns up to two other guesses than withoutBars at where the video proper lies. @param {Grey[]} frames @param {Box} usual */
export function reframed(frames, usual) {
  const SAMPLES = 8;
  const some = times(SAMPLES, (i) => frames[Math.floor(((2 * i + 1) * frames.length) / (2 * SAMPLES))]);
  const paper = commonestShades(some[SAMPLES / 2]).first;
  const known = [usual, boundsOf(some[0])];
  const guesses = [
    contentOf(some, ANY_SHADE, PLAIN_PERCENTS[0]),
    withoutBars(some, withinBackdrop(some)),
    contentOf(some, paper, PLAIN_PERCENTS[1]),
  ];
  for (const box of guesses) {
    const large = SMALLEST_FRAMING * box.width * box.height >= FRAME_SIDE * FRAME_SIDE;
    if (large && !known.some((other) => nearlySame(box, other))) known.push(box);
  }
  return known.slice(2, 4);
}

/** Returns the part of a video's frames that lies between its bars. @param {Grey[]} frames at least one */
export function withoutBars(frames, within = boundsOf(frames[0])) {
  const box = contentOf(frames, ANY_SHADE, PLAIN_PERCENTS[0], within);
  const across = Math.min(box.left - within.left, within.left + within.width - box.left - box.width);
  const down = Math.min(box.top - within.top, within.top + within.height - box.top - box.height);
  const { left, top, width, height } = within;
  return { left: left + across, top: top + down, width: width - 2 * across, height: height - 2 * down };
}

/** @param {Grey} frame @param {Box} box the result of withoutBars @returns {Bits} */
export function frameCode(frame, box, inMirror = false) {
  if (!detailed(frame, box)) return [];
  const pixels = normalised(thumbnail(frame, box));
  return bitsOf(inMirror ? mirrored(pixels) : pixels);
}

/** Returns the codes that a reader asks for. @param {Bits[]} codes those of all frames, in order */
export const askedFrames = (codes) => distinct(codes);

/**
 * Returns, for each frame, its position among the codes that a reader asks for, or -1 if it has none.
 * @param {Bits[]} codes those of all frames, in order
 */
export function timelineOf(codes) {
  /** @type {Bits[]} */
  const list = [];
  return codes.map((code) => {
    if (isNew(list, code, SAME_BITS)) list.push(code);
    return list.findIndex((frame) => code.length > 0 && distance(code, frame) <= SAME_BITS);
  });
}

/**
 * Returns the central 9:16 window of a video, unless the video is too narrow to get its codes.
 * @param {Grey[]} frames @param {Box} box the result of withoutBars
 * @param {number} aspect width / height
 */
export function uprightWindow(frames, box, aspect) {
  const WIDEST = 0.9;
  const width = ((9 / 16) * FRAME_SIDE) / aspect;
  if (width >= WIDEST * box.width) return undefined;
  const margin = Math.round((FRAME_SIDE - width) / 2);
  return withoutBars(frames, { left: margin, top: 0, width: FRAME_SIDE - 2 * margin, height: FRAME_SIDE });
}

/**
 * Returns the codes that a signer publishes.
 * @param {Bits[]} codes those of all frames, in order
 * @param {number} interval the seconds between them
 * @param {Bits[]} [windowCodes] those of the same frames within uprightWindow
 */
export function keyFrames(codes, interval, windowCodes = []) {
  const UPRIGHT_FRAMES = 8;
  const ENOUGH_FRAMES = 3;
  const SHORT_SECONDS = 5;
  let most = UPRIGHT_FRAMES;
  if (codes.length * interval < SHORT_SECONDS) {
    // A short video is a strong match only if most of its published frames agree.
    most = Math.min(Math.floor(steadyFrames(codes, interval, MAX_FRAMES).length / 2), ENOUGH_FRAMES);
  }
  const upright = steadyFrames(windowCodes, interval, most);
  const keys = steadyFrames(codes, interval, MAX_FRAMES - upright.length);
  for (const code of upright) if (isNew(keys, code, KEY_FRAME_BITS)) keys.push(code);
  return keys.map(textOf);
}

/** @param {Bits[]} codes @param {number} interval @param {number} most */
function steadyFrames(codes, interval, most) {
  const motion = codes.map((code, i) => distance(code, codes[i - 1] ?? code) + distance(code, codes[i + 1] ?? code));
  const stretch = Math.max(Math.floor(1 / KEY_FRAMES_PER_SECOND / interval), 1);
  const stretches = Math.min(Math.ceil(codes.length / stretch), most);
  const starts = times(stretches + 1, (n) => Math.floor((n * codes.length) / stretches));
  /** @type {Bits[]} */
  const keys = [];
  for (let n = 0; n < stretches; n++) {
    let steadiest = -1;
    for (let i = starts[n]; i < starts[n + 1]; i++) {
      if (isNew(keys, codes[i], KEY_FRAME_BITS) && (steadiest < 0 || motion[i] < motion[steadiest])) steadiest = i;
    }
    if (steadiest >= 0) keys.push(codes[steadiest]);
  }
  return keys;
}
