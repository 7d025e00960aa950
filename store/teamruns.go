package store

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/indexkey"
	"mirnode/store/kv"
)

// A run is what one command has stored for an issuer: assertions, or private claims. Its rows are written
// in the transactions of what it stores, so each needs a record or a claim, which bounds them:
//
//	runs       shelf (8), run (16)                    → see [Run.encode]
//	run order  shelf, kind (1), an indexkey.Sort (16) → run
//	run items  shelf, run, sequence (8)               → the hash in an assertion's ID; or the
//	                                                    indexkey.Sort of each claim of one request
//
// This file writes and lists runs, teamrunitems.go has runs of assertions, and teamrunundo.go undoes
// runs of events.

// RunID identifies a run among those of its issuer.
type RunID [16]byte

const runPrefix = "run_"

// String returns run_ and 32 hex digits.
func (id RunID) String() string { return runPrefix + hex.EncodeToString(id[:]) }

// ParseRunID is the inverse of [RunID.String]. It accepts only lower case.
func ParseRunID(text string) (id RunID, ok bool) {
	raw, err := hex.DecodeString(strings.TrimPrefix(text, runPrefix))
	if err != nil || len(raw) != len(id) {
		return id, false
	}
	return RunID(raw), RunID(raw).String() == text
}

// RunNamed returns the ID that a sender means by a name: the name itself if it is an ID, or else its
// keyed hash.
func (s *Store) RunNamed(name string) RunID {
	if id, ok := ParseRunID(name); ok {
		return id
	}
	return RunID(s.mark("run %s", name))
}

// RunKind says what a run stores. The values are stored.
type RunKind byte

// The kinds of run.
const (
	AssertionsRun RunKind = 1
	EventsRun     RunKind = 2
)

// RunRequest says to which run a request belongs. The first request that stores something begins the run.
// The caller bounds the texts, which must not contain a zero byte.
type RunRequest struct {
	ID   RunID
	Kind RunKind
	// Maker is the ID of an account, or of the first in a line of rotated API keys. It is "" in a run
	// that an earlier release has stored.
	Maker  string
	APIKey string // the ID of the key that sends the request, or "" for a person
	Source string
}

// Run is a run, with its first request.
type Run struct {
	RunRequest
	StartedAt time.Time
	Count     int       // of all that it has stored, including what has been revoked, erased or undone since
	UndoneAt  time.Time // zero unless it has been undone, and has stored nothing since
}

// The errors of a request that names a run to which it cannot belong.
var (
	ErrRunOfOtherMaker = errors.New("the run has another maker")
	ErrRunOfOtherKind  = errors.New("the run is of another kind")
)

// runHeaderBytes is the length of the part of a run's row that comes before its texts.
const runHeaderBytes = 1 + 3*8

// encode returns a run's row: its kind (1), count (8), start (8) and undoing (8), and then its maker, API
// key and source with a zero byte between them. Times are in milliseconds, and 0 stands for none.
func (r *Run) encode() []byte {
	var undone int64
	if !r.UndoneAt.IsZero() {
		undone = r.UndoneAt.UnixMilli()
	}
	row := []byte{byte(r.Kind)}
	for _, n := range []int64{int64(r.Count), r.StartedAt.UnixMilli(), undone} {
		row = binary.BigEndian.AppendUint64(row, uint64(n))
	}
	return append(row, r.Maker+"\x00"+r.APIKey+"\x00"+r.Source...)
}

func decodeRun(id RunID, row []byte) (*Run, error) {
	texts := strings.SplitN(string(row[min(len(row), runHeaderBytes):]), "\x00", 3)
	if len(texts) != 3 {
		return nil, fmt.Errorf("the row of %s cannot be read", id)
	}
	number := func(index int) int64 { return int64(binary.BigEndian.Uint64(row[1+8*index:])) }
	run := &Run{
		RunRequest: RunRequest{ID: id, Kind: RunKind(row[0]), Maker: texts[0], APIKey: texts[1], Source: texts[2]},
		Count:      int(number(0)),
		StartedAt:  time.UnixMilli(number(1)).UTC(),
	}
	if undone := number(2); undone != 0 {
		run.UndoneAt = time.UnixMilli(undone).UTC()
	}
	return run, nil
}

// runKey is the key of a run's row, and the prefix of its items.
type runKey struct {
	shelf uint64
	id    RunID
}

func (s *Store) runKey(issuer string, id RunID) runKey { return runKey{s.privateShelf(issuer), id} }

func (k runKey) bytes() []byte { return append(dbfile.Number(k.shelf), k.id[:]...) }

func (k runKey) item(seq uint64) []byte { return binary.BigEndian.AppendUint64(k.bytes(), seq) }

func orderPrefix(shelf uint64, kind RunKind) []byte { return append(dbfile.Number(shelf), byte(kind)) }

// readRun returns a run, or nil if there is none.
func readRun(tx kv.Tx, key runKey) (*Run, error) {
	row, err := runRows.get(tx, key.bytes())
	if row == nil {
		return nil, err
	}
	return decodeRun(key.id, row)
}

// checkRun returns why a request cannot belong to the run that it names.
func checkRun(tx kv.Tx, shelf uint64, r *RunRequest) error {
	if r == nil {
		return nil
	}
	switch run, err := readRun(tx, runKey{shelf, r.ID}); {
	case run == nil:
		return err
	case run.Maker != "" && run.Maker != r.Maker:
		return ErrRunOfOtherMaker
	case run.Kind != r.Kind:
		return ErrRunOfOtherKind
	}
	return nil
}

