package logindex_test

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/client"
	"mirnode/internal/base/patience"
	"mirnode/internal/base/wait"
	"mirnode/internal/format/vindex"
	"mirnode/internal/serving/logs/logindex"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// network connects nodes with real stores. It takes the place of the peer registry and of HTTP.
type network struct {
	t     *testing.T
	nodes sync.Map     // *node by domain
	ahead atomic.Int64 // of the clock, in nanoseconds

	answers, sent atomic.Int64 // the number of answers with heads, and their bytes
}

// node is a store with its index. It asks only the nodes in peers.
type node struct {
	*network
	origin  protocol.Origin
	peers   []string
	located []string // nodes whose address it knows, although they are not its peers
	dir     string
	shared  *store.SharedOptions
	options logindex.Options
	older   bool // it knows no cursors

	store *store.Store
	index *logindex.Service
	stop  func()

	withholds atomic.Bool                      // it hands out no bodies
	hides     atomic.Bool                      // it answers, but never has a head
	hangs     atomic.Bool                      // it never answers a GET
	lies      atomic.Bool                      // it gives wrong keys
	head      atomic.Pointer[client.IndexHead] // it serves this in place of its heads
	asked     atomic.Int64                     // for heads
}

func (n *network) must(errs ...error) {
	n.t.Helper()
	if err := errors.Join(errs...); err != nil {
		n.t.Fatal(err)
	}
}

func (n *network) now() time.Time { return time.Now().Add(time.Duration(n.ahead.Load())) }

func keyOf(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	return ed25519.NewKeyFromSeed(seed[:])
}

func (n *network) add(domain string, peers ...string) *node {
	origin := protocol.Origin{Domain: domain, Network: protocol.Development, Epoch: 1}
	return &node{network: n, origin: origin, peers: peers, dir: filepath.Join(n.t.TempDir(), "store")}
}

func (n *node) signer() note.Signer {
	signer, err := translog.NewSigner(n.origin.String(), keyOf(n.origin.String()))
	n.must(err)
	return signer
}

// open opens the store alone, as a version without an index would.
func (n *node) open() *node {
	var err error
	n.store, err = store.Open(n.dir, store.Options{
		Shared: n.shared, Now: n.now, Log: &store.LogOptions{Origin: n.origin, Signer: n.signer()},
	})
	n.must(err)
	opened := n.store
	n.t.Cleanup(func() { n.must(opened.Close()) })
	return n
}

// run starts the index, and opens the store if that has not been done.
func (n *node) run() *node {
	if n.store == nil {
		n.open()
	}
	o := n.options
	o.Store, o.Origin, o.Signer, o.Registry, o.Client, o.Now = n.store, n.origin, n.signer(), n, n, n.now
	o.Folder = cmp.Or(o.Folder, n.dir)
	index, err := logindex.New(o)
	n.must(err)
	n.index = index
	n.t.Cleanup(func() { n.must(index.Close()) })
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { n.index.Run(ctx) })
	n.stop = func() { n.nodes.Delete(n.origin.Domain); cancel(); running.Wait() }
	n.t.Cleanup(n.stop)
	n.nodes.Store(n.origin.Domain, n)
	return n
}

// restart stops the node and starts it again, after calling between with the store open.
func (n *node) restart(between func()) {
	n.stop()
	between()
	n.must(n.store.Close())
	n.open().run()
}

func (n *node) KnownNodeOf(domain string) (peers.Peer, bool) {
	return peers.Peer{Domain: domain, Configured: true}, slices.Contains(slices.Concat(n.peers, n.located), domain)
}

func (n *node) Admitted() (list []peers.Peer) {
	for _, domain := range n.peers {
		list = append(list, peers.Peer{Domain: domain, Configured: true})
	}
	return list
}

func (*network) OriginKey(origin string) (note.Verifier, bool) {
	verifier, err := translog.NewVerifier(origin, keyOf(origin).Public().(ed25519.PublicKey))
	return verifier, err == nil
}

func (*network) Retired(string) (peers.RetiredLog, bool) { return peers.RetiredLog{}, false }
func (*network) Away(string) bool                        { return false }

func (*network) Complain(string, error) {}

func (n *network) find(p peers.Peer) (*node, error) {
	if found, ok := n.nodes.Load(p.Domain); ok {
		return found.(*node), nil
	}
	return nil, &peers.StatusError{Code: 503}
}

