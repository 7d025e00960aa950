package accounts

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/internal/base/masterkey"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/format/damage"
	"mirnode/store/kv"
)

const (
	lockTimeout = 5 * time.Second
	// format is the version of accounts.db. Each version only adds buckets and members.
	format = "5"
)

var readableFormats = []string{"1", "2", "3", "4", format}

// table is a bucket of sealed JSON documents.
type table[T any] string

// The tables. Keys are random, but for addresses, which are keyed hashes. What belongs to an account
// has its ID as the first part of the key.
const (
	accountsTable      table[account]      = "accounts"      // account ID
	addressesTable     table[[]byte]       = "addresses"     // keyed hash of the address → account ID
	invitationsTable   table[invitation]   = "invitations"   // keyed hash of the address
	linksTable         table[link]         = "links"         // SHA-256 of the token
	codesTable         table[mailedCodes]  = "codes"         // keyed hash of the address
	sessionsTable      table[session]      = "sessions"      // account ID, session ID
	organisationsTable table[organisation] = "organisations" // organisation ID
	passkeysTable      table[passkey]      = "passkeys"      // account ID, passkey ID
	reportsTable       table[reports]      = "reports"       // account ID
	eventsTable        table[Event]        = "events"        // account ID, time
	subjectsTable      table[Subject]      = "subjects"      // account ID, 8 random bytes
	linkedTable        table[[]byte]       = "linked"        // keyed hash of issuer and subject or ID → key in subjects
	offersTable        table[Subject]      = "offers"        // keyed hash of the code
	offeredTable       table[[]byte]       = "offered"       // keyed hash of issuer and subject → key in offers
	outboxTable        table[storedAlert]  = "outbox"        // account ID, number
	keyNotesTable      table[KeyNote]      = "key notes"     // organisation ID, 8 random bytes
	ownedKeysTable     table[struct{}]     = "owned keys"    // account ID, key in key notes
	endedTable         table[Subject]      = "ended"         // account ID, number
	noticesTable       table[LinkNotice]   = "notices"       // number
	carriedTable       table[struct{}]     = "carried"       // SHA-256 of the issuer and the link's ID
	movesTable         table[begunMove]    = "moves"         // organisation ID, issuer ID
)

// ofAccounts are the tables with what belongs to an account.
var ofAccounts = []string{
	string(accountsTable), string(sessionsTable), string(passkeysTable), string(eventsTable), string(subjectsTable),
	string(outboxTable), string(ownedKeysTable), string(endedTable), string(reportsTable),
}

// ofOrganisations are the tables with what belongs to an organisation.
var ofOrganisations = []string{string(organisationsTable), string(keyNotesTable), string(movesTable)}

// resealed are the tables whose documents keep their keys under a new master key.
var resealed = slices.Concat(ofOrganisations, ofAccounts, []string{string(noticesTable), string(carriedTable)})

// byHash are the tables that do not outlast their master key as they are.
var byHash = []string{
	string(addressesTable), string(invitationsTable), string(linksTable), string(linkedTable), string(offersTable),
	string(offeredTable), string(codesTable),
}

var metaBucket = []byte("meta")

// openFile is [kv.OpenBolt], and adds advice if the file is damaged.
func openFile(path string, lockTimeout time.Duration) (kv.DB, error) {
	db, err := kv.OpenBolt(path, lockTimeout)
	if _, damaged := errors.AsType[*kv.CorruptError](err); damaged {
		return nil, fmt.Errorf("%w; %s", err, damage.RestoreAccounts)
	}
	if err != nil {
		return nil, err
	}
	return db, nil
}

// CheckKey returns a *KeyError unless a master key opens the accounts in a file. It changes nothing. It
// returns nil for a file that a running node has locked.
func CheckKey(path, keyFile string) error {
	db, err := openFile(path, time.Millisecond)
	if errors.Is(err, kv.ErrLocked) {
		return nil
	}
	if err != nil {
		return err
	}
	_, err = (&Accounts{o: Options{Path: path, KeyFile: keyFile}, db: db}).readKey()
	return errors.Join(err, db.Close())
}

