// Puts together the answer about whatever somebody was sent: a document's rejection first, then what the node knows
// about the file, and then the document's own content.
import { addLine, cautionsOf, isRejected, newReading } from "./card.js";
import { HEAD_BYTES, identify, identifyPasted } from "./document.js";
import { element, plainText, say } from "./dom.js";
import { nameOf, textOf } from "./files.js";
import { load } from "./load.js";
import { aboutFile, failed } from "./record.js";

/** @param {File} file */
const headOf = async (file) => new Uint8Array(await file.slice(0, HEAD_BYTES).arrayBuffer());

const unchecked = () => element("p", "caution", ...say("claim.unchecked"), " ", ...say("js.claim.several"));

/**
 * Checks what a document contains.
 * @param {File} file @param {import("./document.js").Identity} identity @param {string} name of the document
 */
async function aboutContent(file, { kind, claim }, name) {
  if (claim) {
    /** @type {typeof import("./claim.js")} */
    const { aboutClaim } = await load("claim.js");
    return aboutClaim(claim, { inside: kind === "claim" ? undefined : name });
  }
  switch (kind) {
    case "proof": {
      /** @type {typeof import("./proof.js")} */
      const { aboutProof } = await load("proof.js");
      return aboutProof(await textOf(file), name);
    }
    case "duplicate":
      return newReading("refused", say("js.claim.malformed"), say("claim.duplicate"));
    case "several":
    case "mention":
      return unchecked();
    default:
      return newReading("refused", say("claim.damaged"), say("claim.damaged.caveat"));
  }
}

/** Joins the parts of an answer, and warns if the node is out of date. @param {...Element} parts */
async function joined(...parts) {
  const answer = element("div", "", ...parts);
  /** @type {typeof import("./outdated.js") | null} */
  const outdated = await load("outdated.js").catch(() => null); // a rejection needs no node
  await outdated?.addWarning(answer);
  return answer;
}

/** Answers about a private text. It is no file, so not even its hash is sent. @param {File} text */
export const aboutText = async (text) =>
  joined(await aboutContent(text, identifyPasted(await headOf(text), text.size), plainText("js.claim.text")));

/** Looks up any file as a file, and checks the claim or the proof in it. @type {import("./results.js").Answer} */
export async function aboutDocument(file, hash, status) {
  const identity = identify(await headOf(file), file.size);
  if (identity.kind === "file") return aboutFile(file, hash, status);
  if (identity.kind === "several" || identity.kind === "mention") {
    const reading = await aboutFile(file, hash, status);
    addLine(reading, unchecked());
    return reading;
  }

  const [content, record] = await Promise.all([
    aboutContent(file, identity, nameOf(file)).catch(failed),
    aboutFile(file, hash, status).catch(failed),
  ]);
  const title = element("p", "eyebrow", ...say("js.claim.file"));
  if (record.dataset.state === "none") {
    const cautions = cautionsOf(record);
    return cautions.length > 0 ? joined(content, title, ...cautions) : joined(content);
  }
  // "Changed on the way" is only a guess, so it is the one rejection that follows the statements about a file.
  const yields = identity.kind === "damaged" ? record.querySelector(".statement") !== null : !isRejected(content);
  const recordLeads = record.matches(".reading") && yields;
  if (recordLeads) return joined(record, element("p", "eyebrow", ...say("js.claim.content")), content);
  return joined(content, title, record);
}
