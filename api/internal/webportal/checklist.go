package webportal

import (
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/api/pages/portal"
	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/rules/checklist"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/protocol"
)

// readChecklist works out the checklist from the keys that an earlier part has read. publish is as
// in [checklist.Input].
func (a *API) readChecklist(c *gin.Context, v *portal.View, publish string) error {
	state, err := a.Issuers.IssuerState(c.Request.Context(), v.Issuer.ID)
	if err != nil {
		return err
	}
	keyring := state.Keyring(state.Domain)
	in := checklist.Input{
		Keys: v.Keys, Manages: v.Manages(), Publish: publish,
		Endorsed: func(by, key string) bool {
			return keyring.Delegates(by, position.Signature{Key: key, Logged: anchors.FromNowOn})
		},
	}
	if v.Session != nil {
		in.Account, in.Session = v.Account, v.Session.ID
	}
	if task := v.Pending(); task != nil {
		in.Domain, in.Token = task.Domain, task.Value
	} else if v.Caller.Domain != "" {
		in.Domain, in.Token, in.Verified = v.Caller.Domain, v.Token(), true
	}
	if in.Domain != "" {
		in.Earlier = checklist.EarlierKeys(state, in.Domain, v.Keys)
	}
	v.Checklist = checklist.Of(in)
	v.Checklist.Handover = checklist.HandoverOf(state, v.Keys)
	return nil
}

// portalChecklist reads the checklist. The node keeps track of a domain's keys only once the domain is
// verified, so until then the page asks the domain itself.
func portalChecklist(a *API, c *gin.Context, v *portal.View) error {
	if err := a.readChecklist(c, v, ""); err != nil || v.Pending() == nil || !v.Manages() {
		return err
	}
	if v.Query.Has("unchecked") { // the records are new, and the resolver would remember their absence
		return nil
	}
	ctx, asker := c.Request.Context(), a.Wire.ClientKey(c)
	for i := range v.Checklist.Records {
		record := &v.Checklist.Records[i]
		if record.Key == nil {
			continue
		}
		// A domain that does not answer leaves the record missing, and "Check now" says why.
		if found, _ := a.Keys.Publishes(ctx, asker, v.Checklist.Domain, record.Key.Fingerprint); found {
			record.Status = checklist.Found
		}
	}
	return nil
}

// portalKeyRecords adds the DNS records of endorsed keys. Such a key needs its record before it can
// replace the published key that has endorsed it.
func portalKeyRecords(_ *API, _ *gin.Context, v *portal.View) error {
	for i := range v.Keys {
		if key := &v.Keys[i]; key.Anchor == client.AnchorEndorsement && key.Algorithm == protocol.Ed25519 {
			key.Record = &client.TXTRecord{Name: "_mir-key." + v.Caller.Domain, Value: "mir-key=" + key.Public}
		}
	}
	return nil
}

// recordsPage is GET /portal/dns: the records that an issuer needs, for whoever manages its domain's DNS.
// It needs no log-in, because it shows only what is meant to be published.
func (a *API) recordsPage(c *gin.Context) error {
	if a.Hosted == nil {
		return refusal.ErrNoHome
	}
	c.Writer.Header()["Cache-Control"] = wire.NoStore
	ctx, id, domain := c.Request.Context(), c.Query("issuer"), c.Query("domain")
	state, err := a.Issuers.IssuerState(ctx, id)
	if err != nil {
		return err
	}
	v := &portal.View{
		Query: c.Request.URL.Query(), Now: a.Now(), Issuer: state.Describe(), Caller: hosted.Caller{Issuer: id},
	}
	if v.Hosted, err = a.Hosted.Issuer(ctx, id); err != nil {
		return err
	}
	v.Caller.Domain = state.Domain
	if err := portalKeys(a, c, v); err != nil { // without an organisation, there are no labels or owners
		return err
	}
	if err := a.readChecklist(c, v, c.Query("key")); err != nil {
		return err
	}
	if domain == "" || v.Checklist.Domain != domain {
		return wire.Refuse(http.StatusNotFound, "ask the person who sent you the link for a new one",
			"this issuer is not waiting for records at that domain")
	}
	return a.People.WritePage(c, http.StatusOK, "dns.html", v)
}
