package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
)

const (
	// buildRounds is large, since two builds differ by less than the machine's speed varies.
	buildRounds = 20
	// catchUpRounds is how often each build catches up with Options.Missed claims.
	catchUpRounds = 4
)

// noStorageBudget exempts the corpus, since the benchmarks send more claims than a stranger may in a day.
const noStorageBudget = "--limits-exempt-domains=example.com"

// benchBuilds compares this build with another one. Each runs as a whole node in a process of its
// own, so the figures include every feature that a request passes.
func benchBuilds(ctx context.Context, w *suite) ([]Measurement, error) {
	if w.Against == "" {
		w.print("  left out: it needs --against")
		return nil, nil
	}
	claims, err := w.corpus.claims(ctx, 0, spreadFirst+max(w.Batch+w.Requests, catchUpRounds*w.Missed))
	if err != nil {
		return nil, err
	}
	all, err := w.compareRequests(ctx, claims[:spreadFirst], claims[spreadFirst:][:w.Batch+w.Requests])
	if err != nil {
		return nil, err
	}
	crowded, err := w.compareManyDomains(ctx)
	if err != nil {
		return nil, err
	}
	readers, err := w.compareReaders(ctx, claims[:spreadFirst], claims[spreadFirst:])
	if err != nil {
		return nil, err
	}
	catchingUp, err := w.compareCatchingUp(ctx, claims[:spreadFirst], claims[spreadFirst:])
	if err != nil {
		return nil, err
	}
	return slices.Concat(all, crowded, readers, []Measurement{catchingUp}), nil
}

// build is one side of the comparison.
type build struct{ name, folder, program string }

func (w *suite) builds() [2]build {
	return [2]build{{"this build", "this-build", w.Program}, {filepath.Base(w.Against), "other-build", w.Against}}
}

// givenBuilds returns this build, and the other one if there is one.
func (w *suite) givenBuilds() []build {
	builds := w.builds()
	if w.Against == "" {
		return builds[:1]
	}
	return builds[:]
}

// beside returns this build's measurements, each with the other build's figure if there is one. The
// sides are in the order of givenBuilds, and have the same rows.
func (w *suite) beside(sides [][]Measurement) []Measurement {
	own := sides[0]
	for i := 0; len(sides) > 1 && i < len(own); i++ {
		if other := sides[1][i].Value; other > 0 {
			own[i].Limit, own[i].Bound, own[i].Ratio = w.builds()[1].name, other, own[i].Value/other
		}
	}
	return own
}

// compareRequests has a lone node of each build take the claims, and then answer every kind of look-up.
func (w *suite) compareRequests(ctx context.Context, first, claims []*protocol.Claim) (_ []Measurement, err error) {
	var sides [2]*contender
	for i, b := range w.builds() {
		var c *cluster.Cluster
		c, err = w.loneNode(ctx, b.folder, b.program, first, noStorageBudget,
			"--limits-assertion-write-per-second=0", "--limits-assertion-lookup-per-second=0")
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, c.Close()) }()
		// The assertions come first, so that the flushes of the claims take them into the index on disk.
		sides[i] = contenderOf(c.State().Nodes[0], b.name)
		if sides[i].issuer, err = newRemoteIssuer(ctx, c.State().Nodes[0], max(w.Requests/4, batchHashes)); err != nil {
			return nil, fmt.Errorf("writing assertions at %s: %w", b.name, err)
		}
	}
	raw := documents(claims)
	rows := []work{
		{name: "ingestion by POST /claims/batch", count: w.Batch, do: submittingBatches(raw)},
		{name: "POST /claims", count: w.Requests, do: submitting(raw[w.Batch:])},
	}
	rows = append(rows, claimLookUps(claims, w.Requests)...)
	rows = append(rows, assertionLookUps(w.Requests)...)
	return compareRows(ctx, sides, rows)
}

// compareRows has the nodes of both builds do the same work in turns.
func compareRows(ctx context.Context, sides [2]*contender, rows []work) ([]Measurement, error) {
	for i := range rows {
		rows[i].name = "a whole node: " + rows[i].name
	}
	return contest{sides[0], sides[1], buildRounds}.run(ctx, rows...)
}

