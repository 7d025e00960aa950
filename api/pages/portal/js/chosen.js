// A file on the signer's page, from its row in the list to its published statement and codes.
import { element as make, reason } from "../../js/dom.js";
import { codesOfPicture, nameOf, progressOf } from "../../js/files.js";
import { thumbnail } from "../../js/thumbnail.js";
import { capture, metadataOf } from "./artifact.js";
import { publishCodes, recordsOf } from "./codes.js";
import { ask, element, issuer, linkTo, pageOf, Refusal, text } from "./common.js";
import { detailOf, publishDetail, reportTwins, viewOf } from "./detail.js";
import { Hold } from "./held.js";
import { patiently } from "./many.js";
import { ownLookalikes, warningAbout } from "./originals.js";
import { showOthers } from "./others.js";
import { inBackground, remember, settle } from "./pending.js";
import { COPIES, mediaTypeOf, PUBLIC, withholdsCodes } from "./records.js";
import { earlierStatement, isRepeat, ReplacementOffer, warningOfMissingCodes } from "./repeat.js";
import { meaningOf, tagsOf, typeOf } from "./saying.js";
import { wanted } from "./signing.js";
import { latestOf, sendSuccessor } from "./supersede.js";
import { keptOf, repeatsName } from "./unsigned.js";

/** @typedef {{id: string, type: string}} Assertion */
/**
 * What the form said when its button was pressed.
 * @typedef {object} Batch
 * @property {import("./records.js").Sign} sign
 * @property {ReturnType<typeof import("./saying.js").readSaying>} sayingAbout
 * @property {FormData} data
 * @property {Set<Chosen>} publicFiles those that the signer has said are public
 * @property {Set<Element>} warnings those about the issuer's own files that the signer has seen
 * @property {Record<string, string>} run the headers that put a statement into the batch's run
 */
/**
 * The list of chosen files, which a file tells what happens to it.
 * @typedef {object} List
 * @property {HTMLFormElement} form
 * @property {() => void} onRead
 * @property {() => void} onUnreadable
 * @property {() => void} onVideoCoded
 * @property {(one: Chosen) => void} onRemoved
 */

/** A file in the list, with its row. */
export class Chosen {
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

