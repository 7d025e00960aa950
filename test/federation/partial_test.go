package federation_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/pgtest"
)

// TestAPartialNode narrows the selection of a node of two processes on PostgreSQL, and widens it again.
func TestAPartialNode(t *testing.T) {
	t.Parallel()
	ctx, masterKey := t.Context(), filepath.Join(t.TempDir(), "master-key")
	database := []string{"--store-url=" + pgtest.StartSingle(t).URL("node"), "--accounts-key-file=" + masterKey}
	if err := os.WriteFile(masterKey, []byte(strings.Repeat("5a", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	w := startWorld(t, cluster.Options{Nodes: 2, Flags: func(i int) []string { return [][]string{database, nil}[i] }})
	restartWith := func(flags []string, claims uint64) {
		w.Must(w.Stop(0), w.SetFlags(0, slices.Concat(longKeys, flags)...))
		w.restart(0)
		w.Await("the store matches the selection", func(ctx context.Context) error {
			about, err := w.Client(0).Node(ctx)
			if s := about; err == nil && (s.Storage.Claims != claims || s.Storage.Selection != nil && s.Storage.Selection.Widening) {
				err = fmt.Errorf("%d claims, %+v", s.Storage.Claims, s.Storage.Selection)
			}
			return err
		})
	}
	claims := w.claims(12) // three of each domain
	w.submit(1, claims...)
	w.awaitClaims([]int{0}, claims...)

	narrow := append(slices.Clip(database), "--keep-domains=shop1.example", "--keep-days=30")
	restartWith(narrow[:3], 3)
	w.awaitClaims([]int{0}, claims...)
	listed := 0
	for _, err := range w.Client(0).AllClaims(ctx, client.ClaimQuery{Domain: "shop2.example", Limit: 2}) {
		w.Must(err)
		listed++
	}
	if page, err := w.Client(0).Claims(ctx, client.ClaimQuery{Domain: "shop1.example"}); listed != 3 || err != nil ||
		len(page.Claims) != 3 || page.Fetched != nil {
		t.Errorf("it fetched %d claims of one domain, and answers %+v, %v for the one that it keeps", listed, page, err)
	}

	browserSees(w.Cluster, 0, "/domains/shop2.example", "keeps only some claims")
	browserSees(w.Cluster, 0, "/claims?domain=shop2.example", "got this list from "+w.Node(1).Domain, claims[1].Subject)

	restartWith(database, 12)
	if one, err := w.Client(0).Claim(ctx, claims[1].ID()); err != nil || one.Fetched != nil {
		t.Errorf("after widening: %+v, %v", one, err)
	}

	restartWith(narrow, 3)
	shown, err := program{dir: t.TempDir()}.output(ctx, "status", "--verbose", "--operator", w.Node(0).Operator)
	if !strings.Contains(shown, "the claims of shop1.example for 30 days") {
		t.Errorf("mir status: %v\n%s", err, shown)
	}
	follower := w.secondProcess(narrow)
	w.Await("the follower finds a claim that was dropped", func(ctx context.Context) error {
		one, err := follower.Claim(ctx, claims[1].ID())
		if err == nil && (one.Fetched == nil || one.Fetched.From != w.Node(1).Domain) {
			err = fmt.Errorf("fetched: %+v", one.Fetched)
		}
		return err
	})
	w.Must(w.Stop(1))
	if _, err := follower.Claim(ctx, claims[2].ID()); status(err) != http.StatusMisdirectedRequest {
		t.Errorf("a claim without a peer: %v", err)
	}
	if _, err := follower.Claims(ctx, client.ClaimQuery{Subject: claims[2].Subject}); status(err) != http.StatusMisdirectedRequest {
		t.Errorf("a list without a peer: %v", err)
	}
}
