package feed

import (
	"fmt"

	"mirnode/client"
)

// This file reports trouble with an issuer's verified domain.

const failingDomainText = `The name servers of %s did not answer when %s checked
that the domain still publishes your verification record. The node tries again
every day. If they stay silent for a week, your issuer loses its verification.

Check the domain's registration and its name servers.
`

const lostDomainText = `Readers no longer see %[1]s as the verified domain of your issuer.
This usually means that the TXT record at _mir-verify.%[1]s was removed, or
that the domain's name servers did not answer for a week.

If you did not expect this, check who can change your DNS. Then verify the
domain again, under "Domain and name" in the portal or with
"mir issuer verify-domain".
`

// DomainSilent alerts an issuer that the name servers of its verified domain have stopped answering.
func (f *Feed) DomainSilent(issuer, domain string) error {
	return f.Alert(issuer, Alert{
		Type: client.FeedDomainFailing, Data: client.FeedData{Domain: domain},
		Subject: "The check of " + domain + " is failing", Text: fmt.Sprintf(failingDomainText, domain, f.o.Node),
	})
}

// domainChanged takes the domains in an issuer's previous and present records. One of them
// may be "".
func (c *change) domainChanged(issuer, before, now string) {
	if now != "" {
		c.withdraw(issuer, client.AttentionDomainLost)
		return
	}
	c.raise(issuer, client.AttentionItem{
		Kind: client.AttentionDomainLost, ID: client.AttentionDomainLost, Domain: before,
	})
	c.alert(issuer, Alert{
		Type: client.FeedDomainLost, Data: client.FeedData{Domain: before},
		Subject: "Your issuer is no longer verified by " + before, Text: fmt.Sprintf(lostDomainText, before),
	})
}
