// The answer about a saved proof. A proof only shows the past, so what the node knows today leads, and the proof's
// own steps come last, under "How we know".
import { addLine, caution, cautionsOf, label, newReading } from "./card.js";
import { aboutClaim, isLogged } from "./claim.js";
import { element, fetchText, find, say } from "./dom.js";
import { sendsOnlyHash } from "./exact.js";
import { failed, onRecord } from "./record.js";
import { showSteps } from "./steps.js";
import { loadVerifier } from "./verifier.js";

/** @typedef {import("./steps.js").Verified["assertions"][0]} Statement */

/**
 * Checks a saved proof. Nothing is asked about the file or the claim of a proof that does not verify.
 * @param {string} page @param {string} name of the proof's own file
 * @param {boolean} [mayNameDomain] whether the node may learn the domain of a claim that it does not have
 * @returns {Promise<HTMLElement>}
 */
export async function aboutProof(page, name, mayNameDomain = !sendsOnlyHash()) {
  const signed = claimIn(page);
  const withholds = signed && !mayNameDomain;
  const fault = withholds ? await faultIn(page) : null;
  if (withholds && !fault && !(await isLogged(signed))) {
    return aboutClaim(signed, { inside: name, mayNameDomain, verify: () => aboutProof(page, name, true) });
  }
  const steps = element("div", "check");
  const verified = await showSteps(
    steps,
    () => (fault ? Promise.reject(fault) : verifyHere(page)),
    "js.limits.dropped",
  );
  if (!verified) {
    const { outcome } = steps.dataset;
    const look = outcome === "refused" ? "refused" : "doubtful";
    return withSteps(newReading(look, say(`js.check.${outcome}`), say(`js.proof.${outcome}`)), steps);
  }
  if (verified.claim) {
    return withSteps(await aboutClaim(signed, { inside: name, mayNameDomain, proved: verified.claim }), steps);
  }

  const readings = await aboutStatements(verified);
  withSteps(readings[readings.length - 1], steps);
  return element("div", "", ...readings);
}

/**
 * Asks the proof's own question today. Anybody can put genuine statements together, so a file that this question does
 * not name gets an answer of its own. So does every file if the node cannot answer the question.
 * @param {import("./steps.js").Verified} verified
 */
async function aboutStatements({ question, assertions }) {
  const isNamed = (/** @type {Statement} */ { id, artifactHash }) =>
    question.startsWith(artifactHash) || question.startsWith(id) || question.includes(`like=${id.slice(-64)}`);
  const namedFiles = assertions.filter(isNamed).map((a) => a.artifactHash);
  const answer = namedFiles.length > 0 ? await onRecord(question).catch(() => null) : null;
  const covered = answer ? assertions.filter((a) => namedFiles.includes(a.artifactHash)) : [];
  const readings = answer ? [await withFates(answer, covered)] : [];
  const others = assertions.filter((a) => !covered.includes(a));
  for (const hash of new Set(others.map((a) => a.artifactHash))) {
    const statements = others.filter((a) => a.artifactHash === hash);
    readings.push(await withFates(await onRecord(hash).catch(failed), statements));
  }
  return readings;
}

/** Verifies a saved proof with the keys that domains publish now. @param {string} page */
async function verifyHere(page) {
  const { mir, trust } = await loadVerifier();
  return mir.verifySaved(page, trust);
}

/** Returns why a proof fails even with the keys in it, or null. The node is asked nothing. @param {string} page */
async function faultIn(page) {
  try {
    const { mir } = await loadVerifier();
    await mir.verifySaved(page, mir.savedKeys(page));
    return null;
  } catch (error) {
    return error;
  }
}

/** Returns the claim in a saved proof, or "" if it has none. @param {string} page */
function claimIn(page) {
  try {
    const [, rest] = page.split('<script type="application/json" id="mir-proof">');
    return String(JSON.parse(rest.split("</script>")[0]).claim.record);
  } catch {
    return "";
  }
}

/** Returns the part of an answer that is folded away, and adds it if necessary. @param {HTMLElement} reading */
function howWeKnow(reading) {
  if (!reading.querySelector(".how")) {
    reading.append(element("details", "how", element("summary", "", ...say("share.how"))));
  }
  return /** @type {HTMLDetailsElement} */ (find(".how", reading));
}

/** @param {HTMLElement} reading @param {HTMLElement} steps */
function withSteps(reading, steps) {
  howWeKnow(reading).append(element("p", "eyebrow", ...say("js.proof.steps")), steps);
  return reading;
}

/**
 * Adds what has become of a proof's statements to the node's present answer about their file.
 * @param {HTMLElement} today that answer, or why there is none @param {Statement[]} statements
 */
async function withFates(today, statements) {
  if (!today.querySelector(".statement")) return withoutRecord(today);

  const fates = await Promise.all(statements.map(({ id }) => fateOf(id, today)));
  if (fates.includes("unknown")) caution(today, say("js.proof.unconfirmed"));
  // Somebody else's statement may lead the answer.
  if (fates.includes("ended") && today.dataset.state !== "withdrawn") caution(today, say("js.proof.ended"));
  label(today, say("js.proof.title"));
  addLine(today, element("p", "caveat", ...say("js.proof.copy")));
  return today;
}

/** Words a valid proof of which the node knows nothing. @param {HTMLElement} today its answer, or why there is none */
function withoutRecord(today) {
  const reading = newReading("doubtful", say("js.proof.past"), say("js.proof.copy"));
  find("h2", reading).after(...(today.matches(".caution") ? [today] : cautionsOf(today)));
  caution(reading, say("js.proof.unconfirmed"));
  howWeKnow(reading).open = true; // only the steps say who has signed what
  return reading;
}

/**
 * Tells what has become of a statement. An answer lists only the first statements about a file.
 * @param {string} id @param {HTMLElement} today @returns {Promise<"stands" | "ended" | "unknown">}
 */
async function fateOf(id, today) {
  const listed = today.querySelector(`.statement:is([data-id="${id}"], [data-alike="${id}"])`);
  if (listed) return listed.querySelector(".ended") ? "ended" : "stands";
  try {
    const { assertion } = JSON.parse(await fetchText(`/assertions/${id}`));
    return assertion.revoked ? "ended" : "stands";
  } catch {
    return "unknown";
  }
}
