// What a reader can still learn about a file of which nothing is on record.
import { kindOf } from "./codes.js";
import { element, say } from "./dom.js";
import { labelsOf } from "./labels.js";

/** Returns a text whose {0} is a link to a site. @param {string} key @param {string} site */
function withLink(key, site) {
  const link = Object.assign(element("a", "", site), { href: `https://${site}`, rel: "noreferrer" });
  return say(key).map((part) => (typeof part === "string" ? part : link));
}

/** Says what a file's own labels claim. @param {import("./labels.js").Labels} labels */
function labelHint({ credentials, source }) {
  const label = source ? [...say(`js.label.${source}`), " "] : [];
  if (!credentials) return source ? [...label, ...withLink("js.label.verify", "getpmd.iptc.org")] : [];
  const carries = say(credentials === "ai" && !source ? "js.label.credentials.ai" : "js.label.credentials");
  return [...label, ...carries, " ", ...withLink("js.label.credentials.verify", "contentcredentials.org/verify")];
}

/**
 * Returns the hints for a miss.
 * @param {File} file
 * @param {{exact: boolean, searched: boolean}} lookUp whether the reader chose to send only the hash, and
 * whether codes were sent
 */
export async function hintsFor(file, { exact, searched }) {
  const hints = [
    await labelsOf(file).then(labelHint, () => []), // the file has been moved since it was hashed
    exact ? say("js.miss.exact") : [],
    searched && (await kindOf(file)).isVideo ? say("js.miss.video") : [], // without codes, a caution has given advice
  ];
  return hints.filter((hint) => hint.length > 0).map((hint) => element("p", "hint-on-miss", ...hint));
}
