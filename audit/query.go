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

// maxScanned bounds the rows that one Read looks at.
const maxScanned = 20_000

// Query asks for rows.
type Query struct {
	// Of has the IDs of organisations, issuers and accounts whose rows are wanted, or subjects. An issuer
	// has those from while it was in no organisation. All asks for everybody's instead.
	Of  []string
	All bool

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
	err = l.db.View(func(tx kv.Tx) (err error) {
		scanned := 0
		page.Next = tx.Bucket(rowsBucket).Sequence()
		if !q.Newest && q.From > page.Next {
			q.From = l.openedAt
		}
		l.noteDamage(q.each(l.in(tx), func(found numbered) bool {
			wanted := q.matches(found.stored)
			if scanned++; scanned > maxScanned || wanted && len(page.Rows) == q.Limit {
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

func (q *Query) matches(s stored) bool {
	return s.time().After(q.After) && (q.Before.IsZero() || s.time().Before(q.Before)) &&
		(q.Match == nil || q.Match(s.row()))
}

// each passes the rows of the query's owners and subjects to visit, until that returns false. Its error is
// that of a damaged pack, which it has passed over.
func (q *Query) each(tx rowTx, visit func(numbered) bool) (damaged error) {
	rows := tx.Bucket(rowsBucket)
	oldest, _ := rows.Cursor().First()
	if oldest == nil {
		return nil
	}
	start, end := packOf(binary.BigEndian.Uint64(oldest)), rows.Sequence()
	if !q.Newest {
		start = max(start, q.From)
	} else if q.From > 0 {
		end = min(end, q.From)
	}
	s := search{Query: q, tx: tx, index: tx.Bucket(termsBucket).Cursor(), open: indexed(rows.Sequence()), visit: visit}
	for _, of := range q.Of {
		if of != "" {
			s.terms = append(s.terms, termOf(of))
		}
	}
	for start < end {
		from, to := start, end // within one segment
		if q.Newest {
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
	tx      rowTx
	index   kv.Cursor
	open    uint64 // the first sequence that is not indexed
	terms   []term
	visit   func(numbered) bool
	damaged error
}

// inSegment visits the rows from one sequence up to another in the same segment.
func (s *search) inSegment(from, to uint64) bool {
	if from >= s.open {
		return s.scan(from, to)
	}
	var packs []uint64
	for first := packOf(from); s.All && first < to; first += packSize {
		packs = append(packs, first)
	}
	for _, t := range s.terms {
		packs = appendPacks(packs, s.index, t, from)
	}
	slices.Sort(packs)
	if s.Newest {
		slices.Reverse(packs)
	}
	for _, first := range slices.Compact(packs) {
		if first < to && !s.scan(max(from, first), min(to, first+packSize)) {
			return false
		}
	}
	return true
}

// scan reads all rows from one sequence up to another, and visits those that the query asks for.
func (s *search) scan(from, to uint64) bool {
	var found []numbered
	err := s.tx.eachRow(from, to, func(row numbered) bool {
		if own := row.terms(); s.All || slices.Contains(s.terms, own[0]) || slices.Contains(s.terms, own[1]) {
			found = append(found, row)
		}
		return true
	})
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
