package federation_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"net/url"

	formats "github.com/transparency-dev/formats/log"
	receipts "github.com/transparency-dev/formats/proof"
	"github.com/transparency-dev/merkle/proof"
	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/tessera/api"
	tessera "github.com/transparency-dev/tessera/client"
	"github.com/transparency-dev/tessera/fsck"
	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"mirnode/cluster"
	"mirnode/protocol"
)

// foreign reads one log of a running node with other people's libraries.
type foreign struct {
	w        *world
	base     *url.URL
	fetcher  *tessera.HTTPFetcher
	verifier note.Verifier
}

// foreign returns a reader of the node of's log at the i-th node. It knows no more than the key
// that the log's domain publishes.
func (w *world) foreign(i, of int) *foreign {
	w.t.Helper()
	published, err := cluster.ReadPublished(w.State().Dir)
	w.Must(err)
	public, err := protocol.ParsePublicKey(published.Domains[w.Node(of).Domain].Keys[0].Public)
	w.Must(err)
	key, err := note.NewEd25519VerifierKey(w.Node(of).Domain+"/mir-dev", public)
	w.Must(err)
	v, err := note.NewVerifier(key)
	w.Must(err)
	prefix := "/log/"
	if i != of {
		prefix = fmt.Sprintf("/mirror/%x/", sha256.Sum256([]byte(v.Name())))
	}
	base, err := url.Parse(w.Node(i).URL + prefix)
	w.Must(err)
	fetcher, err := tessera.NewHTTPFetcher(base, nil)
	w.Must(err)
	return &foreign{w, base, fetcher, v}
}

// readByOthers checks the first node's log, and its mirror at the second, with Tessera's fsck and
// client and with x/mod's tlog. A client that follows the log while it grows finds each step
// consistent, and the receipts are proofs to other libraries.
func (w *world) readByOthers() {
	own := w.foreign(0, 0)
	promised := w.submit(0, w.claims(3)...)
	tracker, err := tessera.NewLogStateTracker(w.t.Context(), own.fetcher.ReadTile, nil, own.verifier,
		own.verifier.Name(),
		tessera.UnilateralConsensus(own.fetcher.ReadCheckpoint))
	w.Must(err)
	for _, step := range []int{1, 250, 7, 300, 1} {
		old := tracker.Latest()
		promised = append(promised, w.submit(0, w.claims(step)...)...)
		_, steps, _, err := tracker.Update(w.t.Context())
		w.Must(err)
		now := tracker.Latest()
		if now.Size < old.Size+uint64(step) {
			w.t.Errorf("after %d more claims the log went from %d to %d entries", step, old.Size, now.Size)
		}
		w.Must(proof.VerifyConsistency(rfc6962.DefaultHasher, old.Size, now.Size, steps, old.Hash, now.Hash))
	}
	for _, k := range promised {
		own.wantReceipt(k)
	}
	w.awaitAgreement()
	for _, f := range []*foreign{own, w.foreign(1, 0)} {
		f.wantSound()
	}
}

// wantSound verifies the whole log with Tessera's fsck, and some proofs with Tessera's client and
// x/mod's tlog.
func (f *foreign) wantSound() {
	t := f.w.t
	t.Helper()
	ctx := t.Context()
	hashes := func(b []byte) (leaves [][]byte, err error) {
		var bundle api.EntryBundle
		if err = bundle.UnmarshalText(b); err == nil {
			for _, e := range bundle.Entries {
				leaves = append(leaves, rfc6962.DefaultHasher.HashLeaf(e))
			}
		}
		return leaves, err
	}
	if err := fsck.New(f.verifier.Name(), f.verifier, f.fetcher, hashes, fsck.Opts{N: 2}).Check(ctx); err != nil {
		t.Errorf("fsck of %s: %v", f.base, err)
	}
	checkpoint, _, _, err := tessera.FetchCheckpoint(ctx, f.fetcher.ReadCheckpoint, f.verifier, f.verifier.Name())
	f.w.Must(err)
	builder, err := tessera.NewProofBuilder(ctx, checkpoint.Size, f.fetcher.ReadTile)
	f.w.Must(err)
	tree := tlog.Tree{N: int64(checkpoint.Size), Hash: tlog.Hash(checkpoint.Hash)}
	reader := tlog.TileHashReader(tree, &tileReader{ctx: ctx, f: f})
	for _, index := range []uint64{0, checkpoint.Size / 2, checkpoint.Size - 1} {
		bundle, err := tessera.GetEntryBundle(ctx, f.fetcher.ReadEntryBundle, index/256, checkpoint.Size)
		f.w.Must(err)
		leaf := bundle.Entries[index%256]
		path, err := builder.InclusionProof(ctx, index)
		f.w.Must(err)
		if err := proof.VerifyInclusion(rfc6962.DefaultHasher, index, checkpoint.Size,
			rfc6962.DefaultHasher.HashLeaf(leaf), path, checkpoint.Hash); err != nil {
			t.Errorf("entry %d of %s: %v", index, f.base, err)
		}
		record, err := tlog.ProveRecord(tree.N, int64(index), reader)
		f.w.Must(err)
		if err := tlog.CheckRecord(record, tree.N, tree.Hash, int64(index), tlog.RecordHash(leaf)); err != nil {
			t.Errorf("entry %d of %s, by x/mod: %v", index, f.base, err)
		}
		old, err := tlog.TreeHash(int64(index)+1, reader)
		f.w.Must(err)
		steps, err := tlog.ProveTree(tree.N, int64(index)+1, reader)
		f.w.Must(err)
		if err := tlog.CheckTree(steps, tree.N, tree.Hash, int64(index)+1, old); err != nil {
			t.Errorf("the first %d entries of %s, by x/mod: %v", index+1, f.base, err)
		}
	}
}

// tileReader lets x/mod read the tiles.
type tileReader struct {
	ctx context.Context
	f   *foreign
}

func (r *tileReader) Height() int { return 8 }

func (r *tileReader) ReadTiles(tiles []tlog.Tile) ([][]byte, error) {
	all := make([][]byte, len(tiles))
	for i, t := range tiles {
		var err error
		if all[i], err = r.f.fetcher.ReadTile(r.ctx, uint64(t.L), uint64(t.N), uint8(t.W%256)); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func (r *tileReader) SaveTiles([]tlog.Tile, [][]byte) {}

// wantReceipt checks that a receipt proves that the claim's entry is in the log.
func (f *foreign) wantReceipt(k kept) {
	t := f.w.t
	t.Helper()
	var receipt receipts.TLogProof
	f.w.Must(receipt.Unmarshal([]byte(k.receipt)))
	checkpoint, _, _, err := formats.ParseCheckpoint(receipt.Checkpoint, f.verifier.Name(), f.verifier)
	f.w.Must(err)
	path := make([][]byte, len(receipt.Hashes))
	for i := range path {
		path[i] = receipt.Hashes[i][:]
	}
	if err := proof.VerifyInclusion(rfc6962.DefaultHasher, receipt.Index, checkpoint.Size,
		rfc6962.DefaultHasher.HashLeaf(receipt.ExtraData), path, checkpoint.Hash); err != nil {
		t.Errorf("receipt of entry %d: %v", receipt.Index, err)
	}
	record := k.claim.RecordHash()
	if receipt.Index != k.index || !bytes.Contains(receipt.ExtraData, fmt.Appendf(nil, "%x", record)) {
		t.Errorf("the receipt is about entry %d, %s; the answer about %d, %x", receipt.Index, receipt.ExtraData,
			k.index, record)
	}
}
