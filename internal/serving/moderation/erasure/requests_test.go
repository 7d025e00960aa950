package erasure_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/moderation/erasure"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/internal/serving/trust/keyfacts"
	"mirnode/internal/serving/trust/keystatus"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
	"mirnode/verifier"
)

const (
	shop    = "shop.example"
	home    = "node.example"
	network = protocol.Development
)

var anna, ben = protocol.Subject(shop, "anna"), protocol.Subject(shop, "ben")

func key(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	return ed25519.NewKeyFromSeed(seed[:])
}

// node is a store with the parts that erase. Every domain publishes the keys "old" and "new".
type node struct {
	t        *testing.T
	delay    time.Duration
	elapsed  atomic.Int64
	store    *store.Store
	service  *declaration.Service
	keys     keyfacts.Parts
	requests *erasure.Requests
	made     int

	// The key "old" as the node has cached it, and as the domain publishes it now.
	cached, published keyState

	alerts   []string
	alertErr error
	rows     []string // the subjects in the access log
	links    []string // the linked subjects of shop
}

type keyState struct {
	expires time.Time
	gone    bool
}

func newNode(t *testing.T, delay time.Duration) *node {
	n := &node{t: t, delay: delay, rows: []string{anna, ben}, links: []string{anna, ben}}
	n.keys = keyfacts.New(keyfacts.Options{
		Node: home, Network: network, Keys: n, Observers: quorum.NewCurrent(quorum.New(2, quorum.ByRegistrableDomain, home)), Now: n.now,
		Logger: slog.New(slog.DiscardHandler),
	})
	n.service = &declaration.Service{
		Verifier: verifier.New(n, verifier.Options{Now: n.now, Revoked: n.keys.Status.Revoked}), Node: home, Network: network, Now: n.now,
	}
	origin := protocol.Origin{Domain: home, Network: network, Epoch: 1}
	signer, err := translog.NewSigner(origin.String(), key("node"))
	n.must(err)
	n.store, err = store.Open(t.TempDir(), store.Options{
		Log: &store.LogOptions{Origin: origin, Signer: signer}, Now: n.now, Learned: n.service.Learned,
	})
	n.must(err)
	t.Cleanup(func() { n.must(n.store.Close()) })
	n.service.Store = n.store
	for _, kind := range keystatus.Kinds() {
		n.service.Register(kind, n.keys.Status.Rule())
	}
	n.must(n.keys.Load(t.Context(), n.store))
	n.restart()
	return n
}

func (n *node) restart() {
	var err error
	n.requests, err = erasure.Open(n.t.Context(), erasure.Options{
		Store: n.store, Declarations: n.service, Keys: n.keys, Delay: n.delay, Owner: strings.ToLower,
		Logger: slog.New(slog.DiscardHandler), Now: n.now,
		ReadKeys: func(context.Context, string) { n.cached = n.published },
	})
	n.must(err)
}

func (n *node) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) now() time.Time {
	return time.Date(2026, 11, 22, 7, 0, 0, 0, time.UTC).Add(time.Duration(n.elapsed.Load()))
}

func (n *node) pass(d time.Duration) { n.elapsed.Add(int64(d)) }

func (n *node) FindKey(_ context.Context, _, fingerprint string) (protocol.FoundKey, error) {
	for _, name := range []string{"old", "new"} {
		if public := key(name).Public().(ed25519.PublicKey); protocol.Fingerprint(public) == fingerprint {
			found := protocol.FoundKey{Key: protocol.DomainKey{Public: public, Fingerprint: fingerprint}}
			if name == "old" && n.cached.gone {
				break
			}
			if name == "old" {
				found.Key.Expires = n.cached.expires
			}
			return found, nil
		}
	}
	return protocol.FoundKey{}, &protocol.Error{Code: protocol.KeyNotFound}
}

