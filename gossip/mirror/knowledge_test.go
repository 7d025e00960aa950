package mirror_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"mirnode/protocol"
)

// A home logs a newsroom's denial among strangers' records, may fork its log, and withholds random
// records. After each random step, a mirror has the denial or knows that it lacks something. Once
// everything is served, both mirrors have the denial. The name of a subtest is its seed.
func TestAMirrorHasADenialOrKnowsOfAGap(t *testing.T) {
	gaps := map[bool]int{} // how often the victim has lacked the denial, by whether the home has forked
	for seed := range uint64(16) {
		runInBubble(t, fmt.Sprint(seed), func(t *testing.T) {
			forks := seed%2 == 0
			p := newGapPlay(t, rand.New(rand.NewPCG(seed, 0)), forks)
			for range 4 {
				p.withholdSome(p.home)
				p.withholdSome(p.peer)
				p.catchUp([]*node{p.peer, p.victim}[p.random.IntN(2)])
				p.check(p.peer)
				if held := p.check(p.victim); !held {
					gaps[forks]++
				}
			}
			p.home.alters(nil)
			p.peer.alters(nil)
			for _, n := range []*node{p.peer, p.victim} {
				p.catchUp(n)
				n.active(p.denial)
				n.wantHeldBack()
			}
			if status := p.victim.logStatus(p.home.origin); status.Frozen && !status.Merged {
				t.Error("the fork is still open, although both branches are served")
			}
		})
	}
	if len(gaps) < 2 {
		t.Errorf("some plays with a fork, and some without, must hide the denial for a while: %v", gaps)
	}
}

// gapPlay is one run. If the home has forked, the victim mirrors the branch without the denial.
type gapPlay struct {
	*world
	random             *rand.Rand
	home, peer, victim *node
	denial             *protocol.Assertion
	records            []protocol.Record // of the branch with the denial
}

func newGapPlay(t *testing.T, random *rand.Rand, forks bool) *gapPlay {
	w := newWorld(t)
	other, home := w.forkingNodes(nil, nil)
	p := &gapPlay{world: w, random: random, home: home, peer: w.node("node2.test"), victim: w.node("node1.test")}
	newsroom, stranger := home.issuer("a newspaper"), home.issuer("a stranger")
	issuers := []protocol.Record{newsroom.record(), stranger.record()}
	p.denial = newsroom.asserts("a video")
	statements := []protocol.Record{p.denial, stranger.asserts("a video"), stranger.asserts("a photo")}
	random.Shuffle(len(statements), func(i, j int) { statements[i], statements[j] = statements[j], statements[i] })
	p.records = slices.Concat(issuers, statements)
	home.appends(p.records...)

	p.withholdSome(home)
	p.withholdSome(p.peer)
	p.peer.knowsOnly(home)
	p.peer.pull(home, home.origin)
	if !forks {
		p.victim.knowsOnly(home, p.peer)
		p.victim.pull(home, home.origin)
		return p
	}
	for _, shared := range issuers[:random.IntN(3)] {
		other.appends(shared)
	}
	other.takes(claim(t, 1))
	p.victim.pull(other, home.origin)
	_ = p.victim.pullsFrom(home) // the error is the fork
	p.victim.frozen(home.origin)
	p.victim.knowsOnly(p.peer)
	p.victim.registry.earlier[home.origin.String()] = home.peer.Verifier
	return p
}

// withholdSome has a node say that it lacks a third of the records, and serve all others.
func (p *gapPlay) withholdSome(n *node) {
	withheld := map[any]bool{}
	for _, record := range p.records {
		withheld[fmt.Sprintf("%x", record.RecordHash())] = p.random.IntN(3) == 0
	}
	n.alters(bodyLines(func(line map[string]any) {
		if withheld[line["record"]] {
			delete(line, "body")
			line["missing"] = true
		}
	}))
}

// catchUp lets some hours pass, and has a mirror ask again for all that it lacks.
func (p *gapPlay) catchUp(n *node) {
	p.clock.move(13 * time.Hour)
	n.retry()
	_ = n.mirror.MergeForks(p.t.Context()) // a branch that cannot be read stays unmerged, which check sees
}

// check requires the denial, or one of the two facts from which coverage concludes that it is partial.
func (p *gapPlay) check(n *node) (held bool) {
	p.t.Helper()
	heldBack, err := n.store.HeldBack(p.t.Context())
	if err != nil {
		p.t.Fatal(err)
	}
	status := n.logStatus(p.home.origin)
	warns := status.Frozen && !status.Merged || slices.Contains(heldBack, status.Origin)
	if _, held = n.knows(p.denial); !held && !warns {
		p.t.Fatalf("%s lacks the denial, and knows of no gap: %+v", n.domain, status)
	}
	return held
}
