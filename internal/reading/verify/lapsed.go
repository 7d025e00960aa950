package verify

import (
	"context"

	"mirnode/client"
	"mirnode/internal/reading/position"
)

// hasLapsed reports whether the node says that a contradicted statement's domain has lapsed, and the domain
// agrees. Any key or token counts against that, because a node can invent an issuer for a living domain.
func (c *check) hasLapsed(ctx context.Context, domains *Domains, said *position.Said) bool {
	then := said.Assertion.DomainWhenLogged
	if then == nil || then.Change != client.DomainLapsed || then.MovedTo != "" {
		return false
	}
	if published := c.published[said.Domain](); len(published.fingerprints)+len(published.ended) > 0 {
		return false
	}
	return domains.local || domains.lacksTokens(ctx, said.Domain) // the reader's own mirror has looked for the token
}
