// Proves the log of a home that issuers have left.
// assertions/proof/formerhome.go does the same in Go, and explains the rules.
import { holdsToken } from "./dossier.js";
import { covers } from "./migration.js";
import { readOrigin } from "./receipt.js";

/** @typedef {import("./comparison.js").Comparison} Comparison */

/**
 * residentsOf returns the selected IDs whose home may be a node. Without a filter, every issuer is selected.
 * @param {Comparison} c @param {string} domain @returns {string[]}
 */
export function residentsOf({ filtered, selected, parties: { issuers } }, domain) {
  const ids = filtered ? selected : [...issuers.keys()].sort();
  return ids.filter((id) => (issuers.get(id)?.home ?? domain) === domain);
}

/**
 * leftHome returns the move with which the last selected issuer has left a home, or null.
 * @param {Comparison} c @param {string} domain
 */
export function leftHome(c, domain) {
  if (c.options.nodes?.some((node) => node.toLowerCase() === domain)) return null;
  let last = null;
  for (const id of residentsOf(c, domain)) {
    const move = c.parties.moves.find((m) => m.issuerId === id && readOrigin(m.log)?.domain === domain);
    if (!move) return null;
    if (!last || covers(move, { origin: last.log, index: last.logSize })) last = move;
  }
  return last;
}

/**
 * vouchedByPresentHomes reports whether some nodes include the present home of each issuer that has left a home.
 * @param {Comparison} c @param {string} former @param {string[]} nodes
 */
export function vouchedByPresentHomes(c, former, nodes) {
  /** @param {string} id */
  const vouches = (id) => !c.parties.left(id) && nodes.includes(c.parties.issuers.get(id)?.home);
  return residentsOf(c, former).every((id) => c.parties.partyOf(id).some(vouches));
}

/**
 * checkMoves requires that a dossier's domain names the issuer's present ID, or vouches for its moves.
 * @param {Comparison} c @param {import("./dossier.js").Dossier} d @param {string} id
 */
export function checkMoves(c, d, id) {
  const { domain = "" } = d.issuer;
  const tokens = [...d.tokens, ...(c.options.tokens ?? [])];
  const arrived = d.claimed.some((record) => record.id === d.issuer.id && holdsToken(record, domain, tokens));
  const inherited = c.logs.some((log) => log.inherited && d.records.some(({ home }) => home === log.domain));
  if (arrived || (!inherited && !d.keyring.hasPublished())) return;
  for (const move of d.moves) {
    if (d.keyring.vouched({ key: move.keyFingerprint, logged: move.timestamp })) continue;
    const text = `There is no sign that ${domain || "the issuer's domain"} vouches for the move of ${move.issuerId}.`;
    c.find({ verdict: "unproved", origin: c.homeLog(id) }, text);
  }
}
