// Package imports tells an issuer what stands between it and a new assertion about a file, so that a
// program can sign a whole archive without signing anything twice, contradicting the issuer, or
// claiming another publisher's work. It states the facts, and the program decides.
package imports

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/media/attachment"
	"mirnode/internal/media/keypoint"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/iscc"
	"mirnode/protocol"
)

// Lookups appends the answer about a file, as package assertions does.
type Lookups interface {
	AppendLookup(ctx context.Context, dst []byte, artifact [32]byte, f client.Filter,
		cursor string) ([]byte, error)
	AppendAlikeForClaim(ctx context.Context, dst []byte, q *iscc.Query, claimant string, f client.Filter,
		cursor string) ([]byte, error)
	AttachedNames(ctx context.Context, id [32]byte) ([]string, error)
}

// Codes finds the codes that an issuer has published, as package store does.
type Codes interface {
	LatestCodes(ctx context.Context, like *protocol.ContentCodePayload) (*protocol.ContentCode, error)
}

// Issuers finds what the node knows about an issuer, as package issuers does.
type Issuers interface {
	Issuer(ctx context.Context, id string) (*issuers.State, error)
}

// Names finds an issuer's private name for a file, and its choice of no codes, as package store does.
type Names interface {
	FileName(ctx context.Context, issuer string, artifact [32]byte) (string, error)
	NoContentCode(ctx context.Context, issuer string, artifact [32]byte) (bool, error)
}

// Checker answers POST /assertions/check. It is safe for concurrent use.
type Checker struct {
	Lookups Lookups
	Codes   Codes
	Names   Names
	Issuers Issuers // if it is nil, no domain is called a newcomer
}

// File is a file that an issuer is about to sign.
type File struct {
	Hash  [32]byte
	Codes *iscc.Query // nil: similar files are not considered
}

// Check returns the status of a file for an assertion of this type. Errors are those of a look-up.
func (c *Checker) Check(
	ctx context.Context, caller *hosted.Caller, kind protocol.AssertionType, file File,
) (client.FileStatus, error) {
	s := survey{caller: caller, kind: kind}
	if c.Issuers != nil {
		state, err := c.Issuers.Issuer(ctx, caller.Issuer)
		if err != nil {
			return client.FileStatus{}, err
		}
		s.issuer = state.Describe()
	}
	s.Hash = hex.EncodeToString(file.Hash[:])
	err := s.readPages(func(f client.Filter, cursor string) ([]byte, error) {
		return c.Lookups.AppendLookup(ctx, nil, file.Hash, f, cursor)
	})
	switch {
	case err != nil:
	case s.Assertion != "":
		s.FileStatus = client.FileStatus{Hash: s.Hash, Assertion: s.Assertion, Context: s.Context}
		if !s.signedElsewhere {
			s.Published, err = c.published(ctx, caller.Issuer, s.Assertion, file.Hash)
			s.Lacks = lackingKinds(s.Published)
		}
	case kind == protocol.IssuedBy && file.Codes != nil:
		err = s.readPages(func(f client.Filter, cursor string) ([]byte, error) {
			return c.Lookups.AppendAlikeForClaim(ctx, nil, file.Codes, caller.Issuer, f, cursor)
		})
	}
	if err == nil && file.Codes != nil && (kind == protocol.NotIssuedBy || len(s.Denied) > 0) {
		own := client.Filter{Domain: caller.Domain}
		if caller.Domain == "" {
			own.Issuer = caller.Issuer
		}
		s.wantsClaimed = true
		_, err = s.readPage(c.Lookups.AppendAlikeForClaim(ctx, nil, file.Codes, "", own, ""))
	}
	if err == nil {
		err = c.nameUntitled(ctx, caller.Issuer, s.Claimed)
	}
	if err == nil {
		s.NoContentCode, err = c.Names.NoContentCode(ctx, caller.Issuer, file.Hash)
	}
	return s.FileStatus, err
}

// nameUntitled gives the claims without a title the issuer's own names for their files.
func (c *Checker) nameUntitled(ctx context.Context, issuer string, claims []client.RelatedAssertion) error {
	for i := range claims {
		hash, err := hex.DecodeString(claims[i].Similar)
		if claims[i].Title != "" || err != nil || len(hash) != sha256.Size {
			continue
		}
		if claims[i].Title, err = c.Names.FileName(ctx, issuer, [32]byte(hash)); err != nil {
			return err
		}
	}
	return nil
}

