package client

import (
	"context"
	"encoding/json"
	"errors"
	"iter"
	"net/http"
	"strconv"
	"time"

	"mirnode/internal/base/retry"
	"mirnode/protocol"
)

// The types of a feed's events about links. They have [FeedData.Reference].
const (
	FeedLinkAccepted = "link.accepted"
	FeedLinkEnded    = "link.ended"
)

// ReasonUnanswered is among the [Coverage.Reasons] of a history that has [History.Unanswered].
const ReasonUnanswered = "unanswered"

// Person names one of a partner's users, by one of the fields.
type Person struct {
	Subject string `json:"subject,omitempty"`
	User    string `json:"userExternalId,omitempty"` // for a partner whose events the node signs
	Link    string `json:"link,omitempty"`           // for Invite alone: a protocol.Link that the domain signed
	// ReturnURL is only for Invite. The person goes there after accepting or declining. It must be an
	// HTTPS address at the partner's verified domain, or at a subdomain. A development node also
	// accepts localhost.
	ReturnURL string `json:"returnUrl,omitempty"`
}

// History is how much a subject did. It is no score.
type History struct {
	Subject string `json:"subject" answer:"required"`
	Tier    int    `json:"tier" answer:"required"` // 0 to 3, by volume alone
	Events  uint64 `json:"events"`
	Days    int    `json:"days"` // whole days from the first event to the last
	// Linked reports that it has other subjects that the person shares. Then times are whole days.
	Linked    bool           `json:"linked"`
	FirstSeen time.Time      `json:"firstSeen,omitzero"`
	LastSeen  time.Time      `json:"lastSeen,omitzero"`
	Counts    []HistoryCount `json:"counts"` // sorted by domain and type
	// FirstLogged and LastLogged are when the first and the last of the events were logged. Unlike
	// FirstSeen and LastSeen, the signer does not choose them.
	FirstLogged time.Time `json:"firstLogged,omitzero"`
	LastLogged  time.Time `json:"lastLogged,omitzero"`
	// Excluded is the number of claims that do not count, because they were logged after their key
	// had expired or had been withdrawn, revoked or compromised.
	Excluded uint64 `json:"excluded,omitzero"`
	// Blocked has the blocks because of which this node lacks claims that might have counted.
	Blocked []Block `json:"blocked,omitempty"`
	// VouchedBy is the node which says that the subjects of a linked history are one person.
	VouchedBy string `json:"vouchedBy,omitempty"`
	// Sources has the domains that the answering node did not count itself, sorted by domain and home.
	Sources []HistorySource `json:"sources,omitempty"`
	// Platforms has every domain of a linked history, including the asker's own, sorted by domain.
	Platforms []HistoryPlatform `json:"platforms,omitempty"`
	// Summary reports that some platforms' counts are rounded down to 1, 10, 50 or 200, and their
	// times to years. Events, Days and Tier are then lower bounds. The first and last times are only
	// bounds too, at which nothing need have happened, so take the span from Days.
	Summary bool `json:"summary,omitzero"`
	// SameAccount is the number of the asker's customers who share one account's history, including
	// this customer. It is 0 if there is only one.
	SameAccount int `json:"sameAccount,omitzero"`
	// Unanswered has the nodes because of which shared counts may be missing. The counts and the tier
	// are then lower bounds.
	Unanswered []Unanswered `json:"unanswered,omitempty"`

	Coverage *Coverage `json:"coverage,omitempty"` // which logs the answer draws on; nil if the node does not say
}

// HistoryCount is the number of events of a domain and a type.
type HistoryCount struct {
	Domain string `json:"domain"`
	Type   string `json:"type"`
	Events uint64 `json:"events"`
}

// HistorySource says which other node has signed the counts of a domain.
type HistorySource struct {
	Domain string `json:"domain"`
	Home   string `json:"home"`
	// VouchedOnly is set if Home is also [History.VouchedBy], so that no second node backs the counts.
	VouchedOnly bool `json:"vouchedOnly,omitzero"`
}

