package hosted_test

import (
	"path/filepath"
	"testing"

	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/testkit/fixture"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// TestIssuerOfTheFirstRelease opens what the first release (e69e753) stored: the API key that it gave
// the issuer is good, and can do all that it could.
func TestIssuerOfTheFirstRelease(t *testing.T) {
	const id, key = "issuer_b2324f35e7cdb78144aee6f302b4364e", "mir_dev_BIFTOGqnF5RX1TsYZNd3bblWOsOHHPSeWu0ouPXmMw1"
	dir, dns := t.TempDir(), newFakes(t)
	fixture.Unpack(t, filepath.Join("testdata", "e69e753"), dir)
	origin := protocol.Origin{Domain: home, Network: protocol.Development, Epoch: 1}
	signer, err := translog.NewSigner(origin.String(), nodeKey)
	if err != nil {
		t.Fatal(err)
	}
	s, err := store.Open(dir, store.Options{Log: &store.LogOptions{Origin: origin, Signer: signer}})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}()
	directory, err := issuers.New(issuers.Options{Store: s, DNS: dns, Keys: dns, Home: home})
	if err != nil {
		t.Fatal(err)
	}
	h, err := hosted.New(t.Context(), hosted.Options{
		Store: s, Directory: directory, DNS: dns, Home: home, Network: protocol.Development,
		Sign: func(d protocol.IssuerDraft) (*protocol.Issuer, error) { return d.Sign(nodeKey) },
	})
	if err != nil {
		t.Fatal(err)
	}
	caller, err := h.Authenticate(key)
	if err != nil || caller.Issuer != id || !caller.Has(hosted.ScopeLookup) || !caller.Has(hosted.ScopeWrite) || !caller.Has(hosted.ScopeManage) {
		t.Errorf("Authenticate() = %+v, %v, want the issuer with the scopes lookup, write and manage", caller, err)
	}
	if r := issuerOf(t, h, id).Record; r.Name != "Demo News" || r.Status != protocol.IssuerVerified || len(r.Keys) != 1 {
		t.Errorf("the record is %+v, want Demo News, verified, with one key", r)
	}
	if keys, err := h.APIKeys(t.Context(), id); err != nil || len(keys) != 1 || keys[0].Label != "first" {
		t.Errorf("APIKeys() = %+v, %v, want the first key", keys, err)
	}
}
