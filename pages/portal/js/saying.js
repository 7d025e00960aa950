// The fields in which people choose what they sign.
import { element } from "./common.js";
import { membersOf } from "./portal.js";

/** Returns the members of a form that are signed. @param {HTMLFormElement} form */
export function sayingOf(form) {
  const { type, scope, disputes, context } = membersOf(form);
  return { type, scope, disputes, context };
}

/** @param {unknown} typed */
export const tagsOf = (typed) => [...new Set(String(typed ?? "").split(",").map((tag) => tag.trim()).filter(Boolean))];

// A field is there for the types that need it, and for the type that it came with.
for (const label of document.querySelectorAll("label")) {
  if (!label.dataset.for) continue;
  const type = element("[name=type]", HTMLSelectElement), field = element("input", HTMLInputElement, label);
  const needs = label.dataset.for.split(" "), had = field.defaultValue && type.value;
  const show = () => {
    label.hidden = field.disabled = !needs.includes(type.value) && type.value !== had;
    field.required = field.name === "scope" && needs.includes(type.value);
  };
  type.addEventListener("change", show);
  addEventListener("pageshow", show); // browsers restore what was chosen
  show();
}
