package assertions_test

import (
	"context"
	"encoding/base64"
	"slices"
	"sync"
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
	"mirnode/store"
)

func TestRevoke(t *testing.T) {
	h := newTestHome(t)
	one, two := h.issuer(), h.issuer()
	id := one.mustCreate(protocol.IssuedBy, artifact(0)).State.IDHash
	ctx := context.Background()

	_, err := h.service.Revoke(ctx, two.caller(), id, one.revocation(id, protocol.ActionRevoke))
	wantRefusal(t, err, refusal.Forbidden, one.id, two.id)
	_, err = h.service.Revoke(ctx, two.caller(), id, two.revocation(id, protocol.ActionRevoke))
	wantRefusal(t, err, refusal.Forbidden, "DISPUTE")
	forged := one.revocation(id, protocol.ActionRevoke)
	forged.Signature = two.revocation(id, protocol.ActionRevoke).Signature
	_, err = h.service.Revoke(ctx, one.caller(), id, forged)
	wantRefusal(t, err, refusal.Invalid, "INVALID_SIGNATURE")
	_, err = h.service.Revoke(ctx, one.caller(), [32]byte{5}, one.revocation(id, protocol.ActionRevoke))
	wantRefusal(t, err, refusal.Invalid, "path")
	_, err = h.service.Revoke(ctx, one.caller(), [32]byte{5}, one.revocation([32]byte{5}, protocol.ActionRevoke))
	wantRefusal(t, err, refusal.NotFound, protocol.AssertionID([32]byte{5}))
	_, err = h.service.Revoke(ctx, one.caller(), id, one.revocation(id, protocol.ActionSupersede))
	wantRefusal(t, err, refusal.Invalid, "SUPERSEDE", "/supersede")
	if h.lookup(artifact(0)).Assertions[0].Revoked {
		t.Fatal("revoked by a refused call")
	}

	h.clock.advance(time.Second)
	first, err := one.revoke(id)
	must(t, err)
	if first.Duplicate || first.Receipt == nil || first.State.Revocation == nil {
		t.Errorf("the first: %+v", first)
	}
	h.clock.advance(time.Minute)
	again, err := one.revoke(id)
	must(t, err)
	if !again.Duplicate || again.State.Revocation.RecordHash != first.State.Revocation.RecordHash ||
		again.Receipt.Index != first.Receipt.Index {
		t.Errorf("the second: %+v", again)
	}
	a := h.lookup(artifact(0)).Assertions[0]
	if !a.Revoked || a.RevokedAt != millis(noon.Add(time.Second)) || a.Revocation != "REVOKED" || a.SupersededBy != "" {
		t.Errorf("the assertion is %+v, want it revoked a second after noon, without a successor", a)
	}
	same := one.payload(protocol.IssuedBy, artifact(0))
	same.Timestamp = millis(noon)
	back, err := one.create(same)
	must(t, err)
	if !back.Duplicate || back.State.Revocation == nil {
		t.Errorf("the same payload again brings a revoked assertion back: %+v", back)
	}
}

