package runs

import (
	"errors"
	"slices"
	"sync/atomic"

	"mirnode/store/internal/indexkey"
	"mirnode/store/kv"
)

// Set is a sorted set of entries in a bucket. One goroutine at a time may change it, while any number
// of cursors read it.
type Set struct {
	Bucket []byte
	// Unit is about how many entries one call of Add brings. It must be positive.
	Unit uint64
	// SliceRows is the most entries that one transaction writes. It must be positive.
	SliceRows int

	known atomic.Pointer[list] // the newest list that this process has seen
}

// Write runs a transaction that writes, as kv.DB's Update does.
type Write func(func(kv.Tx) error) error

var errOtherWriter = errors.New("another process is writing the index")

// Create creates the bucket of an empty set.
func (s *Set) Create(tx kv.Tx) error {
	bucket, err := tx.CreateBucket(s.Bucket)
	if err != nil {
		return err
	}
	return bucket.Put(listKey, new(list).encode())
}

// Load reads the list of runs. Call it first, and again to see the runs that another process has added.
func (s *Set) Load(tx kv.Tx) {
	var c Cursor
	c.Open(s, tx)
	c.openBucket()
	c.readList()
}

// Runs returns the number of runs.
func (s *Set) Runs() int { return len(s.known.Load().runs) }

func (s *Set) remember(l *list) {
	for {
		known := s.known.Load()
		if known != nil && known.version >= l.version || s.known.CompareAndSwap(known, l) {
			return
		}
	}
}

// change runs one transaction. edit gets a cursor on all runs, and a copy of their list to change.
func (s *Set) change(write Write, edit func(c *Cursor, next *list) error) error {
	var next *list
	err := write(func(tx kv.Tx) error {
		var c Cursor
		c.Open(s, tx)
		c.openBucket()
		kv.Ascending(c.bucket)
		l := c.readList()
		c.use(l, l.runs)
		next = &list{version: l.version + 1, runs: slices.Clone(l.runs)}
		if err := edit(&c, next); err != nil {
			return err
		}
		return c.bucket.Put(listKey, next.encode())
	})
	if err == nil {
		s.known.Store(next)
	}
	return err
}

// Add writes entries, whose keys must be ascending and distinct, as a new run. They replace entries with
// the same keys. After an error, the set may have some of them.
func (s *Set) Add(write Write, entries []indexkey.Entry) error {
	var added run
	for len(entries) > 0 {
		rows, until := s.slice(entries)
		err := s.change(write, func(c *Cursor, next *list) error {
			if added.number == 0 {
				added.number = next.unusedNumber()
				next.runs = append(next.runs, added)
			}
			i := slices.Index(next.runs, added)
			if i < 0 {
				return errOtherWriter
			}
			err := added.extend(c.bucket, rows, until)
			next.runs[i] = added
			return err
		})
		if err != nil {
			return err
		}
		entries = entries[len(rows):]
	}
	return nil
}

// slice returns the first of the entries, as many as one transaction takes, and where their range ends.
func (s *Set) slice(entries []indexkey.Entry) (rows []indexkey.Entry, until indexkey.Key) {
	if len(entries) <= s.SliceRows {
		return entries, End()
	}
	return entries[:s.SliceRows], between(entries[s.SliceRows-1].Key, entries[s.SliceRows].Key)
}

// extend appends blocks with the rows to the run, so that its range ends at until.
func (r *run) extend(bucket kv.Bucket, rows []indexkey.Entry, until indexkey.Key) error {
	for r.until != until {
		count, end := nextBlock(span{r.until, until}, rows)
		key, value := encode(r.number, span{r.until, end}, rows[:count])
		if err := kv.Insert(bucket, key, value); err != nil {
			return err
		}
		rows = rows[count:]
		r.rows += uint64(count)
		r.until = end
	}
	return nil
}
