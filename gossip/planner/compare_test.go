package planner_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"mirnode/gossip/planner"
)

// manyPeers are 60 peers, about as many as a node has in a run of the conformance suite.
const manyPeers = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ01234567"

// polled returns how often each peer is polled among actions.
func polled(actions []planner.Action) map[planner.PeerID]int {
	count := map[planner.PeerID]int{}
	for _, poll := range only[planner.Poll](actions) {
		count[poll.Peer]++
	}
	return count
}

// rootHint is a hint that the log of peer a has five entries and this root.
func rootHint(root byte) []planner.Hint {
	return []planner.Hint{{Origin: originOf('a'), Size: 5, Root: [4]byte{root}}}
}

func TestEveryPeerIsPolledInEveryRound(t *testing.T) {
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 2))
		p := &harness{Planner: planner.New("self", planner.Options{PollEvery: time.Second}, random), t: t, now: t0}
		p.SetPeers(p.now, infosOf(manyPeers))
		for round := range 3 {
			if count := polled(p.pass(33 * time.Second)); len(count) != len(manyPeers) {
				t.Fatalf("seed %d, round %d: polled %d of %d peers", seed, round, len(count), len(manyPeers))
			}
		}
	}
}

// TestPeersThatAreDownDoNotTakeAllPolls: while the round passes through them, one peer that answers
// is still polled at its interval.
func TestPeersThatAreDownDoNotTakeAllPolls(t *testing.T) {
	p := newHarness(t, planner.Options{}, manyPeers)
	answers := 0
	for end := p.now.Add(2 * time.Hour); p.now.Before(end); {
		actions, wake := p.Next(p.now)
		for _, poll := range only[planner.Poll](actions) {
			if poll.Peer >= "x" {
				answers++
				p.LogsAnswered(p.now, poll.Peer, nil, "c")
			} else {
				p.PollFailed(p.now, poll.Peer)
			}
		}
		p.now = wake.Add(time.Nanosecond)
	}
	if answers < 650 {
		t.Errorf("%d polls were answered in two hours, want about one every ten seconds", answers)
	}
}

// TestCheckpointsAreListedAgain: a cursor hides the checkpoints that could not be compared when the
// peer showed them, so that every peer must be asked for all of them from time to time.
func TestCheckpointsAreListedAgain(t *testing.T) {
	p := newHarness(t, planner.Options{}, "abc")
	for range 3 {
		polls := only[planner.Poll](p.pass(11 * time.Minute))
		for _, peer := range []planner.PeerID{"a", "b", "c"} {
			if !slices.Contains(polls, planner.Poll{Peer: peer}) {
				t.Errorf("%s was not asked for all its checkpoints in eleven minutes", peer)
			}
		}
		if all := slices.DeleteFunc(polls, func(poll planner.Poll) bool { return poll.Since != "" }); len(all) > 6 {
			t.Errorf("%d polls in eleven minutes had no cursor", len(all))
		}
	}
}

func TestARootThatWasHintedEarlyIsChecked(t *testing.T) {
	p := newHarness(t, planner.Options{PollEvery: time.Hour}, "abc")
	p.Hinted(p.now, "a", rootHint(1))
	pull := p.pull(p.next())
	p.Hinted(p.now, "b", rootHint(2)) // b has finished its pull first, and got another history
	p.Hinted(p.now, "c", rootHint(1))
	p.Grew(p.now, originOf('a'), 5, [4]byte{1}, false)
	p.end(pull, planner.PullResult{Size: 5})
	if count := polled(p.pass(5 * time.Second)); len(count) != 1 || count["b"] != 1 {
		t.Errorf("polled %v, want b once, whose hint had another root", count)
	}
}

func TestAnotherRootIsCheckedLaterIfNotNow(t *testing.T) {
	for name, hinted := range map[string]func(p *harness){
		"the log's node has just hinted one too": func(p *harness) {
			p.Hinted(p.now, "a", rootHint(2))
			p.next()
			p.Hinted(p.now, "b", rootHint(2))
		},
		"the peer is backed off": func(p *harness) {
			p.PollFailed(p.now, "b")
			p.PollFailed(p.now, "c")
			p.Hinted(p.now, "c", nil) // uses up the probes of backed-off peers
			p.Hinted(p.now, "b", rootHint(2))
		},
		"an earlier poll is in flight": func(p *harness) {
			p.Reset(p.now, "b")
			p.Next(p.now)
			p.Hinted(p.now, "b", rootHint(2))
			p.Next(p.now)
			p.LogsAnswered(p.now, "b", nil, "c")
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newHarness(t, planner.Options{PollEvery: time.Hour, Neighbours: 2}, manyPeers)
			p.Grew(p.now, originOf('a'), 5, [4]byte{1}, false)
			p.pass(time.Second)
			hinted(p)
			if count := polled(p.pass(5 * time.Second)); count["b"] != 1 {
				t.Errorf("polled %v, want b once, whose hint had another root", count)
			}
		})
	}
}

func TestForgedRootsCauseFewPollsAndHideNoPeer(t *testing.T) {
	p := newHarness(t, planner.Options{PollEvery: time.Hour}, manyPeers)
	p.Grew(p.now, originOf('a'), 5, [4]byte{1}, false)
	var actions []planner.Action
	for range 600 {
		for _, name := range manyPeers {
			p.Hinted(p.now, planner.PeerID(name), rootHint(2))
		}
		actions = append(actions, p.pass(100*time.Millisecond)...)
	}
	if polls, peers := len(only[planner.Poll](actions)), len(polled(actions)); polls > 125 || peers != len(manyPeers) {
		t.Errorf("a minute of forged hints caused %d polls of %d peers, want two a second, of all peers", polls, peers)
	}
}