  /** @param {File} file @param {List} list */
  constructor(file, list) {
    this.list = list;
    this.file = file;
    this.name = nameOf(file);
    this.isPicture = file.type.startsWith("image/");
    this.metadata = metadataOf(file);
    this.title = Object.assign(make("input", ""), {
      maxLength: 200,
      dir: "auto",
      ariaLabel: `${text("do.title")}: ${this.name}`,
    });
    const titleAdvice = Object.assign(make("small", "on-record"), { role: "status" });
    this.title.addEventListener("input", () => {
      titleAdvice.textContent = repeatsName(this.title.value.trim(), this.name) ? text("do.title.repeats") : "";
    });
    this.fault = make("small", "bad");
    const size = file.size.toLocaleString(document.documentElement.lang);
    const facts = make("small", "", text("do.facts", this.metadata.artifactMimeType, size));
    this.missingCodes = make("div", "on-record");
    this.progress = progressOf(file);
    this.others = make("div", "on-record");
    this.offer = new ReplacementOffer();
    this.hold = new Hold(this.name);
    this.row = make(
      "li",
      "",
      make("div", "about-file", make("bdi", "file-name", this.name), facts, this.progress, this.fault),
      make("div", "file-title", make("label", "", text("do.title"), this.title), this.removeButton()),
      titleAdvice,
      this.hold.place,
      this.offer.place,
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
        list.onRead();
        codes.then(() => {
          this.hasCodes = true;
          if (isVideo) list.onVideoCoded();
        });
      },
      (error) => {
        this.isUnreadable = true;
        this.fail(error);
        list.onUnreadable();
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

  /** Returns how readers would find this file's copies, as the parameter `copies` of the preview. */
  async plannedCopies() {
    const data = new FormData(this.list.form);
    if (data.has("exact") || (await withholdsCodes({ hash: this.hash, type: typeOf(this.list.form) }))) return "none";
    return this.copies(this.isPublic(data));
  }

  /** Returns how readers find this file's copies once its codes are published. @param {boolean} isPublic */
  async copies(isPublic) {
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

  /** Takes back the questions about a type of statement, together with the refusal that has led to them. */
  withdrawQuestions() {
    this.hold.release();
    if (this.offer.place.hasChildNodes()) this.fault.replaceChildren();
    this.offer.withdraw();
  }

  remove() {
    this.row.remove();
    this.list.onRemoved(this);
  }

  /**
   * Returns the members that are sent without being signed. A replacement keeps the title and the tags, unless the
   * signer has entered new ones.
   * @param {FormData} data
   */
  unsigned(data) {
    const kept = keptOf(this.offer.accepted()?.metadata);
    const titles = [this.title.value.trim(), kept.title];
    const tags = tagsOf(data.get("tags"));
    return {
      ...this.metadata,
      displayName: titles.find((title) => title && !repeatsName(title, this.name)) ?? "",
      tags: tags.length > 0 ? tags : kept.tags,
      note: String(data.get("note")),
      noContentCode: data.has("exact") || undefined,
    };
  }

  /** Returns the codes by which the node finds files like this one, if it has any. */
  async searchCodes() {
    const { code, list, video } = await (await this.captured).codes;
    if (video) return list.length > 0 ? { frames: list } : undefined;
    if (!code) return undefined;
    // A reader's views also find the picture inside a frame, which the signer's crops do not.
    const asked = await codesOfPicture(this.file, "ask");
    return { code, views: asked ? asked.list : list };
  }

  /** Reports whether nothing holds this file back. Otherwise its row says why. @param {string} type */
  async maySign(type) {
    const { artifactHash } = await this.captured;
    this.fault.replaceChildren();
    return this.hold.allows({ hash: artifactHash, type, codes: () => this.searchCodes() });
  }

  /** Returns what else the signer should know after signing. @param {string} type @param {string} copies */
  advice(type, copies) {
    if (copies === "layout") return text("do.code.weak");
    if (copies === "none") return this.soundType && text("do.recording.exact");
    return this.isVideo && type === "NOT_ISSUED_BY" ? text("do.recording.genuine") : "";
  }

  /**
   * Returns the ID of the statement that the signer has chosen to replace, if any. It throws if another statement of
   * the issuer stands in the way. The cause of the error is the ID of a statement that the signer should look at.
   * @param {Batch} batch @param {import("./supersede.js").Saying} saying
   */
  async checkEarlier(batch, saying) {
    this.missingCodes.replaceChildren();
    const earlier = await earlierStatement(this.hash, saying.type);
    if (earlier?.type === saying.type && this.offer.covers(earlier) && !isRepeat(earlier, saying)) return earlier.id;
    this.offer.withdraw();
    if (!earlier) return undefined;
    showOthers(this.others, this.hash, (await this.captured).code); // the row may still say that there is no statement
    if (earlier.type !== saying.type) throw new Error(text("do.opposite"), { cause: earlier.id });
    if (isRepeat(earlier, saying)) {
      this.reportMissingCodes(batch, earlier); // the next files need not wait for a recording
      throw new Error(text("do.twice"), { cause: earlier.id });
    }
    this.offer.show(earlier);
    throw new Error(text("do.differs"));
  }

  /**
   * Says which of the codes that a batch asks for are missing from an earlier statement. It never rejects.
   * @param {Batch} batch @param {Assertion} earlier
   */
  async reportMissingCodes({ data, publicFiles }, earlier) {
    if (data.has("exact")) return;
    try {
      if (await withholdsCodes(this.statementOf(earlier))) return;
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
   * @param {Batch} batch @param {object} members those that are signed
   * @param {string} [replaced] the ID of the statement that ends @returns {Promise<Assertion>}
   */
  async send({ sign, data, publicFiles, run }, members, replaced) {
    const hasContentCodes = (this.isPicture || this.isVideo) && !data.has("exact");
    const forget = hasContentCodes || publicFiles.has(this) ? remember(this.hash, this.name) : undefined;
    try {
      const unsigned = this.unsigned(data);
      if (replaced) return await patiently(() => sendSuccessor(sign, replaced, members, unsigned, run));
      const post = async () => ask("POST", "/assertions", { ...(await sign(members)), ...unsigned }, { ...run });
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
    const replaced = await this.checkEarlier(batch, saying);
    const members = { ...saying, artifactHash, artifactMimeType: this.soundType || undefined };
    const assertion = await this.send(batch, members, replaced);

    const title = linkTo(pageOf(assertion.id), this.unsigned(data).displayName || this.name);
    const outcome = make("div", "outcome");
    const done = make("div", "", title, " ", make("b", "", meaningOf(saying)));
    const share = Object.assign(linkTo(`/a/${assertion.id}`, text("do.share")), { className: "button" });
    const row = make("li", "", done, share, outcome);
    if (saying.type === "ISSUED_BY") {
      const { code, list, caution } = await (await this.captured).codes; // the check has waited for them
      if (caution && !code && list.length === 0) row.append(make("small", "on-record", text("do.held.uncompared")));
    }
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
   * Reports whether the team's earlier choice allows codes for this file. Otherwise it says why none are published.
   * @param {Assertion} assertion @param {HTMLElement} outcome
   */
  async mayPublishCodes(assertion, outcome) {
    try {
      if (!(await withholdsCodes(this.statementOf(assertion)))) return true;
      const link = linkTo(`/portal/match?issuer=${issuer}`, text("do.withheld.add"));
      outcome.replaceChildren(make("p", "caution", text("do.withheld"), " ", link));
      settle(this.hash);
    } catch (error) {
      outcome.replaceChildren(make("p", "caution", text("do.code.failed", reason(error))));
    }
    return false;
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
    const hasAny = isPublic || recordsOf(codes).length > 0;
    if (hasAny && !data.has("exact") && !(await this.mayPublishCodes(assertion, outcome))) return;
    if (!data.has("exact")) results.push(await publishCodes(sign, this.statementOf(await target()), codes));
    if (isPublic) {
      await detailOf(this.file).catch(() => {}); // publishDetail reports the error
      results.push(await publishDetail(sign, this.statementOf(await target()), this.file));
    }
    const advice = this.advice(assertion.type, data.has("exact") ? "none" : await this.copies(isPublic));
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
