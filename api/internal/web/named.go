package web

import (
	"context"
	"slices"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/api/pages"
	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// This file finds what a link names besides its file: an assertion, a speaker, and similar files.

var errTooManyLinked = wire.BadRequest("look the file up again, and share the new link",
	"this link names more than %d similar files", position.MaxLinked)

// maxSuccessors bounds the replacements that a link follows.
const maxSuccessors = 32

// signedAgain returns the active successor of a replaced assertion if both say the same, because nothing
// has ended for a reader then. Otherwise it returns the assertion itself.
func (a *API) signedAgain(ctx context.Context, named *client.Assertion) (client.Assertion, error) {
	latest := named
	for i := 0; i < maxSuccessors && latest.SupersededBy != ""; i++ {
		next, err := a.assertion(ctx, latest.SupersededBy)
		if wire.RefusalOf(err) != nil { // this node lacks the successor, or withholds it
			return *named, nil
		}
		if err != nil {
			return client.Assertion{}, err
		}
		latest = next
	}
	if latest.Revoked || !saySame(named, latest) {
		return *named, nil
	}
	return *latest, nil
}

// saySame reports whether two assertions have the same signed meaning. Withheld texts cannot be compared.
func saySame(a, b *client.Assertion) bool {
	sameTexts := a.Signed.Scope == b.Signed.Scope && a.Signed.Context == b.Signed.Context
	areShown := a.Withheld == nil && b.Withheld == nil
	return a.Type == b.Type && a.Signed.Disputes == b.Signed.Disputes && sameTexts && areShown
}

// askedDomain returns the domain that leads the page: the one in the link's query, or else that of the
// assertion which the link names. It is "" for none. Text that is not a domain is ignored.
func (s *shared) askedDomain(query string) string {
	if domain, err := protocol.ParseDomain(strings.TrimRight(query, ".,)")); err == nil {
		return domain
	}
	return position.FindingOf(&s.named, nil).Domain
}

// askedIssuer returns the issuer that leads the page: the one in the link's query, or else that of the
// assertion which the link names. It is "" for none.
func (s *shared) askedIssuer(query string) string {
	if id := strings.TrimRight(query, ".,)"); protocol.IsIssuerID(id) {
		return id
	}
	if position.FindingOf(&s.named, nil).Domain != s.asked { // the reader has asked about another domain
		return ""
	}
	return s.named.Issuer.ID
}

// speakersStatements returns what the asked issuer, its domains and the asked domain say about a file.
func (a *API) speakersStatements(ctx context.Context, s *shared, artifact [32]byte) ([]client.Assertion, error) {
	var found []client.Assertion
	domains := []string{s.asked}
	if s.issuer != "" {
		own, err := a.Assertions.Lookup(ctx, artifact, client.Filter{Issuer: s.issuer}, "")
		if err != nil {
			return nil, err
		}
		found = own.Assertions
		if len(found) > 0 {
			domains = append(domains, position.DomainsOf(&found[0])...)
		}
	}
	for _, domain := range slices.Compact(domains) {
		if domain == "" {
			continue
		}
		own, err := a.Assertions.Lookup(ctx, artifact, client.Filter{Domain: domain}, "")
		if err != nil {
			return nil, err
		}
		found = append(found, own.Assertions...)
	}
	return found, nil
}

// firstPage looks a file up. If the answer is cut off, it adds the assertion that the link names and
// those of its speaker, so that no crowd can hide them from their own page.
func (a *API) firstPage(ctx context.Context, s *shared) (client.Lookup, error) {
	artifact, _ := wire.ParseHash(s.ID)
	page, err := a.Assertions.Lookup(ctx, artifact, client.Filter{}, "")
	if err != nil {
		return client.Lookup{}, err
	}
	var wanted []client.Assertion
	if page.Truncated {
		if wanted, err = a.speakersStatements(ctx, s, artifact); err != nil {
			return client.Lookup{}, err
		}
	}
	if s.only != "" {
		wanted = append(wanted, s.named)
	}
	for _, one := range wanted {
		if !slices.ContainsFunc(page.Assertions, func(shown client.Assertion) bool { return shown.ID == one.ID }) {
			page.Assertions, page.More = append(page.Assertions, one), max(page.More-1, 0)
		}
	}
	return *page, nil
}

// linkedMatches returns the similar files that a link names with its parameter like. Each value is an
// assertion's ID without the prefix, and counts as two reads.
func (a *API) linkedMatches(c *gin.Context) (*client.Similar, error) {
	ids, linked := slices.Compact(slices.Sorted(slices.Values(c.QueryArray("like")))), &client.Similar{}
	if len(ids) == 0 {
		return linked, nil
	}
	if len(ids) > position.MaxLinked {
		return nil, errTooManyLinked
	}
	if err := a.Wire.Charge(c, a.Limit.Read, 2*len(ids)); err != nil {
		return nil, err
	}
	for _, id := range ids {
		digits := pages.FindID(id) // the link may end a sentence
		if _, whole := wire.ParseHash(digits); !whole {
			return nil, errNoFingerprint()
		}
		match, err := a.linkedMatch(c.Request.Context(), "assertion_"+digits)
		if err != nil {
			return nil, err
		}
		isThis := func(named string) bool { return pages.FindID(named) == digits }
		position.NoteLinked(&match, id, slices.ContainsFunc(c.QueryArray("differs"), isThis))
		same := func(other client.Match) bool { return other.Assertions[0].ID == match.Assertions[0].ID }
		if !slices.ContainsFunc(linked.Matches, same) {
			linked.Matches = append(linked.Matches, match)
		}
	}
	return linked, nil
}

// linkedMatch returns what the issuer of an assertion says about that assertion's file today, so that an
// old link shows a replacement or a withdrawal. The match has at least one assertion.
func (a *API) linkedMatch(ctx context.Context, id string) (client.Match, error) {
	named, err := a.assertion(ctx, id)
	if err != nil {
		return client.Match{}, err
	}
	artifact, _ := wire.ParseHash(named.ArtifactHash)
	own, err := a.Assertions.Lookup(ctx, artifact, client.Filter{Issuer: named.Issuer.ID}, "")
	if err != nil {
		return client.Match{}, err
	}
	match := client.Match{ArtifactHash: named.ArtifactHash, Assertions: own.Assertions}
	if len(match.Assertions) == 0 {
		match.Assertions = []client.Assertion{*named}
	}
	mediaType := named.Signed.ArtifactMimeType
	if mediaType == "" && named.Metadata != nil {
		mediaType = named.Metadata.ArtifactMimeType
	}
	switch kind, _, _ := strings.Cut(mediaType, "/"); kind {
	case "image":
		match.Matched = client.MatchedWhole
	case "video":
		match.Matched = client.MatchedFrames
	}
	return match, nil
}
