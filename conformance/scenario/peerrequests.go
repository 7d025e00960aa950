package scenario

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
)

// askedArgs are the members of "asked".
type askedArgs struct {
	// The name of the peer.
	Of string `json:"of"`
	// The path, such as /log/entries.
	Path string `json:"path"`
	// An earlier count to subtract.
	Since text `json:"since,omitzero"`
}

// countRequests counts the nodes' requests for one of a peer's paths. The answer has the member
// count.
func countRequests(_ context.Context, p *play, args *askedArgs) error {
	played, err := p.peerOf(args.Of)
	if err != nil {
		return err
	}
	p.exchanges.setRoute("the nodes' requests for " + args.Path)
	before := 0
	if args.Since != "" {
		if before, err = strconv.Atoi(string(args.Since)); err != nil {
			return fmt.Errorf("%w: since: %w", errSteps, err)
		}
	}
	p.answer, err = jsonAnswer(map[string]any{"count": played.Requests(args.Path) - before})
	return err
}

// lookedArgs are the members of "looked".
type lookedArgs struct {
	// The name of the peer.
	Of string `json:"of"`
	// The path that the nodes must have asked for. By default, any route that shows the checkpoint
	// of the peer's log will do.
	Path string `json:"path,omitzero"`
}

// checkLooked checks that every node has looked at a peer since the last step that changed it. A case
// uses it before it checks that nodes did not accept what the peer shows.
func checkLooked(_ context.Context, p *play, args *lookedArgs) error {
	played, err := p.peerOf(args.Of)
	if err != nil {
		return err
	}
	want := len(p.world.Nodes)
	if !p.world.Addresses.IsValid() { // all nodes have the same address
		want = 1
	}
	if got := played.Callers(args.Path); got < want {
		return fmt.Errorf("only %d of %d nodes have asked the peer %s for %s", got, want, played.Domain(),
			cmp.Or(args.Path, "/log/checkpoint or /log/heads"))
	}
	return nil
}
