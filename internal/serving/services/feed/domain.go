package feed

import (
	"fmt"
	"time"

	"mirnode/client"
)

// This file reports trouble with an issuer's verified domain.

const failingDomainText = `The name servers of %s did not answer when %s checked
that the domain still publishes your verification record. The server tries again
every day. If they stay silent for a week, your verification is paused.

Check the domain's registration and its name servers.
`

const lostDomainText = `Readers no longer see %[1]s as your verified domain.
This usually means that the TXT record at _mir-verify.%[1]s was removed, or
that the domain's name servers did not answer for a week.

If you did not expect this, check who can change your DNS. Then put the same
record back. You can find it under "Domain and name" in the portal, or with
"mir issuer verify-domain %[1]s".

If the record returns within 30 days, the verification resumes by itself. Your
domain keeps its age, and whatever you sign in the meantime counts as its own.
To resume it at once, choose "Check now" on that page, or add --check to that
command. You then get alerts about any keys that appeared in the meantime.
`

func (f *Feed) whereDomainIs(issuer, domain string) string {
	return f.checkAt("/domain", issuer, "", "mir domain check "+domain)
}

// DomainSilent alerts an issuer that the name servers of its verified domain have stopped answering.
func (f *Feed) DomainSilent(issuer, domain string) error {
	return f.Alert(issuer, Alert{
		Type: client.FeedDomainFailing, Data: client.FeedData{Domain: domain},
		Subject: "The check of " + domain + " is failing", Text: fmt.Sprintf(failingDomainText, domain, f.o.Node),
		Advice: f.whereDomainIs(issuer, domain),
	})
}

const unusableDocumentText = `Servers cannot read a key in https://%[1]s/.well-known/mir.json.
They accept no new claims with that key until you correct the document. If you
have not done so seven days after they last read the key, it counts as removed.

This command shows the mistake:

  mir domain check %[1]s

If you meant to remove the key, delete its whole entry from the document.
`

// DocumentUnusable alerts issuers that a known key is in an unusable part of a domain's mir.json. It skips
// those that are not verified by the domain at this node, and those that were told within the last day.
func (f *Feed) DocumentUnusable(domain string, issuers []string) error {
	return f.change(func(c *change) error {
		for _, issuer := range issuers {
			if w := c.watch(issuer); w.Domain != domain || c.now.Sub(w.SlipTold) < 24*time.Hour {
				continue
			}
			c.edit(issuer).SlipTold = c.now
			c.alert(issuer, Alert{
				Type: client.FeedDomainFailing, Data: client.FeedData{Domain: domain},
				Subject: "The mir.json of " + domain + " has a mistake",
				Text:    fmt.Sprintf(unusableDocumentText, domain),
			})
		}
		return nil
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
		Subject: "You are no longer verified by " + before, Text: fmt.Sprintf(lostDomainText, before),
		Advice: c.f.whereDomainIs(issuer, before),
	})
}

const unanchoredAdvice = `
Readers now see a warning on anything that these keys sign, and the keys cannot
withdraw your earlier statements. This happens when a TXT record at _mir-key is
removed: its key stops counting, and so does every key that it has approved.

Approve each key again with a key that your domain still publishes, or publish
it. That also covers what the key has signed in the meantime.
`

// KeysUnanchored alerts an issuer that its domain no longer vouches for some of its signing keys. The
// events are on disk when it returns. It does nothing for an issuer whose home is another node.
func (f *Feed) KeysUnanchored(issuer, domain string, fingerprints []string) error {
	return f.change(func(c *change) error {
		for _, fingerprint := range fingerprints {
			c.alert(issuer, Alert{
				Type: client.FeedKeyUnanchored, Data: client.FeedData{Domain: domain, Fingerprint: fingerprint},
				Subject: "A signing key no longer counts for " + domain,
				Text:    domain + " no longer vouches for the " + keyOf(fingerprint) + ".\n",
				Advice:  unanchoredAdvice + f.whereKeysAre(issuer),
			})
		}
		return nil
	})
}
