package archive

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/store/kv"
)

// entriesAtOnce bounds the entries that are collected for one transaction.
const entriesAtOnce = 5000

var cacheBucket = []byte("entries")

// cache remembers what earlier runs have read, by path or address. Its file is locked while it is open,
// so only one run at a time acts for an identity. It is safe for concurrent use.
type cache struct {
	db        kv.DB
	path      string
	downloads string // the folder for downloads, which no other run uses
}

// entry is what the cache has about a file, a page or a sitemap.
type entry struct {
	Stamp Stamp `json:"stamp,omitzero"` // of a local file
	// Version is the version that a sitemap or a feed gave for a page.
	Version string `json:"version,omitzero"`
	// ETag and LastModified are the site's validators, and Fetched is the date of the request in UTC.
	ETag         string `json:"etag,omitzero"`
	LastModified string `json:"lastModified,omitzero"`
	Fetched      string `json:"fetched,omitzero"`
	// Negotiated means that the site gave a modern format only because the request asked for one.
	Negotiated bool   `json:"negotiated,omitzero"`
	Served     string `json:"served,omitzero"` // the media type in the site's answer

	Facts   *Facts          `json:"facts,omitzero"`   // of a file
	Content json.RawMessage `json:"content,omitzero"` // what was found in a page or a sitemap
}

// format returns a picture's format, such as "webp".
func (e *entry) format() string {
	if e.Served == "" && e.Facts != nil { // an older version has written the entry
		return strings.TrimPrefix(e.Facts.Type, "image/")
	}
	return strings.TrimPrefix(e.Served, "image/")
}

func today() string { return time.Now().UTC().Format(time.DateOnly) }

// heldKey is the key of the entry which says that a run has reported a file as held back.
func heldKey(hash string) string { return "held " + hash }

func openCache(folder string) (*cache, error) {
	c := &cache{path: filepath.Join(folder, "imports.db"), downloads: filepath.Join(folder, "downloads")}
	if err := keyfile.MakeFolder(folder); err != nil {
		return nil, c.explain(err)
	}
	db, err := kv.OpenSmallBolt(c.path, time.Second)
	if _, damaged := errors.AsType[*kv.CorruptError](err); damaged && os.Remove(c.path) == nil {
		db, err = kv.OpenSmallBolt(c.path, time.Second) // this run reads all files again
	}
	if errors.Is(err, kv.ErrLocked) {
		return nil, cli.Unreachable(cli.WithHint("another run is using "+c.path, "Wait until it has ended."))
	}
	if err != nil {
		return nil, c.explain(err)
	}
	c.db = db
	if err := os.RemoveAll(c.downloads); err != nil { // those of a run that was killed
		return nil, cli.JoinCleanup(err, db.Close())
	}
	return c, nil
}

func (c *cache) close() error { return errors.Join(os.RemoveAll(c.downloads), c.db.Close()) }

func (c *cache) explain(err error) error {
	hint := "If it is damaged, delete it. The next run then reads all files again, and signs nothing twice."
	if errors.Is(err, os.ErrPermission) || errors.Is(err, syscall.EROFS) {
		hint = "A run keeps its list and its receipts in " + filepath.Dir(c.path) + ", so make that folder writable."
	}
	return cli.Misuse(cli.WithHint(fmt.Sprintf("the cache %s cannot be used: %v", c.path, err), hint))
}

// get returns the entry for a key. One that is missing or cannot be read is empty.
func (c *cache) get(key string) (found entry) {
	err := c.db.View(func(tx kv.Tx) error {
		if bucket := tx.Bucket(cacheBucket); bucket != nil {
			return json.Unmarshal(bucket.Get([]byte(key)), &found)
		}
		return nil
	})
	if err != nil {
		return entry{}
	}
	return found
}

// put writes entries in one transaction.
func (c *cache) put(entries map[string]entry) error {
	if len(entries) == 0 {
		return nil
	}
	err := c.db.Update(func(tx kv.Tx) error {
		bucket, err := tx.CreateBucket(cacheBucket)
		if err != nil {
			return err
		}
		for key, e := range entries {
			value, err := json.Marshal(e)
			if err != nil {
				return err
			}
			if err := bucket.Put([]byte(key), value); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return c.explain(err)
	}
	return nil
}

// save writes what has been learned about files.
func (c *cache) save(files []*file) error {
	changed := map[string]entry{}
	for _, f := range files {
		if f.dirty {
			changed[f.key] = f.cached
		}
	}
	return c.put(changed)
}
