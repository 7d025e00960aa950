package api

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/gossip/mirror"
	"mirnode/internal/strictjson"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	defaultPage = 50
	maxPage     = 200
	// pageBytes ends a page early, after this many bytes of claims.
	pageBytes = 256 << 10
	// pageReserve is the memory that a page may need while it is built, in bytes: pageBytes, one
	// claim more, and the members around each claim.
	pageReserve = 512 << 10
	// maxTypeBytes is longer than any type that occurs in practice.
	maxTypeBytes = 512
)

// claimCaching lets caches keep a claim for a short time only: it never changes, but it may be
// erased.
var claimCaching = []string{"public, max-age=60, must-revalidate"}

// getClaim is GET /claims/{claimId}.
func (a *API) getClaim(c *gin.Context) error {
	if c.Param("claimId") == "batch" {
		c.Writer.Header()["Allow"] = []string{"POST"}
		return a.noMethod(c)
	}
	sigHash, err := protocol.ParseClaimID(c.Param("claimId"))
	if err != nil {
		return badRequest("a claim ID is claim_ and 64 hex digits", "this is not a claim ID")
	}
	values, err := parameters(c, "fresh", "domain")
	if err != nil {
		return err
	}
	if values.Has("domain") && !values.Has("fresh") {
		return badRequest("send it with fresh=true, or leave it out: a claim ID is enough", "domain without fresh")
	}
	fresh, err := a.freshen(c, values)
	if err != nil {
		return err
	}
	record, err := a.Store.Claim(c.Request.Context(), sigHash)
	if errors.Is(err, store.ErrNotFound) && a.Store.Stats().Lost > 0 {
		return errMayBeDamaged
	}
	if errors.Is(err, store.ErrNotFound) {
		hint := "check the ID; the claim may be kept by another node"
		if fresh != nil {
			hint = "the domain's home node was asked too: " + cmp.Or(fresh.Detail, "no more is known")
		}
		return refuse(http.StatusNotFound, hint, "no claim with this ID is kept here")
	}
	if err != nil {
		return err
	}
	if fresh != nil { // a 304 would not say what came of it
		h := c.Writer.Header()
		h["Etag"], h["Cache-Control"] = []string{recordETag(&record)}, noStore
	} else if notModified(c, recordETag(&record), claimCaching) {
		return nil
	}
	return writeBuilt(c, http.StatusOK, func(b []byte) ([]byte, error) { return appendStored(b, &record, fresh), nil })
}

// recordETag returns the entity tag of this node's answer about a claim. The answer has the time at
// which the claim was ingested and the logs that have it.
func recordETag(r *store.Record) string {
	etag := make([]byte, 0, 48)
	etag = append(etag, '"')
	etag = hex.AppendEncode(etag, r.RecordHash[:8])
	etag = append(etag, '-')
	etag = strconv.AppendInt(etag, r.IngestedAt.UnixMilli(), 36)
	etag = append(etag, '-')
	etag = strconv.AppendInt(etag, int64(len(r.Positions)), 36)
	return string(append(etag, '"'))
}

// findClaims is GET /claims.
func (a *API) findClaims(c *gin.Context) error {
	values, err := parameters(c, "subject", "domain", "type", "after", "before", "limit", "cursor", "fresh")
	if err != nil {
		return err
	}
	query, err := findQuery(values)
	if err != nil {
		return err
	}
	noteSubject(c, query.Subject, answerRefused)
	fresh, err := a.freshen(c, values)
	if err != nil {
		return err
	}
	return a.writePage(c, jsonType, pageReserve, func(ctx context.Context, b []byte) ([]byte, error) {
		b, err := a.appendPage(ctx, b, query, fresh)
		if err == nil && b[len(pageStart)] == ']' {
			noteSubject(c, query.Subject, answerNothing)
		} else if err == nil {
			noteSubject(c, query.Subject, answerClaims)
		}
		return b, err
	})
}

const pageStart = `{"claims":[`

// appendPage appends one page as the store returns it.
func (a *API) appendPage(ctx context.Context, b []byte, query store.Query, fresh *mirror.Fresh) ([]byte, error) {
	b = append(b, pageStart...)
	first := len(b)
	cursor, err := a.Store.Visit(ctx, query, func(r *store.Record) {
		if len(b) > first {
			b = append(b, ',')
		}
		b = appendStored(b, r, nil)
	})
	if errors.Is(err, store.ErrInvalid) {
		err = badRequest("send the nextCursor of the page before, with the same filters",
			"the cursor does not belong to this query")
	}
	b = append(b, `],"nextCursor":`...)
	if cursor == "" {
		b = append(b, "null"...)
	} else {
		b = strictjson.AppendString(b, cursor)
	}
	return append(appendFresh(b, fresh), '}'), err
}

func findQuery(values parameterValues) (query store.Query, err error) {
	query = store.Query{Type: values.Get("type"), Cursor: values.Get("cursor"), Bytes: pageBytes}
	if !values.Has("subject") && !values.Has("domain") {
		return query, badRequest("name whose claims you want: ?subject= or ?domain=",
			"a node does not list everything that it holds")
	}
	if values.Has("subject") {
		if query.Subject, err = subjectParameter(values.Get("subject")); err != nil {
			return query, err
		}
	}
	if values.Has("domain") {
		if query.Domain, err = domainOf(values.Get("domain")); err != nil {
			return query, err
		}
	}
	if values.Has("type") && (len(query.Type) > maxTypeBytes || !protocol.IsType(query.Type)) {
		return query, badRequest("as in mir.transaction.completed, or shop.example:review.submitted",
			"this is not a claim type")
	}
	if query.After, err = timeParameter(values, "after"); err != nil {
		return query, err
	}
	if query.Before, err = timeParameter(values, "before"); err != nil {
		return query, err
	}
	if values.Has("after") && values.Has("before") && !query.After.Before(query.Before) {
		return query, badRequest("after is the earlier bound, before the later one",
			"no time is after %s and before %s", values.Get("after"), values.Get("before"))
	}
	query.Limit, err = pageSize(values)
	return query, err
}

func pageSize(values parameterValues) (int, error) {
	if !values.Has("limit") {
		return defaultPage, nil
	}
	limit, err := strconv.Atoi(values.Get("limit"))
	if err != nil || limit < 1 || limit > maxPage {
		return 0, badRequest("limit is a number from 1 to "+strconv.Itoa(maxPage), "limit is out of bounds")
	}
	return limit, nil
}

func timeParameter(values parameterValues, name string) (time.Time, error) {
	if !values.Has(name) {
		return time.Time{}, nil
	}
	t, err := time.Parse(time.RFC3339, values.Get(name))
	if err != nil {
		t, err = time.Parse(time.DateOnly, values.Get(name))
	}
	if err != nil {
		return t, badRequest("as in "+name+"=2026-02-16T15:30:00Z; in a URL + is written %2B",
			"%s is not a time with a zone (RFC 3339), nor a date", name)
	}
	if t.UTC().Year() <= 1 {
		return t, badRequest("leave "+name+" out to have no bound", "%s is a time before the year 2", name)
	}
	return t, nil
}

// domainOf parses a domain from a request.
func domainOf(s string) (string, error) {
	domain, err := protocol.ParseDomain(s)
	if err == nil {
		return domain, nil
	}
	message := "this is not a domain"
	hint := "as in shop.example: letters, digits and hyphens, no IP address, no dot at the end"
	if refusal, ok := errors.AsType[*protocol.Error](err); ok {
		message, hint = refusal.Message, cmp.Or(refusal.Hint, hint)
	}
	return "", refuse(http.StatusBadRequest, hint, "%s", message)
}
