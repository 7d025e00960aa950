package web

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/assertionapi"
	"mirnode/api/internal/wire"
	"mirnode/api/pages"
	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/format/language"
	"mirnode/internal/media/extent"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
	"mirnode/internal/serving/logs/coverage"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/protocol"
	"mirnode/store"
)

// costlyRead is how many reads a preview or a saved proof counts as.
const costlyRead = 25

// linkedPositions bounds the log entries that a claim's page links to.
const linkedPositions = 3

// errNoFingerprint is a function, because loading the texts at start-up would slow down every command.
func errNoFingerprint() error {
	return wire.BadRequest(words.Text("refused.fingerprint.hint"), "%s", words.Text("refused.fingerprint"))
}

// shared is what a link names: a claim, or what is asserted about a file.
type shared struct {
	pages.Share
	covered    *coverage.Judgement // from before the look-up
	claim      *protocol.Claim
	claimFacts keyhistory.Claim
	lookup     client.Lookup
	answer     *position.Answer // nil for a claim
	only       string           // the ID of the assertion by which the file was named; "" for none
	named      client.Assertion // that assertion, or its successor if that says the same
	asked      string           // the domain that the reader asked about; "" for none
	issuer     string           // the ID of the issuer whose link this is; "" for none
	search     position.Search  // why the page's script has sent no codes
	extent     extent.Extent    // the part of the file from which the reader has made its codes
	extras     extent.Extras    // what else the reader's recording holds
}

func (s *shared) words() words.Translator { return words.In(s.Lang.Language) }

// read words the look-up together with an answer about similar files.
func (s *shared) read(similar *client.Similar) {
	lookup := s.lookup // a later page replaces it
	statements := slices.Clone(lookup.Assertions)
	for _, match := range cmp.Or(similar, &client.Similar{}).Matches {
		statements = append(statements, match.Assertions...)
	}
	lookup.Coverage = s.covered.Summary(statements...)
	s.answer = position.Weigh(position.Evidence{
		Lookup: &lookup, Similar: similar, Search: s.search, Extent: s.extent, Extras: s.extras,
		Asked: s.asked, Issuer: s.issuer,
	})
	s.Reading, s.Alike = s.words().ReadAnswer(s.answer, s.Name)
	s.Ended = s.named.Revoked && s.State != words.Withdrawn
}

// namedID returns the hash or the ID in a link, or "".
func namedID(c *gin.Context) string { return pages.FindID(cmp.Or(c.Param("id"), c.Query("hash"))) }

// findNamed finds the claim or the file that a link names, without looking the file up. It ignores
// unknown parameters, because social networks add their own to links.
func (a *API) findNamed(c *gin.Context, in language.Choice) (*shared, error) {
	ctx := c.Request.Context()
	s := &shared{Share: pages.Share{Site: a.Wire.SiteIn(c, in), ID: namedID(c)}}
	if s.ID == "" {
		return nil, errNoFingerprint()
	}
	if sigHash, err := protocol.ParseClaimID(s.ID); err == nil {
		s.OutOfDate = a.Wire.OutOfDate(in)
		record, _, err := a.Claims.FindClaim(c, sigHash)
		if err != nil {
			return nil, err
		}
		if s.claim, err = protocol.ParseClaim(record.Raw); err != nil {
			return nil, err
		}
		facts, err := a.KeyHistory.Claim(ctx, &record)
		s.claimFacts = facts
		s.Reading = s.words().ReadClaim(s.claim)
		s.Reading.AddClaimKey(cmp.Or(facts.LoggedAt, record.IngestedAt), &facts.Key)
		for _, p := range record.Positions[:min(len(record.Positions), linkedPositions)] {
			s.Statements[0].Positions = append(s.Statements[0].Positions, words.Position{Log: p.Origin, Index: p.Index})
		}
		return s, err
	}
	if a.Assertions == nil {
		return nil, refusal.ErrNoAssertions
	}
	if _, isHash := wire.ParseHash(s.ID); !isHash {
		named, err := a.assertion(ctx, s.ID)
		if err != nil {
			return nil, err
		}
		s.only, s.named, s.ID = s.ID, *named, named.ArtifactHash
	}
	return s, nil
}

