// Package checklist works out what a person still has to do before the issuer's domain vouches for
// their signatures. Setting up, a departure and the loss of a device take the same steps:
//
//  1. The person creates a key.
//  2. The domain publishes its verification token and a key, and stops publishing revoked keys.
//  3. If the domain publishes a colleague's key instead, that key endorses the person's.
//  4. The person's key endorses the keys that a revoked key used to anchor.
//  5. A published key declares any theft, and vouches for what the revoked key signed before it ended.
//
// Nothing is stored. Every step follows from the issuer's keys and from what the node has seen in DNS,
// so the list is also right after a change that was made on the command line.
package checklist

import (
	"cmp"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

// ManyKeys is the number of keys from which a team is warned of [protocol.MaxIssuerKeys].
const ManyKeys = 24

// State says how far a step is.
type State string

// The states of a step.
const (
	Now      State = "now"      // it can be done
	Open     State = "open"     // it is worth a look, but is not the next thing to do
	Later    State = "later"    // it waits for an earlier step
	Finished State = "finished" // it has been done
	Unneeded State = "unneeded" // it does not apply
)

// The purposes of a [Record].
const (
	Verifies = "verify" // it has the domain's verification token
	Anchors  = "key"    // it publishes a signing key
)

// The statuses of a [Record].
const (
	Missing = "missing" // the domain has to add it
	Found   = "found"   // the domain has to keep it
	Remove  = "remove"  // the domain has to remove it, because its key was revoked

	Unchecked = "unchecked" // the domain needs it, and the node has not looked for it
)

// Record is a TXT record that the domain has, or should have.
type Record struct {
	client.TXTRecord
	Purpose, Status string
	Key             *client.TeamKey // nil for the token
}

// Input describes an issuer, and the person who looks at it.
type Input struct {
	Keys []client.TeamKey
	// Domain is the domain that is being verified, or else the verified one, or "". Token is the value
	// of its verification record.
	Domain, Token string
	Verified      bool // Domain is verified
	// Endorsed reports whether one key has endorsed another.
	Endorsed func(by, key string) bool
	// Earlier has the working keys that Domain has published before; see [EarlierKeys].
	Earlier []client.TeamKey

	Account, Session string // the IDs; "" for somebody who is not logged in
	Manages          bool   // the person is an admin or an owner
	// Publish is the fingerprint of the key to publish if the domain needs one. By default it is the
	// person's own key, or else the issuer's newest.
	Publish string
}

// List has the state of each step, and what the steps are about.
type List struct {
	Key, DNS, Endorsement, Colleagues State

	Own    *client.TeamKey // the key with which the person signs; nil if they have none
	Domain string
	// Records starts with the token, and is empty without a domain.
	Records []Record
	// LacksKey reports that the domain needs a key, but the issuer has none that DNS can publish.
	LacksKey bool
	// Anchored has the working keys whose anchors do not depend on a revoked key. AtRisk has the other
	// working keys, except for Own.
	Anchored, AtRisk []client.TeamKey
	// Endorsers are those of Anchored that can approve the person's key: their colleagues' keys, and those
	// on an admin's own other devices.
	Endorsers []client.TeamKey
	// Inherited has the working keys that a revoked key has endorsed, and that neither the domain nor a
	// published key has confirmed itself. The revoked key's holder may have them too.
	Inherited []client.TeamKey

	Handover Handover // [Of] leaves it empty; see [HandoverOf]
	Reviews  []Review // likewise; see [ReviewsOf]
	// Claims are those that lost keys have signed since their loss, and that still count. [Of] leaves them out.
	Claims []client.SignedRecord
}

// Of returns the list for a person.
func Of(in Input) List {
	l := List{Domain: in.Domain}
	lasting := in.lastingAnchors()
	l.Own = in.ownKey(lasting)
	for i := range in.Keys {
		switch key := &in.Keys[i]; {
		case key.State != client.TeamKeyActive:
		case lasting[key.Fingerprint]:
			l.Anchored = append(l.Anchored, *key)
		case key != l.Own:
			l.AtRisk = append(l.AtRisk, *key)
		}
	}
	l.Endorsers = slices.DeleteFunc(slices.Clone(l.Anchored), func(k client.TeamKey) bool {
		onOtherDevice := in.Manages && k.Session != "" && k.Session != in.Session
		return k.Owner != "" && k.Owner == in.Account && !onOtherDevice
	})
	l.Inherited = in.inherited()

	ownAnchored := l.Own != nil && lasting[l.Own.Fingerprint]
	nobodyToAsk := l.Own != nil && !ownAnchored && len(l.Endorsers) == 0
	l.addRecords(&in, lasting, nobodyToAsk)
	l.Key = stateOf(true, l.Own != nil)
	l.DNS = stateOf(l.Own != nil || len(l.AtRisk) > 0, len(l.Anchored) > 0 && !nobodyToAsk && l.Next() == nil)
	l.Endorsement, l.Colleagues = Unneeded, Unneeded
	if l.Own != nil && !ownAnchored && !nobodyToAsk {
		l.Endorsement = Now
	}
	hasColleagues := len(l.AtRisk) > 0 || len(l.Anchored) > 1
	if in.Manages && in.Verified && hasColleagues {
		l.Colleagues = stateOf(ownAnchored, len(l.AtRisk) == 0)
	}
	return l
}

func stateOf(possible, done bool) State {
	switch {
	case done:
		return Finished
	case possible:
		return Now
	}
	return Later
}

// Next returns the first record that has to be added or removed, or nil.
func (l *List) Next() *Record {
	if at := slices.IndexFunc(l.Records, func(r Record) bool { return r.Status != Found }); at >= 0 {
		return &l.Records[at]
	}
	return nil
}

// StillPublished reports whether a key is revoked, but can sign claims because the domain publishes it.
func StillPublished(key *client.TeamKey) bool {
	return key.State == client.TeamKeyRevoked && key.Anchor == client.AnchorDomain
}

// PublishesRevokedKey reports whether the domain has to remove the record of a key.
func (l *List) PublishesRevokedKey() bool {
	return slices.ContainsFunc(l.Records, func(r Record) bool { return r.Status == Remove })
}

// Ready reports whether the person has nothing left to do before they sign.
func (l *List) Ready() bool {
	return l.Key == Finished && l.DNS == Finished && l.Endorsement != Now
}

// lastingAnchors returns the keys that stay anchored when the domain stops publishing its revoked keys.
func (in *Input) lastingAnchors() map[string]bool {
	lasting := map[string]bool{}
	var endorsers []string
	for i := range in.Keys {
		if key := &in.Keys[i]; in.publishes(key) && !StillPublished(key) {
			lasting[key.Fingerprint] = true
			endorsers = append(endorsers, key.Fingerprint)
		}
	}
	for ; len(endorsers) > 0; endorsers = endorsers[1:] {
		for i := range in.Keys {
			key := &in.Keys[i]
			open := !lasting[key.Fingerprint] && key.Anchor == client.AnchorEndorsement
			if open && in.Endorsed(endorsers[0], key.Fingerprint) {
				lasting[key.Fingerprint] = true
				endorsers = append(endorsers, key.Fingerprint)
			}
		}
	}
	return lasting
}

// inherited returns [List.Inherited].
func (in *Input) inherited() []client.TeamKey {
	return slices.DeleteFunc(slices.Clone(in.Keys), func(key client.TeamKey) bool {
		byRevoked := slices.ContainsFunc(in.Keys, func(by client.TeamKey) bool {
			return by.State == client.TeamKeyRevoked && in.Endorsed(by.Fingerprint, key.Fingerprint)
		})
		confirmed := in.publishes(&key) || slices.ContainsFunc(in.Keys, func(by client.TeamKey) bool {
			return in.publishes(&by) && !StillPublished(&by) && in.Endorsed(by.Fingerprint, key.Fingerprint)
		})
		return key.State != client.TeamKeyActive || !byRevoked || confirmed
	})
}

// publishes is false for a domain that is still being verified, because anchors belong to the verified one.
func (in *Input) publishes(key *client.TeamKey) bool {
	return in.Verified && key.Anchor == client.AnchorDomain
}

// ownKey returns the working key that is most likely to be in the person's browser. An admin also
// answers for the keys without an owner, which come from the command line. Such a key is not taken for
// theirs while a revoked key needs a successor in DNS, because whoever has left may have added it.
func (in *Input) ownKey(lasting map[string]bool) *client.TeamKey {
	if in.Account == "" {
		return nil
	}
	owned := func(k *client.TeamKey) bool { return k.Owner == in.Account }
	unowned := func(k *client.TeamKey) bool { return in.Manages && k.Owner == "" }
	replacing := slices.ContainsFunc(in.Keys, func(k client.TeamKey) bool { return StillPublished(&k) })
	return cmp.Or(
		in.newest(func(k *client.TeamKey) bool { return owned(k) && k.Session == in.Session }),
		in.newest(func(k *client.TeamKey) bool { return owned(k) && lasting[k.Fingerprint] }),
		in.newest(owned),
		in.newest(func(k *client.TeamKey) bool { return unowned(k) && lasting[k.Fingerprint] }),
		in.newest(func(k *client.TeamKey) bool { return unowned(k) && !replacing }))
}

// newest returns the last working key that fits, or nil.
func (in *Input) newest(fits func(*client.TeamKey) bool) *client.TeamKey {
	for i := range slices.Backward(in.Keys) {
		if key := &in.Keys[i]; key.State == client.TeamKeyActive && fits(key) {
			return key
		}
	}
	return nil
}

// toPublish returns the key that the domain should publish, or nil. It never suggests a key that a
// thief may have added, unless the person added it in this very session.
func (in *Input) toPublish(own *client.TeamKey) *client.TeamKey {
	fits := func(k *client.TeamKey) bool {
		addedHere := k.Session != "" && k.Session == in.Session
		return k.Algorithm == protocol.Ed25519 && (addedHere || !AddedDuringLoss(in.Keys, k))
	}
	switch {
	case in.Publish != "":
		return in.newest(func(k *client.TeamKey) bool {
			return k.Algorithm == protocol.Ed25519 && k.Fingerprint == in.Publish
		})
	case own != nil && fits(own):
		return own
	}
	return in.newest(fits)
}

// LostSince returns from when the checklist doubts what a key has signed, or the zero time. That is the
// date which its owner gave, even if a later one was recorded.
func LostSince(key *client.TeamKey) time.Time { return cmp.Or(key.ReportedSince, key.CompromisedAt) }

// AddedDuringLoss reports whether a key was added while somebody else may have had one of the keys.
func AddedDuringLoss(keys []client.TeamKey, key *client.TeamKey) bool {
	return slices.ContainsFunc(keys, func(lost client.TeamKey) bool {
		wasLost := !lost.CompromisedAt.IsZero()
		return wasLost && key.Created.After(LostSince(&lost)) && key.Created.Before(lost.RevokedAt)
	})
}

// addRecords lists the domain's records. nobodyToAsk means that only DNS can anchor the person's key.
func (l *List) addRecords(in *Input, lasting map[string]bool, nobodyToAsk bool) {
	if in.Domain == "" {
		return
	}
	token := TokenRecord(in.Domain, in.Token)
	if in.Verified {
		token.Status = Found
	}
	l.Records = []Record{token}
	add := func(key *client.TeamKey, status string) {
		sameKey := func(r Record) bool { return r.Key != nil && r.Key.Fingerprint == key.Fingerprint }
		if !slices.ContainsFunc(l.Records, sameKey) {
			l.Records = append(l.Records, KeyRecord(in.Domain, key, status))
		}
	}
	if len(l.Anchored) == 0 || nobodyToAsk || in.Publish != "" {
		key := in.toPublish(l.Own)
		l.LacksKey = key == nil || lasting[key.Fingerprint]
		if !l.LacksKey {
			add(key, Missing)
		}
	}
	if len(l.Anchored) == 0 { // a domain that returns with only new keys looks as if it had been sold
		for i := range in.Earlier {
			add(&in.Earlier[i], Missing)
		}
	}
	for i := range in.Keys {
		switch key := &in.Keys[i]; {
		case !in.publishes(key):
		case !StillPublished(key):
			add(key, Found)
		default:
			add(key, Remove)
		}
	}
}
