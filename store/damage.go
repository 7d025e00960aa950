package store

import (
	"context"
	"fmt"
	"slices"
	"time"

	"mirnode/internal/format/damage"
	"mirnode/protocol"
	"mirnode/store/internal/logdb"
)

// A damaged record is a missing record. Readers only note it and go on (logdb.File.PassOver), and this
// file decides what follows: answers say that they are incomplete, and a write that the record might
// have forbidden is refused. Both end when the record is mended, or when the operator accepts its loss.

// DamageMark returns what the store knows about its damage now. It is cheap enough for every answer.
func (s *Store) DamageMark() damage.Mark { return s.db.Damage.Mark() }

// The kinds of records that damage can hold up, by whose keys sign them.
var (
	signedByDomains = []protocol.Kind{protocol.KindClaim, protocol.KindErasureRequest, protocol.KindKeySuccession}
	signedByIssuers = []protocol.Kind{
		protocol.KindAssertion, protocol.KindMetadata, protocol.KindContentCode, protocol.KindFurtherCodes,
		protocol.KindDetailCode, protocol.KindEndorsement, protocol.KindPredecessor, protocol.KindDomainChange,
		protocol.KindAttachment,
	}
)

// dependsOn reports whether a damaged record might have forbidden a new record of a kind. own says
// that the damaged record may be in one of this node's logs. Revocations depend on nothing, because
// damage must never keep anybody from withdrawing a statement or a key.
func dependsOn(written, damaged protocol.Kind, own bool) bool {
	byDomain := slices.Contains(signedByDomains, written)
	byIssuer := slices.Contains(signedByIssuers, written)
	switch damaged {
	case protocol.KindKeyRevocation, protocol.KindKeyCompromise:
		return byDomain || byIssuer || written == protocol.KindKeyCompromise
	case protocol.KindErasureRequest:
		return written == protocol.KindClaim
	case protocol.KindDecision:
		return own && (byDomain || byIssuer)
	case protocol.KindIssuerKeyRevocation, protocol.KindMove:
		return byIssuer || written == protocol.KindMove
	case protocol.KindAssertion, protocol.KindRevocation, protocol.KindMetadata:
		return own && byIssuer
	case protocol.KindIssuer, "":
		return own && (byIssuer || written == protocol.KindIssuer)
	}
	return false
}

// damageRefuses returns a *StoppedError while the store refuses new records of a kind, because a
// damaged record might have forbidden them. Its other errors are those of reading.
func (s *Store) damageRefuses(ctx context.Context, kind protocol.Kind) error {
	classes, err := s.damagedClasses(ctx)
	if !s.stopsWrites(classes, kind) {
		return err
	}
	return &StoppedError{
		Why: fmt.Sprintf("a record on this node's disk is damaged, and a new %s may depend on it", kind),
		Do: "The node resumes when a peer has returned the record. If no peer has it, see " +
			"/manual/guides/repair-damaged-data",
		After: time.Minute, Kind: ErrNotConfirmed,
	}
}

func (s *Store) stopsWrites(damaged map[logdb.Class]uint64, written protocol.Kind) bool {
	local := s.logs.local.Load()
	for class := range damaged {
		own := local == nil || class.Home == "" || class.Home == local.origin.Domain
		if dependsOn(written, class.Kind, own) {
			return true
		}
	}
	return false
}

// damagedClasses returns the classes of the damaged records, each with the sequence of one of them.
func (s *Store) damagedClasses(ctx context.Context) (map[logdb.Class]uint64, error) {
	for {
		if classes, all := s.db.Damage.Classes(); all {
			return classes, nil
		}
		if _, err := s.identify(ctx); err != nil {
			return nil, err
		}
	}
}

// damageRefusesItems is damageRefuses for the items of a request. It lets an item pass that is itself
// one of the damaged records, because appending it mends that record.
func (s *Store) damageRefusesItems(ctx context.Context, items []item) error {
	for i := range items {
		r := &items[i].record
		if err := s.damageRefuses(ctx, r.Kind); err != nil && !s.db.Damage.Is(r.RecordHash) {
			return err
		}
	}
	return nil
}

// damagedIssuerRecord returns the error of a damaged issuer record of a home, or nil. The home "" stands
// for all homes, and for records of which nothing is known. The index may lack such a record, and nobody
// must conclude that the issuer does not exist, or judge later records by the one before it.
func (s *Store) damagedIssuerRecord(home string) error {
	classes, _ := s.db.Damage.Classes() // a record that the index lacks was classified when the index was built
	for class, seq := range classes {
		if (class.Kind == protocol.KindIssuer || class.Kind == "") && (home == "" || class.Home == home) {
			return s.db.Corrupt(seq, logdb.ErrLost)
		}
	}
	return nil
}

// lostAssertion returns the error of a damaged assertion whose ID may not be in the index, or nil.
func (s *Store) lostAssertion() error {
	classes, _ := s.db.Damage.Classes()
	for class, seq := range classes {
		if _, lost := s.db.Damage.Count(); lost > 0 && (class.Kind == protocol.KindAssertion || class.Kind == "") {
			return s.db.Corrupt(seq, logdb.ErrLost)
		}
	}
	return nil
}
