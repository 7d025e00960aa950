package accountapi

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/api/pages/portal"
	"mirnode/client"
	"mirnode/internal/serving/rules/checklist"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/rules/solddomain"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/hosted"
)

// soldDomainView is what the page about domains with a new owner shows.
type soldDomainView struct {
	portal.Person
	Signs   []solddomain.Sign
	Sign    *solddomain.Sign // the one that the page deals with, or nil
	Records []checklist.Record
	Now     time.Time
}

// soldDomainPage is GET /account/domain.
func (a *API) soldDomainPage(c *gin.Context) error {
	s, err := a.Auth.Person(c, false)
	if err != nil {
		return a.LogInFirst(c, err)
	}
	view := soldDomainView{Now: a.SoldDomains.Now()}
	if view.Person, err = a.DescribePerson(s); err != nil {
		return a.failPage(c, err)
	}
	if view.Signs, err = a.SoldDomains.Signs(c.Request.Context(), s); err != nil {
		return a.failPage(c, err)
	}
	view.Sign = cmp.Or(solddomain.Find(view.Signs, c.Query("issuer")), solddomain.Find(view.Signs, ""))
	if view.Sign != nil {
		if view.Records, err = a.recordsFor(c.Request.Context(), view.Sign); err != nil {
			return a.failPage(c, err)
		}
	}
	return a.WritePage(c, http.StatusOK, "solddomain.html", view)
}

// recordsFor returns the records that a sign's domain used to have. They were public, so a buyer may see them.
func (a *API) recordsFor(ctx context.Context, sign *solddomain.Sign) ([]checklist.Record, error) {
	stranger := &organisation.Actor{Caller: hosted.Caller{Issuer: sign.Issuer.Record.ID}} // who sees no labels
	keys, err := a.Organisations.SigningKeys(ctx, stranger)
	records := []checklist.Record{checklist.TokenRecord(sign.Domain, sign.Token)}
	records[0].Status = checklist.Unchecked
	if sign.IsBack() {
		records[0].Status = checklist.Found
	}
	for _, key := range checklist.EarlierKeys(sign.Issuer, sign.Domain, keys) {
		status := checklist.Unchecked
		if sign.IsBack() && key.Anchor == client.AnchorDomain {
			status = checklist.Found
		}
		records = append(records, checklist.KeyRecord(sign.Domain, &key, status))
	}
	return records, err
}

// confirmDomain is POST /auth/domain-back.
func (a *API) confirmDomain(c *gin.Context, s *accounts.Session) (any, error) {
	const hint = `{"issuerId":"…"}, optionally with "keyFingerprint", "time" and "signature"`
	var confirmation solddomain.Confirmation
	err := a.Wire.ReadMembers(c, hint, wire.Shape{
		{Name: "issuerId", Required: true, Take: wire.TakeText(&confirmation.Issuer)},
		{Name: "keyFingerprint", Take: wire.TakeText(&confirmation.Fingerprint)},
		{Name: "time", Take: wire.TakeTime(&confirmation.Time)},
		{Name: "signature", Take: wire.TakeText(&confirmation.Signature)},
		{Name: "sessionOnly", Take: wire.TakeBool(&confirmation.SessionOnly)},
	})
	if err != nil {
		return nil, err
	}
	ctx := c.Request.Context()
	if err := a.Limit.Lookups.Acquire(ctx); err != nil { // it may wait for a DNS server
		return nil, err
	}
	defer a.Limit.Lookups.Release()
	sign, cleared, err := a.SoldDomains.Confirm(ctx, s, confirmation)
	if sign != nil { // even a refused request may have admitted the session
		auth.RowOf(c).Organisation = sign.Team.ID
	}
	if err != nil {
		return nil, err
	}
	return client.DomainBack{Domain: sign.Domain, Barred: !cleared}, nil
}