// HistoryPlatform describes one domain of a linked history.
type HistoryPlatform struct {
	Domain string `json:"domain"`
	// Status is the present standing of the domain's issuer.
	Status protocol.IssuerStatus `json:"status"`
	// FirstYear and LastYear are the years of the person's first and last events there, in UTC.
	// FirstLoggedYear is the year in which the first was logged, which the domain cannot choose. All
	// are 0 if there are no events.
	FirstYear       int `json:"firstYear,omitzero"`
	LastYear        int `json:"lastYear,omitzero"`
	FirstLoggedYear int `json:"firstLoggedYear,omitzero"`
	// Summary reports that the domain's counts are rounded down.
	Summary bool `json:"summary,omitzero"`
}

// WaitHeader says how many milliseconds a request for a history will wait for its answer. Earlier nodes ignore it.
const WaitHeader = "Mir-Wait"

// maxWayBack is the most time that a history's deadline leaves for the network.
const maxWayBack = 250 * time.Millisecond

// waitUntil returns the value of [WaitHeader]. It keeps up to a quarter of the time for the network.
func waitUntil(deadline time.Time) string {
	left := time.Until(deadline)
	left -= min(left/4, maxWayBack)
	return strconv.FormatInt(max(left.Milliseconds(), 1), 10)
}

// History returns a person's history. It needs the scope history, and the person can see that it
// was asked for.
//
// If the context has a deadline, the node answers shortly before it, and lists the nodes that it is still waiting
// for in [History.Unanswered]. The request is not repeated unless you set [Options.Patience].
func (c *Client) History(ctx context.Context, p Person) (*History, error) {
	body, err := json.Marshal(p)
	if err != nil {
		return nil, err
	}
	return send[History](ctx, c, Request{Method: http.MethodPost, Path: "/resolve", Body: body, tellsWait: true})
}

// LinkStatus is what a partner sees of a link. An invitation that is open, was refused or has
// ended, and a link that the person ended, all look the same.
type LinkStatus struct {
	Subject string    `json:"subject" answer:"required"`
	Linked  bool      `json:"linked"`
	ID      string    `json:"id,omitempty"`
	RenewBy time.Time `json:"renewBy,omitzero"` // when the partner's signature ends
	// RenewedByHome reports that the home holds a key of the domain, and renews the link by itself.
	RenewedByHome bool `json:"renewedByHome,omitzero"`
	// Reference names the link in the partner's feed. If there is no link yet, it names the one that
	// a new invitation will become.
	Reference string `json:"reference,omitempty"`
	// NextReference names the link that replaces the present one if a new invitation is accepted.
	NextReference string `json:"nextReference,omitempty"`

	// Of a new invitation: the person enters Code at URL.
	Code    string    `json:"code,omitempty"`
	URL     string    `json:"url,omitempty"`
	Expires time.Time `json:"expiresAt,omitzero"`
	// Warning says why some people will not be able to use the code, or that a link has lapsed.
	Warning string `json:"warning,omitempty"`
}

// Invite returns a code with which a person links a subject to their account. If the subject is
// linked already, the partner's signature is renewed too, and accepting the code replaces the link.
func (c *Client) Invite(ctx context.Context, p Person) (*LinkStatus, error) {
	return post[LinkStatus](ctx, c, "/links", p)
}

// LinkStatus reports whether one of the partner's subjects is linked.
func (c *Client) LinkStatus(ctx context.Context, p Person) (*LinkStatus, error) {
	return get[LinkStatus](ctx, c, "/links/status", query("subject", p.Subject, "userExternalId", p.User))
}

// PartnerLinks is a page of a partner's links, in no particular order. A page may be empty although
// more follow.
type PartnerLinks struct {
	Links      []LinkStatus `json:"links" answer:"required"`
	NextCursor *string      `json:"nextCursor"` // nil on the last page
}

