package web

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/assertionapi"
	"mirnode/api/internal/wire"
	"mirnode/api/pages"
	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/format/language"
	"mirnode/internal/reading/words"
	"mirnode/store"
)

// costlyRead is how many reads a preview or a saved proof counts as.
const costlyRead = 25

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
		q, _ := questionOf(c) // findShared reports the error
		in.Here = queryWith(c, q.Values(), "hash", "cursor")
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
			s.showSearch(found)
		} else if cursor := c.Query("cursor"); cursor != "" && s.OfFile() {
			if err := a.continueAt(c, s, cursor); err != nil {
				return wire.Rendering{}, err
			}
		}
		return wire.Rendering{
			From:    []any{s.Share, s.Derived()},
			Append:  func(b []byte) ([]byte, error) { return pages.Append(b, s.Share) },
			Private: byCode || s.ofReadersFile(),
		}, nil
	})
}

// continueAt lists a later page of a file's statements under the answer.
func (a *API) continueAt(c *gin.Context, s *shared, cursor string) error {
	artifact, _ := wire.ParseHash(s.ID)
	later, err := a.Assertions.Lookup(c.Request.Context(), artifact, client.Filter{}, cursor)
	if err == nil {
		s.Share = s.Continued(pages.NewShare(s.Site, s.source.OfLookup(later)))
	}
	return err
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
	q := s.answer.Question
	return len(s.Statements) == 0 || q.Search != "" || q.Extent != "" || q.Extras != ""
}

// queryWith adds the named parameters of the request to a query, and returns it. It leaves out all others,
// because social networks add one for each click, which would give every reader a different page.
func queryWith(c *gin.Context, kept url.Values, names ...string) string {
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
		node := a.sourceFor(c)
		lookups, err := a.Assertions.LookupBatch(ctx, artifacts)
		if err != nil {
			return b, err
		}
		return wire.InLanguage(c, wire.NamedLanguage(c), func(in language.Choice) ([]byte, error) {
			results := map[string]*words.Reading{}
			for hash, lookup := range lookups {
				badge := node.Badge(lookup, embeddingSite(c))
				results[hash] = words.In(in.Language).ReadBadge(badge, a.Wire.Site(c).Name)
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
