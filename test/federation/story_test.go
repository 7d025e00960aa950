package federation_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/protocol"
)

// The nodes of TestTenYears.
const (
	veteran  = iota // runs throughout
	careful         // changes its key as planned
	unlucky         // loses its key and its disk
	closing         // closes, and its domain expires
	newcomer        // joins at the end
)

const year = 365 * 24 * time.Hour

// TestTenYears plays ten years of a federation, and then compares the answers of a node that was there
// throughout with those of a new one, and of two mirrors. The nodes' clocks start ten years ago. To let a year pass, the
// test stops all nodes and starts them with a smaller clock_offset.
func TestTenYears(t *testing.T) { bubble.Test(t, testTenYears) }

func testTenYears(t *testing.T) {
	s := &story{offset: -10 * year, epochs: []int{1, 1, 1, 1, 1}, nodes: []int{veteran, careful, unlucky, closing}}
	s.world = startWorld(t, cluster.Options{Nodes: newcomer + 1, Idle: []int{newcomer}, Flags: s.flags})
	// When a key was first seen depends on the observers, so the mirrors have the same ones as the veteran.
	seldomUsed := s.newMirror(veteran, careful, unlucky)
	for i, chapter := range []struct {
		name  string
		play  func()
		years time.Duration // that pass afterwards
	}{
		{"shops and newsrooms begin", s.begin, 1},
		{"a shop and a node change their keys as planned", s.changeKeys, 2},
		{"a node loses its key and its disk", s.loseKeyAndDisk, 1},
		{"a home closes", s.closeHome, 1},
		{"its issuer revokes elsewhere and moves", s.moveIssuer, 1},
		{"a shop's key is stolen", s.stealKey, 2},
		{"a domain is sold", s.sellDomain, 2},
	} {
		t.Logf("%d: %s", s.now().Year(), chapter.name)
		chapter.play()
		s.doBusiness()
		if i%3 == 0 {
			s.startMirror(seldomUsed).stop()
		}
		s.pass(chapter.years * year)
	}
	s.startNodes(newcomer)
	s.wantSameAnswers(veteran, newcomer)
	for _, m := range []*ownMirror{seldomUsed, s.newMirror(veteran, careful, unlucky)} {
		s.wantSameAtMirror(veteran, s.startMirror(m))
		m.stop()
	}
	s.wantFacts(newcomer)
	s.wantNoForks()
	for _, i := range s.Running() {
		s.wantNoComplaints(i)
	}
}

// story is the state of that test.
type story struct {
	*world
	offset time.Duration // of all clocks
	epochs []int         // of each node's log
	nodes  []int         // those that are in service

	shop, robbed, sold    signer     // with their present keys
	herald, post, gazette *publisher // the present holders of three domains
	homeless              *publisher // the herald at the home that has closed

	// What the test asks about at the end.
	logged  []*protocol.Claim
	files   []string
	issuers []string
	ids     []string // of assertions

	forged, backdated *protocol.Claim
}

// publisher is an issuer with an anchored key.
type publisher struct {
	*newsroom

	domain string
	key    issuerKey
}

func (s *story) now() time.Time { return time.Now().Add(s.offset).UTC() }

// flags returns the i-th node's flags. Operators name only the nodes that are in service.
func (s *story) flags(i int) []string {
	var named []string
	for _, n := range s.nodes {
		if n != i {
			named = append(named, fmt.Sprintf("node%d.test", n+1))
		}
	}
	return slices.Concat(shortKeys, []string{
		"--clock-offset=" + s.offset.String(), fmt.Sprint("--origin-epoch=", s.epochs[i]),
		"--peers-domains=" + strings.Join(named, ","), "--log-requests=none",
	})
}

// shortKeys makes nodes notice a withdrawn key within a second.
var shortKeys = []string{"--discovery-max-ttl", "1s", "--discovery-default-ttl", "1s", "--discovery-min-ttl", "1s"}

// together does something to several nodes at once.
func (s *story) together(nodes []int, do func(i int) error) {
	s.t.Helper()
	var running sync.WaitGroup
	errs := make([]error, len(nodes))
	for n, i := range nodes {
		running.Go(func() { errs[n] = do(i) })
	}
	running.Wait()
	s.Must(errs...)
}

func (s *story) startNodes(nodes ...int) {
	s.t.Helper()
	for _, i := range nodes {
		s.Must(s.SetFlags(i, s.flags(i)...))
	}
	s.together(nodes, func(i int) error { return s.Start(s.t.Context(), i) })
	for _, i := range nodes {
		s.AwaitReady(i)
	}
}

