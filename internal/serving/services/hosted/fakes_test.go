package hosted_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"io"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

const home = "node1.test"

var nodeKey = ed25519.NewKeyFromSeed(bytes.Repeat([]byte{7}, ed25519.SeedSize))

// fakes stands in for the store, which can fail, and for DNS.
type fakes struct {
	mu         sync.Mutex
	log        []*protocol.Issuer
	state      map[string][]byte            // the issuers' documents
	others     map[string]map[string][]byte // of other spaces
	puts       int
	failAppend error // of AppendStatement, which then appends nothing
	failPut    error
	hold       chan struct{} // if not nil, AppendStatement waits for it
	waiting    chan struct{} // receives a value when AppendStatement waits

	txt    map[string][]string
	silent bool
	asked  int

	assertions []store.AssertionState // newest first
	disputes   map[[32]byte][]store.AssertionState
	truncated  bool // there are more disputes about each artifact than are returned

	directory *issuers.Directory
	logged    bytes.Buffer
}

func newFakes(t *testing.T) *fakes {
	t.Helper()
	f := &fakes{
		state: make(map[string][]byte), others: make(map[string]map[string][]byte), txt: make(map[string][]string),
		disputes: make(map[[32]byte][]store.AssertionState),
	}
	var err error
	if f.directory, err = issuers.New(issuers.Options{Store: directoryStore{f}, DNS: f, Keys: f,
		Home: home}); err != nil {
		t.Fatal(err)
	}
	return f
}

// directoryStore keeps the directory's state apart from that of the hosted issuers.
type directoryStore struct{ *fakes }

func (directoryStore) PutState(context.Context, string, string, []byte) error { return nil }
func (directoryStore) State(string) (map[string][]byte, error)                { return nil, nil }

func (f *fakes) Issuer(_ context.Context, id string) (*protocol.Issuer, store.Record, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, r := range slices.Backward(f.log) {
		if r.ID == id {
			return r, store.Record{Own: true}, nil
		}
	}
	return nil, store.Record{}, store.ErrNotFound
}

func (f *fakes) VisitIssuerRecords(
	_ context.Context, id string, _ int, visit func(*protocol.Issuer, uint64),
) (more bool, _ error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, record := range slices.Backward(f.log) {
		if record.ID == id {
			visit(record, record.Sequence)
		}
	}
	return false, nil
}

func (f *fakes) Ready() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.failAppend
}

func (f *fakes) AppendStatement(ctx context.Context, s protocol.Statement) (store.Appended, error) {
	f.mu.Lock()
	hold := f.hold
	f.mu.Unlock()
	if hold != nil {
		f.waiting <- struct{}{}
		<-hold
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.failAppend != nil {
		return store.Appended{}, f.failAppend
	}
	if err := ctx.Err(); err != nil {
		return store.Appended{}, err
	}
	f.log = append(f.log, s.(*protocol.Issuer))
	return store.Appended{}, nil
}

func (f *fakes) PutState(_ context.Context, space, key string, value []byte) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.failPut != nil {
		return f.failPut
	}
	values := f.state
	if space == "accounts" {
		f.puts++
	} else if values = f.others[space]; values == nil {
		values = make(map[string][]byte)
		f.others[space] = values
	}
	if len(value) == 0 {
		delete(values, key)
	} else {
		values[key] = bytes.Clone(value)
	}
	return nil
}

func (f *fakes) State(space string) (map[string][]byte, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if space == "accounts" {
		return maps.Clone(f.state), nil
	}
	return maps.Clone(f.others[space]), nil
}

// There are no logs here: recovery_test.go tests them.
func (*fakes) LogStatuses(uint64, int) ([]store.LogStatus, uint64) { return nil, 0 }

