package hosted_test

import (
	"bytes"
	"errors"
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// TestCreatorsAndLimitsOutlastARestart also moves an issuer back into its former organisation, which
// must not revive the reach of its keys: they may have changed hands meanwhile.
func TestCreatorsAndLimitsOutlastARestart(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	issuer, old, err := h.CreateFor(hosted.WithCaller(t.Context(), hosted.Caller{Account: "acc_1"}), press, "News", true)
	if err != nil {
		t.Fatal(err)
	}
	id := issuer.Record.ID
	err = errors.Join(h.SetOrganisation(t.Context(), id, ""), h.SetOrganisation(t.Context(), id, press))
	fresh, _, failed := h.GiveAPIKey(t.Context(), id, "", hosted.OwnerScopes(), time.Time{})
	if err := errors.Join(err, failed); err != nil {
		t.Fatal(err)
	}

	h = f.open(t)
	if c, err := h.Authenticate(old); err != nil || c.Account != "acc_1" || !c.IssuerOnly {
		t.Errorf("the key from before the moves: %+v, %v", c, err)
	}
	if c, err := h.Authenticate(fresh); err != nil || c.Account != "" || c.IssuerOnly {
		t.Errorf("the operator's key from after them: %+v, %v", c, err)
	}
}

func TestEndedKeysOutlastARestart(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	id, live := create(t, h, "News")
	var revoked []string
	for range 101 {
		secret, key, err := h.GiveAPIKey(t.Context(), id, "Till", hosted.OwnerScopes(), time.Time{})
		if err := errors.Join(err, h.RevokeAPIKey(t.Context(), id, key.ID)); err != nil {
			t.Fatal(err)
		}
		revoked = append(revoked, secret)
	}
	for _, h := range []*hosted.Issuers{h, f.open(t)} {
		for _, c := range []struct {
			name, key string
			due       bool
		}{
			{"a key in use", live, false},
			{"a forgotten key", revoked[0], false},
			{"a revoked key", revoked[1], true},
			{"the same key again", revoked[1], false},
		} {
			if owner, due := h.ReportEndedKey(c.key); due != c.due || (due && owner.Issuer != id) {
				t.Errorf("ReportEndedKey(%s) = %+v, %t, want %t", c.name, owner, due, c.due)
			}
		}
		if _, err := h.Authenticate(revoked[1]); err == nil {
			t.Error("Authenticate(a revoked key) succeeded, want a refusal")
		}
	}
}

func TestStoredLabelsAreShownHarmlessly(t *testing.T) {
	f := newFakes(t)
	id, _ := create(t, f.open(t), "News")
	f.set(func() { f.state[id] = bytes.Replace(f.state[id], []byte(`"first"`), []byte(`"a\u202eb"`), 1) })
	if keys, err := f.open(t).APIKeys(t.Context(), id); err != nil || keys[0].Label != "a\ufffdb" {
		t.Errorf("APIKeys() = %+v, %v, want the label's control character replaced", keys, err)
	}
}

func TestIssuersCountAgainstTheirCreator(t *testing.T) {
	f := newFakes(t)
	small := func(o *hosted.Options) { o.Policy.PerOrganisation = 1 }
	h := f.open(t, small)
	createAs := func(account string) (string, error) {
		issuer, _, err := h.CreateFor(hosted.WithCaller(t.Context(), hosted.Caller{Account: account}), press, "News", true)
		if err != nil {
			return "", err
		}
		return issuer.Record.ID, h.SetOrganisation(t.Context(), issuer.Record.ID, "") // as deleting it does
	}
	for range 5 {
		if _, err := createAs("acc_flood"); err != nil {
			t.Fatal(err)
		}
	}
	h = f.open(t, small)
	_, err := createAs("acc_flood")
	wantKind(t, "a sixth issuer, after a restart", err, refusal.Forbidden)
	other, err := createAs("acc_other")
	if err != nil {
		t.Fatal(err)
	}

	status := func(id string) protocol.IssuerStatus {
		issuer, err := h.Issuer(t.Context(), id)
		if err != nil {
			t.Fatal(err)
		}
		return issuer.Record.Status
	}
	create(t, h, "The operator's")
	if ids, err := h.SuspendCreatedBy(t.Context(), "", "flood"); err != nil || len(ids) > 0 {
		t.Errorf("no account has created %v: %v", ids, err)
	}
	ids, err := h.SuspendCreatedBy(t.Context(), "acc_flood", "flood")
	if err != nil || len(ids) != 5 || status(other) != protocol.IssuerUnverified {
		t.Fatalf("suspended %v: %v", ids, err)
	}
	for _, id := range ids {
		if got := status(id); got != protocol.IssuerSuspended {
			t.Errorf("%s is %s", id, got)
		}
	}

	if _, err := h.SuspendCreatedBy(t.Context(), "acc_other", ""); err != nil {
		t.Fatal(err)
	}
	_, err = createAs("acc_other")
	wantKind(t, "an issuer of a suspended account", err, refusal.Forbidden)
	if _, err := h.SetStatus(t.Context(), other, protocol.IssuerUnverified, ""); err != nil {
		t.Fatal(err)
	}
	if _, err := createAs("acc_other"); err != nil {
		t.Errorf("after its issuer was reinstated: %v", err)
	}
}

func TestARotatedKeyStaysTheSameMaker(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	id, secret := create(t, h, "News")
	first, err := h.Authenticate(secret)
	if err != nil {
		t.Fatal(err)
	}
	keyID := first.KeyID
	for _, overlap := range []time.Duration{time.Hour, time.Hour, 0} {
		secret, key, err := h.RotateAPIKey(t.Context(), id, keyID, overlap)
		if err != nil {
			t.Fatal(err)
		}
		if keyID = key.ID; overlap > 0 { // as if an earlier release had written the document
			f.state[id] = bytes.ReplaceAll(f.state[id], []byte(`"first":`), []byte(`"unknown":`))
		}
		h = f.open(t)
		if c, err := h.Authenticate(secret); err != nil || c.Maker() != first.Maker() {
			t.Errorf("after a rotation with the overlap %v, the maker is %s, %v, want %s", overlap, c.Maker(), err, first.Maker())
		}
	}
}
