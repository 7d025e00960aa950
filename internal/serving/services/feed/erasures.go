package feed

import (
	"fmt"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/moderation/erasure"
	"mirnode/protocol"
)

// erasureAdvice ends each mail about an erasure request.
const erasureAdvice = `
If you or a colleague asked for this, you do not need to do anything.

If not, somebody else has your domain's key, one of your API keys or access
to your account. Link a new key to the domain's key with "mir key rotate",
and then revoke the old one at once with "mir key revoke". That
cancels the request at every server that has not applied it yet.
"mir erasure status" with the request's ID shows which servers have.
`

// ErasureRequested alerts the issuers that watch the request's domain. This node will apply the
// request at due. The events are on disk when it returns.
func (f *Feed) ErasureRequested(r *protocol.ErasureRequest, due time.Time) error {
	_, key := r.Signer()
	what := fmt.Sprintf("%d of its claims", len(r.Claims))
	if r.HasSubject() {
		what = "its claims about one person"
	}
	alert := Alert{
		Type: client.FeedErasure, Data: client.FeedData{Domain: r.Domain, Fingerprint: key, ErasureID: r.ID()},
		Subject: "An erasure was requested for " + r.Domain,
		Text: fmt.Sprintf("%s has asked all servers to erase %s.\nRequest: %s\nKey: %s\nDue at this server: %s\n",
			r.Domain, what, r.ID(), key, due.Format("2006-01-02 15:04 MST")),
	}
	return f.change(func(c *change) error {
		for issuer := range f.watching(r.Domain) {
			if c.isNews(issuer, r.ID()) {
				alert.Advice = erasureAdvice + f.whereDomainIs(issuer, r.Domain)
				c.alert(issuer, alert)
			}
		}
		return nil
	})
}

// noticeAdvice ends each mail about the erasure notices of a domain's node.
const noticeAdvice = `
If the operator of your server did this, you do not need to do anything.

If you do not know this key, somebody else has controlled your DNS or website.
Remove the key, and report it with "mir key compromised". That cancels its
erasures at every server that has not applied them yet. The manual has the
steps, under "Somebody else controlled our DNS or website".
`

// erasureNotice alerts a domain's issuers when a node in its name erases its claims. A node signs a notice
// for each claim, so one key causes at most one alert a day.
func (c *change) erasureNotice(notice *protocol.Erasure, arrived time.Time) {
	if notice.Node != notice.ClaimDomain || erasure.RepeatsRequest(notice) {
		return
	}
	domain, key := notice.Signer()
	alert := Alert{
		Type: client.FeedErasure, Data: client.FeedData{Domain: domain, Fingerprint: key},
		Subject: "A server of " + domain + " is erasing its claims",
		Text: fmt.Sprintf("A server of %s has asked all servers to erase one or more of its claims.\nKey: %s\n",
			domain, key),
	}
	for issuer := range c.f.watching(domain) {
		if c.isNews(issuer, "erasures "+key+" "+arrived.UTC().Format(time.DateOnly)) {
			alert.Advice = noticeAdvice + c.f.whereDomainIs(issuer, domain)
			c.alert(issuer, alert)
		}
	}
}
