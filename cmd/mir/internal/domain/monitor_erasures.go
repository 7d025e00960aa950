package domain

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/protocol"
)

// erasureFinding is an erasure request that a node holds for the domain. One that is signed with the
// owner's own key is reported too, because a thief would use that key.
type erasureFinding struct {
	ID          string    `json:"erasureId"`
	Fingerprint string    `json:"keyFingerprint"`
	OwnKey      bool      `json:"ownKey"`
	LoggedAt    time.Time `json:"loggedAt"`
	Node        string    `json:"node"` // the node that reported it
	New         bool      `json:"new"`  // not reported before
}

// askErasures adds the erasure requests that a node holds. A node need not support them.
func (m *monitor) askErasures(ctx context.Context, node *cli.Client, result *nodeResult) error {
	api, err := node.Node()
	if err != nil {
		return err
	}
	cursor := ""
	for range maxHistoryPages {
		page, err := api.Declarations(ctx, protocol.KindErasureRequest, m.domain, cursor)
		if refused, ok := errors.AsType[*client.Error](err); ok && refused.Status == http.StatusNotFound {
			return nil
		}
		if err != nil {
			return node.Explain(err)
		}
		for _, d := range page.Declarations {
			request, err := protocol.ParseErasureRequest([]byte(d.Body))
			if err != nil || request.Domain != m.domain {
				continue
			}
			found := &erasureFinding{ID: request.ID(), LoggedAt: request.Issued, Node: result.Node}
			_, found.Fingerprint = request.Signer()
			found.OwnKey = m.own[found.Fingerprint]
			for _, position := range d.Logs { // the latest time, so that backdating hides nothing
				if position.IngestedAt.After(found.LoggedAt) {
					found.LoggedAt = position.IngestedAt
				}
			}
			if !found.LoggedAt.Before(m.erasuresSince) {
				result.erasures = append(result.erasures, found)
			}
		}
		if cursor = page.Next; cursor == "" {
			return nil
		}
	}
	return errors.New("it has more erasure requests than one check reads")
}

// sumErasures lists the requests of all nodes, each once, and the latest first.
func (r *monitorResult) sumErasures() {
	seen := make(map[string]bool)
	for _, node := range r.Nodes {
		for _, e := range node.erasures {
			if !seen[e.ID] {
				seen[e.ID], r.Erasures = true, append(r.Erasures, e)
			}
		}
	}
	slices.SortStableFunc(r.Erasures, func(a, b *erasureFinding) int { return b.LoggedAt.Compare(a.LoggedAt) })
}

// newErasures marks the requests that were not reported before, and reports whether there are any.
func (m *monitor) newErasures(r *monitorResult) (found bool) {
	for _, e := range r.Erasures {
		if e.New = !m.reported[e.ID] && len(m.reported) < maxReported; e.New {
			m.reported[e.ID], found = true, true
		}
	}
	return found
}

// addErasures shows the new requests, and what to do about them.
func (r *monitorResult) addErasures(page *cli.Page) {
	shown := false
	for _, e := range r.Erasures {
		if !e.New {
			continue
		}
		whose := "a key that is not yours"
		if shown = true; e.OwnKey {
			whose = "your key"
		}
		page.Text(page.Red("ERASURE") + "  " + r.Domain + " asked nodes to erase claims, with " + whose)
		page.Text(fmt.Sprintf("    request      %s\n    fingerprint  %s\n    logged       %s", e.ID, e.Fingerprint,
			e.LoggedAt.Format(time.RFC3339)))
	}
	if shown {
		page.Text("  If you asked for this, give a later time with --erasures-since. If not, link a new key with\n" +
			page.Suggested("  `mir key rotate`, and run `mir key revoke` for the old one at once. That cancels\n") +
			"  the request at every node that has not applied it yet.")
	}
}
