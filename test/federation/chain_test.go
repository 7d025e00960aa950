package federation_test

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
)

// chainLength is the number of nodes in the chain.
const chainLength = 5

// chainFlags make the i-th node name only its neighbours.
func chainFlags(i int, admission string) []string {
	var neighbours []string
	for _, n := range []int{i - 1, i + 1} {
		if n >= 0 && n < chainLength {
			neighbours = append(neighbours, fmt.Sprintf("node%d.test", n+1))
		}
	}
	return []string{
		"--peers-domains=" + strings.Join(neighbours, ","), "--peers-admission=" + admission,
		"--peers-poll-every=250ms", "--peers-stale-after=6s",
	}
}

// awaitCoverage waits until a look-up at the i-th node has this state and draws on so many logs.
func (w *world) awaitCoverage(i int, state string, logs int) {
	w.t.Helper()
	w.Await(w.Node(i).Name+" is "+state, func(ctx context.Context) error {
		l, err := w.Client(i).LookUp(ctx, strings.Repeat("0", 64), "")
		if err == nil && (l.Coverage == nil || l.Coverage.State != state || l.Coverage.Logs != logs) {
			details, _ := w.Client(i).Coverage(ctx) // it only adds to the message
			err = fmt.Errorf("its coverage is %+v: %+v", l.Coverage, details)
		}
		return err
	})
}

// wantText fails unless the answer to a request has status 200 and contains each of the texts.
func (w *world) wantText(node *client.Client, r client.Request, texts ...string) {
	w.t.Helper()
	answer, err := node.Do(w.t.Context(), r)
	w.Must(err)
	for _, text := range texts {
		if answer.Status != http.StatusOK || !strings.Contains(string(answer.Body), text) {
			w.t.Errorf("%s has status %d and must contain %s: %s", r.Path, answer.Status, text, answer.Body)
		}
	}
}

// TestChainOfFive has five nodes that each name only their neighbours.
func TestChainOfFive(t *testing.T) { bubble.Test(t, testChainOfFive) }

func testChainOfFive(t *testing.T) {
	const first, last = 0, chainLength - 1
	d := desk{dir: t.TempDir(), world: startWorld(t, cluster.Options{
		Nodes: chainLength, Flags: func(i int) []string { return chainFlags(i, "transitive") },
	})}
	d.Must(d.Cut(first, last, cluster.Reset)) // a relayed log must not need its own node
	story := d.assert(first)
	d.write("fake.txt", "a fake")
	d.write("other.txt", "another file")
	d.says(first, true, `assertion_`, "assert", "fake.txt", "--type", "NOT_ISSUED_BY")
	claim := d.submit(last, d.claims(1)...)[0].claim

	// The denial is found at the other end.
	d.says(last, true, "says this file is not theirs", "lookup", "fake.txt")
	d.awaitClaims([]int{first}, claim)
	d.awaitCoverage(last, client.CoverageCurrent, chainLength)
	d.says(last, false, "This exact file is not on record", "lookup", "other.txt")
	d.says(last, true, `(?s)says this file is not theirs.*\nPROVED: .*node1.test/mir-dev: complete.*node5.test/mir-dev: complete[^\n]*\n +limit`,
		"lookup", "fake.txt", "--prove")
	d.says(last, false, "PROVED: nothing is on record", "lookup", "other.txt", "--prove", "--log", "node1.test")
	d.explainsVerdicts(last, story)
	details, err := d.Client(last).Coverage(t.Context())
	d.Must(err)
	var sources []string
	for _, l := range details.Logs {
		sources = append(sources, l.Source)
	}
	if want := []string{"relayed", "relayed", "relayed", "named", "own"}; !slices.Equal(sources, want) {
		t.Errorf("the logs come from %v, want %v", sources, want)
	}
	// Quorums are made of peers, and the nodes of relayed logs are none.
	if all, err := d.Client(last).Peers(t.Context()); err != nil || len(all.Peers) != 1 {
		t.Errorf("the peers are %+v, %v", all, err)
	}

	// The chain breaks in the middle, with no way round. The last node is in sync with its only peer, and
	// knows all the same.
	d.Must(d.Partition([][]int{{0, 1}, {2, 3, 4}}, cluster.Reset))
	d.write("later.txt", "a later fake")
	d.says(first, true, `assertion_`, "assert", "later.txt", "--type", "NOT_ISSUED_BY")
	d.awaitCoverage(last, client.CoverageStale, chainLength)
	d.says(last, false, "2 of 5 servers are silent", "lookup", "later.txt")

	// A node that is cut off says so in every answer, also after a restart.
	d.Must(d.Partition([][]int{{0, 1}, {2, 3}, {last}}, cluster.Reset))
	d.says(last, true, "4 of 5 nodes silent", "status", "--verbose")
	d.Await("the lag counts from the last contact", func(ctx context.Context) error {
		values, err := d.metrics(ctx, last)
		if lag := values[`mir_peer_lag_seconds{peer="node4.test"}`]; err == nil && lag < 2 {
			err = fmt.Errorf("the lag is %v", lag)
		}
		return err
	})
	d.wantStaleAnswers(last, story, claim.ID())
	d.Must(d.Stop(last), d.Start(t.Context(), last))
	d.awaitCoverage(last, client.CoverageStale, chainLength)

	d.Must(d.Heal())
	d.says(last, true, "says this file is not theirs", "lookup", "later.txt")
	d.awaitCoverage(last, client.CoverageCurrent, chainLength)

	// The first node begins its next log.
	d.Must(d.Stop(first))
	d.nextLog(first, 2, chainFlags(first, "transitive")...)
	d.awaitClaims([]int{last}, d.submit(first, d.claims(1)...)[0].claim)
	d.awaitCoverage(last, client.CoverageCurrent, chainLength+1)

	// It becomes a stranger whom only an open policy admits, and falls silent. That affects only its own issuers.
	d.Must(d.Stop(1), d.SetFlags(1, append(chainFlags(1, "open")[1:], "--peers-domains=node3.test")...))
	d.restart(1)
	d.Must(d.Stop(first))
	d.says(last, true, `file is theirs\n(?s:.*)has lost touch with the home server`, "lookup", "story.txt")
	d.awaitCoverage(last, client.CoverageCurrent, chainLength+1)
	d.says(last, false, "This exact file is not on record", "lookup", "other.txt")

	// With an allowlist, the last node stops following the other logs, and says that it lacks their records.
	d.Must(d.Stop(last), d.SetFlags(last, chainFlags(last, "allowlist")...))
	d.restart(last)
	d.submit(2, d.claims(1)...)
	d.awaitCoverage(last, client.CoveragePartial, chainLength+1)
	d.says(last, false, "This server lacks some records", "lookup", "other.txt")
}

