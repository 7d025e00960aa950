package feed

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"time"

	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/store"
	"mirnode/store/kv"
)

// format is the version of feed.db.
const format = "1"

var (
	// events: issuer, ID → client.FeedEvent. The bucket's sequence is the last ID.
	eventsBucket = []byte("events")
	// expired: issuer → the last ID that is no longer kept.
	expiredBucket = []byte("expired")
	// watches: issuer → watch. The bucket's sequence is the next record to follow; 0 in a new file.
	watchesBucket = []byte("watches")
	// forks: name of a log → nothing.
	forksBucket = []byte("forks")
	// webhooks: issuer, ID → hook.
	hooksBucket = []byte("webhooks")

	// Files of earlier versions lack the following buckets.

	// conflicts: issuer, file → []conflict. The bucket's sequence is the last record that they cover.
	conflictsBucket = []byte("conflicts")
	// open conflicts: issuer, challenger, file → conflict, until it is dismissed.
	openBucket = []byte("open conflicts")
	// notices: issuer, ID of an item → notice. It also has reportedRestoreKey.
	noticesBucket = []byte("notices")
	// mails: a number → unsentMail.
	mailsBucket = []byte("mails")
)

// eventKey needs no separator: all issuers' IDs have one length.
func eventKey(issuer string, id uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte(issuer), id)
}

func idOf(key []byte) uint64 { return binary.BigEndian.Uint64(key[len(key)-8:]) }

func putJSON(b kv.Bucket, key []byte, v any) error {
	value, err := strictjson.MarshalAnswer(v)
	if err != nil {
		return err
	}
	return b.Put(key, value)
}

// encodeValue encodes one of this package's own types, none of which can fail.
func encodeValue(v any) []byte {
	value, _ := strictjson.MarshalAnswer(v)
	return value
}

// addBuckets creates the buckets that the file lacks. It writes nothing otherwise, so that a node
// whose disk is full can start.
func (f *Feed) addBuckets() error {
	complete := false
	err := f.db.View(func(tx kv.Tx) error {
		complete = tx.Bucket(mailsBucket) != nil
		return nil
	})
	if err != nil || complete {
		return err
	}
	return f.db.Update(func(tx kv.Tx) error {
		for _, name := range [][]byte{conflictsBucket, openBucket, noticesBucket, mailsBucket} {
			if _, err := tx.CreateBucket(name); err != nil {
				return err
			}
		}
		return nil
	})
}

func (f *Feed) load() error {
	if err := f.addBuckets(); err != nil {
		return err
	}
	var next uint64
	err := f.db.View(func(tx kv.Tx) error {
		f.assessed = tx.Bucket(conflictsBucket).Sequence()
		f.lastID.Store(tx.Bucket(eventsBucket).Sequence())
		next = tx.Bucket(watchesBucket).Sequence()
		if err := kv.Each(tx.Bucket(forksBucket), func(origin, _ []byte) error {
			f.forks[string(origin)] = true
			return nil
		}); err != nil {
			return err
		}
		return kv.Each(tx.Bucket(watchesBucket), func(issuer, value []byte) error {
			w := new(watch)
			err := json.Unmarshal(value, w)
			f.setWatch(string(issuer), w)
			return f.undecodable(err)
		})
	})
	last := f.o.Store.Stats().LastSeq
	if err != nil {
		return err
	}
	if f.read = next - 1; next > 0 && f.read <= last {
		return f.change((*change).watchAgain)
	}
	return f.change(func(c *change) error { // the file is new, or the store is an older copy
		c.read, c.assessed, c.save = last, min(c.assessed, last), true
		for _, issuer := range f.o.Issuers {
			c.issuer(issuer)
		}
		return c.watchIssuers(f.o.IssuerIDs)
	})
}

// watchAgain restores the watches that a salvaged file has lost.
func (c *change) watchAgain() error {
	ids := slices.Clone(c.f.o.IssuerIDs)
	for _, issuer := range c.f.o.Issuers {
		ids = append(ids, issuer.ID)
	}
	return c.watchIssuers(slices.DeleteFunc(ids, func(id string) bool { return c.f.watches[id] != nil }))
}

// watchIssuers takes the latest records of issuers, except those that the feed has yet to follow. It
// passes over damaged ones, because the node has to start before a peer can return them.
func (c *change) watchIssuers(ids []string) error {
	for _, id := range ids {
		issuer, record, err := c.f.o.Store.Issuer(c.f.ctx, id)
		switch {
		case store.RecordDamaged(err), errors.Is(err, store.ErrNotFound):
		case err != nil:
			return err
		case record.Seq <= c.read:
			c.issuer(issuer)
		}
	}
	return nil
}

// undecodable turns an error of decoding a stored value into a *kv.CorruptError. Nil stays nil.
func (f *Feed) undecodable(err error) error {
	if err == nil {
		return nil
	}
	return &kv.CorruptError{File: f.o.Path, Reason: err.Error()}
}

func (f *Feed) setWatch(issuer string, w *watch) {
	if old := f.watches[issuer]; old != nil {
		f.domains[old.Domain] = slices.DeleteFunc(f.domains[old.Domain], func(id string) bool { return id == issuer })
		if len(f.domains[old.Domain]) == 0 {
			delete(f.domains, old.Domain)
		}
	}
	if f.watches[issuer] = w; w.Domain != "" {
		f.domains[w.Domain] = append(f.domains[w.Domain], issuer)
	}
}

