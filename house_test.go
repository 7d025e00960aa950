// Package mirnode_test checks the layout: which package may import which (docs/design/architecture.md), and
// which packages may use a library.
package mirnode_test

import (
	"context"
	"encoding/json"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

// layers lists the folders of each layer, from the bottom up. A package may import its own layer and
// the layers below it. Each wing of internal/ belongs to one layer, so a new package in a wing needs no
// entry here.
var layers = [][]string{
	{"internal/base"},
	{"internal/format", "internal/media", "protocol", "iscc", "translog", "verifier", "discovery", "client"},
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
	{"api", "docs", "pages", "words", "internal/reading", "internal/signing", "reader"},
	{"node"},
	{"internal/testkit", "bench", "cluster", "configs", "conformance"},
	{"cmd", "internal/command", "test"},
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
	"go.etcd.io/bbolt":                   {"store/kv"},
	"github.com/miekg/dns":               {"discovery", "internal/testkit/testnet", "internal/testkit/dnstest"},
	"github.com/gin-gonic/gin":           {"api", "bench", "internal/testkit/benchpeers"},
	"github.com/go-webauthn/webauthn":    {"accounts"},
	"github.com/wneessen/go-mail":        {"accounts"},
	"github.com/go-json-experiment/json": {"internal/format/strictjson"},
	"filippo.io/edwards25519":            {"protocol", "verifier", "conformance"},
	"github.com/evanw/esbuild":           {"pages/internal/bundle"},
	"github.com/spf13/cobra":             {"internal/command"},
	"github.com/hashicorp/memberlist":    {"gossip"},
	"github.com/transparency-dev":        {"translog", "internal/testkit/benchpeers"},
	"sigsum.org/sigsum-go":               {"internal/testkit/witnesstest"},
	"golang.org/x/mod/sumdb":             {"translog", "internal/logs/witnessing", "internal/logs/publication", "internal/format/vindex", "internal/logs/logindex", "internal/format/loglist", "store", "gossip", "node", "cluster", "internal/command", "conformance", "internal/testkit/reference", "bench", "internal/testkit/benchpeers"},
}

// listed is what `go list -json` says of a package, as far as this test cares.
type listed struct {
	ImportPath string
	Imports    []string
	GoFiles    []string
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

// TEST_PATIENCE must not change how long a node, a command or a library waits for its user.
func TestOnlyTheSuiteAndClustersArePatient(t *testing.T) {
	may := []string{"cluster", "conformance", "internal/command/conformance", "internal/testkit"}
	for _, p := range listPackages(t) {
		if slices.Contains(p.Imports, "mirnode/internal/base/patience") && !within(p.ImportPath, may...) {
			t.Errorf("%s imports package patience, which belongs to %q", p.ImportPath, may)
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

// Package recent explains why such a field slows down the build.
func TestCachesAreHeldByAnInterface(t *testing.T) {
	concrete := regexp.MustCompile(`\*\w*lru\.\w+\[`)
	for _, p := range listPackages(t) {
		for _, name := range p.GoFiles {
			name = filepath.Join(".", strings.TrimPrefix(p.ImportPath, "mirnode"), name)
			source, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			if found := concrete.Find(source); found != nil {
				t.Errorf("%s has the type %s…], want one of internal/base/recent", name, found)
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

// mayAssert lists the functions of the API that may contain a type assertion, with the reason.
var mayAssert = map[string]string{
	"api.as":              "the parts of a YAML document have no type",
	"api.findOptional":    "it resolves the optional methods of the released interfaces",
	"api.recovered":       "a panic can have any value",
	"auth.accessOf":       "the values of a gin.Context have no type",
	"auth.OfPerson":       "it writes a handler's answer, which is JSON or a redirection",
	"metrics.of":          "the values of a sync.Map have no type",
	"operator.listenerOf": "the values of a context have no type",
	"wire.TakeBuffer":     "the values of a sync.Pool have no type",
}

func TestHandlersAssertNoTypes(t *testing.T) {
	unused := maps.Clone(mayAssert)
	inspectAPI(t, func(at token.Position, function string, node ast.Node) {
		if _, asserts := node.(*ast.TypeAssertExpr); !asserts { // a type switch has one too
			return
		}
		delete(unused, function)
		if mayAssert[function] == "" {
			t.Errorf("%s: %s contains a type assertion: resolve optional methods in api/optional.go", at, function)
		}
	})
	for function := range unused {
		t.Errorf("%s contains no type assertion: remove it from mayAssert", function)
	}
}

func TestOneFileKnowsTheReleasedRefusals(t *testing.T) {
	const table = "api/internal/wire/refusals.go"
	services := []string{"accounts", "assertions", "events", "feed", "history", "hosted"}
	inTable := 0
	inspectAPI(t, func(at token.Position, _ string, node ast.Node) {
		name, ok := node.(*ast.SelectorExpr)
		switch {
		case !ok || name.Sel.Name != "Refusal" || !slices.Contains(services, types.ExprString(name.X)):
		case filepath.ToSlash(at.Filename) == table:
			inTable++
		default:
			t.Errorf("%s names %s: call wire.RefusalOf instead", at, types.ExprString(name))
		}
	})
	if inTable != len(services) {
		t.Errorf("%s names %d refusal types, want one for each of %q", table, inTable, services)
	}
}

// inspectAPI visits the syntax of the API's code, without its tests. The function around a node has
// the form "package.name", without a receiver. Outside functions, it is the package's name.
func inspectAPI(t *testing.T, visit func(at token.Position, function string, node ast.Node)) {
	t.Helper()
	positions := token.NewFileSet()
	for _, p := range listPackages(t) {
		if !within(p.ImportPath, "api") {
			continue
		}
		for _, name := range p.GoFiles {
			name = filepath.Join(strings.TrimPrefix(p.ImportPath, "mirnode/"), name)
			file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for _, declaration := range file.Decls {
				function := file.Name.Name
				if f, ok := declaration.(*ast.FuncDecl); ok {
					function += "." + f.Name.Name
				}
				for node := range ast.Preorder(declaration) {
					visit(positions.Position(node.Pos()), function, node)
				}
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

var goList = sync.OnceValues(func() ([]byte, error) {
	return exec.CommandContext(context.Background(), "go", "list", "-json=ImportPath,Imports,GoFiles", "./...").Output()
})

func listPackages(t *testing.T) []listed {
	t.Helper()
	out, err := goList()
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
