// Package released_test checks that programs written against a release still compile, and that the
// importable packages grow only on purpose. It compares them with the declarations that the latest
// release exported, using the engine of golang.org/x/exp/cmd/apidiff. That release passed the same
// test, so whatever is compatible with it is compatible with the earlier ones.
//
// No outside program can name an internal type, so such a type may move, be renamed and change its
// methods even if it appears in an exported field or signature. Its exported fields stay protected,
// and so does everything that a public alias or an embedding type exposes.
//
// What has been added since the latest release must be listed in additions.txt. In a package that
// is not meant for outside use, the list must also say why internal/ cannot hold the name.
//
// The release's declarations are in testdata/names.txt, as Go source without function bodies. After
// a release, change the constant latest, remove the entries from additions.txt, check the release
// out into a folder and run:
//
//	go test ./test/released -export FOLDER
package released_test

import (
	"flag"
	"fmt"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"

	"mirnode/internal/testkit/testtier"
)

// latest is the commit of the latest release.
const latest = "2079d7fc"

var exportFrom = flag.String("export", "", "first export the release that is checked out in this folder")

func TestReleasedPackagesStayCompatible(t *testing.T) {
	testtier.Long(t)
	names := filepath.Join("testdata", "names.txt")
	if *exportFrom != "" {
		if err := os.WriteFile(names, export(load(t, *exportFrom).importable(t)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	released := surface{latest, readFile(t, names)}
	current := load(t, filepath.Join("..", ".."))
	for _, problem := range problems(t, released, current, string(readFile(t, "additions.txt"))) {
		t.Error(problem)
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

// surface is what export returned for a release.
type surface struct {
	release string
	source  []byte
}

// problems describes the changes that break a release, and where the additions since that release
// differ from the list.
func problems(t *testing.T, released surface, current *program, list string) (found []string) {
	t.Helper()
	check := func(s surface) *types.Package {
		checked, err := current.check("surface", s.source)
		if err != nil {
			t.Fatalf("the surface of %s does not compile: %v", s.release, err)
		}
		return checked
	}
	now := check(surface{"the current code", export(current.importable(t))})
	before := check(released)
	breaks, added := compare(before, now)
	for _, change := range breaks {
		found = append(found, fmt.Sprintf("since %s: %s", released.release, change))
	}
	return append(found, unlisted(before, added, list)...)
}

var (
	// ofHiddenType matches a change to an internal type that has no public alias.
	ofHiddenType = regexp.MustCompile(`^p_\w*internal_`)
	// receiverMarks turns (*T).Method into T.Method.
	receiverMarks = strings.NewReplacer("(*", "", ")", "")
	// typeParameters matches the brackets in T[E].Method.
	typeParameters = regexp.MustCompile(`\[.*\]`)
)

// compare returns the changes that could stop a program from compiling, and the names, fields and
// methods that were added. The members of a new type are not listed separately.
func compare(before, after *types.Package) (breaks, added []string) {
	for _, change := range apidiff.Changes(before, after).Changes {
		subject, what, _ := strings.Cut(change.Message, ": ")
		subject = typeParameters.ReplaceAllString(receiverMarks.Replace(subject), "")
		switch hidden := ofHiddenType.MatchString(subject); {
		case hidden && strings.Contains(what, "comparable"): // nearly all of them are used through pointers
		case !change.Compatible:
			breaks = append(breaks, readable(change.Message))
		case what == "added" && !hidden:
			added = append(added, readable(subject))
		}
	}
	return breaks, added
}

// forOutsideUse has the packages that docs/reference/api.md recommends to other programs. The others
// are importable only because they were released that way.
var forOutsideUse = []string{
	"assertions/proof", "client", "discovery", "iscc", "node", "protocol", "reader", "translog", "verifier",
}

// whyNotInternal begins the sentence that a name needs if its package is not in forOutsideUse.
const whyNotInternal = "Not internal because"

// unlisted describes the new packages, the additions that the list lacks, and the faults of the
// list.
func unlisted(before *types.Package, added []string, list string) (found []string) {
	listed := map[string]bool{}
	for line := range strings.Lines(list) {
		if line = strings.TrimSpace(line); line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		names, use, _ := strings.Cut(line, ":")
		if strings.TrimSpace(use) == "" {
			found = append(found, fmt.Sprintf("additions.txt does not say how outside programs use %s", names))
		}
		_, reason, _ := strings.Cut(use, whyNotInternal)
		for name := range strings.FieldsSeq(names) {
			listed[name] = true
			if !slices.Contains(forOutsideUse, packageOf(name)) && strings.Trim(reason, " .") == "" {
				found = append(found, fmt.Sprintf("%s is in a package that is not meant for outside use: "+
					"move it under internal/, or end its line in additions.txt with %q", name, whyNotInternal+" …"))
			}
			if !slices.Contains(added, name) {
				found = append(found, fmt.Sprintf("additions.txt lists %s, which is not an addition: remove it", name))
			}
		}
	}
	released, newPackages := map[string]bool{}, map[string]bool{}
	for _, name := range before.Scope().Names() {
		released[packageOf(readable(name))] = true
	}
	for _, name := range added {
		switch {
		case !released[packageOf(name)]:
			newPackages[packageOf(name)] = true
		case !listed[name]:
			found = append(found, fmt.Sprintf("%s is new: keep it internal, or list it in additions.txt", name))
		}
	}
	for _, path := range slices.Sorted(maps.Keys(newPackages)) {
		found = append(found, path+" is new and importable, so its names could never change: put it under internal/")
	}
	return found
}

func packageOf(name string) string {
	path, _, _ := strings.Cut(name, ".")
	return path
}
