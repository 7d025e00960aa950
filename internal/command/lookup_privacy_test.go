package command

import (
	"crypto/ed25519"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/command/cli"
	"mirnode/protocol"
)

func TestLookingUpAClaimSendsOnlyItsIDAndDomain(t *testing.T) {
	private := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	public, _ := private.Public().(ed25519.PublicKey)
	draft := protocol.Draft{
		Type: "mir.account.created", Domain: "shop.test", Subject: strings.Repeat("7", 64), Timestamp: "2026-01-15T15:30:00Z",
	}
	claim, err := draft.Sign(private)
	if err != nil {
		t.Fatal(err)
	}
	requests := make(chan string, 100)
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests <- r.Method + " " + r.URL.Path
		w.Header().Set("Content-Type", "application/json")
		switch r.URL.Path {
		case "/assertions":
			fmt.Fprintf(w, `{"artifactHash":%q,"assertions":[]}`, r.URL.Query().Get("hash"))
		case "/domains/shop.test/keys":
			fmt.Fprintf(w, `{"keys":[{"pub":%q}]}`, protocol.EncodePublicKey(public))
		default:
			w.WriteHeader(http.StatusNotFound)
			fmt.Fprint(w, `{"error":"not here"}`)
		}
	}))
	defer node.Close()

	var out strings.Builder
	// The node takes the place of the resolver too, and would not answer as one.
	ctx := cli.WithEnvironment(t.Context(), []string{"MIR_NODE=" + node.URL, "MIR_RESOLVERS=udp://" + node.Listener.Addr().String()})
	streams := cli.Streams{In: strings.NewReader(string(claim.Raw())), Out: &out, Err: &out}
	code := Run(ctx, []string{"lookup", "-", "--no-key-lookup"}, streams)
	if want := "Only the node says that the domain publishes the key"; code != 1 || !strings.Contains(out.String(), want) {
		t.Errorf("mir lookup exits with %d and prints %q, want 1 and %q", code, &out, want)
	}
	allowed := []string{"GET /assertions", "GET /coverage", "GET /claims/" + claim.ID(), "GET /domains/shop.test/keys"}
	for len(requests) > 0 {
		if got := <-requests; !slices.Contains(allowed, got) {
			t.Errorf("the node was sent %s, want only %q", got, allowed)
		}
	}
}
