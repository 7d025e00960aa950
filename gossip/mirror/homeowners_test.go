package mirror_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/internal/format/vindex"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
)

// ownerTelling adds the index's answer about one entry to what peers serve.
type ownerTelling struct {
	mirror.Client
	index  int
	issuer string
}

func (c ownerTelling) Get(ctx context.Context, p peers.Peer, path string, limit int64) ([]byte, error) {
	if !strings.HasPrefix(path, "/log/index/keys?") {
		return c.Client.Get(ctx, p, path, limit)
	}
	key := vindex.KeyOf(vindex.Issuer, c.issuer)
	return fmt.Appendf(nil, `{"entries":[{"index":%d,"keys":["%x"]}]}`, c.index, key[:]), nil
}

// The missing record adds a key to the second issuer, who then signs with it.
func TestAMissingIssuerRecordHoldsBackOnlyItsIssuer(t *testing.T) {
	for _, told := range []string{"the truth", "a lie", "nothing"} {
		runInBubble(t, told, func(t *testing.T) {
			w := newWorld(t)
			home := w.node("home.test")
			one, two := home.issuer("a newspaper"), home.issuer("a stranger")
			owner := map[string]string{"the truth": two.id(), "a lie": home.issuer("nobody").id()}[told]
			replica := w.node("node1.test", func(o *mirror.Options) {
				if owner != "" {
					o.Client = ownerTelling{o.Client, 2, owner}
				}
			})
			home.writesNow(one.record(), two.record())
			key := two.adds(protocol.ES256)
			lost, denial, waiting := two.record(), one.asserts("a video"), two.assertion(two.payload("a photo"), key)
			home.writesNow(lost, denial, waiting)
			home.withhold(lost)
			replica.pull(home, home.origin)
			if _, held := replica.knows(denial); held != (owner != "") {
				t.Errorf("the other issuer's assertion is held: got %v", held)
			}
			replica.ignores(waiting)
			replica.wantHeldBack(home.origin.String())

			home.withhold()
			w.clock.move(time.Hour)
			replica.retry()
			replica.active(denial, waiting)
			replica.wantHeldBack()
		})
	}
}

func (n *node) wantHeldBack(origins ...string) {
	n.t.Helper()
	if got, err := n.store.HeldBack(n.t.Context()); err != nil || !slices.Equal(got, origins) {
		n.t.Errorf("records are held back in %q (%v), want %q", got, err, origins)
	}
}
