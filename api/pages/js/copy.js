// The buttons that copy.
import { find, say } from "./dom.js";

/** Without HTTPS there is no clipboard: then the text stays selected. @param {Element} block */
async function copy(block) {
  const text = find("pre", block);
  getSelection()?.selectAllChildren(text);
  const copied = await navigator.clipboard?.writeText(text.textContent ?? "").then(() => true, () => false);
  find("[role=status]", block).replaceChildren(...say(copied ? "js.copied" : "js.selected"));
}

document.addEventListener("click", ({ target }) => {
  const block = target instanceof HTMLButtonElement && target.closest(".copy");
  if (block) copy(block);
});
