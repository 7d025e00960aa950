// Turns what a verdict rests on, and what is missing there, into the result. assertions/proof/report.go does the
// same in Go.

/** @typedef {import("./types.js").Verdict} Verdict */
/** @typedef {import("./types.js").Finding} Finding */
/** @typedef {Partial<Finding> & {text: string}} Gap something that a proof fails to show; "unproved" by default */

/** @type {Verdict[]} */
const VERDICTS = ["complete", "unproved", "stale", "incomplete", "invalid"];
const MAX_FINDINGS = 20;

/** @param {Verdict} a @param {Verdict} b */
const worse = (a, b) => VERDICTS[Math.max(VERDICTS.indexOf(a), VERDICTS.indexOf(b))];

/** accuses reports whether a finding shows that the node is dishonest or broken. @param {Finding} f */
export const accuses = (f) => f.verdict === "invalid" || (f.verdict === "incomplete" && !f.admitted);

/** conclude turns the gaps into findings and verdicts. @param {import("./gather.js").Inquiry} q */
export function conclude(q) {
  const logs = logVerdicts(q.logs);
  /** @type {Finding[]} */
  const findings = [];
  for (const gap of q.gaps) {
    /** @type {Finding} */
    const f = { verdict: "unproved", ...gap };
    const log = logs.find(({ origin }) => origin === f.origin);
    if (log) log.verdict = worse(log.verdict, f.verdict);
    if (log && q.optional.has(log.origin) && !accuses(f)) {
      log.setAside = true;
      continue;
    }
    const alike = findings.filter((other) => other.verdict === f.verdict && !other.admitted === !f.admitted);
    if (alike.length < MAX_FINDINGS && !alike.some(({ text }) => text === f.text)) findings.push(f);
  }
  const times = logs.flatMap(({ asOf, setAside, closed }) => (asOf && !setAside && !closed ? Number(asOf) : []));
  if (times.length === 0 && findings.length === 0) {
    findings.push({ verdict: "unproved", text: `The proof covers no log of the ${q.network} network.` });
  }
  findings.sort((a, b) => VERDICTS.indexOf(b.verdict) - VERDICTS.indexOf(a.verdict));
  const asOf = times.length > 0 ? new Date(Math.min(...times)) : null;
  return { verdict: findings.at(0)?.verdict ?? "complete", asOf, logs, findings };
}

/**
 * logVerdicts describes each log once, sorted by origin. A log is closed only if it is closed for everybody.
 * @param {import("./log.js").Log[]} logs @returns {import("./types.js").LogVerdict[]}
 */
function logVerdicts(logs) {
  return [...new Set(logs.map(({ origin }) => origin))].sort().map((origin) => {
    const uses = logs.filter((log) => log.origin === origin);
    const [{ asOf, size, checkedBy }] = uses;
    const source = uses.some((log) => log.selected) ? { selected: true } : { checkedBy };
    return { origin, verdict: "complete", asOf, size, ...source, closed: uses.every((log) => log.closed) };
  });
}
