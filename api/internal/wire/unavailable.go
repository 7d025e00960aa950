package wire

import (
	"errors"
	"sync"
	"time"

	"mirnode/store/kv"
)

// causes logs why requests get 503: each cause once a minute.
type causes struct {
	mu     sync.Mutex
	since  time.Time
	logged map[string]bool
}

// maxCauses bounds the lines of a minute: some causes name a domain that a client chose.
const maxCauses = 5

func (srv *Server) logUnavailable(p *Problem, err error) {
	cause := p.Message
	if errors.Is(err, kv.ErrUnavailable) {
		cause = err.Error() // the database's own words, which clients do not get
	}
	c := &srv.causes
	c.mu.Lock()
	defer c.mu.Unlock()
	if now := srv.Now(); now.Sub(c.since).Abs() >= time.Minute {
		c.since, c.logged = now, map[string]bool{}
	}
	if !c.logged[cause] && len(c.logged) < maxCauses {
		c.logged[cause] = true
		srv.Logger.Warn("requests get 503", "cause", cause)
	}
}