// PartnerLinks returns a page of the partner's links. cursor is "" or that of the previous page.
func (c *Client) PartnerLinks(ctx context.Context, cursor string) (*PartnerLinks, error) {
	return get[PartnerLinks](ctx, c, "/partners/links", query("cursor", cursor))
}

// AllPartnerLinks yields all of the partner's links, and holds one page at a time. An error ends the sequence.
func (c *Client) AllPartnerLinks(ctx context.Context) iter.Seq2[*LinkStatus, error] {
	return all(func(cursor string) ([]LinkStatus, string, error) {
		page, err := c.PartnerLinks(ctx, cursor)
		if err != nil {
			return nil, "", err
		}
		if page.NextCursor == nil {
			return page.Links, "", nil
		}
		return page.Links, *page.NextCursor, nil
	})
}

// Unlink ends the link of one of the partner's users, and reports whether there was one. It needs the scope
// history, and is safe to repeat.
func (c *Client) Unlink(ctx context.Context, p Person) (ended bool, err error) {
	once := *c
	once.policy = new(retry.Policy)
	wasLinked := false
	// A second DELETE would be refused, so each attempt begins with the status, and is repeated like a read.
	interrupted := c.policy.Request(ctx, func() retry.Outcome {
		var status *LinkStatus
		if status, err = once.LinkStatus(ctx, p); err == nil && status.Linked {
			wasLinked = true
			err = once.EndLink(ctx, status.ID)
		}
		if refusal, ok := errors.AsType[*Error](err); ok {
			return retry.Outcome{Status: refusal.Status, After: refusal.RetryAfter, Reason: refusal.Message}
		}
		return retry.Outcome{Err: err}
	})
	err = whyEnded(interrupted, err)
	return wasLinked && err == nil, err
}

// EndLink ends a link to one of the partner's subjects.
func (c *Client) EndLink(ctx context.Context, id string) error {
	_, err := send[Ended](ctx, c, Request{Method: http.MethodDelete, Path: path("links", id)})
	return err
}

// Link is a subject that a person linked to their account.
type Link struct {
	ID      string    `json:"id"`
	Domain  string    `json:"domain"`
	Name    string    `json:"name"` // of the partner
	Subject string    `json:"subject"`
	Shared  bool      `json:"shared"` // partners of shared links get the counts of all shared ones
	Since   time.Time `json:"since,omitzero"`
	RenewBy time.Time `json:"renewBy"` // other nodes answer about it until then
	// Home is the partner's home, if that is another node. RenewBy then does not show renewals.
	Home string `json:"home,omitempty"`
	// Summary reports that the link gives and receives only rounded counts.
	Summary bool `json:"summary,omitzero"`
}

// Queries is a page of who asked about a person's subjects, newest first.
type Queries struct {
	Queries    []Query      `json:"queries"`
	Nodes      []string     `json:"nodes"`      // that were asked, this one first
	Unanswered []Unanswered `json:"unanswered"` // whose queries are missing
	NextCursor *string      `json:"nextCursor"`
	Note       string       `json:"note"` // what the list cannot show
}

// Query is a partner's request about a subject.
type Query struct {
	Time    time.Time `json:"time"`
	Node    string    `json:"node"`
	Issuer  string    `json:"issuer"`
	Name    string    `json:"name"`             // that the issuer gave itself
	Domain  string    `json:"domain,omitempty"` // that it had verified
	About   string    `json:"about"`            // the domain of the subject
	Subject string    `json:"subject"`
	Answer  string    `json:"answer"` // claims, history, linked-history, nothing or refused
	// Via is the partner's home, if it passed the question on to Node. Subject is then the link's reference.
	Via string `json:"via,omitempty"`
	ProvenRow
}

// Unanswered is a node that did not supply its part of a history, or of a list of queries.
type Unanswered struct {
	Node  string `json:"node"`
	About string `json:"about,omitempty"` // the domain of one link; "": all links
	Why   string `json:"why"`
	// Cause is Why as a word for programs, in a history. The manual's page on consent lists them.
	Cause string `json:"cause,omitempty"`
}
