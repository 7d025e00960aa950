package auth

import (
	"cmp"
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/hosted"
	"mirnode/internal/base/refusal"
	"mirnode/internal/moderation/budget"
)

// This file enforces [wire.Route.Pays]. Each way of finding out who sent a request ends in admit, so no
// handler can act for a sender who has not been admitted. The middleware settles the bill at the end.

// SenderOf returns who pays for what an issuer stores.
func SenderOf(caller *hosted.Caller) budget.Sender {
	return budget.Sender{Domain: caller.Domain, ID: caller.Issuer}
}

// billOf returns the request as the storage budgets see it, with the sender that its row names.
func (a *Authenticator) billOf(c *gin.Context, row *Row) budget.Request {
	route := a.Wire.RouteOf(c)
	body := route.Body
	if length := c.Request.ContentLength; length >= 0 {
		body = min(body, length)
	}
	return budget.Request{
		Sender:  budget.Sender{Domain: cmp.Or(row.Domain, row.Peer), ID: cmp.Or(row.Issuer, row.Account)},
		Billing: cmp.Or(row.billing, route.Pays),
		Body:    int(body),
	}
}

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
	admitted := bill.Billing == budget.Protected || (row.decided && row.refused == nil)
	return a.Storage.Settle(bill, admitted && c.Writer.Status() < http.StatusBadRequest)
}
