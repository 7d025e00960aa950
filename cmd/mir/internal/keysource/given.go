package keysource

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"mirnode/client"
	"mirnode/protocol"
	"mirnode/verifier"
)

// givenKeys are the keys of a file, as a source for claims. It is immutable.
type givenKeys struct {
	keys    []protocol.DomainKey
	all     verifier.KeySource
	domains map[string][]string // by fingerprint; a key that has "" among them counts for any domain
	revoked []string            // fingerprints
}

// FindKey returns a key unless the file says that it is another domain's, or revoked.
func (g *givenKeys) FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	owners := g.domains[fingerprint]
	switch {
	case slices.Contains(g.revoked, fingerprint):
		return protocol.FoundKey{}, verifier.RevokedKey(domain)
	case owners != nil && !slices.Contains(owners, "") && !slices.Contains(owners, domain):
		return protocol.FoundKey{}, &protocol.Error{
			Code:    protocol.KeyNotFound,
			Message: fmt.Sprintf("the given key with this fingerprint belongs to %s, and not to %s", owners[0], domain),
			Hint:    "A key signs only for the domain that its record names.",
		}
	}
	return g.all.FindKey(ctx, domain, fingerprint)
}

// revokedIn returns the fingerprints of the revoked keys in a node's answer about a domain's keys. Any
// other file has none.
func revokedIn(data []byte) (fingerprints []string) {
	var answer struct {
		KeyFacts []client.KeyFacts `json:"keyFacts"`
	}
	if json.Unmarshal(data, &answer) != nil {
		return nil
	}
	for _, facts := range answer.KeyFacts {
		if !facts.RevokedAt.IsZero() {
			fingerprints = append(fingerprints, facts.Fingerprint)
		}
	}
	return fingerprints
}
