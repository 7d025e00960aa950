// What each domain says about a file, and in which order a reader hears it. Package internal/reading/position does the
// same in Go and explains the rules, and both pass its testdata/vectors.json.
import { end, millis } from "./keyend.js";
import { compromised, Keyring } from "./keyring.js";

/** @typedef {import("./keyring.js").Signature} Signature */
/** @typedef {import("./keyring.js").Time} Time */
/**
 * @typedef {object} Issuer an issuer together with a domain that has published its token
 * @property {string} id
 * @property {string} [domain]
 * @property {string} [movedTo] the domain to which it has moved from this one with its own signature
 * @property {Time} [since] since when the domain has been verified
 * @property {boolean} [firstSight] the true time may be earlier
 * @property {string} [status]
 * @property {import("./keyring.js").DomainKey[]} [keys]
 * @property {import("./keyring.js").Endorsement[]} [endorsements]
 * @property {Record<string, Time>} [reported] by fingerprint: since when the issuer's record says that others had a key
 */
/**
 * @typedef {Signature & {id: string, issuer: string, domain?: string, type: string, disputes?: string,
 *   revocations?: Signature[], similar?: string, code?: Signature, keysRemoved?: boolean}} Statement
 * an assertion with what amends it; keysRemoved means that its domain used to publish keys, although none is listed
 */
/**
 * @typedef {object} Finding what a domain's keys make of a statement; empty members are left out
 * @property {string} id
 * @property {string} [domain]
 * @property {string} anchor "domain", "endorsement" or "home"
 * @property {string} [endorsedBy]
 * @property {boolean} [unconfirmed] the domain vouches for other keys of the issuer, but not for this one
 * @property {boolean} [stolen]
 * @property {boolean} [caution] the statement or its withdrawal was logged during a declared theft
 * @property {boolean} [withdrawn]
 * @property {number} [ignored] how many of the first revocations do not count
 */
/**
 * @typedef {{domain?: string, unconfirmed?: boolean, assertion: string, type: string, withdrawn?: boolean,
 *   similar?: string, also?: string, caution?: boolean, leading?: boolean, contradicts?: boolean,
 *   orderUnknown?: boolean}} Position what one domain says, as in a node's answers
 */
/** @typedef {Finding & {statement: Statement, issuer?: Issuer, similar: string}} Found */
/** @typedef {Found[]} Speaker the statements of one speaker, of which the first is the position */

/** present leaves out the members that are empty. @template {object} T @param {T} members @returns {T} */
const present = (members) =>
  /** @type {T} */ (Object.fromEntries(Object.entries(members).filter(([, value]) => value)));

/**
 * decide returns the position of each domain. The caller has verified all signatures.
 * @param {{asked?: string, issuers: Issuer[], statements: Statement[], coverage?: string}} input
 * @returns {{findings: Finding[], positions: Position[], incomplete: boolean}}
 */
export function decide({ asked = "", issuers, statements, coverage }) {
  const holders = new Map(
    issuers.map((issuer) => [
      `${issuer.id} ${issuer.domain ?? ""}`,
      { issuer, keys: new Keyring(issuer.keys, issuer.endorsements) },
    ]),
  );
  /** @type {Finding[]} */
  const findings = [];
  /** @type {Found[]} */
  const found = [];
  for (const statement of statements) {
    const { issuer, keys = new Keyring() } = holders.get(`${statement.issuer} ${statement.domain ?? ""}`) ?? {};
    const finding = find(statement, issuer, keys);
    const { similar = "", code = { key: "", logged: 0 } } = statement;
    if (similar && (finding.withdrawn || !keys.mayExtend(statement, code))) continue;
    findings.push(finding);
    found.push({ ...finding, statement, issuer, similar });
  }
  return { findings, positions: arrange(found, asked), incomplete: Boolean(coverage) && coverage !== "current" };
}

