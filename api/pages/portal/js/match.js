// "Match a file" finds the issuer's statements about files, offers what each lacks, and replaces wrong codes.
import { element as make, reason } from "../../js/dom.js";
import { nameOf, onFiles, progressOf } from "../../js/files.js";
import { offerAdditions } from "./additions.js";
import { capture, ownAssertions } from "./artifact.js";
import { lacking, recordsOf } from "./codes.js";
import { element, linkTo, pageOf, run, text } from "./common.js";
import { detailOf, reportTwins, viewOf } from "./detail.js";
import { signer } from "./keyring.js";
import { settle } from "./pending.js";
import { COPIES, complete, lackAny, mediaTypeOf, PUBLIC, publishedNames, withholdsCodes } from "./records.js";
import { familyOf, isDetailed, open } from "./signing.js";
import { teamDetailsOf } from "./teamdetails.js";
import { wrongFamilies } from "./wrong.js";

/** @typedef {import("./records.js").Statement} Statement */
/** @typedef {import("./additions.js").Own} Own */

/** A chosen file, with the issuer's statements about it that are in force. */
class Matched {
  /** @type {Statement[]} */
  statements = [];
  /** The statements whose detail codes are wrong. @type {Statement[]} */
  #miscoded = [];
  /** Whether the team has chosen to publish no codes for the file. They are then not among the missing details. */
  isWithheld = false;
  /** Says whether readers can find copies. */
  note = make("small", "");
  /** Brings the list of what the file would add up to date. */
  updateList = () => {};

  /**
   * @param {File} file @param {string} hash @param {import("../../js/codes.js").Codes} codes
   * @param {HTMLElement} place shows what was found
   */
  constructor(file, hash, codes, place) {
    this.file = file;
    this.hash = hash;
    this.codes = codes;
    this.place = place;
  }

  /**
   * Asks the node which records each statement has. Those that do not fit the file count as unpublished.
   * @param {Own[]} active @param {string} mediaType
   */
  async read(active, mediaType) {
    const { file, hash, codes } = this;
    for (const { id, type, signed } of active) {
      if (codes.sound && !signed.artifactMimeType) continue; // readers would take it for a video
      // If the node does not list the records, the search below shows whether the content codes are there.
      const published = (await publishedNames({ id, type, hash })) ?? ["code", "further"];
      this.statements.push({ id, type, hash, mediaType, published });
    }
    if (this.statements.every(({ published }) => published.length === 0)) {
      this.isWithheld = this.lacksContentCodes() && (await withholdsCodes(this.statements[0]));
      return;
    }
    const wrong = await wrongFamilies(file, hash, codes);
    for (const statement of this.statements) {
      if (wrong.includes("detail") && statement.published.includes("detail")) this.#miscoded.push(statement);
      statement.published = statement.published.filter((name) => !wrong.includes(familyOf(name)));
    }
  }

  lacksContentCodes() {
    return lackAny(this.statements, COPIES, recordsOf(this.codes));
  }