// wantStaleAnswers checks each kind of answer of a node that is out of date.
func (d desk) wantStaleAnswers(i int, assertion, claim string) {
	d.t.Helper()
	const member, headline = `"coverage":{"state":"stale","logs":5,"currentAsOf":"`, "This server has been out of date since"
	node, hash := d.Client(i), strings.Repeat("0", 64)
	for _, r := range []client.Request{
		{Path: "/assertions", Query: url.Values{"hash": {hash}}},
		{Path: "/assertions", Query: url.Values{"similar": {"ISCC:EEA4GQZQTY6J5DTH"}}},
		{Path: "/assertions/" + assertion},
		{Path: "/claims/" + claim},
		{Path: "/claims", Query: url.Values{"subject": {hash}}},
	} {
		d.wantText(node, r, member)
	}
	issuer, apiKey, err := d.Operator(i).CreateIssuer(d.t.Context(), "A reader")
	d.Must(err)
	key, err := node.WithAPIKey(apiKey).NewAPIKey(d.t.Context(), issuer.ID,
		client.NewAPIKey{Label: "batches", Scopes: []string{"lookup"}})
	d.Must(err)
	if all, err := node.WithAPIKey(key.Secret).LookUpMany(d.t.Context(), []string{hash}); err != nil ||
		!all[hash].Coverage.Incomplete() {
		d.t.Errorf("a batch has %+v, %v", all, err)
	}
	d.wantText(node, client.Request{Path: "/a/" + hash}, headline)
	d.wantText(node, client.Request{Path: "/a/" + assertion}, "(from incomplete records)", headline)
	d.wantText(node, client.Request{
		Method: http.MethodPost, Path: "/assertions/states", Body: []byte(`{"hashes":["` + hash + `"]}`),
	}, `"state":"unknown"`, headline)
	d.wantText(node, client.Request{Path: "/readyz"}, `"name":"coverage"`, "out of date since")
	d.says(i, true, `coverage +cut off, from 5 logs(?s:.*)node1.test/mir\S*: no contact.* was last known to be current`, "status", "--verbose")
	d.says(i, true, headline, "claim", "list", "--subject", hash)
	if values, err := d.metrics(d.t.Context(), i); err != nil || values["mir_coverage_incomplete"] != 1 {
		d.t.Errorf("mir_coverage_incomplete is %v, %v", values["mir_coverage_incomplete"], err)
	}
}
