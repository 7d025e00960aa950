// Package imports tells an issuer what stands between it and a new assertion about a file, so that a
// program can sign a whole archive without signing anything twice, contradicting the issuer, or
// claiming another publisher's work. It states the facts, and the program decides.
package imports

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"slices"

	"mirnode/client"
	"mirnode/hosted"
	"mirnode/internal/format/keypoint"
	"mirnode/internal/trust/position"
	"mirnode/iscc"
	"mirnode/protocol"
	"mirnode/store"
)

// Lookups appends the answer about a file, as package assertions does.
type Lookups interface {
	AppendLookupFiltered(ctx context.Context, dst []byte, artifact [32]byte, f client.Filter,
		cursor string) ([]byte, error)
	AppendAlikeForClaim(ctx context.Context, dst []byte, q *iscc.Query, claimant string, f client.Filter,
		cursor string) ([]byte, error)
}

// Codes finds the codes that an issuer has published, as package store does.
type Codes interface {
	LatestCodes(ctx context.Context, like *protocol.ContentCodePayload) (*protocol.ContentCode, error)
	Declarations(ctx context.Context, kind protocol.Kind, term string, after uint64,
		limit int) ([]store.LoggedDeclaration, error)
}

// Checker answers POST /assertions/check. It is safe for concurrent use.
type Checker struct {
	Lookups Lookups
	Codes   Codes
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
	s.Hash = hex.EncodeToString(file.Hash[:])
	err := s.readPages(func(f client.Filter, cursor string) ([]byte, error) {
		return c.Lookups.AppendLookupFiltered(ctx, nil, file.Hash, f, cursor)
	})
	switch {
	case err != nil:
	case s.Assertion != "":
		s.FileStatus = client.FileStatus{Hash: s.Hash, Assertion: s.Assertion}
		if !s.signedElsewhere {
			s.Lacks, err = c.lackingCodes(ctx, caller.Issuer, s.Assertion, file.Hash)
		}
	case kind == protocol.IssuedBy && file.Codes != nil:
		err = s.readPages(func(f client.Filter, cursor string) ([]byte, error) {
			return c.Lookups.AppendAlikeForClaim(ctx, nil, file.Codes, caller.Issuer, f, cursor)
		})
	}
	return s.FileStatus, err
}

// lackingCodes returns the kinds of code that an issuer has not published for its assertion about a file.
// An attachment stands for the picture's keypoints.
func (c *Checker) lackingCodes(
	ctx context.Context, issuer, assertion string, hash [32]byte,
) (lacks []protocol.Kind, _ error) {
	for _, kind := range []protocol.Kind{protocol.KindContentCode, protocol.KindFurtherCodes} {
		like := &protocol.ContentCodePayload{Artifact: hash, IssuerID: issuer}
		if kind == protocol.KindFurtherCodes {
			like.Further = new(protocol.FurtherCodes)
		}
		held, err := c.Codes.LatestCodes(ctx, like)
		if err != nil {
			return nil, err
		}
		if held == nil {
			lacks = append(lacks, kind)
		}
	}
	details, err := c.Codes.Declarations(ctx, protocol.KindDetailCode, assertion, 0, 1)
	if len(details) == 0 {
		lacks = append(lacks, protocol.KindDetailCode)
	}
	if err != nil {
		return nil, err
	}
	attachments, err := c.Codes.Declarations(ctx, protocol.KindAttachment, assertion, 0, store.MaxLimit)
	if !slices.ContainsFunc(attachments, hasKeypoints) {
		lacks = append(lacks, protocol.KindAttachment)
	}
	return lacks, err
}

func hasKeypoints(d store.LoggedDeclaration) bool {
	a, ok := d.Declaration.(*protocol.Attachment)
	return ok && a.Name == keypoint.Attachment
}

// survey collects the status of one file.
type survey struct {
	client.FileStatus
	caller          *hosted.Caller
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

// maxDenied bounds the detail codes in the status of one file.
const maxDenied = 10

// noteOpposite keeps the first opposite statement, and the detail codes of all of them if they all have one.
func (s *survey) noteOpposite(related client.RelatedAssertion, match *client.Match) {
	if s.Opposite == nil {
		s.Opposite = new(related)
	}
	known := slices.ContainsFunc(s.Denied, func(r client.RelatedAssertion) bool { return r.ID == related.ID })
	switch {
	case s.barred || known:
	case match == nil || match.Detail == "" || len(s.Denied) == maxDenied:
		s.barred, s.Denied = true, nil
	default:
		related.Grade, related.Detail = match.Grade, match.Detail
		s.Denied = append(s.Denied, related)
	}
}

// note considers an assertion about the file itself, or about the similar file of a match. Any likeness
// to a file that the issuer has denied counts, but only a strong likeness to another domain's file.
func (s *survey) note(a *client.Assertion, match *client.Match) {
	related := client.RelatedAssertion{ID: a.ID}
	if finding := position.FindingOf(a, nil); !finding.Unconfirmed {
		related.Domain = finding.Domain
	}
	if match != nil {
		related.Similar = match.ArtifactHash
	}
	own := a.Issuer.Party() == s.caller.Issuer
	ours := own || related.Domain != "" && related.Domain == s.caller.Domain
	same := own && match == nil && a.Type == s.kind
	claim := a.Type == protocol.IssuedBy && s.kind == protocol.IssuedBy && (match == nil || !match.Weak())
	switch {
	case same && a.Revoked:
		s.Revoked = a.ID
	case same:
		s.Assertion, s.signedElsewhere = a.ID, a.Issuer.ID != s.caller.Issuer
	case a.Revoked:
	case ours && position.Opposite(a.Type, s.kind):
		s.noteOpposite(related, match)
	case claim && !ours && related.Domain != "":
		if !slices.ContainsFunc(s.Claims, func(r client.RelatedAssertion) bool { return r.Domain == related.Domain }) {
			s.Claims = append(s.Claims, related)
		}
	}
}
