// Match file: finds the issuer's assertions about files, fills in what they lack, and replaces wrong codes.
import { element as make, reason } from "../../js/dom.js";
import { nameOf, onFiles, progressOf } from "../../js/files.js";
import { capture, metadataOf, ownAssertions } from "./artifact.js";
import { lacking, missingParts, partsOf, publishPart } from "./codes.js";
import { ask, element, linkTo, pageOf, run, text } from "./common.js";
import { hasWrongDetail, offerDetail, replaceWrongDetail } from "./detail.js";
import { signer } from "./keyring.js";
import { patiently } from "./many.js";
import { settle } from "./pending.js";

/** @param {File} file @param {HTMLElement} found @param {HTMLProgressElement} progress */
async function match(file, found, progress) {
  const { artifactHash, codes } = await capture(file, progress), own = await ownAssertions(artifactHash);
  const made = await codes; // the progress bar stays until then
  if (own.length === 0) return found.append(make("small", "", text("do.match.none")));
  /** @type {(() => Promise<unknown>)[]} */
  const mends = [];
  for (const a of own) {
    found.append(make("div", "", linkTo(pageOf(a.id), text(`portal.type.${a.type}`)), a.revoked ? ` (${text(`portal.state.${a.revocation}`)})` : ""));
    const missing = Object.entries(metadataOf(file)).filter(([name]) => !a.metadata?.[name] && !a.signed[name]);
    if (!a.revoked && missing.length > 0) mends.push(() => ask("PATCH", `/assertions/${a.id}`, Object.fromEntries(missing)));
  }
  const active = own.find((a) => !a.revoked);
  const picture = active && made.code && { file, hash: artifactHash, code: made.code, assertion: active };
  const wrong = picture && (await hasWrongDetail(picture));
  const missing = active ? await missingParts(artifactHash, made) : [];
  const uncoded = wrong ? partsOf(made) : missing;
  found.append(make("small", "", uncoded.length > 0 ? text("do.code.missing") : lacking(made)));
  const publishCodes = async () => {
    for (const part of uncoded) await publishPart(await signer(), active.id, artifactHash, part);
    settle(artifactHash);
  };
  if (uncoded.length > 0) mends.push(publishCodes);
  // A detail code can only be checked once the right content code leads to it.
  if (uncoded.length > 0 && picture) mends.push(() => replaceWrongDetail(picture));
  if (picture) await offerDetail(found, picture, publishCodes);
  if (made.video || made.sound) {
    const { offerRecording } = await import("./recordings.js");
    await offerRecording(found, { file, hash: artifactHash, codes: made }, own.filter((a) => !a.revoked), publishCodes);
  }
  if (mends.length === 0) return;
  const button = make("button", "", text("do.match.fill"));
  button.addEventListener("click", () => run(button, async () => {
    for (const mend of mends) await patiently(mend);
    found.querySelector("a")?.focus();
    button.remove();
    return text("do.saved");
  }));
  found.after(button);
}

onFiles((files) => files.forEach(async (file) => {
  const progress = progressOf(file), found = make("div", "", make("bdi", "", nameOf(file)), progress);
  element("#matches").append(make("li", "", found));
  await match(file, found, progress).catch((error) => found.append(make("small", "bad", reason(error))));
  element("section .message").textContent = text("do.match.done", document.querySelectorAll("#matches li:not(:has(progress))").length);
}));
