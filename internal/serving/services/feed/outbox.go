package feed

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"slices"

	"mirnode/store/kv"
)

// No transaction spans feed.db and the node's other stores, so a crash can come between two writes
// that belong together. This file keeps such a crash from losing a mail or doubling an event.

// unsentMail is a mail that Options.Mail has yet to take. Its JSON is a stored format.
type unsentMail struct {
	Issuer  string `json:"issuer"`
	Subject string `json:"subject"`
	Text    string `json:"text"` // with the placeholders of people.go
	Routine bool   `json:"routine,omitzero"`
}

// saveMails has the change's mails written together with its events.
func (c *change) saveMails() {
	for _, m := range c.mails {
		c.lastID++
		key := binary.BigEndian.AppendUint64(nil, c.lastID)
		c.set(mailsBucket, key, encodeValue(unsentMail{m.issuer, m.subject, m.text(), m.routine}))
	}
}

// sendMails passes the saved mails on, and then deletes them. The caller holds writing.
func (f *Feed) sendMails() error {
	var keys [][]byte
	var mails []unsentMail
	err := f.db.View(func(tx kv.Tx) error {
		return kv.Each(tx.Bucket(mailsBucket), func(key, value []byte) error {
			keys = append(keys, bytes.Clone(key))
			var m unsentMail
			if json.Unmarshal(value, &m) == nil { // a damaged mail must not hold up the others
				mails = append(mails, m)
			}
			return nil
		})
	})
	if err != nil || len(keys) == 0 {
		return err
	}
	for _, m := range mails {
		send := f.o.Mail
		if m.Routine {
			send = f.o.MailNews
		}
		f.warn("an alert could not be sent by email", send(m.Issuer, m.Subject, f.namePeople(m.Issuer, m.Text)))
	}
	return f.db.Update(func(tx kv.Tx) error {
		for _, key := range keys {
			if err := tx.Bucket(mailsBucket).Delete(key); err != nil {
				return err
			}
		}
		return nil
	})
}

// maxReported bounds watch.Reported. A caller repeats only what it had reported just before a crash.
const maxReported = 16

// isNews reports whether something has not been reported to an issuer lately, and notes that it now is.
func (c *change) isNews(issuer, name string) bool {
	reported := c.watch(issuer).Reported
	if slices.Contains(reported, name) {
		return false
	}
	kept := reported[max(0, len(reported)+1-maxReported):]
	c.edit(issuer).Reported = append(slices.Clip(kept), name)
	return true
}
