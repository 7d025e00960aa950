// Grades a match between content codes. internal/media/likeness/grade.go has the same rule and explains it, and
// that package's testdata/grades.json holds both to the same results.

/**
 * @typedef {object} AskedCodes the body of POST /assertions/similar
 * @property {string} [code]
 * @property {string[]} [views]
 * @property {string[]} [frames]
 * @property {number[]} [timeline]
 * @property {number} [seconds]
 */
/** @typedef {{text: string, video: boolean, bits: number[]}} Code */

const MAX_BITS = 256;
const MAX_FRAMES = 64;
const SIMILAR_BITS = 32;
const SIMILAR_FIRST_BITS = 11;
const KEY_FRAME_BITS = 24;
const ENOUGH_FRAMES = 3;
const MOST_DOUBT = 10;
const MOST_FRAME_DOUBT = 19;
const ENOUGH_TWISTS = 80;
const AGREEING_BITS = 24;
const CONFIRMING_BITS = 64;
const NEGATIVE_BITS = 192;
const MAX_DOCUMENT_VIEWS = 2;
const SUPPORTING_BITS = 28;
const UNSUPPORTED_DOUBT = 6;
const SHORTEST_EXCERPT = 4;
const NEAR_VIDEO_BITS = 8;
const LONGEST_GAP_SECONDS = 2;
const LONGEST_GAP_MOMENTS = 2;
const BASE32 = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

/** @param {string} given @returns {Code} */
export function parse(given) {
  const text = given.toUpperCase();
  const letters = /^ISCC:(?<letters>E[EM][A-Z2-7]+)$/.exec(text)?.groups?.letters ?? "";
  const binary = Array.from(letters, (letter) => BASE32.indexOf(letter).toString(2).padStart(5, "0")).join("");
  const length = 32 * (Number.parseInt(binary.slice(8, 16), 2) + 1);
  if (![64, 128, 192, MAX_BITS].includes(length) || letters.length !== Math.ceil((16 + length) / 5)) {
    throw new TypeError(`${given} is not the content code of a picture or a video`);
  }
  return { text, video: letters[1] === "M", bits: Array.from(binary.slice(16, 16 + length), Number) };
}

/** @param {Code} a @param {Code} b */
function distance(a, b, length = Math.min(a.bits.length, b.bits.length)) {
  let count = 0;
  for (let i = 0; i < length; i++) count += a.bits[i] ^ b.bits[i];
  return count;
}

/** @param {Code} code */
const isBlank = ({ bits }) => bits.filter(Boolean).length < bits.length / 4;

/** @param {Code} asked @param {Code} published */
export const similar = (asked, published) =>
  distance(asked, published, 64) <= SIMILAR_FIRST_BITS && distance(asked, published) <= SIMILAR_BITS && !isBlank(asked);

/** Measures a picture's detail by its code. @param {Code} code */
const twists = ({ bits }) =>
  bits.filter((bit, i) => i % 8 > 0 && i % 64 >= 8 && bit ^ bits[i - 1] ^ bits[i - 8] ^ bits[i - 9]).length;

/** Returns the first of the pairs with the least distance. @param {Code[]} asked @param {Code[]} published */
function nearestPair(asked, published) {
  let best = { view: 0, code: 0, distance: MAX_BITS, doubt: MAX_BITS };
  for (const [i, view] of asked.entries()) {
    for (const [j, code] of published.entries()) {
      const bits = distance(view, code);
      if (bits >= best.distance) continue;
      const missing = Math.max(ENOUGH_TWISTS - Math.min(twists(view), twists(code)), 0);
      best = { view: i, code: j, distance: bits, doubt: bits + Math.floor(missing / 2) };
    }
  }
  return best;
}

/**
 * Reports whether a view is of the picture as a whole: its own code, or a document's view.
 * @param {Code} view @param {Code | undefined} own @param {Code[]} views
 */
function showsLayout(view, own, views) {
  if (view === own) return true;
  return views.length <= 1 + MAX_DOCUMENT_VIEWS && views.some((other) => distance(view, other) > NEGATIVE_BITS);
}

