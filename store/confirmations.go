package store

import (
	"bytes"
	"slices"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// Only the newest confirmation of a roster is ever read. A node that stops confirming a key first
// logs an observation with its last sight, so the earlier confirmations add nothing.

const (
	// maxListings bounds the confirmations that are read for one observer and one domain. The latest
	// count, and an observer lists a key again once it is no longer among them.
	maxListings = 16
	// maxListingsPassed bounds the earlier ones that are skipped to reach those.
	maxListingsPassed = 4_096
)

// rosterKey is the key in the bucket of declarations whose value has the time and the sequence of a
// roster's newest confirmation.
func rosterKey(c *protocol.Confirmation) []byte {
	return logdb.TermPrefix(protocol.KindConfirmation+" roster", c.Log.String()+" "+c.Roster.String())
}

// noteConfirmation remembers the confirmation that was just appended, if it is its roster's newest.
func (t *transaction) noteConfirmation(c *protocol.Confirmation, seq uint64) error {
	bucket, key := t.tx.Bucket(logdb.DeclarationsBucket), rosterKey(c)
	seenAt := dbfile.Number(uint64(c.SeenAt.UnixMilli()))
	if len(c.Seen) == 0 || bytes.Compare(bucket.Get(key), seenAt) > 0 {
		return nil
	}
	return bucket.Put(key, append(seenAt, dbfile.Number(seq)...))
}

// confirmed returns what an observer's confirmations say about one key of a domain, or about all
// with the fingerprint "", newest first.
func (s *Store) confirmed(tx kv.Tx, observer, domain, fingerprint string) ([]*protocol.Observation, error) {
	var found []*protocol.Observation
	bucket := tx.Bucket(logdb.DeclarationsBucket)
	for _, seq := range slices.Backward(listings(bucket, observer, domain)) {
		listing, err := s.confirmationAt(tx, seq)
		if err != nil {
			return nil, err
		}
		if listing == nil || listing.Log.Domain != observer {
			continue
		}
		var newest *protocol.Confirmation
		if value := bucket.Get(rosterKey(listing)); len(value) == 16 {
			if newest, err = s.confirmationAt(tx, beUint64(value[8:])); err != nil {
				return nil, err
			}
		}
		for i := range listing.Keys {
			if k := &listing.Keys[i]; k.Domain == domain && (fingerprint == "" || k.Key.Fingerprint == fingerprint) {
				found = append(found, listing.Observation(i, newest))
			}
		}
	}
	slices.SortStableFunc(found, func(a, b *protocol.Observation) int { return b.LastSeen.Compare(a.LastSeen) })
	return found, nil
}

// listings returns the sequences of an observer's latest confirmations that list a domain's keys.
func listings(declarations kv.Bucket, observer, domain string) (seqs []uint64) {
	prefix := logdb.TermPrefix(protocol.KindConfirmation, protocol.SightingTerm(observer, domain))
	cursor := declarations.Cursor()
	k, _ := cursor.Seek(prefix)
	for ; len(seqs) < maxListingsPassed && len(k) == len(prefix)+8 && bytes.HasPrefix(k, prefix); k, _ = cursor.Next() {
		seqs = append(seqs, beUint64(k[len(prefix):]))
	}
	return seqs[max(0, len(seqs)-maxListings):]
}

// confirmationAt reads a confirmation. It returns nil for one that is erased or damaged.
func (s *Store) confirmationAt(tx kv.Tx, seq uint64) (*protocol.Confirmation, error) {
	r, err := s.db.Records(tx).Record(seq)
	if err != nil || r.Erased || r.Kind != protocol.KindConfirmation {
		return nil, s.db.PassOver(err)
	}
	c, err := protocol.ParseConfirmation(r.Raw)
	if err != nil {
		return nil, s.db.PassOver(s.db.Corrupt(seq, err))
	}
	return c, nil
}
