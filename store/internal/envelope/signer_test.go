package envelope_test

import (
	"strings"
	"testing"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
)

// Metadata cannot pass for the claim's own members, wherever it stands.
func TestClaimSigner(t *testing.T) {
	for _, metadata := range []string{
		`{}`, `{"domain":"evil.example"}`, `{"subdomain":"evil.example"}`, `{"a":"romain"}`,
		`{"keyFingerprint":"00"}`, `{"Fingerprint":"00"}`, `{"\u0064omain":"evil.example"}`,
	} {
		members := `"mir":1,"type":"mir.account.created","domain":"Shop.Example","subject":"%s",` +
			`"timestamp":"2026-02-16T15:30:00Z","keyFingerprint":"%s","sig":"%s"`
		for _, text := range []string{
			`{"metadata":` + metadata + `,` + members + `}`, `{` + members + `,"metadata":` + metadata + `}`,
		} {
			record := envelope.Record{Kind: protocol.KindClaim, Raw: parse(t, text).Raw()}
			domain, fingerprint := record.ClaimSigner()
			if !strings.EqualFold(string(domain), "shop.example") || string(fingerprint) != strings.Repeat("cd", 32) {
				t.Errorf("%s is signed by %s with %s", text, domain, fingerprint)
			}
		}
	}
}
