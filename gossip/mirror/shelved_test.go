package mirror_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
	"mirnode/store"
)

func TestUnverifiableClaimsWaitForEvidence(t *testing.T) {
	testtier.Long(t)
	synctest.Test(t, testUnverifiableClaimsWaitForEvidence)
}

func testUnverifiableClaimsWaitForEvidence(t *testing.T) {
	w := newWorld(t)
	one, two, late := w.node("node1.test"), w.node("node2.test"), w.node("late.test")
	logClaims := func(domain string, count int) (list []*protocol.Claim) {
		for i := range count {
			list = append(list, claimOf(t, domain, domain, i))
		}
		one.takes(list...)
		return list
	}
	logClaims("closed.test", store.MaxQuarantine)
	observed, returning := logClaims("observed.test", 600), logClaims("returning.test", 40)
	living := claim(t, 1)
	one.takes(living)
	late.pull(one, one.origin)
	late.retry()
	late.holds(living)
	if s := late.logStatus(one.origin); s.Missing != 0 || s.Quarantined != s.Size-1 {
		t.Fatalf("%d of %d claims are missing and %d in quarantine, want none and all but one",
			s.Missing, s.Size, s.Quarantined)
	}
	kept, err := late.store.QuarantineDue(t.Context(), start.Add(time.Hour), store.MaxQuarantine, store.MaxQuarantine)
	if err != nil || len(kept) == store.MaxQuarantine {
		t.Fatalf("the quarantine has %d bodies (%v), want room for the records of issuers", len(kept), err)
	}
	wantLack := func(c *protocol.Claim, want bool) {
		t.Helper()
		byDomain := late.store.MayLackClaims(t.Context(), c.Domain, "")
		if bySubject := late.store.MayLackClaims(t.Context(), "", c.Subject); byDomain != want || bySubject != want {
			t.Errorf("MayLackClaims = %v for %s and %v for its subject, want %v", byDomain, c.Domain, bySubject, want)
		}
	}
	wantLack(living, false)
	wantLack(observed[599], true)

	for _, observer := range []*node{one, two} {
		observer.observes("observed.test", "observed.test", start.Add(-48*time.Hour), start)
		late.pull(observer, observer.origin)
	}
	wantLack(observed[599], true) // it has yet to be fetched
	late.retry()
	late.holds(observed...)
	wantLack(observed[599], false)

	w.domains.publish("returning.test", public("returning.test"))
	w.clock.move(25 * time.Hour)
	asked := one.askedRecords()
	if _, _, err := late.mirror.RetryMissing(t.Context()); err != nil {
		t.Fatal(err)
	}
	late.holds(returning[1:]...) // the first one is in quarantine, and left to Retry
	if got := one.askedRecords() - asked; got > 100 {
		t.Errorf("the daily pass has asked for %d bodies, want only a sample of the closed domain's", got)
	}

	// The claims have filled their share, but a request whose domain is briefly silent still gets its quick retries.
	w.domains.silence("silent.test")
	request, err := protocol.ErasureRequestDraft{
		Domain: "silent.test", Network: one.origin.Network, Issued: start, Claims: []string{living.ID()},
	}.Sign(keyOf("silent.test"))
	if err == nil {
		_, err = one.store.AppendRecords(t.Context(), []store.RecordToAppend{{Record: request}})
	}
	if err != nil {
		t.Fatal(err)
	}
	late.pull(one, one.origin)
	if _, err := late.store.Waiting(t.Context(), request.RecordHash()); err != nil {
		t.Errorf("looking for the request in quarantine gives %v, want to find it", err)
	}
}

func TestADormantDomainsClaimsAreTriedDaily(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		one, late := w.node("node1.test"), w.node("late.test")
		one.takes(claimOf(t, "silent.test", "silent.test", 1))
		w.domains.silence("silent.test")
		late.pull(one, one.origin)
		lookUpsIn := func(days int) int {
			before := w.domains.asked()
			for range 4 * days {
				w.clock.move(6 * time.Hour)
				late.retry()
			}
			return w.domains.asked() - before
		}
		lookUpsIn(8)
		if got := lookUpsIn(3); got != 3 {
			t.Errorf("the domain was asked %d times in three days, want 3", got)
		}
	})
}

// withoutRoom is the rule of a node that has no more room for erasure requests, unless it holds their claim.
type withoutRoom struct{ at *node }

func (r *withoutRoom) Check(ctx context.Context, c declaration.Candidate) error {
	if _, err := r.at.store.Claim(ctx, c.Record.(*protocol.ErasureRequest).Claims[0]); err == nil {
		return nil
	}
	return &declaration.Wait{For: string(protocol.KindErasureRequest), Reason: "there is no room"}
}

func TestOldErasureRequestsHoldUpNoLog(t *testing.T) {
	testtier.Scenario(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		rule := new(withoutRoom)
		home, other := w.node("node1.test"), w.node("node2.test")
		late := w.node("late.test", func(o *mirror.Options) { o.Declarations = rule })
		rule.at = late
		const count = store.MaxQuarantine + 50
		lateClaim, heldClaim := claim(t, 1), claim(t, 2)
		var requests []store.RecordToAppend
		for i := range count {
			id := map[int]string{count / 2: lateClaim.ID(), count - 1: heldClaim.ID()}[i]
			draft := protocol.ErasureRequestDraft{
				Domain: heldClaim.Domain, Network: home.origin.Network, Issued: start,
				Claims: []string{cmp.Or(id, fmt.Sprintf("claim_%064x", i))},
			}
			request, err := draft.Sign(keyOf(heldClaim.Domain))
			if err != nil {
				t.Fatal(err)
			}
			requests = append(requests, store.RecordToAppend{Record: request})
		}
		home.takes(heldClaim)
		for part := range slices.Chunk(requests, 16) {
			if _, err := home.store.AppendRecords(t.Context(), part); err != nil {
				t.Fatal(err)
			}
		}
		want := func(held, withBodies int) {
			t.Helper()
			found, err := late.store.Declarations(t.Context(), protocol.KindErasureRequest, "", 0, 9)
			kept, keptErr := late.store.QuarantineDue(t.Context(), start.AddDate(1, 0, 0), count, count)
			status := late.logStatus(home.origin)
			if err := errors.Join(err, keptErr); err != nil || len(found) != held || len(kept) != withBodies {
				t.Errorf("%d requests are held and %d are in quarantine (%v), want %d and %d", len(found), len(kept), err, held, withBodies)
			}
			if status.Processed != status.Size || status.Missing != 0 || status.Quarantined != uint64(count-held) {
				t.Errorf("the log is %+v, want it processed, with the other requests waiting and none missing", status)
			}
		}
		late.pull(home, home.origin)
		late.retry()
		want(1, store.MaxQuarantine/10)

		other.takes(lateClaim)
		late.pull(other, other.origin)
		w.clock.move(25 * time.Hour)
		late.retry()
		want(2, 0)
	})
}
