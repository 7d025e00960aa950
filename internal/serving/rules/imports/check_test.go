package imports_test

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/rules/imports"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// oneStatement answers every look-up by hash with the same assertion.
type oneStatement struct {
	imports.Lookups
	assertion client.Assertion
}

func (o *oneStatement) AppendLookup(context.Context, []byte, [32]byte, client.Filter, string) ([]byte, error) {
	return json.Marshal(map[string]any{"assertions": []client.Assertion{o.assertion}})
}

func TestAHomeCannotDenyAFileForItsIssuer(t *testing.T) {
	issuer := client.Issuer{ID: "issuer_news", HasAnchoredKey: true, Verification: &client.Verification{
		By: protocol.ByDomain, Domain: "news.example", Since: time.Unix(1e9, 0),
	}}
	for anchor, want := range map[string]bool{client.AnchorDomain: true, client.AnchorHome: false} {
		denial := client.Assertion{ID: "assertion_1", Type: protocol.NotIssuedBy, Issuer: issuer, Anchor: anchor}
		checker := imports.Checker{Names: unnamed{}, Lookups: &oneStatement{assertion: denial}}
		caller := &hosted.Caller{Issuer: issuer.ID, Domain: "news.example"}
		status, err := checker.Check(t.Context(), caller, protocol.IssuedBy, imports.File{})
		if got := status.Opposite != nil; err != nil || got != want {
			t.Errorf("a denial by a key that the %s vouches for stands in the way: %t (%v), want %t", anchor, got, err, want)
		}
	}
}

// unnamed is an issuer that has said nothing privately about its files.
type unnamed struct{}

func (unnamed) FileName(context.Context, string, [32]byte) (string, error) { return "", nil }

func (unnamed) NoContentCode(context.Context, string, [32]byte) (bool, error) { return false, nil }
