package store

import (
	"context"
	"fmt"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/indexkey"
)

// VisitIssuer passes an issuer's assertions to visit, active and revoked, newest first, without
// damaged ones: up to limit (1 to MaxLimit; 0: DefaultLimit) from the cursor on, which is empty for
// the first page. It returns the cursor of the next page, empty if this is the last; a page with a
// cursor may be short. States and visit are bound as in VisitArtifact. Errors wrap ErrInvalid,
// ErrCursor.
func (s *Store) VisitIssuer(
	ctx context.Context, issuerID string, limit int, cursor string, visit func(*AssertionState),
) (next string, err error) {
	return s.VisitIssuers(ctx,
		IssuersQuery{Name: issuerID, Issuers: []ListedIssuer{{ID: issuerID}}, Limit: limit, Cursor: cursor}, visit)
}

// MaxListedIssuers bounds the issuers of one IssuersQuery.
const MaxListedIssuers = 64

// IssuersQuery asks for the assertions of several issuers as one list.
type IssuersQuery struct {
	// Name is any text that identifies the list. A cursor works only with the same name.
	Name    string
	Issuers []ListedIssuer // at most MaxListedIssuers, each once
	// SkipDenials leaves out the assertions of the type NOT_ISSUED_BY, and SkipOthers all others.
	// What is left out costs no time.
	SkipDenials, SkipOthers bool
	Limit                   int    // 1 to MaxLimit, or 0 for DefaultLimit
	Cursor                  string // from the previous page; empty for the first
}

// ListedIssuer is one issuer of an IssuersQuery.
type ListedIssuer struct {
	ID string
	// Before leaves out the assertions that the home logged at this time or later. Zero: none.
	Before time.Time
}

// VisitIssuers is VisitIssuer for the assertions that a query selects.
func (s *Store) VisitIssuers(
	ctx context.Context, q IssuersQuery, visit func(*AssertionState),
) (next string, err error) {
	setDefault(&q.Limit, DefaultLimit)
	if q.Limit < 0 || q.Limit > MaxLimit {
		return "", fmt.Errorf("%w: a page of %d assertions, must be 1 to %d", ErrInvalid, q.Limit, MaxLimit)
	}
	tooLong := func(i ListedIssuer) bool { return len(i.ID) > maxIssuerID }
	if len(q.Issuers) > MaxListedIssuers || slices.ContainsFunc(q.Issuers, tooLong) {
		return "", fmt.Errorf("%w: there are too many issuers, or an ID is too long", ErrInvalid)
	}
	var after indexkey.Sort // the zero value comes before all entries
	digest := (&scan{kind: protocol.KindAssertion, subject: q.Name}).digest()
	if q.Cursor != "" {
		if after, err = s.openCursor(q.Cursor, digest); err != nil {
			return "", err
		}
	}
	r, err := s.read(ctx)
	if err != nil {
		return "", err
	}
	defer r.end(&err)
	more := r.collectIssuers(&q, after)
	listed := func(i ListedIssuer) bool { return i.ID == string(r.state.Issuer) }
	for _, e := range r.found {
		if err := ctx.Err(); err != nil {
			return "", err
		}
		held, err := r.load(e.At.Seq())
		if err != nil {
			if err := s.db.PassOver(err); err != nil {
				return "", err
			}
			continue
		}
		if held && slices.ContainsFunc(q.Issuers, listed) {
			r.show(visit)
		}
	}
	if more {
		next = s.indexKeys.Cursor(r.found[q.Limit-1].At, digest)
	}
	return next, nil
}

// maxIssuerID bounds the ID of an issuer that is looked up: none is longer.
const maxIssuerID = 64

// startsOf returns the keys after which the entries of a query follow in the index.
func (r *reader) startsOf(q *IssuersQuery, after indexkey.Sort) (keys []indexkey.Key) {
	for _, issuer := range q.Issuers {
		start := after
		if end := indexkey.At(issuer.Before, 0); !issuer.Before.IsZero() && end.Compare(start) > 0 {
			start = end
		}
		if !q.SkipDenials {
			keys = append(keys, indexkey.Key{IndexKey: r.store.indexKeys.Denials(issuer.ID), At: start})
		}
		if !q.SkipOthers {
			keys = append(keys, indexkey.Key{IndexKey: r.store.indexKeys.Issuer(issuer.ID), At: start})
		}
	}
	return keys
}

// collectIssuers finds the entries of one page, and reports whether there are more.
func (r *reader) collectIssuers(q *IssuersQuery, after indexkey.Sort) (more bool) {
	r.found = r.found[:0]
	for _, key := range r.startsOf(q, after) {
		r.collectAfter(key, q.Limit+1)
	}
	slices.SortFunc(r.found, func(a, b indexkey.Entry) int { return a.At.Compare(b.At) })
	more = len(r.found) > q.Limit
	r.found = r.found[:min(len(r.found), q.Limit)]
	return more
}

// collectAfter adds up to most of the entries that follow a key and have its index key.
func (r *reader) collectAfter(key indexkey.Key, most int) {
	r.indexKeys.Start(key, true)
	for range most {
		e, found := r.indexKeys.Next()
		if !found {
			return
		}
		r.found = append(r.found, e)
	}
}
