package runs_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/runs"
	"mirnode/store/kv"
)

var (
	bucketName = []byte("set")
	errCrash   = errors.New("the test has stopped the writer")
)

// model is a set in a file, and the plain map that it must be equal to.
type model struct {
	*testing.T
	random *rand.Rand
	db     kv.DB
	set    *runs.Set
	want   map[indexkey.Key]uint64
	seq    uint64
}

func newModel(t *testing.T, seed uint64) *model {
	t.Helper()
	db, err := kv.OpenBolt(filepath.Join(t.TempDir(), "db"), time.Second)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	m := &model{T: t, random: rand.New(rand.NewPCG(seed, 51)), db: db, want: map[indexkey.Key]uint64{}}
	m.must(db.Update((&runs.Set{Bucket: bucketName}).Create))
	m.set = m.start()
	return m
}

func (m *model) must(err error) {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
}

// start returns the set as a process sees it that has just started.
func (m *model) start() *runs.Set {
	set := &runs.Set{Bucket: bucketName, Unit: 10, SliceRows: 20 + m.random.IntN(400)}
	m.must(m.db.View(func(tx kv.Tx) error {
		set.Load(tx)
		return nil
	}))
	return set
}

func (m *model) keys() []indexkey.Key { return slices.SortedFunc(maps.Keys(m.want), indexkey.Compare) }

// newEntries returns entries in order. Some index keys are popular, and some entries replace held ones.
func (m *model) newEntries(n int) []indexkey.Entry {
	held, entries := m.keys(), map[indexkey.Key]uint64{}
	for range n {
		m.seq++
		key := indexkey.Key{IndexKey: m.random.Uint64(), At: indexkey.At(time.Unix(m.random.Int64N(1<<31), 0), m.seq)}
		switch m.random.IntN(8) {
		case 0, 1:
			key.IndexKey = []uint64{0, 1 << 56, ^uint64(0)}[m.random.IntN(3)]
		case 2:
			key = indexkey.Key{IndexKey: 7, At: indexkey.At(time.Unix(0, m.random.Int64N(3)*999_999), m.seq)}
		case 3:
			if len(held) > 0 {
				key = held[m.random.IntN(len(held))]
			}
		}
		entries[key] = m.random.Uint64() >> m.random.IntN(65)
	}
	return sorted(entries)
}

func sorted(entries map[indexkey.Key]uint64) (all []indexkey.Entry) {
	for _, key := range slices.SortedFunc(maps.Keys(entries), indexkey.Compare) {
		all = append(all, indexkey.Entry{Key: key, Attribute: entries[key]})
	}
	return all
}

// crashing returns a writer that soon fails, either before or after a commit.
func (m *model) crashing() runs.Write {
	left, committed := m.random.IntN(3), m.random.IntN(2) == 0
	return func(write func(kv.Tx) error) error {
		if left--; left >= 0 {
			return m.db.Update(write)
		}
		if committed {
			return errors.Join(m.db.Update(write), errCrash)
		}
		return errCrash
	}
}

// change makes a change, which may be interrupted. It is then repeated, by the same process or the next,
// as the store repeats a flush. In between, every key must have either its old or its new state.
func (m *model) change(do func(runs.Write) error, apply func(want map[indexkey.Key]uint64)) {
	before := maps.Clone(m.want)
	apply(m.want)
	if m.random.IntN(3) == 0 {
		if err := do(m.crashing()); err != nil && !errors.Is(err, errCrash) {
			m.Fatal(err)
		}
		m.checkBetween(before)
		if m.random.IntN(2) == 0 {
			m.set = m.start()
		}
	}
	m.must(do(m.db.Update))
}

func (m *model) checkBetween(before map[indexkey.Key]uint64) {
	got := map[indexkey.Key]uint64{}
	for _, e := range m.read(indexkey.Key{}, runs.End()) {
		got[e.Key] = e.Attribute
	}
	same := func(a, b map[indexkey.Key]uint64, key indexkey.Key) bool {
		x, inA := a[key]
		y, inB := b[key]
		return x == y && inA == inB
	}
	for _, keys := range []map[indexkey.Key]uint64{before, got} {
		for key := range keys {
			if !same(got, before, key) && !same(got, m.want, key) {
				m.Fatalf("after a crash, the key %x has neither its old nor its new state", key.AppendTo(nil))
			}
		}
	}
}

