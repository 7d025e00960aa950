package kv_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"go.etcd.io/bbolt"

	"mirnode/internal/base/contain"
	"mirnode/store/kv"
)

// opener opens the DB of this name, which is empty at first and may have been opened before.
type opener func(t testing.TB, name string) kv.DB

// testEngine is what every engine must pass.
func testEngine(t *testing.T, open opener) {
	for name, test := range map[string]func(*testing.T, opener){
		"keys":          testKeys,
		"many keys":     testManyKeys,
		"buckets":       testBuckets,
		"rollback":      testRollback,
		"one state":     testOneState,
		"view kept":     testKeptView,
		"reopened":      testReopened,
		"panics":        testPanics,
		"bugs":          testBugs,
		"closed":        testClosed,
		"as sorted map": testModel,
	} {
		t.Run(name, func(t *testing.T) { test(t, open) })
	}
}

var errTest = errors.New("stop")

func mustClose(t testing.TB, db kv.DB) {
	t.Helper()
	if err := db.Close(); err != nil {
		t.Error(err)
	}
}

// mustUpdate writes in a bucket, which it creates if it is missing.
func mustUpdate(t testing.TB, db kv.DB, write func(b kv.Bucket) error) {
	t.Helper()
	err := db.Update(func(tx kv.Tx) error {
		b, err := tx.CreateBucket([]byte("test"))
		return errors.Join(err, write(b))
	})
	if err != nil {
		t.Fatal(err)
	}
}

func mustPut(t testing.TB, db kv.DB, pairs ...string) {
	t.Helper()
	mustUpdate(t, db, func(b kv.Bucket) (err error) {
		for i := 0; i < len(pairs); i += 2 {
			err = errors.Join(err, b.Put([]byte(pairs[i]), []byte(pairs[i+1])))
		}
		return err
	})
}

// list gives all keys and values of the bucket that a transaction sees.
func list(tx kv.Tx) (pairs []string) {
	if b := tx.Bucket([]byte("test")); b != nil {
		_ = kv.Each(b, func(k, v []byte) error {
			pairs = append(pairs, string(k), string(v))
			return nil
		})
	}
	return pairs
}

