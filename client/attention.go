package client

import (
	"context"
	"time"

	"mirnode/protocol"
)

// The types of a feed's events about the issuer's verified domain. Both are alerts.
const (
	FeedDomainFailing = "domain.failing" // its name servers did not answer, or its mir.json has a mistake
	FeedDomainLost    = "domain.lost"    // the issuer is no longer verified by the domain
)

// FeedEventsLost is the type of the alert that a restore may have lost the issuer's private events.
const FeedEventsLost = "events.lost"

// FeedEventsWaiting is the type of the alert that events are refused until the issuer has chosen its
// subject secret. If the alert has a Fingerprint, they are refused until that key is published again.
const FeedEventsWaiting = "events.waiting"

// The kinds of an [AttentionItem]. Later versions may add more.
const (
	AttentionLostKey       = "lost-key"       // a signing key was revoked as compromised
	AttentionPublishedKey  = "published-key"  // the domain still publishes a key that was revoked
	AttentionFormerKey     = "former-key"     // the key of a former member has not been revoked
	AttentionKeyLimit      = "key-limit"      // the issuer has had 24 or more of its 32 keys
	AttentionDomainLost    = "domain-lost"    // the issuer is no longer verified by its domain
	AttentionDomainFailing = "domain-failing" // the domain's name servers do not answer
	AttentionLostEvents    = "lost-events"    // a restore may have lost private events; send them again
	AttentionEventKey      = "event-key"      // events are refused, because the domain no longer publishes their key
	AttentionUnknownKey    = "unknown-key"    // the domain publishes a key that nobody has acknowledged
	AttentionUnanchoredKey = "unanchored-key" // a key in use is not anchored; Since is its last use
	AttentionNewKey        = "new-key"        // the issuer has a further signing key
	AttentionKeyRequest    = "key-request"    // a member's key is waiting for approval
	AttentionWebhook       = "webhook"        // a webhook keeps failing, or is disabled
	AttentionBeforeDomain  = "before-domain"  // statements that were signed before the domain was verified
	AttentionConflict      = "conflict"       // another issuer contests some of the issuer's files
	AttentionNamesake      = "namesake"       // another issuer could be mistaken for this one
	AttentionBarred        = "barred"         // links to addresses at the domain no longer admit the team's members
	AttentionReportedDate  = "reported-date"  // see [TeamKey.ReportedSince]
)

// Attention is what the people behind an issuer should look at.
type Attention struct {
	Items []AttentionItem `json:"items" answer:"required"`
	// More reports that items were left out. They appear once others are dismissed or resolved.
	More bool `json:"more"`
	// AsOf names the moment of this answer, for [Client.Dismiss].
	AsOf string `json:"asOf"`
}

// AttentionItem is one thing that needs attention. It has the members that its kind has.
type AttentionItem struct {
	Kind string `json:"kind"`
	// ID is set if the item can be dismissed. The others disappear when their cause does.
	ID    string    `json:"id,omitzero"`
	Since time.Time `json:"since"`

	// Domain is the issuer's own domain, or the verified domain of the other issuer.
	Domain string `json:"domain,omitzero"`
	// Subdomains means that the conflicts come from several subdomains of Domain.
	Subdomains  bool   `json:"subdomains,omitzero"`
	Issuer      string `json:"issuerId,omitzero"` // the other issuer
	Fingerprint string `json:"keyFingerprint,omitzero"`
	Webhook     string `json:"webhookId,omitzero"`
	Error       string `json:"error,omitzero"` // why the webhook's last delivery failed
	// RepeatRemovals means that a restore may also have lost erasures and undos, which the issuer should repeat.
	RepeatRemovals bool `json:"repeatRemovals,omitzero"`

	Files     int        `json:"files,omitzero"`     // how many are concerned; counting stops at 100
	MoreFiles bool       `json:"moreFiles,omitzero"` // there are more than Files
	Conflicts []Conflict `json:"conflicts,omitzero"` // the first three
}

// Conflict is an active assertion of another issuer that contests one of the issuer's own: a dispute,
// a denial of a file that the issuer calls its own, or a claim to a file that it claims or denies.
type Conflict struct {
	Artifact  string                 `json:"artifactHash"`
	Yours     string                 `json:"yourAssertionId"`
	YourType  protocol.AssertionType `json:"yourType"`
	Assertion string                 `json:"assertionId"`
	Type      protocol.AssertionType `json:"type"`
	Issuer    string                 `json:"issuerId"`
	// Domain is the other issuer's verified domain, or "" if it has none or is suspended.
	Domain      string    `json:"domain,omitzero"`
	DomainSince time.Time `json:"domainSince,omitzero"` // since when that domain has been verified
	SeenAt      time.Time `json:"seenAt"`               // when this node received the assertion
}

// ConflictPage is a page of an issuer's conflicts. Those about one file are next to each other.
type ConflictPage struct {
	Conflicts  []Conflict `json:"conflicts" answer:"required"`
	NextCursor string     `json:"nextCursor,omitzero"` // "" on the last page
}

// Attention returns what needs attention. It needs an API key with the scope "manage".
func (c *Client) Attention(ctx context.Context, issuer string) (*Attention, error) {
	return get[Attention](ctx, c, path("issuers", issuer, "attention"), nil)
}

// Dismiss marks an item as seen, and returns what is left. asOf is that of the answer that had the
// item, so that conflicts which have arrived since then stay.
func (c *Client) Dismiss(ctx context.Context, issuer, item, asOf string) (*Attention, error) {
	return post[Attention](ctx, c, path("issuers", issuer, "attention", "dismiss"),
		map[string]string{"id": item, "asOf": asOf})
}

// Conflicts returns a page of the issuer's conflicts, including dismissed ones. If item is the ID of
// an [AttentionItem], it returns only the conflicts of that item.
func (c *Client) Conflicts(ctx context.Context, issuer, item, cursor string) (*ConflictPage, error) {
	return get[ConflictPage](ctx, c, path("issuers", issuer, "conflicts"), query("item", item, "cursor", cursor))
}
