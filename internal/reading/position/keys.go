package position

import (
	"cmp"
	"math"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/keyend"
)

// This file has the first rule: which signatures are a domain's own. It passes the ends of each key
// (package keyend) on to the keys that it has endorsed.

// Key is what a domain has said about one key.
type Key struct {
	Fingerprint string `json:"fingerprint"`
	// Unseen means that the caller has never seen the domain publish the key, and knows only of its
	// revocation or theft.
	Unseen  bool      `json:"unseen,omitzero"`
	Removed time.Time `json:"removed,omitzero"` // when the domain stopped publishing it
	Revoked time.Time `json:"revoked,omitzero"` // when its key revocation was logged
	Stolen  time.Time `json:"stolen,omitzero"`  // from the domain's compromise notice
}

// Endorsement is a verified endorsement of one of an issuer's keys by another.
type Endorsement struct {
	By  string `json:"by"`
	Key string `json:"key"`
	// Logged is zero if the time is not known. The endorsement then counts, but shares the doubt about a
	// stolen key.
	Logged time.Time `json:"logged,omitzero"`
	// Until is when the issuer's record ended it, by revoking the endorsing key.
	Until time.Time `json:"until,omitzero"`
	// Past is set if By only vouches for a predecessor: for what was logged before this time.
	Past time.Time `json:"past,omitzero"`
}

// The ends of time, in Unix milliseconds.
const (
	never   int64 = math.MinInt64
	forever int64 = math.MaxInt64
)

// end returns a time at which something ends, where the zero time means that it does not.
func end(t time.Time) int64 {
	if t.IsZero() {
		return forever
	}
	return t.UnixMilli()
}

// reach says until when something holds for one key's signatures. Each time is the latest that any
// chain of endorsements gives.
type reach struct {
	published int64  // the domain publishes the key itself
	vouched   int64  // it is published or endorsed, whatever the issuer's record says
	anchored  int64  // it is vouched for, and the issuer's record has not ended the endorsements
	unrevoked int64  // the domain has revoked neither it nor its endorsers
	unstolen  int64  // it was not stolen, nor endorsed by a thief
	inherited int64  // a successor vouches for it, or for its endorser
	endorser  string // of the endorsement that lasts longest
}

// unreached is the reach of a key about which nothing holds.
var unreached = reach{
	published: never, vouched: never, anchored: never, unrevoked: never, unstolen: never, inherited: never,
}

// Keyring has the keys of one issuer that one domain vouches for. It never changes. A nil Keyring
// has none.
type Keyring struct {
	// A node has a keyring for each issuer, and even the smallest map has room for eight values.
	declared     map[string]Key // only the keys that have ended in some way
	endorsements []Endorsement
	reach        map[string]*reach
}

// NewKeyring follows the endorsements from the keys that a domain has published.
func NewKeyring(keys []Key, endorsements []Endorsement) *Keyring {
	k := &Keyring{declared: map[string]Key{}, endorsements: endorsements, reach: map[string]*reach{}}
	for _, key := range keys {
		if key != (Key{Fingerprint: key.Fingerprint}) {
			k.declared[key.Fingerprint] = key
		}
		if !key.Unseen {
			until := end(keyend.Ends{Withdrawn: key.Removed, Revoked: key.Revoked}.First())
			k.reach[key.Fingerprint] = &reach{
				published: until, vouched: until, anchored: until, unrevoked: end(key.Revoked), unstolen: end(key.Stolen),
				inherited: never,
			}
		}
	}
	for grown := true; grown; { // times only grow, so this ends
		grown = false
		for _, e := range endorsements {
			grown = k.follow(e) || grown
		}
	}
	return k
}

// follow passes an endorser's reach on to the endorsed key, and reports whether that key's has grown.
func (k *Keyring) follow(e Endorsement) (grown bool) {
	endorser := k.reach[e.By]
	if endorser == nil || (!e.Logged.IsZero() && e.Logged.UnixMilli() >= endorser.vouched) {
		return false
	}
	from := *endorser
	own := k.declared[e.Key]
	beforeTheft := from.unstolen == forever || end(e.Logged) < from.unstolen
	if !e.Past.IsZero() {
		if !beforeTheft {
			return false
		}
		// The predecessor gains nothing for the future, whatever time the record names.
		from.vouched = min(from.vouched, end(e.Past), end(e.Logged), end(own.Stolen))
		from.anchored = min(from.anchored, from.vouched)
		from.inherited = from.vouched
	}
	to := unreached
	if known := k.reach[e.Key]; known != nil {
		to = *known
	}
	before := to
	to.inherited = max(to.inherited, from.inherited)
	to.vouched = max(to.vouched, min(from.vouched, end(own.Revoked)))
	to.unrevoked = max(to.unrevoked, min(from.unrevoked, end(own.Revoked)))
	if beforeTheft {
		to.unstolen = end(own.Stolen)
	}
	if until := min(from.anchored, end(e.Until), end(own.Revoked)); until > to.anchored {
		to.anchored, to.endorser = until, e.By
	}
	k.reach[e.Key] = &to
	return to != before
}