func TestSupersede(t *testing.T) {
	h := newTestHome(t)
	one, two := h.issuer(), h.issuer()
	old := one.mustCreate(protocol.IssuedBy, artifact(0))
	id := old.State.IDHash
	ctx := context.Background()
	h.clock.advance(time.Second)

	successor := func() *protocol.AssertionPayload {
		p := one.payload(protocol.IssuedBy, artifact(0))
		p.Supersedes, p.Scope = protocol.AssertionID(id), "corrected"
		return p
	}
	for _, c := range []struct {
		name   string
		change func(p *protocol.AssertionPayload, r *assertions.Signed)
		words  []string
	}{
		{"no name of the old one", func(p *protocol.AssertionPayload, _ *assertions.Signed) { p.Supersedes = "" },
			[]string{`"supersedes":"` + protocol.AssertionID(id)}},
		{"another old one", func(p *protocol.AssertionPayload, _ *assertions.Signed) {
			p.Supersedes = protocol.AssertionID([32]byte{3})
		}, []string{"path"}},
		{"another issuer", func(p *protocol.AssertionPayload, _ *assertions.Signed) { p.IssuerID = two.id },
			[]string{two.id}},
		{"another file", func(p *protocol.AssertionPayload, _ *assertions.Signed) { p.Artifact = artifact(1) },
			[]string{"not about the same artifact"}},
		{"a plain revocation", func(_ *protocol.AssertionPayload, r *assertions.Signed) {
			*r = one.revocation(id, protocol.ActionRevoke)
		}, []string{"REVOKE", "SUPERSEDE"}},
		{"a revocation of another", func(_ *protocol.AssertionPayload, r *assertions.Signed) {
			*r = one.revocation([32]byte{3}, protocol.ActionSupersede)
		}, []string{"path"}},
		{"a forged revocation", func(_ *protocol.AssertionPayload, r *assertions.Signed) {
			r.Signature = base64.StdEncoding.EncodeToString(make([]byte, 64))
		}, []string{"INVALID_SIGNATURE"}},
		{"an unknown dispute", func(p *protocol.AssertionPayload, _ *assertions.Signed) {
			p.Disputes = protocol.AssertionID([32]byte{3})
		}, []string{"disputes"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			p, r := successor(), one.revocation(id, protocol.ActionSupersede)
			c.change(p, &r)
			_, err := h.service.Supersede(ctx, one.caller(), id, r, one.submission(p))
			wantRefusal(t, err, refusal.Invalid, c.words...)
			if h.lookup(artifact(0)).Assertions[0].Revoked {
				t.Fatal("revoked by a refused call")
			}
		})
	}
	forged := one.submission(successor())
	forged.Signature = base64.StdEncoding.EncodeToString(make([]byte, 64))
	_, err := h.service.Supersede(ctx, one.caller(), id, one.revocation(id, protocol.ActionSupersede), forged)
	wantRefusal(t, err, refusal.Invalid, "INVALID_SIGNATURE")

	made, err := one.supersede(id, successor())
	must(t, err)
	if made.Duplicate || made.Receipt == nil || made.Revoked == nil || made.Receipt.Index != made.Revoked.Index+1 {
		t.Errorf("the successor: %+v", made)
	}
	a := h.lookup(artifact(0))
	newer, older := a.Assertions[0], a.Assertions[1]
	if newer.Revoked || !older.Revoked || older.Revocation != "SUPERSEDED" || older.SupersededBy != newer.ID ||
		newer.Signed["supersedes"] != older.ID {
		t.Errorf("the look-up is %+v, want the newer assertion active, and the older one superseded by it", a)
	}
	again, err := h.service.Supersede(ctx, one.caller(), id, one.revocation(id, protocol.ActionSupersede),
		one.submission(successor()))
	must(t, err)
	if !again.Duplicate || again.State.IDHash != made.State.IDHash || again.Receipt.Index != made.Receipt.Index {
		t.Errorf("again: %+v", again)
	}
	h.clock.advance(time.Second)
	_, err = one.supersede(id, successor())
	wantRefusal(t, err, refusal.Invalid, "superseded by "+newer.ID)
	_, err = one.revoke(id)
	wantRefusal(t, err, refusal.Invalid, "superseded", "/assertions/"+newer.ID+"/revoke")

	other := one.mustCreate(protocol.Method, artifact(0)).State.IDHash
	h.clock.advance(time.Second)
	clash := one.payload(protocol.IssuedBy, artifact(0))
	_, err = one.supersede(other, clash)
	wantRefusal(t, err, refusal.Invalid, newer.ID, "active")
	_, err = one.supersede(other, one.payload(protocol.NotIssuedBy, artifact(0)))
	must(t, err) // a successor may have another type
}

