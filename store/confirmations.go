package store

import (
	"bytes"
	"slices"
	"sort"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// Only the newest confirmation of a roster that counts is read. A node that stops confirming a key first
// logs an observation with its last sight, so the earlier confirmations add nothing.

const (
	// maxListings bounds the confirmations that are read for one observer and one domain. The latest
	// count, and an observer lists a key again once it is no longer among them.
	maxListings = 16
	// maxListingsPassed bounds the earlier ones that are skipped to reach those.
	maxListingsPassed = 4_096
	// maxOfRound bounds the listings that are skipped to reach the confirmation of the day before.
	maxOfRound = 512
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
	listed := s.heard(tx, observer, listings(tx.Bucket(logdb.DeclarationsBucket), observer, domain))
	for _, seq := range slices.Backward(listed[max(0, len(listed)-maxListings):]) {
		listing, err := s.confirmationAt(tx, observer, seq)
		if err != nil {
			return nil, err
		}
		if listing == nil || listing.Log.Domain != observer {
			continue
		}
		newest, err := s.newestOfRoster(tx, listing, seq)
		if err != nil {
			return nil, err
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

// newestOfRoster returns the newest confirmation that counts in the roster of a listing, or nil. listedAt is
// the listing's sequence.
func (s *Store) newestOfRoster(tx kv.Tx, listing *protocol.Confirmation, listedAt uint64) (*protocol.Confirmation, error) {
	observer, roster := listing.Log.Domain, rosterKey(listing)
	value := tx.Bucket(logdb.DeclarationsBucket).Get(roster)
	if len(value) != 16 {
		return nil, nil
	}
	if newest, err := s.confirmationAt(tx, observer, beUint64(value[8:])); newest != nil || err != nil {
		return newest, err
	}
	var later []uint64
	for seq := range withTerm(tx, DeclarationQuery{Kind: protocol.KindConfirmation, Term: observer}, listedAt) {
		if later = append(later, seq); len(later) == maxSkipped {
			break
		}
	}
	later = s.heard(tx, observer, later)
	for _, seq := range slices.Backward(later[max(0, len(later)-maxOfRound):]) {
		c, err := s.confirmationAt(tx, observer, seq)
		if err != nil || (c != nil && len(c.Seen) > 0 && bytes.Equal(rosterKey(c), roster)) {
			return c, err
		}
	}
	return nil, nil
}

// heard cuts off those of an observer's records, in the order of their arrival, that Options.Unheard leaves out.
func (s *Store) heard(tx kv.Tx, observer string, seqs []uint64) []uint64 {
	isUnheard := func(i int) bool {
		r, err := s.db.Records(tx).Record(seqs[i])
		return err == nil && s.unheard(observer, &r) // whoever reads the record gets the error
	}
	if len(seqs) == 0 || !isUnheard(len(seqs)-1) {
		return seqs
	}
	return seqs[:sort.Search(len(seqs), isUnheard)]
}

// listings returns the sequences of an observer's confirmations that list a domain's keys.
func listings(declarations kv.Bucket, observer, domain string) (seqs []uint64) {
	prefix := logdb.TermPrefix(protocol.KindConfirmation, protocol.SightingTerm(observer, domain))
	cursor := declarations.Cursor()
	k, _ := cursor.Seek(prefix)
	for ; len(seqs) < maxListingsPassed && len(k) == len(prefix)+8 && bytes.HasPrefix(k, prefix); k, _ = cursor.Next() {
		seqs = append(seqs, beUint64(k[len(prefix):]))
	}
	return seqs
}

// confirmationAt reads a confirmation. It returns nil for one that is erased, damaged or unheard.
func (s *Store) confirmationAt(tx kv.Tx, observer string, seq uint64) (*protocol.Confirmation, error) {
	r, err := s.db.Records(tx).Record(seq)
	if err != nil || r.Erased || r.Kind != protocol.KindConfirmation || s.unheard(observer, &r) {
		return nil, s.db.PassOver(err)
	}
	c, err := parseOnce(s.parsed, r.Raw, protocol.ParseConfirmation)
	if err != nil {
		return nil, s.db.PassOver(s.db.Corrupt(seq, err))
	}
	return c, nil
}
