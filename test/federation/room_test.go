package federation_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/serving/rules/problems"
	"mirnode/internal/testkit/bubble"
	"mirnode/protocol"
	"mirnode/store"
)

// fillAnchors gives a stopped node the anchors of so many more issuers of a home.
func (w *world) fillAnchors(i int, home string, count int) {
	w.t.Helper()
	values := make([]store.StateValue, count)
	for n := range values {
		values[n] = store.StateValue{
			Space: "anchors", Key: fmt.Sprintf("issuer_%s_%d", home, n), Value: fmt.Appendf(nil, `{"home":%q}`, home),
		}
	}
	s := w.openStoreOf(i)
	w.Must(s.PutStates(w.t.Context(), values), s.Close())
}

// newAnchoredIssuer has an issuer of the first node publish its key and deny a file that is named after its domain.
func (d desk) newAnchoredIssuer(domain string) (hash string) {
	issuer := d.newCrowdIssuer(domain, "")
	d.Publish(domain, issuer.key.Public().(ed25519.PublicKey))
	issuer.verify(domain)
	d.write(domain+".txt", domain)
	file := sha256.Sum256([]byte(domain))
	_, err := issuer.assert(protocol.NotIssuedBy, file)
	d.Must(err)
	return hex.EncodeToString(file[:])
}

// awaitAnchor waits until a node shows a file's only statement with an anchor, and with or without anchorsUnchecked.
func (w *world) awaitAnchor(i int, hash, anchor string, unchecked bool) {
	w.t.Helper()
	w.Await(fmt.Sprintf("the anchor is %s, and anchorsUnchecked is %t", anchor, unchecked), func(ctx context.Context) error {
		found, err := w.Client(i).LookUp(ctx, hash, "")
		if err != nil || len(found.Assertions) != 1 {
			return fmt.Errorf("the answer is %+v: %w", found, err)
		}
		if a := found.Assertions[0]; a.Anchor != anchor || a.Issuer.AnchorsUnchecked != unchecked {
			return fmt.Errorf("the statement is %+v", a)
		}
		return nil
	})
}

// A node without room for an issuer's anchors tells readers and its operator, and recovers once the home is named.
func TestAFullShareOfAnchors(t *testing.T) { bubble.Test(t, testAFullShareOfAnchors) }

func testAFullShareOfAnchors(t *testing.T) {
	const home, between, far = 0, 1, 2
	d := desk{dir: t.TempDir(), world: startWorld(t, cluster.Options{
		Nodes: 3, Idle: []int{far},
		Flags: func(i int) []string {
			peers := map[int]string{home: "node2.test", between: "node1.test", far: "node2.test"}
			return []string{"--peers-domains=" + peers[i], "--peers-admission=transitive"}
		},
	})}
	d.fillAnchors(far, "node1.test", 10_000)
	d.Must(d.Start(t.Context(), far))
	hash := d.newAnchoredIssuer("herald.test")

	d.awaitAnchor(far, hash, client.AnchorHome, true)
	d.says(far, true, `(?s)herald.test says.*has not checked\s+which\s+keys`, "lookup", "herald.test.txt")
	d.wantText(d.Client(far), client.Request{Path: "/a/" + hash}, "has not checked whether")
	d.says(far, true, `(?s)no room to remember the published keys of 1 issuer at node1.test.*peer\s+add\s+node1.test`,
		"status", "--verbose")
	status, err := d.Operator(far).Status(t.Context())
	d.Must(err)
	if slices.ContainsFunc(status.Problems, func(p client.Problem) bool { return p.Name == problems.NoRoom }) {
		t.Errorf("the problems are %+v, want only a note about another home's share", status.Problems)
	}

	out, err := program{dir: d.dir}.output(t.Context(), "admin", "peer", "add", "node1.test", "--config", d.Node(far).ConfigFile)
	if err != nil {
		t.Fatalf("mir admin peer add: %v, want no error:\n%s", err, out)
	}
	d.awaitAnchor(far, hash, client.AnchorDomain, false)
	d.says(far, true, "Verified on this machine", "lookup", "herald.test.txt")
}

// A node remembers the keys of eight domains for an issuer. It must not say that a ninth has left a key unconfirmed.
func TestANinthAnchoringDomain(t *testing.T) { bubble.Test(t, testANinthAnchoringDomain) }

func testANinthAnchoringDomain(t *testing.T) {
	d := desk{dir: t.TempDir(), world: startWorld(t, cluster.Options{Nodes: 1})}
	issuer := d.newCrowdIssuer("Herald", "")
	denyAs := func(domain string) (hash string) {
		d.Publish(domain, issuer.key.Public().(ed25519.PublicKey))
		issuer.verify(domain)
		d.write(domain+".txt", domain)
		file := sha256.Sum256([]byte(domain))
		_, err := issuer.assert(protocol.NotIssuedBy, file)
		d.Must(err)
		return hex.EncodeToString(file[:])
	}
	for n := range 8 {
		d.awaitAnchor(0, denyAs(fmt.Sprintf("herald%d.test", n)), client.AnchorDomain, false)
		time.Sleep(time.Minute) // a home limits how often an issuer verifies a domain
	}
	hash := denyAs("ninth.test")
	d.awaitAnchor(0, hash, client.AnchorHome, true)
	d.says(0, true, `(?s)a key that has not been checked with ninth.test.*could\s+have\s+signed`, "lookup", "ninth.test.txt")
	d.wantText(d.Client(0), client.Request{Path: "/a/" + hash}, "publishes this signing key")
}
