package conformance

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"slices"
	"time"

	"mirnode/conformance/peer"
	"mirnode/internal/base/patience"
	"mirnode/internal/base/wait"
)

const (
	admissionEvery      = 100 * time.Millisecond
	maxDescriptorsBytes = 4 << 20
)

// awaitAdmission waits until each node has found the suite's peers that have a valid descriptor. A
// node ignores the hints of a peer that it has not found yet, so the first cases would otherwise have
// to wait for a poll. It gives up after readyTimeout, and leaves it to the cases to report why.
func (up *testCluster) awaitAdmission(ctx context.Context, plans []peer.Plan) {
	ctx, cancel := context.WithTimeout(ctx, patience.Scale(readyTimeout))
	defer cancel()
	valid := slices.DeleteFunc(slices.Clone(plans), func(p peer.Plan) bool { return p.Descriptor != "" })
	for i, n := range up.cluster.State().Nodes {
		for lacksDescriptor(ctx, n.URL, namedPeers(valid, i)) {
			if !wait.For(ctx, admissionEvery) {
				return
			}
		}
	}
}

// lacksDescriptor reports whether a node serves a list of descriptors that lacks one of the domains.
func lacksDescriptor(ctx context.Context, nodeURL string, domains []string) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, nodeURL+"/peers/descriptors", nil)
	if err != nil {
		return false
	}
	response, err := probeClient().Do(request)
	if err != nil {
		return false
	}
	defer func() { _ = response.Body.Close() }() // it was only read
	list, err := io.ReadAll(io.LimitReader(response.Body, maxDescriptorsBytes))
	if err != nil || response.StatusCode != http.StatusOK {
		return false
	}
	return slices.ContainsFunc(domains, func(domain string) bool { return !bytes.Contains(list, []byte(domain)) })
}
