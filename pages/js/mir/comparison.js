// Decides which logs a verdict rests on, verifies them, and collects the findings. Package
// assertions/proof does the same in Go, and explains the rules.
import { hex } from "./bytes.js";
import { holdsToken, readEvidence } from "./dossier.js";
import { leftHome, vouchedByPresentHomes } from "./formerhome.js";
import { keyOf, readHead, rootOf, signsNote, timeOf } from "./indexed.js";
import { Parties } from "./parties.js";
import { readOrigin } from "./receipt.js";
import { sha256 } from "./sha256.js";

/** @typedef {import("./indexed.js").Item} Item */
/** @typedef {"complete" | "unproved" | "stale" | "incomplete" | "invalid"} Verdict from the best to the worst */
/**
 * @typedef {object} LookupOptions Nothing in them may come from the node that gave the answer.
 * @property {import("./keys.js").Keys} keys
 * @property {string} [network] whose logs count; "production" if absent
 * @property {string} [domain] the filter of the look-up; it needs tokens
 * @property {string[]} [tokens] the TXT records at _mir-verify in that domain, and in the same without "www."
 * @property {import("./dossier.js").Tokens} [tokensOf] looks up those records for the domains of issuers. Without it,
 *   a domain other than the filter's is confirmed only if it publishes one of the issuer's keys.
 * @property {string} [issuer] the filter of the look-up, instead of domain
 * @property {string[]} [nodes] the domains of nodes whose logs must be proved
 * @property {number} [maxAge] how old a head may be, in seconds; 600 if absent
 * @property {Date} [now]
 */
/**
 * @typedef {object} Finding one reason why an answer is not proved to be complete
 * @property {Verdict} verdict
 * @property {string} text a sentence without free text from the node or an issuer
 * @property {string} [origin] the log that it concerns
 * @property {boolean} [admitted] the node says itself that it does not show the record
 */
/**
 * @typedef {object} LogVerdict
 * @property {string} origin
 * @property {Verdict} verdict
 * @property {Date} [asOf]
 * @property {number} [size]
 * @property {string[]} [checkedBy] the other nodes that have recomputed the root of the index
 * @property {boolean} [selected] the log's own node has stated which assertions belong to the selected issuers
 * @property {boolean} [closed] the selected issuers have left this home, so the age of its proof does not matter
 * @property {boolean} [setAside] it is not proved, and does not count for the node's coverage either
 */
/**
 * @typedef {LogVerdict & {domain: string, optional: boolean, excused: Finding[], left: any, selections?: unknown[],
 *   keys?: Map<string, import("./indexed.js").IndexKey>, times?: Map<string, number>, inherited?: boolean}} Log
 */

/** @type {Verdict[]} */
const VERDICTS = ["complete", "unproved", "stale", "incomplete", "invalid"];
const [MAX_LOGS, MAX_CHECKS, MAX_FINDINGS] = [256, 4, 20];
const DEFAULT_MAX_AGE = 600; // seconds
const MAX_CLOCK_SKEW = 300; // seconds
const LOG_NAMES = new Map([
  ["production", "mir"],
  ["staging", "mir-staging"],
  ["development", "mir-dev"],
]);
const EXCUSES = new Map([
  ["no-head", "the log has signed no index, so its node may run an older version"],
  ["catching-up", "it is still catching up with the log"],
  ["fault", "the log has signed a wrong index or two histories"],
  ["not-held", "it does not hold the log"],
  ["too-large", "the answer has no room for it"],
]);

/** @param {Verdict} a @param {Verdict} b */
const worse = (a, b) => VERDICTS[Math.max(VERDICTS.indexOf(a), VERDICTS.indexOf(b))];

/** accuses reports whether a finding shows that the node is dishonest or broken. @param {Omit<Finding, "text">} f */
export const accuses = (f) => f.verdict === "invalid" || (f.verdict === "incomplete" && !f.admitted);

/** listOf returns the objects in what a node sent as a list. @param {unknown} value @returns {any[]} */
export const listOf = (value) => (Array.isArray(value) ? value.filter((one) => one && typeof one === "object") : []);

/** Comparison is the state of one check. */
export class Comparison {
  /** @type {Verdict} */
  verdict = "complete";
  /** @type {Finding[]} */
  findings = [];
  /** @type {Log[]} */
  logs = [];
  /** @type {string[]} the IDs that the filter stands for */
  selected = [];
  /** @type {Map<string, {body?: string, withheld?: unknown}>} by hash */
  records = new Map();
  parties = new Parties();
  /** @type {import("./dossier.js").Evidence[]} */
  evidence = [];
  /** @type {Map<string, import("./dossier.js").Dossier>} by ID */
  dossiers = new Map();
  /** How many of the dossiers have a domain to ask. */
  identified = 0;
  /** @type {Record<string, string>} by the ID of an assertion; see verifyLookup */
  formerDomains = {};
  #checked = new Set();

