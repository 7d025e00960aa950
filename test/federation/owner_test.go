package federation_test

import (
	"bytes"
	"errors"
	"path/filepath"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/serving/logs/owner"
	backups "mirnode/internal/serving/services/backup"
	"mirnode/internal/testkit/bubble"
	"mirnode/store"
)

// The mirror at the peer bears the node's signature. The backup has no key, as with node_key.
func TestTheDataOfAPeerIsNotTheNodesOwn(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := startQuickWorld(t, cluster.Options{Nodes: 2})
		w.submit(0, w.claims(1)...)
		w.awaitAgreement()
		w.Must(errors.Join(w.Stop(0), w.Stop(1)))
		own, peers := w.Node(0).DataDir, backups.Source{Dir: w.Node(1).DataDir}
		want := backups.Expect{Origin: w.origin(0), KeyPath: w.Node(0).KeyFile}

		var archive bytes.Buffer
		w.Must(peers.Write(&archive))
		_, _, restoring := backups.Restore(t.Context(), &archive, own, want)
		_, checking := backups.Check(t.Context(), peers.Dir, want)
		view, backingUp := peers.View(t.Context(), want)
		if view != nil {
			view.Close()
		}
		for what, err := range map[string]error{"restoring": restoring, "checking": checking, "backing up": backingUp} {
			if _, refused := errors.AsType[*owner.Error](err); !refused {
				t.Errorf("%s the peer's data returned %v, want an *owner.Error", what, err)
			}
		}

		// Earlier releases ran on such data, and left their own descriptor in it.
		state, err := store.ReadState(filepath.Join(own, "store"), "node")
		w.Must(err)
		mixed, err := store.Open(filepath.Join(peers.Dir, "store"), store.Options{})
		w.Must(err)
		w.Must(errors.Join(mixed.PutState(t.Context(), "node", "descriptor", state["descriptor"]), mixed.Close()))
		if _, err := backups.Check(t.Context(), peers.Dir, want); err != nil {
			t.Errorf("checking data on which the node has already run returned %v, want nil", err)
		}
	})
}
