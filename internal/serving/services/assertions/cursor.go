package assertions

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/protocol"
)

// place is what a cursor holds. Ranks can change between two pages, when an assertion is revoked
// or an issuer verifies a domain, so a count alone could skip something. A place therefore has a
// digest of what was shown. If the ranking no longer begins with those, the remaining pages go
// through everything in the order of arrival. That repeats some assertions, but it misses none, and
// no further change can disturb it.
type place struct {
	// shown is how many candidates of the ranking were shown, or 0 in the order of arrival.
	shown int
	// seq is the last sequence that the ranking includes, or the last one shown in the order of arrival.
	seq    uint64
	digest [4]byte
}

func (at place) encode() [16]byte {
	b := binary.BigEndian.AppendUint64(nil, at.seq)
	b = binary.BigEndian.AppendUint32(b, uint32(at.shown))
	return [16]byte(append(b, at.digest[:]...))
}

func decodePlace(b [16]byte) place {
	return place{seq: binary.BigEndian.Uint64(b[:]), shown: int(binary.BigEndian.Uint32(b[8:])), digest: [4]byte(b[12:])}
}

// digestOf identifies a set of candidates, whatever their order.
func digestOf(candidates []*candidate) [4]byte {
	var b []byte
	for _, seq := range slices.Sorted(slices.Values(sequencesOf(candidates))) {
		b = binary.BigEndian.AppendUint64(b, seq)
	}
	sum := sha256.Sum256(b)
	return [4]byte(sum[:])
}

// ranking is one page of a look-up with its filter and its cursor.
type ranking struct {
	*survey
	domain, party string    // of the filter; "" selects all
	query         string    // what its cursors are valid for
	from          *place    // nil for the first page
	claimant      string    // see search
	onlyFile      *[32]byte // likewise

	ofFile    map[[32]byte]map[string][]*candidate // see spokenFor
	withdrawn []*candidate                         // see noteWithdrawn
	// unchecked is set once selects has met an issuer that lists the filter's domain, if this node has
	// not been able to check that.
	unchecked bool
}

// newRanking checks the filter and the cursor of a look-up of a hash or a content code.
func (s *Service) newRanking(ctx context.Context, asked string, f client.Filter, cursor string) (*ranking, error) {
	r := &ranking{survey: s.newSurvey(), ofFile: map[[32]byte]map[string][]*candidate{}}
	if f.Domain != "" {
		_, err := protocol.ParseDomain(f.Domain)
		if malformed, ok := errors.AsType[*protocol.Error](err); ok {
			return nil, invalid(malformed.Hint, "domain is not a domain name")
		}
		r.domain = strings.ToLower(f.Domain)
	}
	if f.Issuer != "" {
		if !protocol.IsIssuerID(f.Issuer) {
			return nil, invalid("an issuer's ID is issuer_ and 32 hex digits", "issuer is not an issuer's ID")
		}
		issuer, err := r.issuer(ctx, f.Issuer)
		if err != nil {
			return nil, err
		}
		r.party = partyOf(issuer, f.Issuer)
	}
	r.query = asked + " " + r.domain + " " + f.Issuer
	if cursor != "" {
		opened, err := s.store.OpenCursor(cursor, r.query)
		if err != nil {
			return nil, invalid("send the cursor of the previous response, with the same hash or code and the same "+
				"filters, or leave it out to start again", "the cursor does not belong to this look-up")
		}
		r.from = new(decodePlace(opened))
	}
	return r, nil
}

// selects reports whether the filter selects a candidate. A damaged record of an unknown issuer may
// be one that the caller asks for.
func (r *ranking) selects(c *candidate) bool {
	if r.domain != "" && c.issuer != nil && c.issuer.Domain == "" && !c.domain.answersTo(r.domain) {
		listed := slices.Contains(lookalike.Meant(r.domain), c.issuer.Record.Domain)
		r.unchecked = r.unchecked || listed && c.issuer.Describe().DomainUnchecked
	}
	return c.Damaged && c.issuer == nil ||
		(r.domain == "" || c.domain.answersTo(r.domain)) && (r.party == "" || c.party == r.party)
}

// reaches is false for a candidate that arrived after the first page, and would disturb the ranking.
func (r *ranking) reaches(c *candidate) bool {
	return r.from == nil || r.from.shown == 0 || c.Seq <= r.from.seq
}

// selected removes the candidates that do not belong to the look-up.
func (r *ranking) selected(all []*candidate) []*candidate {
	return slices.DeleteFunc(all, func(c *candidate) bool { return !r.selects(c) || !r.reaches(c) })
}

// resume returns the end of the ranked candidates that is still to be shown. It may reorder them.
func (r *ranking) resume(ranked []*candidate) []*candidate {
	if r.from == nil {
		return ranked
	}
	if n := r.from.shown; n > 0 {
		if n <= len(ranked) && digestOf(ranked[:n]) == r.from.digest {
			return ranked[n:]
		}
		r.from = new(place)
	}
	slices.SortFunc(ranked, func(a, b *candidate) int { return cmp.Compare(a.Seq, b.Seq) })
	for len(ranked) > 0 && ranked[0].Seq <= r.from.seq {
		ranked = ranked[1:]
	}
	return ranked
}

// cursorAfter returns the cursor that follows the first n candidates, as resume has left them. n is
// at least 1.
func (r *ranking) cursorAfter(ranked []*candidate, n int) string {
	at := place{seq: ranked[n-1].Seq}
	if r.from == nil || r.from.shown > 0 {
		at = place{shown: n, seq: slices.Max(sequencesOf(ranked)), digest: digestOf(ranked[:n])}
	}
	return r.service.store.SealCursor(at.encode(), r.query)
}

// appendUnchecked appends the member "domainUnchecked" with a comma before it, if it is true.
func appendUnchecked(b []byte, unchecked bool) []byte {
	if !unchecked {
		return b
	}
	return append(b, `,"domainUnchecked":true`...)
}
