package directory

import (
	"bytes"
	"context"
	"errors"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/logs/partial"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/protocol"
	"mirnode/store"
)

// Claim is a public claim, with when it was logged and what has become of its key.
type Claim struct {
	Signed *protocol.Claim
	keyhistory.Claim
}

// Claims is a page of claims, ordered by the dates that their signers wrote.
type Claims struct {
	Gaps
	Claims  []Claim
	Next    string          // the cursor of the next page; "" after the last
	Fetched *client.Fetched // set if a partial node got the page from a peer
}

// Claims returns a page of the claims that a query selects. It never has private events, which the
// store keeps apart from the records. The reader pays if a partial node has to ask a peer.
func (d *Directory) Claims(ctx context.Context, reader partial.Reader, q store.Query) (page *Claims, err error) {
	q.Limit = PageSize
	covered := d.Coverage.Now().OfClaims().About(ctx, q.Domain, q.Subject)
	var fetched *partial.Page
	if d.Partial != nil {
		fetched, err = d.Partial.Find(ctx, reader, q)
	}
	if err == nil {
		page, err = d.claims(ctx, q, fetched)
	}
	if errors.Is(err, store.ErrInvalid) {
		return nil, refusal.New(refusal.Invalid, "start again at the first page",
			"this link does not lead to a page of this list")
	}
	if err != nil {
		return nil, err
	}
	if page.Coverage = covered.Summary(); q.Domain != "" {
		page.Blocks = d.Blocks.OfDomain(q.Domain)
		return page, nil
	}
	page.Blocks, err = d.Blocks.OfSubject(ctx, q.Subject, "")
	return page, err
}

// claims describes the claims of a page that a peer has sent or, for nil, those in the store.
func (d *Directory) claims(ctx context.Context, q store.Query, fetched *partial.Page) (*Claims, error) {
	page := new(Claims)
	return page, d.KeyHistory.Read(ctx, func(keys *keyhistory.Reader) (err error) {
		page.Claims = nil
		var invalid error
		add := func(r *store.Record) {
			signed, err := protocol.ParseClaim(bytes.Clone(r.Raw))
			invalid = errors.Join(invalid, err)
			page.Claims = append(page.Claims, Claim{signed, keys.Claim(r)})
		}
		if fetched == nil {
			page.Next, err = d.Records.Visit(ctx, q, add)
			return errors.Join(err, invalid)
		}
		page.Next, page.Fetched = fetched.Cursor, &fetched.Fetched
		for i := range fetched.Records {
			add(&fetched.Records[i])
		}
		return invalid
	})
}
