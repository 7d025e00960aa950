package gossip_test

import (
	"net/http"
	"sync"
	"testing"
	"time"

	"mirnode/gossip"
	"mirnode/translog"
)

// failFirstPoll makes a node refuse one poll. The channel is closed once that has happened.
func (n *node) failFirstPoll() <-chan struct{} {
	failed := make(chan struct{})
	var first sync.Once
	n.routes.HandleFunc("/sizes", func(rw http.ResponseWriter, r *http.Request) {
		refuse := false
		first.Do(func() { refuse = true })
		if !refuse {
			n.ServeHTTP(rw, r)
			return
		}
		rw.WriteHeader(http.StatusBadRequest) // unlike 5xx, this lets the peer's log become overdue
		close(failed)
	})
	return failed
}

// emptyCheckpoint returns a node's signed checkpoint of its log without entries.
func (n *node) emptyCheckpoint() []byte {
	n.w.t.Helper()
	signer, err := translog.NewSigner(n.origin(), n.w.keys[n.domain])
	if err != nil {
		n.w.t.Fatal(err)
	}
	checkpoint, err := translog.SignCheckpoint(signer, 0, translog.EmptyRoot())
	if err != nil {
		n.w.t.Fatal(err)
	}
	return checkpoint.Note
}

// An answer on either route makes the peer's log count as current. `mir issuer migrate` concludes from
// this that the node has seen the other logs that the peer holds.
func TestAPeerThatIsHeardFromAgainIsPolledDespiteItsBackoff(t *testing.T) {
	for route, answer := range map[string]func(*node) []byte{
		"/coverage":       func(*node) []byte { return []byte(`{"logs":[]}`) },
		"/log/checkpoint": (*node).emptyCheckpoint,
	} {
		t.Run(route[1:], func(t *testing.T) {
			w := newWorld(t, three...)
			options := func(o *gossip.Options) {
				polling(o)
				o.Planner.BackoffFirst = time.Hour
				o.Planner.BackoffMax = time.Hour
				o.Peers.StaleAfter = time.Second
			}
			reader := w.bare(three[0], three, options)
			peer := w.bare(three[1], three, options)
			home := w.bare(three[2], three, options)
			peer.setHead(home.origin(), 5, false) // the home itself no longer has these entries
			failed := peer.failFirstPoll()
			body := answer(peer)
			peer.routes.HandleFunc(route, func(rw http.ResponseWriter, _ *http.Request) { _, _ = rw.Write(body) })
			introduce(t, reader, peer, home)
			reader.start()

			await(t, "the reader's first poll of its peer fails", failed)
			await(t, "the reader copies the home's log from its peer", reader.reached(home.origin(), 5))
		})
	}
}
