// The button that passes a result on: by the device's own share sheet, or else by the clipboard.
import { find, say } from "./dom.js";

/** @param {string} url @param {HTMLElement} status */
async function share(url, status) {
  status.replaceChildren();
  if (navigator.share) {
    const failure = await navigator.share({ url }).catch((error) => error);
    if (!failure || failure.name === "AbortError") return; // the reader has shared it, or has decided not to
  }
  try {
    await navigator.clipboard.writeText(url);
    status.replaceChildren(...say("js.share.copied"));
  } catch {
    status.replaceChildren(...say("js.share.manual", url)); // there is no clipboard without HTTPS
  }
}

document.addEventListener("click", ({ target }) => {
  if (!(target instanceof HTMLButtonElement) || !target.dataset.share) return;
  share(target.dataset.share, find(".shared", target.closest(".reading") ?? document));
});
