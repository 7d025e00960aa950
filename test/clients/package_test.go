package clients_test

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/protocol"
)

func TestPackageTypesAreCurrent(t *testing.T) {
	proctest.NodeProgram(t)
	fresh := t.TempDir()
	compare := proctest.Command(t.Context(), t, "sh", "-c", `scripts/npm-types "$0" && diff -r api/pages/js/types "$0"`, fresh)
	compare.Dir = filepath.Join("..", "..")
	if out, err := compare.CombinedOutput(); err != nil {
		t.Errorf("api/pages/js/types is out of date (%v): run scripts/npm-types\n%s", err, out)
	}
}

func TestPackageRepeatsWhatIsSafe(t *testing.T) {
	script := proctest.NodeJS(t.Context(), t, filepath.Join("testdata", "repeats.test.mjs"))
	if out, err := script.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// testPackage installs the tarball of `npm pack` into an empty project without a network, checks the
// types of a program against it, and runs that program against a node.
func testPackage(t *testing.T, nodes *clustertest.Cluster) {
	const domain = "package.test"
	root, err := filepath.Abs(filepath.Join("..", ".."))
	nodes.Must(err)
	project, scratch := t.TempDir(), t.TempDir()
	npm := func(dir string, args ...string) {
		run(t, dir, nil, "npm", append(args, "--offline", "--no-update-notifier", "--cache", filepath.Join(scratch, "cache"))...)
	}
	npm(root, "pack", "--pack-destination", scratch)
	tarballs, err := filepath.Glob(filepath.Join(scratch, "*.tgz"))
	nodes.Must(err, os.CopyFS(project, os.DirFS(filepath.Join("testdata", "package"))),
		os.WriteFile(filepath.Join(project, "package.json"), []byte("{}"), 0o600))
	npm(project, append([]string{"install", "--no-audit", "--no-fund"}, tarballs...)...)
	if installed, _ := filepath.Glob(filepath.Join(project, "node_modules", "[^.]*")); len(installed) != 1 {
		t.Fatalf("the installation has %q, want one package", installed)
	}
	run(t, project, nil, filepath.Join(root, "test", "browser", "node_modules", ".bin", "tsc"),
		"--strict", "--module", "nodenext", "--target", "es2022", "program.mts")

	shop := newIssuer(t, nodes, "Package", openSSL(t, ed25519Name))
	shop.verifyDomain(nodes, domain)
	var events struct{ Keys []struct{ Value string } }
	var made struct{ APIKey string }
	nodes.Must(
		json.Unmarshal(shop.post("/issuers/"+shop.id+"/events/key", []byte(`{"visibility":"public","newSecret":true}`), http.StatusOK), &events),
		json.Unmarshal(shop.post("/issuers/"+shop.id+"/api-keys",
			[]byte(`{"label":"package","scopes":["manage","write","lookup","claims","events","history"]}`), http.StatusCreated), &made))
	eventKey, _, err := protocol.ParseKeyRecord(events.Keys[0].Value)
	nodes.Must(err)
	nodes.Publish(domain, eventKey)
	public, private, err := ed25519.GenerateKey(nil)
	nodes.Must(err)
	nodes.Publish(domain, public)
	der, err := x509.MarshalPKCS8PrivateKey(private)
	nodes.Must(err)
	settings, err := json.Marshal(map[string]string{
		"url": nodes.Node(0).URL, "apiKey": made.APIKey, "issuerId": shop.id, "domain": domain,
		"pem": string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})),
	})
	nodes.Must(err)

	draft := protocol.Draft{
		Type: "mir.account.created", Domain: domain, Timestamp: "2026-01-02T03:04:05Z",
		Subject:  protocol.SubjectHMAC([]byte("0123456789abcdef"), domain, "Jürgen"),
		Metadata: json.RawMessage(`{"plan":"pro","seats":3}`),
	}
	claim, err := draft.Sign(private)
	nodes.Must(err)
	want := string(claim.Raw()) + "\n" + protocol.Subject(domain, "Jürgen")
	if got := strings.TrimSpace(run(t, project, nil, "node", "program.mjs", string(settings))); got != want {
		t.Errorf("JavaScript made\n%s\nand Go\n%s", got, want)
	}
}