/** find applies the domain's keys. @param {Statement} statement @param {Issuer | undefined} issuer @param {Keyring} keys */
function find(statement, issuer, keys) {
  const { id, revocations = [], similar, code } = statement;
  const { anchor, endorsedBy } = keys.anchor(statement);
  const first = revocations.findIndex((revocation) => keys.mayEnd(statement, revocation));
  /** @param {Signature | undefined} s */
  const doubted = (s) => s && (keys.stolen(s) || compromised(issuer?.reported?.[s.key], s.logged));
  return present({
    id,
    domain: issuer?.domain,
    anchor,
    endorsedBy,
    unconfirmed: Boolean(issuer?.domain) && anchor === "home" && (keys.hasPublished() || statement.keysRemoved),
    stolen: keys.stolen(statement),
    caution: [statement, similar ? code : undefined, revocations[first]].some(doubted),
    withdrawn: first >= 0,
    ignored: first >= 0 ? first : revocations.length,
  });
}

/** @param {Found} f */
const claims = (f) => f.statement.type === "ISSUED_BY" && !f.withdrawn;
/** @param {Found} f */
const denies = (f) => f.statement.type === "NOT_ISSUED_BY" && !f.withdrawn;
/** @param {Found} f @param {Found} other */
const disputes = (f, other) => f.statement.type === "DISPUTE" && f.statement.disputes === other.id;
/** @param {Found} f @param {string} domain */
const isAsked = (f, domain) =>
  domain !== "" &&
  !f.unconfirmed &&
  [domain, domain.replace(/^www\./, "")].some((meant) => f.domain === meant || f.issuer?.movedTo === meant);
/** isHearsay reports whether only a content code from an issuer without a domain leads to it. @param {Found} f */
const isHearsay = (f) => f.similar !== "" && !f.domain;

const WEIGHTS = new Map(Object.entries({ ISSUED_BY: 0, NOT_ISSUED_BY: 0, DISPUTE: 1, TRANSFORMED_BY: 2 }));
/** weight is lowest for the types that tell a reader most. @param {Found} f */
const weight = (f) => WEIGHTS.get(f.statement.type) ?? 3;

const [OF_DOMAIN, WITHDRAWN_BY_DOMAIN, OF_UNCONFIRMED_KEY, OF_ACTIVE_ISSUER, OF_ANYBODY, OF_SUSPENDED] =
  Array(6).keys();

/** @param {Found} f */
function classOf(f) {
  if (f.unconfirmed) return OF_UNCONFIRMED_KEY;
  if (f.domain) return f.withdrawn ? WITHDRAWN_BY_DOMAIN : OF_DOMAIN;
  if (f.issuer?.status === "SUSPENDED") return OF_SUSPENDED;
  return f.issuer?.status === "VERIFIED" ? OF_ACTIVE_ISSUER : OF_ANYBODY;
}

/**
 * order compares two findings by the first of their criteria that differs. Smaller and false come first.
 * @param {(f: Found) => (string | number | boolean)[]} criteria
 * @returns {(a: Found, b: Found) => number}
 */
const order = (criteria) => (a, b) => {
  const [ours, theirs] = [criteria(a), criteria(b)];
  const at = ours.findIndex((value, i) => value !== theirs[i]);
  if (at < 0) return 0;
  return ours[at] < theirs[at] ? -1 : 1;
};

/** byAuthority orders the statements of one speaker. */
const byAuthority = order((f) => [
  Boolean(f.stolen),
  Boolean(f.withdrawn),
  f.anchor === "home",
  f.similar !== "",
  weight(f),
  -millis(f.statement.logged),
  !denies(f),
  f.id,
]);

/** byPrecedence orders positions. @param {string} asked */
const byPrecedence = (asked) =>
  order((f) => [
    !isAsked(f, asked),
    isHearsay(f),
    classOf(f),
    Boolean(f.withdrawn),
    end(f.issuer?.since),
    weight(f),
    f.similar !== "",
    millis(f.statement.logged),
    f.id,
  ]);

