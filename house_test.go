// Package mirnode_test checks the layout: which package may import which (docs/ARCHITECTURE.md), and
// which packages may use a library.
package mirnode_test

import (
	"encoding/json"
	"errors"
	"io"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// layout lists for each package what it may import of the project. Imports run one way: a package may
// import only packages above it here. A name stands for all packages below that folder.
var layout = []struct {
	name string
	may  []string
}{
	{"internal/strictjson", nil},
	{"internal/nearest", nil},
	{"internal/lookalike", nil},
	{"internal/userid", nil},
	{"internal/textfile", nil},
	{"internal/eventlist", []string{"internal/nearest", "internal/textfile", "internal/userid"}},
	{"internal/pemfile", []string{"internal/textfile"}},
	{"internal/address", nil},
	{"internal/secret", nil},
	{"internal/masterkey", []string{"internal/textfile"}},
	// serves the conformance suite too, so it imports no package of the node
	{"internal/untrusted", nil},
	{"internal/wait", nil},
	{"internal/patience", nil},
	{"internal/testtier", nil},
	{"internal/version", nil},
	{"internal/atomicfile", nil},
	{"internal/testnet", []string{"internal/wait"}},
	{"internal/pgtest", []string{"internal/testtier", "internal/patience", "internal/wait"}},
	{"internal/tlstest", nil},
	{"internal/witnesstest", []string{"internal/tlstest"}},
	{"internal/dnstest", []string{"internal/patience", "internal/tlstest"}},
	{"iscc", nil},
	{"internal/likeness", []string{"iscc"}},
	{"internal/screen", nil},
	{"protocol", []string{"iscc", "internal/screen", "internal/strictjson", "internal/nearest", "internal/untrusted"}},
	{"discovery", []string{"internal/untrusted", "protocol"}},
	{"verifier", []string{"protocol"}},
	{"translog", []string{"internal/strictjson", "internal/untrusted", "protocol"}},
	{"internal/vindex", []string{"internal/strictjson", "protocol"}},
	{"internal/loglist", []string{"protocol", "translog"}},
	{"store", []string{"internal/secret", "internal/textfile", "internal/wait", "iscc", "protocol", "translog"}},
	{"internal/revocation", []string{"internal/atomicfile", "store"}},
	{"internal/refusal", nil},
	{"internal/declaration", []string{"internal/refusal", "protocol", "verifier", "store"}},
	{"backup", []string{"internal/atomicfile", "internal/pemfile", "protocol", "translog", "store"}},
	{"client", []string{"internal/vindex", "protocol", "translog"}},
	{"internal/budget", []string{"internal/lookalike", "internal/refusal", "internal/wait", "protocol", "store", "client"}},
	{"internal/decision", []string{"internal/declaration", "internal/refusal", "internal/revocation", "internal/wait", "protocol", "store"}},
	{"internal/withholding", []string{"internal/decision", "internal/refusal", "internal/secret", "protocol", "store", "client"}},
	{"internal/block", []string{"internal/decision", "internal/refusal", "internal/textfile", "internal/wait", "protocol", "store", "client"}},
	{"internal/keystatus", []string{"internal/declaration", "internal/refusal", "protocol", "verifier", "store", "client"}},
	{"observer", []string{"protocol", "discovery", "store"}},
	{"internal/anchors", []string{"internal/declaration", "protocol", "store", "client"}},
	{"issuers", []string{"internal/wait", "internal/anchors", "internal/lookalike", "internal/strictjson", "protocol", "store", "client", "internal/withholding"}},
	{"hosted", []string{"internal/nearest", "internal/revocation", "internal/secret", "internal/strictjson", "internal/untrusted", "protocol", "store", "issuers", "internal/withholding"}},
	{"internal/migration", []string{"internal/declaration", "internal/secret", "protocol", "verifier", "store", "issuers", "hosted", "internal/withholding"}},
	{"events", []string{"internal/revocation", "internal/masterkey", "internal/nearest", "internal/userid", "protocol", "store"}},
	{"accounts", []string{"internal/revocation", "internal/masterkey", "internal/strictjson", "internal/untrusted", "internal/wait", "store"}},
	{"assertions", []string{"internal/likeness", "internal/block", "internal/vindex", "iscc", "internal/lookalike", "internal/secret", "internal/strictjson", "internal/nearest", "internal/untrusted", "protocol", "verifier", "translog", "store", "client", "issuers", "hosted", "internal/withholding"}},
	{"internal/witnessing", []string{"internal/wait", "discovery", "translog", "store", "client"}},
	{"internal/coverage", []string{"protocol", "client"}},
	{"gossip", []string{"internal/coverage", "client", "internal/budget", "internal/refusal", "internal/loglist", "internal/wait", "internal/declaration", "internal/strictjson", "internal/untrusted", "protocol", "discovery", "verifier", "translog", "store"}},
	{"internal/logindex", []string{"internal/vindex", "internal/wait", "protocol", "translog", "store", "client", "gossip"}},
	{"audit", []string{"internal/strictjson", "protocol", "translog", "store", "client"}},
	{"history", []string{"internal/strictjson", "protocol", "verifier", "store", "client", "gossip", "audit"}},
	{"feed", []string{"internal/lookalike", "internal/revocation", "internal/masterkey", "internal/strictjson", "internal/untrusted", "internal/wait", "protocol", "discovery", "store", "client"}},
	// the rules that join several of the packages above, free of HTTP
	{"internal/metered", []string{"protocol", "discovery", "verifier", "gossip"}},
	{"internal/logtime", []string{"protocol", "store"}},
	{"internal/keyhistory", []string{"internal/logtime", "protocol", "discovery", "store", "client"}},
	{"internal/erasure", []string{"internal/declaration", "internal/keystatus", "internal/wait", "client", "gossip", "internal/refusal", "protocol", "store"}},
	{"internal/partial", []string{"internal/keyhistory", "internal/refusal", "internal/wait", "protocol", "store", "client", "gossip"}},
	{"internal/intake", []string{"internal/block", "internal/budget", "internal/erasure", "internal/keyhistory", "client", "protocol", "verifier", "translog", "store"}},
	{"internal/verdict", []string{"internal/keyhistory", "internal/refusal", "internal/metered", "protocol", "discovery", "verifier", "translog", "store", "client", "issuers", "assertions"}},
	{"internal/savedproof", []string{"internal/logindex", "internal/refusal", "protocol", "discovery", "translog", "store", "client", "hosted", "assertions", "internal/withholding"}},
	{"internal/organisation", []string{"internal/refusal", "protocol", "client", "issuers", "hosted", "accounts", "audit", "feed"}},
	{"internal/private", []string{"internal/keyhistory", "internal/refusal", "internal/revocation", "protocol", "store", "client", "history"}},
	{"internal/personal", []string{"internal/private", "internal/refusal", "protocol", "client", "accounts", "audit", "history"}},
	{"internal/partner", []string{"internal/block", "store", "internal/private", "internal/erasure", "internal/declaration", "internal/keystatus", "internal/refusal", "internal/intake", "internal/personal", "protocol", "client", "issuers", "hosted", "events", "accounts", "audit", "history"}},
	{"internal/directory", []string{"internal/lookalike", "internal/block", "internal/coverage", "internal/keyhistory", "internal/partial", "internal/refusal", "internal/withholding", "protocol", "translog", "store", "client", "issuers", "assertions"}},

	{"words", []string{"internal/lookalike", "internal/untrusted", "protocol", "client"}},
	{"docs", nil},
	{"pages", []string{"internal/directory", "protocol", "client", "hosted", "accounts", "assertions", "gossip", "words", "docs"}},
	{"api", []string{"internal/directory", "internal/private", "internal/coverage", "internal/eventlist", "internal/logindex", "internal/partial", "internal/block", "internal/budget", "internal/keyhistory", "internal/keystatus", "internal/declaration", "internal/refusal", "internal/metered", "internal/intake", "internal/erasure", "internal/verdict", "internal/savedproof", "internal/organisation", "internal/personal", "internal/partner", "internal/textfile", "internal/version", "iscc", "words", "pages", "internal/userid", "internal/address", "internal/secret", "internal/strictjson", "internal/nearest", "internal/wait", "protocol", "discovery", "verifier", "translog", "client", "store", "observer", "issuers", "hosted", "events", "accounts", "assertions", "gossip", "audit", "history", "feed", "internal/withholding"}},
	{"node", []string{"internal/loglist", "internal/private", "internal/coverage", "internal/logindex", "internal/partial", "internal/block", "internal/witnessing", "internal/budget", "internal/erasure", "internal/decision", "internal/migration", "internal/logtime", "internal/keyhistory", "internal/anchors", "internal/keystatus", "internal/declaration", "internal/revocation", "internal/textfile", "internal/wait", "client", "backup", "internal/address", "internal/masterkey", "internal/secret", "internal/strictjson", "internal/nearest", "internal/pemfile", "protocol", "discovery", "verifier", "translog", "store", "observer", "issuers", "hosted", "events", "accounts", "assertions", "gossip", "audit", "history", "feed", "api", "internal/withholding"}},
	{"internal/reference", nil},
	// a black box to what it tests: no package of the node
	{"conformance", []string{"internal/reference", "internal/patience", "internal/textfile", "internal/strictjson", "internal/nearest", "internal/untrusted", "internal/wait", "internal/testnet", "protocol"}},
	{"configs", nil},
	{"test", nil},
	{"cluster", []string{"internal/patience", "internal/strictjson", "internal/nearest", "internal/pemfile", "internal/wait", "internal/testnet", "protocol", "discovery", "verifier", "translog", "node"}},
	// for tests alone
	{"internal/clustertest", []string{"internal/testtier", "internal/patience", "protocol", "client", "cluster"}},
	{"internal/benchpeers", []string{"protocol"}},
	{"bench", []string{"internal/pemfile", "internal/likeness", "pages", "internal/logindex", "internal/block", "internal/decision", "internal/revocation", "backup", "iscc", "internal/wait", "protocol", "discovery", "verifier", "translog", "client", "store", "issuers", "hosted", "events", "assertions", "audit", "feed", "api", "node", "cluster"}},

	// the program: what its commands share, then the commands
	{"cmd/mir/internal/cli", []string{"words", "internal/textfile", "internal/version", "internal/address", "internal/nearest", "internal/pemfile", "internal/secret", "internal/strictjson", "internal/untrusted", "internal/wait", "protocol", "discovery", "client", "cluster"}},
	{"cmd/mir/internal/keyfile", []string{"internal/textfile", "internal/atomicfile", "internal/pemfile", "internal/secret", "protocol", "cmd/mir/internal/cli"}},
	{"cmd/mir/internal/keysource", []string{"internal/loglist", "internal/textfile", "protocol", "discovery", "verifier", "translog", "cmd/mir/internal/cli", "cmd/mir/internal/keyfile"}},
	{"cmd/mir/internal/encodingtest", nil},
	{"cmd/mir/internal/domain", []string{"internal/pemfile", "internal/strictjson", "protocol", "discovery", "verifier", "client", "cmd/mir/internal/cli", "cmd/mir/internal/keyfile"}},
	{"cmd/mir/internal/log", []string{"internal/vindex", "verifier", "internal/textfile", "internal/atomicfile", "protocol", "translog", "store", "client", "cmd/mir/internal/cli", "cmd/mir/internal/keysource"}},
	{"cmd/mir/internal/issuer", []string{"internal/textfile", "internal/atomicfile", "words", "internal/nearest", "internal/pemfile", "internal/secret", "internal/strictjson", "protocol", "client", "cmd/mir/internal/cli", "cmd/mir/internal/keyfile"}},
	{"cmd/mir/internal/claim", []string{"internal/eventlist", "words", "internal/textfile", "internal/nearest", "internal/secret", "internal/strictjson", "internal/userid", "protocol", "verifier", "client", "cmd/mir/internal/cli", "cmd/mir/internal/keyfile", "cmd/mir/internal/keysource", "cmd/mir/internal/issuer"}},
	{"cmd/mir/internal/event", []string{"cmd/mir/internal/log", "internal/nearest", "protocol", "client", "cmd/mir/internal/cli", "cmd/mir/internal/claim", "cmd/mir/internal/issuer"}},
	{"cmd/mir/internal/assertion", []string{"internal/likeness", "internal/textfile", "internal/atomicfile", "iscc", "words", "internal/nearest", "internal/strictjson", "protocol", "discovery", "translog", "assertions", "client", "cmd/mir/internal/cli", "cmd/mir/internal/keyfile", "cmd/mir/internal/keysource", "cmd/mir/internal/issuer"}},
	{"cmd/mir/internal/cluster", []string{"protocol", "discovery", "verifier", "translog", "assertions", "gossip", "cluster", "client", "cmd/mir/internal/cli", "cmd/mir/internal/keyfile", "cmd/mir/internal/keysource"}},
	{"cmd/mir/internal/conformance", []string{"internal/reference", "internal/patience", "internal/textfile", "internal/nearest", "internal/testnet", "protocol", "node", "cluster", "conformance", "cmd/mir/internal/cli"}},
	{"cmd/mir/internal/node", []string{"internal/revocation", "internal/textfile", "internal/pemfile", "internal/wait", "protocol", "translog", "store", "backup", "configs", "internal/atomicfile", "discovery", "node", "client", "cmd/mir/internal/cli"}},
	{"cmd/mir/internal/account", []string{"internal/textfile", "internal/atomicfile", "client", "cmd/mir/internal/cli"}},
	{"cmd/mir/internal/bench", []string{"internal/benchpeers", "internal/nearest", "gossip", "bench", "cmd/mir/internal/cli"}},
	{"cmd/mir/internal/audit", []string{"internal/textfile", "internal/atomicfile", "client", "audit", "cmd/mir/internal/cli", "cmd/mir/internal/keysource", "cmd/mir/internal/log", "cmd/mir/internal/issuer"}},
	{"cmd/mir/internal/history", []string{"protocol", "client", "cmd/mir/internal/cli", "cmd/mir/internal/keyfile", "cmd/mir/internal/issuer"}},
	{"cmd/mir/internal/erasure", []string{"protocol", "client", "cmd/mir/internal/cli", "cmd/mir/internal/keyfile", "cmd/mir/internal/issuer"}},
	{"cmd/mir/internal/feed", []string{"client", "cmd/mir/internal/cli", "cmd/mir/internal/issuer"}},
	{"cmd/mir", []string{"cmd/mir/internal/erasure", "cmd/mir/internal/cli", "cmd/mir/internal/audit", "cmd/mir/internal/history", "cmd/mir/internal/feed", "cmd/mir/internal/account", "cmd/mir/internal/claim", "cmd/mir/internal/domain", "cmd/mir/internal/log", "cmd/mir/internal/issuer", "cmd/mir/internal/event", "cmd/mir/internal/assertion", "cmd/mir/internal/cluster", "cmd/mir/internal/conformance", "cmd/mir/internal/node", "cmd/mir/internal/bench"}},
}

// libraries lists the packages that may use a library outside tests.
var libraries = map[string][]string{
	"github.com/jackc/pgx/v5":            {"store/kv/postgres", "internal/benchpeers"},
	"github.com/tidwall/btree":           {"store/internal/index"},
	"go.etcd.io/bbolt":                   {"store/kv"},
	"github.com/miekg/dns":               {"discovery", "internal/testnet", "internal/dnstest"},
	"github.com/gin-gonic/gin":           {"api", "bench", "internal/benchpeers"},
	"github.com/go-webauthn/webauthn":    {"accounts"},
	"github.com/wneessen/go-mail":        {"accounts"},
	"github.com/go-json-experiment/json": {"internal/strictjson"},
	"filippo.io/edwards25519":            {"protocol", "verifier", "conformance"},
	"github.com/evanw/esbuild":           {"pages/internal/bundle"},
	"github.com/spf13/cobra":             {"cmd/mir"},
	"github.com/hashicorp/memberlist":    {"gossip"},
	"github.com/transparency-dev":        {"translog", "internal/benchpeers"},
	"sigsum.org/sigsum-go":               {"internal/witnesstest"},
	"golang.org/x/mod/sumdb":             {"translog", "internal/witnessing", "internal/vindex", "internal/logindex", "internal/loglist", "store", "gossip", "node", "cluster", "cmd/mir", "conformance", "internal/reference", "bench", "internal/benchpeers"},
}

// listed is what `go list -json` says of a package, as far as this test cares.
type listed struct {
	ImportPath string
	Imports    []string
	GoFiles    []string
}

func TestImportsRunOneWay(t *testing.T) {
	packages := listPackages(t)
	if len(packages) < 12 {
		t.Fatalf("go list found %d packages, fewer than the layout has", len(packages))
	}
	for _, p := range packages {
		from := folderOf(p.ImportPath)
		index := slices.IndexFunc(layout, func(r struct {
			name string
			may  []string
		}) bool {
			return r.name == from
		})
		if index < 0 {
			if p.ImportPath != "mirnode" {
				t.Errorf("%s is not in the layout: add it to docs/ARCHITECTURE.md and to this test", p.ImportPath)
			}
			continue
		}
		for _, imported := range p.Imports {
			if to := folderOf(imported); to != "" && to != from && !slices.Contains(layout[index].may, to) {
				t.Errorf("%s imports %s: %s may import only %q", p.ImportPath, imported, from, layout[index].may)
			}
			for library, allowed := range libraries {
				if (imported == library || strings.HasPrefix(imported, library+"/")) &&
					!slices.ContainsFunc(allowed, func(name string) bool { return within(p.ImportPath, name) }) {
					t.Errorf("%s imports %s, which belongs to %q", p.ImportPath, imported, allowed)
				}
			}
		}
	}
}

// apiFoundations are the packages under api/internal that every part may import. Each may import those
// before it.
var apiFoundations = []string{"limit", "metrics", "wire", "auth"}

// apiParts lists the few parts that import other parts, for their types and constants.
var apiParts = map[string][]string{
	"operator":  {"auditapi", "issuerapi", "statusapi"},
	"statusapi": {"assertionapi", "peerapi"},
	"verifyapi": {"assertionapi"},
	"web":       {"assertionapi", "peerapi"},
	"webportal": {"auditapi"},
}

// A folder with more files than this has more than one job: move one of them into a package of its own.
func TestPackagesStaySmall(t *testing.T) {
	const most = 40
	for _, p := range listPackages(t) {
		if len(p.GoFiles) > most {
			t.Errorf("%s has %d files besides its tests, and may have %d", p.ImportPath, len(p.GoFiles), most)
		}
	}
}

func TestPartsOfTheAPIKeepApart(t *testing.T) {
	const prefix = "mirnode/api/internal/"
	for _, p := range listPackages(t) {
		from, isPart := strings.CutPrefix(p.ImportPath, prefix)
		if !isPart {
			continue
		}
		may := slices.Concat(apiFoundations, apiParts[from])
		if at := slices.Index(apiFoundations, from); at >= 0 {
			may = apiFoundations[:at]
		}
		for _, imported := range p.Imports {
			if to, ok := strings.CutPrefix(imported, prefix); ok && !slices.Contains(may, to) {
				t.Errorf("%s imports %s, and may import only %q: declare an interface instead", from, to, may)
			}
			if from == "limit" && strings.HasPrefix(imported, "github.com/gin-gonic/gin") {
				t.Error("limit imports gin, which the rules that use it must not need")
			}
		}
	}
}

// within tells whether a package lies in a folder of the project.
func within(importPath, folder string) bool {
	return strings.HasPrefix(importPath+"/", "mirnode/"+folder+"/")
}

// folderOf returns the name in layout that a package of the project belongs to, or "" for another
// project's package.
func folderOf(importPath string) string {
	path, ours := strings.CutPrefix(importPath, "mirnode/")
	if !ours {
		return ""
	}
	if command, below := strings.CutPrefix(path, "cmd/mir/internal/"); below {
		name, _, _ := strings.Cut(command, "/")
		return "cmd/mir/internal/" + name
	}
	parts := strings.SplitN(path, "/", 3)
	if len(parts) > 1 && (parts[0] == "cmd" || parts[0] == "internal") {
		return parts[0] + "/" + parts[1]
	}
	return parts[0]
}

func listPackages(t *testing.T) []listed {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", "list", "-json=ImportPath,Imports,GoFiles", "./...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	var packages []listed
	for d := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p listed
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			return packages
		} else if err != nil {
			t.Fatalf("reading go list's answer: %v", err)
		}
		packages = append(packages, p)
	}
}
