package feed

import (
	"slices"

	"mirnode/client"
)

// This file remembers the addresses of removed webhooks, because the access log has only their IDs.

// maxRemoved is how many of an issuer's removed webhooks are remembered.
const maxRemoved = 20

// removedHook is what a watch keeps of a removed webhook. Its JSON is stored.
type removedHook struct {
	ID     string `json:"id"`
	Sealed []byte `json:"sealed"` // as in a hook, but with zeros in place of the secret
}

// rememberAddress adds a webhook's address to its issuer's watch, sealed under the present master
// key. It replaces an earlier entry for the same webhook.
func (f *Feed) rememberAddress(issuer, id, address string) error {
	h := hook{Issuer: issuer, ID: id}
	if err := f.seal(&h, receiver{secret: make([]byte, secretBytes), url: address}); err != nil {
		return err
	}
	return f.change(func(c *change) error {
		w := c.edit(issuer)
		removed := slices.DeleteFunc(slices.Clone(w.Removed), func(r removedHook) bool { return r.ID == id })
		removed = append(removed, removedHook{ID: id, Sealed: h.Sealed})
		w.Removed = removed[max(0, len(removed)-maxRemoved):]
		return nil
	})
}

// resealRemoved seals the addresses again that a replaced master key has sealed. Only Open calls it.
func (f *Feed) resealRemoved() {
	for issuer, w := range f.watches {
		for _, r := range w.Removed {
			if to, former, _ := f.unseal(&hook{Issuer: issuer, ID: r.ID, Sealed: r.Sealed}); former {
				f.warn("the address of a removed webhook could not be kept", f.rememberAddress(issuer, r.ID, to.url))
			}
		}
	}
}

// RemovedWebhooks returns the IDs and URLs of the webhooks that an issuer has removed most recently.
// It leaves out those that the master key does not open.
func (f *Feed) RemovedWebhooks(issuer string) (shown []client.Webhook) {
	f.showing.RLock()
	w := f.watches[issuer]
	f.showing.RUnlock()
	if w == nil {
		return nil
	}
	for _, r := range w.Removed {
		h := hook{Issuer: issuer, ID: r.ID, Sealed: r.Sealed}
		if to, _, err := f.unseal(&h); err == nil {
			shown = append(shown, h.describe(to.url))
		}
	}
	return shown
}
