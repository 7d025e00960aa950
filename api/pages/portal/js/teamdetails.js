// What only the team sees of a statement. The API gives that to API keys alone, so it comes from the statement's page.
import { parseHTML } from "../../js/dom.js";
import { element, pageOf, request, text } from "./common.js";
import { patiently } from "./many.js";

/**
 * Returns a statement's note, the name of its file, and its meaning as the portal's lists give it. An absent one is "".
 * @param {string} id
 */
export async function teamDetailsOf(id) {
  const answer = await patiently(() => request("GET", pageOf(id)));
  if (answer.redirected) throw new Error(text("do.out"));
  const page = parseHTML(await answer.text());
  return {
    meaning: element("#record", undefined, page).dataset.meaning ?? "",
    note: element("[name=note]", HTMLTextAreaElement, page).defaultValue,
    fileName: element("[name=originalFilename]", HTMLInputElement, page).defaultValue,
  };
}