  /** @param {LookupOptions} options */
  constructor(options) {
    this.options = options;
    this.network = options.network ?? "production";
    this.filtered = Boolean(options.domain || options.issuer);
    const asked = options.domain?.toLowerCase();
    /** The domains that the filter stands for. */
    this.meant = asked ? [asked, asked.replace(/^www\./, "")] : [];
  }

  /** find adds a finding, and lowers the verdicts that it concerns. @param {Omit<Finding, "text">} f @param {string} text */
  find(f, text) {
    const log = this.logs.find(({ origin }) => origin === f.origin);
    if (log) log.verdict = worse(log.verdict, f.verdict);
    if (log?.optional && !accuses(f)) {
      log.setAside = true;
      log.excused.push({ ...f, text });
      return;
    }
    this.verdict = worse(this.verdict, f.verdict);
    const alike = this.findings.filter((other) => other.verdict === f.verdict && !other.admitted === !f.admitted);
    if (alike.length < MAX_FINDINGS && !alike.some((other) => other.text === text)) this.findings.push({ ...f, text });
  }

  /** require makes the verdict rest on a log that has a record about the file. @param {Log} log */
  require(log) {
    log.optional = false;
    log.setAside = undefined;
    for (const finding of log.excused.splice(0)) this.find(finding, finding.text);
  }

  /** read verifies the logs that the verdict rests on. @param {any} index the member of the answer */
  async read(index) {
    for (const { record, body, withheld } of listOf(index.records)) {
      if (body && (typeof body !== "string" || hex(sha256(body)) !== record)) {
        this.find({ verdict: "invalid" }, "A record in the proof does not match its hash.");
      } else {
        this.records.set(record, { body, withheld });
      }
    }
    const listed = new Map(listOf(index.logs).map((log) => [String(log.origin), log]));
    await this.parties.read(this.records, listed, this.network);
    this.evidence = readEvidence([...this.records.values()].map(({ body }) => body));
    const homes = this.#selectIssuers();
    const epochs = new Map([...(this.options.nodes ?? []), ...homes].map((domain) => [domain.toLowerCase(), 1]));
    const everyLog = !this.filtered && !this.options.nodes?.length;
    // The signer's name reveals a later log, even if the node leaves that log out.
    for (const name of [...listed].flatMap(([origin, log]) => [origin, readHead(log.head)?.signer ?? ""])) {
      const log = readOrigin(name);
      if (log?.network === this.network && (everyLog || epochs.has(log.domain))) {
        epochs.set(log.domain, Math.max(epochs.get(log.domain) ?? 1, log.epoch));
      }
    }
    for (const domain of [...epochs.keys()].sort()) {
      const left = this.filtered ? leftHome(this, domain) : null;
      const last = Number(left ? readOrigin(left.log)?.epoch : epochs.get(domain));
      for (let epoch = 1; epoch <= last; epoch++) {
        if (this.logs.length === MAX_LOGS) {
          this.find({ verdict: "unproved" }, `Only the first ${MAX_LOGS} logs were checked.`);
          return;
        }
        const origin = `${domain}/${LOG_NAMES.get(this.network)}${epoch > 1 ? `/${epoch}` : ""}`;
        /** @type {Log} */
        const log = {
          origin,
          domain,
          verdict: "complete",
          left,
          excused: [],
          optional: everyLog && listed.get(origin)?.optional === true,
        };
        this.logs.push(log);
        await this.#verifyLog(log, listed.get(origin) ?? {});
        if (log.setAside) await this.#retryAsFormerHome(log, listed.get(origin) ?? {});
      }
    }
    for (const id of this.selected) this.checkIssuer(id);
  }

