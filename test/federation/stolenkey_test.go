package federation_test

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"net/http"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/protocol"
)

// TestARevokedKeyIsStoppedEverywhere revokes a key that DNS still publishes and that the nodes have
// cached for an hour. The second node is down meanwhile, and is restarted again afterwards.
func TestARevokedKeyIsStoppedEverywhere(t *testing.T) {
	bubble.Test(t, testARevokedKeyIsStoppedEverywhere)
}

func testARevokedKeyIsStoppedEverywhere(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 2})
	shop, network := w.signers[0], w.origin(0).Network
	honest := w.claimOf(shop)
	w.submit(0, honest)
	w.awaitClaims([]int{1}, honest)
	w.Must(w.Stop(1))

	public, key, err := ed25519.GenerateKey(nil)
	w.Must(err)
	w.Publish(shop.domain, public)
	link, err := protocol.KeySuccessionDraft{Domain: shop.domain, Network: network, Issued: time.Now()}.Sign(shop.key, key)
	w.Must(err)
	revocation, err := protocol.NewKeyRevocation(shop.domain, network, shop.key)
	w.Must(err)
	notice, err := protocol.KeyCompromiseDraft{
		Domain: shop.domain, Network: network, Compromised: revocation.Fingerprint, Since: nextMillisecond(), Issued: time.Now(),
	}.Sign(key)
	w.Must(err)
	for _, d := range []protocol.Declaration{link, revocation, notice} {
		w.Await("the first node logs the "+string(d.Kind()), func(ctx context.Context) error {
			_, err := w.Client(0).Declare(ctx, d)
			return err
		})
	}
	again, err := w.Client(0).Declare(t.Context(), revocation)
	if err != nil || !again.Duplicate {
		t.Fatalf("a second submission: %+v, %v", again, err)
	}

	stopped := func(i int) {
		t.Helper()
		w.Await(w.Node(i).Name+" knows all three records", func(ctx context.Context) error {
			report, err := w.Client(i).DomainKeys(ctx, shop.domain, "")
			if err != nil {
				return err
			}
			facts := map[string]client.KeyFacts{}
			for _, f := range report.KeyFacts {
				facts[f.Fingerprint] = f
			}
			if old := facts[revocation.Fingerprint]; !old.RevokedAt.Equal(again.Logs[0].IngestedAt) ||
				len(old.Compromises) != 1 || !old.Compromises[0].Linked || len(facts[link.Fingerprint].Continues) != 1 {
				return fmt.Errorf("the key facts are %+v, want the revocation, the linked notice and the link", report.KeyFacts)
			}
			return nil
		})
		forged := w.claimOf(shop)
		if _, err := w.Client(i).SubmitClaim(t.Context(), forged.Raw()); status(err) != http.StatusBadRequest {
			t.Errorf("%s answered a forged claim with %v", w.Node(i).Name, err)
		}
		verdict, err := w.Client(i).Verify(t.Context(), forged.Raw(), client.VerifyOptions{})
		if err != nil || verdict.Code != protocol.KeyNotFound || !verdict.KeyRevoked {
			t.Errorf("%s: Verify() = %+v, %v, want KEY_NOT_FOUND for a revoked key", w.Node(i).Name, verdict, err)
		}
		page, err := w.Client(i).Declarations(t.Context(), protocol.KindKeyRevocation, shop.domain, "")
		if err != nil || len(page.Declarations) != 1 || page.Declarations[0].Body != string(revocation.Raw()) {
			t.Errorf("%s lists %+v, %v", w.Node(i).Name, page, err)
		}
		w.awaitClaims([]int{i}, honest)
		w.submit(i, w.claimOf(signer{shop.domain, key}))
	}
	stopped(0)
	browserSees(w.Cluster, 0, "/domains/"+shop.domain, revocation.Fingerprint, "Revoked since", "compromised since", link.Fingerprint)
	w.restart(1)
	stopped(1)
	w.Must(w.Stop(1))
	w.restart(1)
	stopped(1)
}
