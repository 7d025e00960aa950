// Shows when a reader's recording differs from a signed one, and plays it from there.
import { element, plainText, say } from "./dom.js";
import { FRAME_LAG } from "./frames.js";
import { marked, placesOf } from "./marks.js";
import { withPlayer } from "./player.js";

/** @typedef {import("./footage/verdict.js").Sighting} Sighting */
/** @typedef {{kind: "picture" | "timing" | "sound", from: number, to: number, sighting?: Sighting}} Difference */

/** Playing begins so many seconds early, so that the first changed word is heard whole. */
const LEAD_IN = 0.5;

/** Rounds to tenths of a second first, as the answer's sentences do. @param {number} seconds */
function clock(seconds, round = Math.floor) {
  const whole = round(Math.round(10 * seconds) / 10);
  return `${Math.floor(whole / 60)}:${String(whole % 60).padStart(2, "0")}`;
}

/** A frame gets its tenth of a second, since one second can have several. @param {Difference} difference */
const timeOf = ({ from, to }) =>
  from === to
    ? `${clock(from)}${plainText("format.decimal")}${Math.round(10 * from) % 10}`
    : `${clock(from)}–${clock(to, Math.ceil)}`;

/** @param {import("./recording.js").Result} result @returns {Difference[]} */
function differencesIn({ tracks: { frames, sound }, sightings }) {
  /** @type {Difference[]} */
  const all = [];
  for (const span of frames?.differs ?? []) {
    if (frames?.retimed) all.push({ ...span, kind: "timing" });
    else all.push({ ...span, kind: "picture", sighting: sightings.find(({ seconds }) => seconds === span.from) });
  }
  for (const span of sound?.differs ?? []) all.push({ ...span, kind: "sound" });
  return all;
}

/** Returns a changed frame with its marks, and their description. @param {File} file @param {Sighting} sighting */
function stillOf(file, sighting) {
  const { seconds, regions } = sighting;
  return withPlayer(file, undefined, async ({ video, show }) => {
    await show(seconds + FRAME_LAG);
    const caption = say(
      regions.length > 0 ? "js.timeline.frame" : "js.timeline.whole",
      clock(seconds),
      placesOf(regions),
    );
    return [
      marked(video, { width: video.videoWidth, height: video.videoHeight }, sighting),
      element("p", "", ...caption),
    ];
  });
}

/**
 * Draws the differences of one kind along a bar, with a button for each below it.
 * @param {Difference[]} differences @param {number} seconds @param {(difference: Difference) => void} choose
 */
function rowOf(differences, seconds, choose) {
  const title = say(`js.timeline.${differences[0].kind}`).join("");
  const bar = element("div", "span-bar");
  const buttons = element("div", "moments");
  for (const difference of differences) {
    const mark = element("span", "");
    mark.style.left = `${(100 * difference.from) / seconds}%`;
    mark.style.width = `${(100 * (difference.to - difference.from)) / seconds}%`;
    const button = element("button", "", timeOf(difference));
    button.ariaLabel = element("span", "", ...say("js.timeline.play", timeOf(difference))).textContent;
    for (const control of [mark, button]) control.addEventListener("click", () => choose(difference));
    bar.append(mark);
    buttons.append(button);
  }
  const ends = element("div", "ends", element("small", "", clock(0)), element("small", "", clock(seconds)));
  const drawing = Object.assign(element("div", "", bar, ends), { ariaHidden: "true" }); // the buttons say the same
  return element("fieldset", "", element("legend", "", title), drawing, buttons);
}

/** Returns null if no difference has a time. @param {File} file @param {import("./recording.js").Result} result */
export async function timelineOf(file, result) {
  const differences = differencesIn(result);
  if (differences.length === 0) return null;
  const { seconds, isVideo } = await withPlayer(file, undefined, async (opened) => ({
    seconds: opened.seconds,
    isVideo: opened.video.videoWidth > 0,
  }));
  const player = element(isVideo ? "video" : "audio", "");
  Object.assign(player, { controls: true, playsInline: true, hidden: true, ariaLabel: file.name });
  const first = differences[0].sighting;
  const still = element("div", "", ...(first ? await stillOf(file, first) : []));
  still.ariaLive = "polite";
  let drawing = Promise.resolve();
  const showFailure = () => still.replaceChildren(element("p", "caution", ...say("js.timeline.failed")));

  /** @param {Difference} difference */
  function choose({ from, sighting }) {
    player.src ||= URL.createObjectURL(file); // a decoder is only taken once the reader wants it
    player.hidden = false;
    player.currentTime = Math.max(from - LEAD_IN, 0);
    player.play().catch((error) => error.name === "AbortError" || showFailure());
    player.scrollIntoView({ block: "nearest" });
    if (!sighting) return;
    drawing = drawing.then(async () => still.replaceChildren(...(await stillOf(file, sighting)))).catch(showFailure);
  }

  const timeline = element("div", "timeline", still);
  for (const kind of new Set(differences.map((difference) => difference.kind))) {
    const ofKind = differences.filter((difference) => difference.kind === kind);
    timeline.append(rowOf(ofKind, seconds, choose));
  }
  timeline.append(player);
  player.addEventListener("timeupdate", () => {
    timeline.style.setProperty("--played", `${(100 * player.currentTime) / seconds}%`);
  });
  return timeline;
}
