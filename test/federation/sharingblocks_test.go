package federation_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/cluster/market"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
)

// The customer's account is at node 0, and the two shops are at nodes 1 and 2. Each node blocks the first
// shop in turn, by its domain and by its ID.
func TestALinkIsInForceOnlyWhileNoEndIsBlocked(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := clustertest.Start(t, cluster.Options{Nodes: 3, Accounts: true})
		ctx, cancel := context.WithTimeout(t.Context(), clustertest.Patience)
		defer cancel()
		anna, err := market.SignUp(ctx, c.State().Dir, c.Node(0), "anna@example.org")
		c.Must(err)
		blocked, other := &market.Shop{Domain: "blocked.test"}, &market.Shop{Domain: "other.test"}
		for i, shop := range []*market.Shop{blocked, other} {
			c.Must(shop.Open(ctx, c.State().Dir, c.Node(i+1), client.EventsPrivate), shop.Sell(ctx, "anna", 2))
			_, err := anna.Share(ctx, shop, "anna")
			c.Must(err)
		}
		invitation, err := blocked.Home.Invite(ctx, client.Person{User: "ben"})
		c.Must(err)
		awaitWhole := func() {
			for _, shop := range []*market.Shop{blocked, other} {
				c.Await(shop.Domain+" gets the whole history", func(ctx context.Context) error {
					return checkHistory(ctx, shop, 4)
				})
			}
		}
		awaitWhole()

		for node := range 3 {
			operator, err := client.New(c.Node(node).Operator, client.Options{Patience: client.NoRetries})
			c.Must(err)
			order := &market.Shop{Home: operator}
			for _, target := range []string{blocked.Domain, blocked.ID} {
				c.Must(order.Send(t.Context(), http.MethodPost, "/admin/blocks/"+target, client.BlockOrder{Reason: "Spam"}, nil))
				askers := []*market.Shop{other}
				if node < 2 { // the other shop's home is no end of the blocked shop's link
					askers = append(askers, blocked)
					err := anna.Send(t.Context(), http.MethodPost, "/links/accept", map[string]string{"code": invitation.Code}, nil)
					if !strings.Contains(fmt.Sprint(err), "has blocked") {
						t.Errorf("node %d blocks %s, and accepting its code gave %v, want a refusal", node, target, err)
					}
				}
				for _, shop := range askers {
					if err := checkHistory(t.Context(), shop, 2); err != nil {
						t.Errorf("node %d blocks %s: %v", node, target, err)
					}
				}
				c.Must(order.Send(t.Context(), http.MethodPost, "/admin/blocks/"+target+"/lift", client.BlockOrder{Reason: "Over"}, nil))
				awaitWhole()
			}
		}
	})
}

// checkHistory expects so many of Anna's four events, and a block as the reason for any that are missing.
func checkHistory(ctx context.Context, shop *market.Shop, events uint64) error {
	h, err := shop.Home.History(ctx, client.Person{User: "anna"})
	if err != nil {
		return err
	}
	namesBlock := len(h.Blocked) > 0 ||
		slices.ContainsFunc(h.Unanswered, func(u client.Unanswered) bool { return u.Cause == "blocked" })
	if h.Events != events || namesBlock != (events < 4) {
		return fmt.Errorf("%s got %s, want %d events", shop.Domain, asJSON(h), events)
	}
	return nil
}
