package federation_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
)

var soakOutages = flag.Int("soak-outages", 0, "how many outages TestOutagesOnBadLinks plays")

const (
	// chainNodes is the number of nodes, each of which names only its neighbours. The first is the issuer's home.
	chainNodes = 5
	// recoveryTime is longer than the longest pause before a node asks a failed peer again.
	recoveryTime = 7 * time.Minute
)

// badLinks is a chain of nodes with default timers, on links that are slow and lose packets.
type badLinks struct {
	*world
	random *rand.Rand
	news   *crowdIssuer
}

// TestOutagesOnBadLinks signs a denial during each outage. Every node that can still reach the denial's
// home must get it during the outage, and all others afterwards, without any operator's help. The seed
// chooses the links and the outages, but not which packets are lost.
func TestOutagesOnBadLinks(t *testing.T) {
	if *soakOutages == 0 {
		t.Skip("it takes about a minute for each outage: run `make soak-links`")
	}
	w := startWorld(t, cluster.Options{Nodes: chainNodes, Flags: chainWithDefaultTimers})
	b := &badLinks{world: w, random: rand.New(rand.NewPCG(*soakSeed, 0)), news: w.newNewsroom("herald.test")}
	b.spoilLinks()
	b.awaitEverywhere(b.deny())
	outages := []func() (denial string){b.killANode, b.cutANodeOff, b.firewallTheHome, b.rebootTheHomeAlone, b.breakADownload}
	for n := range *soakOutages {
		if n%len(outages) == 0 {
			b.random.Shuffle(len(outages), func(i, j int) { outages[i], outages[j] = outages[j], outages[i] })
		}
		began := time.Now()
		denial := outages[n%len(outages)]()
		lasted := time.Since(began)
		b.spoilLinks()
		b.awaitEverywhere(denial)
		b.eventually("all nodes hold the same logs", b.agree)
		b.awaitPublication(0, client.PublicationDone)
		t.Logf("outage %d of seed %d lasted %.0f s, and the recovery took %.0f s", n, *soakSeed, lasted.Seconds(),
			(time.Since(began) - lasted).Seconds())
	}
	b.wantNoForks()
	for node := range chainNodes {
		b.wantNoAccusation(node)
	}
}

// chainWithDefaultTimers replaces a cluster's quick settings with those that `mir setup` leaves.
func chainWithDefaultTimers(node int) []string {
	var neighbours []string
	for _, peer := range []int{node - 1, node + 1} {
		if peer >= 0 && peer < chainNodes {
			neighbours = append(neighbours, fmt.Sprintf("node%d.test", peer+1))
		}
	}
	return []string{
		"--peers-domains=" + strings.Join(neighbours, ","), "--peers-admission=transitive", "--peers-poll-every=10s",
		"--discovery-failure-ttl=5s", manyPictures,
	}
}

// spoilLinks ends all cuts, and gives each link a new rate, delay and loss.
func (b *badLinks) spoilLinks() {
	b.Must(b.Heal())
	for one := range chainNodes {
		for other := range one {
			shape := cluster.Shape{Kbit: 128 << b.random.IntN(5), Loss: 0.03 * b.random.Float64()}
			delay := time.Duration(10+b.random.IntN(140)) * time.Millisecond
			b.Must(b.ShapeLink(one, other, shape), b.DelayLink(one, other, delay))
		}
	}
}

func (b *badLinks) deny() (id string) {
	return b.news.mustAssert(protocol.NotIssuedBy, fileOf(b.world, fmt.Sprint("fake ", b.random.Uint64())))
}

// eventually is Await with the patience that default timers need.
func (b *badLinks) eventually(what string, condition func(context.Context) error) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.t.Context(), recoveryTime)
	defer cancel()
	for err := condition(ctx); err != nil; err = condition(ctx) {
		if !wait.For(ctx, time.Second/2) {
			b.t.Fatalf("%s: not after %v: %v", what, recoveryTime, err)
		}
	}
}

// awaitEverywhere waits until all nodes but the excepted ones serve an assertion.
func (b *badLinks) awaitEverywhere(id string, except ...int) {
	b.t.Helper()
	for node := range chainNodes {
		if slices.Contains(except, node) {
			continue
		}
		b.eventually(b.Node(node).Name+" has the denial", func(ctx context.Context) error {
			_, err := b.Client(node).Assertion(ctx, id)
			return err
		})
	}
}

func (b *badLinks) killANode() string {
	node := 1 + b.random.IntN(chainNodes-1)
	b.t.Logf("%s is killed", b.Node(node).Name)
	b.Must(b.Kill(node))
	denial := b.deny()
	b.awaitEverywhere(denial, node)
	b.restart(node)
	return denial
}

func (b *badLinks) cutANodeOff() string {
	node := 1 + b.random.IntN(chainNodes-1)
	b.t.Logf("%s is cut off", b.Node(node).Name)
	b.Must(b.Partition([][]int{{node}}, cluster.Silent))
	denial := b.deny()
	b.awaitEverywhere(denial, node)
	return denial
}

func (b *badLinks) firewallTheHome() string {
	b.t.Log("the home can only dial out")
	for node := 1; node < chainNodes; node++ {
		b.Must(b.RefuseCalls(node, 0))
	}
	denial := b.deny()
	b.awaitPublication(0, client.PublicationFailed)
	return denial
}

func (b *badLinks) rebootTheHomeAlone() string {
	b.t.Log("the home reboots while it is cut off")
	b.awaitCosignature(0, 1)
	b.Must(b.Partition([][]int{{0}}, cluster.Silent), b.Stop(0))
	b.restart(0)
	return b.deny()
}

func (b *badLinks) breakADownload() string {
	b.t.Log("the home's connections are reset while its peer downloads pictures at 64 kbit/s")
	b.Must(b.ShapeLink(0, 1, cluster.Shape{Kbit: 64}))
	early := b.news.publishPictures(b.random, 50)
	b.news.publishPictures(b.random, 150)
	b.awaitAssertion(1, early)
	b.Must(b.Partition([][]int{{0}}, cluster.Reset))
	return b.deny()
}
