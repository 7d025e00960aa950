package issuers

import (
	"slices"

	"mirnode/internal/serving/trust/anchors"
	"mirnode/protocol"
)

// oneOwner reports whether two IDs are known to speak for one owner, so that they are not namesakes.
// The caller holds mu.
//
// Two domains show that by publishing the same key. But anybody can publish somebody else's key, so the
// later of the two issuers must also have no key that the earlier domain has not vouched for.
func (d *Directory) oneOwner(a, b string) bool {
	if d.sameParty(a, b) {
		return true
	}
	first, second := d.byIssuer[a], d.byIssuer[b]
	if first == nil || second == nil || len(first.keys) == 0 || len(second.keys) == 0 {
		return false
	}
	if !slices.ContainsFunc(first.anchors, func(key string) bool { return slices.Contains(second.anchors, key) }) {
		return false
	}
	if second.age().since.Before(first.age().since) {
		first, second = second, first
	}
	return !slices.ContainsFunc(second.keys, func(key string) bool { return !d.vouchesFor(first, second, key) })
}

// vouchesFor reports whether the domain of one check has ever vouched for a key of another, or for a key
// that has endorsed it there.
func (d *Directory) vouchesFor(voucher, holder *domainCheck, key string) bool {
	vouched, held := d.options.Anchors.Of(voucher.id), d.options.Anchors.Of(holder.id)
	for range protocol.MaxIssuerKeys {
		ever := anchors.Signature{Key: key} // every anchor covers a signature of the zero time
		if vouched.Vouched(voucher.domain, key, ever.Logged) {
			return true
		}
		if key = held.Anchor(holder.domain, ever).EndorsedBy; key == "" {
			break
		}
	}
	return false
}

func fingerprintsOf(record *protocol.Issuer) []string {
	fingerprints := make([]string, len(record.Keys))
	for i := range record.Keys {
		fingerprints[i] = record.Keys[i].Fingerprint
	}
	return fingerprints
}