// findShared finds what a link names and, for a file, what is asserted about it.
func (a *API) findShared(c *gin.Context, in language.Choice) (*shared, error) {
	s, err := a.findNamed(c, in)
	if err != nil || s.claim != nil {
		return s, err
	}
	ctx := c.Request.Context()
	if s.named, err = a.signedAgain(ctx, &s.named); err != nil {
		return nil, err
	}
	s.covered = a.Coverage.Now()
	s.asked = s.askedDomain(c.Query("domain"))
	s.issuer = s.askedIssuer(c.Query("issuer"))
	s.search = position.Search(c.Query("search"))
	s.extent = extent.Extent(c.Query("extent"))
	s.extras = extent.ParseExtras(c.Query("extras"))
	linked, err := a.linkedMatches(c)
	if err != nil {
		return nil, err
	}
	if s.lookup, err = a.firstPage(ctx, s); err != nil {
		return nil, err
	}
	s.read(linked)
	if cursor := c.Query("cursor"); cursor != "" {
		artifact, _ := wire.ParseHash(s.ID)
		later, err := a.Assertions.Lookup(ctx, artifact, client.Filter{}, cursor)
		if err != nil {
			return nil, err
		}
		s.lookup, s.Later = *later, true
		s.Reading = s.Continued(s.words().Read(later, s.Name))
	}
	s.Cursor, s.Damaged, s.More = s.lookup.Cursor, s.lookup.Damaged > 0, s.lookup.More
	return s, nil
}

// assertion returns the assertion with an ID, unless the node withholds all of it.
func (a *API) assertion(ctx context.Context, id string) (*client.Assertion, error) {
	hash, err := protocol.ParseAssertionID(id)
	if err != nil {
		return nil, err
	}
	one, err := a.Assertions.Get(ctx, hash, nil)
	if err != nil {
		return nil, err
	}
	if notice := one.Assertion.Withheld; notice.Whole() {
		return nil, &withholding.Error{Notice: notice}
	}
	return &one.Assertion, nil
}

// builder appends something that is made of what a link names.
type builder func(*shared, []byte) ([]byte, error)

// writeShared finds what a link names, and answers with what build makes of it.
func (a *API) writeShared(c *gin.Context, in language.Choice, contentType string, build builder) error {
	return a.Wire.WritePage(c, []string{contentType}, wire.ManyReserve,
		func(_ context.Context, b []byte) ([]byte, error) {
			return wire.InLanguage(c, in, func(in language.Choice) ([]byte, error) {
				s, err := a.findShared(c, in)
				if err != nil {
					return b, err
				}
				return build(s, b)
			})
		})
}

// SharePage is GET /a/{id}, and GET /assertions for a browser.
func (a *API) SharePage(c *gin.Context) error {
	if searchShortened(c) {
		return nil
	}
	c.Writer.Header()["Content-Security-Policy"] = wire.PublicCSP
	byCode := assertionapi.AsksSimilar(c)
	in := wire.PageLanguage(c)
	if !byCode {
		in.Here = queryWith(c, "hash", "domain", "issuer", "like", "differs", "search", "extent", "extras", "cursor")
	}
	return a.Wire.WriteRendered(c, wire.HTML, wire.ManyReserve, in, func(in language.Choice) (wire.Rendering, error) {
		s, err := a.findShared(c, in)
		if err != nil {
			return wire.Rendering{}, explainMissingClaim(c, err)
		}
		if s.OfFile() && byCode {
			found, err := a.findSimilar(c)
			if err != nil {
				return wire.Rendering{}, err
			}
			s.read(found)
		}
		return wire.Rendering{
			From:    []any{s.Share, s.Derived()},
			Append:  func(b []byte) ([]byte, error) { return pages.Append(b, s.Share) },
			Private: byCode || s.ofReadersFile(),
		}, nil
	})
}