func (n *node) EachSubject(_ context.Context, visit func(string)) error {
	for _, subject := range slices.Concat(n.rows, n.links) {
		visit(subject)
	}
	return nil
}

func (n *node) Forget(_ context.Context, domain, subject string, owned bool) error {
	n.rows = slices.DeleteFunc(n.rows, func(s string) bool { return owned && s == subject })
	n.links = slices.DeleteFunc(n.links, func(s string) bool { return domain == shop && s == subject })
	return nil
}

func (n *node) round(traces erasure.Traces) error {
	worker := erasure.Worker{
		Requests: n.requests, Traces: traces,
		Eraser: erasure.Eraser{Store: n.store, Node: home, Network: network, Now: n.now,
			Sign: func(d protocol.ErasureDraft) (*protocol.Erasure, error) { return d.Sign(key("node")) }},
		Alert: func(r *protocol.ErasureRequest, _ time.Time) error {
			if n.alertErr == nil {
				n.alerts = append(n.alerts, r.ID())
			}
			return n.alertErr
		},
	}
	_, err := worker.Round(n.t.Context())
	return err
}

// signs makes a new claim about an event that happened at an offset from now.
func (n *node) signs(domain, keyName, subject string, offset time.Duration) *protocol.Claim {
	n.made++
	draft := protocol.Draft{
		Type: "mir.account.created", Domain: domain, Subject: subject, Timestamp: n.now().Add(offset).Format(time.RFC3339),
		Metadata: fmt.Appendf(nil, `{"n":%d}`, n.made),
	}
	claim, err := draft.Sign(key(keyName))
	n.must(err)
	return claim
}

func (n *node) holds(domain, keyName, subject string) *protocol.Claim {
	claim := n.signs(domain, keyName, subject, -time.Hour)
	_, err := n.store.AppendClaim(n.t.Context(), claim, store.Provenance{})
	n.must(err)
	return claim
}

func (n *node) request(domain, keyName, subject string, claims ...*protocol.Claim) (id string, _ error) {
	draft := protocol.ErasureRequestDraft{Domain: domain, Network: network, Subject: subject, Issued: n.now()}
	for _, claim := range claims {
		draft.Claims = append(draft.Claims, claim.ID())
	}
	request, err := draft.Sign(key(keyName))
	n.must(err)
	_, err = n.service.Submit(n.t.Context(), request)
	return request.ID(), err
}

func (n *node) asks(domain, keyName, subject string, claims ...*protocol.Claim) (id string) {
	n.t.Helper()
	id, err := n.request(domain, keyName, subject, claims...)
	n.must(err)
	return id
}

func (n *node) declares(d protocol.Declaration, err error) {
	n.t.Helper()
	n.must(err)
	_, err = n.service.Submit(n.t.Context(), d)
	n.must(err)
}

// expect runs a round, and checks which of the claims are erased afterwards.
func (n *node) expect(erased bool, claims ...*protocol.Claim) {
	n.t.Helper()
	n.must(n.round(n))
	for i, claim := range claims {
		_, err := n.store.Claim(n.t.Context(), claim.SigHash())
		if _, is := errors.AsType[*store.ErasedError](err); is != erased || !is && err != nil {
			n.t.Errorf("claim %d: %v, want erased = %v", i, err, erased)
		}
	}
}

func (n *node) reports(id, state string, erased, kept int) {
	n.t.Helper()
	s, err := (&erasure.Reporter{Requests: n.requests}).Status(n.t.Context(), id, false)
	if err != nil || s.State != state || s.Erased != erased || s.Kept != kept {
		n.t.Errorf("%+v, %v; want %s with %d erased and %d kept", s, err, state, erased, kept)
	}
}

