// The browser signer: files are hashed and signed here, and published one after the other.
import "./early.js";
import "./keys.js";
import { element as make, reason } from "../../js/dom.js";
import { nameOf, onFiles, progressOf } from "../../js/files.js";
import { thumbnail } from "../../js/thumbnail.js";
import { define } from "./actions.js";
import { capture, metadataOf, ownAssertions } from "./artifact.js";
import { publishCodes, recordsOf } from "./codes.js";
import { ask, element, linkTo, pageOf, Refusal, text } from "./common.js";
import { askWhetherPublic, detailOf, publishDetail, reportTwins, viewOf } from "./detail.js";
import { signer } from "./keyring.js";
import { patiently, withProgress } from "./many.js";
import { ownLookalikes, warningAbout } from "./originals.js";
import { showOthers } from "./others.js";
import { inBackground, remember, settle } from "./pending.js";
import { watchPublication } from "./publication.js";
import { COPIES, mediaTypeOf, PUBLIC } from "./records.js";
import { warningOfMissingCodes } from "./repeat.js";
import { clearSaying, previewFor, readSaying, tagsOf } from "./saying.js";
import { wanted } from "./signing.js";
import { latestOf } from "./supersede.js";
import { showUnsigned } from "./unsigned.js";

/** @typedef {{id: string, type: string}} Assertion */
/**
 * What the form said when its button was pressed.
 * @typedef {object} Batch
 * @property {Awaited<ReturnType<typeof signer>>} sign
 * @property {ReturnType<typeof readSaying>} sayingAbout
 * @property {FormData} data
 * @property {Set<Chosen>} publicFiles those that the signer has said are public
 * @property {Set<Element>} warnings those about the issuer's own files that the signer has seen
 */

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

/** Shows the names and tags that the chosen files would publish. */
function showNames() {
  if (publishing) return;
  const data = new FormData(form);
  const files = [...chosen].filter((one) => !one.isUnreadable).map((one) => one.unsigned(data));
  showUnsigned(files, tagsOf(data.get("tags")));
}

/** Shows the form while there are files, with a preview for the first one that can be signed. */
function listChanged() {
  form.hidden = chosen.size === 0;
  if (publishing) return;
  showDetails();
  showNames();
  warnOfOriginals();
  const first = [...chosen].find((one) => one.hash);
  previewFor(first && { hash: first.hash, name: chosen.size > 1 ? first.name : "", copies: () => first.copies() });
  if (chosen.size > 0) return;
  // The statement, its context, the tags and the note were about the files that have gone.
  clearSaying();
  for (const field of form.querySelectorAll("textarea")) field.value = "";
  element("[name=tags]", HTMLInputElement, form).value = "";
}

/**
 * Returns the issuer's statement about a file that says the same as a type, or its opposite.
 * @param {string} hash @param {string} type @returns {Promise<Assertion | undefined>}
 */