// claimLookUps returns a row for each way of looking these claims up. Rows whose answers take longer
// have fewer requests.
func claimLookUps(claims []*protocol.Claim, requests int) []work {
	stride := coprime(len(claims))
	some := func(i int) *protocol.Claim { return claims[i*stride%len(claims)] }
	return []work{
		{
			name: "GET /claims/{id}", count: 2 * requests,
			do: finding(func(i int) string { return "/claims/" + some(i).ID() }),
		}, {
			name: "GET /claims?subject=", count: 2 * requests,
			do: finding(func(i int) string { return "/claims?subject=" + some(i).Subject }),
		}, {
			name: "GET /claims?domain=", count: max(requests/4, 1),
			do: finding(func(i int) string { return "/claims?domain=" + some(i).Domain }),
		}, {
			name: "GET /history", count: max(requests/2, 1),
			do: asIssuer(`"subject"`, func(issuer *remoteIssuer, i int) []byte {
				return get("/history?subject="+some(i).Subject, "x-api-key: "+issuer.apiKey)
			}),
		},
	}
}

// assertionLookUps is claimLookUps for the assertions of each node's issuer.
func assertionLookUps(requests int) []work {
	const found = `"id":"assertion_`
	byHash := func(parameters string) func(*remoteIssuer, int) []byte {
		return func(issuer *remoteIssuer, i int) []byte {
			return get(fmt.Sprintf("/assertions?hash=%x%s", artifact(i%len(issuer.assertions)), parameters))
		}
	}
	many := func(known, count int) work {
		return work{
			name: fmt.Sprintf("POST /assertions/lookup of %d, %d known", batchHashes, known), count: max(count, 1),
			do: asIssuer(found, func(issuer *remoteIssuer, i int) []byte { return issuer.lookUpMany(i, known) }),
		}
	}
	return []work{
		{name: "GET /assertions?hash=", count: requests, do: asIssuer(found, byHash(""))},
		{
			name: "GET /assertions?hash=, unknown files", count: 2 * requests,
			do: requesting(http.StatusOK, `"assertions":[]`, func(i int) []byte {
				return get(fmt.Sprintf("/assertions?hash=%x", artifact(-1-i)))
			}),
		},
		{
			name: "GET /assertions?hash=, proved", count: max(requests/2, 1),
			do: asIssuer(found, byHash("&prove=true")),
		},
		{
			name: "GET /assertions/{id}", count: requests,
			do: asIssuer(found, func(issuer *remoteIssuer, i int) []byte {
				return get("/assertions/" + issuer.assertions[i%len(issuer.assertions)])
			}),
		},
		many(fewKnown, requests/4),
		many(batchHashes, requests/batchesShare),
	}
}

// compareCatchingUp has a node of each build catch up with its only peer, in turns.
func (w *suite) compareCatchingUp(ctx context.Context, first, claims []*protocol.Claim) (_ Measurement, err error) {
	builds := w.builds()
	var sides [2]*outage
	for i, b := range builds {
		if sides[i], err = w.newOutage(ctx, b.folder+"-catch-up", b.program, 2, first); err != nil {
			return Measurement{}, err
		}
		defer func() { err = errors.Join(err, sides[i].close()) }()
	}
	var spent [2]cost
	for round := range catchUpRounds {
		for _, side := range turnsOf(round) {
			took, err := sides[side].catchUp(ctx, claims[round*w.Missed:][:w.Missed])
			if err != nil {
				return Measurement{}, fmt.Errorf("catching up, at %s: %w", builds[side].name, err)
			}
			spent[side].elapsed += took
		}
	}
	row := work{
		name:  fmt.Sprintf("a whole node: catching up with %d claims", w.Missed),
		count: catchUpRounds * w.Missed,
	}
	return row.result(spent[0], builds[1].name, spent[1]), nil
}

// loneNode starts a program as a node without peers, and sends it the first claims so that it
// learns their keys.
func (w *suite) loneNode(
	ctx context.Context, name, program string, first []*protocol.Claim, flags ...string,
) (*cluster.Cluster, error) {
	c, err := w.federationOf(ctx, name, program, 1, flags...)
	if err != nil {
		return nil, err
	}
	nodes, closeIdle, err := clientsOf(c)
	if err == nil {
		defer closeIdle()
		err = warmUp(ctx, nodes, first)
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// defaultFlush is the number of claims at which a node with the default settings flushes its index.
const defaultFlush = 200_000

// contenderOf returns a node as a contender.
func contenderOf(node cluster.Node, name string) *contender {
	settle := func(ctx context.Context) error {
		operator, err := client.NewOperator(node.Operator, client.Options{Patience: client.NoRetries})
		if err != nil {
			return err
		}
		for {
			status, err := operator.Status(ctx)
			if err != nil || status.Store.ClaimsToIndex < defaultFlush {
				return err
			}
			if !wait.For(ctx, 50*time.Millisecond) {
				return ctx.Err()
			}
		}
	}
	return &contender{name: name, address: strings.TrimPrefix(node.URL, "http://"), settle: settle}
}
