package feed

import (
	"time"

	"mirnode/client"
)

// An intruder who replaces a domain's records also ends its issuer's verification. The monitor must not
// start afresh when the issuer returns, or it would forget the intruder's key, or take it for a known one.

// lapse is what the monitor knew about a domain when the issuer's verification ended.
type lapse struct {
	Domain string              `json:"domain"`
	Since  time.Time           `json:"since"`
	Keys   []client.WatchedKey `json:"keys"`
}

// The observations that are read when an issuer returns.
const (
	missedPages   = 10
	missedPerPage = 50
)

// carryOver keeps what the previous watch knew if the issuer has lost its domain, and restores that if
// the issuer has returned to the same domain.
func (w *watch) carryOver(previous *watch) {
	switch lapsed := previous.Lapsed; {
	case w.Domain == "" && previous.Looked:
		w.Lapsed = &lapse{Domain: previous.Domain, Since: previous.Since, Keys: previous.Keys}
	case w.Domain == "":
		w.Lapsed = lapsed
	case lapsed != nil && lapsed.Domain == w.Domain:
		w.Lapsed = lapsed // until the first look-up has caught up
		w.Since = lapsed.Since
		w.Keys = append(w.Keys, lapsed.Keys...)
	}
}

// shownAfterLapse is how long the keys of a lost domain stay on show. An issuer without a domain cannot
// acknowledge them, so they must not ask for a seller's attention for ever.
const shownAfterLapse = 30 * 24 * time.Hour

// isPaused reports whether the issuer has recently lost its domain, and has not verified one since.
func (w *watch) isPaused(now time.Time) bool {
	return w.Domain == "" && w.Lapsed != nil && now.Sub(w.Since) < shownAfterLapse
}

// reportMissed reports the keys that nodes saw while an issuer that has returned was not verified.
func (c *change) reportMissed(issuer string) error {
	if c.watch(issuer).Lapsed == nil {
		return nil
	}
	w := c.edit(issuer)
	w.Lapsed = nil
	w.Looked = true
	cursor := ""
	for range missedPages {
		page, next, err := c.f.o.Store.Observations(c.f.ctx, w.Domain, missedPerPage, cursor)
		if err != nil {
			return unlessLost(err)
		}
		for _, logged := range page {
			c.observation(logged.Observation)
		}
		if cursor = next; cursor == "" {
			break
		}
	}
	return nil
}
