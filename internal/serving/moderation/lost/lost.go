// Package lost finds the revocations and denials that a restore has lost.
//
// A home cannot log such a record again, because other nodes accept an issuer's signature only within
// minutes of its timestamp. So the journal keeps just enough to notice the loss. The node then withholds
// each assertion whose revocation is lost, and tells the operator what the issuers have to sign again.
// Both end by themselves when a peer returns the record, or the issuer signs a new one.
//
// A state in the journal has four words: the hash of the record, the ID of the assertion, the ID of its
// issuer, and the hash of the file.
package lost

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"mirnode/client"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/protocol"
	"mirnode/store"
)

// Note records in the journal that an assertion is revoked, or that it is an active denial. It does
// nothing for any other assertion, or with a nil journal. The errors are those of the journal.
func Note(ctx context.Context, journal *restore.Journal, a *store.AssertionState) error {
	id := protocol.AssertionID(a.IDHash)
	facts := fmt.Sprintf("%s %s %x", id, a.Issuer, a.Artifact)
	switch {
	case a.Revocation != nil:
		state := fmt.Sprintf("%x %s", a.Revocation.RecordHash, facts)
		return journal.Record(ctx, restore.States{restore.AssertionEnd.Key(id): state})
	case protocol.AssertionType(a.Type) == protocol.NotIssuedBy:
		key := restore.Denial.Key(string(a.Issuer), string(a.Artifact[:]))
		return journal.Record(ctx, restore.States{key: fmt.Sprintf("%x %s", a.RecordHash, facts)})
	}
	return nil
}

// Finder compares the journal with the store. It is safe for concurrent use.
type Finder struct {
	Journal *restore.Journal
	Store   *store.Store
	// Changed is called by Check whenever the result of Records has changed.
	Changed func([]client.LostRecord)

	checking sync.Mutex    // held by Check, which owns the next five fields
	restore  string        // the restore that lacking belongs to
	lacking  []restore.Key // the entries whose records the store lacked at the last check
	sequence uint64        // of the store at that check
	damaged  int           // records of the store at that check, because a repair adds no sequence
	version  uint64        // of the journal at that check
	found    atomic.Pointer[[]client.LostRecord]
}

// Records returns what was lost at the last Check, sorted by issuer. It is nil for a nil Finder. The
// caller must not change it.
func (f *Finder) Records() []client.LostRecord {
	if f == nil || f.found.Load() == nil {
		return nil
	}
	return *f.found.Load()
}

// Current is like Records, but first checks whether those records have arrived since the last Check.
func (f *Finder) Current(ctx context.Context) []client.LostRecord {
	if len(f.Records()) > 0 {
		_ = f.Check(ctx) // the last result stands, and the node's regular check reports the error
	}
	return f.Records()
}

// Check brings Records up to date. It reads the store only after a restore, and from then on only
// while records are lacking. The errors are those of the store.
func (f *Finder) Check(ctx context.Context) error {
	f.checking.Lock()
	defer f.checking.Unlock()
	last, stats, version := f.Journal.LastRestore(), f.Store.Stats(), f.Journal.Version()
	suspects := f.lacking
	switch {
	case last != f.restore:
		suspects = nil
		for _, kind := range []restore.Kind{restore.AssertionEnd, restore.Denial} {
			for key := range f.Journal.All(kind) {
				suspects = append(suspects, key)
			}
		}
	case len(suspects) == 0, stats.LastSeq == f.sequence && stats.Damaged == f.damaged && version == f.version:
		return nil
	}
	var lacking []restore.Key
	var found []client.LostRecord
	for keys := range slices.Chunk(suspects, store.MaxEntries) {
		hashes, records := make([][32]byte, len(keys)), make([]client.LostRecord, len(keys))
		for i, key := range keys {
			hashes[i], records[i] = parse(key.Kind, f.Journal.State(key))
		}
		have, err := f.Store.Have(ctx, hashes)
		if err != nil {
			return err
		}
		for i, record := range records {
			if have[i] == store.Held || have[i] == store.Erased || record.AssertionID == "" {
				continue
			}
			lacking = append(lacking, keys[i])
			matters, err := f.matters(ctx, record)
			if err != nil {
				return err
			}
			if matters {
				found = append(found, record)
			}
		}
	}
	f.restore, f.lacking, f.version = last, lacking, version
	f.sequence, f.damaged = stats.LastSeq, stats.Damaged
	f.publish(found)
	return nil
}

// parse reads a state. The record is empty if the journal has forgotten the entry.
func parse(kind restore.Kind, state string) (hash [32]byte, _ client.LostRecord) {
	words := strings.Fields(state)
	if len(words) < 4 {
		return hash, client.LostRecord{}
	}
	decoded, _ := hex.DecodeString(words[0]) // Note wrote it
	copy(hash[:], decoded)
	return hash, client.LostRecord{
		Revocation: kind == restore.AssertionEnd, AssertionID: words[1], IssuerID: words[2], ArtifactHash: words[3],
	}
}

// matters reports whether the lack of a record changes an answer. A revocation matters while its
// assertion is held and active, and a denial unless its issuer had revoked it.
func (f *Finder) matters(ctx context.Context, r client.LostRecord) (bool, error) {
	if !r.Revocation {
		return f.Journal.State(restore.AssertionEnd.Key(r.AssertionID)) == "", nil
	}
	id, err := protocol.ParseAssertionID(r.AssertionID)
	if err != nil {
		return false, err
	}
	assertion, err := f.Store.Assertion(ctx, id)
	if errors.Is(err, store.ErrNotFound) || store.RecordDamaged(err) {
		return false, nil
	}
	return assertion.Revocation == nil, err
}

func (f *Finder) publish(found []client.LostRecord) {
	slices.SortFunc(found, func(a, b client.LostRecord) int {
		return strings.Compare(a.IssuerID+a.AssertionID, b.IssuerID+b.AssertionID)
	})
	if !slices.Equal(found, f.Records()) {
		f.found.Store(&found)
		f.Changed(found)
	}
}
