package federation_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/protocol"
)

// noWriteLimit lets one issuer flood its home within a second.
const noWriteLimit = "--limits-assertion-write-per-second=10000"

// knowledge is a newsroom whose home is the first of three nodes. The last node has a small budget.
type knowledge struct {
	desk
	herald *publisher
}

// TestNothingNeedsFullKnowledge has a newsroom deny files while its home withholds a name, forks its
// log, is flooded and loses its key. The steps share one cluster, and each leaves it as the next needs it.
func TestNothingNeedsFullKnowledge(t *testing.T) { bubble.Test(t, testNothingNeedsFullKnowledge) }

func testNothingNeedsFullKnowledge(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 3, Flags: func(i int) []string {
		if i == 2 {
			return []string{"--peers-poll-every=250ms", "--limits-domain-mb-per-day=1"}
		}
		return []string{"--peers-poll-every=250ms", noWriteLimit}
	}})
	herald, dir := w.newPublisher(0, "The Daily Herald", "herald.test", newIssuerKey("herald")), t.TempDir()
	step := func(name string, play func(knowledge)) {
		playStep(t, name, func() { play(knowledge{desk{w, dir}, herald}) })
	}
	step("a withheld name holds back only its own issuer", knowledge.withholdAName)
	step("both branches of a fork count", knowledge.forkTheLog)
	step("a block follows a move", knowledge.moveABlockedIssuer)
	step("free issuers do not use up a domain's share", knowledge.floodTheHome)
	step("a node with a revoked key refuses writes", knowledge.revokeTheNodesKey)
}

func (k knowledge) deny(file string) {
	k.t.Helper()
	_, err := k.herald.home.Assert(k.t.Context(), k.herald.assertion(k.herald.key, file, protocol.NotIssuedBy, ""))
	k.Must(err)
}

// awaitAnswer waits until a node has so many assertions about a file, and gives these reasons for
// being partial. Without reasons, the node must be current.
func (k knowledge) awaitAnswer(node int, file string, assertions int, reasons ...string) {
	k.t.Helper()
	state := client.CoverageCurrent
	if len(reasons) > 0 {
		state = client.CoveragePartial
	}
	k.Await(k.Node(node).Name+" answers about "+file, func(ctx context.Context) error {
		l, err := k.Client(node).LookUp(ctx, hashOfFile(file), "")
		if err != nil {
			return err
		}
		if c := l.Coverage; len(l.Assertions) != assertions || c.State != state || !slices.Equal(c.Reasons, reasons) {
			return fmt.Errorf("got %d assertions and %+v, want %d, %s and %q", len(l.Assertions), *c, assertions, state, reasons)
		}
		return nil
	})
}

// staysPartial restarts a node while it is cut off, and requires its first answer to give the reason.
func (w *world) staysPartial(node int, reason string) {
	w.t.Helper()
	w.Must(w.Stop(node), w.Partition([][]int{{node}}, cluster.Reset), w.Start(w.t.Context(), node))
	found, err := w.Client(node).LookUp(w.t.Context(), hashOfFile("any file"), "")
	w.Must(err, w.Heal())
	if !slices.Contains(found.Coverage.Reasons, reason) {
		w.t.Errorf("after a restart, the coverage is %s, want the reason %s", asJSON(found.Coverage), reason)
	}
}

func (k knowledge) withholdAName() {
	ctx := k.t.Context()
	k.Must(k.Partition([][]int{{0}}, cluster.Reset))
	stranger := k.newCrowdIssuer("An abusive name", "")
	_, err := stranger.assert(protocol.IssuedBy, sha256.Sum256([]byte("the stranger's file")))
	k.Must(err)
	k.says(0, true, ".", "admin", "withhold", stranger.id, "--reason", "It is abusive")
	k.deny("after the name")
	k.Must(k.Heal())
	k.awaitAnswer(1, "after the name", 1, client.ReasonHeldBack)
	k.awaitAnswer(1, "the stranger's file", 0, client.ReasonHeldBack)
	k.staysPartial(1, client.ReasonHeldBack)

	_, err = k.Operator(0).Do(ctx, client.Request{
		Method: http.MethodPost, Path: "/admin/withheld/" + stranger.id + "/lift", Body: []byte(`{"reason":"A mistake"}`),
	})
	k.Must(err)
	k.awaitAnswer(1, "the stranger's file", 1)
	k.awaitAnswer(2, "the stranger's file", 1)
}