// change is one transaction while it is made. Nothing of it counts before it is on disk.
type change struct {
	f       *Feed
	now     time.Time
	lastID  uint64
	read    uint64
	save    bool // write it even if read is all that changed
	events  map[string][]numbered
	watches map[string]*watch
	forks   []string
	hook    *hook // to be saved; may be nil
	mails   []mail

	assessed uint64
	touched  map[[32]byte]bool // files whose conflicts may have changed
	values   []storedValue     // written in this order
}

// storedValue is a value that a change writes, or deletes if it is nil.
type storedValue struct{ bucket, key, value []byte }

func (c *change) set(bucket, key, value []byte) {
	c.values = append(c.values, storedValue{bucket, key, value})
}

func (v storedValue) write(tx kv.Tx) error {
	if v.value == nil {
		return tx.Bucket(v.bucket).Delete(v.key)
	}
	return tx.Bucket(v.bucket).Put(v.key, v.value)
}

// numbered is an event and its ID.
type numbered struct {
	id uint64
	client.FeedEvent
}

func (c *change) add(issuer, typ string, alert bool, data client.FeedData) client.FeedEvent {
	c.lastID = max(c.lastID+1, uint64(c.now.UnixMicro()))
	e := client.FeedEvent{ID: strconv.FormatUint(c.lastID, 10), Type: typ, Time: c.now, Alert: alert, Data: data}
	c.events[issuer] = append(c.events[issuer], numbered{c.lastID, e})
	return e
}

// change writes what fill makes, wakes the readers, and has the mails sent.
func (f *Feed) change(fill func(*change) error) error {
	f.writing.Lock()
	defer f.writing.Unlock()
	c := &change{
		f: f, now: f.o.Now().UTC().Truncate(time.Millisecond), lastID: f.lastID.Load(), read: f.read,
		events: map[string][]numbered{}, watches: map[string]*watch{},
		assessed: f.assessed, touched: map[[32]byte]bool{},
	}
	if err := fill(c); err != nil {
		return err
	}
	c.saveMails()
	if c.save || len(c.events)+len(c.watches)+len(c.forks)+len(c.values) > 0 {
		if err := f.db.Update(c.write); err != nil {
			return err
		}
	}
	f.showing.Lock()
	f.read, f.assessed = c.read, c.assessed
	f.lastID.Store(c.lastID)
	for issuer, w := range c.watches {
		if f.setWatch(issuer, w); w.Domain != "" && !w.Looked {
			notify(f.look)
		}
	}
	f.showing.Unlock()
	for _, origin := range c.forks {
		f.forks[origin] = true
	}
	for issuer, events := range c.events {
		if t, read := f.topics.Load(issuer); read {
			t.(*topic).publish(events)
		}
	}
	if len(c.mails) > 0 || !f.mailed {
		f.warn("the mails about alerts are held up", f.sendMails())
		f.mailed = true
	}
	return nil
}

func (c *change) write(tx kv.Tx) error {
	events, watches := tx.Bucket(eventsBucket), tx.Bucket(watchesBucket)
	kv.Ascending(events)
	for issuer, list := range c.events {
		for _, e := range list {
			if e.Type == client.FeedClaim { // read from the store each time, so that an erasure reaches them
				e.Data.Type, e.Data.Subject = "", ""
			}
			if err := putJSON(events, eventKey(issuer, e.id), &e.FeedEvent); err != nil {
				return err
			}
		}
	}
	for issuer, w := range c.watches {
		if err := putJSON(watches, []byte(issuer), w); err != nil {
			return err
		}
	}
	for _, origin := range c.forks {
		if err := tx.Bucket(forksBucket).Put([]byte(origin), nil); err != nil {
			return err
		}
	}
	if c.hook != nil {
		if err := c.hook.save(tx); err != nil {
			return err
		}
	}
	for _, v := range c.values {
		if err := v.write(tx); err != nil {
			return err
		}
	}
	if err := tx.Bucket(conflictsBucket).SetSequence(c.assessed); err != nil {
		return err
	}
	if err := events.SetSequence(c.lastID); err != nil {
		return err
	}
	return watches.SetSequence(c.read + 1)
}

// maxExpired bounds the events that one transaction deletes.
const maxExpired = 10_000

// expire deletes events that are older than Options.Keep, and reports whether there may be more.
func (f *Feed) expire() (more bool, err error) {
	if doubted := f.o.Clock != nil && f.o.Clock() != nil; doubted {
		return true, nil
	}
	oldest := uint64(max(0, f.o.Now().Add(-f.o.Keep).UnixMicro()))
	var keys [][]byte
	err = f.db.View(func(tx kv.Tx) error {
		c := tx.Bucket(eventsBucket).Cursor()
		for k, _ := c.First(); k != nil && len(keys) < maxExpired; {
			if idOf(k) < oldest {
				keys = append(keys, bytes.Clone(k))
				k, _ = c.Next()
			} else {
				k, _ = c.Seek(eventKey(string(k[:len(k)-8]), ^uint64(0))) // the next issuer
			}
		}
		return nil
	})
	if err != nil || len(keys) == 0 {
		return false, err
	}
	err = f.db.Update(func(tx kv.Tx) error {
		for _, k := range keys {
			if err := tx.Bucket(eventsBucket).Delete(k); err != nil {
				return err
			}
			if err := tx.Bucket(expiredBucket).Put(k[:len(k)-8], k[len(k)-8:]); err != nil {
				return err
			}
		}
		return nil
	})
	return err == nil && len(keys) == maxExpired, err
}
