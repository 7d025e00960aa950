// The page where one tries the badge: the form's answer is shown without leaving it.
import "./buttons.js";
import { fetchText, find, parseHTML } from "./dom.js";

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
