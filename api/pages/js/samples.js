// The sound of a recording, as the browser decodes it.
import { withGaps } from "./gaps.js";
import { checkLength, LimitError, UnplayableError, withPlayer } from "./player.js";

/** A browser holds the whole file and all its samples while it decodes them. */
const MOST_BYTES = 250_000_000;
/** A sound track may end so many seconds before its file does. */
const MOST_MISSING = 1;

/**
 * Returns mono samples, and whether they reach the end of the file. A decoder may stop at a damaged spot
 * without saying so. It rejects with a LimitError, an UnplayableError or the signal's reason.
 * @param {Blob} file @param {number} rate samples a second
 * @param {{isVideo: boolean, delay: number, signal?: AbortSignal}} options with the seconds before the sound begins
 */
export async function samplesOf(file, rate, { isVideo, delay, signal }) {
  if (file.size > MOST_BYTES) throw new LimitError("a browser reads the sound of files of up to 250 MB");
  const seconds = await withPlayer(file, signal, async (player) => player.seconds);
  checkLength(seconds);
  const decoded = await new OfflineAudioContext(1, 1, rate).decodeAudioData(await file.arrayBuffer()).catch((cause) => {
    throw new UnplayableError("the browser cannot decode the file's sound", { cause });
  });
  checkLength(decoded.duration);
  const samples = new Float32Array(decoded.length);
  const channels = decoded.numberOfChannels;
  for (let channel = 0; channel < channels; channel++) {
    const values = decoded.getChannelData(channel);
    for (let i = 0; i < values.length; i++) samples[i] += values[i] / channels;
  }
  const played = isVideo ? await withGaps(file, samples, rate, seconds - delay - decoded.duration) : samples;
  return { samples: played, complete: delay + played.length / rate >= seconds - MOST_MISSING };
}
