// Finds all of an issuer's homes. The present home's log names the former home, and never the other way round.
// assertions/proof/moves.go does the same in Go, and explains the rules.
import { signedBy } from "../migration.js";
import { NO_DOMAIN } from "./dns.js";
import { Dossier } from "./dossier.js";
import { useKeysOf } from "./keys.js";
import { formerHome } from "./records.js";
import { keyRevocationsAt, loggedAt, Residence } from "./residence.js";

/** @typedef {import("./gather.js").Inquiry} Inquiry */

const MAX_HOMES = 16;

/**
 * resolve returns the dossier of the issuer that has or had an ID. A successor that the node suggests is ignored
 * unless it proves itself.
 * @param {Inquiry} q @param {string} id @param {string} asked the domain whose token names the ID, or ""
 */
export async function resolve(q, id, asked) {
  const own = await trace(q, id, asked);
  let best = own;
  for (const successor of q.store.suggestedSuccessors(id)) {
    const d = await trace(q, successor, asked);
    if (d.passes(best.homes[0].id) && (await succeeds(q, d, own))) best = d;
  }
  return best;
}

/**
 * succeeds reports whether a dossier may take the place of that of one of its former IDs.
 * @param {Inquiry} q @param {Dossier} d @param {Dossier} own
 */
export async function succeeds(q, d, own) {
  const [former] = own.homes;
  const silent = former.logs.some(({ gaps }) => gaps.length > 0);
  if (silent && !q.filtered) return true; // the node could just as well have left out that log
  const [name] = own.candidates();
  const domain = name ? await q.dns.lookUp(name) : NO_DOMAIN;
  return d.reachedFrom([former.id, ...domain.issuers], domain);
}

/**
 * trace returns the dossier that results if an ID is the issuer's present one.
 * @param {Inquiry} q @param {string} id @param {string} asked
 */
async function trace(q, id, asked) {
  const known = q.traced.get(`${id} ${asked}`);
  if (known) return known;
  const d = new Dossier(q.dns, await homesOf(q.store, id), asked);
  q.traced.set(`${id} ${asked}`, d);
  for (const r of d.homes) {
    d.gaps.push(...r.gaps);
    await d.addKeyRevocations(r.keyRevocations);
  }
  await addForeignKeyRevocations(q, d);
  await checkMoves(d);
  /** @param {import("./records.js").Parsed} move */
  const unconfirmed = ({ value }) =>
    `${value.issuerId} may have moved to ${value.to}, but the proof does not confirm that.`;
  const [present] = d.homes;
  const first = d.homes.at(-1);
  for (const move of present.departures) d.gaps.push(present.gap(unconfirmed(move)));
  if (first?.arrival) d.gaps.push(first.gap(unconfirmed(first.arrival)));
  return d;
}

/**
 * homesOf follows the moves in the homes' own logs, from an ID back to the issuer's first one.
 * @param {import("./store.js").Store} store @param {string} id
 */
async function homesOf(store, id) {
  let r = new Residence(id, await store.logs(store.home(id)));
  const homes = [r];
  while (homes.length < MAX_HOMES && r.arrival && (await signedBy(r.record, r.arrival))) {
    const move = r.arrival;
    const laterHomes = homes.map(({ record }) => record.home);
    r = new Residence(move.value.issuerId, await store.logs(formerHome(move), { move, laterHomes }), move);
    if (r.record && !(await signedBy(r.record, move))) break;
    r.released = new Residence(r.id, await store.logs(formerHome(move))).hasReleased(move);
    homes.push(r);
  }
  return homes;
}

/**
 * checkMoves drops the homes before a move whose key the domain did not vouch for when the successor logged it.
 * @param {Dossier} d
 */
export async function checkMoves(d) {
  for (const [i, { id, left }] of d.homes.entries()) {
    if (!left) continue;
    await d.identify();
    const later = d.copy({ homes: d.homes.slice(0, i) });
    await useKeysOf(later, d.domain);
    const successor = d.homes[i - 1];
    const logged = loggedAt([successor], left);
    const signature = { key: left.keyFingerprint, logged: logged ?? d.dns.now };
    if (d.domain.keys.length === 0 || later.keyring.vouched(signature)) continue;
    d.gaps.push(successor.gap(`There is no sign that ${d.domain.name} vouches for the move of ${id}.`));
    if (!logged) d.gaps.push(successor.gap("The proof does not date that move. The node may run an older version."));
    d.homes = later.homes;
    d.identified = false; // the domain may have named only a dropped ID
    return;
  }
}

/**
 * addForeignKeyRevocations adds what the issuer has revoked at the reader's further nodes.
 * @param {Inquiry} q @param {Dossier} d
 */
async function addForeignKeyRevocations(q, d) {
  const found = [];
  for (const { id } of d.homes) {
    for (const log of q.chosen) {
      for (const entry of log.list("issuer", id, d.gaps)) found.push(...keyRevocationsAt(entry, id, d.gaps));
    }
  }
  await d.addKeyRevocations(found.filter(({ keyFingerprint }) => d.ended(keyFingerprint).revoked === Infinity));
}
