// Package mirnode_test checks the layout: which package may import which (docs/design/architecture.md), and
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

// layers lists the folders of each layer, from the bottom up. A package may import its own layer and
// the layers below it. Each wing of internal/ belongs to one layer, so a new package in a wing needs no
// entry here.
var layers = [][]string{
	{"internal/base"},
	{"internal/format", "protocol", "iscc", "translog", "verifier", "discovery", "client"},
	{"store", "gossip/planner", "gossip/peers"},
	{"internal/view"},
	{"internal/trust"},
	{"internal/moderation"},
	{"internal/logs"},
	{
		"accounts", "assertions", "audit", "backup", "events", "feed", "gossip", "history", "hosted", "issuers",
		"observer",
	},
	{"internal/rules"},
	{"api", "docs", "pages", "words"},
	{"node"},
	{"internal/testkit", "bench", "cluster", "configs", "conformance"},
	{"cmd", "test"},
}

// The conformance suite treats a node as a black box, so it must not share the node's mistakes. Its
// packages import only each other and the few packages in blackBoxMay.
var (
	blackBox    = []string{"conformance", "internal/testkit/reference", "internal/testkit/testnet"}
	blackBoxMay = []string{"internal/base", "internal/format/strictjson", "protocol"}
)

// libraries lists the packages that may use a library outside tests.
var libraries = map[string][]string{
	"github.com/jackc/pgx/v5":            {"store/kv/postgres", "internal/testkit/benchpeers"},
	"github.com/tidwall/btree":           {"store/internal/index"},
	"go.etcd.io/bbolt":                   {"store/kv"},
	"github.com/miekg/dns":               {"discovery", "internal/testkit/testnet", "internal/testkit/dnstest"},
	"github.com/gin-gonic/gin":           {"api", "bench", "internal/testkit/benchpeers"},
	"github.com/go-webauthn/webauthn":    {"accounts"},
	"github.com/wneessen/go-mail":        {"accounts"},
	"github.com/go-json-experiment/json": {"internal/format/strictjson"},
	"filippo.io/edwards25519":            {"protocol", "verifier", "conformance"},
	"github.com/evanw/esbuild":           {"pages/internal/bundle"},
	"github.com/spf13/cobra":             {"cmd/mir"},
	"github.com/hashicorp/memberlist":    {"gossip"},
	"github.com/transparency-dev":        {"translog", "internal/testkit/benchpeers"},
	"sigsum.org/sigsum-go":               {"internal/testkit/witnesstest"},
	"golang.org/x/mod/sumdb":             {"translog", "internal/logs/witnessing", "internal/format/vindex", "internal/logs/logindex", "internal/format/loglist", "store", "gossip", "node", "cluster", "cmd/mir", "conformance", "internal/testkit/reference", "bench", "internal/testkit/benchpeers"},
}

// listed is what `go list -json` says of a package, as far as this test cares.
type listed struct {
	ImportPath string
	Imports    []string
}

func TestImportsRunOneWay(t *testing.T) {
	for _, p := range listPackages(t) {
		from := layerOf(p.ImportPath)
		if from < 0 && p.ImportPath != "mirnode" {
			t.Errorf("%s is in no layer: put it into a wing of internal/ (docs/design/architecture.md)", p.ImportPath)
			continue
		}
		for _, imported := range p.Imports {
			if to := layerOf(imported); to > from {
				t.Errorf("%s imports %s, which is in a higher layer", p.ImportPath, imported)
			}
		}
	}
}

func TestTheSuiteStaysABlackBox(t *testing.T) {
	may := slices.Concat(blackBox, blackBoxMay)
	for _, p := range listPackages(t) {
		for _, imported := range p.Imports {
			if within(p.ImportPath, blackBox...) && layerOf(imported) >= 0 && !within(imported, may...) {
				t.Errorf("%s imports %s, and may import only %q", p.ImportPath, imported, may)
			}
		}
	}
}

func TestLibrariesStayInTheirPackages(t *testing.T) {
	for _, p := range listPackages(t) {
		for _, imported := range p.Imports {
			for library, allowed := range libraries {
				if strings.HasPrefix(imported+"/", library+"/") && !within(p.ImportPath, allowed...) {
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

// within reports whether a package lies in one of these folders of the project.
func within(importPath string, folders ...string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool {
		return strings.HasPrefix(importPath+"/", "mirnode/"+folder+"/")
	})
}

// layerOf returns the index of the lowest layer that holds a package, or -1 if none does.
func layerOf(importPath string) int {
	return slices.IndexFunc(layers, func(folders []string) bool { return within(importPath, folders...) })
}

func listPackages(t *testing.T) []listed {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", "list", "-json=ImportPath,Imports", "./...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	var packages []listed
	for d := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p listed
		if err := d.Decode(&p); errors.Is(err, io.EOF) && len(packages) > 0 {
			return packages
		} else if err != nil {
			t.Fatalf("reading go list's answer: %v", err)
		}
		packages = append(packages, p)
	}
}
