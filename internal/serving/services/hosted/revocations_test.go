package hosted_test

import (
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/restore/restoretest"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
	"mirnode/store"
)

// restorable opens hosted issuers with a journal. backUp copies their data, and returns a function
// that starts them from that copy, without peers.
func restorable(t *testing.T) (f *fakes, h *hosted.Issuers, backUp func() (restore func() *hosted.Issuers)) {
	file := filepath.Join(t.TempDir(), "revocations")
	journal := func(o *hosted.Options) { o.Revocations = restoretest.Open(t, file) }
	f = newFakes(t)
	return f, f.open(t, journal), func() func() *hosted.Issuers {
		copied := newFakes(t)
		copied.log, copied.state = slices.Clone(f.log), maps.Clone(f.state)
		return func() *hosted.Issuers {
			restored := copied.open(t, journal)
			_, err := restored.ReapplyRevocations(t.Context())
			succeed(t, err)
			return restored
		}
	}
}

func succeed(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func TestARestoreBringsBackNoAPIKey(t *testing.T) {
	_, h, backUp := restorable(t)
	ctx, organisation := t.Context(), "org_"+strings.Repeat("a", 32)
	id, kept := create(t, h, "Harbour News")
	moved, _ := create(t, h, "Harbour Sport")
	secrets, ids := map[string]string{}, map[string]string{}
	for _, label := range []string{"revoked", "rotated", "overlapping"} {
		secret, key, err := h.GiveAPIKey(ctx, id, label, hosted.OwnerScopes(), time.Time{})
		succeed(t, err)
		secrets[label], ids[label] = secret, key.ID
	}
	succeed(t, h.SetOrganisation(ctx, moved, organisation))
	restore := backUp()
	_, _, atOnce := h.RotateAPIKey(ctx, id, ids["rotated"], 0)
	_, successor, later := h.RotateAPIKey(ctx, id, ids["overlapping"], time.Hour)
	succeed(t, atOnce, later, h.RevokeAPIKey(ctx, id, ids["revoked"]), h.SetOrganisation(ctx, moved, ""))

	h = restore()
	for label, want := range map[string]refusal.Kind{
		"revoked": refusal.Unauthenticated, "rotated": refusal.Unauthenticated, "overlapping": 0,
	} {
		_, err := h.Authenticate(secrets[label])
		wantKind(t, label, err, want)
	}
	_, err := h.Authenticate(kept)
	wantKind(t, "the key that was left alone", err, 0)
	if keys := issuerOf(t, h, id).APIKeys; len(keys) != 2 || !keys[1].Expires.Equal(successor.Created.Add(time.Hour)) {
		t.Errorf("the overlap does not end: %+v", keys)
	}
	if h.OrganisationOf(moved) != "" || len(h.OfOrganisation(organisation)) != 0 {
		t.Error("the issuer is back in its organisation")
	}
}

func TestARestoreWithoutPeersLiftsNoRestriction(t *testing.T) {
	f, h, backUp := restorable(t)
	ctx := t.Context()
	suspended, _ := create(t, h, "Suspended")
	pardoned, _ := create(t, h, "Pardoned")
	unverified, _ := create(t, h, "Unverified")
	robbed, _ := create(t, h, "Robbed")
	f.verify(t, h, unverified, "harbour.example")
	challenge, _, err := h.Challenge(ctx, robbed)
	stolen := ed25519Pair(1)
	key, added := h.AddKey(ctx, robbed, "", stolen.public, challenge, stolen.sign(protocol.PossessionText(robbed, challenge)))
	succeed(t, err, added)
	restore := backUp()
	set := func(id string, status protocol.IssuerStatus) {
		_, err := h.SetStatus(ctx, id, status, "")
		succeed(t, err)
	}
	set(suspended, protocol.IssuerSuspended)
	set(pardoned, protocol.IssuerSuspended)
	set(pardoned, protocol.IssuerUnverified)
	set(unverified, protocol.IssuerUnverified)
	_, err = h.RevokeKey(ctx, robbed, key.Fingerprint, key.Created)
	succeed(t, err)

	h = restore()
	wantKind(t, "suspended, before its record is corrected", h.May(suspended, hosted.ActionCreate), refusal.Forbidden)
	wantKind(t, "pardoned", h.May(pardoned, hosted.ActionCreate), 0)
	release, err := h.LockRecord(ctx, robbed) // as before an assertion is verified
	succeed(t, err)
	release()
	if k := issuerOf(t, h, robbed).Record.Keys[0]; k.RevokedAt.IsZero() || !k.CompromisedAt.Equal(key.Created) {
		t.Errorf("the stolen key: %+v", k)
	}
	for _, want := range []int{2, 0} {
		if changed, err := h.ReapplyToRecords(ctx); changed != want || err != nil {
			t.Errorf("%d records were appended, want %d: %v", changed, want, err)
		}
	}
	if a, b := issuerOf(t, h, suspended).Record, issuerOf(t, h, unverified).Record; a.Status != protocol.IssuerSuspended ||
		b.Status != protocol.IssuerUnverified || b.Domain != "" {
		t.Errorf("%+v\n%+v", a, b)
	}
	set(suspended, protocol.IssuerUnverified)
	wantKind(t, "after the operator has lifted the suspension", h.May(suspended, hosted.ActionCreate), 0)
}

func TestARequestThatTheLogRefusesChangesNothing(t *testing.T) {
	f, ctx := newFakes(t), t.Context()
	h := f.open(t, func(o *hosted.Options) {
		o.Revocations = restoretest.Open(t, filepath.Join(t.TempDir(), "revocations"))
	})
	id, _ := create(t, h, "Harbour News")
	first, err := addKey(t, h, id, ed25519Pair(1))
	succeed(t, err)
	challenge, _, err := h.Challenge(ctx, id)
	succeed(t, err)
	addSecond := func() error {
		second := ed25519Pair(2)
		_, err := h.AddKey(ctx, id, "", second.public, challenge, second.sign(protocol.PossessionText(id, challenge)))
		return err
	}

	f.failAppend = store.ErrNotConfirmed
	if _, err := h.RevokeKey(ctx, id, first.Fingerprint, time.Time{}); !errors.Is(err, store.ErrNotConfirmed) {
		t.Errorf("RevokeKey while the log is closed = %v, want %v", err, store.ErrNotConfirmed)
	}
	if err := addSecond(); !errors.Is(err, store.ErrNotConfirmed) {
		t.Errorf("AddKey while the log is closed = %v, want %v", err, store.ErrNotConfirmed)
	}

	f.failAppend = nil
	if changed, err := h.ReapplyToRecords(ctx); changed != 0 || err != nil {
		t.Errorf("ReapplyToRecords = %d, %v, want the refused revocation to change no record", changed, err)
	}
	if err := addSecond(); err != nil {
		t.Errorf("AddKey again with the same challenge = %v, want success", err)
	}
}

// A failed append leaves what a crash between the journal and the log does.
func TestAnInterruptedChangeOfDomainKeepsTheOldDomain(t *testing.T) {
	f, h, _ := restorable(t)
	ctx := t.Context()
	id, _ := create(t, h, "Harbour News")
	f.verify(t, h, id, "old.example")
	task, err := h.StartDomain(ctx, id, "new.example")
	succeed(t, err)
	f.txt[task.Name] = []string{task.Value}

	f.failAppend = store.ErrReadOnly
	if _, err := h.CheckDomain(ctx, id); !errors.Is(err, store.ErrReadOnly) {
		t.Fatalf("CheckDomain while the log fails = %v, want %v", err, store.ErrReadOnly)
	}
	f.failAppend = nil
	wantDomainAfterAStart(t, h, id, "old.example")
}

func TestARestoreBringsBackNoReplacedDomain(t *testing.T) {
	f, h, backUp := restorable(t)
	left, _ := create(t, h, "Left")
	returned, _ := create(t, h, "Returned")
	f.verify(t, h, left, "old.example")
	f.verify(t, h, returned, "first.example")
	restore := backUp()
	f.verify(t, h, left, "new.example")
	f.verify(t, h, returned, "second.example")
	f.verify(t, h, returned, "first.example")

	h = restore()
	wantDomainAfterAStart(t, h, left, "")
	wantDomainAfterAStart(t, h, returned, "first.example")
}

func wantDomainAfterAStart(t *testing.T, h *hosted.Issuers, id, want string) {
	t.Helper()
	_, err := h.ReapplyToRecords(t.Context())
	succeed(t, err)
	if record := issuerOf(t, h, id).Record; record.Domain != want {
		t.Errorf("%s is %s with the domain %q, want %q", record.Name, record.Status, record.Domain, want)
	}
}
