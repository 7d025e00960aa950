package api

import (
	"sync"
	"time"
)

// causes logs why requests get 503: each cause once a minute.
type causes struct {
	mu     sync.Mutex
	since  time.Time
	logged map[string]bool
}

// maxCauses bounds the lines of a minute: some causes name a domain that a client chose.
const maxCauses = 5

func (a *API) logUnavailable(p *problem) {
	c := &a.causes
	c.mu.Lock()
	defer c.mu.Unlock()
	if now := a.Now(); now.Sub(c.since).Abs() >= time.Minute {
		c.since, c.logged = now, map[string]bool{}
	}
	if !c.logged[p.message] && len(c.logged) < maxCauses {
		c.logged[p.message] = true
		a.Logger.Warn("requests get 503", "cause", p.message)
	}
}
