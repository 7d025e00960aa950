package benchpeers_test

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirnode/cmd/internal/bench/benchpeers"
	"mirnode/internal/testkit/pgtest"
	"mirnode/protocol"
	"mirnode/translog"
)

var key = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))

func TestOnlyTheTagBringsThePeersIn(t *testing.T) {
	t.Parallel()
	for tags, want := range map[string]bool{"nomsgpack": false, "nomsgpack,peers": true} {
		listed, err := exec.Command("go", "list", "-deps", "-tags", tags, "mirnode/cmd/mir").Output()
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"mirnode/cmd/internal/bench/benchpeers", "github.com/transparency-dev/tessera"} {
			if got := slices.Contains(strings.Fields(string(listed)), name); got != want {
				t.Errorf("with the tags %s, the program imports %s: %v", tags, name, got)
			}
		}
	}
}

func TestTheLogKeepsItsEntries(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	signer, err := translog.NewSigner("peer.example", key)
	if err != nil {
		t.Fatal(err)
	}
	add, stop, err := benchpeers.OpenLog(t.Context(), dir, signer)
	if err != nil {
		t.Fatal(err)
	}
	if err := add(t.Context(), [][]byte{[]byte("first"), []byte("second")}); err != nil {
		t.Fatal(err)
	}
	bundle, err := os.ReadFile(filepath.Join(dir, "tile/entries/000.p/2"))
	if err != nil || !bytes.Contains(bundle, []byte("second")) {
		t.Errorf("add has returned, and the bundle is %q: %v", bundle, err)
	}
	if err := stop(); err != nil {
		t.Error(err)
	}
}

// A table that skipped the signature or the duplicates would be an unfair baseline.
func TestTheTableVerifiesAndFinds(t *testing.T) {
	t.Parallel()
	public := key.Public().(ed25519.PublicKey)
	server, stop, err := benchpeers.OpenTable(t.Context(), pgtest.StartSingle(t).URL("peers"),
		map[string]ed25519.PublicKey{protocol.Fingerprint(public): public})
	if err != nil {
		t.Fatal(err)
	}
	defer stop()
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: "shop.example.com", Subject: protocol.Subject("example.com", "1"),
		Timestamp: "2025-01-01T00:00:00Z",
	}
	claim, err := draft.Sign(key)
	if err != nil {
		t.Fatal(err)
	}
	good := string(claim.Raw())
	altered := strings.Replace(good, "2025", "2024", 1)
	for _, c := range []struct {
		method, path, body string
		status             int
		contains           string
	}{
		{http.MethodPost, "/claims", altered, http.StatusBadRequest, ""},
		{http.MethodGet, "/claims/" + claim.ID(), "", http.StatusNotFound, ""},
		{http.MethodPost, "/claims/batch", fmt.Sprintf("[%s,%s]", altered, good), http.StatusOK, `{"status":400},{"status":201`},
		{http.MethodPost, "/claims", good, http.StatusOK, claim.ID()},
		{http.MethodGet, "/claims/" + claim.ID(), "", http.StatusOK, good},
		{http.MethodGet, "/claims?subject=" + claim.Subject, "", http.StatusOK, good},
	} {
		answer := httptest.NewRecorder()
		server.ServeHTTP(answer, httptest.NewRequest(c.method, c.path, strings.NewReader(c.body)))
		if answer.Code != c.status || !strings.Contains(answer.Body.String(), c.contains) {
			t.Errorf("%s %s = %d %s, want %d with %q", c.method, c.path, answer.Code, answer.Body, c.status, c.contains)
		}
	}
}
