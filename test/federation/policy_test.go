package federation_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
)

const (
	// restPolls is the number of polls of each node during which nothing else is asked of it.
	restPolls = 5
	// pollEvery is the time between two polls of a peer, and pollShortest the shortest with jitter.
	pollEvery    = 500 * time.Millisecond
	pollShortest = pollEvery / 2
)

// routine are the routes that nodes poll for news: logs that grew, and, less often, forks, peers,
// lists of logs, coverage, the heartbeats of indexes, and cosignatures that a peer has not given yet.
// Each node also challenges its own address.
var routine = []string{"/witness/add-checkpoint", "/log/heads", "/log/forks", "/.well-known/mir-node.json",
	"/.well-known/mir.json", "/peers/descriptors", "/log/list", "/log/index", "/coverage", "/node/challenge"}

// TestPoliciesComeToRest runs four nodes that mirror different peers, three of them with
// memberlist. All come to hold what their policies let them. Then they ask each other for nothing but
// news, though some records cannot be verified and some logs are not wanted.
func TestPoliciesComeToRest(t *testing.T) { bubble.Test(t, testPoliciesComeToRest) }

func testPoliciesComeToRest(t *testing.T) {
	const memberlist = clustertest.WithMemberlist
	policies := [][]string{
		{memberlist, "--peers-domains", "node2.test,node3.test"},                              // some
		{memberlist, "--peers-domains", "node1.test,node3.test", "--peers-admission", "open"}, // all that others name
		{memberlist, "--peers-block", "node1.test"},                                           // all but one
		nil, // all
	}
	mirrors := [][]int{{0, 1, 2}, {0, 1, 2, 3}, {1, 2, 3}, {0, 1, 2, 3}}
	w := startWorld(t, cluster.Options{Nodes: 4, Idle: []int{1}, Flags: func(i int) []string {
		return append([]string{"--peers-poll-every", pollEvery.String()}, policies[i]...)
	}})
	holds := func(i int) func(context.Context) error {
		return func(ctx context.Context) error { return w.holdsLogs(ctx, i, mirrors[i]) }
	}
	w.Await("node3 knows node4", func(ctx context.Context) error { return w.holdsLogs(ctx, 2, []int{2, 3}) })
	w.restart(1) // last, so that the others can tell it of all nodes at once
	for i := range mirrors {
		w.Await(w.Node(i).Name+" holds the logs that it wants", holds(i))
	}

	// Claims under a key that is no longer published, and that one node alone has seen, are
	// mirrored and stay in quarantine.
	gone := w.newSigner("gone.example")
	w.Must(w.Partition([][]int{{0}}, cluster.Reset))
	for range 20 {
		w.submit(0, w.claimOf(gone))
	}
	w.Must(cluster.UpdatePublished(w.State().Dir,
		func(p *cluster.Published) error { delete(p.Domains, gone.domain); return nil }), w.Heal())
	for i := range mirrors {
		w.submit(i, w.claims(30)...)
	}
	for i := range mirrors {
		w.Await(w.Node(i).Name+" holds the logs that it wants", holds(i))
	}
	for _, i := range []int{1, 3} {
		w.Await(w.Node(i).Name+" quarantines the claims that it cannot verify", func(ctx context.Context) error {
			peer, err := w.peer(ctx, i, w.Node(0).Domain)
			if err == nil && peer.Quarantined != 20 {
				err = fmt.Errorf("%d are", peer.Quarantined)
			}
			return err
		})
	}
	// No peer has those claims. Once the first node has said so, they no longer hold up its later records.
	w.Await("node1 names a claim that is not published", func(ctx context.Context) error {
		p, err := w.Client(0).Publication(ctx)
		if err == nil && !strings.Contains(strings.Join(p.Reasons, " "), "has not accepted entry") {
			err = fmt.Errorf("got %+v", p)
		}
		return err
	})
	w.submit(0, w.claims(1)...)
	for i := range mirrors {
		w.awaitPublication(i, client.PublicationDone) // until then, a node has questions for its peers
	}
	w.wantRest()

	// New claims still spread.
	w.submit(1, w.claims(1)...)
	for i := range mirrors {
		w.Await(w.Node(i).Name+" holds the new claim", holds(i))
	}
}

