package server

import (
	"errors"
	"fmt"
	"time"
)

// retryGap is the least time between two attempts that Retry causes. Operators repeat `mir setup`,
// and Let's Encrypt forgives one failed validation in this time.
const retryGap = 12 * time.Minute

// Retry ends the pause after a failed order, if the node's name now leads to this node. visit must
// connect to the node's public address. The error says why the pause goes on. Unlike Reload, Retry is
// safe to call in a loop, because it respects the authority's limits.
func (c *Certificates) Retry(visit func()) error {
	if c.ordering == nil || c.Doubt() == "" {
		return errors.New("no order for a certificate has failed")
	}
	o := c.ordering
	// The visit fails without a certificate, so what counts is that its handshake arrives here.
	before := o.handshakes.Load()
	visit()
	if o.handshakes.Load() == before {
		return fmt.Errorf("%s does not lead to this node yet", o.Host)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.Now().Before(o.noRetryBefore) {
		return fmt.Errorf("the authority limits failed attempts, so try again after %s UTC",
			o.noRetryBefore.UTC().Format(time.DateTime))
	}
	o.noRetryBefore = o.Now().Add(retryGap)
	c.Reload()
	return nil
}

// holdRetries makes Retry refuse for at least the given time.
func (o *ordering) holdRetries(pause time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if until := o.Now().Add(pause); until.After(o.noRetryBefore) {
		o.noRetryBefore = until
	}
}
