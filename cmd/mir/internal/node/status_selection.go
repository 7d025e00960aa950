package node

import (
	"strings"

	"mirnode/internal/base/amount"
)

// selection shows which claims a partial node keeps.
func (s *screen) selection() {
	kept := s.Node.Storage.Selection
	if kept == nil {
		return
	}
	claims := "all claims"
	if kept.AssertionsOnly {
		claims = "no claims"
	}
	if len(kept.Domains) > 0 {
		claims = "the claims of " + strings.Join(kept.Domains, ", ")
	}
	if kept.Days > 0 {
		claims += " for " + amount.Count(kept.Days, "day")
	}
	s.Addf("keeps", "its own log and all assertions; from other nodes, %s", claims)
	switch {
	case kept.EntriesLeft > 0:
		s.Addf("fetching", "claims that it left out earlier; %d log entries remain", kept.EntriesLeft)
	case kept.Widening:
		s.Add("fetching", "claims that it left out earlier; it is waiting for peers that have them")
	}
}