  /** selectIssuers finds the issuers that the filter stands for, and returns their homes. */
  #selectIssuers() {
    const { claimed, issuers } = this.parties;
    const [issuer, domain] = [this.options.issuer?.toLowerCase(), this.options.domain?.toLowerCase()];
    /** @type {string[]} */
    const homes = [];
    /** @param {any} record @param {string} otherwise */
    const add = (record, otherwise) => {
      if (!record) return this.find({ verdict: "unproved" }, otherwise);
      const party = this.parties.partyOf(record.id);
      this.selected = [...new Set([...this.selected, ...party])].sort();
      homes.push(record.home, ...party.flatMap((id) => issuers.get(id)?.home ?? []));
    };
    if (issuer) {
      const record = claimed.find(({ id }) => id === issuer);
      add(record, `The node shows no record of ${issuer}, so its home is unknown.`);
    } else if (domain) {
      const tokens = (this.options.tokens ?? []).flatMap((text) => /mir-verify=[0-9a-f]{32}/.exec(text) ?? []);
      for (const token of tokens) {
        add(
          claimed.find((record) => this.meant.some((meant) => holdsToken(record, meant, [token]))),
          `${domain} publishes ${token}, but the node shows no issuer with that token. Either the node ` +
            "leaves the issuer out, or the domain should remove a token that it no longer uses.",
        );
      }
      if (tokens.length === 0)
        add(null, `${domain} names no issuer in its DNS, so there is no log to prove anything from.`);
    }
    return homes;
  }

  /**
   * retryAsFormerHome verifies a log that was set aside again, if all its issuers in the proof have left.
   * @param {Log} log @param {any} given
   */
  async #retryAsFormerHome(log, given) {
    const left = leftHome(this, log.domain);
    if (!left) return;
    Object.assign(log, { verdict: "complete", setAside: undefined, excused: [], left });
    await this.#verifyLog(log, given);
    if (log.closed) this.require(log);
  }

  /** homeLog returns the name of the first log of an issuer's home, if the verdict rests on one. @param {string} id */
  homeLog(id) {
    return this.logs.find(({ domain }) => domain === this.parties.issuers.get(id)?.home)?.origin;
  }

  /**
   * checkedBy returns the other nodes whose checks of a head are valid.
   * @param {string} domain of the log @param {string} text @param {unknown} checks
   */
  async #checkedBy(domain, text, checks) {
    /** @type {string[]} */
    const mirrors = [];
    for (const line of (Array.isArray(checks) ? checks : []).slice(0, MAX_CHECKS).map(String)) {
      const mirror = readOrigin(line.split(" ")[1] ?? "")?.domain;
      if (!mirror || mirror === domain || mirrors.includes(mirror)) continue;
      if (await signsNote((await this.keysOf(mirror)) ?? "", text, line)) mirrors.push(mirror);
    }
    return mirrors;
  }

  /** keysOf returns a domain's mir.json, or null if it cannot be had. @param {string} domain */
  async keysOf(domain) {
    try {
      return await this.options.keys(domain);
    } catch {
      return null;
    }
  }

  /** verifyLog verifies a log's head and paths. @param {Log} log @param {any} given */
  async #verifyLog(log, given) {
    const { origin, domain } = log;
    /** @param {Verdict} verdict @param {string} text */
    const find = (verdict, text) => this.find({ verdict, origin }, text);
    if (!given.head) {
      const excuse = EXCUSES.get(given.unproved);
      if (excuse) return find("unproved", `The node has no proof for ${origin}. It says that ${excuse}.`);
      return find("unproved", `The node gave no proof for ${origin}.`);
    }
    const head = readHead(given.head);
    if (head?.origin !== origin)
      return find("invalid", `The head of ${origin} is malformed, or belongs to another log.`);
    const checkedBy = await this.#checkedBy(domain, head.checkText, given.checks);
    const leftHere = log.left?.log === origin;
    const closed = leftHere ? head.size >= log.left.logSize : Boolean(log.left) && head.signer !== origin;
    // A former home's key may be gone with it. The present home has then checked the size and the roots.
    const vouched = closed && leftHere && vouchedByPresentHomes(this, domain, checkedBy);
    const keys = await this.keysOf(domain);
    if (keys === null || !(await signsNote(keys, head.text, head.line))) {
      if (!vouched && keys === null) return find("unproved", `The keys of ${domain} could not be looked up.`);
      if (!vouched) return find("unproved", `The head of ${origin} is not signed by a known key of ${domain}.`);
      log.inherited = true;
      const id = this.options.issuer?.toLowerCase() ?? "";
      if (this.parties.left(id)) {
        find("unproved", `No key of ${domain} confirms that ${id} has moved. Ask about its domain or its present ID.`);
      }
    }
    const proofs = listOf(given.keys);
    if (proofs.some((proof) => rootOf(proof) !== head.root)) {
      return find("invalid", `The proof does not match the index that ${origin} has signed.`);
    }
    const times = new Map();
    for (const item of [...listOf(given.unfiled), ...proofs.flatMap(({ items }) => items ?? [])]) {
      if (item.logged) times.set(item.record, timeOf(item, head));
      if (times.get(item.record) === null) {
        return find("invalid", `The time of an entry does not match the log that ${origin} has signed.`);
      }
    }
    log.keys = new Map(proofs.map((proof) => [hex(keyOf(proof.space, proof.name)), proof]));
    const selections = Array.isArray(given.selections) ? given.selections : [];
    Object.assign(log, { asOf: head.time, size: head.size, checkedBy, closed, selections, times });
    if (closed) return;
    const age = (Number(this.options.now ?? Date.now()) - Number(head.time)) / 1000;
    const at = head.time.toISOString().replace(/\.\d+/, "");
    if (age > (this.options.maxAge || DEFAULT_MAX_AGE)) {
      find("stale", `The proof for ${origin} dates from ${at}, so it says nothing about newer records.`);
    } else if (age < -MAX_CLOCK_SKEW) {
      find("unproved", `The proof for ${origin} is dated ${at}, which is in the future. Check your clock.`);
    }
  }

  /**
   * items returns the entries that a log has under a name. If the proof does not list them all, that is a finding.
   * @param {Log} log @param {string} space @param {string} name @returns {Item[]}
   */
  items({ origin, keys }, space, name) {
    const proof = keys?.get(hex(keyOf(space, name)));
    if (keys && !proof) this.find({ verdict: "unproved", origin }, `The proof for ${origin} does not cover ${name}.`);
    if (proof?.earlier) {
      this.find({ verdict: "unproved", origin }, `${origin} has more records about ${name} than a proof can list.`);
    }
    return proof?.items ?? [];
  }

  /**
   * body returns the record of an entry. If the node does not show it, that is a finding.
   * @param {Log} log @param {Item} item @param {string} what
   */
  body({ origin }, item, what) {
    const record = this.records.get(item.record);
    if (record?.body) return record.body;
    const admission = record?.withheld ? "withholds" : "lacks or has refused";
    this.find(
      { verdict: "incomplete", origin, admitted: Boolean(record) },
      `Entry ${item.index} of ${origin} is ${what}, which the node ${record ? admission : "leaves out"}.`,
    );
    return "";
  }

  /** checkIssuer requires an ID's latest record, the revocations of its keys, and its moves. @param {string} id */
  checkIssuer(id) {
    if (this.#checked.has(id)) return;
    this.#checked.add(id);
    const issuer = this.parties.issuers.get(id);
    let logged = false;
    for (const log of this.logs) {
      let latest;
      for (const item of this.items(log, "issuer", id)) {
        if (item.kind === "issuer") latest = item;
        else this.body(log, item, item.kind === "issuer-move" ? `a move of ${id}` : `a revocation of a key of ${id}`);
      }
      if (latest && (!issuer || issuer.home === log.domain)) {
        logged = this.body(log, latest, `the latest record of ${id}`) === issuer?.body || logged;
      }
    }
    if (!logged) {
      const text = `The proof does not show the latest record of ${id} in its home's log.`;
      this.find({ verdict: "unproved", origin: this.homeLog(id) }, text);
      this.parties.issuers.delete(id); // its keys must not make a revocation count
    }
    const move = this.parties.halfMoves.get(id);
    if (move) {
      const text = `${move.issuerId} may have moved to ${move.to}, but the proof lacks the true record of one of them.`;
      this.find({ verdict: "unproved" }, text);
    }
  }

  /** conclude returns the result. */
  conclude() {
    const counting = this.logs.filter(({ setAside, closed }) => !setAside && !closed);
    if (counting.length === 0 && this.verdict === "complete") {
      this.find({ verdict: "unproved" }, `The proof covers no log of the ${this.network} network.`);
    }
    const times = counting.flatMap(({ asOf }) => (asOf ? [Number(asOf)] : []));
    /** @type {LogVerdict[]} */
    const logs = this.logs.map(({ origin, verdict, asOf, size, checkedBy, selected, closed, setAside }) => ({
      origin,
      verdict,
      asOf,
      size,
      checkedBy,
      selected,
      closed,
      setAside,
    }));
    return {
      verdict: this.verdict,
      asOf: times.length > 0 ? new Date(Math.min(...times)) : null,
      logs,
      findings: this.findings.toSorted((a, b) => VERDICTS.indexOf(b.verdict) - VERDICTS.indexOf(a.verdict)),
      issuers: this.selected,
      formerDomains: this.formerDomains,
    };
  }
}
