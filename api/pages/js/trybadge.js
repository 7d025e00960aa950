// The page where one tries the badge: the form's answer is shown without leaving it.
import "./buttons.js";
import { element, fetchText, find, parseHTML, say } from "./dom.js";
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
  const place = element("div", "", progress); // a file that is chosen later takes its place
  const status = place.replaceChildren.bind(place);
  find("#found").replaceChildren(place);
  try {
    const sum = (form.hash.value = await hash(file, progress));
    form.dispatchEvent(new Event("input"));
    status(...sum ? [await aboutFile(file, sum, status)] : say("js.file.unreadable"));
  } catch (error) {
    status(failed(error));
  }
});