// pass lets time pass.
func (s *story) pass(d time.Duration) {
	s.t.Helper()
	s.awaitSameLogs()
	s.together(s.nodes, s.Stop)
	s.offset += d
	s.startNodes(s.nodes...)
}

// awaitSameLogs waits until the running nodes hold the same entries of all logs.
func (s *story) awaitSameLogs() {
	s.t.Helper()
	s.Await("the nodes hold the same logs", func(ctx context.Context) error {
		var first []string
		for n, i := range s.Running() {
			logs, err := s.logs(ctx, i)
			if err != nil {
				return err
			}
			var sizes []string
			for origin, l := range logs {
				if l.Size > 0 && !strings.HasPrefix(origin, s.Node(newcomer).Domain) {
					sizes = append(sizes, fmt.Sprint(origin, " ", l.Size))
				}
			}
			if slices.Sort(sizes); n == 0 {
				first = sizes
			} else if !slices.Equal(sizes, first) {
				return fmt.Errorf("the first node has %q, and %s has %q", first, s.Node(i).Name, sizes)
			}
		}
		return nil
	})
}

// customerOf returns the only subject of a domain's claims.
func customerOf(domain string) string { return protocol.Subject(domain, "customer") }

// claimAt has a node accept a new claim with a timestamp.
func (s *story) claimAt(node int, by signer, at time.Time) *protocol.Claim {
	s.t.Helper()
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: by.domain, Subject: customerOf(by.domain),
		Timestamp: at.Format(time.RFC3339), Metadata: fmt.Appendf(nil, `{"order":"o-%d"}`, s.made.Add(1)),
	}
	claim, err := draft.Sign(by.key)
	s.Must(err)
	s.submit(node, claim)
	s.logged = append(s.logged, claim)
	return claim
}

// doBusiness is what happens in every chapter: each node logs a claim of each shop, and each issuer
// whose home is in service makes an assertion.
func (s *story) doBusiness() {
	s.t.Helper()
	before := len(s.logged)
	for _, node := range s.nodes {
		for _, by := range []signer{s.shop, s.robbed, s.sold} {
			s.claimAt(node, by, s.now())
		}
	}
	for _, p := range []*publisher{s.herald, s.post, s.gazette} {
		if p != nil {
			s.assert(p, fmt.Sprint(p.domain, " ", len(s.files)), protocol.IssuedBy)
		}
	}
	s.awaitHeld(s.logged[before:]...)
	for _, by := range []signer{s.shop, s.robbed, s.sold} {
		s.awaitObserved(by, false, s.now)
	}
}

// awaitHeld waits until the running nodes hold the claims, in whichever way they have found the keys.
func (w *world) awaitHeld(claims ...*protocol.Claim) {
	w.t.Helper()
	for _, i := range w.Running() {
		w.Await("claims reach "+w.Node(i).Name, func(ctx context.Context) error {
			return w.missingClaims(ctx, i, claims, "discovery", "quorum")
		})
	}
}

// awaitObserved waits until each node has lately logged that a domain publishes a key, or that the key
// is gone. A node does so within seconds, which the test must not cut short by letting a year pass.
func (w *world) awaitObserved(by signer, gone bool, now func() time.Time) {
	w.t.Helper()
	for _, i := range w.Running() {
		w.awaitObservedAt(i, by, gone, now)
	}
}

// awaitObservedAt is awaitObserved for the i-th node alone.
func (w *world) awaitObservedAt(i int, by signer, gone bool, now func() time.Time) {
	w.t.Helper()
	w.Await(w.Node(i).Name+" logs what it sees of a key of "+by.domain, func(ctx context.Context) error {
		report, err := w.Client(i).DomainKeys(ctx, by.domain, "")
		if err == nil && !slices.ContainsFunc(report.History, func(o client.KeyObservation) bool {
			return o.Observer == w.Node(i).Domain && o.Fingerprint == (issuerKey{by.key}).fingerprint() &&
				o.Gone == gone && (gone || now().Sub(o.LastSeen) < time.Hour)
		}) {
			err = fmt.Errorf("it has %s", asJSON(report.History))
		}
		return err
	})
}

func (s *story) assert(p *publisher, file string, typ protocol.AssertionType) string {
	s.t.Helper()
	payload := protocol.AssertionPayload{
		Artifact: sha256.Sum256([]byte(file)), Type: typ, IssuerID: p.id, Timestamp: s.now().Format(time.RFC3339),
	}
	written, err := p.home.Assert(s.t.Context(), client.NewAssertion{Signed: p.key.signed(payload.Encode())})
	s.Must(err)
	if !slices.Contains(s.files, file) {
		s.files = append(s.files, file)
	}
	s.ids = append(s.ids, written.Assertion.ID)
	return written.Assertion.ID
}