func (*fakes) Entries(context.Context, string, uint64, uint64) ([]protocol.Entry, error) {
	return nil, nil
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

func (f *fakes) VisitIssuer(
	_ context.Context, _ string, limit int, cursor string, visit func(*store.AssertionState),
) (string, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	from := len(cursor) // the number of pages read so far
	for i := from * limit; i < min((from+1)*limit, len(f.assertions)); i++ {
		visit(&f.assertions[i])
	}
	if (from+1)*limit >= len(f.assertions) {
		return "", nil
	}
	return cursor + "x", nil
}

func (f *fakes) VisitArtifact(
	_ context.Context, artifact [32]byte, _ store.ArtifactQuery, visit func(*store.AssertionState),
) (bool, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range f.disputes[artifact] {
		visit(&f.disputes[artifact][i])
	}
	return f.truncated, nil
}

func (f *fakes) TXT(_ context.Context, name string) ([]string, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.asked++
	if f.silent {
		return nil, &protocol.UnreachableError{Domain: name, Err: errors.New("SERVFAIL")}
	}
	return f.txt[name], nil
}

func (f *fakes) TXTWithTTL(ctx context.Context, name string) ([]string, time.Duration, error) {
	values, err := f.TXT(ctx, name)
	return values, 0, err
}

func (f *fakes) FindKey(context.Context, string, string) (protocol.FoundKey, error) {
	return protocol.FoundKey{}, &protocol.Error{Code: protocol.KeyNotFound}
}

func (*fakes) Refresh(context.Context, string) {}

func (f *fakes) set(change func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change()
}

// open returns the hosted issuers, as after a start of the node. f.logged has their log lines.
func (f *fakes) open(t *testing.T, edit ...func(*hosted.Options)) *hosted.Issuers {
	t.Helper()
	o := hosted.Options{
		Store: f, Directory: f.directory, DNS: f, Home: home, Network: protocol.Development,
		Sign:   func(d protocol.IssuerDraft) (*protocol.Issuer, error) { return d.Sign(nodeKey) },
		Policy: hosted.Policy{ActivityAssertions: 3, ActivityDays: 30},
		Logger: slog.New(slog.NewTextHandler(io.MultiWriter(&f.logged, t.Output()), nil)),
	}
	for _, e := range edit {
		e(&o)
	}
	h, err := hosted.New(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// run runs the issuers until the test ends. The test must be in a synctest bubble.
func run(t *testing.T, h *hosted.Issuers) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := h.Run(ctx); err != nil {
			t.Error(err)
		}
	}()
	t.Cleanup(func() {
		cancel()
		<-done
	})
}

func create(t *testing.T, h *hosted.Issuers, name string) (id, key string) {
	t.Helper()
	created, key, err := h.Create(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	return created.Record.ID, key
}

func issuerOf(t *testing.T, h *hosted.Issuers, id string) hosted.Issuer {
	t.Helper()
	view, err := h.Issuer(t.Context(), id)
	if err != nil {
		t.Fatal(err)
	}
	return view
}

// verify makes an issuer VERIFIED by a domain, and returns the name that has the token.
func (f *fakes) verify(t *testing.T, h *hosted.Issuers, id, domain string) string {
	t.Helper()
	task, err := h.StartDomain(t.Context(), id, domain)
	if err != nil {
		t.Fatal(err)
	}
	f.set(func() { f.txt[task.Name] = append(f.txt[task.Name], task.Value) })
	check, err := h.CheckDomain(t.Context(), id)
	if err != nil || !check.Verified {
		t.Fatalf("CheckDomain() = %+v, %v, want it verified", check, err)
	}
	return task.Name
}

// kind returns a refusal's kind, 0 for nil, and -1 for another error.
func kind(err error) refusal.Kind {
	var r *refusal.Error
	switch {
	case err == nil:
		return 0
	case errors.As(err, &r):
		return r.Kind
	}
	return -1
}

func wantKind(t *testing.T, what string, err error, want refusal.Kind) {
	t.Helper()
	if kind(err) != want {
		t.Errorf("%s: got %d (%v), want %d", what, kind(err), err, want)
	}
}

func now() time.Time { return time.Now().UTC() }
