package feed

import (
	"context"
	"errors"

	"mirnode/internal/serving/moderation/restore"
	"mirnode/store/kv"
)

// recordRemoval records in the journal that a webhook is about to be removed.
func (f *Feed) recordRemoval(issuer, id string) error {
	return f.o.Revocations.Record(context.Background(),
		restore.States{restore.Webhook.Key(issuer, id): restore.Ended})
}

// ReapplyRevocations removes the webhooks that Options.Revocations says were removed, and returns how
// many there were. Open does this before it delivers anything. The errors are those of the file.
func (f *Feed) ReapplyRevocations() (removed int, _ error) {
	if !f.o.Revocations.Has(restore.Webhook) {
		return 0, nil
	}
	all, err := f.hooksOf("")
	if err != nil {
		return 0, err
	}
	for _, h := range all {
		if !f.o.Revocations.Ended(restore.Webhook.Key(h.Issuer, h.ID)) {
			continue
		}
		err := f.RemoveWebhook(h.Issuer, h.ID)
		if errors.Is(err, ErrNoWebhook) { // it has not been started
			err = f.db.Update(func(tx kv.Tx) error { return tx.Bucket(hooksBucket).Delete(h.key()) })
		}
		if err != nil {
			return removed, err
		}
		removed++
	}
	return removed, nil
}
