package position

import (
	"slices"

	"mirnode/protocol"
)

// This file defines how statements bear on each other, for answers, for the API and for the feed.

// Opposite reports whether one of two types claims a file and the other denies it. From one speaker,
// that is a correction. From two, both can be true, since each speaks only for itself.
func Opposite(a, b protocol.AssertionType) bool {
	return a == protocol.IssuedBy && b == protocol.NotIssuedBy || a == protocol.NotIssuedBy && b == protocol.IssuedBy
}

// Contests reports whether f gives the issuer of another statement about the same file a reason to
// look: it disputes that statement, says the opposite, or claims the file too. A domain that speaks
// through two issuers is not excluded here, because the second one may be an intruder.
func (f *Finding) Contests(other *Finding) bool {
	return f.disputes(other) || f.opposes(other) || f.claims() && other.claims()
}

func (f *Finding) opposes(other *Finding) bool {
	return !f.Withdrawn && !other.Withdrawn && Opposite(f.Type, other.Type)
}

// disputes reports whether f is a dispute of the other statement. A dispute that names no statement is
// aimed at everything about its file, except other disputes.
func (f *Finding) disputes(other *Finding) bool {
	switch {
	case f.Type != protocol.Dispute || f.Similar != other.Similar:
		return false
	case f.Disputes == "":
		return other.Type != protocol.Dispute
	}
	return f.Disputes == other.ID
}

// disputeOf returns the speaker's dispute of something that another says, or nil. Two speakers that deny
// the same file agree, so a dispute between them has to name its target.
func (s speaker) disputeOf(other speaker) *Finding {
	agree := s[0].denies() && other[0].denies() && s[0].Similar == other[0].Similar
	for _, own := range s.standing() {
		aimed := own.Type == protocol.Dispute && (own.Disputes != "" || !agree)
		if aimed && slices.ContainsFunc(other.standing(), own.disputes) {
			return own
		}
	}
	return nil
}

// contradicts is the member of that name in a position: the speaker says the opposite of the lead or
// disputes it, or the lead disputes one of the speaker's statements by its ID.
func (s speaker) contradicts(lead speaker) bool {
	names := func(f *Finding) bool { return f.Disputes != "" && slices.ContainsFunc(s.standing(), f.disputes) }
	return s[0].opposes(lead[0]) || s.disputeOf(lead) != nil || slices.ContainsFunc(lead.standing(), names)
}

// Tally works out the member "conflicts" of a look-up, which the protocol defines by issuers and not by
// domains. It does not allocate, since every look-up needs it. The zero value is empty.
type Tally struct {
	disputed        bool
	claimed, denied issuerSet
}

// Add counts an active assertion of a type.
func (t *Tally) Add(issuer, typ []byte) {
	switch string(typ) {
	case string(protocol.IssuedBy):
		t.claimed.add(issuer)
	case string(protocol.NotIssuedBy):
		t.denied.add(issuer)
	case string(protocol.Dispute):
		t.disputed = true
	}
}

// Opposed reports whether one issuer claims the file and another denies it.
func (t *Tally) Opposed() bool {
	if t.claimed.bytes == 0 || t.denied.bytes == 0 {
		return false
	}
	return t.claimed.more || t.denied.more || t.claimed.first != t.denied.first
}

// Conflicts reports whether issuers are opposed, or there is any dispute.
func (t *Tally) Conflicts() bool { return t.disputed || t.Opposed() }

// maxIssuerID is the length of an issuer's ID: "issuer_" and 32 hex digits.
const maxIssuerID = 39

// issuerSet is a set of issuers, reduced to one of them and whether there are others.
type issuerSet struct {
	first [maxIssuerID]byte
	bytes int // of first; 0 if the set is empty
	more  bool
}

func (s *issuerSet) add(issuer []byte) {
	if s.bytes == 0 {
		s.bytes = copy(s.first[:], issuer)
		return
	}
	s.more = s.more || string(s.first[:s.bytes]) != string(issuer)
}
