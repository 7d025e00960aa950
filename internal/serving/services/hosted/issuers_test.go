package hosted_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
	"mirnode/store"
)

// TestMay checks every status with every action.
func TestMay(t *testing.T) {
	const yes, no = refusal.Kind(0), refusal.Forbidden
	actions := []hosted.Action{
		hosted.ActionLookup, hosted.ActionCreate, hosted.ActionDeny, hosted.ActionEdit, hosted.ActionRevoke,
		hosted.ActionRevokeKey,
		hosted.ActionManageKeys, hosted.ActionAddKey, hosted.ActionNewAPIKey, hosted.ActionVerifyDomain,
	}
	table := map[protocol.IssuerStatus][]refusal.Kind{
		//                            look create deny edit revoke rkey manage addkey newapi domain
		protocol.IssuerVerified:   {yes, yes, yes, yes, yes, yes, yes, yes, yes, yes},
		protocol.IssuerUnverified: {yes, yes, yes, yes, yes, yes, yes, yes, yes, yes},
		protocol.IssuerRestricted: {yes, no, yes, no, yes, yes, yes, no, no, yes},
		protocol.IssuerSuspended:  {yes, no, no, no, yes, yes, yes, no, no, no},
	}
	for _, plan := range []string{"free for all", "none", "some"} {
		for status, row := range table {
			f := newFakes(t)
			h := f.open(t, func(o *hosted.Options) { o.Policy.RequirePlan = plan != "free for all" })
			id, _ := create(t, h, "News")
			f.verify(t, h, id, "news.example")
			if _, err := h.SetStatus(t.Context(), id, status, "spam reports"); err != nil {
				t.Fatal(err)
			}
			if plan == "some" {
				if err := h.SetPlan(t.Context(), id, "press", time.Time{}); err != nil {
					t.Fatal(err)
				}
			}
			for i, action := range actions {
				want := row[i]
				if plan == "none" && want == yes && (action == hosted.ActionCreate || action == hosted.ActionDeny) {
					want = refusal.PaymentRequired
				}
				err := h.May(id, action)
				wantKind(t, fmt.Sprintf("%s, plan %s: %s", status, plan, action), err, want)
				var r *refusal.Error
				if want == no && errors.As(err, &r) && !strings.Contains(r.Hint, "spam reports") {
					t.Errorf("%s, %s: the hint does not give the operator's reason: %s", status, action, r.Hint)
				}
			}
		}
	}
	for _, typ := range protocol.AssertionTypes() {
		if want := typ == protocol.NotIssuedBy; (hosted.CreateAction(typ) == hosted.ActionDeny) != want {
			t.Errorf("making a %s is %q", typ, hosted.CreateAction(typ))
		}
	}
}

// TestStatus sets statuses in sequence, and checks what happens to the verification.
func TestStatus(t *testing.T) {
	type step struct {
		status protocol.IssuerStatus
		kind   refusal.Kind
		by     string // expected afterwards
	}
	const v, u, r, s = protocol.IssuerVerified, protocol.IssuerUnverified, protocol.IssuerRestricted,
		protocol.IssuerSuspended
	for name, c := range map[string]struct {
		verified bool
		steps    []step
	}{
		"a review keeps the verification": {true, []step{{r, 0, "domain"}, {s, 0, "domain"}, {v, 0, "domain"}}},
		"removed":                         {true, []step{{s, 0, "domain"}, {u, 0, ""}, {v, refusal.Invalid, ""}}},
		"from VERIFIED":                   {true, []step{{u, 0, ""}}},
		"never verified": {false,
			[]step{{v, refusal.Invalid, ""}, {r, 0, ""}, {v, refusal.Invalid, ""}, {u, 0, ""}}},
		"not a status": {false, []step{{"GOLD", refusal.Invalid, ""}}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFakes(t)
			h := f.open(t)
			id, _ := create(t, h, "News")
			if c.verified {
				f.verify(t, h, id, "news.example")
			}
			for i, step := range c.steps {
				_, err := h.SetStatus(t.Context(), id, step.status, "")
				wantKind(t, fmt.Sprint("step ", i), err, step.kind)
				record := issuerOf(t, h, id).Record
				if record.VerifiedBy != step.by || step.kind == 0 && record.Status != step.status {
					t.Errorf("step %d: %s by %q", i, record.Status, record.VerifiedBy)
				}
			}
			before := len(f.log)
			if _, err := h.SetStatus(t.Context(), id, issuerOf(t, h, id).Record.Status, "unchanged"); err != nil ||
				len(f.log) != before {
				t.Errorf("setting the same status again made a record, or failed: %v", err)
			}
		})
	}
}

