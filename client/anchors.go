package client

import "context"

// The anchors of a signature: who vouches that its key is the issuer's.
const (
	AnchorDomain      = "domain"      // the issuer's domain publishes the key
	AnchorEndorsement = "endorsement" // an anchored key has endorsed it
	AnchorHome        = "home"        // only the issuer's home says so
)

// The types of a feed's events about the issuer's own keys and assertions. All of them are alerts.
const (
	FeedKeyAdded         = "signing-key.added"      // the issuer's record lists a new signing key
	FeedKeyRevoked       = "signing-key.revoked"    // one of its signing keys was revoked
	FeedKeyUnanchored    = "signing-key.unanchored" // its domain no longer vouches for one of its signing keys
	FeedKeyEndorsed      = "signing-key.endorsed"   // one of its signing keys endorsed another
	FeedKeyVouched       = "signing-key.vouched"    // one of its signing keys vouched for the past of another
	FeedDomainChanged    = "domain.changed"         // one of its signing keys signed a change of domain
	FeedAssertionRevoked = "assertion.revoked"      // one of its assertions was revoked or superseded
)

// IssuerAlerts returns a page of the events about an issuer's keys and revocations. Any node has
// them, and no API key is needed. The cursor is that of the page before, "0" for the oldest event
// that is kept, or "now" for the events to come.
func (c *Client) IssuerAlerts(ctx context.Context, issuer, cursor string) (*FeedPage, error) {
	return get[FeedPage](ctx, c, path("issuers", issuer, "alerts"), query("cursor", cursor))
}
