// Reads pictures and videos as grey values, and prints the signer's and the reader's codes for each.
import { json } from "node:stream/consumers";
import { bitsOf, normalised } from "../../../../api/pages/js/iscc.js";
import * as likeness from "../../../../api/pages/js/likeness.js";
import { documentCrops, withDocumentViews } from "../../../../api/pages/js/margin.js";

const lists = [];
const timelines = [];
for (const { width, video, frames } of await json(process.stdin)) {
  const greys = frames.map((base64) => {
    const values = new Uint8ClampedArray(Buffer.from(base64, "base64"));
    return { values, width, height: values.length / width, first: 0, down: width };
  });
  if (!video) {
    const [grey] = greys;
    const views = withDocumentViews(likeness.views(grey), bitsOf(normalised(grey)), grey);
    lists.push(likeness.crops(grey), documentCrops(grey), views);
    continue;
  }
  const perSecond = 8;
  const { count, interval } = likeness.sampling(greys.length / perSecond);
  const sampled = Array.from({ length: count }, (_, i) => greys[i * interval * perSecond]);
  const box = likeness.withoutBars(sampled);
  const codes = sampled.map((frame) => likeness.frameCode(frame, box));
  const upright = likeness.uprightWindow(sampled, box, 16 / 9);
  const windowCodes = upright && sampled.map((frame) => likeness.frameCode(frame, upright));
  lists.push(likeness.keyFrames(codes, interval, windowCodes), likeness.askedFrames(codes));
  for (const other of likeness.reframed(sampled, box)) {
    lists.push(likeness.askedFrames(sampled.map((frame) => likeness.frameCode(frame, other))));
  }
  lists.push(likeness.askedFrames(sampled.map((frame) => likeness.frameCode(frame, box, true))));
  timelines.push(likeness.timelineOf(codes));
}
console.log(JSON.stringify({ lists, timelines }));