func (m *model) add() {
	entries := m.newEntries(m.random.IntN(1 << m.random.IntN(10)))
	m.change(func(write runs.Write) error { return m.set.Add(write, entries) }, func(want map[indexkey.Key]uint64) {
		for _, e := range entries {
			want[e.Key] = e.Attribute
		}
	})
}

// cut removes a stretch of neighbours, which empties blocks, and some keys that may not be there.
func (m *model) cut() {
	keys := m.keys()
	keys = keys[m.random.IntN(len(keys)+1):]
	keys = keys[:min(len(keys), m.random.IntN(1<<m.random.IntN(9)))]
	for _, e := range m.newEntries(20) {
		keys = append(keys, e.Key)
	}
	slices.SortFunc(keys, indexkey.Compare)
	m.change(func(write runs.Write) error { return m.set.Cut(write, keys) }, func(want map[indexkey.Key]uint64) {
		for _, key := range keys {
			delete(want, key)
		}
	})
}

// merge does a few steps, so that other changes meet unfinished merges.
func (m *model) merge() {
	write := m.crashing()
	for range 3 {
		_, err := m.set.Merge(write)
		if errors.Is(err, errCrash) {
			m.set = m.start()
			return
		}
		m.must(err)
	}
}

func (m *model) settle() {
	for merged := true; merged; {
		var err error
		merged, err = m.set.Merge(m.db.Update)
		m.must(err)
	}
}

func collect(c *runs.Cursor, from, until indexkey.Key) (found []indexkey.Entry) {
	c.Seek(from, until)
	for e, more := c.Next(); more; e, more = c.Next() {
		found = append(found, e)
	}
	return found
}

func (m *model) read(from, until indexkey.Key) (found []indexkey.Entry) {
	m.must(m.db.View(func(tx kv.Tx) error {
		var c runs.Cursor
		c.Open(m.set, tx)
		found = collect(&c, from, until)
		return nil
	}))
	return found
}

// check compares the whole set and some ranges with the map.
func (m *model) check(c *runs.Cursor) {
	m.Helper()
	all := sorted(m.want)
	if got := collect(c, indexkey.Key{}, runs.End()); !slices.Equal(got, all) {
		m.Fatalf("the set has %d entries, which are not the %d of the map", len(got), len(all))
	}
	for range min(len(all), 20) {
		first := m.random.IntN(len(all))
		last := min(first+m.random.IntN(100), len(all)-1)
		c.Expect(1, func(int) indexkey.Key { return all[first].Key })
		if got := collect(c, all[first].Key, all[last].Key); !slices.Equal(got, all[first:last]) {
			m.Fatalf("the range from entry %d to %d has %v, want %v", first, last, got, all[first:last])
		}
	}
}

func (m *model) checkFile() {
	m.must(m.db.View(func(tx kv.Tx) error {
		var c runs.Cursor
		c.Open(m.set, tx)
		m.check(&c)
		return nil
	}))
}

// storedBytes returns the size of all keys and values.
func (m *model) storedBytes() (size int) {
	m.must(m.db.View(func(tx kv.Tx) error {
		return kv.Each(tx.Bucket(bucketName), func(key, value []byte) error {
			if size += len(key) + len(value); len(key)+len(value) > 1_004+indexkey.Bytes && key[3] != 0 {
				m.Errorf("the block %x has %d bytes", key, len(value))
			}
			return nil
		})
	}))
	return size
}

func TestASetIsLikeASortedMap(t *testing.T) {
	for seed := range uint64(8) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			m := newModel(t, seed)
			for range 80 {
				[]func(){m.add, m.add, m.cut, m.merge, m.merge}[m.random.IntN(5)]()
				m.checkFile()
			}
			m.settle()
			m.checkFile()
			if m.set.Runs() > 3 {
				t.Errorf("%d entries are in %d runs after all merges, want at most 3", len(m.want), m.set.Runs())
			}
		})
	}
}

// Rows that are cut must leave the file's values, and a merge must leave none of its sources behind.
func TestCuttingAndMergingFreeTheSpace(t *testing.T) {
	m := newModel(t, 1)
	for range 30 {
		m.add()
		m.merge()
	}
	full := m.storedBytes()
	m.must(m.set.Cut(m.db.Update, m.keys()))
	clear(m.want)
	if cut := m.storedBytes(); cut > full/5 {
		t.Errorf("%d of %d bytes are left after all rows were cut", cut, full)
	}
	m.must(m.set.Add(m.db.Update, m.newEntries(1)))
	m.settle()
	if merged := m.storedBytes(); merged > 200 {
		t.Errorf("one entry takes %d bytes after the merge", merged)
	}
}

