package portal

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/rules/checklist"
	"mirnode/internal/serving/rules/sharing"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// Person is who is logged in, with what decides how they can confirm that.
type Person struct {
	*accounts.Session
	Passkeys []accounts.Passkey
	Warnings []accounts.Event
	// those that the person is in, and those that invite
	Organisations, Invitations []accounts.Organisation

	Fresh bool // the session was confirmed lately, by a link or a passkey
	Old   bool // a link confirms it, though the account has passkeys
	// NoMail is set if the node sends no email, so that only a passkey can confirm the session.
	NoMail bool

	Recovery accounts.Recovery
	Contact  string // the URL at which to reach the operator, or ""
}

// Account is what the page of an account shows.
type Account struct {
	Person
	Sessions  []accounts.Session
	Links     []accounts.Subject
	Histories map[string][]client.HistoryCount // by the ID of a link
	Private   map[string][]*protocol.Claim     // the newest private events, by the ID of a link
	Events    []accounts.Event
	// Recorded says more than Histories, and takes its place for the links that it has.
	Recorded map[string]sharing.Recorded
	Asked    *client.Queries // the latest questions; may be nil
	Customer bool            // whether the account is barred from creating teams
}

// recordedAt returns what the platform of a link has recorded.
func recordedAt(a Account, link string) sharing.Recorded {
	if recorded, ok := a.Recorded[link]; ok {
		return recorded
	}
	return sharing.Recorded{Counts: a.Histories[link]}
}

// Choice is an issuer that the person can act for.
type Choice struct{ ID, Name, Organisation string }

// View is what a page of the portal shows.
type View struct {
	Person
	Origin  string // where people log in, without a final slash
	Tab     string
	Query   url.Values
	Now     time.Time // scripts sign with the node's time: the device's may be wrong
	Choices []Choice

	Issuer       client.Issuer
	Hosted       hosted.Issuer
	Organisation *accounts.Organisation
	Caller       hosted.Caller
	HasEventKeys bool // the node has keys with which it signs the issuer's events
	IsShop       bool // it has such keys for any domain, including an earlier one

	// Each tab has those that it shows.
	Team
	Checklist   checklist.List
	Totals      Totals
	Contesting  []client.Assertion // those of other issuers that contest the one on the page
	Assertions  []client.Assertion
	Claims      []*protocol.Claim
	Private     map[string]bool // the IDs of those Claims that are private events
	EventKeys   []client.EventKey
	Runs        []Run
	OlderRuns   string // the address of the page with the next Runs; "" for none
	Visibility  string // of future events
	NeedsSecret bool   // the domain has to choose its subject secret
	Watched     []client.WatchedKey
	Reported    map[string]bool // the fingerprints of those Watched keys that a report names
	Webhooks    []client.Webhook
	Credentials []client.Credential // of all issuers of the organisation
	Usage       hosted.Usage
	Budgets     []budget.Usage
	Rows        []*client.AuditRow
	Cursor      string // of the next page; "" for none
}

// Manages reports whether the person is an admin or an owner.
func (v *View) Manages() bool { return v.Caller.Has(hosted.ScopeManage) }

// Link returns the address of a tab. It names the issuer, so that two windows can act for two.
func (v *View) Link(tab string) string {
	return cmp.Or(map[string]string{"overview": "/portal", "sign": "/sign"}[tab], "/portal/"+tab) +
		"?issuer=" + v.Issuer.ID
}

// Earlier returns the address of the next page.
func (v *View) Earlier() string {
	query := maps.Clone(v.Query)
	query.Set("cursor", v.Cursor)
	return "?" + query.Encode()
}

// Pending returns the record of the domain that was last asked for, or nil.
func (v *View) Pending() *hosted.DomainTask {
	for _, task := range slices.Backward(v.Hosted.Pending) {
		if v.Now.Before(task.ExpiresAt) && (v.Caller.Domain == "" || task.Domain == v.Query.Get("domain")) {
			return &task
		}
	}
	return nil
}

// Token returns the value of the record that a verified domain has to keep.
func (v *View) Token() string {
	return protocol.DomainToken(v.Issuer.ID, v.Hosted.Record.Domain, v.Hosted.Record.DomainNonce)
}

// SignsEvents reports whether the domain publishes a key with which the node signs.
func (v *View) SignsEvents() bool {
	return slices.ContainsFunc(v.EventKeys, func(k client.EventKey) bool { return k.State == "published" })
}

// Member returns the member with an account's ID, or nil if that account is not in the
// organisation.
func (v *View) Member(account string) *accounts.Member {
	for _, m := range v.Organisation.Members {
		if m.Account == account {
			return &m
		}
	}
	return nil
}

// CreatedBy returns the API keys and webhooks that an account created.
func (v *View) CreatedBy(account string) []client.Credential {
	byOthers := func(c client.Credential) bool { return c.CreatedBy != account }
	return slices.DeleteFunc(slices.Clone(v.Credentials), byOthers)
}

// FormerManagers returns the IDs of the accounts that created API keys or webhooks which still
// work, although those accounts are not admins or owners of the organisation.
func (v *View) FormerManagers() (ids []string) {
	for _, c := range v.Credentials {
		m := v.Member(c.CreatedBy)
		if (m == nil || m.Role == accounts.RoleMember) && !slices.Contains(ids, c.CreatedBy) {
			ids = append(ids, c.CreatedBy)
		}
	}
	return ids
}

// IssuerName returns the name of one of the person's issuers.
func (v *View) IssuerName(id string) string {
	for _, choice := range v.Choices {
		if choice.ID == id {
			return choice.Name
		}
	}
	return id
}

func (v *View) ownsKeyIn(states ...string) bool {
	return slices.ContainsFunc(v.KeysIn(states...), func(k client.TeamKey) bool { return k.Owner == v.Account })
}

// Run is a row in a list of runs.
type Run struct {
	client.Run
	First *client.RunAssertion // shows what kind of statements it has made; nil for events
}
