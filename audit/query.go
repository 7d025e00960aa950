package audit

import (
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

// Read returns a page of the rows that are on disk.
func (l *Log) Read(ctx context.Context, q Query) (page Page, err error) {
	err = l.db.View(func(tx kv.Tx) (err error) {
		rows, scanned := tx.Bucket(rowsBucket), 0
		page.Next = rows.Sequence()
		q.each(tx, func(sequence uint64) bool {
			value := stored(rows.Get(number(sequence)))
			wanted := value != nil && q.matches(value)
			if scanned++; scanned > maxScanned || wanted && len(page.Rows) == q.Limit {
				if page.Next, page.More = sequence, true; q.Newest {
					page.Next++
				}
				return false
			}
			if wanted {
				row := client.ProvenRow{Row: string(value.row())}
				if q.Proofs {
					row.Proof, err = prove(ctx, tx, sequence, value)
				}
				page.Rows = append(page.Rows, row)
			}
			return err == nil
		})
		return err
	})
	return page, err
}

func (q *Query) matches(s stored) bool {
	return s.time().After(q.After) && (q.Before.IsZero() || s.time().Before(q.Before)) &&
		(q.Match == nil || q.Match(s.row()))
}

// each passes the sequences that the index has for the query to visit, until that returns false.
func (q *Query) each(tx kv.Tx, visit func(sequence uint64) bool) {
	rows := tx.Bucket(rowsBucket)
	oldest, _ := rows.Cursor().First()
	if oldest == nil {
		return
	}
	start, end := binary.BigEndian.Uint64(oldest), rows.Sequence()
	if !q.Newest {
		start = max(start, q.From)
	} else if q.From > 0 {
		end = min(end, q.From)
	}
	index := tx.Bucket(termsBucket).Cursor()
	var found []uint64
	var terms []term
	for _, of := range q.Of {
		if of != "" {
			terms = append(terms, termOf(of))
		}
	}
	for start < end {
		from, to := start, end // within one segment
		if q.Newest {
			from = max(start, (end-1)/segmentRows*segmentRows)
			end = from
		} else {
			to = min(end, (start/segmentRows+1)*segmentRows)
			start = to
		}
		found = found[:0]
		if q.All || from >= indexed(rows.Sequence()) {
			eachRow(tx, from, to, func(sequence uint64, row stored) {
				if own := row.terms(); q.All || slices.Contains(terms, own[0]) || slices.Contains(terms, own[1]) {
					found = append(found, sequence)
				}
			})
		}
		for _, t := range terms {
			found = appendSequences(found, index, t, from)
		}
		if slices.Sort(found); q.Newest {
			slices.Reverse(found)
		}
		for _, sequence := range slices.Compact(found) {
			if sequence < to && !visit(sequence) {
				return
			}
		}
	}
}
