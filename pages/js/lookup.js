// The look-up page: files are hashed here, and only the hash is sent. The answer is a part of the file's share page.
import { verifyHere } from "./buttons.js";
import { element, fetchText, find, parseHTML, reason, say } from "./dom.js";
import { MAX_SAVED_BYTES } from "./mir.js";
import { showSteps } from "./steps.js";

const chooser = /** @type {HTMLInputElement} */ (find("#files"));
/** @type {Worker | undefined} */
let worker;
let queue = Promise.resolve();

/** hash gives "" for what cannot be read. @param {File} file @param {HTMLProgressElement} progress @returns {Promise<string>} */
const hash = (file, progress) => new Promise((resolve, reject) => {
  worker ??= new Worker("/js/hasher.js", { type: "module" });
  worker.onmessage = ({ data }) => ("hash" in data ? resolve(data.hash) : (progress.value = data.bytes));
  worker.onerror = () => ((worker = undefined), reject(new Error(say("js.unreachable").join(""))));
  worker.postMessage(file);
});

/** savedProof gives the text of a file that is one, also if an editor saved it as UTF-16. @param {File} file */
async function savedProof(file) {
  if (file.size > MAX_SAVED_BYTES) return null;
  const bytes = new Uint8Array(await file.arrayBuffer());
  const encoding = bytes[0] === 0xff || bytes[1] === 0 ? "utf-16le" : bytes[0] === 0xfe || bytes[0] === 0 ? "utf-16be" : "utf-8";
  const text = new TextDecoder(encoding).decode(bytes);
  return /^\s*</.test(text) && text.includes('="mir-proof"') ? text : null;
}

/** @param {string} path @param {string} key */
const link = (path, key) => Object.assign(element("a", "button", ...say(key)), { href: path });

/** @param {File} file @param {HTMLProgressElement} progress */
async function answer(file, progress) {
  const sum = await hash(file, progress);
  if (!sum || file.size === 0) return element("p", "caution", ...say(sum ? "js.file.empty" : "js.file.unreadable"));
  const page = await savedProof(file);
  if (page) {
    const box = element("div", "check");
    const verified = await showSteps(box, () => verifyHere(page), "js.limits.dropped");
    if (!verified) return box;
    const today = await onRecord(verified.claim?.id ?? verified.assertions[0].artifactHash).catch(failed);
    return element("div", "", box, element("p", "eyebrow", ...say("js.today")), today);
  }
  return onRecord(sum);
}

/** @param {unknown} error */
const failed = (error) => element("p", "caution", ...say("js.file.failed", reason(error)));

/** @param {string} id of a claim, or a file's hash */
async function onRecord(id) {
  const reading = find(".reading", parseHTML(await fetchText(`/a/${id}`)));
  reading.querySelector(".actions")?.append(link(`/a/${id}`, "js.share"));
  return reading;
}

/** @param {File[]} files */
function take(files) {
  const results = files.map((file) => {
    const progress = Object.assign(element("progress", ""), { max: file.size || 1, value: 0, ariaLabel: file.name });
    const name = file.name.replace(/\p{Bidi_Control}/gu, "\ufffd"); // "gpj.exe" must not read "exe.jpg"
    const result = element("section", "result", element("p", "file", element("bdi", "", name)), progress);
    queue = queue.then(async () => {
      const shown = await answer(file, progress).catch(failed);
      progress.replaceWith(shown);
      if (document.activeElement === result) result.scrollIntoView({ block: "nearest" });
      find("#spoken").textContent = `${name}: ${(shown.querySelector("h2, .outcome") ?? shown).textContent}`;
    });
    return Object.assign(result, { tabIndex: -1 });
  });
  find("#results").prepend(...results);
  results[0]?.focus();
}

chooser.addEventListener("change", () => (take([...(chooser.files ?? [])]), (chooser.value = "")));
for (const type of /** @type {const} */ (["dragover", "dragleave", "drop"])) {
  document.addEventListener(type, (event) => {
    if (!event.dataTransfer?.types.includes("Files")) return;
    event.preventDefault();
    find(".drop").classList.toggle("over", type === "dragover");
    if (type === "drop") take([...event.dataTransfer.files]);
  });
}