func TestARequestErasesAWholeSubject(t *testing.T) {
	for _, listed := range []int{0, 1} {
		n := newNode(t, 0)
		annas := []*protocol.Claim{n.holds(shop, "old", anna), n.holds(shop, "old", anna), n.holds(shop, "old", anna)}
		bens, foreign := n.holds(shop, "old", ben), n.holds("other.example", "old", anna)
		// A dishonest node may have passed off Ben's claim as one of Anna's.
		id := n.asks(shop, "old", anna, append([]*protocol.Claim{bens}, annas[:listed]...)...)
		n.expect(true, annas...)
		n.expect(false, bens, foreign)
		n.restart()
		n.expect(true)
		n.reports(id, client.ErasureApplied, 3, 0)
		if !slices.Equal(n.alerts, []string{id}) || !slices.Equal(n.rows, []string{ben}) || !slices.Equal(n.links, []string{ben}) {
			t.Errorf("alerts %v, rows %v, links %v", n.alerts, n.rows, n.links)
		}
		if n.requests.Erased(n.signs(shop, "old", anna, -time.Minute)) == nil {
			t.Error("an earlier event could still arrive")
		}
		if erased := n.requests.Erased(n.signs(shop, "old", anna, time.Minute)); erased != nil {
			t.Errorf("a later event is refused: %v", erased)
		}
		// This one passed the check just before the request arrived.
		late := n.holds(shop, "old", anna)
		n.pass(time.Minute)
		n.expect(true, late)
	}
}

// A node that joins reads a claim in one log and its request in another, at the same time.
func TestAClaimThatWasOnItsWayIsErasedAtOnce(t *testing.T) {
	n := newNode(t, 0)
	id := n.asks(shop, "old", anna)
	n.expect(true)
	late := n.holds(shop, "old", anna)
	n.requests.Stored(late)
	n.expect(true, late)
	n.reports(id, client.ErasureApplied, 1, 0)
	if !slices.Equal(n.links, []string{ben}) {
		t.Errorf("the linked subjects are %v, want only %s", n.links, ben)
	}
}

func TestOnlyTheClaimsKeyOrItsSuccessorErases(t *testing.T) {
	n := newNode(t, 0)
	claim := n.holds(shop, "old", anna)
	for name, signer := range map[string][2]string{
		"a later owner": {shop, "new"}, "another domain": {"other.example", "old"}, "an unpublished key": {shop, "made up"},
	} {
		if _, err := n.request(signer[0], signer[1], "", claim); !errors.As(err, new(*protocol.Error)) {
			t.Errorf("the request of %s: %v", name, err)
		}
	}
	id := n.asks(shop, "new", anna, claim)
	n.expect(false, claim)
	n.reports(id, client.ErasureApplied, 0, 1)
	if len(n.rows) != 2 || len(n.links) != 2 || n.requests.Erased(claim) != nil {
		t.Errorf("a key without a link had an effect: rows %v, links %v", n.rows, n.links)
	}
	n.pass(time.Hour)
	n.expect(false, claim)
	n.declares(protocol.KeySuccessionDraft{Domain: shop, Network: network, Issued: n.now()}.Sign(key("old"), key("new")))
	n.expect(true, claim)
	n.reports(id, client.ErasureApplied, 1, 0)
}

func TestAStrangerCannotClearTheAccessLog(t *testing.T) {
	n := newNode(t, 0)
	n.holds(shop, "old", anna)
	decoy := n.holds("snoop.example", "new", anna)
	n.asks("snoop.example", "new", anna, decoy)
	n.expect(true, decoy)
	if len(n.rows) != 2 || len(n.links) != 2 {
		t.Errorf("rows %v, links %v", n.rows, n.links)
	}
}

