package store_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"mirnode/internal/testkit/testtier"
	"mirnode/internal/testkit/traces"
	"mirnode/protocol"
	"mirnode/store"
)

// spoilings are the ways in which a record in log.db is damaged beyond what a checksum mends. at is
// the offset of its signature, found once for each copy.
var spoilings = map[string]func(data []byte, at int, record [32]byte){
	"document": func(data []byte, at int, _ [32]byte) { copy(data[at:], "rot in many bytes") },
	"envelope": func(data []byte, at int, record [32]byte) {
		if status := bytes.LastIndex(data[:at], record[:]); status > 0 {
			copy(data[status-12:], bytes.Repeat([]byte{0xa5}, 12+32+32))
		}
	},
	"zeroed page": func(data []byte, at int, _ [32]byte) { clear(data[at/4096*4096:][:4096]) },
	"noise in the page": func(data []byte, at int, _ [32]byte) {
		copy(data[at/4096*4096:], bytes.Repeat([]byte{0xff, 0x17, 0x02}, 1365))
	},
}

// spoilRecord damages a claim in log.db, in place.
func spoilRecord(t *testing.T, dir string, claim *protocol.Claim, how func(data []byte, at int, record [32]byte)) {
	t.Helper()
	spoil(t, filepath.Join(dir, "log.db"), func(data []byte) {
		found := 0
		for at := 0; ; found++ {
			next := bytes.Index(data[at:], traces.Binary(claim.Sig))
			if next < 0 {
				break
			}
			at += next
			how(data, at, claim.RecordHash())
			at++
		}
		if found == 0 {
			t.Fatal("the claim is not in the file")
		}
	})
}

// damagedIn gives the claims that are damaged: each is either that or whole.
func damagedIn(t *testing.T, s *store.Store, claims []*protocol.Claim) (damaged []int) {
	t.Helper()
	for i, claim := range claims {
		r, err := s.Claim(t.Context(), claim.SigHash())
		if corrupt, ok := errors.AsType[*store.CorruptError](err); ok && corrupt.Record != 0 {
			damaged = append(damaged, i)
		} else if errors.Is(err, store.ErrNotFound) && s.Stats().Lost > 0 {
			damaged = append(damaged, i)
		} else if err != nil || !bytes.Equal(r.Raw, claim.Raw()) {
			t.Fatalf("claim %d: %+v, %v", i, r, err)
		}
	}
	return damaged
}

// A damaged record is missing from lists, and nothing else is; a look-up of it returns the damage.
// It stops neither writes nor a start, and submitting it again mends it.
func TestAnswersLeaveOutADamagedRecord(t *testing.T) {
	testtier.Long(t)
	for name, how := range spoilings {
		for seed := range rounds(4, 20) {
			t.Run(fmt.Sprint(name, seed), func(t *testing.T) {
				dir, random := t.TempDir(), rand.New(rand.NewPCG(seed, 2))
				options := withLog(crashOptions)
				if seed == 3 && name == "document" {
					options = crashOptions // without logs nothing else has the record's hash
				}
				s := open(t, dir, options)
				claims := make([]*protocol.Claim, 150)
				for id := range claims {
					claims[id] = crashClaim(uint64(id)).claim(t)
				}
				before := mustAppend(t, s, claims...)
				if seed%2 == 1 {
					s = reopen(t, s, dir, options)
				}
				spoilRecord(t, dir, claims[20+random.IntN(80)], how)
				if seed%2 == 1 {
					s = reopen(t, s, dir, options)
				}
				damaged := damagedIn(t, s, claims)
				if len(damaged) == 0 || len(damaged) > 30 || s.Stats().Damaged != len(damaged) {
					t.Fatalf("%d claims are damaged; %+v", len(damaged), s.Stats())
				}
				listed := findAll(t, s, store.Query{Domain: "crash.example", Limit: 7})
				for _, r := range listed {
					if i := int(r.Seq) - 1; slices.Contains(damaged, i) || !bytes.Equal(r.Raw, claims[i].Raw()) {
						t.Errorf("record %d is listed", r.Seq)
					}
				}
				if len(listed) != len(claims)-len(damaged) {
					t.Errorf("%d claims are listed, %d are damaged", len(listed), len(damaged))
				}
				if err := s.Ready(); err != nil {
					t.Errorf("Ready: %v", err)
				}
				mustAppend(t, s, crashClaim(9_999).claim(t))
				s = reopen(t, s, dir, options)
				for _, i := range damaged {
					again := mustAppend(t, s, claims[i])[0]
					if again.Err != nil || !again.Duplicate || again.Index != before[i].Index {
						t.Fatalf("submitted again: %+v", again)
					}
				}
				for range 2 { // also after another start
					if left := damagedIn(t, s, claims); left != nil || s.Stats().Damaged != 0 {
						t.Fatalf("%v are damaged still; %+v", left, s.Stats())
					}
					for i, claim := range claims {
						r, _ := s.Claim(t.Context(), claim.SigHash())
						if was := before[i].Record; r.Seq != was.Seq || !r.IngestedAt.Equal(was.IngestedAt) || !slices.Equal(r.Positions, was.Positions) {
							t.Fatalf("claim %d is %+v, was %+v", i, r, was)
						}
					}
					if listed := findAll(t, s, store.Query{Domain: "crash.example", Limit: 7}); len(listed) != len(claims)+1 {
						t.Errorf("%d claims are listed", len(listed))
					}
					s = reopen(t, s, dir, options)
				}
			})
		}
	}
}

