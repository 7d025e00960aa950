// A small picture of a chosen file, so that readers see which file an answer is about.
import { element } from "./dom.js";
import { previewOf } from "./files.js";

const SIDE = 192; // pixels, enough for the thumbnail on a dense screen
const MAX_PICTURE_BYTES = 64 << 20; // a picture is decoded as a whole
const PATIENCE = 2000; // milliseconds to wait for a video's frame

/** @param {CanvasImageSource} source @param {number} width @param {number} height */
function draw(source, width, height) {
  const canvas = element("canvas", "thumbnail");
  const scale = SIDE / Math.max(width, height);
  canvas.width = Math.ceil(width * scale);
  canvas.height = Math.ceil(height * scale);
  canvas.ariaHidden = "true"; // the file's name stands beside it
  const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
  context.imageSmoothingQuality = "high";
  context.drawImage(source, 0, 0, canvas.width, canvas.height);
  return canvas;
}

/** @param {File} file */
async function ofPicture(file) {
  const picture = await previewOf(file);
  try {
    return draw(picture, picture.width, picture.height);
  } finally {
    picture.close();
  }
}

/** ofVideo draws a frame from shortly after the start, because the first one is often black. @param {File} file */
async function ofVideo(file) {
  const video = element("video", "");
  const address = URL.createObjectURL(file);
  try {
    await new Promise((resolve, reject) => {
      video.onloadedmetadata = () => {
        video.currentTime = Math.min(1, video.duration / 2);
      };
      video.onseeked = resolve;
      video.onerror = reject;
      setTimeout(reject, PATIENCE);
      video.src = address;
    });
    return video.videoWidth > 0 ? draw(video, video.videoWidth, video.videoHeight) : "";
  } finally {
    video.removeAttribute("src");
    video.load();
    URL.revokeObjectURL(address);
  }
}

/** thumbnail gives "" for a file that this browser cannot show. @param {File} file */
export async function thumbnail(file) {
  if (file.type.startsWith("video/")) return ofVideo(file).catch(() => "");
  if (file.type.startsWith("image/") && file.size <= MAX_PICTURE_BYTES) return ofPicture(file).catch(() => "");
  return "";
}
