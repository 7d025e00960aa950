package feed

import (
	"fmt"
	"time"

	"mirnode/client"
)

const waitingEventsText = `%[2]s cannot accept the events of %[1]s yet, because the
domain may already have a subject secret. Another secret would give all your
users new subjects, and you could no longer erase their earlier public events.

If you have moved here, run this in the folder that you have moved with:

  mir issuer events setup %[1]s

Otherwise import your secret with "mir issuer events import-secret FILE". If you
have never had one, run "mir issuer events start --new-secret". You can also do
both on the page "Events" in the portal. Then send the refused events again.
`

// EventsWaiting alerts an issuer that its events are refused until it chooses its subject secret. It does
// so at most once on each day.
func (f *Feed) EventsWaiting(issuer, domain string) error {
	return f.change(func(c *change) error {
		if c.isNews(issuer, client.FeedEventsWaiting+" "+domain+" "+c.now.Format(time.DateOnly)) {
			c.alert(issuer, Alert{
				Type: client.FeedEventsWaiting, Data: client.FeedData{Domain: domain},
				Subject: "Your events are waiting for your subject secret",
				Text:    fmt.Sprintf(waitingEventsText, domain, f.o.Node),
				Advice:  f.checkAt("/events", issuer, "", "mir issuer events show"),
			})
		}
		return nil
	})
}

const vanishedKeyText = `%[2]s cannot accept the events of %[1]s, because the
domain no longer publishes the key that signs them. Put this record back in DNS:

  %[3]s

Until then, your server is told to send its events again later. If you did not
expect this, check who can change your DNS. If you have removed the record on
purpose, run "mir issuer events stop".
`

// EventKeyVanished alerts an issuer that its events are refused until it publishes a key's record again.
// It does so once for each disappearance, and only for the first of those that begin in the same hour.
func (f *Feed) EventKeyVanished(issuer, domain, fingerprint, record string, since time.Time) error {
	hour := since.Truncate(time.Hour).Format(time.DateTime)
	return f.change(func(c *change) error {
		if c.isNews(issuer, client.FeedEventsWaiting+" "+fingerprint+" "+hour) {
			c.alert(issuer, Alert{
				Type: client.FeedEventsWaiting, Data: client.FeedData{Domain: domain, Fingerprint: fingerprint},
				Subject: "Your events are refused, because a DNS record is missing",
				Text:    fmt.Sprintf(vanishedKeyText, domain, f.o.Node, record),
				Advice:  f.checkAt("/events", issuer, "", "mir issuer events show"),
			})
		}
		return nil
	})
}