  /** Describes what mend would publish. */
  missingCodes() {
    const lines = this.lacksContentCodes() && !this.isWithheld ? [text("do.match.codes")] : [];
    if (lackAny(this.#miscoded, PUBLIC, [{ name: "detail", value: "" }])) lines.push(text("do.match.detail"));
    return lines;
  }

  /** Publishes the missing content codes. It replaces a wrong detail code too, but never adds one. */
  async mend() {
    const sign = await signer();
    await complete(sign, this.statements, COPIES, recordsOf(this.codes));
    if (this.#miscoded.length > 0) await complete(sign, this.#miscoded, PUBLIC, (await detailOf(this.file)).records);
    settle(this.hash);
    this.note.textContent = lacking(this.codes);
  }

  /**
   * Offers the detail codes if a statement lacks any. A recording's codes can take minutes, so they are only made
   * beforehand if some are published. They then show whether a series was interrupted.
   */
  async offerDetail() {
    const statements = this.statements.filter((statement) => !this.#miscoded.includes(statement));
    const lacksFamily = statements.some((statement) => open({ ...statement, consent: PUBLIC }).length > 0);
    const isPicture = Boolean(this.codes.code);
    const hasSome = statements.some(({ published }) => published.some(isDetailed));
    const needsCodes = isPicture ? lacksFamily : hasSome;
    if (!needsCodes) {
      if (lacksFamily) this.#addOffer("do.public.recording");
      return;
    }
    const view = viewOf(this.file);
    this.place.append(view);
    const { records, problems } = await detailOf(this.file).finally(() => view.remove());
    if (lackAny(statements, PUBLIC, records)) {
      this.#addOffer(isPicture ? "do.public" : "do.public.recording");
    } else if (lacksFamily && problems) {
      this.place.append(make("p", "caution", problems));
    }
  }

  /** Appends the folded question whether to publish the content codes that the team has withheld. */
  offerWithheld() {
    const button = make("button", "", text("do.withheld.publish"));
    const summary = make("summary", "", text("do.withheld.question"));
    const offer = make("details", "", summary, make("p", "hint", text("do.withheld.effect")), button);
    const publish = async () => {
      await this.mend();
      this.place.querySelector("a")?.focus();
      offer.remove();
      return text("do.withheld.done");
    };
    button.addEventListener("click", () => run(button, publish));
    this.place.append(offer);
  }

  /** Appends the folded question whether the file is public. @param {string} key of the question */
  #addOffer(key) {
    const { file, codes, place, statements } = this;
    const button = make("button", "", text(`${key}.add`));
    const summary = make("summary", "", text(key));
    const offer = make("details", "", summary, make("p", "hint", text(`${key}.effect`)), button);
    const alsoContentCodes = make("p", "hint", text("do.match.also"));
    summary.addEventListener("click", () => {
      alsoContentCodes.hidden = !this.lacksContentCodes();
      button.before(alsoContentCodes, viewOf(file));
    });
    const publish = async () => {
      const { records, done } = await detailOf(file);
      await this.mend(); // without content codes, nobody finds the detail codes
      this.updateList();
      await complete(await signer(), statements, PUBLIC, records);
      place.querySelector("a")?.focus();
      offer.remove();
      for (const statement of statements) reportTwins(place, file, statement, codes.list);
      return codes.code ? text("do.detail.added") : done;
    };
    button.addEventListener("click", () => run(button, publish));
    place.append(offer);
  }
}

/** Returns a statement's meaning, as "Statements" lists it. Only the node knows all labels. @param {Own} statement */
async function meaningOf({ id, type, signed }) {
  const details = signed.scope || signed.context ? await teamDetailsOf(id).catch(() => undefined) : undefined;
  return details?.meaning || text(`portal.type.${type}`);
}

/** @param {File} file @param {HTMLElement} found @param {HTMLProgressElement} progress */
async function match(file, found, progress) {
  const { artifactHash, codes, code, isVideo, soundType } = await capture(file, progress);
  const own = await ownAssertions(artifactHash);
  const matched = new Matched(file, artifactHash, await codes, found); // the progress bar stays until then
  const active = own.filter(({ revoked }) => !revoked);
  if (active.length === 0) settle(artifactHash); // the statement of the reminder never arrived, or has ended
  if (own.length === 0) return found.append(make("small", "", text("do.match.none")));
  for (const statement of own) {
    const { id, revoked, revocation } = statement;
    const state = revoked ? ` (${text(`portal.state.${revocation}`)})` : "";
    found.append(make("div", "", linkTo(pageOf(id), await meaningOf(statement)), state));
  }
  await matched.read(active, mediaTypeOf({ soundType, isVideo, isPicture: Boolean(code) }));
  const absence = text(matched.isWithheld ? "do.withheld" : "do.code.missing");
  matched.note.textContent = matched.lacksContentCodes() ? absence : lacking(matched.codes);
  found.append(matched.note);
  const missingCodes = { lines: () => matched.missingCodes(), publish: () => matched.mend() };
  matched.updateList = await offerAdditions(found, file, active, missingCodes);
  if (matched.isWithheld) matched.offerWithheld();
  await matched.offerDetail();
}

let finished = 0;

/** Adds a file's row to the list, and fills it. @param {File} file */
async function addRow(file) {
  const progress = progressOf(file);
  const found = make("div", "", make("bdi", "", nameOf(file)), progress);
  element("#matches").append(make("li", "", found));
  await match(file, found, progress).catch((error) => found.append(make("small", "bad", reason(error))));
  finished++;
  element("section .message").textContent = text("do.match.done", finished);
}

onFiles((files) => files.forEach(addRow));
