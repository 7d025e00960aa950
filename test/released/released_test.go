// Package released_test checks that programs written against a release still compile. It compares
// every importable package with the declarations that the release exported, using the engine of
// golang.org/x/exp/cmd/apidiff.
//
// The declarations of each release are in testdata, as Go source without function bodies. To add a
// release, check it out into a folder and run:
//
//	go test ./test/released -export FOLDER -as COMMIT
package released_test

import (
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/txtar"
)

const module = "mirnode"

var (
	exportFrom = flag.String("export", "", "first export the release that is checked out in this folder")
	exportAs   = flag.String("as", "", "the commit of that release")
)

func TestReleasedPackagesStayCompatible(t *testing.T) {
	if *exportFrom != "" {
		exported := txtar.Format(export(importable(load(t, *exportFrom))))
		if err := os.WriteFile(filepath.Join("testdata", *exportAs+".txtar"), exported, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	current := load(t, filepath.Join("..", ".."))
	releases, _ := filepath.Glob(filepath.Join("testdata", "*.txtar"))
	if len(releases) == 0 {
		t.Fatal("testdata holds no release")
	}
	for _, name := range releases {
		archive, err := txtar.ParseFile(name)
		if err != nil {
			t.Fatal(err)
		}
		released := importable(check(t, archive, current))
		for _, change := range incompatible(released, importable(current)) {
			t.Errorf("since %s: %s", filepath.Base(name), change)
		}
		for _, p := range importable(current) {
			if !slices.ContainsFunc(released, func(r *types.Package) bool { return r.Path() == p.Path() }) {
				t.Errorf("%s is new and importable, so its names could never change: put it under internal/", p.Path())
			}
		}
	}
}

func TestABreakIsNoticed(t *testing.T) {
	release := func(declarations string) []*types.Package {
		return importable(check(t, txtar.Parse([]byte("-- mirnode/p --\npackage p\n"+declarations)), nil))
	}
	const before = "type T struct{ A int }\nfunc F(T)\n"
	for after, breaks := range map[string]bool{
		before + "func G()\n":                             false,
		"type T = U\ntype U struct{ A int }\nfunc F(U)\n": false,
		"type T struct{ A int }\n":                        true,
		"type T struct{ A string }\nfunc F(T)\n":          true,
	} {
		if changes := incompatible(release(before), release(after)); breaks != (len(changes) > 0) {
			t.Errorf("%s: got %q", after, changes)
		}
	}
}

// incompatible describes the changes that could stop a program from compiling.
func incompatible(before, after []*types.Package) (changes []string) {
	report := apidiff.ModuleChanges(
		&apidiff.Module{Path: module, Packages: before}, &apidiff.Module{Path: module, Packages: after})
	for _, change := range report.Changes {
		if !change.Compatible {
			changes = append(changes, change.Message)
		}
	}
	return changes
}

// load returns the packages of the module in a folder and everything that they import, by path.
func load(t *testing.T, dir string) map[string]*types.Package {
	mode := packages.NeedName | packages.NeedTypes | packages.NeedImports
	loaded, err := packages.Load(&packages.Config{Dir: dir, Mode: mode}, "./...")
	if err != nil || packages.PrintErrors(loaded) > 0 {
		t.Fatalf("the packages in %s cannot be loaded: %v", dir, err)
	}
	all := map[string]*types.Package{}
	for _, p := range loaded {
		all[p.PkgPath] = p.Types
		for _, imported := range p.Types.Imports() {
			all[imported.Path()] = imported
		}
	}
	return all
}

// importable returns the packages that another module can import a name from, sorted by path.
func importable(all map[string]*types.Package) (found []*types.Package) {
	for path, p := range all {
		if isOurs(p) && p.Name() != "main" && !strings.Contains(path+"/", "/internal/") &&
			slices.ContainsFunc(p.Scope().Names(), token.IsExported) {
			found = append(found, p)
		}
	}
	slices.SortFunc(found, func(a, b *types.Package) int { return strings.Compare(a.Path(), b.Path()) })
	return found
}

func isOurs(p *types.Package) bool { return p != nil && strings.HasPrefix(p.Path(), module+"/") }

type importerFunc func(path string) (*types.Package, error)

func (f importerFunc) Import(path string) (*types.Package, error) { return f(path) }

// check type-checks an exported release. Packages of other modules are taken from others.
func check(t *testing.T, release *txtar.Archive, others map[string]*types.Package) map[string]*types.Package {
	checked, positions := map[string]*types.Package{}, token.NewFileSet()
	var importer importerFunc
	importer = func(path string) (*types.Package, error) {
		at := slices.IndexFunc(release.Files, func(f txtar.File) bool { return f.Name == path })
		switch {
		case checked[path] != nil:
			return checked[path], nil
		case at < 0 && others[path] == nil:
			return nil, os.ErrNotExist
		case at < 0:
			others[path].MarkComplete() // it has every name that the current packages refer to
			return others[path], nil
		}
		file, err := parser.ParseFile(positions, path, release.Files[at].Data, 0)
		if err != nil {
			return nil, err
		}
		config := types.Config{Importer: importer, IgnoreFuncBodies: true}
		checked[path], err = config.Check(path, positions, []*ast.File{file}, nil)
		return checked[path], err
	}
	for _, file := range release.Files {
		if _, err := importer(file.Name); err != nil {
			t.Fatal(err)
		}
	}
	return checked
}
