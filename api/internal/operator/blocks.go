package operator

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/peers"
)

// purgePatience is how long a request waits for a purge before it says that the purge goes on.
const purgePatience = 5 * time.Second

func (a *API) blockRoutes() []route {
	if a.Blocks == nil {
		return nil
	}
	return []route{
		{pattern: "GET /admin/blocks", handle: a.operatorHandle(a.listBlocks)},
		{pattern: "POST /admin/blocks/{target}", handle: a.operatorHandle(a.block)},
		{pattern: "POST /admin/blocks/{target}/lift", handle: a.operatorHandle(a.unblock)},
	}
}

// listBlocks is GET /admin/blocks.
func (a *API) listBlocks(*http.Request) (any, error) {
	return client.Blocks{Blocks: a.Blocks.All()}, nil
}

// block is POST /admin/blocks/{target}.
func (a *API) block(r *http.Request) (any, error) {
	order, err := readBlockOrder(r)
	if err != nil {
		return nil, err
	}
	return a.Blocks.Block(r.Context(), r.PathValue("target"), order, purgePatience)
}

// unblock is POST /admin/blocks/{target}/lift.
func (a *API) unblock(r *http.Request) (any, error) {
	order, err := readBlockOrder(r)
	if err != nil {
		return nil, err
	}
	return a.Blocks.Unblock(r.Context(), r.PathValue("target"), order.Reason)
}

func readBlockOrder(r *http.Request) (order client.BlockOrder, _ error) {
	body, err := operatorBody(r)
	if err != nil {
		return order, err
	}
	if err := strictjson.Unmarshal(body, &order); err != nil {
		return order, wire.BadRequest(`send {"reason":"…"}, and add "purge":true to remove what is stored`, "%v", err)
	}
	return order, nil
}

// unlessPeer returns the explanation for an operator who blocks a domain as a peer although no known
// node has that domain or one below it. Otherwise it returns "".
func (a *API) unlessPeer(domain string) string {
	if slices.ContainsFunc(a.Peers.List(), func(p peers.Status) bool {
		return p.Origin != "" && strings.HasSuffix("."+p.Domain, "."+domain)
	}) {
		return ""
	}
	return domain + " is not a peer of this node. `peer block` only keeps a node from being a peer, so " +
		"claims of " + domain + " are still accepted. To refuse them, run: mir admin block " + domain + " --reason …"
}
