package clients_test

import (
	"crypto/ed25519"
	"encoding/hex"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/internal/testkit/clustertest"
)

// testGeneratedClient generates a Go client from a node's document with oapi-codegen's default options, and
// runs the program in testdata/generated with it. `make deps` downloads that folder's modules.
func testGeneratedClient(t *testing.T, nodes *clustertest.Cluster) {
	const domain = "generated.test"
	project := t.TempDir()
	document, err := nodes.Client(0).Do(t.Context(), client.Request{Method: http.MethodGet, Path: "/openapi.json"})
	nodes.Must(err)
	nodes.Must(os.CopyFS(project, os.DirFS(filepath.Join("testdata", "generated"))),
		os.Mkdir(filepath.Join(project, "api"), 0o700),
		os.WriteFile(filepath.Join(project, "openapi.json"), document.Body, 0o600))
	run(t, project, nil, "go", "run", "github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen",
		"-generate", "types,client", "-package", "api", "-o", "api/api.go", "openapi.json")

	news := newIssuer(t, nodes, "Generated", openSSL(t, ed25519Name))
	news.verifyDomain(nodes, domain)
	public, private, err := ed25519.GenerateKey(nil)
	nodes.Must(err)
	nodes.Publish(domain, public)
	// The client has 100,000 lines, which are not worth optimising.
	saved := run(t, project, nil, "go", "run", "-gcflags=./...=-N -l -dwarf=false", ".",
		nodes.Node(0).URL, news.apiKey, news.id, domain, hex.EncodeToString(private))
	answers := strings.Split(strings.TrimSpace(saved), "\n")
	if len(answers) != 3 {
		t.Fatalf("the program printed %s, want three answers", saved)
	}
	for _, answer := range answers {
		if out, code := mirAt(t, nodes, 0, "", answer, "assertion", "verify", "-"); code != 0 {
			t.Errorf("mir assertion verify = %d, want it to accept %s\n%s", code, answer, out)
		}
	}
}