func (n *network) Get(ctx context.Context, p peers.Peer, path string, _ int64) ([]byte, error) {
	to, err := n.find(p)
	if err != nil {
		return nil, err
	}
	if to.hangs.Load() {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	path, text, _ := strings.Cut(path, "?")
	query, _ := url.ParseQuery(text)
	if path == "/log/index" {
		defer to.asked.Add(1)
		if head := to.head.Load(); head != nil {
			return json.Marshal(client.IndexHeads{Heads: []client.IndexHead{*head}})
		}
		switch {
		case to.older && query.Has("since"):
			n.t.Errorf("%s was sent a cursor, although it has never given one", p.Domain)
		case to.hides.Load():
			return json.Marshal(client.IndexHeads{Next: "nothing"})
		case !to.older && !query.Has("logs"):
			return n.send(to.index.Changes(ctx, query.Get("since")))
		}
		return n.send(to.index.Heads(ctx, query["logs"]))
	}
	var indexes []uint64
	for text := range strings.SplitSeq(query.Get("entries"), ",") {
		index, _ := strconv.ParseUint(text, 10, 64)
		indexes = append(indexes, index)
	}
	answer, err := to.index.Keys(ctx, query.Get("log"), indexes)
	if err != nil {
		return nil, err
	}
	if to.lies.CompareAndSwap(true, false) {
		answer.Entries[0].Keys = nil
	}
	return json.Marshal(answer)
}

// send encodes an answer with heads, and counts it.
func (n *network) send(answer any) ([]byte, error) {
	data, err := json.Marshal(answer)
	n.answers.Add(1)
	n.sent.Add(int64(len(data)))
	return data, err
}

func (n *network) Post(ctx context.Context, p peers.Peer, _, _ string, body []byte, _ int64) (lines []byte, err error) {
	to, err := n.find(p)
	if err != nil {
		return nil, err
	}
	var request struct{ Records []string }
	if err := json.Unmarshal(body, &request); err != nil {
		return nil, err
	}
	for _, text := range request.Records {
		hash, _ := hex.DecodeString(text)
		record := client.Record{Hash: text, Missing: true}
		if held, err := to.store.Record(ctx, [32]byte(hash)); err == nil && !to.withholds.Load() {
			record = client.Record{Hash: text, Body: string(held.Raw)}
		}
		line, _ := json.Marshal(record)
		lines = append(append(lines, line...), '\n')
	}
	return lines, nil
}

func fileOf(name string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(name))) }

// deny logs a denial of each of the files.
func (n *node) deny(files ...string) {
	n.t.Helper()
	for _, file := range files {
		payload := protocol.AssertionPayload{
			Artifact: sha256.Sum256([]byte(file)), Type: protocol.NotIssuedBy,
			IssuerID: protocol.IssuerID(n.origin.Domain, strings.Repeat("0", 32)), Timestamp: n.now().Format(time.RFC3339Nano),
		}
		signed := payload.Encode()
		record, err := protocol.NewAssertion(signed, fileOf("key"), ed25519.Sign(keyOf("issuer"), signed), nil)
		n.must(err)
		_, err = n.store.AppendRecords(n.t.Context(), []store.RecordToAppend{{Record: record}})
		n.must(err)
	}
}

// mirror copies what another node's log has gained. Each body is Held, or gets the given state.
func (n *node) mirror(from *node, state store.BodyState) {
	n.t.Helper()
	ctx, name := n.t.Context(), from.origin.String()
	n.must(n.store.OpenMirror(ctx, from.origin))
	ours, _ := n.store.LogStatus(name)
	theirs, _ := from.store.LogStatus(name)
	entries, err := from.store.Entries(ctx, name, ours.Size, theirs.Size)
	n.must(err, n.store.AppendEntries(ctx, name, ours.Size, entries, theirs.Root, &theirs.Checkpoint))
	var outcomes []store.Outcome
	for i, e := range entries {
		outcome := store.Outcome{Index: ours.Size + uint64(i), State: state}
		if !e.Kind.Known() {
			outcome.State = store.Skipped
		} else if state == store.Held {
			held, err := from.store.Record(ctx, e.Record)
			n.must(err)
			outcome.Record, err = protocol.ParseRecord(e.Kind, held.Raw)
			n.must(err)
		}
		outcomes = append(outcomes, outcome)
	}
	n.must(n.store.Process(ctx, name, ours.Size, outcomes))
}

// seen is what a reader learns from a proof.
type seen struct {
	unproved              string
	size                  uint64
	items, bodies, checks int
}

// read verifies the node's proof of what a log has about a file.
func (n *node) read(origin protocol.Origin, file string) (s seen, head vindex.Head) {
	n.t.Helper()
	proof, err := n.index.Prove(n.t.Context(), logindex.Query{Artifact: fileOf(file), Logs: []string{origin.String()}})
	n.must(err)
	log := proof.Logs[0]
	if log.Unproved != "" {
		return seen{unproved: log.Unproved}, head
	}
	key, _ := n.OriginKey(vindex.HeadSigner([]byte(log.Head)))
	head, err = vindex.ParseHead([]byte(log.Head), key)
	n.must(err)
	for _, path := range log.Keys {
		n.must(path.Verify(head.Root))
	}
	for _, line := range log.Checks {
		key, _ := n.OriginKey(vindex.CheckSigner(line))
		n.must(head.VerifyCheck(line, key))
	}
	s = seen{size: head.Size, items: len(log.Keys[0].Items), checks: len(log.Checks)}
	for _, record := range proof.Records {
		if !record.Missing {
			s.bodies++
		}
	}
	return s, head
}

// await waits until the node's proof is as wanted, and returns its head.
func (n *node) await(origin protocol.Origin, file string, want seen) (head vindex.Head) {
	n.t.Helper()
	var got seen
	if !n.eventually(func() bool { got, head = n.read(origin, file); return got == want }) {
		n.t.Fatalf("%s proves %+v about %q in %s, want %+v", n.origin.Domain, got, file, origin, want)
	}
	return head
}

func (n *network) eventually(condition func() bool) bool {
	ctx, cancel := context.WithTimeout(n.t.Context(), patience.Scale(30*time.Second))
	defer cancel()
	for !condition() {
		if !wait.For(ctx, 20*time.Millisecond) {
			return false
		}
	}
	return true
}
