package savedproof

import (
	"context"
	"encoding/json"
	"slices"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
	"mirnode/store"
)

// addEvidence adds what a reader needs to decide whose statement an assertion is: the keys of the
// issuer's domain, and the records about the issuer's keys. A reader says so if they are missing, so a
// failure is no error. It returns the number of bytes that it has added.
func (g *gathering) addEvidence(ctx context.Context, answer []byte) (added int) {
	var proven client.ProvenAssertion
	if json.Unmarshal(answer, &proven) != nil {
		return 0
	}
	records := []string{proven.Proof.Issuer}
	if moved := proven.Proof.Migration; moved != nil {
		records = append(records, moved.Issuers...)
	}
	for _, text := range records {
		issuer, err := protocol.ParseIssuer([]byte(text))
		if err != nil {
			continue
		}
		// The home may have dropped or replaced the domain, while that domain goes on naming the issuer.
		held := position.FindingOf(&proven.Assertion, nil).Domain
		if held == "" && issuer.Domain == "" || g.known[issuer.ID] && held == issuer.Domain {
			continue
		}
		evidence, _ := g.Index.Evidence(ctx, issuer)
		for _, domain := range slices.Compact([]string{issuer.Domain, held}) {
			if domain != "" && proven.Assertion.Issuer.HasAnchoredKey {
				g.addDomainKeys(ctx, domain, issuer, evidence)
			}
		}
		if g.known[issuer.ID] {
			continue
		}
		g.known[issuer.ID] = true
		for _, record := range evidence {
			g.saved.Evidence = append(g.saved.Evidence, string(record.Raw()))
			added += len(record.Raw())
		}
	}
	return added
}

// addDomainKeys adds the keys that an issuer's domain publishes. Those that are not the issuer's matter
// only if they may have signed a compromise notice.
func (g *gathering) addDomainKeys(
	ctx context.Context, domain string, issuer *protocol.Issuer, evidence []store.LoggedDeclaration,
) {
	report, err := g.Keys.Report(ctx, g.asker, domain)
	if err != nil {
		return
	}
	theft := slices.ContainsFunc(evidence, func(record store.LoggedDeclaration) bool {
		return record.Kind() == protocol.KindKeyCompromise
	})
	g.addKeys(domain, slices.DeleteFunc(slices.Clone(report.Keys), func(key protocol.DomainKey) bool {
		_, listed := issuer.Key(key.Fingerprint)
		return !listed && !theft
	})...)
}