func TestARevocationCancelsAWaitingRequest(t *testing.T) {
	n := newNode(t, 24*time.Hour)
	honest, victim := n.holds(shop, "new", anna), n.holds(shop, "old", ben)
	asked, stolen := n.asks(shop, "new", "", honest), n.asks(shop, "old", ben, victim)
	n.pass(23 * time.Hour)
	n.restart()
	n.expect(false, honest, victim)
	n.reports(stolen, client.ErasureWaiting, 0, 0)
	if len(n.alerts) != 2 || n.requests.Erased(victim) != nil {
		t.Errorf("during the delay: alerts %v, %v", n.alerts, n.requests.Erased(victim))
	}
	n.declares(protocol.NewKeyRevocation(shop, network, key("old")))
	n.pass(time.Hour)
	n.expect(true, honest)
	n.expect(false, victim)
	n.reports(asked, client.ErasureApplied, 1, 0)
	n.reports(stolen, client.ErasureCancelled, 0, 0)
	if _, err := n.request(shop, "old", "", victim); err == nil || n.requests.Erased(victim) != nil {
		t.Errorf("the revoked key can still erase: %v", err)
	}
}

func TestNothingIsErasedBeforeTheAlert(t *testing.T) {
	n := newNode(t, 0)
	claim := n.holds(shop, "old", anna)
	n.asks(shop, "old", "", claim)
	n.alertErr = errors.New("the feed cannot be written")
	if err := n.round(n); !errors.Is(err, n.alertErr) {
		t.Errorf("the round: %v", err)
	}
	_, err := n.store.Claim(t.Context(), claim.SigHash())
	n.must(err)
	n.alertErr = nil
	n.expect(true, claim)
}

type brokenTraces struct{ erasure.Traces }

func (brokenTraces) Forget(context.Context, string, string, bool) error {
	return errors.New("disk full")
}

// After a crash or a restore the claims are gone, so only the traces themselves have the subject.
func TestTracesGoAfterAnInterruption(t *testing.T) {
	n := newNode(t, 0)
	n.asks(shop, "old", anna, n.holds(shop, "old", anna))
	if n.round(brokenTraces{}) == nil {
		t.Fatal("the failure was not reported")
	}
	n.restart()
	n.expect(true)
	if !slices.Equal(n.rows, []string{ben}) || !slices.Equal(n.links, []string{ben}) {
		t.Errorf("rows %v, links %v", n.rows, n.links)
	}
}

// fillWithIdleRequests uses up the shop's room for requests that erase nothing.
func (n *node) fillWithIdleRequests() {
	var idle []store.RecordToAppend
	for i := range 2_000 {
		request, err := protocol.ErasureRequestDraft{
			Domain: shop, Network: network, Subject: protocol.Subject(shop, fmt.Sprint(i)), Issued: n.now(),
		}.Sign(key("old"))
		n.must(err)
		idle = append(idle, store.RecordToAppend{Record: request})
	}
	for batch := range slices.Chunk(idle, 16) {
		_, err := n.store.AppendRecords(n.t.Context(), batch)
		n.must(err)
	}
}

// receives has the node check a request about a subject from a peer's log, and keep it if it passes. The
// request lists only a claim that the node never got.
func (n *node) receives(keyName, subject string) error {
	request, err := protocol.ErasureRequestDraft{
		Domain: shop, Network: network, Subject: subject, Issued: n.now(),
		Claims: []string{n.signs(shop, keyName, subject, 0).ID()},
	}.Sign(key(keyName))
	n.must(err)
	err = n.service.Check(n.t.Context(), declaration.Candidate{
		Record: request, Node: "peer.example", Position: store.LogPosition{IngestedAt: n.now()},
	})
	if err == nil {
		_, err = n.store.AppendRecords(n.t.Context(), []store.RecordToAppend{{Record: request}})
	}
	return err
}

func TestAPeersRequestNeedsNoRoomIfItsSubjectHasAClaim(t *testing.T) {
	n := newNode(t, 0)
	n.fillWithIdleRequests()
	old := n.holds(shop, "old", anna)
	mustWait := func(what string, err error) {
		t.Helper()
		if _, waits := errors.AsType[*declaration.Wait](err); !waits {
			t.Errorf("%s: got %v, want it to wait for room", what, err)
		}
	}
	mustWait("a request about a subject without claims", n.receives("old", ben))
	mustWait("a request whose key may not erase the claim", n.receives("new", anna))
	n.must(n.receives("old", anna))
	mustWait("a second request about the same claim", n.receives("old", anna))
	n.expect(true, old)

	late := n.holds(shop, "old", ben)
	n.requests.Stored(late)
	n.must(n.receives("old", ben))
	n.expect(true, late)
}

