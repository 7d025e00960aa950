package web

import (
	"cmp"
	"context"
	"encoding/hex"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/api/pages"
	"mirnode/client"
	"mirnode/internal/format/language"
	"mirnode/internal/reading/inquiry"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
	"mirnode/store"
)

// maxCandidates is how many files the search for a shortened hash shows.
const maxCandidates = 10

// Prefixes finds files by the beginning of their hashes.
type Prefixes interface {
	ArtifactsWithPrefix(ctx context.Context, prefix string, limit int) (found [][32]byte, more bool, err error)
}

// lookupPage is GET /, with the search box. Programs get no page here, only a redirect or an error.
func (a *API) lookupPage(c *gin.Context) error {
	c.Writer.Header().Add("Vary", "Accept")
	text := c.Query("q")
	if !wire.WantsPage(c) {
		if pages.ParseSearch(text).Kind == pages.SearchClaim {
			return wire.BadRequest("check it on your own device with `mir claim verify FILE`",
				"this is a signed claim, and the search does not check claims")
		}
		next := "/docs"
		if id := pages.FindID(text); id != "" {
			next = "/a/" + id
		}
		c.Redirect(http.StatusFound, next)
		return nil
	}
	in := wire.PageLanguage(c)
	next, answer, err := a.search(c, text)
	if err != nil {
		return err
	}
	if strings.HasPrefix(next, "/a/") { // the directory's pages are only in English
		next = wire.NamedLanguage(c).Keep(next)
	}
	if next != "" {
		c.Redirect(http.StatusFound, next)
		return nil
	}
	page := pages.Lookup{Site: a.Wire.Site(c), Wrong: text}
	if examples := a.examples(); len(examples) > 0 {
		page.Examples = &examples
	}
	in.Here = queryWith(c, url.Values{}, "q")
	c.Writer.Header()["Content-Security-Policy"] = wire.PublicCSP
	return a.Wire.WriteRendered(c, wire.HTML, wire.FoundReserve, in, func(in language.Choice) (wire.Rendering, error) {
		page.Site = a.Wire.SiteIn(c, in)
		page.Answer = answer.worded(page.Site)
		render := func(b []byte) ([]byte, error) { return pages.Append(b, page) }
		return wire.Rendering{From: page, Append: render, Private: text != ""}, nil
	})
}

// searchResult is the result of a search before it is put into words.
type searchResult struct {
	pages.Answer
	files []*inquiry.Answer
}

// worded returns the answer in the site's language. It is nil if nothing was searched for.
func (f *searchResult) worded(site pages.Site) *pages.Answer {
	if f == nil {
		return nil
	}
	answer := f.Answer
	for _, file := range f.files {
		answer.Files = append(answer.Files, pages.NewShare(site, file))
	}
	return &answer
}

// search returns the one page that answers a text, or else what the front page says about it.
func (a *API) search(c *gin.Context, text string) (next string, answer *searchResult, err error) {
	if _, isLog := a.Store.LogStatus(text); isLog {
		return pages.LogPath(text), nil, nil
	}
	answer = &searchResult{Answer: pages.Answer{Search: pages.ParseSearch(text)}}
	switch answer.Kind {
	case pages.SearchNothing:
		return "", nil, nil
	case pages.SearchPage:
		next = answer.Value
	case pages.SearchHash:
		next, err = a.searchHash(c, answer)
	case pages.SearchPrefix:
		next, err = a.searchPrefix(c, answer)
	default:
	}
	return next, answer, err
}

// searchHash tells a subject from a file by what is on record. Anybody can sign something about the
// same digits as the other kind, so neither may hide the other.
func (a *API) searchHash(c *gin.Context, answer *searchResult) (next string, err error) {
	hash := answer.Value
	_, err = a.Store.Visit(c.Request.Context(), store.Query{Subject: hash, Limit: 1},
		func(*store.Record) { answer.Subject = true })
	if err != nil || !answer.Subject {
		return "/a/" + hash, err
	}
	artifact, _ := wire.ParseHash(hash)
	if answer.files, err = a.readFiles(c, [][32]byte{artifact}); err != nil || len(answer.files) > 0 {
		return "", err
	}
	return pages.SubjectPath(hash), nil
}

// searchPrefix finds the files whose hashes begin with the digits. Issuers need no file to sign a hash,
// so anybody can make one up that begins alike. The reader is therefore sent on only if there is no other.
func (a *API) searchPrefix(c *gin.Context, answer *searchResult) (next string, err error) {
	if err := a.Wire.Charge(c, a.Limit.Read, maxCandidates-1); err != nil {
		return "", err
	}
	found, more, err := a.Prefixes.ArtifactsWithPrefix(c.Request.Context(), answer.Value, maxCandidates)
	if err != nil {
		return "", err
	}
	if len(found) == 1 && !more {
		return "/a/" + hex.EncodeToString(found[0][:]), nil
	}
	answer.More = more
	answer.files, err = a.readFiles(c, found)
	return "", err
}

// readFiles returns those of the files about which the node has something to say. They keep their
// order within each rank of issuers.
func (a *API) readFiles(c *gin.Context, artifacts [][32]byte) (files []*inquiry.Answer, err error) {
	if a.Assertions == nil {
		return nil, nil
	}
	node := a.sourceFor(c)
	for _, artifact := range artifacts {
		lookup, err := a.Assertions.Lookup(c.Request.Context(), artifact, client.Filter{}, "")
		if err != nil {
			return nil, err
		}
		if answer := node.OfLookup(lookup); answer.File.State != position.StateNone {
			files = append(files, answer)
		}
	}
	slices.SortStableFunc(files, func(x, y *inquiry.Answer) int { return bestRank(x) - bestRank(y) })
	return files, nil
}

func bestRank(file *inquiry.Answer) int {
	assertions := file.File.Evidence.Lookup.Assertions
	best := words.Rank(&client.Assertion{})
	for i := range assertions {
		best = min(best, words.Rank(&assertions[i]))
	}
	return best
}

// searchShortened sends a browser whose link has a shortened hash to the search, and reports whether it did.
func searchShortened(c *gin.Context) bool {
	named := cmp.Or(c.Param("id"), c.Query("hash"))
	if !wire.WantsPage(c) || pages.FindID(named) != "" {
		return false
	}
	found := pages.ParseSearch(named)
	if found.Kind != pages.SearchPrefix && found.Kind != pages.SearchShort {
		return false
	}
	c.Redirect(http.StatusFound, wire.NamedLanguage(c).Keep("/?q="+url.QueryEscape(named)))
	return true
}
