package assertions

import (
	"context"
	"errors"

	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/services/hosted"
	"mirnode/store"
)

// MaxListed bounds the assertions on one page of an issuer's list.
const MaxListed = 200

// AppendList appends a page of an issuer's assertions, newest first, including revoked ones. It has
// at most limit (1 to MaxListed) of them. The cursor is empty for the first page, and then the
// nextCursor of the previous page. If the caller is the issuer and this node is its home, each has
// its note and its file's name. An unknown issuer, an invalid limit and a cursor of another list are
// refusals.
func (s *Service) AppendList(
	ctx context.Context, dst []byte, issuerID string, limit int, cursor string, caller *hosted.Caller,
) ([]byte, error) {
	p := s.openPage()
	defer s.closePage(p)
	next, err := s.findListed(ctx, p, issuerID, limit, cursor)
	if err != nil {
		return dst, err
	}
	b := strictjson.AppendString(append(dst, `{"issuerId":`...), issuerID)
	b = append(b, `,"assertions":[`...)
	for i := range p.pieces {
		if i > 0 {
			b = append(b, ',')
		}
		if b, err = s.appendPieces(ctx, b, p, p.pieces[i:i+1]); err != nil {
			return dst, err
		}
		at := &p.pieces[i]
		kept, err := s.privateOf(ctx, at.id, at.artifact, string(p.issuerID(at)), caller)
		if err != nil {
			return dst, err
		}
		b = kept.appendTo(b)
	}
	blocks, err := s.blocks.OfIssuer(ctx, issuerID)
	b = appendTextOrNull(append(b, `],"nextCursor":`...), next)
	return append(appendBlocks(b, blocks), '}'), err
}

// findListed fills a page with some of an issuer's assertions, and returns the cursor of the next.
func (s *Service) findListed(
	ctx context.Context, p *page, issuerID string, limit int, cursor string,
) (next string, err error) {
	if limit < 1 || limit > MaxListed {
		return "", invalid("ask for fewer at a time, and follow nextCursor", "limit is %d, but must be 1 to %d",
			limit, MaxListed)
	}
	issuer, err := s.issuerState(ctx, issuerID)
	if err != nil {
		return "", err
	}
	if issuer == nil {
		return "", unknownIssuer(issuerID)
	}
	p.withArtifact = true
	p.prepare([32]byte{}) // one entry for all, so that a page is never cut short
	p.begin(0, limit*maxEntryBytes)
	next, err = s.visitListed(ctx, p, issuer, limit, cursor)
	if errors.Is(err, store.ErrInvalid) {
		return "", invalid("send the nextCursor of the previous page, for the same issuer",
			"the cursor does not belong to this list")
	}
	return next, err
}