// published returns the names of the codes that an issuer has published for its assertion about a file.
func (c *Checker) published(ctx context.Context, issuer, assertion string, hash [32]byte) ([]string, error) {
	names := []string{}
	for _, name := range []string{attachment.Code, attachment.Further} {
		like := &protocol.ContentCodePayload{Artifact: hash, IssuerID: issuer}
		if name == attachment.Further {
			like.Further = new(protocol.FurtherCodes)
		}
		held, err := c.Codes.LatestCodes(ctx, like)
		if err != nil {
			return nil, err
		}
		if held != nil {
			names = append(names, name)
		}
	}
	id, err := protocol.ParseAssertionID(assertion)
	if err != nil {
		return nil, err
	}
	attached, err := c.Lookups.AttachedNames(ctx, id)
	return append(names, attached...), err
}

// lackingKinds returns the kinds of code that are not among the published ones. An attachment stands for a
// picture's keypoints, or for the codes of a recording.
func lackingKinds(published []string) (lacks []protocol.Kind) {
	note := func(kind protocol.Kind, isPublished bool) {
		if !isPublished {
			lacks = append(lacks, kind)
		}
	}
	note(protocol.KindContentCode, slices.Contains(published, attachment.Code))
	note(protocol.KindFurtherCodes, slices.Contains(published, attachment.Further))
	note(protocol.KindDetailCode, slices.Contains(published, attachment.Detail))
	note(protocol.KindAttachment, slices.ContainsFunc(published, func(name string) bool {
		return name == keypoint.Attachment || name == attachment.Name(attachment.Family(name), 0)
	}))
	return lacks
}

// survey collects the status of one file.
type survey struct {
	client.FileStatus
	caller          *hosted.Caller
	issuer          client.Issuer
	wantsClaimed    bool // the page that is being read is for Claimed
	kind            protocol.AssertionType
	signedElsewhere bool // Assertion is from before the issuer moved here
	barred          bool // Opposite stands, whatever a closer comparison would find
}

// page has the members that matter of a look-up by hash or by code.
type page struct {
	Assertions []client.Assertion `json:"assertions"`
	Matches    []client.Match     `json:"similar"`
	Cursor     string             `json:"cursor"`
}

// readPages reads the first page of a look-up, which has the verified domains that rank highest. If
// there are more pages, it reads all that the issuer and its domain have said, so that no crowd of
// others can hide a denial.
func (s *survey) readPages(ask func(f client.Filter, cursor string) ([]byte, error)) error {
	next, err := s.readPage(ask(client.Filter{}, ""))
	if err != nil || next == "" {
		return err
	}
	filters := []client.Filter{{Issuer: s.caller.Issuer}}
	if s.caller.Domain != "" {
		filters = append(filters, client.Filter{Domain: s.caller.Domain})
	}
	for _, filter := range filters {
		for cursor, more := "", true; more && !s.barred; more = cursor != "" {
			if cursor, err = s.readPage(ask(filter, cursor)); err != nil {
				return err
			}
		}
	}
	return nil
}

// readPage notes the assertions of an answer, and returns the cursor of the next page.
func (s *survey) readPage(answer []byte, err error) (cursor string, _ error) {
	if err != nil {
		return "", err
	}
	var p page
	if err := json.Unmarshal(answer, &p); err != nil {
		return "", err
	}
	for i := range p.Assertions {
		s.note(&p.Assertions[i], nil)
	}
	for i := range p.Matches {
		for j := range p.Matches[i].Assertions {
			s.note(&p.Matches[i].Assertions[j], &p.Matches[i])
		}
	}
	return p.Cursor, nil
}

// maxDenied bounds the denials in the status of one file, and also the issuer's own claims.
const maxDenied = 10

