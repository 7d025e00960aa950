package mirror_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/gossip/mirror"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
	"mirnode/verifier"
)

// start is the time at which tests begin.
var start = time.Date(2026, 11, 22, 7, 0, 0, 0, time.UTC)

// clock is a clock that only move changes.
type clock struct {
	mu  sync.Mutex
	now time.Time
}

func (c *clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

func (c *clock) move(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(d)
}

// keys and signed cache keys and claims for all tests.
var keys, signed sync.Map

// keyOf returns the key of a domain, always the same.
func keyOf(name string) ed25519.PrivateKey {
	if key, ok := keys.Load(name); ok {
		return key.(ed25519.PrivateKey)
	}
	seed := sha256.Sum256([]byte(name))
	key := ed25519.NewKeyFromSeed(seed[:])
	keys.Store(name, key)
	return key
}

func public(name string) ed25519.PublicKey { return keyOf(name).Public().(ed25519.PublicKey) }

// domains is what domains publish.
type domains struct {
	mu      sync.Mutex
	keys    map[string][]ed25519.PublicKey
	silent  map[string]bool // these do not answer
	hangs   string          // this domain does not answer before the caller gives up
	misses  int             // so many of the next look-ups of shop.test get no answer
	lookups int
}

func (d *domains) publish(domain string, keys ...ed25519.PublicKey) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.keys == nil {
		d.keys, d.silent = make(map[string][]ed25519.PublicKey), make(map[string]bool)
	}
	d.keys[domain] = keys
	delete(d.silent, domain)
}

func (d *domains) silence(domain string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.silent[domain] = true
}

func (d *domains) asked() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.lookups
}

func (d *domains) FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	if domain == d.hangs {
		<-ctx.Done()
		return protocol.FoundKey{}, &protocol.UnreachableError{Domain: domain, Err: ctx.Err()}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.lookups++
	if domain == "shop.test" && d.misses > 0 {
		d.misses--
		return protocol.FoundKey{}, context.DeadlineExceeded
	}
	if d.silent[domain] {
		return protocol.FoundKey{}, &protocol.UnreachableError{Domain: domain, Err: errors.New("it does not answer")}
	}
	for _, key := range d.keys[domain] {
		if protocol.Fingerprint(key) == fingerprint {
			return protocol.FoundKey{Domain: domain, Key: protocol.DomainKey{Public: key, Fingerprint: fingerprint, Channels: []protocol.Channel{protocol.DNS}}}, nil
		}
	}
	return protocol.FoundKey{}, &protocol.Error{Code: protocol.KeyNotFound, Message: "no such key"}
}

// registry is a fixed list of peers.
type registry struct {
	mu      sync.Mutex
	peers   []peers.Peer
	earlier map[string]note.Verifier
	reports map[string]error
	counts  map[string]int   // of reports
	held    map[string]error // by domain; owned by mu
}

func (b *registry) Admitted() []peers.Peer {
	b.mu.Lock()
	defer b.mu.Unlock()
	return append([]peers.Peer(nil), b.peers...)
}

func (b *registry) Peer(domain string) (peers.Peer, bool) {
	for _, p := range b.Admitted() {
		if p.Domain == domain {
			return p, true
		}
	}
	return peers.Peer{}, false
}

func (b *registry) NamedDomains() map[string]bool {
	named := make(map[string]bool)
	for _, p := range b.Admitted() {
		if p.Configured {
			named[p.Domain] = true
		}
	}
	return named
}

// Blocked takes every removal for a block, so there are no past observers.
func (b *registry) Blocked(domain string) bool { return !b.NamedDomains()[domain] }

// No peer counts as away, has closed, has retired a log, or is relayed.
func (*registry) Away(string) bool                                    { return false }
func (*registry) Closed(string) bool                                  { return false }
func (*registry) AllClosed() bool                                     { return false }
func (*registry) Retired(string) (peers.RetiredLog, bool)             { return peers.RetiredLog{}, false }
func (*registry) RetiredKey(string, string) (ed25519.PublicKey, bool) { return nil, false }
func (*registry) RelayedOf(string) (peers.RelayedLog, bool)           { return peers.RelayedLog{}, false }

