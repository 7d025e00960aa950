package cluster

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"mirnode/client"
	"mirnode/cluster/market"
	"mirnode/internal/base/atomicfile"
)

// shareHistory has a new customer buy at two shops with different homes, and share both links.
func (d *demo) shareHistory(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*demoPatience)
	defer cancel()
	shops, err := d.openShops(ctx)
	if err != nil {
		return err
	}
	user := "customer-" + strings.ToLower(rand.Text()[:8])
	d.customer = user + "@" + demoDomain
	customer, err := market.SignUp(ctx, d.state.Dir, d.node, d.customer)
	if err != nil {
		return err
	}
	for i, purchases := range []int{3, 2} {
		if err := shops[i].Sell(ctx, user, purchases); err != nil {
			return err
		}
		if _, err := customer.Share(ctx, &shops[i], user); err != nil {
			return err
		}
		d.line(shops[i].Domain, fmt.Sprintf("keeps %d private events at %s", purchases, d.state.Nodes[i].Domain))
	}
	h, err := shops[1].AwaitHistory(ctx, user)
	if err != nil {
		return err
	}
	var asked client.Queries
	if err := customer.Send(ctx, http.MethodGet, "/audit/queries", nil, &asked); err != nil {
		return err
	}
	if !h.Linked || len(asked.Queries) == 0 {
		return errors.New("the history is not shared, or the customer cannot see who asked for it")
	}
	d.line(shops[1].Domain, fmt.Sprintf("asks its home, and counts %d events; only signed counts travel", h.Events))
	d.line("the customer", fmt.Sprintf("sees at %s that %s asked", h.VouchedBy, asked.Queries[0].Domain))
	return nil
}

// openShops returns a shop at each of the first two nodes. Later clusters in the folder reuse them.
func (d *demo) openShops(ctx context.Context) (*[2]market.Shop, error) {
	shops := &[2]market.Shop{{Domain: "bakery.test"}, {Domain: "florist.test"}}
	path := filepath.Join(d.state.Dir, "demo-shops.json")
	saved, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(saved, shops)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for i := range shops {
		if err := shops[i].Open(ctx, d.state.Dir, d.state.Nodes[i], client.EventsPrivate); err != nil {
			return nil, err
		}
	}
	//nolint:gosec // the API keys are stored on purpose, in a file for the folder's owner alone
	if saved, err = json.MarshalIndent(shops, "", "  "); err != nil {
		return nil, err
	}
	return shops, atomicfile.WriteFile(path, append(saved, '\n'), 0o600)
}
