package federation_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/protocol"
)

// awaitAssertion waits until a node serves an assertion.
func (w *world) awaitAssertion(node int, id string) {
	w.t.Helper()
	w.Await(w.Node(node).Name+" has "+id, func(ctx context.Context) error {
		_, err := w.Client(node).Assertion(ctx, id)
		return err
	})
}

// awaitPublication waits until a node reports a state of its records.
func (w *world) awaitPublication(node int, want string) {
	w.t.Helper()
	w.Await("the publication at "+w.Node(node).Name, func(ctx context.Context) error {
		got, err := w.Client(node).Publication(ctx)
		if err == nil && got.State != want {
			return fmt.Errorf("got %+v, want the state %s", got, want)
		}
		return err
	})
}

// awaitCosignature waits until a peer has cosigned a node's log, so that the node needs it after a start.
func (w *world) awaitCosignature(node, peer int) {
	w.t.Helper()
	w.Await(w.Node(peer).Name+" cosigns", func(ctx context.Context) error {
		p, err := w.peer(ctx, node, w.Node(peer).Domain)
		if err == nil && p.CosignedUpTo == 0 {
			return errors.New("it has not")
		}
		return err
	})
}

// orderPeer sends an operator's order about a peer, such as "retry", to a node.
func (w *world) orderPeer(node, peer int, order string) {
	w.t.Helper()
	answer, err := w.Operator(node).Do(w.t.Context(), client.Request{
		Method: http.MethodPost, Path: "/admin/peers/" + w.Node(peer).Domain + "/" + order, Body: []byte("{}"),
	})
	w.Must(err)
	w.Must(answer.Err())
}

func TestANodeThatCanOnlyDialOutSaysSo(t *testing.T) {
	bubble.Test(t, testANodeThatCanOnlyDialOutSaysSo)
}

func testANodeThatCanOnlyDialOutSaysSo(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 2})
	d := desk{w, t.TempDir()}
	d.assert(0)
	w.awaitPublication(0, client.PublicationDone)
	deny := func(file string) string {
		t.Helper()
		output, err := d.run(0, "assert", "--hash", hashOfText(file), "--type", "NOT_ISSUED_BY")
		if err != nil {
			t.Fatalf("mir assert: %v, want exit code 0:\n%s", err, output)
		}
		return output
	}

	w.Must(w.RefuseCalls(1, 0))
	const warning = "no other node has confirmed receiving it"
	if output := deny("a fake"); !strings.Contains(output, warning) {
		t.Errorf("mir assert printed:\n%s\nwant %q", output, warning)
	}
	d.says(0, true, `no peer has confirmed that it has .*\s+node2.test says about node1.test: “(no connection|it closed)`,
		"status", "--verbose", "--operator", w.Node(0).Operator)
	d.says(0, true, `The node is running, but no peer has confirmed .*\s+node2.test says about`,
		"setup", "--config", w.Node(0).ConfigFile)
	page, err := w.Client(0).Do(t.Context(), client.Request{Path: "/status"})
	w.Must(err)
	if want := "node2.test says about node1.test"; !strings.Contains(string(page.Body), want) {
		t.Errorf("got the status page\n%s\nwant %q", page.Body, want)
	}
	if metrics, err := w.metrics(t.Context(), 0); err != nil || metrics["mir_unpublished_records"] == 0 {
		t.Errorf("mir_unpublished_records = 0 (%v), want more", err)
	}

	w.Must(w.Heal())
	w.orderPeer(1, 0, "retry")
	w.awaitPublication(0, client.PublicationDone)
	d.says(1, true, "NOT_ISSUED_BY", "lookup", hashOfText("a fake"), "--json", "--no-key-lookup")

	w.orderPeer(0, 1, "remove")
	if output := deny("a second fake") + deny("a third fake"); strings.Count(output, "has no peers") != 1 ||
		strings.Contains(output, warning) {
		t.Errorf("two runs of mir assert printed:\n%s\nwant one note that the node has no peers", output)
	}
}

func TestANodeRebootsWhileItsOnlyPeerIsAway(t *testing.T) {
	bubble.Test(t, testANodeRebootsWhileItsOnlyPeerIsAway)
}

