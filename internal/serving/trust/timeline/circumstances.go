package timeline

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"mirnode/internal/reading/keyend"
)

// Circumstances are what [Verdicts] needs to know from the sightings of a domain's keys. Those have to be read
// from the store, so a node keeps this summary, and can apply each new declaration at once.
type Circumstances struct {
	keys      map[string]publication // of the signers of notices, and their successors
	standings map[report]standing    // where the signer is older
	vouched   []Handover             // as in Issued, sorted
	watched   bool
}

// publication is what this node or a quorum has seen of a key.
type publication struct {
	seen     bool
	ended    time.Time // by its removal or expiry; zero if it has not
	longGone bool      // a revocation would cancel nothing by now
}

// Unpublished returns when the signer of a notice was removed or expired, or the zero time.
func (c Circumstances) Unpublished(signer string) time.Time { return c.keys[signer].ended }

// Watched reports whether a verdict may depend on what the domain publishes now.
func (c Circumstances) Watched() bool { return c.watched }

// Equal reports whether nothing has changed that matters to a verdict.
func (c Circumstances) Equal(other Circumstances) bool {
	return maps.Equal(c.keys, other.keys) && maps.Equal(c.standings, other.standings) &&
		slices.Equal(c.vouched, other.vouched)
}

// Circumstances summarises the evidence about the keys on which the domain's notices depend.
func (d *Domain) Circumstances(vouches []Vouch) Circumstances {
	c := Circumstances{keys: map[string]publication{}, standings: d.standings()}
	c.watched = len(c.standings) > 0
	c.vouched = slices.SortedFunc(slices.Values(d.e.Issued.Vouched), func(a, b Handover) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To))
	})
	vouching := relation{}
	for _, v := range vouches {
		vouching[v.From] = append(vouching[v.From], v.To)
	}
	for _, r := range d.e.Declared.reports() {
		c.watched = c.watched || !d.key(r.signer).Revoked.IsZero()
		for _, key := range slices.Concat(d.successors.from(r.signer), follow([]relation{d.successors, vouching}, r.signer)) {
			c.keys[key] = d.publication(key)
		}
	}
	return c
}

func (d *Domain) publication(fingerprint string) publication {
	key := d.key(fingerprint)
	if key.LastSeen.IsZero() { // a look-up that missed the key may have come before its publication
		return publication{}
	}
	ended := key.Unpublished(d.e.Now)
	if !passed(key.Expires, d.e.Now).IsZero() {
		// The notice's own submission may have shown the expiry to one node, and its peers saw it only afterwards.
		ended = keyend.Earliest(ended, key.Lapses)
	}
	return publication{seen: true, ended: ended, longGone: tooLateToCancel(ended, d.e.Now)}
}
