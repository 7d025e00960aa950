// Codes and compares the frames and the sound of a recording, for the pages and the library. The Go packages
// internal/media/likeness/scan and internal/reading/gather take the same steps. The file stays on the device.
import { fromBase64url } from "./base64url.js";
import { soundDelayOf } from "./delay.js";
import * as footage from "./footage.js";
import { outlineOf, sourceOf } from "./frames.js";
import { LimitError, pause, withPlayer } from "./player.js";
import { samplesOf } from "./samples.js";
import * as sound from "./sound.js";
import { tracksOf } from "./tracks.js";

/** @typedef {import("./reader.js").Track} Track */
/**
 * @typedef {object} Result of the comparison with one signed recording
 * @property {{frames?: Track, sound?: Track}} tracks
 * @property {number} area the share of the reader's picture that was compared
 * @property {import("./footage/verdict.js").Sighting[]} sightings
 */
/** @typedef {{frames?: string, sound?: string}} Signed the parts of each code in base64url, with spaces between */
/**
 * @typedef {object} Options
 * @property {import("./frames.js").Film} [film] what a search has read of a video; without it, only sound is compared
 * @property {Float32Array} [samples] the sound, if the caller has decoded it
 * @property {AbortSignal} [signal] stops the work
 * @property {(step: "sound" | "outline" | "frames", share?: number) => void} [onProgress]
 */

/** After this many milliseconds, the work on a recording is given up. */
const TIME_LIMIT = 600_000;

/** @type {Track} */
const UNKNOWN = { outcome: "unknown" };

/** Only one track of each kind is read, so a file with more cannot be called a copy. */
class TracksError extends Error {
  name = "TracksError";
}

/** @param {string} parts */
const bytesOf = (parts) => parts.split(" ").map(fromBase64url);

/** @param {import("./footage/verdict.js").Result} result @returns {Track} */
function trackOf({ outcome, frames, share, changed, gap, retimed, differs, excerpt, cropped }) {
  const lacksSome = outcome === "no-difference" && (excerpt || cropped);
  const extended = share !== undefined && share < 1;
  const count = frames.length;
  return { outcome: lacksSome ? "cropped" : outcome, count, share, changed, gap, retimed, differs, extended };
}

/** A recording during one look-up or one signing. */
export class Recording {
  /** Why a track could not be read or compared in full. @type {{frames?: Error, sound?: Error}} */
  problems = {};
  #file;
  #options;
  #deadline = performance.now() + TIME_LIMIT;
  /** @type {Promise<import("./sound/listen.js").Sound> | undefined} */
  #heard;

  /** @param {Blob} file @param {Options} [options] */
  constructor(file, options = {}) {
    this.#file = file;
    this.#options = options;
  }

  /** Reports the progress, and throws if the work must stop. @type {NonNullable<Options["onProgress"]>} */
  #advance = (step, share) => {
    this.#options.signal?.throwIfAborted();
    if (performance.now() > this.#deadline) throw new LimitError("the browser did not finish in ten minutes");
    this.#options.onProgress?.(step, share);
  };

