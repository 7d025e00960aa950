package auth

import (
	"cmp"
	"net/http"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/services/hosted"
)

// This file enforces [wire.Route.Pays]. Each way of finding out who sent a request ends in admit, so no
// handler can act for a sender who has not been admitted. The middleware settles the bill at the end.

// SenderOf returns who pays for what an issuer stores.
func SenderOf(caller *hosted.Caller) budget.Sender {
	return budget.Sender{Domain: caller.Domain, Issuer: caller.Issuer}
}

// billOf returns the request as the storage budgets see it, with the sender that its row names.
func (a *Authenticator) billOf(c *gin.Context, row *Row) budget.Request {
	billing := cmp.Or(row.billing, a.Wire.RouteOf(c).Pays)
	if billing == budget.Protected && wire.Reads(c.Request.Method) {
		billing = budget.ProtectedRead
	}
	return budget.Request{
		Sender:     budget.Sender{Domain: cmp.Or(row.Domain, row.Peer), Issuer: row.Issuer, Account: row.Account},
		Credential: cmp.Or(row.Key, row.session),
		Billing:    billing,
		Body:       wire.ContentBytes(c),
		AddsNoData: row.addsNoData,
	}
}

// AddsNoData notes that a change takes no further space on disk, so that it costs only its row.
func AddsNoData(c *gin.Context) { RowOf(c).addsNoData = true }

// AdmitEnding is for a protected route that can succeed without ending anything, as a repeated revocation
// does. Unless the request ends something, it is admitted again as a read, and may be refused. Otherwise
// its sender could add rows without limit.
func (a *Authenticator) AdmitEnding(c *gin.Context, endsSomething bool) error {
	if endsSomething {
		return nil
	}
	row := RowOf(c)
	row.billing = budget.ProtectedRead
	row.decided = false
	return a.admit(c)
}

var errBacklog = &refusal.Error{
	Kind: refusal.Unavailable, RetryAfter: time.Minute,
	Message: "this node cannot write its access log at the moment",
	Hint:    "try again later, or tell the node's operator; public look-ups still work without an API key",
}

func (a *Authenticator) isBacklogged() bool { return a.Audit != nil && a.Audit.Backlogged() }

// admit refuses a request whose sender has no room for what it would store, and any change by a blocked
// issuer. It decides once for each request, for the first sender that is found.
func (a *Authenticator) admit(c *gin.Context) error {
	row := RowOf(c)
	if row.decided {
		return row.refused
	}
	row.decided = true
	bill := a.billOf(c, row)
	if row.Issuer != "" && bill.Billing == budget.BySender {
		if why := a.Blocks.WhyIssuerBlocked(row.Issuer); why != "" {
			row.refused = refusal.New(refusal.Forbidden,
				"you can still revoke assertions and keys; only the operator of "+a.Domain+" can lift the block",
				"the issuer cannot add or change anything, because %s", why)
			return row.refused
		}
	}
	if !bill.Billing.NeverRefused() && a.isBacklogged() {
		row.refused = errBacklog
		return row.refused
	}
	row.refused = a.Storage.Admit(bill)
	return row.refused
}

// AdmitPeer notes which node has signed a request, and refuses the request if that node has no room for
// it. billing replaces that of the route, because peers ask for several things at one route.
func (a *Authenticator) AdmitPeer(c *gin.Context, peer string, billing budget.Billing) error {
	row := RowOf(c)
	row.Peer = peer
	row.billing = billing
	return a.admit(c)
}

// LogReading gives a person's read of an organisation's access log a row in that log. It refuses the
// request if there is no room for the row.
func (a *Authenticator) LogReading(c *gin.Context, organisation string) error {
	row := RowOf(c)
	row.Keyed = true
	row.Organisation = organisation
	return a.admit(c)
}

// settle counts an answered request against its sender's storage budget, and reports whether there is
// room for its row.
func (a *Authenticator) settle(c *gin.Context, row *Row) bool {
	bill := a.billOf(c, row)
	admitted := bill.Billing.NeverRefused() || (row.decided && row.refused == nil)
	isRead := bill.Billing == budget.RowOnly || bill.Billing == budget.ProtectedRead
	status := c.Writer.Status()
	answered := status < http.StatusBadRequest || (isRead && status == http.StatusNotFound) // that informs too
	succeeded := admitted && answered
	if !succeeded && a.isBacklogged() {
		return false
	}
	return a.Storage.Settle(bill, succeeded)
}
