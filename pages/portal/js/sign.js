// The browser signer: files are hashed and signed here, and published one after the other.
import "./keys.js";
import { element as make, reason } from "../../js/dom.js";
import { nameOf, onFiles, progressOf } from "../../js/files.js";
import { define } from "./actions.js";
import { capture, metadataOf, ownAssertions, publishCode } from "./artifact.js";
import { ask, element, linkTo, pageOf, Refusal, text } from "./common.js";
import { signer } from "./keyring.js";
import { patiently, withProgress } from "./many.js";
import { sayingOf, tagsOf } from "./saying.js";

const form = element("[data-do=sign]", HTMLFormElement);
/** The files that wait, in order. @type {Set<Chosen>} */
const chosen = new Set();

class Chosen {
  /** @param {File} file */
  constructor(file) {
    const name = nameOf(file), progress = progressOf(file);
    this.metadata = metadataOf(file);
    this.title = Object.assign(make("input", ""), { value: this.metadata.displayName, maxLength: 200, ariaLabel: `${text("do.title")}: ${name}` });
    this.fault = make("small", "bad");
    const remove = Object.assign(make("button", "", text("do.leave")), { type: "button", ariaLabel: `${text("do.leave")} ${name}` });
    remove.addEventListener("click", () => (this.remove(), element("#files").focus()));
    const facts = make("small", "", text("do.facts", this.metadata.artifactMimeType, file.size.toLocaleString(document.documentElement.lang)));
    this.row = make("li", "", make("div", "", this.title, facts, progress, this.fault), remove);
    this.captured = capture(file, progress);
    this.captured.then(({ artifactHash }) => facts.after(make("small", "", make("code", "", artifactHash))), (error) => this.fail(error));
  }

  /** @param {unknown} error */
  fail(error) {
    this.fault.replaceChildren(error instanceof Error && error.cause ? linkTo(pageOf(String(error.cause)), error.message) : reason(error));
  }

  remove() {
    chosen.delete(this);
    this.row.remove();
    form.hidden = chosen.size === 0;
  }

  /** @param {Awaited<ReturnType<typeof signer>>} sign @param {object} saying @param {FormData} data */
  async publish(sign, saying, data) {
    const { artifactHash, code, lacks } = await this.captured, title = this.title.value.trim(), names = data.has("names");
    const type = String(data.get("type")), excluded = type.endsWith("ISSUED_BY") ? ["ISSUED_BY", "NOT_ISSUED_BY"] : [type];
    const said = (await ownAssertions(artifactHash)).find((a) => !a.revoked && excluded.includes(a.type));
    if (said) throw new Error(text(said.type === type ? "do.twice" : "do.opposite"), { cause: said.id });
    const unsigned = {
      ...this.metadata, originalFilename: names ? this.metadata.originalFilename : "",
      displayName: names || title !== this.metadata.displayName.trim() ? title : "", tags: tagsOf(data.get("tags")), note: data.get("note"),
    };
    const { assertion } = await patiently(async () => ask("POST", "/assertions", { ...await sign({ ...saying, artifactHash }), ...unsigned }));
    const copies = !data.has("codes") ? "" : !code ? lacks : await publishCode(sign, assertion.id, artifactHash, code).then(
      () => text("do.code.done"),
      (error) => text("do.code.failed", reason(error)));
    const share = Object.assign(linkTo(`/a/${artifactHash}`, text("do.share")), { className: "button" });
    const done = make("div", "", linkTo(pageOf(assertion.id), title || artifactHash), " ", make("b", "", assertion.type), make("small", "", copies));
    element("#signed").append(make("li", "", done, share));
    this.remove();
  }
}

onFiles((files) => {
  for (const one of files.map((file) => new Chosen(file))) {
    chosen.add(one);
    element("#chosen").append(one.row);
    form.hidden = false;
  }
  element("#progress + .message").textContent = "";
});

define({
  async sign(_, data) {
    const saying = sayingOf(form), all = [...chosen], sign = await signer();
    let published = 0;
    const summary = () => text("do.published", published, all.length);
    await withProgress(all, summary, async (one) => {
      if (!chosen.has(one)) return;
      await one.publish(sign, saying, data).then(() => published++, (error) => {
        if (error instanceof Refusal && error.status !== 400) throw error; // the next would fare the same
        one.fail(error);
      });
    });
    if (all.some((one) => chosen.has(one))) throw new Error(`${summary()} ${text("do.rest")}`);
    for (const field of form.querySelectorAll("textarea")) field.value = ""; // they were about these files
    return summary();
  },
});
