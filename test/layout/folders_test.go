// This file checks what the layers alone do not say: that the folders within a layer form no circle,
// and what the libraries and the program link.

package layout_test

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"
)

// Go refuses a circle of packages, but two folders can still need each other through different
// packages. Neither can then be understood without the other.
func TestNoCircleJoinsFolders(t *testing.T) {
	t.Chdir(root)
	packages := listPackages(t)
	found := importsOnCircles(packages, "internal")
	if len(found) == 0 {
		found = importsOnCircles(packages, "internal", "internal/serving")
	}
	for _, one := range found {
		t.Errorf("%s, which is part of a circle of folders: move what both need to a lower folder", one)
	}
}

func TestCirclesAreFound(t *testing.T) {
	for name, test := range map[string]struct {
		imports []string // each has the form "FROM imports TO"
		want    int      // how many of them, from the first one on, are part of a circle
	}{
		"imports within a folder": {[]string{"api/a imports api/b", "api/b imports api/c"}, 0},
		"two ways down":           {[]string{"node imports api", "api imports store", "node imports store"}, 0},
		"two folders":             {[]string{"api/a imports store", "store/kv imports api/b", "node imports api"}, 2},
		"three folders":           {[]string{"a imports b/x", "b/y imports c/x", "c/y imports a/x", "c imports d"}, 3},
		"folders of internal":     {[]string{"internal/a/x imports internal/b", "internal/b imports internal/a/y"}, 2},
		"two sides of internal":   {[]string{"internal/serving imports store", "store imports internal/base"}, 0},
	} {
		var packages []listed
		for _, line := range test.imports {
			from, to, _ := strings.Cut(line, " imports ")
			packages = append(packages, listed{ImportPath: module + "/" + from, Imports: []string{module + "/" + to}})
		}
		if got, want := importsOnCircles(packages, "internal"), test.imports[:test.want]; !slices.Equal(got, want) {
			t.Errorf("with %s, the imports on circles are %q, want %q", name, got, want)
		}
	}
}

// importsOnCircles returns one import for each pair of folders that follow each other on a circle.
// The folders are those of the root, except that each of the divided ones counts as its subfolders.
func importsOnCircles(packages []listed, divided ...string) (found []string) {
	needs := map[string]map[string]string{} // an example of an import, by the two folders that it joins
	for _, p := range packages {
		from := folderOf(p.ImportPath, divided)
		if needs[from] == nil {
			needs[from] = map[string]string{}
		}
		for _, imported := range p.Imports {
			if to := folderOf(imported, divided); isOurs(imported) && to != from {
				needs[from][to] = fmt.Sprintf("%s imports %s", inModule(p.ImportPath), inModule(imported))
			}
		}
	}
	for from, examples := range needs {
		for to, example := range examples {
			if reaches(needs, to, from) {
				found = append(found, example)
			}
		}
	}
	slices.Sort(found)
	return found
}

// reaches reports whether imports lead from one folder to another.
func reaches(needs map[string]map[string]string, from, to string) bool {
	reached := []string{from}
	for i := 0; i < len(reached); i++ {
		for next := range needs[reached[i]] {
			if !slices.Contains(reached, next) {
				reached = append(reached, next)
			}
		}
	}
	return slices.Contains(reached, to)
}

// folderOf returns the outermost folder of a package that is not one of the divided ones.
func folderOf(importPath string, divided []string) (folder string) {
	for name := range strings.SplitSeq(inModule(importPath), "/") {
		folder = path.Join(folder, name)
		if !slices.Contains(divided, folder) {
			break
		}
	}
	return folder
}

// A program that checks a claim or looks up a file must not have to compile a node.
func TestTheLibrariesDoNotNeedTheStore(t *testing.T) {
	t.Chdir(root)
	for _, library := range []string{
		"client", "reader", "protocol", "verifier", "discovery", "translog", "iscc", "assertions/proof", "cluster",
	} {
		if found := linkedFrom(t, library, "store", "internal/serving"); len(found) > 0 {
			t.Errorf("%s links %q, want nothing that only a node runs", library, found)
		}
	}
}

func TestTheProgramLinksNothingFromTestkit(t *testing.T) {
	t.Chdir(root)
	// The benchmarks' peers are part of the program if it is built with the tag "peers".
	for _, program := range []string{"cmd/mir", "cmd/internal/bench/benchpeers"} {
		if found := linkedFrom(t, program, "internal/testkit"); len(found) > 0 {
			t.Errorf("%s links %q, which only tests may use", program, found)
		}
	}
}

// linkedFrom returns the packages in some folders that a package needs, directly or through others.
func linkedFrom(t *testing.T, name string, folders ...string) (found []string) {
	t.Helper()
	packages := listPackages(t)
	at := slices.IndexFunc(packages, func(p listed) bool { return p.ImportPath == module+"/"+name })
	if at < 0 {
		t.Fatalf("there is no package %s", name)
	}
	for _, linked := range packages[at].Deps {
		if within(linked, folders...) {
			found = append(found, inModule(linked))
		}
	}
	return found
}

func isOurs(importPath string) bool { return strings.HasPrefix(importPath+"/", module+"/") }

// inModule returns the path of one of the project's packages without the module's name.
func inModule(importPath string) string { return strings.TrimPrefix(importPath, module+"/") }