/** @param {Code | undefined} own @param {Code[]} further @param {Code[]} published */
function gradePicture(own, further, published) {
  const others = further.filter((view) => view.text !== own?.text);
  const views = own ? [own, ...others] : others;
  const best = nearestPair(views, published);
  const rest = views.filter((_, i) => i !== best.view);
  const second = nearestPair(rest, published).distance;
  if (views.length === 0 || (second > CONFIRMING_BITS && showsLayout(views[best.view], own, views))) return "layout";
  const unconfirmed = Math.floor(Math.max(second - AGREEING_BITS, 0) / 4);
  const otherCodes = published.filter((_, j) => j !== best.code);
  const beyond = Math.max(nearestPair(views, otherCodes).distance - SUPPORTING_BITS, 0);
  const unsupported = Math.min(Math.floor(beyond / 2), UNSUPPORTED_DOUBT);
  return best.doubt + unconfirmed + unsupported <= MOST_DOUBT ? "strong" : "weak";
}

/** Counts the frames that are not like an earlier one. @param {Code[]} frames */
function countDistinct(frames) {
  /** @type {Code[]} */
  const list = [];
  for (const frame of frames) {
    if (!isBlank(frame) && list.every((other) => distance(frame, other) > KEY_FRAME_BITS)) list.push(frame);
  }
  return list.length;
}

/** Returns how many distinct frames agree, or 0 if too few do. @param {Code[]} asked @param {Code[]} published */
function agreeing(asked, published) {
  const found = asked.filter((frame) => published.some((other) => similar(frame, other)));
  const shown = published.filter((other) => asked.some((frame) => similar(frame, other)));
  const frames = Math.min(countDistinct(found), countDistinct(shown));
  return frames < ENOUGH_FRAMES && 2 * found.length < asked.length ? 0 : frames;
}

/** @param {Code[]} frames @param {number[]} timeline @param {number} seconds @param {Code[]} published */
function secondsShared(frames, timeline, seconds, published) {
  if (timeline.length === 0) return 0;
  const interval = seconds / timeline.length;
  const sparse = published.length > MAX_FRAMES / 2;
  let moments = 0;
  let last = { moment: -1, frame: -1 };
  for (const [moment, shown] of timeline.entries()) {
    const frame = frames[shown] ? published.findIndex((other) => similar(frames[shown], other)) : -1;
    if (frame < 0) continue;
    const gap = moment - last.moment - 1;
    const short = gap <= LONGEST_GAP_MOMENTS || gap * interval <= LONGEST_GAP_SECONDS;
    if (last.moment >= 0 && (short || (sparse && frame === last.frame + 1))) moments += gap;
    moments++;
    last = { moment, frame };
  }
  return Math.round(10 * moments * interval) / 10;
}

/** @param {Code[]} asked @param {Code[]} published @param {number} seconds those that are shared */
function isFootage(asked, published, seconds) {
  const frames = agreeing(asked, published);
  const long = seconds >= SHORTEST_EXCERPT || 2 * frames > published.length;
  return long && (frames >= ENOUGH_FRAMES || nearestPair(asked, published).doubt <= MOST_FRAME_DOUBT);
}

/**
 * Grades a match that a node has found, by the rule that nodes use. Show only a strong match as a statement about
 * the reader's file. It throws a TypeError for a malformed code.
 * @param {AskedCodes} asked
 * @param {string[]} signed the codes in the match's record: its crops, its frames, or its one value
 * @returns {{grade: "strong" | "weak" | "layout", sharedSeconds: number}}
 */
export function gradeMatch({ code, views = [], frames = [], timeline = [], seconds = 0 }, signed) {
  const published = signed.map(parse);
  const given = code ? parse(code) : undefined;
  const own = given?.bits.length === MAX_BITS ? given : undefined;
  if (published.length === 0) return { grade: "weak", sharedSeconds: 0 };
  if (published[0].video) {
    const near = frames.length > 0 && own?.video && distance(own, published[0]) <= NEAR_VIDEO_BITS;
    return { grade: near ? "strong" : "weak", sharedSeconds: 0 };
  }
  if (frames.length === 0) return { grade: gradePicture(own, views.map(parse), published), sharedSeconds: 0 };
  const asked = frames.map(parse);
  const sharedSeconds = secondsShared(asked, timeline, seconds, published);
  const strong = 2 * sharedSeconds > seconds && isFootage(asked, published, sharedSeconds);
  return { grade: strong ? "strong" : "weak", sharedSeconds };
}
