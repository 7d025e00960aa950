package store_test

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// signedTree is a log with all that its store must give of it.
type signedTree struct {
	origin     protocol.Origin
	leaves     []translog.Hash
	treeAppend *translog.TreeAppend
	before     map[uint64]translog.Hash // roots that it had
}

func treeOf(t testing.TB, s *store.Store, o protocol.Origin) signedTree {
	t.Helper()
	tree := signedTree{origin: o}
	status, _ := s.LogStatus(o.String())
	for uint64(len(tree.leaves)) < status.Size {
		entries, err := s.Entries(t.Context(), o.String(), uint64(len(tree.leaves)), status.Size)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			tree.leaves = append(tree.leaves, translog.LeafHash(e.Canonical()))
		}
	}
	tree.treeAppend = translog.Grow(translog.Frontier{}, translog.PartialTiles{}, tree.leaves)
	tree.before = make(map[uint64]translog.Hash)
	for _, size := range []int{1, len(tree.leaves) / 3, len(tree.leaves) - 1} {
		tree.before[uint64(size)] = translog.Grow(translog.Frontier{}, translog.PartialTiles{}, tree.leaves[:size]).Root()
	}
	return tree
}

// check holds the store to the tree: its checkpoint, entries, tiles and proofs.
func (l *signedTree) check(t testing.TB, s *store.Store) {
	t.Helper()
	status, _ := s.LogStatus(l.origin.String())
	c, err := translog.ParseCheckpoint(status.Checkpoint.Note, mustVerifier(l.origin))
	if err != nil || c.Root != l.treeAppend.Root() || c.Size != l.treeAppend.Size() {
		t.Fatalf("%s: %d entries, %v", l.origin, c.Size, err)
	}
	tiles := s.Tiles(l.origin.String())
	l.treeAppend.Tiles(func(tile translog.Tile, want []byte) {
		if hashes, err := tiles.ReadTile(t.Context(), tile); err != nil || !bytes.Equal(hashes, want) {
			t.Errorf("%s: %s is wrong: %v", l.origin, tile.Path(), err)
		}
	})
	for start := uint64(0); start < c.Size; start += store.MaxEntries {
		entries, err := s.Entries(t.Context(), l.origin.String(), start, c.Size)
		for i, e := range entries {
			if translog.LeafHash(e.Canonical()) != l.leaves[start+uint64(i)] {
				t.Errorf("%s: entry %d is wrong", l.origin, start+uint64(i))
			}
		}
		if err != nil || len(entries) == 0 {
			t.Errorf("%s: entries from %d: %v", l.origin, start, err)
		}
	}
	for from, root := range l.before {
		proof, err := translog.ConsistencyProof(t.Context(), tiles, from, c.Size)
		if err == nil {
			err = translog.CheckConsistency(from, c.Size, root, c.Root, proof)
		}
		if err != nil {
			t.Errorf("%s: from %d: %v", l.origin, from, err)
		}
	}
}

