// Finds Content Credentials (C2PA) and IPTC labels in a file, and verifies neither.
// The Go package internal/media/labels describes how.

/**
 * @typedef {object} Labels
 * @property {"" | "present" | "ai"} credentials "ai" if they mention generative AI
 * @property {string} source what the IPTC label says: "ai", "partly-ai", "software", "camera" or ""
 */

const WINDOW = 8 << 20; // bytes at each end of a file
const MEDIA = /^(?:\xff\xd8\xff|.PNG|GIF8|RIFF|II\*\0|MM\0\*|ID3|.{4}ftyp|.{4}JXL )/s;
const MANIFEST_STORE = "jumdc2pa\x00\x11\x00\x10";
const REMOTE_MANIFEST = /dcterms:provenance(?:\s*=\s*["']|>\s*)https?:/;
const SOURCE =
  /:DigitalSourceType(?:(?:\s+rdf:resource)?\s*=\s*["']|>\s*)(?:https?:\/\/cv\.iptc\.org\/newscodes\/digitalsourcetype\/)?(?<term>\w+)/;
const MENTIONS_AI = /\/digitalsourcetype\/(?:trained|compositeWithTrained)AlgorithmicMedia/;
const SOURCES = new Map([
  ["trainedAlgorithmicMedia", "ai"],
  ["compositeWithTrainedAlgorithmicMedia", "partly-ai"],
  ["compositeSynthetic", "partly-ai"],
  ["algorithmicMedia", "software"],
  ["digitalCapture", "camera"],
  ["computationalCapture", "camera"],
]);

/** Returns one character for each byte. @param {Blob} part */
const textOf = async (part) => new TextDecoder("latin1").decode(await part.arrayBuffer());

/** @param {Blob} file @returns {Promise<Labels>} */
export async function labelsOf(file) {
  if (!MEDIA.test(await textOf(file.slice(0, 8)))) return { credentials: "", source: "" };
  const ends = file.size <= 2 * WINDOW ? file : new Blob([file.slice(0, WINDOW), file.slice(-WINDOW)]);
  const text = await textOf(ends);
  const source = SOURCES.get(SOURCE.exec(text)?.groups?.term ?? "") ?? "";
  if (!text.includes(MANIFEST_STORE) && !REMOTE_MANIFEST.test(text)) return { credentials: "", source };
  return { credentials: MENTIONS_AI.test(text) ? "ai" : "present", source };
}