/** arrange returns the positions in reading order. @param {Found[]} found @param {string} asked */
function arrange(found, asked) {
  /** @type {Map<string, Speaker>} */
  const byName = new Map();
  for (const f of found.toSorted(byAuthority)) {
    const name = `${Boolean(f.unconfirmed)} ${f.issuer?.movedTo ?? f.domain ?? ` ${f.statement.issuer}`}`;
    byName.set(name, [...(byName.get(name) ?? []), f]);
  }
  const precedence = byPrecedence(asked);
  const speakers = [...byName.values()].sort((a, b) => precedence(a[0], b[0]));
  const leading = chooseLeading(speakers);
  return [...new Set([...leading, ...speakers])].map((speaker, i, [first]) => {
    const [[f], [lead]] = [speaker, first];
    const byAge = i > 0 && !isAsked(lead, asked) && Boolean(lead.domain) && classOf(f) === classOf(lead);
    return present({
      domain: f.domain,
      unconfirmed: f.unconfirmed,
      assertion: f.id,
      type: f.statement.type,
      withdrawn: f.withdrawn,
      similar: f.similar,
      also: alsoOf(speaker),
      caution: f.caution,
      leading: i < leading.length,
      contradicts: i > 0 && contradicts(speaker, first),
      orderUnknown: byAge && (f.issuer?.firstSight || !f.issuer?.since),
    });
  });
}

/** chooseLeading returns the speakers that get a sentence in the first answer. @param {Speaker[]} sorted */
function chooseLeading(sorted) {
  if (sorted.length === 0 || isHearsay(sorted[0][0])) return [];
  const [[lead]] = sorted;
  const others = sorted.filter(([f], i) => {
    const heard = f.domain
      ? sorted.findIndex(([other]) => other.domain === f.domain) === i
      : classOf(f) === classOf(lead);
    return i > 0 && heard && !f.withdrawn && !isHearsay(f);
  });
  const chosen = [
    sorted[0],
    others.find((speaker) => contradicts(speaker, sorted[0])),
    others.find(([f]) => !f.similar && lead.similar),
    others.find(([f]) => denies(f)),
    others.find(([f]) => claims(f) && (!f.similar || !claims(lead))),
  ];
  return [...new Set(chosen)].filter((speaker) => speaker !== undefined);
}

/** standing returns the active statements that have as much authority as the position. @param {Speaker} speaker */
function standing(speaker) {
  const [first] = speaker;
  /** @param {Found} f */
  const weaker = (f) => f.withdrawn || f.stolen !== first.stolen || (f.anchor === "home" && first.anchor !== "home");
  const count = speaker.findIndex(weaker);
  return count < 0 ? speaker : speaker.slice(0, count);
}

/** contradicts reports whether one of two speakers opposes the other. @param {Speaker} speaker @param {Speaker} lead */
function contradicts(speaker, lead) {
  if ((claims(speaker[0]) && denies(lead[0])) || (denies(speaker[0]) && claims(lead[0]))) return true;
  const agree = denies(speaker[0]) && denies(lead[0]) && speaker[0].similar === lead[0].similar;
  return standing(speaker).some((own) =>
    standing(lead).some((other) => {
      const unaimed = own.statement.type === "DISPUTE" && !own.statement.disputes && other.statement.type !== "DISPUTE";
      return own.similar === other.similar && ((unaimed && !agree) || disputes(own, other) || disputes(other, own));
    }),
  );
}

/** alsoOf returns the ID of a speaker's opposite statement about a similar file, if any. @param {Speaker} speaker */
function alsoOf(speaker) {
  const [f] = speaker;
  const decided = new Set(["", f.similar]);
  for (const other of standing(speaker)) {
    if (decided.has(other.similar)) continue;
    if ((denies(other) && !denies(f)) || (claims(other) && denies(f) && f.similar)) return other.id;
    decided.add(other.similar);
  }
  return undefined;
}
