package store

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"math"
	"slices"

	"mirnode/store/internal/dbfile"
	"mirnode/store/kv"
)

// This file keeps a copy of the rules with which each maker signs its sources:
//
//	saved rules  shelf (8), keyed hashes of the maker (8) and of the type and source (16) → number (8),
//	             the lengths of the type and the source (2 each), the type, the source, the rules
//
// The number says in which order the issuer's rows were saved.

const (
	// MaxMakerRulesBytes bounds the rules of one maker. The rules that were saved longest ago make room.
	MaxMakerRulesBytes = 1 << 20
	// MaxIssuerRulesBytes bounds those of all makers of an issuer in the same way.
	MaxIssuerRulesBytes = 4 << 20

	savedRowCost     = 128 // counts towards those bounds for each row, besides its value
	savedHeaderBytes = 8 + 2 + 2
	shelfBytes       = 8
	makerBytes       = 8
)

// SavedRules are the rules for signing one source with one type of assertion. The caller bounds each
// part to less than 64 KiB.
type SavedRules struct {
	Source, Type string
	Rules        []byte // the store does not read them; saving none removes the row
}

func (r *SavedRules) encode(number uint64) []byte {
	if len(r.Rules) == 0 {
		return nil
	}
	row := binary.BigEndian.AppendUint16(dbfile.Number(number), uint16(len(r.Type)))
	row = binary.BigEndian.AppendUint16(row, uint16(len(r.Source)))
	return append(append(row, r.Type+r.Source...), r.Rules...)
}

func decodeSavedRules(row []byte) SavedRules {
	source := savedHeaderBytes + int(binary.BigEndian.Uint16(row[8:]))
	rules := source + int(binary.BigEndian.Uint16(row[10:]))
	return SavedRules{Type: string(row[savedHeaderBytes:source]), Source: string(row[source:rules]), Rules: row[rules:]}
}

func savedNumber(row teamRow) uint64 { return binary.BigEndian.Uint64(row.value) }

func (s *Store) makerMark(maker string) []byte { return s.mark("maker %s", maker)[:makerBytes] }

func (s *Store) makerPrefix(issuer, maker string) []byte {
	return append(dbfile.Number(s.privateShelf(issuer)), s.makerMark(maker)...)
}

// readSaved returns the rows with a prefix. The one that was saved last comes last.
func readSaved(tx kv.Tx, prefix []byte) ([]teamRow, error) {
	rows, err := savedRules.read(tx, prefix, nil, math.MaxInt)
	slices.SortFunc(rows, func(a, b teamRow) int { return cmp.Compare(savedNumber(a), savedNumber(b)) })
	return rows, err
}

// SavedRules returns the rules of a maker. Those that were saved last come last. Errors are those of reading.
func (s *Store) SavedRules(ctx context.Context, issuer, maker string) (saved []SavedRules, _ error) {
	prefix := s.makerPrefix(issuer, maker)
	err := s.view(ctx, func(tx kv.Tx) error {
		rows, err := readSaved(tx, prefix)
		saved = make([]SavedRules, len(rows))
		for i, row := range rows {
			saved[i] = decodeSavedRules(row.value)
		}
		return err
	})
	return saved, err
}

// SaveRules replaces or removes some of a maker's rules, which then count as the latest in this order.
// No two of them may have the same source and type. It reports whether any rules differ from those that were
// there, and writes nothing if their order stays the same too. The errors are those of writing.
func (s *Store) SaveRules(ctx context.Context, issuer, maker string, sent []SavedRules) (changed bool, _ error) {
	held, err := s.SavedRules(ctx, issuer, maker)
	if err != nil {
		return false, err
	}
	changed, reordered := compareRules(held, sent)
	if !changed && !reordered {
		return false, nil
	}
	prefix := s.makerPrefix(issuer, maker)
	r := &request{weight: 1}
	keys := make([][]byte, len(sent))
	for i, rules := range sent {
		keys[i] = slices.Concat(prefix, s.mark("source %s %s", rules.Type, rules.Source)[:16])
		r.bytes += int64(len(rules.Source) + len(rules.Rules))
	}
	r.work = func(t *transaction) (refused, failed error) {
		rows, err := readSaved(t.tx, prefix[:shelfBytes])
		if err != nil {
			return err, nil
		}
		var number uint64
		if len(rows) > 0 {
			number = savedNumber(rows[len(rows)-1])
		}
		savedRules.expect(t.tx, keys)
		for i, key := range keys {
			number++
			row := teamRow{key, sent[i].encode(number)}
			if err := savedRules.set(t, key, row.value); err != nil {
				return nil, err
			}
			rows = slices.DeleteFunc(rows, func(old teamRow) bool { return bytes.Equal(old.key, key) })
			if row.value != nil {
				rows = append(rows, row)
			}
		}
		return nil, savedRules.remove(t, beyondBounds(rows, prefix))
	}
	return changed, s.submit(ctx, r).err
}

// compareRules reports whether saving would change any of a maker's rules, or else their order.
func compareRules(held, sent []SavedRules) (changed, reordered bool) {
	next := len(held) // the place of the row that follows, if the order stays
	for _, rules := range slices.Backward(sent) {
		i := slices.IndexFunc(held, func(r SavedRules) bool { return r.Source == rules.Source && r.Type == rules.Type })
		if i < 0 && len(rules.Rules) == 0 {
			continue
		}
		if i < 0 || !bytes.Equal(held[i].Rules, rules.Rules) {
			return true, false
		}
		reordered = reordered || i != next-1
		next = i
	}
	return false, reordered
}

// beyondBounds returns the keys of those rows of an issuer that have to make room, after the maker with this
// prefix has saved some. The rows are in the order in which they were saved.
func beyondBounds(rows []teamRow, maker []byte) (keys [][]byte) {
	ofMaker, ofIssuer := 0, 0
	for _, row := range slices.Backward(rows) {
		cost := savedRowCost + len(row.value)
		if bytes.HasPrefix(row.key, maker) {
			if ofMaker += cost; ofMaker > MaxMakerRulesBytes {
				keys = append(keys, row.key)
				continue
			}
		}
		if ofIssuer += cost; ofIssuer > MaxIssuerRulesBytes {
			keys = append(keys, row.key)
		}
	}
	return keys
}

// ForgetRulesOf removes a maker's rules at every issuer. The errors are those of writing.
func (s *Store) ForgetRulesOf(ctx context.Context, maker string) error {
	mark := s.makerMark(maker)
	return s.forgetRules(ctx, func(key []byte) bool { return bytes.HasPrefix(key[shelfBytes:], mark) })
}

// forgetRules reads the keys of all saved rules, and removes the rows that match.
func (s *Store) forgetRules(ctx context.Context, matches func(key []byte) bool) error {
	var keys [][]byte
	err := s.view(ctx, func(tx kv.Tx) error {
		keys = nil
		bucket := tx.Bucket(savedRules)
		if bucket == nil {
			return nil
		}
		return kv.Each(bucket, func(key, _ []byte) error {
			if len(key) > shelfBytes && matches(key) {
				keys = append(keys, bytes.Clone(key))
			}
			return nil
		})
	})
	if err != nil || keys == nil {
		return err
	}
	return s.submit(ctx, &request{weight: 1,
		work: func(t *transaction) (refused, failed error) { return nil, savedRules.remove(t, keys) }}).err
}