// forkTheLog puts back a snapshot of the home's machine, so that only the second node gets a denial.
func (k knowledge) forkTheLog() {
	data, snapshot := k.Node(0).DataDir, k.t.TempDir()
	k.Must(k.Stop(0), os.CopyFS(snapshot, os.DirFS(data)))
	signed, err := os.ReadFile(data + ".signed")
	k.Must(err, k.Partition([][]int{{0, 1}, {2}}, cluster.Reset), k.SetFlags(0, noWriteLimit, "--origin-start-alone"))
	k.restart(0)
	k.deny("in one branch")
	k.awaitAnswer(1, "in one branch", 1)

	k.Must(k.Stop(0), os.RemoveAll(data), os.CopyFS(data, os.DirFS(snapshot)), os.WriteFile(data+".signed", signed, 0o600))
	k.Must(k.Partition([][]int{{0, 2}, {1}}, cluster.Reset))
	k.restart(0)
	k.deny("in the other branch")
	k.awaitAnswer(2, "in the other branch", 1)

	k.Must(k.Heal())
	for node := range 3 {
		k.awaitAnswer(node, "another file", 0, client.ReasonFork)
	}
	k.staysPartial(2, client.ReasonFork)
	own := k.newMirror(1, 2).start()
	own.awaitNote("node1.test has signed two different histories")
	if proofs, err := own.Do(k.t.Context(), client.Request{Path: "/log/forks"}); err != nil ||
		!bytes.Contains(proofs.Body, []byte(k.origin(0).String())) {
		k.t.Errorf("a mirror serves the fork proofs %+v, %v, want that of %s", proofs, err, k.origin(0))
	}
	own.stop()
	k.Must(k.Stop(0))
	k.nextLog(0, 2, noWriteLimit)
	// The home cannot know what else the restore has lost, until its operator has reviewed it.
	k.awaitAnswer(0, "in one branch", 1, client.ReasonBehind)
	k.says(0, true, ".", "admin", "acknowledge-restore")
	for _, node := range []int{2, 1, 0} {
		k.awaitAnswer(node, "in one branch", 1)
		k.awaitAnswer(node, "in the other branch", 1)
	}
	// The home's index has only its own branch, so it cannot prove that the log has nothing else.
	k.write("other.txt", "another file")
	k.says(2, false, "NOT PROVED", "lookup", "other.txt", "--prove", "--log", k.origin(0).String())
}

// moveABlockedIssuer has the last node block an ID, which then moves to the second node.
func (k knowledge) moveABlockedIssuer() {
	ctx := k.t.Context()
	old := k.newPublisher(0, "Spam Ltd", "spam.test", newIssuerKey("spam"))
	_, err := k.Operator(2).Block(ctx, old.id, client.BlockOrder{Reason: "Spam"})
	k.Must(err)
	log := k.origin(0)
	log.Epoch = 2
	moved := k.move(old, log, 1, time.Now)
	k.Await("the last node has the move", func(ctx context.Context) error {
		r, err := k.Client(2).Issuer(ctx, moved.id)
		if err == nil && r.Issuer.MovedFrom == nil {
			err = errors.New("it does not")
		}
		return err
	})
	written, err := moved.home.Assert(ctx, moved.assertion(moved.key, "spam", protocol.IssuedBy, ""))
	k.Must(err)
	k.Await("the last node skips the new ID's assertion", func(ctx context.Context) error {
		if _, err := k.Client(2).Assertion(ctx, written.Assertion.ID); status(err) != http.StatusForbidden {
			return fmt.Errorf("got status %d, want 403", status(err))
		}
		return nil
	})
}

func (k knowledge) floodTheHome() {
	// Each of these assertions takes almost 5 KB of the last node's megabyte.
	large := func(issuer, file string, typ protocol.AssertionType) []byte {
		return (&protocol.AssertionPayload{
			Artifact: sha256.Sum256([]byte(file)), Type: typ, IssuerID: issuer, Timestamp: timestampNow(),
			Context: strings.Repeat("\U00020000", protocol.MaxContext),
		}).Encode()
	}
	ctx, free := k.t.Context(), k.newCrowdIssuer("A free issuer", "")
	for n := range 215 {
		junk := large(free.id, fmt.Sprint("junk ", n), protocol.IssuedBy)
		_, err := free.home.Assert(ctx, client.NewAssertion{Signed: free.signed(junk)})
		k.Must(err)
	}
	denial := large(k.herald.id, "after the flood", protocol.NotIssuedBy)
	_, err := k.herald.home.Assert(ctx, client.NewAssertion{Signed: k.herald.key.signed(denial)})
	k.Must(err)
	k.awaitAnswer(2, "after the flood", 1, client.ReasonHeldBack)
	k.awaitAnswer(2, "junk 214", 0, client.ReasonHeldBack)
	k.staysPartial(2, client.ReasonHeldBack)
}

func (k knowledge) revokeTheNodesKey() {
	stolen := k.nodeSigner(0)
	revocation, err := protocol.NewKeyRevocation(stolen.domain, protocol.Development, stolen.key)
	k.declare(1, revocation, err)
	tries := 0
	k.Await("the home refuses an assertion", func(ctx context.Context) error {
		tries++
		_, err := k.herald.home.Assert(ctx, k.herald.assertion(k.herald.key, fmt.Sprint(tries), protocol.IssuedBy, ""))
		if status(err) != http.StatusServiceUnavailable || !strings.Contains(err.Error(), "key has been revoked") {
			return fmt.Errorf("got %v, want status 503 with the reason", err) //nolint:errorlint // it may be nil
		}
		return nil
	})
	claim := k.claimOf(k.newSigner("shop.example"))
	if _, err := k.Client(0).SubmitClaim(k.t.Context(), claim.Raw()); status(err) != http.StatusServiceUnavailable {
		k.t.Errorf("submitting a claim: got %v, want status 503", err)
	}
}