// reachOf returns the reach of any key. One that no chain leads to has only its own declarations.
func (k *Keyring) reachOf(fingerprint string) reach {
	var own Key
	if k != nil {
		if r, reached := k.reach[fingerprint]; reached {
			return *r
		}
		own = k.declared[fingerprint]
	}
	r := unreached
	r.unrevoked = end(own.Revoked)
	r.unstolen = end(own.Stolen)
	return r
}

// HasPublished reports whether the domain has ever published one of the keys.
func (k *Keyring) HasPublished() bool { return k != nil && len(k.reach) > 0 }

// Anchor returns who vouches for a signature: client.AnchorDomain, client.AnchorEndorsement with the
// endorsing key, or client.AnchorHome.
func (k *Keyring) Anchor(s Signature) (by, endorsedBy string) {
	switch r, logged := k.reachOf(s.Key), s.Logged.UnixMilli(); {
	case logged < r.published:
		return client.AnchorDomain, ""
	case logged < r.anchored:
		return client.AnchorEndorsement, r.endorser
	}
	return client.AnchorHome, ""
}

// Vouched reports whether the domain vouched for a signature, whatever the issuer's record says.
func (k *Keyring) Vouched(s Signature) bool { return s.Logged.UnixMilli() < k.reachOf(s.Key).vouched }

// Inherited reports whether a successor of the signing key, or of its endorser, vouches for a signature.
func (k *Keyring) Inherited(s Signature) bool {
	return s.Logged.UnixMilli() < k.reachOf(s.Key).inherited
}

// Replaced reports whether a successor vouches for a key's past, and nothing vouches for its future.
func (k *Keyring) Replaced(fingerprint string) bool {
	r := k.reachOf(fingerprint)
	return r.inherited != never && r.vouched != forever
}

// Stolen reports whether the domain says that others had the key when a signature was logged, or that
// they had the key which endorsed it. A key that signs after its own revocation counts as stolen.
func (k *Keyring) Stolen(s Signature) bool {
	if k == nil {
		return false
	}
	return s.Logged.UnixMilli() >= min(k.reachOf(s.Key).unstolen, end(k.declared[s.Key].Revoked))
}

// RevokedAt returns when the domain's revocation of a key was logged, or the zero time.
func (k *Keyring) RevokedAt(fingerprint string) time.Time {
	if k == nil {
		return time.Time{}
	}
	return k.declared[fingerprint].Revoked
}

// StolenSince returns the date in the domain's compromise notice about a key, or the zero time.
func (k *Keyring) StolenSince(fingerprint string) time.Time {
	if k == nil {
		return time.Time{}
	}
	return k.declared[fingerprint].Stolen
}

// Describe adds the domain's revocation of a key, and its report of a theft, to what the issuer's record
// says about that key.
func (k *Keyring) Describe(key *client.IssuerKey) {
	if k == nil {
		return
	}
	declared := k.declared[key.Fingerprint]
	if end(declared.Revoked) < end(key.RevokedAt) {
		key.RevokedAt = declared.Revoked
	}
	key.CompromisedAt = cmp.Or(Redate(key.CompromisedAt, declared.Stolen, key.RevokedAt), declared.Stolen)
}

// Barred reports whether the domain has disowned a signature, by a revocation or a compromise notice.
func (k *Keyring) Barred(s Signature) bool {
	r := k.reachOf(s.Key)
	return s.Logged.UnixMilli() >= min(r.unrevoked, r.unstolen)
}

// MayExtend reports whether a content code makes an assertion speak about similar files too. It needs
// a key that is as good as the assertion's.
func (k *Keyring) MayExtend(assertion, code Signature) bool {
	if k.Barred(code) && !k.Barred(assertion) {
		return false
	}
	by, _ := k.Anchor(code)
	return by != client.AnchorHome || !k.Vouched(assertion)
}

// MayEnd reports whether a revocation, or a successor, ends an assertion. It needs a key that is as
// good as the assertion's. Once the domain publishes none of the issuer's keys, the assertion's own
// key is good enough, and so are those that it has endorsed, unless the domain has disowned them.
func (k *Keyring) MayEnd(assertion, ending Signature) bool {
	if k.MayExtend(assertion, ending) {
		return true
	}
	return !k.Barred(ending) && !k.publishesAny(ending.Logged) && k.Delegates(assertion.Key, ending)
}

func (k *Keyring) publishesAny(at time.Time) bool {
	for _, r := range k.reach {
		if at.UnixMilli() < r.published {
			return true
		}
	}
	return false
}

// Delegates reports whether a signature is by a key, or by one that this key has endorsed.
func (k *Keyring) Delegates(key string, s Signature) bool {
	return key == s.Key || k != nil && slices.ContainsFunc(k.endorsements, func(e Endorsement) bool {
		return e.By == key && e.Key == s.Key && e.Past.IsZero() && s.Logged.UnixMilli() < end(e.Until) &&
			!k.Barred(Signature{Key: key, Logged: e.Logged})
	})
}