// TestNames checks names against the protocol's rules, and other texts against their limits.
func TestNames(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	for _, name := range []string{"News", strings.Repeat("ü", 200)} {
		_, _, err := h.Create(t.Context(), name)
		wantKind(t, fmt.Sprintf("creating %.10q", name), err, 0)
	}
	key := "desk mir_" + strings.Repeat("a", 43)
	for _, name := range []string{"", " x", "a\nb", "a\u202eb", strings.Repeat("ü", 201), key} {
		_, _, err := h.Create(t.Context(), name)
		wantKind(t, fmt.Sprintf("creating %.10q", name), err, refusal.Invalid)
	}
	id, _ := create(t, h, "News")
	if _, err := h.SetName(t.Context(), id, "Daily News"); err != nil || issuerOf(t, h, id).Record.Name != "Daily News" {
		t.Error(err)
	}
	_, err := h.SetName(t.Context(), id, "")
	wantKind(t, "no name", err, refusal.Invalid)
	_, err = h.SetStatus(t.Context(), id, protocol.IssuerSuspended, strings.Repeat("x", 501))
	wantKind(t, "a long reason", err, refusal.Invalid)
	_, err = h.SetStatus(t.Context(), id, protocol.IssuerSuspended, key)
	wantKind(t, "a reason with a key", err, refusal.Invalid)
	_, err = h.SetName(t.Context(), id, key)
	wantKind(t, "a name with a key", err, refusal.Invalid)
	wantKind(t, "a plan of two lines", h.SetPlan(t.Context(), id, "a\nb", time.Time{}), refusal.Invalid)
}

// TestOtherHomes asks about issuers whose home is not this node.
func TestOtherHomes(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	other, err := protocol.IssuerDraft{
		Home: "node2.test", Nonce: strings.Repeat("ab", 16), Network: protocol.Development, Name: "Other",
		Status: protocol.IssuerUnverified, Sequence: 1, Issued: now(),
	}.Sign(nodeKey)
	if err != nil {
		t.Fatal(err)
	}
	f.log = append(f.log, other)
	err = h.May(other.ID, hosted.ActionCreate)
	wantKind(t, "another home's issuer", err, refusal.Forbidden)
	if !strings.Contains(err.Error(), "node2.test") {
		t.Errorf("the home is not named: %v", err)
	}
	for _, id := range []string{"", "issuer_x", protocol.IssuerID(home, strings.Repeat("00", 16))} {
		wantKind(t, "an unknown issuer", h.May(id, hosted.ActionLookup), refusal.NotFound)
		_, err := h.Issuer(t.Context(), id)
		wantKind(t, "an unknown issuer", err, refusal.NotFound)
		_, err = h.RevokeKey(t.Context(), id, "", time.Time{})
		wantKind(t, "an unknown issuer's key", err, refusal.NotFound)
	}
}

// TestList pages through issuers.
func TestList(t *testing.T) {
	h := newFakes(t).open(t, func(o *hosted.Options) { o.Policy.MaxIssuers = 7 })
	for i := range 7 {
		create(t, h, fmt.Sprint("Issuer ", i))
	}
	_, _, err := h.Create(t.Context(), "one too many")
	wantKind(t, "an eighth of seven issuers", err, refusal.Forbidden)
	var ids []string
	for after := ""; ; {
		page, err := h.List(t.Context(), after, 3)
		if err != nil {
			t.Fatal(err)
		}
		if len(page) == 0 {
			break
		}
		for _, one := range page {
			if one.Record.ID <= after {
				t.Errorf("%s comes after %s", one.Record.ID, after)
			}
			after = one.Record.ID
			ids = append(ids, after)
		}
	}
	if len(ids) != 7 {
		t.Errorf("listed %d issuers", len(ids))
	}
	for _, odd := range []int{-1, 0} {
		if page, err := h.List(t.Context(), "", odd); err != nil || len(page) != 0 {
			t.Errorf("a page of %d: %d issuers, %v", odd, len(page), err)
		}
	}
}

// TestInterruptedCreate fails at each step of making an issuer, and starts again.
func TestInterruptedCreate(t *testing.T) {
	broken := errors.New("disk")
	t.Run("before the document", func(t *testing.T) {
		f := newFakes(t)
		h := f.open(t)
		f.failPut = broken
		if _, _, err := h.Create(t.Context(), "News"); !errors.Is(err, broken) || len(f.log) != 0 {
			t.Errorf("%v, %d records", err, len(f.log))
		}
	})
	t.Run("before the record", func(t *testing.T) {
		f := newFakes(t)
		h := f.open(t)
		f.failAppend = broken
		if _, _, err := h.Create(t.Context(), "News"); !errors.Is(err, broken) || len(f.state) != 0 {
			t.Errorf("%v, %d documents", err, len(f.state))
		}
		if page, err := h.List(t.Context(), "", 10); err != nil || len(page) != 0 {
			t.Errorf("List() = %v, %v, want no issuers", page, err)
		}
	})
	t.Run("killed before the record", func(t *testing.T) {
		f := newFakes(t)
		create(t, f.open(t), "News")
		f.log = nil
		f.open(t)
		if len(f.state) != 0 {
			t.Error("the document of an issuer that was never created is kept")
		}
	})
	t.Run("the document was lost", func(t *testing.T) {
		f := newFakes(t)
		id, key := create(t, f.open(t), "News")
		clear(f.state)
		h := f.open(t)
		_, err := h.Authenticate(key)
		wantKind(t, "a key of the lost document", err, refusal.Unauthenticated)
		wantKind(t, "writing", h.May(id, hosted.ActionCreate), 0)
		secret, _, err := h.NewAPIKey(t.Context(), id, "", "again", []hosted.Scope{hosted.ScopeWrite}, time.Time{})
		if err != nil {
			t.Fatal(err)
		}
		if caller, err := f.open(t).Authenticate(secret); err != nil || caller.Issuer != id {
			t.Errorf("Authenticate() = %+v, %v, want the issuer", caller, err)
		}
	})
	t.Run("a later version's document", func(t *testing.T) {
		f := newFakes(t)
		id, _ := create(t, f.open(t), "News")
		f.state[id] = []byte(`{"version":2}`)
		_, err := hosted.New(t.Context(), hosted.Options{
			Store: f, Directory: f.directory, DNS: f, Home: home, Network: protocol.Development,
			Sign: func(protocol.IssuerDraft) (*protocol.Issuer, error) { return nil, broken },
		})
		if err == nil || !strings.Contains(err.Error(), "later version") {
			t.Errorf("started: %v", err)
		}
	})
	t.Run("a record that failed changes nothing", func(t *testing.T) {
		f := newFakes(t)
		h := f.open(t)
		id, _ := create(t, h, "News")
		f.failAppend = store.ErrReadOnly
		if _, err := h.SetName(t.Context(), id, "Other"); !errors.Is(err, store.ErrReadOnly) ||
			issuerOf(t, h, id).Record.Name != "News" {
			t.Error(err)
		}
		f.failAppend = nil
		if _, err := h.SetName(t.Context(), id, "Other"); err != nil {
			t.Error(err)
		}
	})
}

