package web

import (
	"cmp"
	"context"
	"encoding/hex"
	"net/http"
	"net/url"
	"slices"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/pages"
	"mirnode/store"
	"mirnode/words"
)

// maxCandidates is how many files the search for a shortened hash shows.
const maxCandidates = 10

// Prefixes finds files by the beginning of their hashes.
type Prefixes interface {
	ArtifactsWithPrefix(ctx context.Context, prefix string, limit int) (found [][32]byte, more bool, err error)
}

// lookupPage is GET /, with the search box. Programs get no page here, only a redirect.
func (a *API) lookupPage(c *gin.Context) error {
	c.Writer.Header().Add("Vary", "Accept")
	text := c.Query("q")
	if !wire.WantsPage(c) {
		next := "/docs"
		if id := pages.FindID(text); id != "" {
			next = "/a/" + id
		}
		c.Redirect(http.StatusFound, next)
		return nil
	}
	next, answer, err := a.search(c, text)
	if err != nil {
		return err
	}
	if next != "" {
		c.Redirect(http.StatusFound, next)
		return nil
	}
	page := pages.Lookup{Site: a.Wire.Site(c), Wrong: text, Answer: answer}
	if examples := a.examples(); len(examples) > 0 {
		page.Examples = &examples
	}
	return a.show(c, page)
}

// search returns the one page that answers a text, or else what the front page says about it.
func (a *API) search(c *gin.Context, text string) (next string, answer *pages.Answer, err error) {
	if _, isLog := a.Store.LogStatus(text); isLog {
		return pages.LogPath(text), nil, nil
	}
	answer = &pages.Answer{Search: pages.ParseSearch(text)}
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
func (a *API) searchHash(c *gin.Context, answer *pages.Answer) (next string, err error) {
	hash := answer.Value
	_, err = a.Store.Visit(c.Request.Context(), store.Query{Subject: hash, Limit: 1},
		func(*store.Record) { answer.Subject = true })
	if err != nil || !answer.Subject {
		return "/a/" + hash, err
	}
	artifact, _ := wire.ParseHash(hash)
	if answer.Files, err = a.readFiles(c, [][32]byte{artifact}); err != nil || len(answer.Files) > 0 {
		return "", err
	}
	return pages.SubjectPath(hash), nil
}

// searchPrefix finds the files whose hashes begin with the digits. Issuers need no file to sign a hash,
// so anybody can make one up that begins alike. The reader is therefore sent on only if there is no other.
func (a *API) searchPrefix(c *gin.Context, answer *pages.Answer) (next string, err error) {
	if a.Prefixes == nil {
		answer.Kind = pages.SearchShort
		return "", nil
	}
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
	answer.Files, err = a.readFiles(c, found)
	return "", err
}

// readFiles returns those of the files about which the node has something to say. They keep their
// order within each rank of issuers.
func (a *API) readFiles(c *gin.Context, artifacts [][32]byte) (files []pages.Share, err error) {
	if a.Assertions == nil {
		return nil, nil
	}
	site, covered, ranks := a.Wire.Site(c), a.Coverage.Now(), map[string]int{}
	for _, artifact := range artifacts {
		lookup, err := a.Assertions.Lookup(c.Request.Context(), artifact, "")
		if err != nil {
			return nil, err
		}
		lookup.Coverage = covered.Summary(lookup.Assertions...)
		if reading := words.Read(lookup, site.Name); reading.State != words.None {
			files = append(files, pages.Share{Site: site, Reading: reading, ID: lookup.ArtifactHash})
			ranks[lookup.ArtifactHash] = bestRank(lookup.Assertions)
		}
	}
	slices.SortStableFunc(files, func(x, y pages.Share) int { return cmp.Compare(ranks[x.ID], ranks[y.ID]) })
	return files, nil
}

func bestRank(assertions []client.Assertion) int {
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
	c.Redirect(http.StatusFound, "/?q="+url.QueryEscape(named))
	return true
}
