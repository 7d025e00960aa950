package position

import (
	"slices"

	"mirnode/client"
)

// noteSilence marks an answer that a silent node could change. A statement depends on its issuer's
// home, and a miss depends on every node.
func (a *Answer) noteSilence() {
	affected := SilenceBehindMiss(a) != nil || len(FromSilentHomes(a)) > 0
	if affected && !a.Incomplete {
		a.Incomplete, a.OnlySilence = true, true
	}
}

// SilenceBehindMiss returns the silent nodes if the answer shows no statement, and otherwise nil.
func SilenceBehindMiss(a *Answer) *client.Silence {
	if c := a.Evidence.Lookup.Coverage; c != nil && len(a.Shown) == 0 {
		return c.Silent
	}
	return nil
}

// FromSilentHomes returns the shown statements whose issuers' latest records the node may have missed.
func FromSilentHomes(a *Answer) (found []*Said) {
	for _, said := range a.Shown {
		names := func(c *client.Coverage) bool {
			return c != nil && slices.Contains(c.StaleHomes, said.Assertion.Issuer.Home)
		}
		if names(a.Evidence.Lookup.Coverage) || names(a.Evidence.Similar.Coverage) {
			found = append(found, said)
		}
	}
	return found
}
