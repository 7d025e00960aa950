package feed

import (
	"fmt"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

// This file reports the notices and revocations of a domain's keys. Any node accepts them without an account,
// so the domain's issuers would not hear of them otherwise. A notice is reported whether or not it counts,
// because it may begin to count later.

const reportedKeyAdvice = `
If you or a colleague did this on purpose, there is nothing to do.

If the report counts, nothing that the key has signed since that time is
given as your word. If the report is wrong, ask whoever made it to correct
its date, and then replace the key.
`

const revokedKeyAdvice = `
If you or a colleague did this, remove the key from your DNS and mir.json.

If not, and the key is yours, somebody else has the key or its prepared
revocation. Follow "Our key was stolen" in the manual.

A revocation can cancel the key's notices about earlier thefts.
"mir domain check" with your domain and --node shows which ones still count.
`

func (c *change) keyReported(notice *protocol.KeyCompromise, arrived time.Time) {
	domain, signer := notice.Signer()
	c.alertAboutKey(arrived, Alert{
		Type: client.FeedDomainKeyReported,
		Data: client.FeedData{
			Domain: domain, Fingerprint: notice.Compromised, ReportedBy: signer, Since: notice.Since,
		},
		Subject: "A key of your domain was reported as compromised", Advice: reportedKeyAdvice,
		Text: fmt.Sprintf("The %s has reported the %s\nas stolen, or as not belonging to %s, since %s.\n",
			keyOf(signer), keyOf(notice.Compromised), domain, notice.Since.UTC().Format(mailTime)),
	})
}

func (c *change) domainKeyRevoked(r *protocol.KeyRevocation, arrived time.Time) {
	c.alertAboutKey(arrived, Alert{
		Type: client.FeedDomainKeyRevoked, Data: client.FeedData{Domain: r.Domain, Fingerprint: r.Fingerprint},
		Subject: "A key was revoked for your domain", Advice: revokedKeyAdvice,
		Text: fmt.Sprintf("The %s can no longer sign for %s.\n", keyOf(r.Fingerprint), r.Domain),
	})
}

// alertAboutKey alerts the issuers that watch the alert's domain. A stranger's node can log records about
// invented keys, so those that name no key that the monitor remembers cause one alert of each type a day.
func (c *change) alertAboutKey(arrived time.Time, a Alert) {
	for issuer := range c.f.watching(a.Data.Domain) {
		w := c.watch(issuer)
		remembers := func(key string) bool { return w.key(key) != nil || slices.Contains(w.Own, key) }
		isFamiliar := remembers(a.Data.Fingerprint) || remembers(a.Data.ReportedBy)
		if isFamiliar || c.isNews(issuer, a.Type+" "+arrived.UTC().Format(time.DateOnly)) {
			c.alert(issuer, c.addressedTo(issuer, a, arrived))
		}
	}
}

// addressedTo completes the mail about a key's end for one issuer, or drops it if that issuer has just been told.
func (c *change) addressedTo(issuer string, a Alert, arrived time.Time) Alert {
	key := a.Data.Fingerprint
	if slices.Contains(c.watch(issuer).Own, key) {
		a.Text += "This is one of your team's signing keys.\n"
	} else {
		a.Text += "Its fingerprint is " + key + ".\n"
	}
	a.Advice += c.f.whereDomainIs(issuer, a.Data.Domain)
	if a.Type == client.FeedDomainKeyReported {
		action := keyAction{Arrived: arrived, End: a.Data.Since, Stolen: true}
		if c.continuesAction(issuer, key, action) {
			a.Subject = ""
		} else {
			c.noteAction(issuer, key, action)
		}
	}
	return a
}