// explainMissingClaim tells a person who has only a claim's ID what to do next. Programs and other errors
// keep their own words.
func explainMissingClaim(c *gin.Context, err error) error {
	if !wire.WantsPage(c) || !strings.HasPrefix(namedID(c), "claim_") {
		return err
	}
	if _, erased := errors.AsType[*store.ErasedError](err); erased {
		return wire.Refuse(http.StatusGone, words.Text("refused.erased.hint"), "%s", words.Text("refused.erased"))
	}
	if errors.Is(err, store.ErrNotFound) {
		return wire.Refuse(http.StatusNotFound, words.Text("refused.claim.hint"), "%s", words.Text("refused.claim"))
	}
	return err
}

// ofReadersFile reports whether the page has anything that only the reader's own file can have supplied,
// such as a hash that is not on record.
func (s *shared) ofReadersFile() bool {
	return len(s.Statements) == 0 || s.search != "" || s.extent != "" || s.extras != extent.Extras{}
}

// queryWith returns the request's query with only the named parameters. Social networks add one for each
// click, which would otherwise give every reader a different page.
func queryWith(c *gin.Context, names ...string) string {
	kept := url.Values{}
	for _, name := range names {
		if values, given := c.GetQueryArray(name); given {
			kept[name] = values
		}
	}
	return "?" + kept.Encode()
}

// readings is the answer that a badge's script gets.
type readings struct {
	Results map[string]*words.Reading `json:"results"` // by hash
	Words   map[string]string         `json:"words"`   // the texts of the badge itself
}

// states is POST /assertions/states: the look-up of many files in words, without a key. Each file counts as a read.
func (a *API) states(c *gin.Context) error {
	if a.Assertions == nil {
		return refusal.ErrNoAssertions
	}
	document, err := a.Wire.ReadBody(c)
	if err != nil {
		return err
	}
	artifacts, err := assertionapi.DecodeLookup(document)
	if err != nil {
		return err
	}
	if err := a.Wire.Charge(c, a.Limit.Read, max(0, len(artifacts)-1)); err != nil {
		return err
	}
	return a.Wire.WritePage(c, wire.JSONType, wire.ManyReserve, func(ctx context.Context, b []byte) ([]byte, error) {
		covered := a.Coverage.Now()
		lookups, err := a.Assertions.LookupBatch(ctx, artifacts)
		if err != nil {
			return b, err
		}
		return wire.InLanguage(c, wire.NamedLanguage(c), func(in language.Choice) ([]byte, error) {
			results := map[string]*words.Reading{}
			for hash, lookup := range lookups {
				lookup.Coverage = covered.Summary(lookup.Assertions...)
				results[hash] = words.In(in.Language).ReadBadge(lookup, a.Wire.Site(c).Name, embeddingSite(c))
			}
			return strictjson.MarshalAnswer(readings{Results: results, Words: badgeWords(in.Language)})
		})
	})
}

// badgeWords returns the badge's own texts. A translation adds its direction, and its tag for links.
func badgeWords(l *language.Language) map[string]string {
	texts := l.ForScripts("badge.")
	texts["language"] = l.Text("language")
	if !l.IsEnglish() {
		texts["direction"] = l.Direction
		texts[language.Parameter] = l.Tag
	}
	if !l.Reviewed {
		maps.Copy(texts, l.ForScripts("language.model", "language.english"))
	}
	return texts
}

// embeddingSite returns the host name of the page that shows a badge, or "".
func embeddingSite(c *gin.Context) string {
	origin, err := url.Parse(c.GetHeader("Origin"))
	if err != nil {
		return ""
	}
	return origin.Hostname()
}

// findSimilar finds the files that look like the one whose content code the query has.
func (a *API) findSimilar(c *gin.Context) (*client.Similar, error) {
	code, err := a.Codes.AskedCode(c)
	if err != nil {
		return nil, err
	}
	return a.Assertions.Similar(c.Request.Context(), code)
}