// TestConcurrentChanges changes one issuer from several goroutines. Each change makes the next record, and
// none is lost.
func TestConcurrentChanges(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	id, _ := create(t, h, "News")
	var running sync.WaitGroup
	for i := range 20 {
		running.Go(func() {
			if _, err := h.SetName(t.Context(), id, fmt.Sprint("News ", i)); err != nil {
				t.Error(err)
			}
			if _, _, err := h.NewAPIKey(t.Context(), id, "", fmt.Sprint(i), []hosted.Scope{hosted.ScopeLookup},
				time.Time{}); err != nil {
				t.Error(err)
			}
			if err := h.May(id, hosted.ActionCreate); err != nil {
				t.Error(err)
			}
		})
	}
	running.Wait()
	for i, r := range f.log {
		if r.Sequence != uint64(i+1) {
			t.Errorf("record %d has the sequence %d", i, r.Sequence)
		}
	}
	if view := issuerOf(t, h, id); len(f.log) != 21 || len(view.APIKeys) != 21 {
		t.Errorf("%d records, %d keys", len(f.log), len(view.APIKeys))
	}
}

// TestCancelledChange cancels a call while its record is being written. The record is still written, and
// the next change waits for it.
func TestCancelledChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes(t)
		h := f.open(t)
		id, _ := create(t, h, "News")
		f.hold, f.waiting = make(chan struct{}), make(chan struct{}, 1)
		ctx, cancel := context.WithCancel(t.Context())
		first := make(chan error, 1)
		go func() {
			_, err := h.SetName(ctx, id, "First")
			first <- err
		}()
		<-f.waiting
		cancel()
		impatient, stop := context.WithTimeout(t.Context(), time.Second)
		defer stop()
		if _, err := h.SetName(impatient, id, "Second"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a second change did not wait for the first: %v", err)
		}
		close(f.hold)
		if err := <-first; err != nil || issuerOf(t, h, id).Record.Name != "First" {
			t.Errorf("the record is %q, %v", issuerOf(t, h, id).Record.Name, err)
		}
	})
}

// TestLockRecord expects that the record does not change while it is held.
func TestLockRecord(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	id, _ := create(t, h, "News")
	var running sync.WaitGroup
	done := make(chan struct{})
	running.Go(func() {
		defer close(done)
		for i := range 50 {
			if _, err := h.SetName(t.Context(), id, fmt.Sprint("News ", i)); err != nil {
				t.Error(err)
			}
		}
	})
	records := func() (n int) {
		f.set(func() { n = len(f.log) })
		return n
	}
	for range 4 {
		running.Go(func() {
			for open := true; open; {
				select {
				case <-done:
					open = false
				default:
				}
				release, err := h.LockRecord(t.Context(), id)
				if err != nil {
					t.Error(err)
					return
				}
				before := records()
				for range 20 {
					runtime.Gosched()
				}
				if records() != before {
					t.Error("the record changed while it was held")
				}
				release()
			}
		})
	}
	running.Wait()
}

// TestClockSetBack expects valid records after the clock was set back.
func TestClockSetBack(t *testing.T) {
	f := newFakes(t)
	clock := now()
	h := f.open(t, func(o *hosted.Options) { o.Now = func() time.Time { return clock } })
	id, _ := create(t, h, "News")
	clock = clock.Add(-time.Hour)
	record, err := h.SetName(t.Context(), id, "Other")
	if err != nil || record.Issued.Before(f.log[0].Issued) {
		t.Errorf("issued at %v, %v", record.Issued, err)
	}
}
