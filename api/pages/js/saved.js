// The script in a saved proof.
import { find, say } from "./dom.js";
import { hashFile, savedKeys, verifySaved } from "./mir.js";
import { showSteps } from "./steps.js";

const source = document.documentElement.outerHTML;
const proved = await showSteps(find(".check"), () => verifySaved(source, savedKeys(source)), "js.limits.saved");
document.body.dataset.outcome = find(".check").dataset.outcome;
find(".seal").textContent = find(".outcome").textContent;

/** Says how a file relates to the signed records. @param {string} hash of the file, or "" if it cannot be read */
function outcomeOf(hash) {
  if (!hash) return "js.file.unreadable";
  const about = proved?.assertions.filter((a) => a.artifactHash === hash) ?? [];
  if (about.length > 0) return about.length === proved?.assertions.length ? "js.file.same" : "js.file.some";
  return proved?.question.startsWith(hash) ? "js.file.named" : "js.file.other";
}

const copy = document.querySelector("input");
find("#compare").hidden = !proved?.assertions.length;
copy?.addEventListener("change", async () => {
  const file = copy.files?.[0], out = find("#compared");
  if (!file) return;
  out.replaceChildren(...say("js.check.running"));
  const sum = await hashFile(file).catch(() => "");
  if (copy.files?.[0] === file) out.replaceChildren(...say(outcomeOf(sum)));
});
