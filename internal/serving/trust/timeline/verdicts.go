package timeline

import (
	"slices"

	"mirnode/client"
)

// This file states the decided notices in the terms of the API.

// thefts returns those of the notices about one key that are the latest to count for some record. It is not nil.
func (j *judge) thefts(about []*notice) []client.Theft {
	thefts := []client.Theft{}
	dated := map[string]bool{} // the issuers that a later notice covers
	for _, n := range slices.Backward(about) {
		issuers := slices.DeleteFunc(slices.Clone(n.scope.issuers), func(issuer string) bool { return dated[issuer] })
		if n.state != counts || (!n.scope.all && len(issuers) == 0) {
			continue
		}
		thefts = append(thefts, client.Theft{
			Since: n.from, LoggedAt: n.Logged, SignedBy: n.Other, Basis: n.basis, Issuers: issuers,
			RevocationCancels: j.revocationCancels(n),
		})
		if n.scope.all {
			break
		}
		for _, issuer := range issuers {
			dated[issuer] = true
		}
	}
	slices.Reverse(thefts)
	return thefts
}

// listed returns the latest notice of each signer about a key. One that does not count never replaces one
// that does, so that the signer's thief cannot hide it.
func (j *judge) listed(all notices, key string) (listed []client.CompromiseNotice) {
	counting := map[Declaration]bool{}
	for _, n := range all[key] {
		counting[n.Declaration] = counting[n.Declaration] || n.state == counts
	}
	last := map[string]*notice{} // by signer
	for _, n := range all[key] {
		before := last[n.Other]
		replaces := before == nil || counting[n.Declaration] || !counting[before.Declaration]
		if replaces && n.basis != client.BasisVouching { // the same declaration is also there as a report
			last[n.Other] = n
		}
	}
	for _, n := range all[key] {
		if last[n.Other] == n {
			listed = append(listed, j.describe(all, n))
		}
	}
	return listed
}

func (j *judge) describe(all notices, n *notice) client.CompromiseNotice {
	described := client.CompromiseNotice{
		Since: n.Since, LoggedAt: n.Logged, SignedBy: n.Other, Unmet: n.unmet,
		Linked: n.basis == client.BasisLinked, SignerRevoked: !j.declared.revoked(n.Other).IsZero(),
	}
	switch {
	case described.Linked || n.unmet == client.UnmetNotOlder:
	case n.state == counts:
		described.Disowns = true
	case all.stateOf(n) == void:
		described.Unmet = client.UnmetSignerEnded
	}
	return described
}