func (b *registry) OriginKey(origin string) (note.Verifier, bool) {
	for _, p := range b.Admitted() {
		if p.Origin.String() == origin {
			return p.Verifier, true
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	v, ok := b.earlier[origin]
	return v, ok
}

func (b *registry) Complain(domain string, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.reports == nil {
		b.reports, b.counts = make(map[string]error), make(map[string]int)
	}
	b.counts[domain]++
	b.reports[domain] = err
}

// HeldUp records the reason apart from complaints.
func (b *registry) HeldUp(domain string, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.held == nil {
		b.held = make(map[string]error)
	}
	b.held[domain] = err
}

// heldUp returns why a peer's log is not taken.
func (b *registry) heldUp(domain string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.held[domain]
}

func (b *registry) reported(domain string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.reports[domain]
}

// client sends plain HTTP to the test servers. It returns the errors of peers.Client.
type client struct{ http *http.Client }

func (c client) Get(ctx context.Context, p peers.Peer, path string, limit int64) ([]byte, error) {
	return c.do(ctx, p, http.MethodGet, path, "", nil, limit)
}

func (c client) Post(ctx context.Context, p peers.Peer, path, contentType string, body []byte, limit int64) ([]byte, error) {
	return c.do(ctx, p, http.MethodPost, path, contentType, body, limit)
}

func (c client) do(ctx context.Context, p peers.Peer, method, path, contentType string, body []byte, limit int64) ([]byte, error) {
	r, err := http.NewRequestWithContext(ctx, method, p.URL+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	if contentType != "" {
		r.Header.Set("Content-Type", contentType)
	}
	answer, err := c.http.Do(r)
	if err != nil {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		return nil, &peers.UnreachableError{Domain: p.Domain, Err: err}
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		got, _ := io.ReadAll(io.LimitReader(answer.Body, 4<<10))
		return nil, &peers.StatusError{Code: answer.StatusCode, Body: got}
	}
	data, err := io.ReadAll(io.LimitReader(answer.Body, limit+1))
	if int64(len(data)) > limit {
		return nil, &peers.TooLargeError{Limit: limit}
	}
	if err != nil && ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return data, err
}

// impatient gives up on a request long before any other limit is reached.
func impatient(o *mirror.Options) { o.Limits.CallTimeout = 50 * time.Millisecond }

// node is a node with a real store, a small server and a mirror.
type node struct {
	t        testing.TB
	domain   string
	origin   protocol.Origin
	key      ed25519.PrivateKey
	clock    *clock
	domains  *domains
	registry *registry
	store    *store.Store
	mirror   *mirror.Mirror
	server   *httptest.Server
	peer     peers.Peer

	mu     sync.Mutex
	alter  func(path string, honest []byte) []byte // alters answers
	page   int                                     // bound on the entries of one answer; 0: 4,096
	tails  bool                                    // it has the route for tails
	stall  string                                  // a path without an answer
	busy   string                                  // a path that is answered with 503
	absent string                                  // paths with this prefix are answered with 404
	// if set, requests for cosignatures are answered with 409 and this size
	conflictSize string
	asked        map[string]int    // requests by path, without the query
	records      int               // asked for at /records/fetch
	withholds    map[[32]byte]bool // records of made whose bodies are withheld
	made         *made             // the log that it shows as its own; nil: its store's
}

// world is a federation with one network, and one clock for the times that its nodes record.
type world struct {
	t       testing.TB
	clock   *clock
	domains *domains
	network network
	nodes   []*node

	signedFile string // for the nodes that are added from now on
}

func newWorld(t testing.TB) *world {
	w := &world{t: t, clock: &clock{now: start}, domains: &domains{}}
	w.domains.publish("shop.test", public("shop.test"))
	return w
}

// setup changes a mirror's options.
type setup func(*mirror.Options)

// node adds a node that is a peer of all others.
func (w *world) node(domain string, setups ...setup) *node {
	origin := protocol.Origin{Domain: domain, Network: protocol.Development, Epoch: 1}
	return w.nodeAt(origin, w.t.TempDir(), true, setups...)
}

// nodeAt adds a node with that log and data folder.
func (w *world) nodeAt(origin protocol.Origin, dir string, known bool, setups ...setup) *node {
	w.t.Helper()
	domain := origin.Domain
	n := &node{t: w.t, domain: domain, origin: origin, key: keyOf(domain), clock: w.clock, domains: w.domains, registry: &registry{}, asked: make(map[string]int)}
	w.domains.publish(domain, public(domain))
	signer, err := translog.NewSigner(n.origin.String(), n.key)
	if err != nil {
		w.t.Fatal(err)
	}
	if n.store, err = store.Open(dir, store.Options{Now: w.clock.Now, Log: &store.LogOptions{Origin: n.origin, Signer: signer, Confirm: true, SignedFile: w.signedFile}}); err != nil {
		w.t.Fatal(err)
	}
	if known {
		n.store.StartWriting()
	}
	w.t.Cleanup(func() { n.store.Close() })
	n.server = w.network.serve(w.t, n.serve)
	v, err := translog.NewVerifier(n.origin.String(), public(domain))
	if err != nil {
		w.t.Fatal(err)
	}
	n.peer = peers.Peer{Domain: domain, Origin: n.origin, URL: n.server.URL, LogKey: public(domain), Verifier: v, Configured: true}
	options := mirror.Options{
		Store: n.store, Verifier: verifier.New(w.domains, verifier.Options{Now: w.clock.Now}), Client: client{w.network.client(w.t)}, Registry: n.registry,
		Own: mirror.Own{Origin: n.origin, Key: n.key}, Now: w.clock.Now,
		// These limits are generous, for the few tests that run in real time.
		Limits: mirror.Limits{CallTimeout: time.Minute, VerifyTimeout: time.Minute, FreshTimeout: time.Minute},
	}
	for _, change := range setups {
		change(&options)
	}
	if n.mirror, err = mirror.New(options); err != nil {
		w.t.Fatal(err)
	}
	for _, other := range w.nodes {
		other.meet(n)
		n.meet(other)
	}
	w.nodes = append(w.nodes, n)
	return n
}

// meet adds a peer to the registry, in place of an earlier one of the same domain.
func (n *node) meet(other *node) {
	n.registry.mu.Lock()
	defer n.registry.mu.Unlock()
	for i, p := range n.registry.peers {
		if p.Domain == other.domain {
			if n.registry.earlier == nil {
				n.registry.earlier = make(map[string]note.Verifier)
			}
			n.registry.earlier[p.Origin.String()] = p.Verifier
			n.registry.peers[i] = other.peer
			return
		}
	}
	if other.domain != n.domain {
		n.registry.peers = append(n.registry.peers, other.peer)
	}
}

// knowsOnly makes these the node's only peers.
func (n *node) knowsOnly(others ...*node) {
	n.registry.mu.Lock()
	n.registry.peers = nil
	n.registry.mu.Unlock()
	for _, other := range others {
		n.meet(other)
	}
}

// claim makes the i-th claim of shop.test.
func claim(t testing.TB, i int) *protocol.Claim { return claimOf(t, "shop.test", "shop.test", i) }

// claimOf makes a claim of a domain, signed with a key.
func claimOf(t testing.TB, domain, key string, i int) *protocol.Claim {
	t.Helper()
	name := fmt.Sprint(domain, " ", key, " ", i)
	if c, ok := signed.Load(name); ok {
		return c.(*protocol.Claim)
	}
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: domain, Subject: protocol.Subject(domain, fmt.Sprint("user ", i)),
		Timestamp: start.Add(-time.Hour).Add(time.Duration(i) * time.Millisecond).Format(time.RFC3339Nano), KeyFingerprint: protocol.Fingerprint(public(key)),
	}
	c, err := draft.Sign(keyOf(key))
	if err != nil {
		t.Fatal(err)
	}
	signed.Store(name, c)
	return c
}

// takes appends claims to the node's local log without verifying them.
func (n *node) takes(claims ...*protocol.Claim) {
	n.t.Helper()
	for len(claims) > 0 {
		batch := claims[:min(len(claims), 1_000)]
		claims = claims[len(batch):]
		items := make([]store.ClaimToAppend, len(batch))
		for i, c := range batch {
			items[i].Claim = c
		}
		if _, err := n.store.AppendClaims(n.t.Context(), items); err != nil {
			n.t.Fatal(err)
		}
	}
}

// claims makes a range of claims.
func claims(t testing.TB, from, to int) []*protocol.Claim {
	list := make([]*protocol.Claim, 0, to-from)
	for i := from; i < to; i++ {
		list = append(list, claim(t, i))
	}
	return list
}

// logStatus returns the node's status of a log.
func (n *node) logStatus(origin protocol.Origin) store.LogStatus {
	logStatus, _ := n.store.LogStatus(origin.String())
	return logStatus
}

// holds fails the test unless the node serves the claims.
func (n *node) holds(list ...*protocol.Claim) {
	n.t.Helper()
	for i, c := range list {
		if _, err := n.store.Claim(n.t.Context(), c.SigHash()); err != nil {
			n.t.Fatalf("%s does not serve claim %d of %d: %v", n.domain, i, len(list), err)
		}
	}
}

// lacks fails the test if the node serves the claim.
func (n *node) lacks(c *protocol.Claim) {
	n.t.Helper()
	if _, err := n.store.Claim(n.t.Context(), c.SigHash()); !errors.Is(err, store.ErrNotFound) {
		n.t.Fatalf("%s serves the claim: %v", n.domain, err)
	}
}

// same fails the test unless the node's mirror of other's log is complete, processed and equal.
func (n *node) same(other *node) {
	n.t.Helper()
	ours, theirs := n.logStatus(other.origin), other.logStatus(other.origin)
	if ours.Size != theirs.Size || ours.Root != theirs.Root || ours.Processed != theirs.Size || ours.Checkpoint.Size != theirs.Size {
		n.t.Fatalf("%s holds %d entries of %s (processed %d, checkpoint %d), which has %d", n.domain, ours.Size, other.origin, ours.Processed, ours.Checkpoint.Size, theirs.Size)
	}
}

// alters makes the node alter its answers.
func (n *node) alters(alter func(path string, honest []byte) []byte) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.alter = alter
}

// requests returns how often a path was requested.
func (n *node) requests(path string) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.asked[path]
}

func (n *node) askedRecords() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.records
}

func (*registry) Wake(string) {}
