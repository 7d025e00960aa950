package audit

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/store/kv"
)

// maxScanned bounds the rows that one Read looks at. Of those outside the query's times, a whole pack
// counts as one.
const maxScanned = 20_000

// Query asks for rows.
type Query struct {
	// Of has the IDs of organisations, issuers and accounts whose rows are wanted, or subjects. An issuer
	// has those from while it was in no organisation. All asks for everybody's instead.
	Of  []string
	All bool
	// Subject leaves only those of their rows that are about this subject, unless it is empty.
	Subject string

	From          uint64                // the first sequence; with Newest, the first not to return, or 0
	Newest        bool                  // newest first
	After, Before time.Time             // exclusive; zero: no bound
	Match         func(row []byte) bool // nil: all
	Limit         int                   // at least 1
	Proofs        bool
}

// Page is the answer to a query. It may be short, or empty, although there is more.
type Page struct {
	Rows []client.ProvenRow
	Next uint64 // the From of the next page; without Newest also of rows to come
	More bool
}

// Read returns a page of the rows that are on disk. Without Newest, a From beyond the end dates from
// before a restore, and leads to the rows that were written since Open.
func (l *Log) Read(ctx context.Context, q Query) (page Page, err error) {
	s := search{Query: &q}
	if !q.After.IsZero() || !q.Before.IsZero() {
		s.known = &l.spans
		s.measured = make(map[uint64]span)
	}
	err = l.db.View(func(tx kv.Tx) (err error) {
		scanned := 0
		var lastPack uint64
		page.Next = tx.Bucket(rowsBucket).Sequence()
		if !q.Newest && q.From > page.Next {
			q.From = l.openedAt
		}
		l.noteDamage(s.each(l.in(tx), func(found numbered) bool {
			inTime := q.includes(found.time())
			if inTime || packOf(found.sequence) != lastPack {
				scanned++
			}
			lastPack = packOf(found.sequence)
			wanted := inTime && (q.Match == nil || q.Match(found.row()))
			if scanned > maxScanned || (wanted && len(page.Rows) == q.Limit) {
				if page.Next, page.More = found.sequence, true; q.Newest {
					page.Next++
				}
				return false
			}
			if wanted {
				row := client.ProvenRow{Row: string(found.row())}
				if q.Proofs {
					row.Proof, err = prove(ctx, tx, found.sequence, found.stored)
				}
				page.Rows = append(page.Rows, row)
			}
			return err == nil
		}))
		return err
	})
	if err == nil && len(s.measured) > 0 { // a transaction that has failed may have missed rows
		l.spans.add(s.measured)
	}
	return page, err
}

// noteDamage logs that a pack cannot be read. Its rows are lost, but all others stay available.
func (l *Log) noteDamage(err error) {
	if err != nil {
		l.damageNotes.Do(func() {
			l.o.Logger.Error("some rows of the access log cannot be read; only a backup has them", "error", err)
		})
	}
}

func (q *Query) includes(at time.Time) bool {
	return at.After(q.After) && (q.Before.IsZero() || at.Before(q.Before))
}

// each passes the rows of the query's owners and subjects to visit, until that returns false. Its error is
// that of a damaged pack, which it has passed over.
func (s *search) each(tx rowTx, visit func(numbered) bool) (damaged error) {
	rows := tx.Bucket(rowsBucket)
	oldest, _ := rows.Cursor().First()
	if oldest == nil {
		return nil
	}
	start, end := packOf(binary.BigEndian.Uint64(oldest)), rows.Sequence()
	if !s.Newest {
		start = max(start, s.From)
	} else if s.From > 0 {
		end = min(end, s.From)
	}
	*s = search{
		Query: s.Query, known: s.known, measured: s.measured, subject: termOf(s.Subject),
		tx: tx, index: tx.Bucket(termsBucket).Cursor(), open: indexed(rows.Sequence()), visit: visit,
	}
	for _, of := range s.Of {
		if of != "" {
			s.terms = append(s.terms, termOf(of))
		}
	}
	for start < end {
		from, to := start, end // within one segment
		if s.Newest {
			from = max(start, indexed(end-1))
			end = from
		} else {
			to = min(end, indexed(start)+segmentRows)
			start = to
		}
		if !s.inSegment(from, to) {
			break
		}
	}
	return s.damaged
}

// search is one pass of a query over the file. Its methods report whether the pass should go on.
type search struct {
	*Query
	// known and measured are nil unless the query has times. measured gets the spans that known lacks.
	known    *knownSpans
	measured map[uint64]span

	tx      rowTx
	index   kv.Cursor
	open    uint64 // the first sequence that is not indexed
	terms   []term
	subject term
	visit   func(numbered) bool
	damaged error
}

// inSegment visits the rows from one sequence up to another in the same segment.
func (s *search) inSegment(from, to uint64) bool {
	if from >= s.open {
		return s.scan(from, to)
	}
	packs := s.packs(from, to)
	if s.known != nil {
		spans := s.known.of(indexed(from))
		packs = slices.DeleteFunc(packs, func(first uint64) bool { return spans.at(first).excludes(s.Query) })
	}
	if s.Newest {
		slices.Reverse(packs)
	}
	for _, first := range packs {
		if first < to && !s.scan(max(from, first), min(to, first+packSize)) {
			return false
		}
	}
	return true
}

// packs returns, in order, the packs of a full segment that the index has for the query.
func (s *search) packs(from, to uint64) []uint64 {
	var ofSubject, ofOwners []uint64
	if s.Subject != "" {
		ofSubject = slices.Compact(appendPacks(nil, s.index, s.subject, from))
		if s.All || len(ofSubject) == 0 {
			return ofSubject
		}
	}
	for first := packOf(from); s.All && first < to; first += packSize {
		ofOwners = append(ofOwners, first)
	}
	for _, t := range s.terms {
		ofOwners = appendPacks(ofOwners, s.index, t, from)
	}
	slices.Sort(ofOwners)
	lacksSubject := func(first uint64) bool { return s.Subject != "" && !slices.Contains(ofSubject, first) }
	return slices.DeleteFunc(slices.Compact(ofOwners), lacksSubject)
}

// selects reports whether a row belongs to one of the query's owners, and is about its subject.
func (s *search) selects(row stored) bool {
	own := row.terms()
	if s.Subject != "" && own[1] != s.subject {
		return false
	}
	return s.All || slices.Contains(s.terms, own[0]) || slices.Contains(s.terms, own[1])
}

// scan reads all rows from one sequence up to another, and visits those that the query asks for.
func (s *search) scan(from, to uint64) bool {
	var found []numbered
	var times span
	measures := s.known != nil && to <= s.open && to-from == packSize
	err := s.tx.eachRow(from, to, func(row numbered) bool {
		if measures {
			times = times.with(row.time())
		}
		if s.selects(row.stored) {
			found = append(found, row)
		}
		return true
	})
	if measures && err == nil {
		s.measured[from] = times
	}
	s.damaged = cmp.Or(s.damaged, err)
	if s.Newest {
		slices.Reverse(found)
	}
	for _, row := range found {
		if !s.visit(row) {
			return false
		}
	}
	return true
}