// noteOpposite keeps the first opposite statement, and the denials of the most similar files.
func (s *survey) noteOpposite(related client.RelatedAssertion, match *client.Match) {
	if s.Opposite == nil {
		s.Opposite = new(related)
	}
	known := slices.ContainsFunc(s.Denied, func(r client.RelatedAssertion) bool { return r.ID == related.ID })
	switch {
	case s.barred || known:
	case match != nil:
		s.Denied = append(s.Denied, withMatch(related, match))
		slices.SortStableFunc(s.Denied, func(a, b client.RelatedAssertion) int { return remoteness(a) - remoteness(b) })
		if len(s.Denied) > maxDenied && s.Denied[maxDenied].Grade == client.GradeStrong {
			s.barred, s.Denied = true, nil
		}
		s.Denied = s.Denied[:min(len(s.Denied), maxDenied)]
	default:
		s.barred, s.Denied = true, nil
	}
}

// remoteness orders matches: the strong ones first, and then by their distance.
func remoteness(r client.RelatedAssertion) int {
	if r.Grade == client.GradeStrong {
		return r.Distance
	}
	return iscc.MaxBits + r.Distance
}

// withMatch adds what a closer comparison needs. The match is nil for the file itself.
func withMatch(related client.RelatedAssertion, match *client.Match) client.RelatedAssertion {
	if match != nil {
		related.Grade, related.Detail = match.Grade, match.Detail
		related.Distance = match.Distance
	}
	return related
}

// note considers an assertion about the file itself, or about the similar file of a match. Any
// likeness to a file that the issuer has denied is reported, but only a strong likeness to another
// domain's file. As for readers, a statement whose key the domain has not confirmed is not the
// domain's.
func (s *survey) note(a *client.Assertion, match *client.Match) {
	finding := position.FindingOf(a, match)
	related := client.RelatedAssertion{ID: a.ID, Domain: finding.Domain, Similar: finding.Similar}
	own := a.Issuer.Party() == s.caller.Issuer
	ours := own || s.caller.Domain != "" && finding.SpeaksFor(s.caller.Domain)
	same := own && match == nil && a.Type == s.kind
	claim := a.Type == protocol.IssuedBy && s.kind == protocol.IssuedBy && (match == nil || !match.Weak())
	switch {
	case same && a.Revoked:
		s.Revoked = a.ID
	case same:
		s.Assertion, s.signedElsewhere = a.ID, a.Issuer.ID != s.caller.Issuer
		s.Context = a.Signed.Context
	case a.Revoked, finding.Unconfirmed:
	case s.wantsClaimed:
		if ours && a.Type == protocol.IssuedBy && related.Similar != s.Hash && len(s.Claimed) < maxDenied {
			related.Title = cmp.Or(a.Metadata, &client.Metadata{}).DisplayName
			s.Claimed = append(s.Claimed, withMatch(related, match))
		}
	case ours && position.Opposite(a.Type, s.kind):
		s.noteOpposite(related, match)
	case claim && !ours && related.Domain != "":
		related.Newcomer = s.isNewcomer(a)
		s.noteClaim(withMatch(related, match))
	}
}

// noteClaim keeps the first claim of each domain. A comparison with one of several would prove
// nothing.
func (s *survey) noteClaim(claim client.RelatedAssertion) {
	i := slices.IndexFunc(s.Claims, func(r client.RelatedAssertion) bool { return r.Domain == claim.Domain })
	if i < 0 {
		s.Claims = append(s.Claims, claim)
	} else if known := &s.Claims[i]; known.ID != claim.ID {
		known.Grade, known.Detail = "", ""
		known.Distance = 0
		known.Newcomer = known.Newcomer && claim.Newcomer
	}
}

// isNewcomer reports whether readers would see another domain's claim after the issuer's, and be
// told that the domain is new. The order alone is not enough, because an agency may have joined
// after its customer.
func (s *survey) isNewcomer(other *client.Assertion) bool {
	if v := other.Issuer.Verification; v == nil || !v.Recent {
		return false
	}
	planned := client.Assertion{
		Type: protocol.IssuedBy, Issuer: s.issuer, Anchor: client.AnchorDomain, CreatedAt: other.CreatedAt.Add(time.Second),
	}
	answer := position.Weigh(position.Evidence{Lookup: &client.Lookup{Assertions: []client.Assertion{*other, planned}}})
	return answer.Shown[0].Assertion.ID != other.ID && !answer.OrderUnknown
}
