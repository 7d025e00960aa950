package web

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/assertionapi"
	"mirnode/api/internal/wire"
	"mirnode/api/pages"
	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/format/language"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/reading/inquiry"
	"mirnode/internal/reading/words"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/protocol"
	"mirnode/store"
)

// This file reads the question of a request, and has package inquiry answer it from the node's records.

// linkedPositions bounds the log entries that a claim's page links to.
const linkedPositions = 3

// errNoFingerprint is a function, because loading the texts at start-up would slow down every command.
func errNoFingerprint() error {
	return wire.BadRequest(words.Text("refused.fingerprint.hint"), "%s", words.Text("refused.fingerprint"))
}

// namedID returns the hash or the ID in a link, or "".
func namedID(c *gin.Context) string { return pages.FindID(cmp.Or(c.Param("id"), c.Query("hash"))) }

// questionOf returns the question of a request's link. The error is a refusal.
func questionOf(c *gin.Context) (sharelink.Question, error) {
	query := c.Request.URL.RawQuery
	if _, escaped, ok := strings.Cut(c.Param("id"), "?"); ok { // some programs escape a link's question mark
		query = escaped + "&" + query
	}
	q := sharelink.ParseQuestion(namedID(c), query)
	switch err := q.Check(); {
	case errors.Is(err, sharelink.ErrTooMany):
		return q, wire.BadRequest("look the file up again, and share the new link", "%v", err)
	case q.ID == "":
		return q, errNoFingerprint()
	case err != nil:
		return q, wire.BadRequest(words.Text("refused.damaged.hint"), "%s", words.Text("refused.damaged"))
	}
	return q, nil
}

// source is this node as the source of one request's evidence.
type source struct {
	inquiry.Node
	// These describe the claim that was found last.
	claimFacts keyhistory.Claim
	positions  []store.LogPosition
}

// sourceFor returns the source for a request. Its coverage is from before any look-up.
func (a *API) sourceFor(c *gin.Context) *source {
	s := new(source)
	s.Node = inquiry.Node{
		Assertion: a.assertion, Lookup: a.lookup, Coverage: a.Coverage.Now().Summary,
		SameFile:  func(ctx context.Context, id string) (*client.Similar, error) { return a.sameFile(ctx, c, id) },
		IsRefusal: func(err error) bool { return wire.RefusalOf(err) != nil },
		Claim:     func(ctx context.Context, id string) (*inquiry.Claim, error) { return a.claim(ctx, c, id, s) },
	}
	return s
}

// assertion returns the assertion with an ID, unless the node withholds all of it.
func (a *API) assertion(ctx context.Context, id string) (*client.Assertion, error) {
	if a.Assertions == nil {
		return nil, refusal.ErrNoAssertions
	}
	hash, err := protocol.ParseAssertionID(id)
	if err != nil {
		return nil, err
	}
	one, err := a.Assertions.Get(ctx, hash, nil)
	if refused, ok := errors.AsType[*refusal.Error](err); ok && refused.Kind == refusal.NotFound {
		hint := words.Text("refused.statement.hint") // unlike the service's words, these are translated
		return nil, refusal.New(refusal.NotFound, hint, "%s", words.Text("refused.statement"))
	}
	if err != nil {
		return nil, err
	}
	if notice := one.Assertion.Withheld; notice.Whole() {
		return nil, &withholding.Error{Notice: notice}
	}
	return &one.Assertion, nil
}

func (a *API) lookup(ctx context.Context, hash string, filter client.Filter) (*client.Lookup, error) {
	if a.Assertions == nil {
		return nil, refusal.ErrNoAssertions
	}
	artifact, _ := wire.ParseHash(hash) // the question or an assertion has supplied it
	return a.Assertions.Lookup(ctx, artifact, filter, "")
}

// sameFile searches by the code of an assertion that has been found, and charges for that search.
func (a *API) sameFile(ctx context.Context, c *gin.Context, id string) (*client.Similar, error) {
	hash, err := protocol.ParseAssertionID(id)
	if err != nil {
		return nil, err
	}
	if err := a.Wire.Charge(c, a.Limit.Read, assertionapi.SimilarRead); err != nil {
		return nil, err
	}
	return a.Assertions.SameFile(ctx, hash)
}

// claim returns the claim with an ID, and notes in s what its page and its proof need besides.
func (a *API) claim(ctx context.Context, c *gin.Context, id string, s *source) (*inquiry.Claim, error) {
	sigHash, err := protocol.ParseClaimID(id)
	if err != nil {
		return nil, err
	}
	record, _, err := a.Claims.FindClaim(c, sigHash)
	if err != nil {
		return nil, err
	}
	signed, err := protocol.ParseClaim(record.Raw)
	if err != nil {
		return nil, err
	}
	s.positions = record.Positions[:min(len(record.Positions), linkedPositions)]
	s.claimFacts, err = a.KeyHistory.Claim(ctx, &record)
	loggedAt := cmp.Or(s.claimFacts.LoggedAt, record.IngestedAt)
	return &inquiry.Claim{Signed: signed, LoggedAt: loggedAt, Key: s.claimFacts.Key}, err
}

// shared is the answer to a link, and its page.
type shared struct {
	pages.Share
	source *source
	answer *inquiry.Answer
}

// findShared answers the question of a request. Each similar file that it names counts as two reads.
func (a *API) findShared(c *gin.Context, in language.Choice) (*shared, error) {
	q, err := questionOf(c)
	if err != nil {
		return nil, err
	}
	if len(q.Matches) > 0 {
		if err := a.Wire.Charge(c, a.Limit.Read, 2*len(q.Matches)); err != nil {
			return nil, err
		}
	}
	s := &shared{Share: pages.Share{Site: a.Wire.SiteIn(c, in)}, source: a.sourceFor(c)}
	answer, err := s.source.Answer(c.Request.Context(), q)
	if err != nil {
		return nil, err
	}
	s.show(answer)
	return s, nil
}

// show puts an answer into the page's words.
func (s *shared) show(answer *inquiry.Answer) {
	s.answer = answer
	s.Share = pages.NewShare(s.Site, answer)
	for _, p := range s.source.positions {
		s.Statements[0].Positions = append(s.Statements[0].Positions, words.Position{Log: p.Origin, Index: p.Index})
	}
}

// showSearch adds the result of the reader's own search to the answer about a file.
func (s *shared) showSearch(found *client.Similar) { s.show(s.source.WithSearch(s.answer, found)) }
