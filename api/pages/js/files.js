// Files that people choose or drop. They are read here, and never sent.
import { decode } from "./document.js";
import { find, say } from "./dom.js";

/** @type {Worker | undefined} */
let worker;

/** @type {Promise<unknown>} */
let queue = Promise.resolve();

/** @type {WeakMap<File, number>} */
const numbers = new WeakMap();
let count = 0;

/** Returns the number by which the worker recognises a file that it has decoded. @param {File} file */
function numberOf(file) {
  if (!numbers.has(file)) numbers.set(file, ++count);
  return numbers.get(file);
}

/**
 * The worker takes one file after the other.
 * @template T @param {{file: File} & Record<string, unknown>} task @param {HTMLProgressElement} [progress]
 * @returns {Promise<T>}
 */
const work = (task, progress) => (queue = queue.catch(() => {}).then(() => new Promise((resolve, reject) => {
  worker ??= new Worker("/js/hasher.js", { type: "module" });
  worker.onmessage = ({ data }) => ("result" in data ? resolve(data.result) : progress && (progress.value = data.bytes));
  worker.onerror = () => ((worker = undefined), reject(new Error(say("js.unreachable").join(""))));
  worker.postMessage({ ...task, number: numberOf(task.file) });
})));

/** hash gives a file's SHA-256, or "" for what cannot be read. @param {File} file @param {HTMLProgressElement} progress @returns {Promise<string>} */
export const hash = (file, progress) => work({ file }, progress);

/**
 * codesOfPicture is pictureCodes of picture.js in the worker. It gives "" if that fails.
 * @param {File} file @param {"publish" | "ask"} role @returns {Promise<{code: string, list: string[]} | "">}
 */
export const codesOfPicture = (file, role) => work({ file, role });

/** detailOfPicture is detailOf of detail.js in the worker. @param {File} file @returns {Promise<import("./detail.js").Detail | null | "">} */
export const detailOfPicture = (file) => work({ file, role: "detail" });

/**
 * comparePicture is compareWith of detail.js in the worker. It gives "" if that fails.
 * @param {File} file @param {import("./detail.js").Signed[]} codes @returns {Promise<import("./detail.js").Result[] | "">}
 */
export const comparePicture = (file, codes) => work({ file, role: "detail", codes });

/**
 * Returns a picture upright and at most 900 pixels long. It throws if this browser cannot read the file.
 * @param {File} file @returns {Promise<ImageBitmap>}
 */
export async function previewOf(file) {
  const preview = await work({ file, role: "preview" });
  if (!(preview instanceof ImageBitmap)) throw new Error("this browser cannot read the picture");
  return preview;
}

/** Reports whether a file got no codes because the browser has failed its self-check. @param {File} file */
export const failedSelfCheck = (file) => work({ file, role: "self-check" }).then((passed) => passed === false, () => false);

/** @param {File} file */
export const progressOf = (file) =>
  Object.assign(document.createElement("progress"), { max: file.size || 1, value: 0, ariaLabel: file.name });

/** nameOf gives a name in which "gpj.exe" does not read "exe.jpg". @param {File} file */
export const nameOf = (file) => file.name.replace(/[\p{Bidi_Control}\p{Cc}\p{Zl}\p{Zp}]/gu, "\ufffd");

/** textOf reads UTF-8, or UTF-16 as editors and PowerShell save it. @param {Blob} file */
export const textOf = async (file) => decode(new Uint8Array(await file.arrayBuffer()));

/** onFiles passes on what is chosen in #files, or dropped on the page. @param {(files: File[]) => void} take */
export function onFiles(take) {
  const chooser = /** @type {HTMLInputElement} */ (find("#files"));
  const takeChosen = () => {
    take([...(chooser.files ?? [])]);
    chooser.value = "";
  };
  chooser.addEventListener("change", takeChosen);
  // Files may have been chosen while the script was loading. They wait until the caller's module has run to its end.
  if (chooser.files?.length) queueMicrotask(takeChosen);
  for (const type of /** @type {const} */ (["dragover", "dragleave", "drop"])) {
    document.addEventListener(type, (event) => {
      const ownField = event.target instanceof HTMLInputElement && event.target.type === "file";
      if (ownField || !event.dataTransfer?.types.includes("Files")) return;
      event.preventDefault();
      find(".drop").classList.toggle("over", type === "dragover");
      if (type === "drop") take([...event.dataTransfer.files]);
    });
  }
}
