package accounts

import (
	"time"

	"mirnode/store/kv"
)

// mailFailure is the current run of failures of the mail server. It is stored, because a restart
// repairs nothing, and hours can pass before the next mail finds the fault again. The zero value
// means that mail works.
type mailFailure struct {
	Since time.Time `json:"since"`
	Error string    `json:"error"` // the latest, without addresses
}

// The failure is a single sealed document in metaBucket, and is absent while mail works.
const mailFailureTable table[mailFailure] = "meta"

var mailFailureKey = []byte("mail-failure")

func readMailFailure(k *keys, tx kv.Tx) (mailFailure, error) {
	stored, err := mailFailureTable.get(k, tx, mailFailureKey)
	if stored == nil || err != nil {
		return mailFailure{}, err
	}
	return *stored, nil
}

func writeMailFailure(k *keys, tx kv.Tx, f mailFailure) error {
	if f.Since.IsZero() {
		return mailFailureTable.remove(tx, mailFailureKey)
	}
	return mailFailureTable.put(k, tx, mailFailureKey, &f)
}

// loadFailure continues the run of failures, if any, during which the node stopped.
func (c *courier) loadFailure() error {
	return c.db.View(func(tx kv.Tx) (err error) {
		c.saved, err = readMailFailure(c.keys, tx)
		c.status.FailingSince, c.status.Error = c.saved.Since, c.saved.Error
		return err
	})
}

// saveFailure stores the run of failures if it has changed. If that fails, the next mail tries again.
func (c *courier) saveFailure() {
	c.saving.Lock()
	defer c.saving.Unlock()
	c.mu.Lock()
	current := mailFailure{Since: c.status.FailingSince, Error: c.status.Error}
	c.mu.Unlock()
	if current.Since.Equal(c.saved.Since) && current.Error == c.saved.Error {
		return
	}
	if err := c.db.Update(func(tx kv.Tx) error { return writeMailFailure(c.keys, tx, current) }); err != nil {
		c.log.Warn("the status of the mail server could not be stored", "error", err)
		return
	}
	c.saved = current
}