  async #decodeSound() {
    const { samples, signal } = this.#options;
    this.#advance("sound");
    const tracks = await tracksOf(this.#file);
    if (tracks?.sound === 0) return sound.listen(new Float32Array());
    const isVideo = Boolean(tracks?.video);
    const delay = isVideo ? await soundDelayOf(this.#file) : 0;
    const read = samples
      ? { samples, complete: true }
      : await samplesOf(this.#file, sound.RATE, { isVideo, delay, signal });
    if (!read.complete) this.problems.sound = new Error("the sound ends before the file does");
    if (tracks?.sound !== 1) this.problems.sound = new TracksError("the file may have several sound tracks");
    const rest = () => pause().then(() => this.#advance("sound"));
    return { ...(await sound.listen(read.samples, rest)), delay };
  }

  #listen() {
    this.#heard ??= this.#decodeSound();
    return this.#heard;
  }

  /** @template T @param {(outline: footage.Outline, read: import("./footage/source.js").Source) => Promise<T>} use */
  #watch(use) {
    return withPlayer(this.#file, this.#options.signal, async (player) => {
      const outline = await outlineOf(player, this.#options.film, (share) => this.#advance("outline", share));
      this.#advance("frames", 0);
      const read = sourceOf(player, (share) => this.#advance("frames", share));
      return use(outline, read);
    });
  }

  /**
   * Returns the result of some work, or notes its error.
   * @template T @param {"frames" | "sound"} track @param {Promise<T>} work
   */
  #attempt(track, work) {
    return work.catch((error) => {
      this.problems[track] = error;
      return undefined;
    });
  }

  /**
   * Returns the member "sound" of a search, which reveals something about what is said. It is "" if the sound is
   * too plain to be recognised, or if `problems` says why it cannot be read.
   */
  async marks() {
    const making = this.#listen().then(async (heard) =>
      (await sound.isSteady(heard)) ? "" : sound.toBase64url(sound.askedMarks(heard)),
    );
    return (await this.#attempt("sound", making)) ?? "";
  }

  /** A browser cannot choose among several tracks. With the code of the wrong one, honest copies would differ. */
  async #encodeSound() {
    const tracks = await tracksOf(this.#file);
    if (tracks && tracks.sound > 1) throw new TracksError("the file has several sound tracks");
    return sound.encode(await this.#listen());
  }

  /**
   * Returns the parts of the codes that a signer may publish, in base64url, and what each frame reveals. A track has
   * none if it is too plain, or if `problems` says why it cannot be read.
   * @param {boolean} isVideo
   */
  async codes(isVideo) {
    const parts = (await this.#attempt("sound", this.#encodeSound())) ?? [];
    const frames = (isVideo && (await this.#attempt("frames", this.#watch(footage.encode)))) || [];
    const revealed = footage.parseAll(frames).map(({ code }) => footage.revealedBy(code));
    return { frames: frames.map(sound.toBase64url), sound: parts.map(sound.toBase64url), revealed };
  }

  /** Returns the result for each code. For "", it says whether sound was added. @param {Set<string>} codes */
  async #compareSound(codes) {
    /** @type {Map<string, import("./sound/compare.js").Heard>} */
    const results = new Map();
    const isAlone = (await tracksOf(this.#file))?.video === 0;
    const hasUnseenPictures = !this.#options.film && !isAlone;
    for (const parts of codes) {
      const heard = await this.#listen();
      const isPartial = hasUnseenPictures || Boolean(this.problems.sound);
      if (!parts && !isPartial && (await sound.isSteady(heard))) continue;
      const code = sound.parse(bytesOf(parts));
      const track = code ? await sound.compare(heard, code, isAlone) : UNKNOWN;
      const agrees = track.outcome === "no-difference" || track.outcome === "cropped";
      results.set(parts, agrees && isPartial ? { ...track, ...UNKNOWN } : track);
    }
    return results;
  }

  /** Returns the result for each code that has one. @param {Set<string>} codes */
  async #compareFrames(codes) {
    /** @type {Map<string, import("./footage/verdict.js").Result>} */
    const results = new Map();
    if (codes.size === 0) return results;
    const hasOneTrack = (await tracksOf(this.#file))?.video === 1;
    await this.#watch(async (outline, read) => {
      for (const parts of codes) {
        const result = await footage.compare(footage.parseAll(bytesOf(parts)), outline, read);
        if (hasOneTrack || result.outcome !== "no-difference") results.set(parts, result);
        else this.problems.frames = new TracksError("the file may have several video tracks");
      }
    });
    return results;
  }

  /**
   * Compares the recording with some signed ones, and never rejects. If a track cannot be compared with all of
   * them, its outcome is unknown for all, so that the order of the work favours no statement.
   * @param {Signed[]} signed @returns {Promise<Result[]>}
   */
  async compare(signed) {
    const wanted = signed.map((one) => ({ frames: (this.#options.film && one.frames) || "", sound: one.sound ?? "" }));
    const soundCodes = new Set(wanted.filter((one) => one.frames || one.sound).map((one) => one.sound));
    const frameCodes = new Set(wanted.map((one) => one.frames).filter(Boolean));
    const heard = await this.#attempt("sound", this.#compareSound(soundCodes));
    const watched = await this.#attempt("frames", this.#compareFrames(frameCodes));
    return wanted.map((one) => {
      const seen = watched?.get(one.frames);
      /** @type {Result["tracks"]} */
      const tracks = {};
      if (one.frames) tracks.frames = seen ? trackOf(seen) : UNKNOWN;
      if (one.frames || one.sound) tracks.sound = heard ? heard.get(one.sound) : UNKNOWN;
      if (tracks.sound) tracks.sound = sound.inVideo(tracks.sound, tracks.frames);
      return { tracks, area: seen?.area ?? 0, sightings: seen?.frames ?? [] };
    });
  }
}
