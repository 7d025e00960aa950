package checklist

import (
	"mirnode/client"
	"mirnode/internal/reading/position"
)

// SignedBeforeDomain reports whether an issuer should sign an active assertion again, so that readers
// see the domain which it has verified since. That leaves out what a thief or an earlier home may have
// signed, and what the node withholds, because nobody should repeat those unread.
func SignedBeforeDomain(a *client.Assertion) bool {
	lacksDomain := a.DomainWhenLogged != nil && a.DomainWhenLogged.Change == client.DomainAdded
	suspect := position.DuringTheft(a) || a.Issuer.AfterMove
	return lacksDomain && !a.Revoked && !suspect && a.Withheld == nil
}
