package store

import (
	"context"
	"crypto/sha256"
	"slices"
	"strings"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/backlog"
	"mirnode/store/kv"
)

// This file has the claims that cannot be verified. A closed domain may leave millions, so those without
// room in quarantine are shelved: the store drops their bodies, and keeps their log positions by key.
//
// Erasure requests are shelved too, all under one key. A node that joins late never gets the claims that they have
// erased, so it has room for only a few of them. A request that waits for that room wants the name of its own kind.

// Claims may fill only so many percent of the quarantine, which leaves room for the records of issuers. The
// first claim under a key has more room, because its retries find out quickly when the key is back.
const claimsPercent, firstClaimsPercent = 80, 90

// Requests that wait for room get a small part of the quarantine, and only for a day. That serves a new request
// whose claim is still on its way in another log.
const idleRequestsPercent, idleRequestsStay = 10, 24 * time.Hour

// requestsPercent is for the other requests. It exceeds the claims' share, because one that only waits for an answer
// from its domain has to be tried again soon.
const requestsPercent = 95

// ShelfPlace is a place among the shelved claims, which are ordered by its fields. The zero value is the first.
type ShelfPlace struct {
	Key   int64  // see [ShelfKey]
	Log   uint32 // the store's own number for a log
	Index uint64 // in that log
}

// ShelfKey returns the number under which claims are shelved that name a key of a domain (in lower case).
// Both are "" for the records whose bodies no peer has supplied. For erasure requests, the domain is "" and
// the fingerprint is their kind.
func ShelfKey(domain, fingerprint string) int64 { return backlog.KeyTag(domain, fingerprint) }

// Shelved returns up to limit claims or erasure requests that have to wait and had no room in quarantine, and the
// place of the first one, which is at or after from. They share one key and one log. A sample is spread over all
// such records. Pass their outcomes to [Store.ResolveAll]. The errors are those of reading.
func (s *Store) Shelved(
	ctx context.Context, from ShelfPlace, limit int, sample bool,
) (list []MissingRecord, first ShelfPlace, err error) {
	if !s.hasShelved() {
		return nil, first, nil
	}
	err = s.view(ctx, func(tx kv.Tx) error {
		start := backlog.Miss{Queue: backlog.Unverified, Next: from.Key, Log: from.Log, Index: from.Index}
		misses := s.db.Backlog(tx).Group(start, limit, sample)
		if len(misses) > 0 {
			first = ShelfPlace{Key: misses[0].Next, Log: misses[0].Log, Index: misses[0].Index}
		}
		list, err = s.exportMissing(tx, misses)
		return err
	})
	return list, first, err
}

func (s *Store) hasShelved() bool {
	s.logs.RLock()
	defer s.logs.RUnlock()
	return slices.ContainsFunc(s.logs.all, func(log *originLog) bool { return log.state.Unverified > 0 })
}

// MayLackClaims reports whether the logs may have claims of a domain about a subject that are not served,
// because they cannot be verified. One of the two may be "" for any. It is true if the store cannot be read.
func (s *Store) MayLackClaims(ctx context.Context, domain, subject string) bool {
	if s.logs.quarantined.Load() == 0 && !s.hasShelved() {
		return false
	}
	lacks := true
	err := s.view(ctx, func(tx kv.Tx) error {
		for _, mark := range s.claimMarks(domain, subject) {
			lacks = lacks && s.db.Backlog(tx).MayLack(mark)
		}
		return nil
	})
	return lacks || err != nil
}

// LacksBodies reports whether no peer has supplied some record of a log that counts. Peers do not pass on the
// claims that they cannot verify, so such a record may be a claim of any domain. counts must not call the store.
func (s *Store) LacksBodies(counts func(origin string) bool) bool {
	s.logs.RLock()
	defer s.logs.RUnlock()
	return slices.ContainsFunc(s.logs.all, func(log *originLog) bool {
		return (log.state.Missing > log.state.Postponed || log.state.GivenUp > 0) && counts(log.name)
	})
}

