// Package released_test checks that programs written against the promised packages of a release
// still compile. It compares those packages with the declarations that the latest release exported,
// using the engine of golang.org/x/exp/cmd/apidiff. That release passed the same test, so whatever
// is compatible with it is compatible with the earlier ones.
//
// A type of any other package is hidden: it may move, be renamed and change its methods even if it
// appears in an exported field or signature. Its exported fields stay protected, and so does
// everything that a public alias or an embedding type exposes.
//
// The release's declarations are in testdata/names.txt, as Go source without function bodies. After
// a release, change the constant latest, check the release out into a folder and run:
//
//	go test ./test/released -export FOLDER
package released_test

import (
	"flag"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"

	"mirnode/internal/testkit/testtier"
)

// latest is the commit of the latest release.
const latest = "d2f5459f"

// promised has the packages whose exported names are stable.
var promised = []string{
	"client", "reader", "protocol", "verifier", "discovery", "translog", "iscc", "assertions/proof", "node", "cluster",
}

// excluded has the fields and methods of those packages whose comments say that they may change.
var excluded = []string{"node.Node.MirrorStatus", "cluster.Options.Network", "cluster.NamesOptions.Network"}

var exportFrom = flag.String("export", "", "first export the release that is checked out in this folder")

func TestPromisedPackagesStayCompatible(t *testing.T) {
	testtier.Long(t)
	names := filepath.Join("testdata", "names.txt")
	if *exportFrom != "" {
		if err := os.WriteFile(names, export(load(t, *exportFrom).promised(t)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, change := range breaks(t, readFile(t, names), load(t, filepath.Join("..", ".."))) {
		t.Errorf("since %s: %s", latest, change)
	}
}

func TestTheManualListsThePromisedPackages(t *testing.T) {
	page := string(readFile(t, filepath.Join("..", "..", "docs", "reference", "versions.md")))
	_, section, _ := strings.Cut(page, "\n## Go packages\n")
	section, _, _ = strings.Cut(section, "\n## ")
	var listed []string
	for line := range strings.Lines(section) {
		if row, isRow := strings.CutPrefix(line, "| `"); isRow {
			name, _, _ := strings.Cut(row, "`")
			listed = append(listed, name)
		}
	}
	if !slices.Equal(listed, promised) {
		t.Errorf("versions.md lists the packages %q, want %q", listed, promised)
	}
}

func readFile(t *testing.T, name string) []byte {
	t.Helper()
	content, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// breaks describes the changes that could stop a program from compiling. released is what export
// returned for the release.
func breaks(t *testing.T, released []byte, current *program) (found []string) {
	t.Helper()
	check := func(of string, surface []byte) *types.Package {
		checked, err := current.check("surface", surface)
		if err != nil {
			t.Fatalf("the surface of %s does not compile: %v", of, err)
		}
		return checked
	}
	now := check("the current code", export(current.promised(t)))
	before := check("the release", released)
	for _, change := range apidiff.Changes(before, now).Changes {
		subject, what, _ := strings.Cut(change.Message, ": ")
		// Nearly all hidden types are used through pointers, so they need not stay comparable.
		isHarmless := strings.HasPrefix(subject, hiddenPrefix+"_") && strings.Contains(what, "comparable")
		if !change.Compatible && !isHarmless {
			found = append(found, readable(change.Message))
		}
	}
	return found
}
