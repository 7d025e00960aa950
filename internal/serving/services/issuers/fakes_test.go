package issuers_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"maps"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

const ownDomain = "own.test"

// nodeKey signs the records of all homes: the directory does not verify the signature.
var nodeKey = ed25519.NewKeyFromSeed(bytes.Repeat([]byte{7}, ed25519.SeedSize))

// fakes stands in for the store, DNS and published keys.
type fakes struct {
	mu      sync.Mutex
	records map[string]*protocol.Issuer
	seqs    map[string]uint64    // of the records
	state   map[string][]byte    // the space of the checks
	spaces  map[[2]string][]byte // the other spaces, by space and key
	broken  bool                 // PutState fails
	deaf    bool                 // the node's own resolver fails
	txt     map[string][]string
	silent  map[string]bool // names without an answer
	once    map[string]int  // names that answer without records this many times
	mute    map[string]bool // names whose servers accept the query and never answer
	hanging chan struct{}   // if not nil, DNS answers nothing until it is closed
	asked   map[string]int
	keys    map[string]map[string]protocol.DomainKey // by domain and fingerprint; a nil map means no answer
	sought  int
}

func newFakes() *fakes {
	return &fakes{
		records: make(map[string]*protocol.Issuer), state: make(map[string][]byte), txt: make(map[string][]string),
		silent: make(map[string]bool), once: make(map[string]int), mute: make(map[string]bool),
		spaces: make(map[[2]string][]byte), seqs: make(map[string]uint64),
		asked: make(map[string]int), keys: make(map[string]map[string]protocol.DomainKey),
	}
}

func (f *fakes) Issuer(_ context.Context, id string) (*protocol.Issuer, store.Record, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if r := f.records[id]; r != nil {
		return r, store.Record{Seq: f.seqs[id]}, nil
	}
	return nil, store.Record{}, store.ErrNotFound
}

// VisitIssuerRecords knows only the latest record. A chronicle keeps the earlier ones too.
func (f *fakes) VisitIssuerRecords(
	ctx context.Context, id string, _ int, visit func(*protocol.Issuer, uint64),
) (more bool, _ error) {
	if latest, held, err := f.Issuer(ctx, id); err == nil {
		visit(latest, held.Seq)
	}
	return false, nil
}

func (*fakes) Record(context.Context, [32]byte) (store.Record, error) {
	return store.Record{}, store.ErrNotFound
}

func (*fakes) IssuerBefore(context.Context, string, store.LogPosition) (*protocol.Issuer, error) {
	return nil, store.ErrNotFound
}

func (*fakes) Follow(context.Context, uint64, int, func(protocol.Kind, []byte) bool) ([]store.Record, uint64, error) {
	return nil, 0, nil
}

func (f *fakes) PutState(_ context.Context, space, key string, value []byte) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.broken {
		return store.ErrReadOnly
	}
	switch {
	case space != "issuers":
		f.spaces[[2]string{space, key}] = bytes.Clone(value)
	case len(value) == 0:
		delete(f.state, key)
	default:
		f.state[key] = bytes.Clone(value)
	}
	return nil
}

func (f *fakes) State(space string) (map[string][]byte, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if space == "issuers" {
		return maps.Clone(f.state), nil
	}
	values := make(map[string][]byte)
	for key, value := range f.spaces {
		if key[0] == space && len(value) > 0 {
			values[key[1]] = value
		}
	}
	return values, nil
}

func (f *fakes) TXT(ctx context.Context, name string) ([]string, error) {
	f.mu.Lock()
	f.asked[name]++
	deaf := f.deaf
	values, silent, hanging := f.txt[name], f.silent[name], f.hanging
	if f.mute[name] {
		hanging = make(chan struct{})
	}
	if f.once[name] > 0 {
		f.once[name]--
		values = nil
	}
	f.mu.Unlock()
	if hanging != nil {
		select {
		case <-hanging:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	if deaf {
		return nil, issuers.ErrResolverDown
	}
	if silent {
		return nil, &protocol.UnreachableError{Domain: name, Err: errors.New("SERVFAIL")}
	}
	return values, nil
}

func (f *fakes) FindKey(_ context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.sought++
	keys, there := f.keys[domain]
	if there && keys == nil {
		return protocol.FoundKey{}, &protocol.UnreachableError{Domain: domain, Err: errors.New("timeout")}
	}
	if key, ok := keys[fingerprint]; ok {
		return protocol.FoundKey{Domain: domain, Key: key}, nil
	}
	return protocol.FoundKey{}, &protocol.Error{Code: protocol.KeyNotFound, Message: "no such key"}
}

func (*fakes) Refresh(context.Context, string) {}

// set changes the fakes under their lock.
func (f *fakes) set(change func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change()
}

func (f *fakes) count(name string) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.asked[name]
}

func (f *fakes) kept() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.state)
}

// directory returns a Directory that runs until the test ends. The test must be in a synctest
// bubble.
func (f *fakes) directory(t *testing.T) *issuers.Directory {
	t.Helper()
	return runDirectory(t, issuers.Options{Store: f, DNS: f, Keys: f, Home: ownDomain})
}

func runDirectory(t *testing.T, options issuers.Options) *issuers.Directory {
	t.Helper()
	d, err := issuers.New(options)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := d.Run(ctx); err != nil {
			t.Error(err)
		}
	}()
	t.Cleanup(func() {
		cancel()
		<-done
	})
	return d
}

// nonce returns 32 hex digits made from a number.
func nonce(n int) string {
	var b [16]byte
	b[0], b[1], b[2], b[3] = byte(n>>24), byte(n>>16), byte(n>>8), byte(n)
	return hex.EncodeToString(b[:])
}

// draft returns a draft of a home's nth issuer, verified by a domain.
func draft(home string, n int, domain string) protocol.IssuerDraft {
	now := time.Now().UTC().Truncate(time.Millisecond)
	return protocol.IssuerDraft{
		Home: home, Nonce: nonce(n), Network: protocol.Development, Name: "News", Status: protocol.IssuerVerified,
		VerifiedBy: protocol.ByDomain, VerifiedAt: now, Domain: domain, DomainNonce: nonce(1_000_000 + n),
		Sequence: 1, Issued: now,
	}
}

// add signs a record and adds it to the store.
func (f *fakes) add(t *testing.T, d protocol.IssuerDraft) *protocol.Issuer {
	t.Helper()
	r, err := d.Sign(nodeKey)
	if err != nil {
		t.Fatal(err)
	}
	f.set(func() { f.records[r.ID] = r })
	return r
}

// publish adds the record's token to DNS.
func (f *fakes) publish(r *protocol.Issuer) {
	f.set(func() {
		f.txt[protocol.VerifyLabel+r.Domain] = []string{"v=spf1 -all",
			protocol.DomainToken(r.ID, r.Domain, r.DomainNonce)}
	})
}

func stateOf(t *testing.T, d *issuers.Directory, id string) *issuers.State {
	t.Helper()
	s, err := d.Issuer(t.Context(), id)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// stateAfterCheck asks for the state, lets the check that this starts run, and asks again.
func stateAfterCheck(t *testing.T, d *issuers.Directory, id string) *issuers.State {
	t.Helper()
	stateOf(t, d, id)
	synctest.Wait()
	return stateOf(t, d, id)
}
