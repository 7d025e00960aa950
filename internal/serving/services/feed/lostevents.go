package feed

import (
	"bytes"
	"fmt"

	"mirnode/client"
	"mirnode/store/kv"
)

// Peers cannot return private events after a restore, and the log's commitments do not say whose
// they were. So every issuer that keeps private events is asked to send them again.

// reportedRestoreKey holds, among the notices, the ID of the last restore that was reported.
var reportedRestoreKey = []byte("restore")

const lostEventsText = `%s was restored from a backup, so it may have lost the private
events that you sent after that backup. No other server has a copy of them.

Send your export again. Events that the server still has are not counted twice.
Then dismiss the notice in the portal, or run "mir watch dismiss lost-events".
Until you do, histories that include your events say that they are partial.
`

// ReportRestore alerts the issuers for which keepsPrivate returns true that the restore with this
// ID may have lost private events. It reports each restore once, however often it is called.
// keepsPrivate must not call the feed. The errors are its own and those of the file.
func (f *Feed) ReportRestore(id string, keepsPrivate func(issuer, domain string) (bool, error)) error {
	return f.change(func(c *change) error {
		var reported bool
		err := f.db.View(func(tx kv.Tx) error {
			reported = bytes.Equal(tx.Bucket(noticesBucket).Get(reportedRestoreKey), encodeValue(id))
			return nil
		})
		if err != nil || reported {
			return err
		}
		for issuer, w := range f.watches {
			affected, err := keepsPrivate(issuer, w.Domain)
			if err != nil {
				return err
			}
			if affected && w.Sequence > 0 {
				c.eventsLost(issuer, w.Domain)
			}
		}
		c.set(noticesBucket, reportedRestoreKey, encodeValue(id))
		return nil
	})
}

func (c *change) eventsLost(issuer, domain string) {
	c.edit(issuer).EventsLost = true
	c.raise(issuer, client.AttentionItem{
		Kind: client.AttentionLostEvents, ID: client.AttentionLostEvents, Domain: domain,
	})
	c.alert(issuer, Alert{
		Type: client.FeedEventsLost, Data: client.FeedData{Domain: domain},
		Subject: "Please send your private events again", Text: fmt.Sprintf(lostEventsText, c.f.o.Node),
		Advice: c.f.whereToLook(issuer),
	})
}

// EventsLost reports whether an issuer has yet to dismiss the item of [Feed.ReportRestore]. It only
// reads memory.
func (f *Feed) EventsLost(issuer string) bool {
	f.showing.RLock()
	defer f.showing.RUnlock()
	w := f.watches[issuer]
	return w != nil && w.EventsLost
}