async function earlierStatement(hash, type) {
  const excluded = type.endsWith("ISSUED_BY") ? ["ISSUED_BY", "NOT_ISSUED_BY"] : [type];
  return (await ownAssertions(hash)).find((a) => !a.revoked && excluded.includes(a.type));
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

/** A file in the list, with its row. */
class Chosen {
  /** The file's SHA-256, once it has been read. */
  hash = "";
  isUnreadable = false;
  isVideo = false;
  /** Whether its content codes have been made. */
  hasCodes = false;
  /** The media type of a file that has only sound. It is signed, because readers must know that it has no pictures. */
  soundType = "";
  /** @type {Promise<HTMLElement | undefined> | undefined} */
  #warning;

  /** @param {File} file */
  constructor(file) {
    this.file = file;
    this.name = nameOf(file);
    this.isPicture = file.type.startsWith("image/");
    this.metadata = metadataOf(file);
    this.title = Object.assign(make("input", ""), {
      value: this.metadata.displayName,
      maxLength: 200,
      ariaLabel: `${text("do.title")}: ${this.name}`,
    });
    this.fault = make("small", "bad");
    const size = file.size.toLocaleString(document.documentElement.lang);
    const facts = make("small", "", text("do.facts", this.metadata.artifactMimeType, size));
    this.missingCodes = make("div", "on-record");
    this.progress = progressOf(file);
    this.others = make("div", "on-record");
    this.row = make(
      "li",
      "",
      make("div", "about-file", this.title, facts, this.progress, this.fault),
      this.removeButton(),
      this.missingCodes,
      this.others,
    );
    thumbnail(file).then((picture) => this.row.firstElementChild?.before(picture));

    this.captured = capture(file, this.progress);
    this.captured.then(
      ({ artifactHash, code, codes, isVideo, soundType }) => {
        this.isVideo = isVideo;
        this.soundType = soundType;
        if (soundType) this.metadata.artifactMimeType = soundType;
        facts.textContent = text("do.facts", this.metadata.artifactMimeType, size);
        this.hash = artifactHash;
        this.isPicture = Boolean(code); // the type only went by the file's name
        facts.after(make("small", "fingerprint", make("code", "", artifactHash)));
        showOthers(this.others, artifactHash, code);
        listChanged();
        codes.then(() => {
          this.hasCodes = true;
          if (isVideo && !publishing) warnOfOriginals();
        });
      },
      (error) => {
        this.isUnreadable = true;
        this.fail(error);
        showNames();
      },
    );
  }

  /** Returns the warning that a denial of this file needs, if any. A file that cannot be read needs none. */
  warning() {
    this.#warning ??= this.captured.then(
      async ({ artifactHash, codes }) => {
        try {
          const lookalikes = await ownLookalikes(artifactHash, await codes);
          return lookalikes.length > 0 ? warningAbout(this.name, lookalikes) : undefined;
        } catch (error) {
          return make("p", "caution", text("do.original.unknown", this.name, reason(error)));
        }
      },
      () => undefined,
    );
    return this.#warning;
  }

  /** Reports whether readers could find this file's detail codes, if it had any. @param {FormData} data */
  takesDetail(data) {
    if (data.has("exact")) return false;
    const type = String(data.get("kind") ?? data.get("choice"));
    return wanted({ mediaType: mediaTypeOf(this), type, consent: PUBLIC }).length > 0;
  }

  /** Describes a new statement about this file, which has no codes yet. @param {Assertion} assertion */
  statementOf({ id, type }) {
    return { id, type, hash: this.hash, mediaType: mediaTypeOf(this), published: [] };
  }

  /** Reports whether the signer was asked about this file, and has said that it is public. @param {FormData} data */
  isPublic(data) {
    return data.get("public") === "yes" && this.takesDetail(data);
  }

  /** Returns how readers will find this file's copies, as the parameter `copies` of the preview. */
  async copies(data = new FormData(form), isPublic = this.isPublic(data)) {
    if (data.has("exact")) return "none";
    const { code, list, video, isDocument } = await (await this.captured).codes;
    const detail = isPublic ? await detailOf(this.file) : undefined;
    if (this.soundType) return detail?.tracks?.includes("sound") ? "sound" : "none";
    if (list.length > 0 && detail?.tracks?.includes("frames")) return `compared-${detail.tracks.join("-")}`;
    if (video) return list.length > 0 ? "frames" : "none";
    if (!code) return "none";
    if (detail?.records.length) return "detail";
    return isDocument ? "layout" : "codes";
  }

  removeButton() {
    const button = make("button", "", text("do.leave"));
    button.addEventListener("click", () => {
      this.remove();
      element("#files").focus();
    });
    return Object.assign(button, { type: "button", ariaLabel: `${text("do.leave")} ${this.name}` });
  }

  /** @param {unknown} error */
  fail(error) {
    const earlier = error instanceof Error && error.cause;
    this.fault.replaceChildren(earlier ? linkTo(pageOf(String(earlier)), reason(error)) : reason(error));
  }

  remove() {
    chosen.delete(this);
    this.row.remove();
    listChanged();
  }

  /**
   * Returns the members that are sent without being signed. A title that was typed over the file's name replaces
   * that name, because the form no longer shows it.
   * @param {FormData} data
   */
  unsigned(data) {
    const title = this.title.value.trim();
    const isTypedOver = title !== this.metadata.displayName.trim();
    const names = data.has("names");
    return {
      ...this.metadata,
      originalFilename: names && !isTypedOver ? this.metadata.originalFilename : "",
      displayName: names || isTypedOver ? title : "",
      tags: tagsOf(data.get("tags")),
      note: data.get("note"),
    };
  }

  /** Returns what else the signer should know after signing. @param {string} type @param {string} copies */
  advice(type, copies) {
    if (copies === "layout") return text("do.code.weak");
    if (copies === "none") return this.soundType && text("do.recording.exact");
    return this.isVideo && type === "NOT_ISSUED_BY" ? text("do.recording.genuine") : "";
  }

  /**
   * Throws if the issuer has already made a statement of this type about the file, or its opposite. The cause of the
   * error is the ID of that statement.
   * @param {Batch} batch @param {string} type
   */
  async refuseRepeat(batch, type) {
    this.missingCodes.replaceChildren();
    const said = await earlierStatement(this.hash, type);
    if (!said) return;
    showOthers(this.others, this.hash, (await this.captured).code); // the row may still say that there is no statement
    if (said.type === type) this.reportMissingCodes(batch, said); // the next files need not wait for a recording
    throw new Error(text(said.type === type ? "do.twice" : "do.opposite"), { cause: said.id });
  }

  /**
   * Says which of the codes that a batch asks for are missing from an earlier statement. It never rejects.
   * @param {Batch} batch @param {Assertion} earlier
   */
  async reportMissingCodes({ data, publicFiles }, earlier) {
    if (data.has("exact")) return;
    try {
      const records = recordsOf(await (await this.captured).codes);
      const isPublic = publicFiles.has(this);
      if (isPublic) records.push(...(await detailOf(this.file)).records);
      const consent = isPublic ? { ...COPIES, ...PUBLIC } : COPIES;
      const warning = await warningOfMissingCodes(this.statementOf(earlier), consent, records);
      if (warning) this.missingCodes.replaceChildren(warning);
    } catch (error) {
      this.missingCodes.replaceChildren(make("p", "caution", text("do.twice.unknown", reason(error))));
    }
  }

  /**
   * Sends the statement. The reminder about its codes is set first, because the node may take the statement although
   * its answer never arrives.
   * @param {Batch} batch @param {object} members those that are signed @returns {Promise<Assertion>}
   */
  async send({ sign, data, publicFiles }, members) {
    const hasContentCodes = (this.isPicture || this.isVideo) && !data.has("exact");
    const forget = hasContentCodes || publicFiles.has(this) ? remember(this.hash, this.name) : undefined;
    try {
      const post = async () => ask("POST", "/assertions", { ...(await sign(members)), ...this.unsigned(data) });
      return (await patiently(post)).assertion;
    } catch (error) {
      const wasRefused = error instanceof Refusal && error.status >= 400 && error.status < 500;
      if (wasRefused) forget?.();
      throw error;
    }
  }

  /**
   * Publishes the statement. The codes of a recording follow in the background, and those of other files at once.
   * @param {Batch} batch
   */
  async publish(batch) {
    const { sayingAbout, data } = batch;
    const { artifactHash } = await this.captured;
    const saying = await sayingAbout(artifactHash);
    await this.refuseRepeat(batch, saying.type);
    const members = { ...saying, artifactHash, artifactMimeType: this.soundType || undefined };
    const assertion = await this.send(batch, members);

    const title = linkTo(pageOf(assertion.id), this.title.value.trim() || artifactHash);
    const outcome = make("div", "outcome");
    const done = make("div", "", title, " ", make("b", "", text(`portal.type.${saying.type}`)));
    const share = Object.assign(linkTo(`/a/${assertion.id}`, text("do.share")), { className: "button" });
    const row = make("li", "", done, share, outcome);
    const hasSlowCodes = (this.isVideo && !data.has("exact")) || (this.soundType && batch.publicFiles.has(this));
    if (hasSlowCodes) {
      element("#signed").append(row);
      this.publishCodesLater(batch, assertion, outcome);
    } else {
      await this.publishAllCodes(batch, assertion, outcome);
      element("#signed").append(row);
    }
    this.remove();
  }

  /**
   * Publishes the file's codes, and says what readers can find by them. The reminder ends if the node takes them all.
   * @param {Batch} batch @param {Assertion} assertion @param {HTMLElement} outcome
   * @param {() => Promise<Assertion>} [target] finds the statement that gets the codes
   */
  async publishAllCodes({ sign, data, publicFiles }, assertion, outcome, target = async () => assertion) {
    const codes = await (await this.captured).codes;
    const isPublic = publicFiles.has(this);
    /** @type {{message: string, failed: boolean, problems?: string}[]} */
    const results = [];
    if (!data.has("exact")) results.push(await publishCodes(sign, this.statementOf(await target()), codes));
    if (isPublic) {
      await detailOf(this.file).catch(() => {}); // publishDetail reports the error
      results.push(await publishDetail(sign, this.statementOf(await target()), this.file));
    }
    const advice = this.advice(assertion.type, await this.copies(data, isPublic));
    const sentences = [...results.map(({ message }) => message), advice].filter(Boolean);
    const failed = results.some((result) => result.failed);
    const lacksCodes = failed || results.some((result) => result.problems) || (this.isVideo && Boolean(codes.caution));
    outcome.replaceChildren(make(lacksCodes ? "p" : "small", lacksCodes ? "caution" : "", sentences.join(" ")));
    if (isPublic && this.isVideo) reportTwins(outcome, this.file, assertion, codes.list);
    if (results.length > 0 && !failed) settle(this.hash);
  }

  /**
   * Shows that a recording's codes are still to come, and publishes them when they are ready. If they show that a
   * denial would reach one of the issuer's own videos, and the signer has not seen that warning, the signer decides.
   * @param {Batch} batch @param {Assertion} assertion @param {HTMLElement} outcome
   */
  publishCodesLater(batch, assertion, outcome) {
    const waiting = make("p", "caution", text("do.pending"));
    const question = make("div", "");
    outcome.ariaLive = "polite";
    outcome.append(waiting, question);
    if (!this.hasCodes) outcome.append(this.progress);
    // The work on a recording stops once its view has left the page.
    if (batch.publicFiles.has(this)) outcome.append(viewOf(this.file));
    const finish = async () => {
      // The signer may sign the statement again while its codes are being made.
      const target = () => latestOf(assertion).catch(() => assertion);
      await this.publishAllCodes(batch, assertion, outcome, target);
    };
    inBackground(async () => {
      const warning = assertion.type === "NOT_ISSUED_BY" ? await this.warning() : undefined;
      if (!warning || batch.warnings.has(warning)) return finish();
      const button = make("button", "", text("do.pending.add"));
      button.addEventListener("click", () => {
        question.remove();
        waiting.textContent = text("do.pending");
        outcome.closest("li")?.querySelector("a")?.focus();
        inBackground(finish);
      });
      waiting.textContent = text("do.pending.held");
      question.append(warning, make("p", "", button));
    });
  }
}

