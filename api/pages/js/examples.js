// The examples on the front page. A click chooses one as if it were the reader's own file.
import { find } from "./dom.js";
import { failed } from "./record.js";

/** @param {string} address */
async function download(address) {
  const response = await fetch(address);
  if (!response.ok) throw new Error(response.statusText);
  return response.blob();
}

/**
 * Shows a frame from the middle of a video. The page's policy allows videos only as blobs.
 * @param {HTMLVideoElement} video @param {string} address
 */
async function showFrame(video, address) {
  video.addEventListener("loadedmetadata", () => {
    video.currentTime = video.duration / 2;
  });
  video.src = URL.createObjectURL(await download(address));
}

/** @param {string} address @param {string} name */
async function choose(address, name) {
  const example = await download(address);
  const chosen = new DataTransfer();
  chosen.items.add(new File([example], name, { type: example.type }));
  const input = /** @type {HTMLInputElement} */ (find("#files"));
  input.files = chosen.files;
  input.dispatchEvent(new Event("change"));
}

for (const button of find(".samples").querySelectorAll("button")) {
  const video = button.querySelector("video");
  if (video) showFrame(video, button.value).catch(() => video.remove()); // the caption is enough
  button.addEventListener("click", () => {
    choose(button.value, button.name).catch((error) => find("#results").prepend(failed(error)));
  });
}