// server shows a file as a database server does to a reader without a snapshot: each round trip sees
// the newest state. before runs before each of them.
type server struct {
	db     kv.DB
	before func()
}

type (
	anyBucket    = kv.Bucket
	serverBucket struct {
		anyBucket
		server
	}
	serverTx struct {
		kv.Tx
		server server
	}
)

func (t serverTx) Bucket([]byte) kv.Bucket { return serverBucket{server: t.server} }

func (s server) SeekMany(keys [][]byte, n, most int, found func(i int, key, value []byte)) {
	s.before()
	err := s.db.View(func(tx kv.Tx) error {
		c := tx.Bucket(bucketName).Cursor()
		for i, sought := range keys {
			key, value := c.Seek(sought)
			for left := most; left > 0 && bytes.HasPrefix(key, sought[:n]); left-- {
				found(i, bytes.Clone(key), bytes.Clone(value))
				key, value = c.Next()
			}
		}
		return nil
	})
	if err != nil {
		panic(err)
	}
}

func TestAReaderWithoutASnapshotFollowsMerges(t *testing.T) {
	for seed := range uint64(4) {
		m := newModel(t, seed)
		for range 8 {
			for range 4 {
				m.add()
			}
			var c runs.Cursor
			c.Open(m.start(), serverTx{server: server{db: m.db, before: func() {
				if m.random.IntN(2) == 0 {
					m.merge()
				}
			}}})
			m.check(&c)
		}
	}
}

func TestALookUpOnAServerTakesOneRoundTrip(t *testing.T) {
	m := newModel(t, 1)
	for range 5 {
		m.must(m.set.Add(m.db.Update, m.newEntries(300)))
	}
	wanted, trips := m.newEntries(100), 0
	m.must(m.set.Add(m.db.Update, wanted))
	var c runs.Cursor
	c.Open(m.set, serverTx{server: server{db: m.db, before: func() { trips++ }}})
	c.Expect(len(wanted), func(i int) indexkey.Key { return wanted[i].Key })
	for _, e := range wanted {
		c.Seek(e.Key, runs.End())
		if got, _ := c.Next(); got != e {
			t.Errorf("found %v, want %v", got, e)
		}
	}
	if trips != 1 {
		t.Errorf("100 keys in %d runs took %d round trips, want 1", m.set.Runs(), trips)
	}
}

// A block that is changed, lost or filed under another key must never pass for entries that do not exist.
func TestDamageIsNoticed(t *testing.T) {
	m := newModel(t, 1)
	for range 2 {
		m.must(m.set.Add(m.db.Update, m.newEntries(150)))
	}
	var keys [][]byte
	m.must(m.db.View(func(tx kv.Tx) error {
		return kv.Each(tx.Bucket(bucketName), func(key, _ []byte) error {
			keys = append(keys, bytes.Clone(key))
			return nil
		})
	}))
	flipped := func(b []byte) []byte {
		b = bytes.Clone(b)
		b[m.random.IntN(len(b))] ^= 1 << m.random.IntN(8)
		return b
	}
	for name, damage := range map[string]func(b kv.Bucket, key []byte) error{
		"a changed value": func(b kv.Bucket, key []byte) error { return b.Put(key, flipped(b.Get(key))) },
		"a short value":   func(b kv.Bucket, key []byte) error { return b.Put(key, b.Get(key)[:3]) },
		"a lost key":      func(b kv.Bucket, key []byte) error { return b.Delete(key) },
		"a changed key": func(b kv.Bucket, key []byte) error {
			return errors.Join(b.Put(flipped(key), b.Get(key)), b.Delete(key))
		},
	} {
		for _, key := range keys {
			err := m.db.Update(func(tx kv.Tx) error {
				m.must(damage(tx.Bucket(bucketName), key))
				return errors.Join(errCrash, kv.Guard("db", func() error { // the damage is rolled back
					var c runs.Cursor
					c.Open(m.set, tx)
					collect(&c, indexkey.Key{}, runs.End())
					return nil
				}))
			})
			if _, noticed := errors.AsType[*kv.CorruptError](err); !noticed {
				t.Errorf("%s at %x was not noticed: %v", name, key, err)
			}
		}
	}
}