onFiles((files) => {
  for (const one of files.map((file) => new Chosen(file))) {
    chosen.add(one);
    element("#chosen").append(one.row);
  }
  listChanged();
  element("#progress + .message").textContent = "";
});

form.addEventListener("input", showNames);
form.addEventListener("change", ({ target }) => {
  showDetails();
  if (target instanceof Element && target.matches("[name=choice], [name=exact]")) warnOfOriginals();
});

define({
  async sign(_, data) {
    const sayingAbout = readSaying(form);
    const all = [...chosen];
    // The question did not cover a recording that is still being read.
    const publicFiles = new Set(all.filter((one) => one.isPublic(data)));
    const warnings = new Set(element("#originals").children);
    if (await warnOfOriginals()) throw new Error(text("do.original.read"));
    const batch = { sign: await signer(), sayingAbout, data, publicFiles, warnings };
    let published = 0;
    const summary = () => text("do.published", published, all.length);
    publishing = true;
    try {
      await withProgress(all, summary, async (one) => {
        if (!chosen.has(one)) return;
        try {
          await one.publish(batch);
          published++;
        } catch (error) {
          if (error instanceof Refusal && error.status !== 400) throw error; // the next file would fail too
          one.fail(error);
        }
      });
    } finally {
      publishing = false;
      if (published > 0) watchPublication(element(".published"));
      listChanged();
    }
    if (all.some((one) => chosen.has(one))) throw new Error(`${summary()} ${text("do.rest")}`);
    return summary();
  },
});