// readKey reads or makes the master key, and returns the keys under which all is sealed; nil for a new
// file. The first value ever sealed tells whether a key is the right one.
func (a *Accounts) readKey() (sealedUnder *keys, _ error) {
	var known []byte
	err := a.db.View(func(tx kv.Tx) error {
		if meta := tx.Bucket(metaBucket); meta != nil {
			known = bytes.Clone(meta.Get([]byte("check")))
			if version := string(meta.Get([]byte("format"))); !slices.Contains(readableFormats, version) {
				return fmt.Errorf("%s has format %q, and this version reads %q: use a newer version of mir", a.o.Path,
					version, format)
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	master, err := masterkey.Read(a.o.KeyFile, known == nil)
	if err != nil && known == nil {
		return nil, fmt.Errorf("the master key of the accounts cannot be made: create its folder, which the node can write: %w", err)
	}
	if err != nil {
		return nil, &KeyError{File: a.o.KeyFile, Err: err}
	}
	a.keys = deriveKeys(master)
	for former := a.keys; known != nil; former = deriveKeys(master) {
		if _, err := former.Open(known, metaBucket); err == nil {
			return former, nil
		}
		if master = master.Former(); master == nil {
			return nil, &KeyError{File: a.o.KeyFile, Err: fmt.Errorf("the file holds a different key")}
		}
	}
	return nil, nil
}

// prepare reads the master key, and makes the buckets.
func (a *Accounts) prepare() error {
	former, err := a.readKey()
	if err != nil {
		return err
	}
	return a.db.Update(func(tx kv.Tx) error {
		for _, name := range slices.Concat(byHash, resealed) {
			if _, err := tx.CreateBucket([]byte(name)); err != nil {
				return err
			}
		}
		meta, err := tx.CreateBucket(metaBucket)
		if err != nil {
			return err
		}
		if err := meta.Put([]byte("format"), []byte(format)); err != nil {
			return err
		}
		if former != nil {
			if former == a.keys {
				return a.migrateAddresses(tx)
			}
			return a.reseal(tx, former)
		}
		return meta.Put([]byte("check"), a.keys.Seal(nil, metaBucket))
	})
}

// bind returns what a value is sealed to: it opens nowhere else.
func (t table[T]) bind(key []byte) []byte { return boundTo(string(t), key) }

func boundTo(table string, key []byte) []byte { return append(append([]byte(table), 0), key...) }

// get returns a document, nil if there is none.
func (t table[T]) get(k *keys, tx kv.Tx, key []byte) (*T, error) {
	sealed := tx.Bucket([]byte(t)).Get(key)
	if sealed == nil {
		return nil, nil //nolint:nilnil // nothing is there, which is no error
	}
	return t.open(k, key, sealed)
}

func (t table[T]) open(k *keys, key, sealed []byte) (*T, error) {
	document, err := k.Open(sealed, t.bind(key))
	if err != nil {
		return nil, fmt.Errorf("a document of %s cannot be opened: %w", string(t), err)
	}
	value := new(T)
	return value, strictjson.Unmarshal(document, value)
}

func (t table[T]) put(k *keys, tx kv.Tx, key []byte, value *T) error {
	document, err := strictjson.Marshal(value)
	if err != nil {
		return err
	}
	return tx.Bucket([]byte(t)).Put(key, k.Seal(document, t.bind(key)))
}

func (t table[T]) remove(tx kv.Tx, key []byte) error { return tx.Bucket([]byte(t)).Delete(key) }

// each passes the documents whose keys begin with a prefix to visit, in the order of the keys.
func (t table[T]) each(k *keys, tx kv.Tx, prefix []byte, visit func(key []byte, value *T) error) error {
	c := tx.Bucket([]byte(t)).Cursor()
	for key, sealed := c.Seek(prefix); key != nil && bytes.HasPrefix(key, prefix); key, sealed = c.Next() {
		value, err := t.open(k, key, sealed)
		if err != nil {
			return err
		}
		if err := visit(key, value); err != nil {
			return err
		}
	}
	return nil
}

// keysOf returns the keys that begin with a prefix.
func keysOf(b kv.Bucket, prefix []byte) (keys [][]byte) {
	c := b.Cursor()
	for key, _ := c.Seek(prefix); key != nil && bytes.HasPrefix(key, prefix); key, _ = c.Next() {
		keys = append(keys, bytes.Clone(key))
	}
	return keys
}

// removeAll removes the documents of a table whose keys begin with a prefix.
func removeAll(tx kv.Tx, table string, prefix []byte) error {
	b := tx.Bucket([]byte(table))
	for _, key := range keysOf(b, prefix) {
		if err := b.Delete(key); err != nil {
			return err
		}
	}
	return nil
}
