// The script in a saved proof.
import { find, say } from "./dom.js";
import { hashFile, savedKeys, verifySaved } from "./mir.js";
import { showSteps } from "./steps.js";

const source = document.documentElement.outerHTML;
const proved = await showSteps(find(".check"), () => verifySaved(source, savedKeys(source)), "js.limits.saved");
document.body.dataset.outcome = find(".check").dataset.outcome;
find(".seal").textContent = find(".outcome").textContent;

const copy = document.querySelector("input");
find("#compare").hidden = !proved?.assertions.length;
copy?.addEventListener("change", async () => {
  const file = copy.files?.[0], out = find("#compared");
  if (!file) return;
  out.replaceChildren(...say("js.check.running"));
  const sum = await hashFile(file).catch(() => "");
  const same = proved?.assertions.every((a) => a.artifactHash === sum);
  if (copy.files?.[0] === file) out.replaceChildren(...say(!sum ? "js.file.unreadable" : same ? "js.file.same" : "js.file.other"));
});