// CheckRun returns ErrRunOfOtherMaker or ErrRunOfOtherKind if an append for this request would, so that
// the caller can refuse it early. Other errors are those of reading.
func (s *Store) CheckRun(ctx context.Context, issuer string, r *RunRequest) error {
	shelf := s.privateShelf(issuer)
	return s.view(ctx, func(tx kv.Tx) error { return checkRun(tx, shelf, r) })
}

// addToRun adds an item that stands for count assertions or claims, the first of which has this sequence.
// The request has passed checkRun.
func (t *transaction) addToRun(shelf uint64, r *RunRequest, seq uint64, count int, item []byte) error {
	key := runKey{shelf, r.ID}
	run, err := readRun(t.tx, key)
	if err != nil {
		return err
	}
	if run == nil {
		run = &Run{RunRequest: *r, StartedAt: t.time()}
		order, err := runOrder.open(t)
		if err != nil {
			return err
		}
		// The number of all runs orders those that start within one millisecond.
		if err := runOrder.set(t, run.orderKey(shelf, order.Sequence()), r.ID[:]); err != nil {
			return err
		}
	}
	run.Count += count
	run.UndoneAt = time.Time{}
	if err := runRows.set(t, key.bytes(), run.encode()); err != nil {
		return err
	}
	return runItems.insert(t, key.item(seq), item)
}

// orderKey returns the run's key in the order by time. Among runs with the same start, the one with the
// highest number comes first.
func (r *Run) orderKey(shelf, number uint64) []byte {
	return indexkey.At(r.StartedAt, number).AppendTo(orderPrefix(shelf, r.Kind))
}

// addClaimsToRun records the private claims that a request has just stored, if it belongs to a run.
func (t *transaction) addClaimsToRun(shelf uint64, r *RunRequest, results []PrivateResult) error {
	if r == nil {
		return nil
	}
	var first uint64
	var item []byte
	for i := range results {
		if stored := &results[i]; stored.Err == nil && !stored.Duplicate {
			first = cmp.Or(first, stored.Seq)
			item = indexkey.At(stored.ClaimedAt, stored.Seq).AppendTo(item)
		}
	}
	if item == nil {
		return nil
	}
	return t.addToRun(shelf, r, first, len(item)/sortBytes, item)
}

// sortBytes is the length of an indexkey.Sort.
const sortBytes = 16

// Run returns one of an issuer's runs. Errors: ErrNotFound, and those of reading.
func (s *Store) Run(ctx context.Context, issuer string, id RunID) (run *Run, _ error) {
	key := s.runKey(issuer, id)
	err := s.view(ctx, func(tx kv.Tx) (err error) {
		run, err = readRun(tx, key)
		return err
	})
	if run == nil {
		return nil, cmp.Or(err, ErrNotFound)
	}
	return run, nil
}

// RunsQuery asks for a page of an issuer's runs.
type RunsQuery struct {
	Issuer string
	Kinds  []RunKind
	Limit  int    // at least 1
	Cursor string // from the previous page; "" for the first
}

// Runs returns a page of runs, beginning with the one that started last, and the cursor of the next page,
// or "". Its time depends only on the size of the page. Errors: ErrCursor, and those of reading.
func (s *Store) Runs(ctx context.Context, q RunsQuery) (page []*Run, next string, _ error) {
	list := "runs of " + q.Issuer
	after, err := s.rowAfter(q.Cursor, list)
	if err != nil {
		return nil, "", err
	}
	shelf := s.privateShelf(q.Issuer)
	place := func(row teamRow) []byte { return row.key[len(row.key)-sortBytes:] }
	err = s.view(ctx, func(tx kv.Tx) error {
		var found []teamRow
		for _, kind := range q.Kinds {
			rows, err := runOrder.read(tx, orderPrefix(shelf, kind), after, q.Limit+1)
			if err != nil {
				return err
			}
			found = append(found, rows...)
		}
		slices.SortFunc(found, func(a, b teamRow) int { return bytes.Compare(place(a), place(b)) })
		if next = ""; len(found) > q.Limit {
			found = found[:q.Limit]
			next = s.SealCursor([sortBytes]byte(place(found[q.Limit-1])), list)
		}
		page, err = readRuns(tx, shelf, found)
		return err
	})
	return page, next, err
}

// rowAfter returns the position in a cursor of a list, or nil for the first page.
func (s *Store) rowAfter(cursor, list string) ([]byte, error) {
	if cursor == "" {
		return nil, nil
	}
	position, err := s.OpenCursor(cursor, list)
	return position[:], err
}

// readRuns returns the runs that some rows of the order name. It leaves out any that damage has removed.
func readRuns(tx kv.Tx, shelf uint64, order []teamRow) (found []*Run, _ error) {
	keys := make([][]byte, len(order))
	for i, row := range order {
		keys[i] = runKey{shelf, RunID(row.value)}.bytes()
	}
	runRows.expect(tx, keys)
	for _, row := range order {
		run, err := readRun(tx, runKey{shelf, RunID(row.value)})
		if err != nil {
			return nil, err
		}
		if run != nil {
			found = append(found, run)
		}
	}
	return found, nil
}