// reopen starts a store again.
func reopen(t *testing.T, s *store.Store, dir string, options store.Options) *store.Store {
	t.Helper()
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	return open(t, dir, options)
}

// One changed byte is put right without anybody's help.
func TestAChangedByteIsMended(t *testing.T) {
	for seed := range rounds(5, 100) {
		dir, random := t.TempDir(), rand.New(rand.NewPCG(seed, 3))
		s, seen := watched(t, dir)
		claims := make([]*protocol.Claim, 20)
		for id := range claims {
			claims[id] = crashClaim(uint64(id)).claim(t)
		}
		mustAppend(t, s, claims...)
		spoilRecord(t, dir, claims[5], func(data []byte, at int, record [32]byte) {
			status := bytes.LastIndex(data[:at], record[:]) - 12
			length := at + ed25519.SignatureSize + len(`"}`) - status
			data[status+random.IntN(length)] ^= byte(1 + random.IntN(255))
		})
		if damaged := damagedIn(t, s, claims); !slices.Equal(damaged, []int{5}) {
			t.Fatalf("seed %d: %v are damaged", seed, damaged)
		}
		seen.await("a damaged record was repaired")
		if damaged := damagedIn(t, s, claims); damaged != nil {
			t.Fatalf("seed %d: %v are damaged still", seed, damaged)
		}
	}
}

// What was damaged is known by its hash, and comes back by it.
func TestMend(t *testing.T) {
	for name, how := range spoilings {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			s := open(t, dir, withLog(crashOptions))
			claims := make([]*protocol.Claim, 100)
			for id := range claims {
				claims[id] = crashClaim(uint64(id)).claim(t)
			}
			mustAppend(t, s, claims...)
			spoilRecord(t, dir, claims[50], how)
			damaged := damagedIn(t, s, claims)
			known, err := s.Damaged(t.Context(), 100)
			if err != nil || len(known) != len(damaged) {
				t.Fatalf("Damaged: %+v, %v; there are %d", known, err, len(damaged))
			}
			for _, one := range known {
				claim := claims[one.Seq-1]
				if one.Hash != claim.RecordHash() || one.Kind != protocol.KindClaim || one.Origin != home {
					t.Fatalf("record %d was %+v", one.Seq, one)
				}
				if err := s.Mend(context.Background(), claim, store.Provenance{Form: "text"}); err != nil {
					t.Fatal(err)
				}
			}
			if left := damagedIn(t, s, claims); left != nil {
				t.Errorf("%v are damaged still", left)
			}
			if err := s.Mend(t.Context(), claims[0], store.Provenance{}); !errors.Is(err, store.ErrNotFound) {
				t.Errorf("mending what is whole: %v", err)
			}
		})
	}
}

// Records from mirrors that neither their page nor the index names any more are found in the logs.
func TestMendMirroredRecordsThatNothingNames(t *testing.T) {
	dir, options := t.TempDir(), withLog(store.Options{}) // nothing is flushed
	s := open(t, dir, options)
	first, second, waiting := newOtherLog("first.example"), newOtherLog("second.example"), newOtherLog("third.example")
	all := claims(t, 0, 60)
	first.add(all...)
	for i := 0; i < len(all); i += 2 {
		second.add(all[i])
	}
	waiting.add(claims(t, 100, 103)...)
	for i, l := range []*otherLog{waiting, first, second} {
		l.mirror(t, s)
		l.process(t, s, []store.ProcessedState{store.Missing, store.Held, store.Held}[i])
	}
	var before []store.Record
	for _, record := range all {
		r, _ := s.Record(t.Context(), record.RecordHash())
		before = append(before, r)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	spoilRecord(t, dir, all[30].(*protocol.Claim), spoilings["zeroed page"])
	s = open(t, dir, options)
	known, err := s.Damaged(t.Context(), 100)
	if lost := s.Stats().Lost; err != nil || lost < 2 || len(known) != lost {
		t.Fatalf("%d of %d lost records are identified: %v", len(known), lost, err)
	}
	for _, one := range known {
		at := slices.IndexFunc(all, func(r protocol.Record) bool { return r.RecordHash() == one.Hash })
		if at < 0 || s.Mend(t.Context(), all[at], store.Provenance{}) != nil {
			t.Fatalf("the damaged record is %+v, want a known record that can be mended", one)
		}
	}
	for _, was := range before {
		if r, err := s.Record(t.Context(), was.RecordHash); err != nil || !slices.Equal(r.Positions, was.Positions) {
			t.Errorf("%+v, was %+v: %v", r.Positions, was.Positions, err)
		}
	}
}
