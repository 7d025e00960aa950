package keymemory

import (
	"cmp"
	"slices"
	"time"

	"mirnode/discovery"
	"mirnode/protocol"
)

// answer is what a domain published at one time. Its JSON is a stored format.
type answer struct {
	At        time.Time           `json:"at"`
	Keys      []key               `json:"keys"`
	Agreement discovery.Agreement `json:"agreement"`
	WellKnown channel             `json:"wellKnown"`
	DNS       channel             `json:"dns"`
	// Hidden is set if the resolver may have hidden the domain. VisibleAt is then the last time that it did not.
	Hidden    bool      `json:"hidden,omitzero"`
	VisibleAt time.Time `json:"visibleAt,omitzero"`
	// SilentSince is when the first attempt to renew the answer failed. The age of the answer would not do,
	// because the mirror may have been switched off.
	SilentSince time.Time `json:"silentSince,omitzero"`

	failedAt time.Time // of the latest such attempt in this run
}

type key struct {
	Public   []byte             `json:"pub"`
	Channels []protocol.Channel `json:"channels"`
	Created  time.Time          `json:"created,omitzero"`
	Expires  time.Time          `json:"expires,omitzero"`
	LastSeen time.Time          `json:"lastSeen,omitzero"` // zero if that is the time of the answer
}

type channel struct {
	Status discovery.Status `json:"status"`
	Where  string           `json:"where"`
	DNSSEC bool             `json:"dnssec,omitzero"`
}

func (k key) published() protocol.DomainKey {
	return protocol.DomainKey{
		Public: k.Public, Fingerprint: protocol.Fingerprint(k.Public), Channels: k.Channels,
		Created: k.Created, Expires: k.Expires,
	}
}

// key returns the key with a fingerprint. The answer may be nil.
func (a *answer) key(fingerprint string) (protocol.DomainKey, bool) {
	if a != nil {
		for _, k := range a.Keys {
			if published := k.published(); published.Fingerprint == fingerprint {
				return published, true
			}
		}
	}
	return protocol.DomainKey{}, false
}

// updated returns the answer after a look-up. A key stays unless the look-up shows that it is gone, and a
// look-up that shows nothing returns the same answer, which may be nil.
func (a *answer) updated(r *discovery.Report) *answer {
	next := &answer{
		At: r.FetchedAt, Agreement: r.Agreement, Hidden: r.Hidden,
		WellKnown: channel{Status: r.WellKnown.Status, Where: r.WellKnown.Where},
		DNS:       channel{Status: r.DNS.Status, Where: r.DNS.Where, DNSSEC: r.DNS.DNSSEC},
	}
	for _, k := range r.Keys {
		next.Keys = append(next.Keys, key{Public: k.Public, Channels: k.Channels, Created: k.Created, Expires: k.Expires})
	}
	if a == nil {
		return next
	}
	if r.Hidden {
		next.VisibleAt = a.visibleAt()
	}
	hasLost := false
	for _, k := range a.Keys {
		fingerprint := protocol.Fingerprint(k.Public)
		switch _, found := next.key(fingerprint); {
		case found:
		case r.Gone(fingerprint, k.Channels):
			hasLost = true
		case len(next.Keys) < 2*discovery.MaxKeys:
			k.LastSeen = cmp.Or(k.LastSeen, a.At)
			next.Keys = append(next.Keys, k)
		}
	}
	if r.Silence() != nil && len(r.Keys) == 0 && !hasLost {
		return a
	}
	return next
}

// visibleAt returns when the mirror last saw the domain itself, or zero.
func (a *answer) visibleAt() time.Time {
	if a.Hidden {
		return a.VisibleAt
	}
	return a.At
}

func (a *answer) report(domain string) *discovery.Report {
	r := &discovery.Report{
		Domain: domain, Agreement: a.Agreement, Hidden: a.Hidden, FetchedAt: a.At, ExpiresAt: a.At.Add(askEvery),
	}
	for _, k := range a.Keys {
		r.Keys = append(r.Keys, k.published())
	}
	r.WellKnown = a.WellKnown.report(protocol.WellKnown, r)
	r.DNS = a.DNS.report(protocol.DNS, r)
	return r
}

func (c channel) report(name protocol.Channel, whole *discovery.Report) discovery.ChannelReport {
	r := discovery.ChannelReport{
		Status: c.Status, Where: c.Where, DNSSEC: c.DNSSEC, Detail: "as this mirror last found it",
		FetchedAt: whole.FetchedAt, ExpiresAt: whole.ExpiresAt,
	}
	if whole.Hidden && len(whole.Keys) > 0 {
		r.Detail = "as this mirror's named nodes see it, because its resolver hides the domain"
	}
	for _, k := range whole.Keys {
		if slices.Contains(k.Channels, name) {
			k.Channels = nil // only the whole report names them
			r.Keys = append(r.Keys, k)
		}
	}
	return r
}
