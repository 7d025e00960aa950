// "Match a file" finds the issuer's statements about files, fills in what each lacks, and replaces wrong codes.
import { element as make, reason } from "../../js/dom.js";
import { nameOf, onFiles, progressOf } from "../../js/files.js";
import { capture, metadataOf, ownAssertions } from "./artifact.js";
import { lacking, recordsOf } from "./codes.js";
import { ask, element, linkTo, pageOf, run, text } from "./common.js";
import { detailOf, reportTwins, viewOf } from "./detail.js";
import { signer } from "./keyring.js";
import { patiently } from "./many.js";
import { settle } from "./pending.js";
import { COPIES, complete, lackAny, mediaTypeOf, PUBLIC, publishedNames } from "./records.js";
import { familyOf, isDetailed, open } from "./signing.js";
import { wrongFamilies } from "./wrong.js";

/** @typedef {import("./records.js").Statement} Statement */
/** @typedef {{id: string, type: string, signed: Record<string, unknown>, metadata?: Record<string, unknown>}} Own */

/** A chosen file, with the issuer's statements about it that are in force. */
class Matched {
  /** @type {Statement[]} */
  statements = [];
  /** The statements whose detail codes are wrong. @type {Statement[]} */
  #miscoded = [];
  /** Says whether readers can find copies. */
  note = make("small", "");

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
    if (this.statements.every(({ published }) => published.length === 0)) return;
    const wrong = await wrongFamilies(file, hash, codes);
    for (const statement of this.statements) {
      if (wrong.includes("detail") && statement.published.includes("detail")) this.#miscoded.push(statement);
      statement.published = statement.published.filter((name) => !wrong.includes(familyOf(name)));
    }
  }

  lacksContentCodes() {
    return lackAny(this.statements, COPIES, recordsOf(this.codes));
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

  /** Appends the folded question whether the file is public. @param {string} key of the question */
  #addOffer(key) {
    const { file, codes, place, statements } = this;
    const button = make("button", "", text(`${key}.add`));
    const summary = make("summary", "", text(key));
    const offer = make("details", "", summary, make("p", "hint", text(`${key}.effect`)), button);
    summary.addEventListener("click", () => button.before(viewOf(file)));
    const publish = async () => {
      const { records, done } = await detailOf(file);
      await this.mend(); // without content codes, nobody finds the detail codes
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

/** Returns the request that fills in a statement's unsigned details, if any. @param {Own} own @param {File} file */
function metadataMends({ id, metadata, signed }, file) {
  const absent = Object.entries(metadataOf(file)).filter(([name]) => !metadata?.[name] && !signed[name]);
  return absent.length > 0 ? [() => ask("PATCH", `/assertions/${id}`, Object.fromEntries(absent))] : [];
}

/** @param {HTMLElement} found @param {(() => Promise<unknown>)[]} mends */
function offerMends(found, mends) {
  const button = make("button", "", text("do.match.fill"));
  const fill = async () => {
    for (const mend of mends) await patiently(mend);
    found.querySelector("a")?.focus();
    button.remove();
    return text("do.saved");
  };
  button.addEventListener("click", () => run(button, fill));
  found.after(button);
}

/** @param {File} file @param {HTMLElement} found @param {HTMLProgressElement} progress */
async function match(file, found, progress) {
  const { artifactHash, codes, code, isVideo, soundType } = await capture(file, progress);
  const own = await ownAssertions(artifactHash);
  const matched = new Matched(file, artifactHash, await codes, found); // the progress bar stays until then
  if (own.length === 0) return found.append(make("small", "", text("do.match.none")));
  for (const { id, type, revoked, revocation } of own) {
    const state = revoked ? ` (${text(`portal.state.${revocation}`)})` : "";
    found.append(make("div", "", linkTo(pageOf(id), text(`portal.type.${type}`)), state));
  }
  const active = own.filter(({ revoked }) => !revoked);
  await matched.read(active, mediaTypeOf({ soundType, isVideo, isPicture: Boolean(code) }));
  /** @type {(() => Promise<unknown>)[]} */
  const mends = active.flatMap((statement) => metadataMends(statement, file));
  if (matched.lacksContentCodes()) mends.push(() => matched.mend());
  matched.note.textContent = matched.lacksContentCodes() ? text("do.code.missing") : lacking(matched.codes);
  found.append(matched.note);
  await matched.offerDetail();
  if (mends.length > 0) offerMends(found, mends);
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
