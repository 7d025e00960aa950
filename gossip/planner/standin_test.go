package planner_test

import (
	"testing"
	"time"

	"mirnode/gossip/planner"
)

// TestALogWaitsForItsBackedOffNode: only the log's own node has the new entries, and it is backed
// off. Other peers are asked a few times, and the node itself as soon as it may be.
func TestALogWaitsForItsBackedOffNode(t *testing.T) {
	for name, peers := range map[string]string{"few peers": "abcd", "many peers": manyPeers} {
		t.Run(name, func(t *testing.T) {
			p := newHarness(t, planner.Options{PollEvery: time.Hour, BackoffFirst: 30 * time.Second}, peers)
			p.Hinted(p.now, "a", hintOf('a', 5))
			others, failed := 0, false
			for range 3200 {
				for _, pull := range only[planner.Pull](p.pass(10 * time.Millisecond)) {
					switch {
					case pull.Peer != "a":
						others++
						p.end(pull, planner.PullResult{Behind: true})
					case !failed:
						failed = true
						p.end(pull, planner.PullResult{Outcome: planner.Unreachable})
					default:
						p.end(pull, planner.PullResult{Size: 5})
					}
				}
			}
			if others == 0 || others > 6 {
				t.Errorf("other peers were asked %d times, want a few times", others)
			}
			if s, _ := p.Origin(originOf('a')); s.Have != 5 {
				t.Errorf("the log's node was not asked again after its backoff: %+v", s)
			}
		})
	}
}

func TestALogIsPulledAsSoonAsItsNodeIsBack(t *testing.T) {
	p := newHarness(t, planner.Options{PollEvery: time.Hour, BackoffFirst: 30 * time.Second}, "abcd")
	p.PollFailed(p.now, "a")
	p.Hinted(p.now, "", hintOf('a', 5))
	for range 20 {
		for _, pull := range only[planner.Pull](p.pass(100 * time.Millisecond)) {
			p.end(pull, planner.PullResult{Behind: true})
		}
	}
	p.LogsAnswered(p.now, "a", nil, "c")
	if pull := p.pull(p.next()); pull.Peer != "a" {
		t.Errorf("pulled from %s, want the log's own node", pull.Peer)
	}
}
