package store_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/serving/services/backup"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
	"mirnode/store"
)

// Random damage seldom hits the few bytes that lead to a record. Package boltfile describes the pages.

// recordPages returns the branch page of a specimen's records, and its second leaf.
func recordPages(t *testing.T, log []byte) (branch, leaf []byte) {
	t.Helper()
	order := binary.NativeEndian
	for page := range slices.Chunk(log, 4096) {
		if order.Uint16(page[8:]) != 1 || order.Uint32(page[20:]) != 8 {
			continue
		}
		if firstKey := page[16+order.Uint32(page[16:]):]; binary.BigEndian.Uint64(firstKey) == 1 {
			return page, log[order.Uint64(page[40:])*4096:][:4096]
		}
	}
	t.Fatal("log.db has no branch page that begins with record 1")
	return nil, nil
}

func TestDamageOnTheWayToARecord(t *testing.T) {
	testtier.Scenario(t)
	p := newSpecimen(t)
	changes := map[string]func(branch, leaf []byte){
		"a key of the branch is longer than its page": func(branch, _ []byte) { branch[71] ^= 1 },
		"a key of the branch cannot be read":          func(branch, _ []byte) { branch[83] ^= 1 },
		"a leaf counts one record too many":           func(_, leaf []byte) { leaf[10]++ },
		"the branch is its own child":                 func(branch, _ []byte) { copy(branch[40:], branch[:8]) },
	}
	for at := range rounds(0, 256) {
		for _, bit := range []byte{1, 0x80} {
			changes[fmt.Sprintf("bit %#x of the branch's byte %d", bit, at)] = func(branch, _ []byte) { branch[at] ^= bit }
			changes[fmt.Sprintf("bit %#x of a leaf's byte %d", bit, at)] = func(_, leaf []byte) { leaf[at] ^= bit }
		}
	}
	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			var loop bool
			dir := p.damaged(t, false, func(log []byte) {
				branch, leaf := recordPages(t, log)
				elements := branch[16:][:16*int(binary.NativeEndian.Uint16(branch[10:]))]
				number := bytes.Clone(branch[:8])
				change(branch, leaf)
				for element := range slices.Chunk(elements, 16) {
					loop = loop || bytes.Equal(element[8:], number)
				}
			})
			if loop { // a start would run out of memory, so the guide advises a compaction
				if (backup.Source{Dir: filepath.Dir(dir)}).Write(new(bytes.Buffer)) == nil {
					t.Error("a backup of a file with a loop succeeds, want an error")
				}
				_, err := backup.Check(t.Context(), filepath.Dir(dir), backup.Expect{})
				if !strings.Contains(fmt.Sprint(err), "mir store compact") {
					t.Errorf("Check() = %v, want the advice to compact", err)
				}
				succeed(t, backup.Compact(filepath.Dir(dir)))
			}
			p.repair(t, dir, true)
		})
	}
}

func TestAnIndexThatWasBuiltWithoutRecordsGetsThemAfterACompaction(t *testing.T) {
	testtier.Scenario(t)
	p, options := newSpecimen(t), withLog(store.Options{})
	for name, healed := range map[string]bool{"a peer returns them": true, "the compaction finds them": false} {
		t.Run(name, func(t *testing.T) {
			dir := p.damaged(t, false, func(log []byte) {
				branch, leaf := recordPages(t, log)
				clear(branch[16+binary.NativeEndian.Uint32(branch[16:]):][16:24]) // the third key
				leaf[23] ^= 1                                                     // the cursor cannot step into this leaf either
			})
			s := open(t, dir, options)
			succeed(t, s.FlushIndex(t.Context()))
			if damaged := s.Stats().Damaged; damaged < 2 {
				t.Fatalf("%d records are damaged, want several", damaged)
			}
			if healed {
				p.heal(t, s)
			}
			succeed(t, s.Close(), backup.Compact(filepath.Dir(dir)))
			s = open(t, dir, options)
			p.check(t, s, "after the compaction", !healed)
			_, err := s.Scrub(t.Context())
			succeed(t, err)
			p.heal(t, s)
			p.check(t, s, "after a scrub", false)
			p.check(t, reopen(t, s, dir, options), "after a restart", false)
		})
	}
}

func TestAcceptLossKeepsWhatADamagedPageOnlyHides(t *testing.T) {
	testtier.Scenario(t)
	p := newSpecimen(t)
	for _, withIndex := range []bool{true, false} {
		dir := p.damaged(t, withIndex, func(log []byte) {
			branch, _ := recordPages(t, log)
			branch[51] = 0x40 // the third key lies far beyond the file
		})
		if lost, err := store.AcceptLoss(t.Context(), dir, store.Options{}); err != nil || len(lost) > 0 {
			t.Fatalf("AcceptLoss() gives up %d records (%v), want none", len(lost), err)
		}
		p.check(t, open(t, dir, withLog(store.Options{})), "after AcceptLoss", false)
	}
}

// A log's entry proves the hash of a damaged record, but not the ID that follows it in the envelope.
func TestARecordWithADamagedIDIsNotCalledUnknown(t *testing.T) {
	testtier.Scenario(t)
	p := newSpecimen(t)
	for hash, record := range p.records {
		if a, ok := record.(*protocol.Assertion); ok {
			id := a.IDHash()
			// The offsets count from the hash. The second change makes the kind one that has no ID.
			for offset, rotten := range map[int]string{len(hash): "rotten", -11: "\x04rot"} {
				p.repair(t, p.damaged(t, false, func(log []byte) {
					copy(log[bytes.Index(log, slices.Concat(hash[:], id[:]))+offset:], rotten)
				}), true)
			}
		}
	}
}

func TestARecordWithADamagedKeyIsNotTakenForItsNeighbour(t *testing.T) {
	testtier.Scenario(t)
	p := newSpecimen(t)
	for seq := uint64(18); seq < 22; seq++ {
		p.repair(t, p.damaged(t, true, func(log []byte) {
			// The key is followed by the envelope's version, and by the kind of a declaration.
			at := bytes.Index(log, append(binary.BigEndian.AppendUint64(nil, seq), 2, 0xff))
			if at < 0 {
				t.Fatalf("record %d is not in log.db as a declaration", seq)
			}
			log[at+7]++
		}), false)
	}
}
