package hosted_test

import (
	"encoding/hex"
	"fmt"
	"testing"
	"time"

	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// TestInStore repeats the main operations with a real store, and again after reopening it.
func TestInStore(t *testing.T) {
	dir, dns := t.TempDir(), newFakes(t)
	origin := protocol.Origin{Domain: home, Network: protocol.Development, Epoch: 1}
	signer, err := translog.NewSigner(origin.String(), nodeKey)
	if err != nil {
		t.Fatal(err)
	}
	open := func() (*store.Store, *hosted.Issuers, *issuers.Directory) {
		var directory *issuers.Directory
		s, err := store.Open(dir, store.Options{
			Log:     &store.LogOptions{Origin: origin, Signer: signer},
			Learned: func(r protocol.Record) { directory.Learned(r) },
		})
		if err != nil {
			t.Fatal(err)
		}
		if directory, err = issuers.New(issuers.Options{Store: s, DNS: dns, Keys: dns, Home: home}); err != nil {
			t.Fatal(err)
		}
		h, err := hosted.New(t.Context(), hosted.Options{
			Store: s, Directory: directory, DNS: dns, Home: home, Network: protocol.Development,
			Sign:   func(d protocol.IssuerDraft) (*protocol.Issuer, error) { return d.Sign(nodeKey) },
			Policy: hosted.Policy{ActivityAssertions: 2, ActivityDays: 1},
		})
		if err != nil {
			t.Fatal(err)
		}
		return s, h, directory
	}
	s, h, _ := open()
	id, secret := create(t, h, "News")
	p := ed25519Pair(1)
	key, err := addKey(t, h, id, p)
	if err != nil {
		t.Fatal(err)
	}
	var first protocol.Record
	for n := range 3 {
		payload :=
			fmt.Sprintf(`{"artifactHash":"%064x","issuerId":%q,"timestamp":"%s","type":"ISSUED_BY","version":1}`,
				n, id, now().Format(time.RFC3339))
		sig, err := protocol.ParseSignature(protocol.Ed25519, p.sign([]byte(payload)))
		if err != nil {
			t.Fatal(err)
		}
		assertion, err := protocol.NewAssertion([]byte(payload), key.Fingerprint, sig, nil)
		if err != nil {
			t.Fatal(err)
		}
		if first == nil {
			first = assertion
		}
		if _, err := s.AppendRecords(t.Context(), []store.RecordToAppend{{Record: assertion}}); err != nil {
			t.Fatal(err)
		}
	}
	if check, err := h.CheckActivity(t.Context(), id); err != nil || check.Counted != 3 || check.Disputed != "" ||
		check.Verified || time.Since(check.First) > time.Hour {
		t.Errorf("activity: %+v, %v", check, err)
	}
	disputeFor(t, s, first)
	if check, err := h.CheckActivity(t.Context(), id); err != nil ||
		check.Disputed != first.(*protocol.Assertion).ID() {
		t.Errorf("disputed activity: %+v, %v", check, err)
	}
	dns.verify(t, h, id, "news.example")
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}

	s, h, directory := open()
	defer func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}()
	if caller, err := h.Authenticate(secret); err != nil || caller.Issuer != id {
		t.Errorf("after a restart: %+v, %v", caller, err)
	}
	view := issuerOf(t, h, id)
	if r := view.Record; r.Status != protocol.IssuerVerified || r.Sequence != 3 || len(r.Keys) != 1 ||
		view.DomainChecked.IsZero() {
		t.Errorf("after a restart: %s, sequence %d, %d keys, %+v", r.Status, r.Sequence, len(r.Keys), view)
	}
	if state, err := directory.Issuer(t.Context(), id); err != nil || state.Verified {
		t.Errorf("the domain is confirmed although the directory's Run never saved it: %+v, %v", state, err)
	}
	if _, err := h.SetName(t.Context(), id, "Daily News"); err != nil {
		t.Error(err)
	}
	if state, err := directory.Issuer(t.Context(), id); err != nil || state.Record.Name != "Daily News" {
		t.Errorf("the directory does not have the new name: %v", err)
	}
}

// disputeFor appends another issuer's dispute of an assertion.
func disputeFor(t *testing.T, s *store.Store, of protocol.Record) {
	t.Helper()
	assertion := of.(*protocol.Assertion)
	other := protocol.IssuerID("node2.test", "00112233445566778899aabbccddeeff")
	payload :=
		fmt.Sprintf(`{"artifactHash":%q,"disputes":%q,"issuerId":%q,"timestamp":"%s","type":"DISPUTE","version":1}`,
			hex.EncodeToString(assertion.Payload.Artifact[:]), assertion.ID(), other, now().Format(time.RFC3339))
	disputing, err := protocol.NewAssertion([]byte(payload), assertion.KeyFingerprint, assertion.Signature(), nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.AppendRecords(t.Context(), []store.RecordToAppend{{Record: disputing}}); err != nil {
		t.Fatal(err)
	}
}