func mustHave(t testing.TB, db kv.DB, want ...string) {
	t.Helper()
	err := db.View(func(tx kv.Tx) error {
		if got := list(tx); !slices.Equal(got, want) {
			t.Errorf("the bucket has %q, want %q", got, want)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func testKeys(t *testing.T, open opener) {
	db := open(t, "keys")
	defer mustClose(t, db)
	mustPut(t, db, "b", "2", "\xff", "4", "a", "1", "bb", "3")
	mustHave(t, db, "a", "1", "b", "2", "bb", "3", "\xff", "4")
	mustUpdate(t, db, func(b kv.Bucket) error {
		kv.Ascending(b) // a hint alone
		key := []byte("c")
		err := b.Put(key, []byte("5"))
		key[0] = 'x' // keys are copied
		return errors.Join(err, b.Put([]byte("a"), []byte("new")), b.Delete([]byte("bb")), b.Delete([]byte("none")))
	})
	mustHave(t, db, "a", "new", "b", "2", "c", "5", "\xff", "4")
	err := db.View(func(tx kv.Tx) error {
		b := tx.Bucket([]byte("test"))
		if v := b.Get([]byte("c")); string(v) != "5" || b.Get([]byte("bb")) != nil {
			t.Errorf("c is %q, bb is %q", v, b.Get([]byte("bb")))
		}
		c := b.Cursor()
		for _, step := range []struct {
			name string
			move func() (k, v []byte)
			want string
		}{
			{"First", c.First, "a"}, {"Next", c.Next, "b"}, {"Last", c.Last, "\xff"}, {"Next at the end", c.Next, ""},
			{"Seek", func() (k, v []byte) { return c.Seek([]byte("b")) }, "b"},
			{"Seek between", func() (k, v []byte) { return c.Seek([]byte("ba")) }, "c"}, {"Next after Seek", c.Next, "\xff"},
			{"Seek past the end", func() (k, v []byte) { return c.Seek([]byte("\xff\xff")) }, ""},
		} {
			if k, _ := step.move(); string(k) != step.want || (k == nil) != (step.want == "") {
				t.Errorf("%s goes to %q, want %q", step.name, k, step.want)
			}
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

func testBuckets(t *testing.T, open opener) {
	db := open(t, "buckets")
	defer mustClose(t, db)
	outer, inner := []byte("outer"), []byte("inner")
	for round := range 2 { // the second finds what the first created
		err := db.Update(func(tx kv.Tx) error {
			b, err := tx.CreateBucket(outer, inner)
			if err != nil {
				return err
			}
			if n := b.Sequence(); n != uint64(round) {
				t.Errorf("the sequence is %d", n)
			}
			return errors.Join(b.Put([]byte("key"), []byte{byte(round)}), b.SetSequence(uint64(round+1)))
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	err := db.View(func(tx kv.Tx) error {
		if tx.Bucket(inner) != nil || tx.Bucket(outer).Bucket(outer) != nil {
			t.Error("there are buckets that nobody created")
		}
		b := tx.Bucket(outer).Bucket(inner)
		if v := b.Get([]byte("key")); !bytes.Equal(v, []byte{1}) || b.Sequence() != 2 || tx.Bucket(outer).Sequence() != 0 {
			t.Errorf("the bucket has the value and the sequence %v, %d, want [1] and 2, and no sequence in the outer bucket",
				v, b.Sequence())
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

func testRollback(t *testing.T, open opener) {
	db := open(t, "rollback")
	defer mustClose(t, db)
	mustPut(t, db, "a", "1")
	err := db.Update(func(tx kv.Tx) error {
		b := tx.Bucket([]byte("test"))
		_, err := tx.CreateBucket([]byte("other"))
		if err := errors.Join(err, b.Put([]byte("a"), []byte("2")), b.Put([]byte("b"), []byte("2")), b.SetSequence(7)); err != nil {
			t.Error(err)
		}
		if got := list(tx); !slices.Equal(got, []string{"a", "2", "b", "2"}) {
			t.Errorf("the transaction sees %q", got)
		}
		return errTest
	})
	if !errors.Is(err, errTest) {
		t.Error(err)
	}
	mustHave(t, db, "a", "1")
	err = db.View(func(tx kv.Tx) error {
		if tx.Bucket([]byte("other")) != nil || tx.Bucket([]byte("test")).Sequence() != 0 {
			t.Error("a bucket or a sequence stayed")
		}
		return errTest
	})
	if !errors.Is(err, errTest) {
		t.Error(err)
	}
}

func testOneState(t *testing.T, open opener) {
	db := open(t, "one state")
	defer mustClose(t, db)
	mustPut(t, db, "a", "1", "b", "1")
	err := db.View(func(tx kv.Tx) error {
		first := tx.Bucket([]byte("test")).Get([]byte("a"))
		mustPut(t, db, "a", "2", "b", "2", "c", "2")
		if got := list(tx); !slices.Equal(got, []string{"a", "1", "b", "1"}) || string(first) != "1" {
			t.Errorf("a view that was open before a write sees %q", got)
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
	mustHave(t, db, "a", "2", "b", "2", "c", "2")
}

func testKeptView(t *testing.T, open opener) {
	db := open(t, "kept")
	defer mustClose(t, db)
	mustPut(t, db, "a", "1")
	var view kv.Tx
	err := db.Begin(func(tx kv.Tx) error {
		view = tx
		return errTest
	})
	if !errors.Is(err, errTest) || view == nil {
		t.Fatal(err)
	}
	mustPut(t, db, "a", "2")
	if got := list(view); !slices.Equal(got, []string{"a", "1"}) {
		t.Errorf("the view sees %q", got)
	}
	db.End(view)
	db.End(nil)
	mustHave(t, db, "a", "2")
	if db.WaitsForViews() {
		t.Error("a small DB waits for views")
	}
}

func testReopened(t *testing.T, open opener) {
	db := open(t, "reopened")
	size, written := db.Size(), db.Written()
	mustUpdate(t, db, func(b kv.Bucket) error {
		return errors.Join(b.Put([]byte("large"), make([]byte, 1<<20)), b.SetSequence(3))
	})
	if db.Size() < size+1<<20 || db.Written() < written+1<<20 {
		t.Errorf("size %d, written %d", db.Size(), db.Written())
	}
	mustPut(t, db, "large", "x", "a", "1")
	mustClose(t, db)
	db = open(t, "reopened")
	defer mustClose(t, db)
	mustHave(t, db, "a", "1", "large", "x")
	mustUpdate(t, db, func(b kv.Bucket) error {
		if n := b.Sequence(); n != 3 {
			t.Errorf("the sequence is %d", n)
		}
		return b.Put([]byte("b"), []byte("2"))
	})
	mustHave(t, db, "a", "1", "b", "2", "large", "x")
}

// A panic while a DB is read is its damage, but one of a caller's function is not.
func testPanics(t *testing.T, open opener) {
	db := open(t, "panics")
	defer mustClose(t, db)
	mustPut(t, db, "a", "1")
	err := db.View(func(kv.Tx) error { panic("a bad page") })
	if corrupt, ok := errors.AsType[*kv.CorruptError](err); !ok || corrupt.Reason != "a bad page" {
		t.Errorf("a panic is returned as %v", err)
	}
	func() {
		defer func() {
			if p := recover(); p == nil {
				t.Error("a caller's panic was taken for damage")
			}
		}()
		_ = db.View(func(kv.Tx) error {
			kv.Call(func() { panic("a bug") })
			return nil
		})
	}()
	mustHave(t, db, "a", "1")
}

// A panic of our own code in a write is a bug, which undoes the write and leaves the DB usable.
func testBugs(t *testing.T, open opener) {
	db := open(t, "bugs")
	defer mustClose(t, db)
	mustPut(t, db, "a", "1")
	update := func(write func(kv.Tx) error) error {
		return db.Update(func(tx kv.Tx) error { return kv.NameBug(tx, write) })
	}
	err := update(func(tx kv.Tx) error {
		b := tx.Bucket([]byte("test"))
		if err := b.Put([]byte("a"), []byte("2")); err != nil {
			return err
		}
		return b.SetSequence(binary.BigEndian.Uint64(b.Get([]byte("a")))) // the value is too short
	})
	if _, damaged := errors.AsType[*kv.CorruptError](err); damaged || !contain.IsBug(err) {
		t.Errorf("our own panic is returned as %v, want a bug", err)
	}
	mustHave(t, db, "a", "1")

	if _, isFile := db.(*kv.Bolt); isFile {
		err = update(func(kv.Tx) error { return new(bbolt.Bucket).Put(nil, nil) })
		if _, damaged := errors.AsType[*kv.CorruptError](err); !damaged {
			t.Errorf("a panic within bbolt is returned as %v, want damage", err)
		}
	}
}

func testClosed(t *testing.T, open opener) {
	db := open(t, "closed")
	mustPut(t, db, "a", "1")
	mustClose(t, db)
	nothing := func(kv.Tx) error { return nil }
	for name, err := range map[string]error{"View": db.View(nothing), "Update": db.Update(nothing), "Begin": db.Begin(nothing)} {
		if !errors.Is(err, kv.ErrClosed) {
			t.Errorf("%s of a closed DB: %v", name, err)
		}
	}
}

// testModel holds a bucket to a map whose keys are sorted, over random transactions.
func testModel(t *testing.T, open opener) {
	runs := 0
	rapid.Check(t, func(r *rapid.T) {
		runs++
		db := open(t, fmt.Sprint("model ", runs))
		defer mustClose(t, db)
		model := map[string]string{}
		keys := rapid.StringMatching(`[a-c]{1,3}`)
		r.Repeat(map[string]func(*rapid.T){
			"write": func(r *rapid.T) {
				next, fails := maps.Clone(model), rapid.Bool().Draw(r, "fails")
				err := db.Update(func(tx kv.Tx) error {
					b, err := tx.CreateBucket([]byte("test"))
					for range rapid.IntRange(0, 40).Draw(r, "steps") {
						key := keys.Draw(r, "key")
						if rapid.Bool().Draw(r, "delete") {
							delete(next, key)
							err = errors.Join(err, b.Delete([]byte(key)))
							continue
						}
						put := kv.Bucket.Put
						if _, there := next[key]; !there && rapid.Bool().Draw(r, "insert") {
							put = kv.Insert
						}
						next[key] = string(binary.AppendUvarint(nil, rapid.Uint64().Draw(r, "value")))
						err = errors.Join(err, put(b, []byte(key), []byte(next[key])))
					}
					if err == nil && fails {
						err = errTest
					}
					return err
				})
				if fails != errors.Is(err, errTest) || !fails && err != nil {
					r.Fatal(err)
				}
				if !fails {
					model = next
				}
			},
			"": func(r *rapid.T) {
				var want []string
				for _, key := range slices.Sorted(maps.Keys(model)) {
					want = append(want, key, model[key])
				}
				mustHave(t, db, want...)
			},
		})
	})
}

func testManyKeys(t *testing.T, open opener) {
	db := open(t, "many")
	defer mustClose(t, db)
	for _, value := range []string{"new", "replaced"} {
		var pairs []string
		for i := range 2000 {
			pairs = append(pairs, strconv.Itoa(10_000+i), value)
		}
		mustPut(t, db, pairs...)
		mustHave(t, db, pairs...)
	}
}
