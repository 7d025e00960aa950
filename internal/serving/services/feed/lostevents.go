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
%s
Send your export again. Events that the server still has are not counted twice.
Then dismiss the notice in the portal, or run "mir watch dismiss lost-events".
Until you do, histories that include your events say that they are partial.
`

const lostRemovalsText = `
It may also have lost your later erasures and undos. First erase those
customers and events again, and undo those lists again.
`

// Restore describes a restore of the node's data.
type Restore struct {
	ID string
	// LostRemovals means that erasures and undos of private events may be lost too.
	LostRemovals bool
}

// ReportRestore alerts the issuers for which keepsPrivate returns true that a restore may have lost
// private events. It reports each restore once, and once more if it turns out to have lost removals.
// keepsPrivate must not call the feed. The errors are its own and those of the file.
func (f *Feed) ReportRestore(r Restore, keepsPrivate func(issuer, domain string) (bool, error)) error {
	withRemovals := encodeValue(r.ID + " with removals")
	report := encodeValue(r.ID)
	if r.LostRemovals {
		report = withRemovals
	}
	return f.change(func(c *change) error {
		var reported bool
		err := f.db.View(func(tx kv.Tx) error {
			last := tx.Bucket(noticesBucket).Get(reportedRestoreKey)
			reported = bytes.Equal(last, report) || bytes.Equal(last, withRemovals)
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
				c.eventsLost(issuer, w.Domain, r.LostRemovals)
			}
		}
		c.set(noticesBucket, reportedRestoreKey, report)
		return nil
	})
}

func (c *change) eventsLost(issuer, domain string, lostRemovals bool) {
	removals := ""
	if lostRemovals {
		removals = lostRemovalsText
	}
	c.edit(issuer).EventsLost = true
	c.raise(issuer, client.AttentionItem{
		Kind: client.AttentionLostEvents, ID: client.AttentionLostEvents, Domain: domain, RepeatRemovals: lostRemovals,
	})
	c.alert(issuer, Alert{
		Type: client.FeedEventsLost, Data: client.FeedData{Domain: domain},
		Subject: "Please send your private events again", Text: fmt.Sprintf(lostEventsText, c.f.o.Node, removals),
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
