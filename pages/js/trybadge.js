// The page where one tries the badge: the form's answer is shown without leaving it.
import "./buttons.js";
import { fetchText, find, parseHTML, say } from "./dom.js";
import { hash, onFiles, progressOf } from "./files.js";
import { aboutFile, failed } from "./record.js";

const form = /** @type {HTMLFormElement} */ (find("form"));
let wanted = "";

form.addEventListener("input", async () => {
  if (!form.checkValidity()) return;
  const path = (wanted = `/badge?${new URLSearchParams([...new FormData(form)].map(([name, value]) => [name, String(value)]))}`);
  const page = await fetchText(path).then(parseHTML, () => null); // the form's button shows what is wrong
  if (!page || path !== wanted) return;
  find("#trial").replaceWith(find("#trial", page));
  history.replaceState(null, "", path);
});

onFiles(async ([file]) => {
  const progress = progressOf(file);
  find("#found").replaceChildren(progress);
  try {
    const sum = (form.hash.value = await hash(file, progress));
    form.dispatchEvent(new Event("input"));
    progress.replaceWith(...sum ? [await aboutFile(file, sum)] : say("js.file.unreadable"));
  } catch (error) {
    progress.replaceWith(failed(error));
  }
});
