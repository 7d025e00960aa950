package partial_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/gossip/mirror"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/logs/partial"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/trust/keyfacts"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
	"mirnode/verifier"
)

var (
	start   = time.Date(2026, 11, 22, 7, 0, 0, 0, time.UTC)
	subject = protocol.Subject("shop.test", "user")
)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func keyOf(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	return ed25519.NewKeyFromSeed(seed[:])
}

// claim returns the i-th claim about the subject. Later ones have later timestamps.
func claim(t *testing.T, domain string, i int) *protocol.Claim {
	t.Helper()
	c, err := (&protocol.Draft{
		Type: "mir.transaction.completed", Domain: domain, Subject: subject,
		Timestamp: start.Add(time.Duration(i-1000) * time.Second).Format(time.RFC3339),
	}).Sign(keyOf(domain))
	must(t, err)
	return c
}

// published has the key of every domain, except that forged.test has none and silent.test does not
// answer.
type published struct{}

func (published) FindKey(_ context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	switch domain {
	case "forged.test":
		return protocol.FoundKey{}, &protocol.Error{Code: protocol.KeyNotFound, Message: "no such key"}
	case "silent.test":
		return protocol.FoundKey{}, &protocol.UnreachableError{Domain: domain, Err: errors.New("no answer")}
	}
	key := protocol.DomainKey{Public: keyOf(domain).Public().(ed25519.PublicKey), Fingerprint: fingerprint}
	return protocol.FoundKey{Domain: domain, Key: key}, nil
}

// noPeers is the registry of a mirror that only verifies.
type noPeers struct{ mirror.Registry }

func (noPeers) Admitted() []peers.Peer { return nil }

func (noPeers) NamedDomains() map[string]bool { return nil }

// pair is a partial node that has mirrored the log of a peer with all claims.
type pair struct {
	*partial.Claims
	t           *testing.T
	full, small *store.Store
	peer        peers.Peer
	now         time.Time
	asked       int
	down        bool
	alter       func(*client.ClaimPage) // changes the peer's answers
}

func openStore(t *testing.T, domain string) (*store.Store, protocol.Origin) {
	origin := protocol.Origin{Domain: domain, Network: protocol.Development, Epoch: 1}
	signer, err := translog.NewSigner(origin.String(), keyOf(domain))
	must(t, err)
	s, err := store.Open(t.TempDir(), store.Options{
		Now: func() time.Time { return start }, Log: &store.LogOptions{Origin: origin, Signer: signer},
	})
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	return s, origin
}

func newPair(t *testing.T, s partial.Selection, cacheBytes int, claims ...*protocol.Claim) *pair {
	ctx, p := t.Context(), &pair{t: t, now: start, peer: peers.Peer{Domain: "full.test", Configured: true}}
	now := func() time.Time { return p.now }
	var own protocol.Origin
	p.full, p.peer.Origin = openStore(t, "full.test")
	p.small, own = openStore(t, "small.test")
	batch := make([]store.ClaimToAppend, len(claims))
	for i, c := range claims {
		batch[i].Claim = c
	}
	_, err := p.full.AppendClaims(ctx, batch)
	must(t, err)
	log, _ := p.full.LogStatus(p.peer.Origin.String())
	entries, err := p.full.Entries(ctx, log.Origin, 0, log.Size)
	must(t, err)
	m, err := mirror.New(mirror.Options{
		Store: p.small, Verifier: verifier.New(published{}, verifier.Options{Now: now}), Client: new(peers.Client),
		Registry: noPeers{}, Own: mirror.Own{Origin: own, Key: keyOf(own.Domain)}, Now: now,
	})
	must(t, err, p.small.OpenMirror(ctx, p.peer.Origin), p.small.AppendEntries(ctx, log.Origin, 0, entries, log.Root, nil))
	keeper, err := partial.Open(ctx, partial.Options{
		Selection: s, Store: p.small, Domain: own.Domain, Now: now, Logger: slog.New(slog.DiscardHandler),
	})
	must(t, err)
	keys := keyfacts.New(keyfacts.Options{
		Node: own.Domain, Network: own.Network, Now: now,
		Observers: quorum.NewCurrent(quorum.New(2, quorum.ByRegistrableDomain)),
		Logger:    slog.New(slog.DiscardHandler),
	})
	must(t, keys.Load(ctx, p.small))
	p.Claims = partial.NewClaims(keeper, keys.History, partial.Peers{
		Admitted: func() []peers.Peer { return []peers.Peer{p.peer} }, Get: p.get, Verify: m.VerifyClaims,
		Blocked: func(domain string) bool { return domain == "blocked-here.test" },
	}, cacheBytes)
	return p
}