// A revocation of a superseded assertion is refused, and names the active successor. The same
// revocation again is a retry, and gets the first answer.
func TestRevokeSuperseded(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	ctx := context.Background()
	next := func(of [32]byte, scope string) *protocol.AssertionPayload {
		h.clock.advance(time.Second)
		p := one.payload(protocol.IssuedBy, artifact(0))
		p.Supersedes, p.Scope = protocol.AssertionID(of), scope
		return p
	}
	first := one.mustCreate(protocol.IssuedBy, artifact(0)).State.IDHash
	retried := one.revocation(first, protocol.ActionRevoke)
	ended, err := h.service.Revoke(ctx, one.caller(), first, retried)
	must(t, err)
	second, err := one.create(next(first, "second"))
	must(t, err)
	again, err := h.service.Revoke(ctx, one.caller(), first, retried)
	must(t, err)
	if !again.Duplicate || again.Receipt.Index != ended.Receipt.Index {
		t.Errorf("the same revocation again: %+v", again)
	}
	third, err := one.supersede(second.State.IDHash, next(second.State.IDHash, "third"))
	must(t, err)
	for _, id := range [][32]byte{first, second.State.IDHash} {
		_, err = one.revoke(id)
		wantRefusal(t, err, refusal.Invalid, protocol.AssertionID(id), "/assertions/"+
			protocol.AssertionID(third.State.IDHash)+"/revoke")
	}
	_, err = one.revoke(third.State.IDHash)
	must(t, err)
	if again, err = one.revoke(second.State.IDHash); err != nil || !again.Duplicate {
		t.Errorf("what nothing is left of: %+v %v", again, err)
	}
}

// TestConcurrentRevocations ends one assertion from many goroutines. One succeeds, and the others
// get its answer or the ID of the active successor.
func TestConcurrentRevocations(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	id := one.mustCreate(protocol.IssuedBy, artifact(0)).State.IDHash
	h.clock.advance(time.Second)
	var together sync.WaitGroup
	first, failed := make([]bool, 12), make([]error, 12)
	for n := range first {
		p := one.payload(protocol.IssuedBy, artifact(0))
		p.Scope = string(rune('a' + n))
		together.Go(func() {
			var made *assertions.Written
			var err error
			if n%2 == 0 {
				made, err = one.revoke(id)
			} else {
				made, err = one.supersede(id, p)
			}
			first[n], failed[n] = err == nil && !made.Duplicate, err
		})
	}
	together.Wait()
	won := 0
	for _, f := range first {
		if f {
			won++
		}
	}
	if won != 1 {
		t.Errorf("%d ends", won)
	}
	replaced := slices.Index(first, true)%2 == 1
	for n := range first {
		if revokes := n%2 == 0; !first[n] && (failed[n] != nil) != (replaced || !revokes) {
			t.Errorf("writer %d after a successor (%v): %v", n, replaced, failed[n])
		}
	}
}

func TestWritesAskForPermission(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	id := one.mustCreate(protocol.IssuedBy, artifact(0)).State.IDHash
	asked := make(map[hosted.Action]int)
	s := h.serviceWith(counting(asked))
	ctx := context.Background()
	p := one.payload(protocol.NotIssuedBy, artifact(0))
	_, err := s.Create(ctx, one.caller(), one.submission(p))
	must(t, err)
	_, err = s.Create(ctx, one.caller(), one.submission(one.payload(protocol.Method, artifact(0))))
	must(t, err)
	_, err = s.Edit(ctx, one.caller(), id, assertions.Patch{
		DisplayName: assertions.Change[string]{Set: true, Value: "x"},
	})
	must(t, err)
	p = one.payload(protocol.NotIssuedBy, artifact(0))
	p.Supersedes = protocol.AssertionID(id)
	h.clock.advance(time.Second)
	_, err = s.Supersede(ctx, one.caller(), id, one.revocation(id, protocol.ActionSupersede), one.submission(p))
	wantRefusal(t, err, refusal.Invalid, "active NOT_ISSUED_BY")
	_, err = s.Revoke(ctx, one.caller(), id, one.revocation(id, protocol.ActionRevoke))
	must(t, err)
	want := map[hosted.Action]int{hosted.ActionDeny: 2, hosted.ActionCreate: 1, hosted.ActionEdit: 1,
		hosted.ActionRevoke: 1}
	for action, n := range want {
		if asked[action] != n {
			t.Errorf("asked %d times whether the issuer may %s, want %d", asked[action], action, n)
		}
	}
}

// counting allows everything, and counts the actions.
type counting map[hosted.Action]int

func (a counting) May(_ string, action hosted.Action) error {
	a[action]++
	return nil
}

func (counting) LockRecord(context.Context, string) (func(), error) { return func() {}, nil }

func appendRecord(h *testHome, record protocol.Record) {
	h.t.Helper()
	_, err := h.store.AppendRecords(context.Background(), []store.RecordToAppend{{Record: record}})
	must(h.t, err)
}
