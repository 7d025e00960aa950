package federation_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/reading/words"
	"mirnode/internal/testkit/bubble"
	"mirnode/iscc"
	"mirnode/protocol"
)

// TestABlockIsOneNodesOwnDecision has the second node block a domain, with the issuer that has verified
// it, while the first node goes on accepting both. Then the first node purges them.
func TestABlockIsOneNodesOwnDecision(t *testing.T) { bubble.Test(t, testABlockIsOneNodesOwnDecision) }

func testABlockIsOneNodesOwnDecision(t *testing.T) {
	w, ctx := startWorld(t, cluster.Options{Nodes: 2}), t.Context()
	spammer, issuer := w.newSigner("shop.spam.example"), w.newDomainHolder(0, "Spam Ltd")
	issuer.takeOver("news.spam.example")
	looks := iscc.Code{Medium: iscc.Image, Bits: iscc.MaxBits, Body: [4]uint64{0xffff, 1<<64 - 1, 1<<64 - 1}}
	assert := func(file string) (hash, id string) {
		sum := sha256.Sum256([]byte(file))
		issuer.assertAbout(sum)
		found, err := w.Client(0).LookUp(ctx, fmt.Sprintf("%x", sum), "")
		w.Must(err)
		payload := (&protocol.ContentCodePayload{
			Artifact: sum, Code: looks, IssuerID: issuer.id, Timestamp: time.Now().UTC().Format(time.RFC3339),
		}).Encode()
		_, err = issuer.home.AddContentCode(ctx, found.Assertions[0].ID,
			client.Signed{Payload: string(payload), Signature: ed25519.Sign(issuer.key, payload)})
		w.Must(err)
		return found.ArtifactHash, found.Assertions[0].ID
	}
	partners := []*client.Client{w.reader(0), w.reader(1)}
	// admits checks whether a claim's history and a search for similar files mention the block.
	admits := func(node int, claim *protocol.Claim, want bool) {
		t.Helper()
		history, err := partners[node].History(ctx, client.Person{Subject: claim.Subject})
		w.Must(err)
		similar, err := w.Client(node).LookUpSimilar(ctx, looks.String())
		w.Must(err)
		reading, _ := words.ReadSimilar(&client.Lookup{}, similar, "the node")
		inWords := strings.Contains(fmt.Sprint(reading.Cautions), "has blocked")
		if (len(history.Blocked) == 1) != want || (len(similar.Blocked) == 1) != want || inWords != want {
			t.Errorf("node %d: history %v, search %v, cautions %v", node, history.Blocked, similar.Blocked, reading.Cautions)
		}
	}
	revoke := func(id, reason string) error {
		payload := (&protocol.RevocationPayload{
			Action: protocol.ActionRevoke, AssertionID: id, IssuerID: issuer.id, Reason: reason,
			Timestamp: time.Now().UTC().Format(time.RFC3339),
		}).Encode()
		_, err := issuer.home.RevokeAssertion(ctx, id,
			client.Signed{Payload: string(payload), Signature: ed25519.Sign(issuer.key, payload)})
		return err
	}
	wantReason := func(node int, hash, want string) {
		t.Helper()
		found, err := w.Client(node).LookUp(ctx, hash, "")
		w.Must(err)
		if got := found.Assertions[0].RevocationReason; got != want {
			t.Errorf("node %d gives the reason %q, want %q", node, got, want)
		}
	}
	// caughtUp returns when the second node has processed all that the first has logged.
	caughtUp := func() {
		last := w.claims(1)
		w.submit(0, last...)
		w.awaitClaims([]int{1}, last...)
	}
	shows := func(node int, hash, want string) {
		t.Helper()
		w.Await(w.Node(node).Name+" shows "+want, func(ctx context.Context) error {
			found, err := w.Client(node).LookUp(ctx, hash, "")
			if err != nil {
				return err
			}
			state := words.Read(found, "the node").State
			if string(state) != want || (state == words.Blocked) != strings.Contains(found.Guidance, "blocked") {
				return fmt.Errorf("the state is %s with %+v, want %s", state, found, want)
			}
			return nil
		})
	}
	oldClaim := w.claimOf(spammer)
	w.submit(0, oldClaim)
	oldFile, oldID := assert("old")
	_, keptID := assert("kept")
	caughtUp()

	_, err := w.Operator(1).Block(ctx, "spam.example", client.BlockOrder{Reason: "Spam"})
	w.Must(err)
	newClaim := w.claimOf(spammer)
	w.submit(0, newClaim)
	newFile, newID := assert("new")
	w.Must(revoke(oldID, "Buy cheap pills"), revoke(newID, ""))
	detail := (&crowdIssuer{w, issuer.home, issuer.id, issuer.key}).attachDetail(keptID, 1)
	caughtUp()
	if held := w.detailsHeld(1, keptID); held != 0 {
		t.Errorf("the node holds %d detail codes of an issuer that it has blocked", held)
	}
	shows(1, oldFile, "withdrawn")
	wantReason(0, oldFile, "Buy cheap pills")
	wantReason(1, oldFile, "")
	browserSees(w.Cluster, 1, "/a/"+oldID, "withdrew", "!cheap pills")
	shows(1, newFile, "blocked")
	admits(1, newClaim, true)
	for _, path := range []string{"/domains/news.spam.example", "/issuers/" + issuer.id, "/claims?subject=" + newClaim.Subject} {
		browserSees(w.Cluster, 1, path, "has blocked", "!are on record")
	}
	admits(0, newClaim, false)
	_, noClaim := w.Client(1).Claim(ctx, newClaim.ID())
	_, noAssertion := w.Client(1).Assertion(ctx, newID)
	if status(noClaim) != http.StatusForbidden || status(noAssertion) != http.StatusForbidden {
		t.Errorf("skipped records: %v; %v", noClaim, noAssertion)
	}
	if page, err := w.Client(1).IssuerAssertions(ctx, issuer.id, 10, ""); err != nil || len(page.Blocked) != 1 {
		t.Errorf("the issuer's list: %+v, %v", page, err)
	}

	_, err = w.Operator(1).Unblock(ctx, "spam.example", "")
	w.Must(err)
	w.awaitClaims([]int{1}, newClaim)
	shows(1, newFile, "withdrawn")
	w.awaitDetail(1, looks, detail)
	admits(1, newClaim, false)

	_, err = w.Operator(0).Block(ctx, issuer.id, client.BlockOrder{Reason: "Spam"})
	w.Must(err)
	payload := (&protocol.AssertionPayload{
		Type: protocol.IssuedBy, IssuerID: issuer.id, Timestamp: time.Now().UTC().Format(time.RFC3339),
	}).Encode()
	_, err = issuer.home.Assert(ctx,
		client.NewAssertion{Signed: client.Signed{Payload: string(payload), Signature: ed25519.Sign(issuer.key, payload)}})
	if status(err) != http.StatusForbidden || !strings.Contains(err.Error(), "blocked") {
		t.Errorf("a blocked issuer's assertion: %v", err)
	}
	if err := revoke(keptID, "Buy cheap pills"); status(err) != http.StatusForbidden {
		t.Errorf("a blocked issuer's revocation with a reason: got %v, want status 403", err)
	}
	w.Must(revoke(keptID, ""))

	w.Await("the purge is finished", func(ctx context.Context) error {
		result, err := w.Operator(0).Block(ctx, "spam.example", client.BlockOrder{Reason: "Spam", Purge: true})
		if err == nil && (result.Purging || result.Removed != 9) {
			return fmt.Errorf("Block() = %+v, want a finished purge of 9 records", *result)
		}
		return err
	})
	w.Must(w.Stop(0))
	w.restart(0)
	shows(0, oldFile, "blocked")
	if held := w.detailsHeld(0, keptID); held != 0 {
		t.Errorf("the purge has left %d detail codes", held)
	}
	admits(0, oldClaim, true)
	caughtUp()
	w.awaitClaims([]int{1}, oldClaim, newClaim)
	shows(1, oldFile, "withdrawn")
	page, err := w.Client(1).Declarations(ctx, protocol.KindDecision, "spam.example", "")
	if err != nil || len(page.Declarations) != 3 {
		t.Errorf("the decisions of both nodes: %+v, %v", page, err)
	}
}
