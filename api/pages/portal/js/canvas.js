// Shows the pixels that a code reveals.
import { element as make } from "../../js/dom.js";

/** @param {ImageData} picture */
export function canvasOf(picture) {
  const canvas = Object.assign(make("canvas", ""), {
    width: picture.width,
    height: picture.height,
    ariaHidden: "true",
  });
  canvas.getContext("2d")?.putImageData(picture, 0, 0);
  return canvas;
}
