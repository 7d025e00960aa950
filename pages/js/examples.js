// The examples on the front page. A click chooses one as if it were the reader's own file.
import { find } from "./dom.js";
import { failed } from "./record.js";

/** @param {string} address @param {string} name */
async function choose(address, name) {
  const response = await fetch(address);
  if (!response.ok) throw new Error(response.statusText);
  const example = await response.blob();
  const chosen = new DataTransfer();
  chosen.items.add(new File([example], name, { type: example.type }));
  const input = /** @type {HTMLInputElement} */ (find("#files"));
  input.files = chosen.files;
  input.dispatchEvent(new Event("change"));
}

for (const button of find(".samples").querySelectorAll("button")) {
  button.addEventListener("click", () => {
    choose(button.value, button.name).catch((error) => find("#results").prepend(failed(error)));
  });
}
