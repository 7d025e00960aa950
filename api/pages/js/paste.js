// Files and pictures from the clipboard.
import { element, find, say } from "./dom.js";

/** copiedPictures gives none if the reader or the browser refuses. */
async function copiedPictures() {
  const pictures = [];
  for (const item of await navigator.clipboard.read().catch(() => [])) {
    const type = item.types.find((type) => type.startsWith("image/"));
    if (type) pictures.push(new File([await item.getType(type)], say("js.clipboard.name").join(""), { type }));
  }
  return pictures;
}

/** onPaste passes on pasted files. Pasted text goes where it usually does. @param {(files: File[]) => void} take */
export function onPaste(take) {
  document.addEventListener("paste", (event) => {
    const files = [...(event.clipboardData?.files ?? [])];
    // Word processors add a picture of the text that was copied.
    const intoField = event.target instanceof HTMLInputElement && event.clipboardData?.getData("text/plain");
    if (files.length === 0 || intoField || event.defaultPrevented) return;
    event.preventDefault();
    take(files);
  });

  // A phone has no key for pasting.
  const button = find("#clipboard");
  const nothing = element("p", "caution", ...say("js.clipboard.empty"));
  nothing.role = "alert";
  button.hidden = !navigator.clipboard?.read;
  button.addEventListener("click", async () => {
    nothing.remove();
    const pictures = await copiedPictures();
    if (pictures.length > 0) take(pictures);
    else button.after(nothing);
  });
}
