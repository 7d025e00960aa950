// The reader's choice to send only a file's hash, and no content codes. The browser remembers it, because
// a file that is shared from another app is looked up before the reader could choose again.

const KEY = "mir-send-only-hash";
const box = /** @type {HTMLInputElement | null} */ (document.querySelector("#exact"));

try {
  if (box) box.checked = localStorage.getItem(KEY) !== null;
  box?.addEventListener("change", () => (box.checked ? localStorage.setItem(KEY, "") : localStorage.removeItem(KEY)));
} catch {
  // The browser blocks storage, so the choice lasts until the page is closed.
}

export const sendsOnlyHash = () => box?.checked ?? false;