// get answers as the peer does.
func (p *pair) get(ctx context.Context, _ peers.Peer, path string, _ int64) ([]byte, error) {
	if p.asked++; p.down {
		return nil, &peers.StatusError{Code: http.StatusServiceUnavailable}
	}
	page := client.ClaimPage{Claims: []client.StoredClaim{}}
	add := func(r *store.Record) {
		at := r.Positions[0]
		page.Claims = append(page.Claims, client.StoredClaim{
			Claim: json.RawMessage(string(r.Raw)), IngestedAt: start.Add(time.Duration(r.Seq)),
			Positions: []client.LogPosition{{Log: at.Origin, Index: at.Index, IngestedAt: start.AddDate(-1, 0, 0)}},
		})
	}
	id, byID := strings.CutPrefix(path, "/claims/")
	if byID {
		sigHash, _ := protocol.ParseClaimID(id)
		r, err := p.full.Claim(ctx, sigHash)
		if err != nil {
			return nil, &peers.StatusError{Code: http.StatusNotFound}
		}
		add(&r)
	} else {
		values, err := url.ParseQuery(strings.TrimPrefix(path, "/claims?"))
		must(p.t, err)
		q := store.Query{Subject: values.Get("subject"), Domain: values.Get("domain"), Cursor: values.Get("cursor")}
		q.Limit, _ = strconv.Atoi(values.Get("limit"))
		page.NextCursor, err = p.full.Visit(ctx, q, add)
		must(p.t, err)
	}
	if p.alter != nil {
		p.alter(&page)
	}
	if byID {
		return json.Marshal(page.Claims[0])
	}
	return json.Marshal(page)
}

func wantNotHeld(t *testing.T, what string, err error) {
	t.Helper()
	if refused, ok := errors.AsType[*refusal.Error](err); !ok || refused.Kind != refusal.NotHeld {
		t.Errorf("%s: got %v, want a refusal that it is not held", what, err)
	}
}

var assertionsOnly = partial.Selection{AssertionsOnly: true}

func TestAPartialNodeNeverAnswersNone(t *testing.T) {
	ctx, known := t.Context(), claim(t, "shop.test", 0)
	p := newPair(t, assertionsOnly, 1<<20, known)
	_, _, err := p.Claim(ctx, partial.Reader{}, claim(t, "shop.test", 1).SigHash())
	wantNotHeld(t, "a claim that the peer lacks too", err)
	_, _, err = p.Claim(ctx, partial.Reader{Node: true}, known.SigHash())
	wantNotHeld(t, "a claim for another node", err)

	p.peer.Configured = false
	_, err = p.Find(ctx, partial.Reader{}, store.Query{Subject: subject})
	wantNotHeld(t, "a list that only a stranger offers", err)

	p.peer.Configured, p.down = true, true
	_, _, err = p.Claim(ctx, partial.Reader{}, known.SigHash())
	wantNotHeld(t, "a claim while the peer is down", err)
	_, err = p.Find(ctx, partial.Reader{}, store.Query{Subject: subject})
	wantNotHeld(t, "a list while the peer is down", err)
	_, err = p.Counts(ctx, subject)
	wantNotHeld(t, "a history while the peer is down", err)
}

func TestAPeersBlockDoesNotBecomeAnEmptyList(t *testing.T) {
	ctx, p := t.Context(), newPair(t, assertionsOnly, 1, claim(t, "shop.test", 0))
	p.alter = func(a *client.ClaimPage) {
		a.Claims, a.Blocked = a.Claims[:0], []client.Block{{Target: "shop.test", Purged: true}}
	}
	_, err := p.Find(ctx, partial.Reader{}, store.Query{Subject: subject})
	wantNotHeld(t, "a list that the peer has purged", err)
	_, err = p.Counts(ctx, subject)
	wantNotHeld(t, "a history that the peer has purged", err)

	p.alter = func(a *client.ClaimPage) { a.Blocked = []client.Block{{Target: "blocked-here.test"}} }
	if page, err := p.Find(ctx, partial.Reader{}, store.Query{Subject: subject}); err != nil || len(page.Records) != 1 {
		t.Errorf("a list without a domain that both nodes have blocked: %+v, %v", page, err)
	}
}

