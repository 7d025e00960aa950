package store_test

import (
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// nodeKey is the key of a node of the tests.
func nodeKey(domain string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(domain))
	return ed25519.NewKeyFromSeed(seed[:])
}

func originOf(domain string, epoch int) protocol.Origin {
	return protocol.Origin{Domain: domain, Network: protocol.Development, Epoch: epoch}
}

func mustSigner(o protocol.Origin) note.Signer {
	s, err := translog.NewSigner(o.String(), nodeKey(o.Domain))
	if err != nil {
		panic(err)
	}
	return s
}

func mustVerifier(o protocol.Origin) note.Verifier {
	v, err := translog.NewVerifier(o.String(), nodeKey(o.Domain).Public().(ed25519.PublicKey))
	if err != nil {
		panic(err)
	}
	return v
}

var home = originOf("home.example", 1)

// withLog are options with a local log.
func withLog(options store.Options) store.Options { return withEpoch(options, home.Epoch) }

// withEpoch are options with a local log of that epoch.
func withEpoch(options store.Options, epoch int) store.Options {
	origin := originOf(home.Domain, epoch)
	options.Log = &store.LogOptions{Origin: origin, Signer: mustSigner(origin)}
	return options
}

// checkReceipt verifies what an append was answered.
func checkReceipt(t testing.TB, a store.Appended) {
	t.Helper()
	if a.Err != nil || a.Receipt == nil {
		t.Fatalf("no receipt: %+v", a)
	}
	parsed, err := translog.ParseReceipt(a.Receipt.Marshal())
	if err != nil {
		t.Fatal(err)
	}
	entry, _, err := parsed.Verify(mustVerifier(home))
	if err != nil {
		t.Fatal(err)
	}
	want := protocol.Entry{IngestedAt: a.Record.IngestedAt, Kind: a.Record.Kind, Record: a.Record.RecordHash}
	if entry != want || parsed.Index != a.Index || !a.Record.Own || a.Record.Positions[0].Index != a.Index {
		t.Errorf("the receipt is of %+v at %d; the answer is %+v", entry, parsed.Index, a)
	}
}

func TestAppendsAreAnsweredWithReceipts(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir, withLog(store.Options{FlushClaims: 16}))
	var hashes [][32]byte
	for i := range 300 {
		claim := made{id: uint64(i)}.claim(t)
		a := mustAppend(t, s, claim)[0]
		if a.Duplicate || a.Index != uint64(i) {
			t.Fatalf("appending gives %+v, want a new record at the index %d", a, i)
		}
		checkReceipt(t, a)
		hashes = append(hashes, claim.RecordHash())
	}
	batch := mustAppend(t, s, made{id: 7}.claim(t), made{id: 1_000}.claim(t), made{id: 1_000}.claim(t))
	for i, want := range []struct {
		index     uint64
		duplicate bool
	}{{7, true}, {300, false}, {300, true}} {
		if a := batch[i]; a.Duplicate != want.duplicate || a.Index != want.index {
			t.Errorf("claim %d: appending gives %+v, want %+v", i, a, want)
		}
		checkReceipt(t, batch[i])
	}
	status, ok := s.Own()
	if !ok || status.Size != 301 || status.Processed != 301 || status.Checkpoint.Size != 301 || status.Checkpoint.Root != status.Root {
		t.Errorf("the log is %+v, want 301 processed entries under its checkpoint", status)
	}
	checkLog(t, s, home)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = open(t, dir, withLog(store.Options{}))
	checkLog(t, s, home)
	for i, hash := range hashes {
		receipt, err := s.Receipt(t.Context(), hash)
		if err != nil {
			t.Fatal(err)
		}
		if receipt.Index != uint64(i) {
			t.Errorf("receipt %d has the index %d, want the same", i, receipt.Index)
		}
		if _, _, err := receipt.Verify(mustVerifier(home)); err != nil {
			t.Errorf("receipt %d: Verify() = %v, want no error", i, err)
		}
	}
	if _, err := s.Receipt(t.Context(), [32]byte{1}); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("a receipt of what is not there: %v", err)
	}
}

// checkLog recomputes a log's tree from its entries, and compares status, checkpoint and tiles with
// it.
func checkLog(t testing.TB, s *store.Store, o protocol.Origin) {
	t.Helper()
	status, ok := s.LogStatus(o.String())
	if !ok {
		t.Fatalf("no log %s", o)
	}
	var tree translog.Frontier
	roots := map[uint64]translog.Hash{0: translog.EmptyRoot()}
	last := time.Time{}
	for start := uint64(0); start < status.Size; {
		entries, err := s.Entries(t.Context(), o.String(), start, status.Size)
		if err != nil || len(entries) == 0 {
			t.Fatalf("Entries from %d: %d, %v", start, len(entries), err)
		}
		for _, e := range entries {
			if status.Own && e.IngestedAt.Before(last) {
				t.Errorf("time steps back to %s in the local log", e.IngestedAt)
			}
			last = e.IngestedAt
			tree.Append(translog.LeafHash(e.Canonical()))
			roots[tree.Size()] = tree.Root()
		}
		start += uint64(len(entries))
	}
	if status.Root != roots[status.Size] || status.Checkpoint.Root != roots[status.Checkpoint.Size] && status.Checkpoint.Note != nil {
		t.Fatalf("%s: the entries make another tree than the head says", o)
	}
	if status.Own && status.Checkpoint.Size != status.Size {
		t.Errorf("the local log of %d entries has a signed head of %d", status.Size, status.Checkpoint.Size)
	}
	if status.Checkpoint.Note != nil {
		if _, err := translog.ParseCheckpoint(status.Checkpoint.Note, mustVerifier(o)); err != nil {
			t.Error(err)
		}
	}
	if root, err := translog.Root(t.Context(), s.Tiles(o.String()), status.Size); err != nil || root != status.Root {
		t.Errorf("%s: the tiles make another tree: %v", o, err)
	}
}