func (s *Store) claimMarks(domain, subject string) (marks [][]byte) {
	if domain != "" {
		marks = append(marks, s.omissionMark(sha256.Sum256([]byte(strings.ToLower(domain)))))
	}
	if subject != "" {
		marks = append(marks, s.omissionMark(subjectHash([]byte(subject))))
	}
	return marks
}

// noteUnverified lets MayLackClaims find a claim.
func (t *transaction) noteUnverified(claim *protocol.Claim) error {
	t.changed = true
	for _, mark := range t.store.claimMarks(claim.Host(), claim.Subject) {
		if err := t.backlog().NoteUnverified(mark, claim.Host(), claim.KeyFingerprint); err != nil {
			return err
		}
	}
	return nil
}

// hasRoomFor reports whether the quarantine takes another claim from a log.
func (t *transaction) hasRoomFor(log *originLog, claim *protocol.Claim) bool {
	filled := t.quarantinePercent(log)
	if filled < claimsPercent {
		return true
	}
	return filled < firstClaimsPercent && len(t.backlog().Wanting(claim.Host(), claim.KeyFingerprint, [32]byte{}, 1)) == 0
}

// shelve keeps only the log position of a claim.
func (t *transaction) shelve(c *logChange, index uint64, claim *protocol.Claim) error {
	return t.shelveUnder(c, index, ShelfKey(claim.Host(), claim.KeyFingerprint))
}

// hasRoomForRequest reports whether the quarantine takes another erasure request from a log.
func (t *transaction) hasRoomForRequest(log *originLog, wants string) bool {
	if wants == string(protocol.KindErasureRequest) {
		return t.quarantinePercent(log) < idleRequestsPercent
	}
	return t.quarantinePercent(log) < requestsPercent
}

func requestsKey() int64 { return ShelfKey("", string(protocol.KindErasureRequest)) }

// mayBeShelved reports whether records of a kind are shelved instead of holding up their log.
func mayBeShelved(kind protocol.Kind) bool {
	return kind == protocol.KindClaim || kind == protocol.KindErasureRequest
}

// crowdsOut reports whether one more missing body would take the room that is kept for records which are never shelved.
func crowdsOut(kind protocol.Kind, missing uint64) bool {
	return mayBeShelved(kind) && missing >= MaxMissing*claimsPercent/100
}

func (t *transaction) shelveUnder(c *logChange, index uint64, key int64) error {
	c.state.Unverified++
	t.changed = true
	return t.backlog().AddMissing(backlog.Miss{
		Log: c.log.number, Index: index, Attempts: backlog.Postponed, Queue: backlog.Unverified, Next: key,
	})
}

// reviewWaiting applies the rules of this file to a body that stays in quarantine. A stored quarantine
// may have claims that were never noted, and that take more than their share of the room.
func (t *transaction) reviewWaiting(hash [32]byte) error {
	q, err := t.backlog().Get(hash)
	if err != nil {
		return err
	}
	isIdleRequest := q.Kind == protocol.KindErasureRequest && q.Wants == string(q.Kind)
	if isIdleRequest && t.store.options.Now().Sub(time.UnixMilli(q.Since)) > idleRequestsStay {
		return t.moveToShelf(hash, requestsKey())
	}
	if q.Kind != protocol.KindClaim {
		return nil
	}
	claim, invalid := protocol.ParseClaim(slices.Clone(q.Raw))
	first := t.store.logs.numbered(q.Log)
	if invalid != nil || first == nil {
		return &CorruptError{File: t.store.db.Path, Reason: "a record in quarantine is invalid"}
	}
	if err := t.noteUnverified(claim); err != nil || t.quarantinePercent(first) <= firstClaimsPercent {
		return err
	}
	return t.moveToShelf(hash, ShelfKey(claim.Host(), claim.KeyFingerprint))
}

// moveToShelf drops a body from quarantine, and shelves its log positions.
func (t *transaction) moveToShelf(hash [32]byte, key int64) error {
	_, positions, err := t.dismiss(hash)
	for _, p := range positions {
		log := t.store.logs.numbered(p.Log)
		if err == nil && log != nil && !t.backlog().Misses(p.Log, p.Index) {
			err = t.shelveUnder(t.change(log), p.Index, key)
		}
	}
	return err
}
