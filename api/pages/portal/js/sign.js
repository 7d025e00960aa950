// The browser signer: files are hashed and signed here, and published one after the other.
import "./early.js";
import "./keys.js";
import { onFiles } from "../../js/files.js";
import { newRunId, runHeaders } from "../../js/runs.js";
import { define } from "./actions.js";
import { Chosen } from "./chosen.js";
import { element, Refusal, text } from "./common.js";
import { askWhetherPublic } from "./detail.js";
import { signer } from "./keyring.js";
import { withProgress } from "./many.js";
import { watchPublication } from "./publication.js";
import { clearSaying, previewFor, readSaying, typeOf } from "./saying.js";
import { showUnsigned } from "./unsigned.js";

const form = element("[data-do=sign]", HTMLFormElement);
/** The files that are waiting to be signed, in order. @type {Set<Chosen>} */
const chosen = new Set();
/** The preview stands still while a batch is being published. */
let publishing = false;

/** Asks about the chosen files that can get detail codes. */
function showDetails() {
  const data = new FormData(form);
  const asked = [...chosen].filter((one) => one.takesDetail(data));
  const files = asked.map((one) => one.file);
  const hasRecording = asked.some((one) => !one.isPicture);
  askWhetherPublic(files, hasRecording);
}

/** Shows the titles and tags that the chosen files would publish. */
function showTitles() {
  if (publishing) return;
  const data = new FormData(form);
  const details = [...chosen].filter((one) => !one.isUnreadable).map((one) => one.unsigned(data));
  const titles = details.map(({ displayName }) => displayName);
  showUnsigned(titles, [...new Set(details.flatMap(({ tags }) => tags))]);
}

/** Shows the preview for the first file that can be signed. */
function previewFirst() {
  const first = [...chosen].find((one) => one.hash);
  if (!first) return previewFor(undefined);
  const hasOthers = chosen.size > 1;
  const replaces = first.offer.accepted()?.id;
  previewFor({ hash: first.hash, hasOthers, replaces, copies: () => first.plannedCopies() });
}

/** Shows the form while there are files. */
function listChanged() {
  form.hidden = chosen.size === 0;
  if (publishing) return;
  showDetails();
  showTitles();
  warnOfOriginals();
  previewFirst();
  // The choice to publish no codes outlasts a batch, because codes cannot be taken back. It must be in sight.
  if (new FormData(form).has("exact")) element("details:has([name=exact])", HTMLDetailsElement, form).open = true;
  if (chosen.size > 0) return;
  // The statement, its context, the tags and the note were about the files that have gone.
  clearSaying();
  for (const field of form.querySelectorAll("textarea")) field.value = "";
  element("[name=tags]", HTMLInputElement, form).value = "";
}

/** Reports whether the form denies files in a way that also reaches their lookalikes. */
function deniesCopies() {
  const data = new FormData(form);
  return data.get("choice") === "NOT_ISSUED_BY" && !data.has("exact");
}

/**
 * Shows the warnings about the issuer's own pictures that apply, and reports whether one of them is new. It does
 * not wait for the codes of a video.
 */
async function warnOfOriginals() {
  const box = element("#originals");
  const shown = new Set(box.children);
  const warnings = new Map();
  for (const one of deniesCopies() ? chosen : []) {
    await one.captured.catch(() => {}); // its row shows the error
    if (!one.isVideo || one.hasCodes) warnings.set(one, await one.warning());
  }
  const due = deniesCopies() ? [...chosen].map((one) => warnings.get(one)).filter(Boolean) : [];
  if (due.length !== box.children.length || due.some((warning) => warning.parentNode !== box)) {
    box.replaceChildren(...due);
  }
  return due.some((warning) => !shown.has(warning));
}

/** @type {import("./chosen.js").List} */
const list = {
  form,
  onRead: listChanged,
  onUnreadable: showTitles,
  onVideoCoded() {
    if (!publishing) warnOfOriginals();
  },
  onRemoved(one) {
    chosen.delete(one);
    listChanged();
  },
};

onFiles((files) => {
  for (const one of files.map((file) => new Chosen(file, list))) {
    chosen.add(one);
    element("#chosen").append(one.row);
  }
  listChanged();
  element("#progress + .message").textContent = "";
});

form.addEventListener("input", showTitles);
form.addEventListener("change", ({ target }) => {
  showDetails();
  if (!(target instanceof Element)) return;
  if (target.matches("[name=choice], [name=exact]")) warnOfOriginals();
  if (publishing) return;
  if (target.matches("[name=choice], [name=kind]")) {
    for (const one of chosen) one.withdrawQuestions();
    showTitles();
  }
  previewFirst();
});

/**
 * Does some work for each file that is still in the list. A failure that concerns only one file is shown in its row.
 * @param {Chosen[]} files @param {() => string} summary @param {(one: Chosen) => Promise<void>} work
 */
function forEachFile(files, summary, work) {
  return withProgress(files, summary, async (one) => {
    if (!chosen.has(one)) return;
    try {
      await work(one);
    } catch (error) {
      if (error instanceof Refusal && error.status !== 400) throw error; // the next file would fail too
      one.fail(error);
    }
  });
}

/**
 * Returns the headers of a run, with a name for these files. The node keeps the name from the first one that it stores.
 * @param {string} id @param {Chosen[]} files
 */
function runOf(id, [first, ...more]) {
  if (more.length === 0) return runHeaders(id, first.name);
  const key = more.length === 1 ? "do.runs.source.1" : "do.runs.source";
  return runHeaders(id, text(key, first.name, more.length));
}

define({
  async sign(_, data) {
    const sayingAbout = readSaying(form);
    const type = typeOf(form);
    const all = [...chosen];
    // The question did not cover a recording that is still being read.
    const publicFiles = new Set(all.filter((one) => one.isPublic(data)));
    const warnings = new Set(element("#originals").children);
    if (await warnOfOriginals()) throw new Error(text("do.original.read"));
    const sign = await signer();
    let published = 0;
    const summary = () => text("do.published", published, all.length);
    publishing = true;
    try {
      /** @type {Chosen[]} */
      const allowed = [];
      await forEachFile(all, summary, async (one) => {
        if (await one.maySign(type)) allowed.push(one);
      });
      const id = newRunId();
      await forEachFile(allowed, summary, async (one) => {
        const run = runOf(id, allowed.slice(allowed.indexOf(one)));
        await one.publish({ sign, sayingAbout, data, publicFiles, warnings, run });
        published++;
      });
    } finally {
      publishing = false;
      if (published > 0) watchPublication(element(".published"));
      listChanged();
    }
    const question = form.querySelector(":is(.held, .replacement) input");
    if (question instanceof HTMLElement) question.focus(); // it is far above the button
    if (all.some((one) => chosen.has(one))) throw new Error(`${summary()} ${text("do.rest")}`);
    return summary();
  },
});
