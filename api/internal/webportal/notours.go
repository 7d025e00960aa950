package webportal

import (
	"cmp"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/api/pages/portal"
	"mirnode/client"
	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/signing/disown"
)

// notOursTab is the page "This key is not ours", to which the alert about a new key leads.
const notOursTab = "not-ours"

// notOurs is what that page shows.
type notOurs struct {
	View                *portal.View
	Domain, Fingerprint string

	Users     []*issuers.State // the other issuers that list the key
	Published bool
	Places    []string  // sentences about where the key is still published
	NextLook  time.Time // when the node asks the domain again
	Use       *client.KeyUse
	Unlisted  bool      // Use counts more records than it lists
	Since     time.Time // the suggested date
	Signers   []string
	Reports   []disown.Report
	Counts    bool   // one of the reports counts
	Uncovered string // says so if the one that gives the date leaves some of the key's records out
}

// Frame returns the page as the portal's frame needs it.
func (n *notOurs) Frame(page portal.Page) *portal.Page {
	page.Data = n.View
	return &page
}

// NodeCanSign reports whether the node has a key for events at the domain in question.
func (n *notOurs) NodeCanSign() bool { return n.View.HasEventKeys && n.Domain == n.View.Caller.Domain }

// notOursPage shows the steps for the key that the query names.
func (a *API) notOursPage(c *gin.Context, v *portal.View) error {
	if !v.Manages() {
		return organisation.ErrOnlyMember
	}
	if err := portalWatched(a, c, v); err != nil {
		return err
	}
	key, err := reportableKey(v)
	if err != nil {
		return err
	}
	report, err := a.keyReport(c, key.Domain, key.Fingerprint)
	if err != nil {
		return err
	}
	use := report.Use
	page := &notOurs{
		View: v, Domain: key.Domain, Fingerprint: key.Fingerprint,
		Places: disown.Places(report, key.Fingerprint), NextLook: report.ExpiresAt,
		Use: use, Unlisted: len(use.Records) < use.Claims+use.Assertions,
		Since:     disown.SuggestedDate(keyend.Earliest(use.Since, key.Seen)),
		Signers:   disown.Signers(report, key.Fingerprint, v.Now),
		Published: disown.IsPublished(report, key.Fingerprint),
		Reports:   disown.Reports(disown.FactsOf(report, key.Fingerprint), true), // the monitor has seen the key
	}
	if page.Users, _, err = a.Directory.UsersOf(c.Request.Context(), key.Domain, key.Fingerprint); err != nil {
		return err
	}
	// The intruder's other keys must not make the work look done.
	page.Reports = slices.DeleteFunc(page.Reports, func(n disown.Report) bool {
		unknownSigner := func(k client.WatchedKey) bool { return k.Fingerprint == n.SignedBy && !k.Known }
		return n.Linked && slices.ContainsFunc(v.Watched, unknownSigner)
	})
	for _, n := range page.Reports {
		if n.CoversAll() {
			page.Counts = true
			page.Uncovered = n.Uncovered(use)
		}
	}
	return a.People.WritePage(c, http.StatusOK, notOursTab+".html", page)
}

// portalReported finds the keys about which the domain has a report, even one that does not count yet.
func portalReported(a *API, c *gin.Context, v *portal.View) error {
	if len(v.Watched) == 0 || v.Caller.Domain == "" {
		return nil
	}
	all, err := a.KeyStatus.Facts(c.Request.Context(), v.Caller.Domain, nil)
	v.Reported = map[string]bool{}
	for i := range all {
		v.Reported[all[i].Fingerprint] = len(all[i].Compromises) > 0
	}
	return err
}

// reportableKey returns the watched key that the query names, with the domain in question. Anybody can
// send an admin a link, so the issuer's own keys are refused.
func reportableKey(v *portal.View) (key client.WatchedKey, _ error) {
	fingerprint := v.Query.Get("key")
	if _, own := v.Hosted.Record.Key(fingerprint); own {
		return key, wire.Refuse(http.StatusNotFound, `if somebody else has it, revoke it under "Signing keys"`,
			"this is one of your team's signing keys")
	}
	for _, key := range v.Watched {
		domain := cmp.Or(v.Query.Get("domain"), key.Domain)
		seenThere := domain == key.Domain || slices.Contains(key.Also, domain)
		if key.Fingerprint == fingerprint && domain != "" && seenThere {
			key.Domain = domain
			return key, nil
		}
	}
	return key, wire.Refuse(http.StatusNotFound,
		`if your verification is paused, choose "Check now" under "Domain and name", and open this link again`,
		"this key has not been seen under your verified domain")
}

// keyReport returns what GET /domains/{domain}/keys would say about a key, without the history.
func (a *API) keyReport(c *gin.Context, domain, fingerprint string) (*client.KeyReport, error) {
	ctx := c.Request.Context()
	found, err := a.Keys.Report(ctx, a.Wire.ClientKey(c), domain)
	if err != nil {
		return nil, err
	}
	encoded, err := json.Marshal(found)
	if err != nil {
		return nil, err
	}
	report := new(client.KeyReport)
	if err := json.Unmarshal(encoded, report); err != nil {
		return nil, err
	}
	if report.KeyFacts, err = a.KeyStatus.Facts(ctx, domain, found.Keys); err != nil {
		return nil, err
	}
	report.Use, err = a.Directory.KeyUse(ctx, domain, fingerprint)
	return report, err
}
