package federation_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/protocol"
)

// TestFederation runs one federation through what happens to nodes. Each step begins where the one
// before it ended.
func TestFederation(t *testing.T) { bubble.Test(t, testFederation) }

func testFederation(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 3, Idle: []int{2}})
	for _, step := range []struct {
		name string
		play func(*world)
	}{
		{"other programs read the logs", (*world).readByOthers},
		{"a node joins after a key is gone", (*world).joinLate},
		{"a node was down", (*world).catchUp},
		{"a node was restored while its peers are silent", (*world).restore},
	} {
		playStep(t, step.name, func() { step.play(w) })
	}
}

// joinLate starts the third node when a key is no longer published. It serves what was signed with
// the key because the two others have logged that it was published.
func (w *world) joinLate() {
	gone := w.newSigner("gone.example")
	var old []*protocol.Claim
	for i := range 2 {
		claim := w.claimOf(gone)
		w.submit(i, claim)
		old = append(old, claim)
	}
	w.awaitClaims([]int{0, 1}, old...)
	observers := []string{"node1.test", "node2.test"}
	for i := range 2 {
		w.Await("both have logged the key", func(ctx context.Context) error {
			report, err := w.Client(i).DomainKeys(ctx, gone.domain, "")
			if err != nil {
				return err
			}
			for _, observer := range observers {
				if !slices.ContainsFunc(report.History,
					func(o client.KeyObservation) bool { return o.Observer == observer }) {
					return fmt.Errorf("%s knows of no observation by %s: %+v", w.Node(i).Name, observer, report.History)
				}
			}
			return nil
		})
	}
	w.Must(cluster.UpdatePublished(w.State().Dir,
		func(p *cluster.Published) error { delete(p.Domains, gone.domain); return nil }))

	w.restart(2)
	w.Await("node3 holds the old claims", func(ctx context.Context) error {
		return w.missingClaims(ctx, 2, old,
			"quorum")
	})
	for _, claim := range old {
		held, err := w.Client(2).Claim(w.t.Context(), claim.ID())
		w.Must(err)
		if !slices.Equal(held.Verified.Observers, observers) {
			w.t.Errorf("node3 names the observers %q", held.Verified.Observers)
		}
	}
	w.Must(w.missingClaims(w.t.Context(), 0, old, "discovery"))
	w.awaitAgreement()
}

// catchUp stops the third node while more claims arrive than one request for records has. It comes
// to hold them all, each verified by itself, and its own log goes on where it was.
func (w *world) catchUp() {
	promised := w.submit(2, w.claims(20)...)
	w.awaitAgreement()
	before, err := entries(w.t.Context(), w.Client(2).Log())
	w.Must(err, w.Kill(2))
	missed := w.claims(client.MaxRecords + 500)
	w.submit(0, missed...)
	w.restart(2)
	w.awaitAgreement()
	w.Must(w.missingClaims(w.t.Context(), 2, missed, "discovery"))
	after, err := entries(w.t.Context(), w.Client(2).Log())
	w.Must(err)
	if slices.ContainsFunc(after[len(before):], func(e protocol.Entry) bool { return e.Kind == protocol.KindClaim }) {
		w.t.Error("node3 has logged claims that another node took")
	}
	w.wantReceipts(2, append(promised, w.submit(2, w.claims(1)...)...))
	w.awaitAgreement()
	w.wantSound(2)
}

// restore brings the first node back with an older copy of its data while its peers hold their
// connections and do not answer. It takes no claim until they do, and signs no second history.
func (w *world) restore() {
	data, backup := w.Node(0).DataDir, filepath.Join(w.t.TempDir(), "backup")
	w.Must(w.Stop(0), os.CopyFS(backup, os.DirFS(data)))
	w.restart(0)
	promised := w.submit(0, w.claims(100)...)
	w.awaitAgreement()

	w.Must(w.Kill(0), os.RemoveAll(data), os.CopyFS(data, os.DirFS(backup)), w.Partition([][]int{{0}}, cluster.Silent))
	w.Must(w.Start(w.t.Context(), 0))
	claim := w.claimOf(w.signers[0])
	w.Await("node1 has tried its peers", func(ctx context.Context) error {
		if _, err := w.Client(0).SubmitClaim(ctx, claim.Raw()); status(err) != http.StatusServiceUnavailable {
			w.t.Fatalf("a node that does not know where its log ends took a claim, or failed otherwise: %v", err)
		}
		all, err := w.Client(0).Peers(ctx)
		if err == nil && (len(all.Peers) != 2 || all.Peers[0].Failures*all.Peers[1].Failures == 0) {
			err = errors.New("there is a peer that it has not tried")
		}
		return err
	})
	w.Must(w.Heal())
	w.AwaitReady(0)
	promised = append(promised, w.submit(0, claim)...)
	w.awaitAgreement()
	w.wantReceipts(0, promised)
	w.wantNoForks()
}

// TestPeersFollowTheNextLog does so without memberlist, which would name the new descriptor.
func TestPeersFollowTheNextLog(t *testing.T) { bubble.Test(t, testPeersFollowTheNextLog) }

func testPeersFollowTheNextLog(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 2})
	claims := w.claims(4)
	w.submit(0, claims[0])
	w.awaitClaims([]int{1}, claims[0])
	w.submit(1, claims[3])
	w.Await("the exchange of descriptors after a start is over, as a cosignature shows", func(ctx context.Context) error {
		logs, err := w.logs(ctx, 1)
		if err == nil && !strings.Contains(logs[w.origin(1).String()].Checkpoint, "— node1.test") {
			err = errors.New("no cosignature")
		}
		return err
	})
	w.Must(w.Stop(0), w.SetFlags(0, "--origin-epoch=2"))
	w.restart(0)
	w.submit(0, claims[1])
	w.submit(1, claims[2])
	w.awaitClaims([]int{0, 1}, claims...)
	if log, err := os.ReadFile(w.Node(1).LogFile); err != nil || bytes.Contains(log, []byte("invalid data")) {
		t.Errorf("the peer is blamed for its next log (%v):\n%s", err, log)
	}
}
