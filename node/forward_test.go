package node_test

import (
	"net/http"
	"testing"
)

// Only the leader knows the API keys, so a follower must not accept a claim by itself at such a node.
func TestAFollowerTakesClaimsOnlyFromPartners(t *testing.T) {
	s := newShared(t)
	s.config.Submission = "partners"
	leader := s.ready(&child{url: s.run(t).URL()})
	s.config.DataDir = t.TempDir()
	follower := s.ready(&child{url: s.run(t).URL()})
	for _, process := range []*child{leader, follower} {
		status, _, answer := post(t, process.url+"/claims", claim(t, "shop.test", 1).Raw())
		if status != http.StatusUnauthorized {
			t.Error("a claim without an API key:", status, answer)
		}
	}
}