func TestFetchedClaimsAreVerified(t *testing.T) {
	ctx := t.Context()
	good, other, forged, erased := claim(t, "shop.test", 0), claim(t, "other.test", 1), claim(t, "forged.test", 2), claim(t, "shop.test", 3)
	p := newPair(t, assertionsOnly, 1, good, other, forged, erased)
	must(t, p.small.EraseMirrored(ctx, erased.RecordHash(), "on request"))

	r, fetched, err := p.Claim(ctx, partial.Reader{}, good.SigHash())
	if err != nil || string(r.Raw) != string(good.Raw()) || fetched.From != "full.test" || !r.Positions[0].IngestedAt.Equal(start) {
		t.Fatalf("got %+v from %+v, %v; want the claim with the time that the log has", r, fetched, err)
	}
	page, err := p.Find(ctx, partial.Reader{}, store.Query{Subject: subject})
	if err != nil || len(page.Records) != 2 || page.Fetched.Omitted != 2 {
		t.Fatalf("got %+v, %v; want two claims, without the forged and the erased one", page, err)
	}
	for name, alter := range map[string]func(*client.ClaimPage){
		"another claim":         func(a *client.ClaimPage) { a.Claims[0].Claim, a.Claims[0].Positions[0].Index = other.Raw(), 1 },
		"another entry":         func(a *client.ClaimPage) { a.Claims[0].Positions[0].Index = 1 },
		"a log that is unknown": func(a *client.ClaimPage) { a.Claims[0].Positions[0].Log = "elsewhere.test/mir-dev" },
	} {
		p.alter = alter
		_, _, err := p.Claim(ctx, partial.Reader{}, good.SigHash())
		wantNotHeld(t, name, err)
	}
	p.alter = func(a *client.ClaimPage) { a.Claims = append(a.Claims, a.Claims[len(a.Claims)-1]) }
	_, err = p.Find(ctx, partial.Reader{}, store.Query{Subject: subject})
	wantNotHeld(t, "a list that repeats a claim", err)
}

func TestTheCacheIsBoundedAndSparesTheBudget(t *testing.T) {
	first, second := claim(t, "shop.test", 0), claim(t, "shop.test", 1)
	p := newPair(t, assertionsOnly, 2_000, first, second) // room for one claim
	errSpent, budget := errors.New("the budget is spent"), 4
	reader := partial.Reader{Charge: func() error {
		if budget--; budget < 0 {
			return errSpent
		}
		return nil
	}}
	for i, step := range []struct {
		claim *protocol.Claim
		after time.Duration
		asked int
		err   error
	}{
		{first, 0, 1, nil}, {first, 59 * time.Second, 1, nil}, {first, time.Second, 2, nil},
		{second, 0, 3, nil}, {first, 0, 4, nil}, {second, 0, 4, errSpent}, {first, 0, 4, nil},
	} {
		p.now = p.now.Add(step.after)
		if _, _, err := p.Claim(t.Context(), reader, step.claim.SigHash()); !errors.Is(err, step.err) || p.asked != step.asked {
			t.Fatalf("step %d: got %v after %d requests, want %v after %d", i, err, p.asked, step.err, step.asked)
		}
	}
}

func TestOnlyQueriesWithinTheSelectionUseTheStore(t *testing.T) {
	p := newPair(t, partial.Selection{Domains: []string{"shop.test"}, Days: 10}, 1, claim(t, "shop.test", 0))
	p.down = true
	recently, limit := start.AddDate(0, 0, -9), start.AddDate(0, 0, -10)
	for q, local := range map[store.Query]bool{
		{Domain: "shop.test", After: recently}:                      true,
		{Domain: "eu.shop.test", Subject: subject, After: recently}: true,
		{Domain: "workshop.test", After: recently}:                  false,
		{Subject: subject, After: recently}:                         false,
		{Domain: "shop.test"}:                                       false,
		{Domain: "shop.test", After: limit.Add(time.Second)}:        false,
	} {
		if page, err := p.Find(t.Context(), partial.Reader{}, q); !local {
			wantNotHeld(t, fmt.Sprintf("%+v", q), err)
		} else if page != nil || err != nil {
			t.Errorf("%+v: got %+v, %v; want the store to answer", q, page, err)
		}
	}
}

func TestAHistoryIsWholeOrRefused(t *testing.T) {
	ctx := t.Context()
	var claims []*protocol.Claim
	for i := range 205 { // more than one page
		claims = append(claims, claim(t, "shop.test", i))
	}
	p := newPair(t, assertionsOnly, 1, append(claims, claim(t, "other.test", 300))...)
	for _, own := range []*protocol.Claim{claims[0], claim(t, "shop.test", 400)} { // the peer lacks the second
		_, err := p.small.AppendClaim(ctx, own, store.Provenance{})
		must(t, err)
	}
	counts, err := p.Counts(ctx, subject)
	if err != nil || len(counts.Counts) != 2 || counts.Counts[1].Claims != 206 || counts.Owner != "shop.test" {
		t.Errorf("got %+v, %v; want 206 claims of the owner shop.test, and one of other.test", counts, err)
	}
	_, err = p.Find(ctx, partial.Reader{}, store.Query{Subject: subject})
	wantNotHeld(t, "a list that lacks a claim of this node", err)

	p = newPair(t, assertionsOnly, 1, claims[0], claim(t, "silent.test", 1))
	_, err = p.Counts(ctx, subject)
	wantNotHeld(t, "a history with a claim that cannot be verified yet", err)
}