func (w *world) newPublisher(node int, name, domain string, key issuerKey) *publisher {
	w.t.Helper()
	m := &moving{Cluster: w.Cluster, t: w.t}
	w.Publish(domain, key.public())
	p := &publisher{m.newNewsroom(node, name, key), domain, key}
	m.verify(p.newsroom, domain, key)
	return p
}

// declare brings a record to a node, which may need a moment to see what the record depends on.
func (w *world) declare(node int, d protocol.Declaration, err error) {
	w.t.Helper()
	w.Must(err)
	w.Await(w.Node(node).Name+" logs the "+string(d.Kind()), func(ctx context.Context) error {
		_, err := w.Client(node).Declare(ctx, d)
		return err
	})
}

// link has a domain's earlier key and its next one sign each other.
func (w *world) link(node int, previous, next signer, at time.Time) {
	w.t.Helper()
	draft := protocol.KeySuccessionDraft{Domain: next.domain, Network: protocol.Development, Issued: at}
	link, err := draft.Sign(previous.key, next.key)
	w.declare(node, link, err)
}

// withdraw removes a key from its domain.
func (w *world) withdraw(old signer) {
	w.t.Helper()
	w.Must(cluster.UpdatePublished(w.State().Dir, func(p *cluster.Published) error {
		d := p.Domain(old.domain)
		d.Keys = slices.DeleteFunc(d.Keys, func(k cluster.Key) bool {
			return k.Public == protocol.EncodePublicKey(issuerKey{old.key}.public())
		})
		return nil
	}))
}

// expire removes a domain with all that it publishes.
func (w *world) expire(domain string) {
	w.t.Helper()
	w.Must(cluster.UpdatePublished(w.State().Dir, func(p *cluster.Published) error {
		delete(p.Domains, domain)
		return nil
	}))
}

func (s *story) begin() {
	s.shop, s.robbed, s.sold = s.newSigner("shop.test"), s.newSigner("robbed.test"), s.newSigner("gazette.test")
	s.herald = s.newPublisher(closing, "The Herald", "herald.test", newIssuerKey("herald"))
	s.post = s.newPublisher(unlucky, "The Post", "post.test", newIssuerKey("post"))
	s.awaitObserved(signer{s.post.domain, s.post.key.PrivateKey}, false, s.now)
	s.gazette = s.newPublisher(careful, "The Gazette", "gazette.test", newIssuerKey("gazette"))
	s.issuers = []string{s.herald.id, s.post.id, s.gazette.id}
	s.assert(s.herald, "wrong", protocol.IssuedBy)
	s.assert(s.herald, "kept", protocol.IssuedBy)
	s.assert(s.gazette, "sold", protocol.IssuedBy)

	// The Gazette revokes one assertion itself. Its home adds a key, and revokes another one with that.
	homes := newIssuerKey("home")
	(&moving{Cluster: s.Cluster, t: s.t}).addKeys(s.gazette.newsroom, homes)
	for file, key := range map[string]issuerKey{"corrected": s.gazette.key, "unwelcome": homes} {
		id := s.assert(s.gazette, file, protocol.IssuedBy)
		_, err := s.gazette.home.RevokeAssertion(s.t.Context(), id, key.signed(s.revocation(s.gazette, id)))
		s.Must(err)
	}
}

func (s *story) revocation(p *publisher, id string) []byte {
	payload := protocol.RevocationPayload{
		Action: protocol.ActionRevoke, AssertionID: id, IssuerID: p.id, Timestamp: s.now().Format(time.RFC3339),
	}
	return payload.Encode()
}

func (s *story) changeKeys() {
	old := s.shop
	s.shop = s.newSigner(old.domain)
	s.link(veteran, old, s.shop, s.now())
	s.withdraw(old)
	s.awaitObserved(old, true, s.now)

	s.awaitSameLogs()
	previous := signer{s.Node(careful).Domain, s.loseKey(careful)}
	s.epochs[careful]++
	s.nextLog(careful, s.epochs[careful], s.flags(careful)...)
	s.link(careful, previous, s.nodeSigner(careful), s.now())
}

