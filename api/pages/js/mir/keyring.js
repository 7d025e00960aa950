// Which signatures are a domain's own. internal/reading/position/keys.go does the same in Go, and explains the rules.
import { end, endAt, firstEnd, millis } from "./keyend.js";

/** @typedef {import("./keyend.js").Time} Time */
/** @typedef {{key: string, logged: Time}} Signature a key's verified signature, and when its record was logged */
/** @typedef {{fingerprint: string, unseen?: boolean, removed?: Time, revoked?: Time, stolen?: Time}} DomainKey */
/** @typedef {{by: string, key: string, logged?: Time, until?: Time, past?: Time}} Endorsement */
/** @typedef {Signature & {from: string, to: string}} Change a verified signature on a change of domain */
/**
 * @typedef {object} Reach says until when something holds for one key's signatures, in milliseconds
 * @property {number} published the domain publishes the key itself
 * @property {number} vouched it is published or endorsed, whatever the issuer's record says
 * @property {number} anchored it is vouched for, and the issuer's record has not ended the endorsements
 * @property {number} unrevoked the domain has revoked neither it nor its endorsers
 * @property {number} unstolen it was not stolen, nor endorsed by a thief
 * @property {number} inherited a successor vouches for it, or for its endorser
 * @property {string} endorser of the endorsement that lasts longest
 */

/**
 * compromised reports whether a signature was logged at or after the time since which others are said to have had its
 * key. A signature without a time is in doubt too.
 * @param {Time | undefined} since absent or Infinity if nobody says so @param {Time | undefined} logged
 */
export const compromised = (since, logged) => Boolean(endAt({ stolen: since }, logged));

const NEVER = -Infinity;
const UNKNOWN = 0; // a time that is before every revocation
/** @type {Reach} */
const NONE = {
  published: NEVER,
  vouched: NEVER,
  anchored: NEVER,
  unrevoked: NEVER,
  unstolen: NEVER,
  inherited: NEVER,
  endorser: "",
};

/** Keyring has the keys of one issuer that one domain vouches for. */
export class Keyring {
  /** @type {Map<string, DomainKey>} */
  #declared = new Map();
  /** @type {Map<string, Reach>} */
  #reach = new Map();
  #endorsements;

  /** @param {DomainKey[]} keys @param {Endorsement[]} endorsements */
  constructor(keys = [], endorsements = []) {
    this.#endorsements = endorsements;
    for (const key of keys) {
      this.#declared.set(key.fingerprint, key);
      if (key.unseen) continue;
      const until = firstEnd({ withdrawn: key.removed, revoked: key.revoked });
      const own = { unrevoked: end(key.revoked), unstolen: end(key.stolen) };
      this.#reach.set(key.fingerprint, { ...NONE, ...own, published: until, vouched: until, anchored: until });
    }
    for (let grown = true; grown; ) grown = endorsements.map((e) => this.#follow(e)).includes(true);
  }

  /** follow passes an endorser's reach on, and reports whether the endorsed key's has grown. @param {Endorsement} e */
  #follow(e) {
    let from = this.#reach.get(e.by);
    if (!from || (e.logged && millis(e.logged) >= from.vouched)) return false;
    const before = this.#reach.get(e.key) ?? NONE;
    const own = this.#declared.get(e.key);
    const beforeTheft = from.unstolen === Infinity || end(e.logged) < from.unstolen;
    if (e.past) {
      if (!beforeTheft) return false;
      const vouched = Math.min(from.vouched, end(e.past), end(e.logged), end(own?.stolen));
      from = { ...from, vouched, anchored: Math.min(from.anchored, vouched), inherited: vouched };
    }
    const to = { ...before };
    to.inherited = Math.max(to.inherited, from.inherited);
    to.vouched = Math.max(to.vouched, Math.min(from.vouched, end(own?.revoked)));
    to.unrevoked = Math.max(to.unrevoked, Math.min(from.unrevoked, end(own?.revoked)));
    if (beforeTheft) to.unstolen = end(own?.stolen);
    const until = Math.min(from.anchored, end(e.until), end(own?.revoked));
    if (until > to.anchored) [to.anchored, to.endorser] = [until, e.by];
    this.#reach.set(e.key, to);
    return Object.values(to).join() !== Object.values(before).join();
  }

  /** reachOf returns the reach of any key. @param {string} fingerprint */
  #reachOf(fingerprint) {
    const own = this.#declared.get(fingerprint);
    return this.#reach.get(fingerprint) ?? { ...NONE, unrevoked: end(own?.revoked), unstolen: end(own?.stolen) };
  }

  /** hasPublished reports whether the domain has ever published one of the keys. */
  hasPublished() {
    return this.#reach.size > 0;
  }

  /** anchor says who vouches for a signature. @param {Signature} signature */
  anchor({ key, logged }) {
    const { published, anchored, endorser } = this.#reachOf(key);
    if (millis(logged) < published) return { anchor: "domain" };
    return millis(logged) < anchored ? { anchor: "endorsement", endorsedBy: endorser } : { anchor: "home" };
  }

  /** vouched reports whether the domain vouched for a signature, whatever the home says. @param {Signature} signature */
  vouched({ key, logged }) {
    return millis(logged) < this.#reachOf(key).vouched;
  }

  /** speaks reports whether a signature is the domain's own. @param {Signature} signature */
  speaks(signature) {
    return this.anchor(signature).anchor !== "home" && !this.barred(signature);
  }

  /** inherited reports whether a successor of the key vouches for a signature. @param {Signature} signature */
  inherited({ key, logged }) {
    return millis(logged) < this.#reachOf(key).inherited;
  }

  /** replaced reports whether a successor vouches for a key's past, and nothing for its future. @param {string} key */
  replaced(key) {
    const { inherited, vouched } = this.#reachOf(key);
    return inherited !== NEVER && vouched !== Infinity;
  }

  /** stolen reports whether the domain says that others had the key, or its endorser. @param {Signature} signature */
  stolen({ key, logged }) {
    return millis(logged) >= Math.min(this.#reachOf(key).unstolen, end(this.#declared.get(key)?.revoked));
  }

  /** barred reports whether the domain has disowned a signature. @param {Signature} signature */
  barred({ key, logged }) {
    const { unrevoked, unstolen } = this.#reachOf(key);
    return millis(logged) >= Math.min(unrevoked, unstolen);
  }

  /** mayExtend reports whether a content code counts for an assertion. @param {Signature} assertion @param {Signature} code */
  mayExtend(assertion, code) {
    if (this.barred(code) && !this.barred(assertion)) return false;
    return this.anchor(code).anchor !== "home" || !this.vouched(assertion);
  }

  /** mayEnd reports whether a revocation ends an assertion. @param {Signature} assertion @param {Signature} ending */
  mayEnd(assertion, ending) {
    if (this.mayExtend(assertion, ending)) return true;
    const publishesAny = [...this.#reach.values()].some(({ published }) => millis(ending.logged) < published);
    return !this.barred(ending) && !publishesAny && this.#delegates(assertion.key, ending);
  }

  /** delegates reports whether a signature is by a key, or one that it endorsed. @param {string} key @param {Signature} s */
  #delegates(key, s) {
    /** @param {Endorsement} e */
    const holds = (e) => millis(s.logged) < end(e.until) && !this.barred({ key, logged: e.logged ?? UNKNOWN });
    return key === s.key || this.#endorsements.some((e) => e.by === key && e.key === s.key && !e.past && holds(e));
  }
}
