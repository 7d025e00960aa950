// Narrows the list of nodes at which a person may have their account.
import { element } from "./common.js";

const search = element("#node-search", HTMLInputElement);
const links = [...element("#nodes").querySelectorAll("a")];

search.addEventListener("input", () => {
  const typed = search.value.trim().toLowerCase();
  for (const link of links) {
    // People may paste a whole address, or the subdomain at which they log in.
    link.hidden = !link.text.includes(typed) && !typed.includes(link.text);
  }
  element("#no-node").hidden = links.some((link) => !link.hidden);
});