func TestASubmittedRequestNeedsAKeyThatIsStillPublished(t *testing.T) {
	for name, c := range map[string]struct {
		expiresIn     time.Duration
		gone, refused bool
	}{
		"it expires in a minute":     {expiresIn: time.Minute},
		"it expired a minute ago":    {expiresIn: -time.Minute, refused: true},
		"it expired ten minutes ago": {expiresIn: -10 * time.Minute, refused: true},
		"it was removed":             {expiresIn: time.Hour, gone: true, refused: true},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNode(t, 0)
			claim := n.holds(shop, "old", anna)
			n.published = keyState{expires: n.now().Add(c.expiresIn), gone: c.gone}
			_, err := n.request(shop, "old", "", claim)
			refusal, refused := errors.AsType[*protocol.Error](err)
			if refused != c.refused || (refused && !strings.Contains(refusal.Hint, "successor")) {
				t.Errorf("Submit = %#v, want a refusal that names the successor: %v", err, c.refused)
			}
			n.expect(!c.refused, claim)
		})
	}
}

func TestIdleRequestsDoNotDisplaceRealOnes(t *testing.T) {
	n := newNode(t, 0)
	n.fillWithIdleRequests()
	if _, err := n.request(shop, "old", ben); err == nil {
		t.Error("a further idle request was accepted")
	}
	claim := n.holds(shop, "old", anna)
	n.asks(shop, "old", anna, claim)
	n.asks("other.example", "old", ben)
	if _, err := n.request(shop, "old", "", claim); err == nil {
		t.Error("one claim made room for two requests")
	}
}

// neighbours answer as their names say.
type neighbours struct{}

func (neighbours) Named() []string { return []string{"current.example", "never-seen.example"} }

func (neighbours) Admitted() (all []peers.Peer) {
	for _, name := range []string{"current", "down", "garbled", "old", "trusting"} {
		all = append(all, peers.Peer{Domain: name + ".example"})
	}
	return all
}

func (neighbours) Get(_ context.Context, p peers.Peer, path string, _ int64) ([]byte, error) {
	id, isStatus := strings.CutPrefix(path, "/erasures/")
	switch {
	case p.Domain == "current.example":
		return fmt.Appendf(nil, `{"erasureId":%q,"node":"another.example","state":"applied","erased":1}`, id), nil
	case p.Domain == "garbled.example":
		return fmt.Appendf(nil, `{"erasureId":%q,"state":"visit my shop"}`, id), nil
	case p.Domain == "down.example":
		return nil, errors.New("connection refused")
	case p.Domain == "trusting.example" && !isStatus:
		return nil, &peers.StatusError{Code: http.StatusGone}
	}
	return nil, &peers.StatusError{Code: http.StatusNotFound}
}

func TestTheResultNamesEveryPeer(t *testing.T) {
	n := newNode(t, time.Hour)
	id := n.asks(shop, "old", "", n.holds(shop, "old", anna))
	status, err := (&erasure.Reporter{Requests: n.requests, Peers: neighbours{}}).Status(t.Context(), id, true)
	n.must(err)
	var got []string
	for _, p := range status.Peers {
		got = append(got, strings.TrimSuffix(p.Node, ".example")+" "+p.State)
	}
	want := "current applied, down unreachable, garbled unreachable, never-seen unreachable, old unsupported, trusting notice"
	if strings.Join(got, ", ") != want {
		t.Errorf("%v, want %s", got, want)
	}
}
