package federation_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/cluster/market"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
)

// TestAHungNodeHoldsUpNoCheckout has a shop at each of three nodes, with 1, 2 and 4 events of a customer
// whose account is at the second node. The first shop asks. All times are virtual, and therefore exact.
func TestAHungNodeHoldsUpNoCheckout(t *testing.T) {
	options := bubble.Seeded(t)
	options.Latency = 0 // the only delays are those of the story
	bubble.Run(t, options, func(t *testing.T, _ *bubble.Network) {
		const customersNode, otherHome = 1, 2
		const hurry, ms = "200", time.Millisecond
		c := newCheckout(t, customersNode)
		c.wantHistory(hurry, 200*ms, 7)

		// A node that is merely slower than one caller's deadline still counts for the next caller.
		c.Must(c.DelayLink(0, customersNode, 150*ms))
		for range 20 {
			c.wantHistory(hurry, 200*ms, 1, customersNode)
		}
		c.wantHistory("", 4*time.Second, 7)
		c.Must(c.DelayLink(0, customersNode, 0))

		// The customer's node gives up on another home in time to pass on the rest.
		c.Must(c.Pause(otherHome))
		c.wantHistory(hurry, 200*ms, 3, otherHome)
		c.wantHistory("", 3*time.Second, 3, otherHome)
		c.wantHistory("", 100*ms, 3, otherHome)
		c.resume(otherHome)

		c.Must(c.Pause(customersNode))
		c.wantHistory("", 5*time.Second, 1, customersNode)
		for range 5 {
			c.wantHistory("", 100*ms, 1, customersNode)
			time.Sleep(7 * time.Second)
		}
		c.resume(customersNode)

		// If every caller is in a hurry, the check in the background finds the node silent.
		c.Must(c.Pause(customersNode))
		c.wantHistory(hurry, 200*ms, 1, customersNode)
		time.Sleep(5 * time.Second)
		c.wantHistory("", 100*ms, 1, customersNode)
		c.resume(customersNode)
	})
}

type checkout struct {
	*clustertest.Cluster
	t    *testing.T
	shop *market.Shop // that asks
}

func newCheckout(t *testing.T, customersNode int) *checkout {
	c := &checkout{Cluster: clustertest.Start(t, cluster.Options{Nodes: 3, Accounts: true}), t: t}
	ctx, cancel := context.WithTimeout(t.Context(), clustertest.Patience)
	defer cancel()
	shops := make([]market.Shop, 3)
	for i := range shops {
		shops[i].Domain = fmt.Sprintf("shop%d.test", i)
		c.Must(shops[i].Open(ctx, c.State().Dir, c.Node(i), client.EventsPrivate))
		c.Must(shops[i].Sell(ctx, "anna", 1<<i))
	}
	customer, err := market.SignUp(ctx, c.State().Dir, c.Node(customersNode), "anna@example.org")
	c.Must(err)
	for i := range shops {
		_, err := customer.Share(ctx, &shops[i], "anna")
		c.Must(err)
	}
	c.shop = &shops[0]
	_, err = c.shop.AwaitHistory(ctx, "anna")
	c.Must(err)
	return c
}

// resume lets a node continue, and checks that it is found back without anybody asking for it.
func (c *checkout) resume(node int) {
	c.t.Helper()
	c.Must(c.Resume(node))
	time.Sleep(5 * time.Second)
	c.wantHistory("", time.Second, 7)
}

// wantHistory asks with a value for Mir-Wait, which may be "", and checks the answer and its time.
func (c *checkout) wantHistory(wait string, within time.Duration, events uint64, silent ...int) {
	c.t.Helper()
	request, err := http.NewRequestWithContext(c.t.Context(), http.MethodPost, c.Node(0).URL+"/resolve",
		strings.NewReader(`{"userExternalId":"anna"}`))
	c.Must(err)
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("X-Api-Key", c.shop.APIKey)
	request.Header.Set(client.WaitHeader, wait)
	began := time.Now()
	answer, err := http.DefaultClient.Do(request)
	c.Must(err)
	defer answer.Body.Close()
	var h client.History
	c.Must(json.NewDecoder(answer.Body).Decode(&h))
	took := time.Since(began)

	var got, want []string
	for _, missing := range h.Unanswered {
		got = append(got, missing.Node+" "+missing.Cause)
	}
	for _, node := range silent {
		want = append(want, c.Node(node).Domain+" silent")
	}
	isPartial := h.Coverage != nil && slices.Contains(h.Coverage.Reasons, client.ReasonUnanswered)
	if took > within || h.Events != events || !slices.Equal(got, want) || isPartial != (want != nil) {
		c.t.Fatalf("with Mir-Wait %q, the history after %v is %s, want %d events within %v, lacking %q",
			wait, took, asJSON(h), events, within, want)
	}
}
