package scenario

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"mirnode/internal/stage/testnet"
)

// insidePrefix are loopback addresses to which no node may connect, where the suite listens. They
// are apart from the addresses of a cluster's nodes and links, and of the suite's clients.
var insidePrefix = netip.MustParsePrefix("127.32.0.0/16")

// insideTries is how many addresses are tried for a listener: another run may use the first.
const insideTries = 8

// insideArgs are the members of "inside".
type insideArgs struct {
	// The name by which later steps refer to the listener.
	As string `json:"as"`
}

// inside listens at an address that nodes must not connect to, until the case ends. It serves
// everything that the case publishes. The result is that address, and its part outside is the
// address of the suite's other server, which nodes may connect to.
func inside(_ context.Context, p *play, args *insideArgs) error {
	if p.world.Names == nil || !p.world.Addresses.IsValid() {
		return errors.New(`there is nowhere to listen: the case lacks "names", "defaults" or "addresses" under needs`)
	}
	var failed error
	for i := range insideTries {
		sum := sha256.Sum256(fmt.Appendf(nil, "inside %s %s %d", p.unique, args.As, i))
		b := insidePrefix.Addr().As4()
		b[2], b[3] = sum[0], min(max(sum[1], 1), 254)
		listener, err := p.world.Names.ListenForbidden(netip.AddrFrom4(b))
		if err == nil {
			p.cleanups = append(p.cleanups, func() { _ = listener.Close() }) // the case is over
			outside := p.world.Names.HTTPS().Addr().String()
			return p.make(args.As, &object{
				text: netip.AddrFrom4(b).String(), parts: map[string]string{"outside": outside}, held: listener,
			})
		}
		failed = err
	}
	return failed
}

// expectInsideArgs are the members of "expectInside".
type expectInsideArgs struct {
	// The names of listeners that "inside" has started.
	At []string `json:"at"`
	// A matcher for the number of connections to each listener.
	Connections json.RawMessage `json:"connections"`
}

// expectInside checks how many connections were made to addresses that nodes must not connect to.
func expectInside(_ context.Context, p *play, args *expectInsideArgs) error {
	if len(args.At) == 0 || args.Connections == nil {
		return fmt.Errorf("%w: expectInside takes at and connections", errSteps)
	}
	for _, name := range slices.Sorted(slices.Values(args.At)) {
		made, ok := p.vars[name].(*object)
		if !ok {
			return fmt.Errorf("%w: nothing listens as %q", errSteps, name)
		}
		listener, ok := made.held.(*testnet.Forbidden)
		if !ok {
			return fmt.Errorf("%w: nothing listens as %q", errSteps, name)
		}
		if err := match(args.Connections, json.Number(fmt.Sprint(listener.Connections())), true); err != nil {
			return fmt.Errorf("connections to %s, a private address that no look-up may reach (if the node's "+
				"settings allow it, they are too permissive for this test): %w",
				listener.Address(), err)
		}
	}
	return nil
}
