package proof

import (
	"cmp"
	"slices"
	"time"

	"mirnode/assertions/proof/internal/evidence"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
)

// residence is what a home's verified logs have about one of an issuer's IDs.
type residence struct {
	id     string
	logs   []*evidence.Log
	record *protocol.Issuer // the latest; nil if the proof does not show it
	gaps   evidence.Gaps

	history        []evidence.Entry // of the issuer's records, whose bodies may be missing
	keyRevocations []*protocol.IssuerKeyRevocation
	arrival        *protocol.Move   // from the former ID; nil if there is none
	departures     []*protocol.Move // that this home has logged

	left *protocol.Move // with which the issuer arrived at its next ID; nil for the present one
	// released means that this home has logged that move too, under a head that it has signed itself.
	released bool
}

// readResidence reads what a home has logged about an ID.
func readResidence(store *evidence.Store, id, home string, left evidence.Departure) *residence {
	r := &residence{id: id, logs: store.Logs(home, left), left: left.Move}
	for _, log := range r.logs {
		r.gaps = append(r.gaps, log.Gaps...)
		for _, entry := range log.List(vindex.Issuer, id, &r.gaps) {
			r.read(entry)
		}
	}
	if len(r.history) > 0 {
		latest := r.history[len(r.history)-1]
		latest.Require("the latest record of "+id, &r.gaps)
		r.record = r.recordAt(latest)
	}
	if r.record == nil {
		r.gaps.Add(r.gap(), "The proof does not show the latest record of %s in its home's log.", id)
	}
	return r
}

func (r *residence) read(entry evidence.Entry) {
	switch entry.Kind {
	case protocol.KindIssuer:
		r.history = append(r.history, entry)
	case protocol.KindMove:
		switch move, valid := entry.Require("a move of "+r.id, &r.gaps).(*protocol.Move); {
		case !valid:
		case move.IssuerID == r.id:
			r.departures = append(r.departures, move)
		case r.arrival == nil:
			r.arrival = move
		case r.arrival.IssuerID != move.IssuerID:
			r.gaps.Add(r.gap(), "%s has moves from several issuers to %s.", entry.Log.Origin, r.id)
		}
	default:
		if r.covers(entry) {
			r.keyRevocations = append(r.keyRevocations, keyRevocationAt(entry, r.id, &r.gaps)...)
		}
	}
}

// keyRevocationAt returns an entry's revocation of a key, if it has one. Its signature is not yet verified.
func keyRevocationAt(entry evidence.Entry, id string, gaps *evidence.Gaps) []*protocol.IssuerKeyRevocation {
	if entry.Kind != protocol.KindIssuerKeyRevocation {
		return nil
	}
	if record, valid := entry.Require("a revocation of a key of "+id, gaps).(*protocol.IssuerKeyRevocation); valid {
		return []*protocol.IssuerKeyRevocation{record}
	}
	return nil
}

// recordAt returns the issuer's record at an entry of its history, or nil if the proof does not show it.
func (r *residence) recordAt(entry evidence.Entry) *protocol.Issuer {
	record, valid := entry.Record().(*protocol.Issuer)
	if !valid || record.ID != r.id || record.Home != entry.Log.Node {
		return nil
	}
	return record
}

// gap returns a gap that concerns the home's first log.
func (r *residence) gap() evidence.Gap { return evidence.Gap{Origin: r.logs[0].Origin} }

// covers reports whether the home logged an entry before the issuer left.
func (r *residence) covers(entry evidence.Entry) bool {
	return r.left == nil || r.left.Covers(entry.Log.Origin, entry.Index)
}

// hasReleased reports whether the home has logged a move away from it.
func (r *residence) hasReleased(move *protocol.Move) bool {
	return slices.ContainsFunc(r.departures, func(m *protocol.Move) bool { return m.RecordHash() == move.RecordHash() })
}

// loggedAt returns when the home logged a record, or the zero time if that is not proved.
func (r *residence) loggedAt(record protocol.Record) (at time.Time) {
	for _, log := range r.logs {
		at = earliest(at, log.TimeOf(record))
	}
	return at
}

// tenure is the domain that an issuer's records gave it at an entry.
type tenure struct {
	domain  string // "" if no record names one
	later   bool   // the issuer had none yet, and this is its first
	certain bool   // no missing record could change that
}

// tenureAt returns the last domain that the records named before a statement, or else the first one
// afterwards. If records are missing, a later one can only confirm the domain that the reader expects,
// by showing that it was verified before the statement.
func (r *residence) tenureAt(s *statement) tenure {
	own := slices.IndexFunc(r.logs, func(log *evidence.Log) bool { return log.Origin == s.at.Origin })
	earliestTime, _ := s.loggedBetween()
	expected := cmp.Or(s.asked, s.by.present().Domain)
	held := tenure{certain: true}
	for i, entry := range r.history {
		later := slices.Index(r.logs, entry.Log) > own || entry.Log.Origin == s.at.Origin && entry.Index > s.at.Index
		switch record := r.recordAt(entry); {
		case later && held.certain && held.domain != "":
			return held
		case record == nil:
			// A token is derived from the ID, so the record that creates the ID cannot have a domain.
			held.certain = i == 0
		case record.Domain == "":
		case !later, record.Domain == expected && !record.VerifiedAt.After(earliestTime):
			held = tenure{domain: record.Domain, certain: true}
		case held.domain == "":
			held.domain = record.Domain
			held.later = true
		}
	}
	return held
}
