package partner

import (
	"context"
	"slices"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/events"
)

// ErasureKeys returns the private keys that an issuer has to save before [Events.WithdrawKeys], because
// nothing else can erase its public events. Like that call, it needs no verified domain. It needs the
// master key only if there is something to save.
func (e *Events) ErasureKeys(ctx context.Context, issuer string) (client.ExportedEventKeys, error) {
	answer := client.ExportedEventKeys{PrivateKeys: []string{}, ErasureKeys: []client.ErasureKey{}}
	if e.Service == nil {
		return answer, refusal.ErrNoHome
	}
	for _, domain := range slices.Sorted(slices.Values(e.Service.Domains(issuer))) {
		needed, err := e.mayHavePublished(ctx, issuer, domain)
		if err != nil {
			return answer, err
		}
		if !needed {
			continue
		}
		keys, err := e.Service.ExportAll(issuer, domain)
		if err != nil {
			return answer, err
		}
		answer.ErasureKeys = append(answer.ErasureKeys, keys...)
	}
	return answer, nil
}

// mayHavePublished reports whether any key that the node holds for a domain may have signed a public claim.
// The choice of public events is enough, because such a claim may be on its way into the store.
func (e *Events) mayHavePublished(ctx context.Context, issuer, domain string) (bool, error) {
	if !e.Service.HasSigned(issuer, domain) {
		return false, nil
	}
	if e.Service.Visibility(issuer, domain) == events.Public {
		return true, nil
	}
	return hasPublicClaims(ctx, e.Claims, domain)
}
