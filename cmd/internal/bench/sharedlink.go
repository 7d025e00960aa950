package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/wait"
	"mirnode/protocol"
)

// This file measures what people open when the link to a denial spreads.

const (
	// firstDenied is the number of the first denied artifact, which no other benchmark reaches.
	firstDenied = 1 << 30
	// firstPreviews is how many previews are drawn one after the other.
	firstPreviews = 100
	// probeConnections is how many clients look a file up beside the crowd, and how many submit claims.
	probeConnections = 4
)

// compareReaders has a lone node of each build serve the readers of denials. This build then also gets a crowd.
func (w *suite) compareReaders(ctx context.Context, first, claims []*protocol.Claim) (_ []Measurement, err error) {
	files := min(firstPreviews, w.Issuers)
	var nodes [2]*cluster.Cluster
	var sides [2]*contender
	for i, b := range w.builds() {
		if nodes[i], err = w.loneNode(ctx, b.folder+"-readers", b.program, first, noStorageBudget); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, nodes[i].Close()) }()
		if err := deny(ctx, nodes[i], 0, files); err != nil {
			return nil, fmt.Errorf("denying files at %s: %w", b.name, err)
		}
		sides[i] = contenderOf(nodes[i].State().Nodes[0], b.name)
		if sides[i].issuer, err = denierOf(ctx, nodes[i].State().Nodes[0]); err != nil {
			return nil, fmt.Errorf("finding a denial at %s: %w", b.name, err)
		}
	}
	all, err := compareRows(ctx, sides, sharedLink(w.Requests, files))
	if err != nil {
		return nil, err
	}
	ofCopy, err := contest{sides[0], sides[1], buildRounds}.run(ctx, linkToCopy(w.Requests))
	if err != nil {
		return nil, err
	}
	if err := deny(ctx, nodes[0], files, files+w.Issuers); err != nil {
		return nil, err
	}
	crowded, err := besidePreviews(ctx, sides[0], documents(claims), files, files+w.Issuers)
	return slices.Concat(all, ofCopy, crowded), err
}

// deny has another newsroom with a verified domain deny each of the files [from, to), so that all previews differ.
func deny(ctx context.Context, c *cluster.Cluster, from, to int) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(probeConnections)
	node := c.State().Nodes[0]
	for i := from; i < to; i++ {
		group.Go(func() error {
			signer, err := newRemoteSigner(ctx, node, fmt.Sprint("Paper ", i))
			if err != nil {
				return err
			}
			signer.domain = fmt.Sprintf("paper%d.test", i)
			signer.names = c.State().Dir
			if err := signer.verifyDomain(ctx); err != nil {
				return err
			}
			_, request := signer.assertion(firstDenied+i, protocol.NotIssuedBy)
			return requesting(http.StatusCreated, "", func(int) []byte { return request })(ctx, contenderOf(node, ""), 0, 1)
		})
	}
	return group.Wait()
}

// denierOf returns the issuer that has denied the first file, with only that assertion.
func denierOf(ctx context.Context, node cluster.Node) (*remoteIssuer, error) {
	reader, err := client.New(node.URL, client.Options{Patience: client.NoRetries})
	if err != nil {
		return nil, err
	}
	found, err := reader.LookUpFiltered(ctx, fmt.Sprintf("%x", artifact(firstDenied)), client.Filter{}, "")
	if err != nil {
		return nil, err
	}
	if len(found.Assertions) == 0 {
		return nil, errors.New("the node has no statement about the file")
	}
	return &remoteIssuer{assertions: []string{found.Assertions[0].ID}}, nil
}

// browsing builds a browser's request.
func browsing(path string) []byte {
	return get(path, "Accept: text/html,*/*;q=0.8", "Accept-Encoding: gzip, deflate, br, zstd")
}

func deniedLink(i int) string { return fmt.Sprintf("/a/%x", artifact(firstDenied+i)) }

func previewOfDenied(i int) []byte { return browsing(deniedLink(i) + "/preview.png") }