// holdsLogs returns an error while the i-th node does not hold exactly the logs of those nodes,
// whole and processed.
func (w *world) holdsLogs(ctx context.Context, i int, of []int) error {
	mirrored, err := w.logs(ctx, i)
	if err != nil {
		return err
	}
	if len(mirrored) != len(of) {
		return fmt.Errorf("it holds %q", slices.Sorted(maps.Keys(mirrored)))
	}
	status, err := w.Operator(i).Status(ctx)
	if err != nil {
		return err
	}
	for _, l := range status.Logs {
		if l.Processed != l.Size {
			return fmt.Errorf("it has processed %d of %d entries of %s", l.Processed, l.Size, l.Origin)
		}
	}
	for _, owner := range of {
		origin := w.origin(owner).String()
		own, err := w.logs(ctx, owner)
		if err != nil {
			return err
		}
		if mirrored[origin].Root != own[origin].Root || own[origin].Size == 0 {
			return fmt.Errorf("it holds %d of %d entries of %s", mirrored[origin].Size, own[origin].Size, origin)
		}
	}
	return nil
}

// asked counts the requests that a node has answered by then, by route.
type asked struct {
	at      time.Time
	routes  map[string]float64
	entries float64 // of all logs that it holds
}

func (w *world) asked(ctx context.Context) (all []asked, err error) {
	for _, i := range w.Running() {
		a := asked{at: time.Now(), routes: make(map[string]float64)}
		metrics, err := w.metrics(ctx, i)
		if err != nil {
			return nil, err
		}
		for series, n := range metrics {
			if strings.HasPrefix(series, "mir_log_entries{") {
				a.entries += n
			}
			if labels, ok := strings.CutPrefix(series, "mir_http_requests_total{"); ok {
				_, route, _ := strings.Cut(labels, `route="`)
				route, _, _ = strings.Cut(route, `"`)
				a.routes[route] += n
			}
		}
		all = append(all, a)
	}
	return all, nil
}

// restAfter is how long after a log grew others may still ask for what is new in it.
const restAfter = 5 * time.Second

// wantRest waits until nodes ask each other for nothing but routine while each is polled restPolls
// times. Then this must last as long again, and no node may be polled more often than it should.
func (w *world) wantRest() {
	w.t.Helper()
	var before []asked
	grew := time.Now() // when a log last grew
	rest := func(strict bool) func(context.Context) error {
		return func(ctx context.Context) error {
			now, err := w.asked(ctx)
			if err != nil {
				return err
			}
			if before == nil {
				before = now
			}
			for i := range now {
				if now[i].entries != before[i].entries { // a node has logged an observation, which is news
					before, grew = now, now[i].at
					return fmt.Errorf("%s holds more entries than before", w.Node(i).Name)
				}
			}
			for i := range now {
				for route, n := range now[i].routes {
					if more := n - before[i].routes[route]; more > 0 && !slices.Contains(routine, route) {
						before = now
						if strict && now[i].at.Sub(grew) > restAfter {
							w.t.Errorf("at rest, %s was asked for %s %g times", w.Node(i).Name, route, more)
						}
						return fmt.Errorf("%s was asked for %s %g times", w.Node(i).Name, route, more)
					}
				}
			}
			for i := range now {
				polls, took := now[i].routes["/log/heads"]-before[i].routes["/log/heads"], now[i].at.Sub(before[i].at)
				others := float64(len(now) - 1)
				// A poll that finds news, as the first one may, also asks for the page after it.
				if most := others * (float64(took/pollShortest) + 2); strict && polls > most {
					w.t.Errorf("%s was polled %g times in %v by %g others", w.Node(i).Name, polls, took, others)
				}
				if polls < restPolls || took < restAfter {
					return fmt.Errorf("%s was polled only %g times", w.Node(i).Name, polls)
				}
			}
			return nil
		}
	}
	w.Await("the nodes come to rest", rest(false))
	before = nil
	w.Await("the nodes stay at rest", rest(true))
}
