package accounts

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"time"

	"mirnode/internal/serving/moderation/restore"
	"mirnode/store/kv"
)

// Every write to the accounts passes through journalledDB, which compares the access that the changed
// documents gave before and after, and records the difference. No operation has to remember to do that.

// The states of a linked subject in the journal.
const subjectShared, subjectSummary, subjectPrivate = "shared", "summary", "private"

func (s *Subject) journalState() string {
	switch {
	case !s.Shared:
		return subjectPrivate
	case s.Summary:
		return subjectSummary
	}
	return subjectShared
}

// accessReader returns the access that a sealed document gives.
type accessReader func(k *keys, key, sealed []byte, now time.Time) (restore.States, error)

// accessReaders has the tables whose documents give access.
var accessReaders = map[string]accessReader{
	string(accountsTable): byContent(accountsTable, accountAccess),
	string(reportsTable):  reportsAccess,
	string(passkeysTable): byExistence(restore.Passkey),
	string(sessionsTable): byContent(sessionsTable, func(key []byte, s *session, now time.Time) restore.States {
		if !now.Before(s.expires()) {
			return nil
		}
		return restore.States{restore.Session.Key(string(key)): restore.Active}
	}),
	string(subjectsTable): byContent(subjectsTable, func(key []byte, s *Subject, _ time.Time) restore.States {
		return restore.States{restore.Subject.Key(string(key)): s.journalState()}
	}),
	string(invitationsTable): byContent(invitationsTable, func(_ []byte, i *invitation, now time.Time) restore.States {
		if !i.Operator || !now.Before(i.Expires) {
			return nil
		}
		return restore.States{invitationKey(nil, i.Expires): restore.Active}
	}),
	string(organisationsTable): byContent(organisationsTable, organisationAccess),
	string(keyNotesTable):      byContent(keyNotesTable, keyNoteAccess),
}

func byExistence(kind restore.Kind) accessReader {
	return func(_ *keys, key, _ []byte, _ time.Time) (restore.States, error) {
		return restore.States{kind.Key(string(key)): restore.Active}, nil
	}
}

func byContent[T any](t table[T], access func(key []byte, value *T, now time.Time) restore.States) accessReader {
	return func(k *keys, key, sealed []byte, now time.Time) (restore.States, error) {
		value, err := t.open(k, key, sealed)
		if err != nil {
			return nil, err
		}
		return access(key, value, now), nil
	}
}

func accountAccess(id []byte, owner *account, _ time.Time) restore.States {
	access := restore.States{restore.Account.Key(string(id)): restore.Active}
	if owner.Changed != "" {
		access[restore.Address.Key(string(id))] = owner.Changed
	}
	return access
}

// reportsAccess uses the whole document as its state, which has only random IDs and times.
func reportsAccess(k *keys, account, sealed []byte, _ time.Time) (restore.States, error) {
	document, err := k.Open(sealed, reportsTable.bind(account))
	return restore.States{restore.PasskeyReports.Key(string(account)): string(document)}, err
}

func organisationAccess(id []byte, o *organisation, now time.Time) restore.States {
	access := restore.States{restore.Organisation.Key(string(id)): restore.Active}
	for _, m := range o.Members {
		access[memberKey(id, m.Account)] = string(m.Role)
	}
	for _, i := range o.Invited {
		if now.Before(i.Expires) {
			access[invitationKey(id, i.Expires)] = restore.Active
		}
	}
	return access
}

func memberKey(organisation, account []byte) restore.Key {
	return restore.Member.Key(string(organisation), string(account))
}

// invitationKey names an invitation to an organisation, or to the node for nil. It uses the exact
// time of expiry, because a hash of the address could be guessed.
func invitationKey(organisation []byte, expires time.Time) restore.Key {
	return restore.Invitation.Key(string(organisation), expires.UTC().Format(time.RFC3339Nano))
}

// journalledDB records what a transaction revokes just before the transaction is committed.
type journalledDB struct {
	kv.DB
	a *Accounts
}

// journalled returns the DB through which all writes must go once the master key is settled.
func (a *Accounts) journalled(db kv.DB) kv.DB {
	if a.o.Revocations == nil {
		return db
	}
	return journalledDB{db, a}
}

// Update implements kv.DB.
func (db journalledDB) Update(write func(kv.Tx) error) error {
	return db.DB.Update(func(tx kv.Tx) error {
		watched := watchedTx{tx, map[documentID][]byte{}}
		if err := write(watched); err != nil {
			return err
		}
		before, after, now := restore.States{}, restore.States{}, db.a.o.Now()
		for id, was := range watched.originals {
			is := tx.Bucket([]byte(id.table)).Get([]byte(id.key))
			if err := errors.Join(db.addAccess(before, id, was, now), db.addAccess(after, id, is, now)); err != nil {
				return err
			}
		}
		// The journal skips new things, but these two kinds take access away by appearing.
		for key := range after {
			if key.Kind == restore.PasskeyReports || key.Kind == restore.Address {
				before[key] = cmp.Or(before[key], restore.Ended)
			}
		}
		return db.a.o.Revocations.Change(context.Background(), before, after)
	})
}

func (db journalledDB) addAccess(to restore.States, id documentID, sealed []byte, now time.Time) error {
	if sealed == nil {
		return nil
	}
	access, err := accessReaders[id.table](db.a.keys, []byte(id.key), sealed, now)
	maps.Copy(to, access)
	return err
}

type documentID struct{ table, key string }

// watchedTx keeps the original of each document that gives access and is changed; nil for a new one.
type watchedTx struct {
	kv.Tx
	originals map[documentID][]byte
}

// Bucket implements kv.Tx.
func (tx watchedTx) Bucket(name []byte) kv.Bucket {
	b := tx.Tx.Bucket(name)
	if b == nil || accessReaders[string(name)] == nil {
		return b
	}
	return watchedBucket{b, string(name), tx.originals}
}

// bucket has another name than kv.Bucket's method Bucket, so that it can be embedded.
type bucket = kv.Bucket

type watchedBucket struct {
	bucket
	table     string
	originals map[documentID][]byte
}

func (b watchedBucket) keepOriginal(key []byte) {
	id := documentID{b.table, string(key)}
	if _, kept := b.originals[id]; !kept {
		b.originals[id] = bytes.Clone(b.Get(key))
	}
}

// Put implements kv.Bucket.
func (b watchedBucket) Put(key, value []byte) error {
	b.keepOriginal(key)
	return b.bucket.Put(key, value)
}

// Delete implements kv.Bucket.
func (b watchedBucket) Delete(key []byte) error {
	b.keepOriginal(key)
	return b.bucket.Delete(key)
}