// sharedLink returns the rows for the first previews of so many denied files, and for the readers of one.
func sharedLink(requests, files int) []work {
	again := func(request []byte) step { return requesting(http.StatusOK, "", func(int) []byte { return request }) }
	oneByOne := func(ctx context.Context, c *contender, from, to int) error {
		_, err := load{
			address: c.address, connections: 1, total: to - from, want: http.StatusOK,
			request: func(i int) []byte { return previewOfDenied(from + i) },
		}.run(ctx)
		return err
	}
	return []work{
		{name: "first previews, one at a time", count: files, do: oneByOne},
		{name: "the page of a denial", count: max(requests/4, 1), do: again(browsing(deniedLink(0)))},
		{name: "its QR code", count: max(requests/10, 1), do: again(browsing(deniedLink(0) + "/qr.svg"))},
		{name: "its preview", count: max(requests/20, 1), do: again(previewOfDenied(0))},
		{name: "the front page", count: max(requests/4, 1), do: again(browsing("/"))},
	}
}

// linkToCopy returns the row for the readers of a link to a copy of the first denied file.
func linkToCopy(requests int) work {
	return work{
		name: "a whole node: the page of a link to a copy", count: max(requests/4, 1),
		do: asIssuer("", func(denier *remoteIssuer, _ int) []byte {
			statement := strings.TrimPrefix(denier.assertions[0], "assertion_")
			return browsing(fmt.Sprintf("/a/%x?like=%s-copy", artifact(-1), statement))
		}),
	}
}

// besidePreviews measures the p99 of look-ups and submissions while a crowd fetches the first previews of
// the denied files [from, to), and again after that. The claims must be new.
func besidePreviews(ctx context.Context, c *contender, claims [][]byte, from, to int) ([]Measurement, error) {
	var drawn atomic.Int64 // a slow machine refuses the last ones
	crowd := load{
		address: c.address, connections: to - from, total: to - from,
		request: func(i int) []byte { return previewOfDenied(from + i) },
		whole: func(_ int, answer []byte) bool {
			if bytes.HasPrefix(answer, []byte("\x89PNG")) {
				drawn.Add(1)
			}
			return true
		},
	}
	var served loadResult
	half := len(claims) / 2
	crowded, err := probeDuring(ctx, c, claims[:half], func() (err error) {
		served, err = crowd.run(ctx)
		return err
	})
	if err != nil {
		return nil, err
	}
	calm, err := probeDuring(ctx, c, claims[half:], func() error {
		wait.For(ctx, served.max)
		return ctx.Err()
	})
	if err != nil {
		return nil, err
	}
	all := []Measurement{{
		Name:  fmt.Sprintf("a whole node: drawing %d of %d first previews", drawn.Load(), to-from),
		Value: served.max.Seconds(), Unit: "s",
	}}
	for i, name := range []string{"p99 of look-ups meanwhile", "p99 of submissions meanwhile"} {
		m := Measurement{Name: name, Value: milliseconds(crowded[i]), Unit: "ms"}
		all = append(all, against(m, "without previews", milliseconds(calm[i])))
	}
	return all, nil
}

// probeDuring looks a file up and submits the claims for as long as other runs. It returns the p99 of each.
func probeDuring(ctx context.Context, c *contender, claims [][]byte, other func() error) ([2]time.Duration, error) {
	lookUp := get(fmt.Sprintf("/assertions?hash=%x", artifact(firstDenied)))
	probes := []load{
		{total: math.MaxInt, want: http.StatusOK, request: func(int) []byte { return lookUp }},
		{total: len(claims), want: http.StatusCreated, request: func(i int) []byte { return post("/claims", claims[i]) }},
	}
	var p99 [2]time.Duration
	var ended atomic.Bool
	var group errgroup.Group
	for i, probe := range probes {
		probe.address = c.address
		probe.connections = probeConnections
		probe.enough = ended.Load
		group.Go(func() error {
			result, err := probe.run(ctx)
			p99[i] = result.p99
			return err
		})
	}
	err := other()
	ended.Store(true)
	err = errors.Join(err, group.Wait())
	return p99, err
}