// forest is a closed store with a local log of some full tiles and a mirror whose tree has three
// levels of them.
func forest(t *testing.T) (dir string, trees []signedTree, held []*protocol.Claim) {
	t.Helper()
	dir = t.TempDir()
	s, err := store.Open(dir, withLog(store.Options{}))
	if err != nil {
		t.Fatal(err)
	}
	for id := range uint64(700) {
		held = append(held, made{id: id, subject: int(id)}.claim(t))
	}
	mustAppend(t, s, held...)
	other := newOtherLog("other.example")
	for i := range translog.TileWidth*translog.TileWidth + 300 {
		at := time.Date(2026, 4, 1, 0, 0, 0, i*1_000_000, time.UTC)
		other.addEntry(protocol.Entry{IngestedAt: at, Kind: "claim", Record: translog.LeafHash(fmt.Appendf(nil, "%d", i))}, nil)
	}
	if err := s.OpenMirror(t.Context(), other.origin); err != nil {
		t.Fatal(err)
	}
	var tree translog.Frontier
	for start := 0; start < len(other.entries); {
		end := min(start+store.MaxAppendEntries, len(other.entries))
		for _, e := range other.entries[start:end] {
			tree.Append(translog.LeafHash(e.Canonical()))
		}
		c := other.checkpoint(t)
		if err := s.AppendEntries(t.Context(), other.name(), uint64(start), other.entries[start:end], tree.Root(), &c); err != nil {
			t.Fatal(err)
		}
		start = end
	}
	trees = []signedTree{treeOf(t, s, home), treeOf(t, s, other.origin)}
	for i := range trees {
		trees[i].check(t, s)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	return dir, trees, held
}

// Whatever byte of a tree changes on the disk: what leaves the store is what was signed, now and
// after a restart, and the operator learns of it once.
func TestADamagedTreeIsMended(t *testing.T) {
	testtier.Scenario(t)
	dir, trees, held := forest(t)
	log := filepath.Join(dir, "log.db")
	random := rand.New(rand.NewPCG(3, 7))
	for round := range 8 {
		l, running := &trees[round%len(trees)], round%8 < 4
		// What to spoil: a hash in a tile, or an entry, each wherever the file has it.
		var tiles [][]byte
		l.treeAppend.Tiles(func(tile translog.Tile, hashes []byte) {
			if tile.Width == translog.TileWidth || tile.Level > 0 && !running { // partial ones are in memory
				tiles = append(tiles, hashes)
			}
		})
		// every other time one of the highest level
		target := tiles[len(tiles)-1-random.IntN(len(tiles))*random.IntN(2)]
		target = target[random.IntN(len(target)/32)*32:][:32]
		kind := "a tile"
		if round%4 >= 2 {
			kind = "an entry"
			at := random.IntN(len(l.leaves))
			if round%2 == 0 {
				at = len(l.leaves) - 1 - random.IntN(20)
			}
			s := open(t, dir, withLog(store.Options{}))
			target = entryAt(t, s, l, uint64(at))
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
		}
		t.Run(fmt.Sprintf("%s of %s, running %t", kind, l.origin.Domain, running), func(t *testing.T) {
			spoiled := bytes.Clone(target)
			spoiled[random.IntN(len(spoiled))] ^= 1 << random.IntN(8)
			damage := func() {
				spoil(t, log, func(data []byte) {
					if !bytes.Contains(data, target) {
						t.Fatal("it is not in the file")
					}
					copy(data, bytes.ReplaceAll(data, target, spoiled))
				})
			}
			if !running {
				damage()
			}
			seen := make(events, 1_000)
			options := withLog(store.Options{Logger: slog.New(seen)})
			s := open(t, dir, options)
			if running {
				damage()
			}
			for _, i := range []int{0, len(held) / 2, len(held) - 1, random.IntN(len(held))} {
				checkReceipt(t, mustAppend(t, s, held[i])[0])
			}
			l.check(t, s)
			seen.await("damage in the tree of a log was repaired")
			if err := errors.Join(s.Ready(), s.Close()); err != nil {
				t.Fatal(err)
			}
			close(seen)
			for message := range seen {
				if strings.HasPrefix(message, "damage") {
					t.Errorf("it is told again: %s", message)
				}
			}
			if !bytes.Contains(readFile(t, log), target) {
				t.Error("the file is as damaged as before")
			}
		})
	}
}

// A lost page takes keys and whole tiles with it. The answers are right all the same.
func TestALostPageOfTiles(t *testing.T) {
	testtier.Long(t)
	dir, trees, _ := forest(t)
	mirror := &trees[1]
	var lost int
	spoil(t, filepath.Join(dir, "log.db"), func(data []byte) {
		mirror.treeAppend.Tiles(func(tile translog.Tile, hashes []byte) {
			if at := bytes.Index(data, hashes[:translog.HashSize]); tile.Level == 0 && tile.Index%50 == 7 && at > 0 {
				noise(data, at/4096*4096, (at/4096+1)*4096)
				lost++
			}
		})
	})
	s := open(t, dir, withLog(store.Options{}))
	for range 2 {
		mirror.check(t, s)
	}
	if err := s.Ready(); err != nil || lost < 5 {
		t.Errorf("%d pages were lost: %v", lost, err)
	}
}

// An entry of which nothing is left is made again out of its record.
func TestALostEntryIsThatOfItsRecord(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir, withLog(store.Options{}))
	other := newOtherLog("other.example")
	other.add(claims(t, 0, 300)...)
	other.mirror(t, s)
	other.process(t, s, store.Held)
	var held []*protocol.Claim
	for id := range uint64(300) {
		// a third of them the mirror has brought
		held = append(held, made{id: id + 200, subject: int((id + 200) % 3)}.claim(t))
	}
	mustAppend(t, s, held...)
	trees := []signedTree{treeOf(t, s, home), treeOf(t, s, other.origin)}
	var lost [][]byte
	for i := range trees {
		lost = append(lost, entryAt(t, s, &trees[i], 20), entryAt(t, s, &trees[i], 250))
	}
	// all at once: what is found is written back beside us
	spoil(t, filepath.Join(dir, "log.db"), func(data []byte) {
		for _, entry := range lost {
			copy(data, bytes.ReplaceAll(data, entry, bytes.Repeat([]byte{0xee}, len(entry))))
		}
	})
	for i := range trees {
		trees[i].check(t, s)
	}
	if err := s.Ready(); err != nil {
		t.Error(err)
	}
}

// A damaged signature of the own checkpoint is no other key's.
func TestADamagedCheckpointIsSignedAgain(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir, withLog(store.Options{}))
	claim := made{id: 1}.claim(t)
	mustAppend(t, s, claim)
	status, _ := s.LogStatus(home.String())
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	note := base64.StdEncoding.EncodeToString(status.Checkpoint.Note)
	changed := []byte(note)
	if at := len(changed) - 40; changed[at] == 'A' {
		changed[at] = 'B'
	} else {
		changed[at] = 'A'
	}
	spoil(t, filepath.Join(dir, "log.db"), func(data []byte) {
		if !bytes.Contains(data, []byte(note)) {
			t.Fatal("the checkpoint is not in the file")
		}
		copy(data, bytes.ReplaceAll(data, []byte(note), changed))
	})
	s = open(t, dir, withLog(store.Options{}))
	checkReceipt(t, mustAppend(t, s, claim)[0])
	if err := s.Ready(); err != nil {
		t.Error(err)
	}
}

// entryAt gives an entry of the log as the file has it.
func entryAt(t *testing.T, s *store.Store, l *signedTree, at uint64) []byte {
	t.Helper()
	entries, err := s.Entries(t.Context(), l.origin.String(), at, at+1)
	if err != nil {
		t.Fatal(err)
	}
	const claim = 1
	value := binary.BigEndian.AppendUint64(nil, uint64(entries[0].IngestedAt.UnixMilli()))
	return append(append(value, claim), entries[0].Record[:]...)
}