func (s *story) loseKeyAndDisk() {
	s.awaitSameLogs()
	s.loseKey(unlucky)
	s.Must(os.RemoveAll(s.Node(unlucky).DataDir))
	s.epochs[unlucky]++
	s.nextLog(unlucky, s.epochs[unlucky], s.flags(unlucky)...)
	s.withdraw(signer{s.post.domain, s.post.key.PrivateKey}) // a domain without claims retires an anchored key
	s.post = nil                                             // its API key was on the disk
}

func (s *story) closeHome() {
	s.assert(s.herald, "the last day", protocol.IssuedBy)
	s.awaitSameLogs()
	s.Must(s.Stop(closing))
	s.expire(s.Node(closing).Domain)
	s.nodes = slices.DeleteFunc(s.nodes, func(i int) bool { return i == closing })
	s.homeless, s.herald = s.herald, nil
}

func (s *story) moveIssuer() {
	old := s.homeless
	payload := s.revocation(old, s.ids[0])
	usual, err := protocol.NewRevocation(payload, old.key.fingerprint(), old.key.sign(payload))
	s.Must(err)
	direct, err := protocol.NewDirectRevocation(usual, old.id)
	s.declare(unlucky, direct, err)

	s.herald = s.move(old, s.origin(closing), careful, s.now)
	s.issuers = append(s.issuers, s.herald.id)
}

// move moves an issuer to a node, and recognises all that the node has of the old home's log. The domain
// then publishes only the new token.
func (w *world) move(old *publisher, log protocol.Origin, to int, now func() time.Time) *publisher {
	w.t.Helper()
	return w.moveUpTo(old, log, math.MaxUint64, to, now)
}

// moveUpTo moves an issuer to a node, and recognises at most size entries of the old home's log.
func (w *world) moveUpTo(old *publisher, log protocol.Origin, size uint64, to int, now func() time.Time) *publisher {
	w.t.Helper()
	next := w.newPublisher(to, "Moved from "+log.Domain, old.domain, old.key)
	logs, err := w.logs(w.t.Context(), to)
	w.Must(err)
	payload := (&protocol.MovePayload{
		IssuerID: old.id, To: next.id, Domain: old.domain, Time: now(), Log: log, LogSize: min(size, logs[log.String()].Size),
	}).Encode()
	move, err := protocol.NewMove(payload, old.key.fingerprint(), old.key.sign(payload))
	w.declare(to, move, err)
	m := &moving{Cluster: w.Cluster, t: w.t}
	m.awaitIssuer(old.id, "it has moved", func(r *client.IssuerRecord) bool { return r.Issuer.MovedTo != nil })
	m.changeTokens(old.domain, func([]string) []string { return []string{next.token} })
	return next
}

func (s *story) stealKey() {
	stolen, since := s.robbed, nextMillisecond().Add(s.offset).UTC()
	s.forged = s.claimAt(unlucky, stolen, since.Add(-3*year))
	s.awaitHeld(s.forged)
	s.robbed = s.replaceStolen(veteran, stolen, since, s.now)
	s.awaitObserved(stolen, true, s.now)
}

// replaceStolen follows the runbook for a stolen key at a node, and returns the domain's new key.
func (w *world) replaceStolen(node int, stolen signer, since time.Time, now func() time.Time) signer {
	w.t.Helper()
	next := w.newSigner(stolen.domain)
	w.link(node, stolen, next, now())
	revocation, err := protocol.NewKeyRevocation(stolen.domain, protocol.Development, stolen.key)
	w.declare(node, revocation, err)
	w.withdraw(stolen)
	notice, err := protocol.KeyCompromiseDraft{
		Domain: stolen.domain, Network: protocol.Development, Compromised: revocation.Fingerprint,
		Since: since, Issued: now(),
	}.Sign(next.key)
	w.declare(node, notice, err)
	return next
}

func (s *story) sellDomain() {
	seller, sellersKey := s.gazette, s.sold
	s.expire(seller.domain)
	s.sold = s.newSigner(seller.domain)
	s.gazette = s.newPublisher(veteran, "The Gazette", seller.domain, newIssuerKey("buyer"))
	s.issuers = append(s.issuers, s.gazette.id)
	m := &moving{Cluster: s.Cluster, t: s.t}
	m.awaitIssuer(seller.id, "the seller has lost the domain", func(r *client.IssuerRecord) bool {
		return r.Issuer.Verification == nil && r.Issuer.Detail == ""
	})
	s.awaitObserved(sellersKey, true, s.now)
	s.assert(s.gazette, "sold", protocol.NotIssuedBy)
	s.backdated = s.claimAt(careful, s.sold, s.now().Add(-5*year))
}