func testANodeRebootsWhileItsOnlyPeerIsAway(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 2})
	news := w.newCrowdIssuer("The Daily Herald", "")
	w.submit(0, w.claimOf(w.signers[0]))
	w.awaitCosignature(0, 1)
	d := desk{w, t.TempDir()}
	d.says(0, true, ".", "key", "new", "--out", "old.pem")
	d.says(0, true, ".", "cluster", "publish", "old.example", "--dir", w.State().Dir, "--key", "old.pem")

	w.Must(w.Stop(1), w.Stop(0))
	earlier, err := os.ReadFile(w.Node(0).LogFile)
	w.Must(err)
	w.Must(w.Start(t.Context(), 0))
	d.says(0, true, "permanently revoked", "key", "revoke", "old.example", "--key", "old.pem", "--yes")
	output, err := os.ReadFile(w.Node(0).LogFile)
	w.Must(err)
	if lines := strings.TrimPrefix(string(output), string(earlier)); strings.Contains(lines, "start-alone") {
		t.Errorf("after a clean stop, the node printed:\n%s\nwant no advice to start it alone", lines)
	}
	denial := news.mustAssert(protocol.NotIssuedBy, fileOf(w, "fake"))

	// After a crash, the node waits until its peer answers or is removed.
	w.Must(w.Kill(0), w.Start(t.Context(), 0))
	w.Await("node1 waits for its peer without a time limit", func(ctx context.Context) error {
		about, err := w.Client(0).Peers(ctx)
		if err == nil && !strings.Contains(about.Stopped, "it is waiting for node2.test. ") {
			return fmt.Errorf("it says %q", about.Stopped)
		}
		return err
	})
	w.orderPeer(0, 1, "remove")
	w.AwaitReady(0)
	w.Await("node1 no longer lists the peer", func(ctx context.Context) error {
		about, err := w.Client(0).Peers(ctx)
		if err == nil && len(about.Peers) > 0 {
			return fmt.Errorf("got %+v, want no peers", about.Peers)
		}
		return err
	})

	w.Must(w.Start(t.Context(), 1))
	w.awaitAssertion(1, denial)
	w.wantNoForks()
}

// manyPictures is the flag that a node needs for publishPictures.
const manyPictures = "--limits-assertion-write-per-second=0"

// publishPictures signs pictures with detail codes that hardly compress, and returns the last one's ID.
func (i *crowdIssuer) publishPictures(random *rand.Rand, count int) (id string) {
	i.w.t.Helper()
	for range count {
		id = i.mustAssert(protocol.IssuedBy, fileOf(i.w, fmt.Sprint("picture ", random.Uint64())))
		p := protocol.DetailCodePayload{
			AssertionID: id, IssuerID: i.id, Time: time.Now(), Code: []byte{40, 30, 0x84, 0x9a, 20, 20},
		}
		for range 40 * 30 {
			p.Code = append(p.Code, byte(random.IntN(243)))
		}
		_, err := i.home.AddContentCode(i.w.t.Context(), id, i.signed(p.Encode()))
		i.w.Must(err)
	}
	return id
}

func TestANodeCatchesUpAt256Kbit(t *testing.T) { bubble.Test(t, testANodeCatchesUpAt256Kbit) }

func testANodeCatchesUpAt256Kbit(t *testing.T) {
	const pictures = 300 // about 500 KB, which take the link 15 seconds
	w := startWorld(t, cluster.Options{Nodes: 2, Flags: func(int) []string { return []string{manyPictures} }})
	news := w.newNewsroom("gazette.test")
	w.Must(w.Stop(1))
	last := news.publishPictures(rand.New(rand.NewPCG(1, 1)), pictures)
	w.Must(w.ShapeLink(0, 1, cluster.Shape{Kbit: 256}), w.DelayLink(0, 1, 25*time.Millisecond))
	w.restart(1)
	w.awaitAgreement()

	if held := w.detailsHeld(1, last); held != 1 {
		t.Errorf("node2 has %d detail codes of the last picture, want 1", held)
	}
	status, err := w.Operator(1).Status(t.Context())
	w.Must(err)
	if status.Store.Commits >= pictures {
		t.Errorf("mirroring %d pictures took %d commits, want fewer than one for each", pictures, status.Store.Commits)
	}
	w.wantNoAccusation(1)
}

// wantNoAccusation fails the test if a node has taken an interrupted answer for a false one.
func (w *world) wantNoAccusation(node int) {
	w.t.Helper()
	if log, err := os.ReadFile(w.Node(node).LogFile); err != nil || strings.Contains(string(log), "invalid data") {
		w.t.Errorf("%s blames a peer (%v):\n%s", w.Node(node).Name, err, log)
	}
}
