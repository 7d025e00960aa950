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

	"mirnode/internal/testkit/testtier"
)

const module = "mirnode"

var (
	exportFrom = flag.String("export", "", "first export the release that is checked out in this folder")
	exportAs   = flag.String("as", "", "the commit of that release")
)

func TestReleasedPackagesStayCompatible(t *testing.T) {
	testtier.Long(t)
	if *exportFrom != "" {
		exported := txtar.Format(export(importable(load(t, *exportFrom)), nil))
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
		for _, change := range incompatible(t, released, current) {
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
	release := func(declarations string) map[string]*types.Package {
		return check(t, txtar.Parse([]byte("-- mirnode/p --\npackage p\n"+declarations)), nil)
	}
	const before = "type T struct{ A int }\nfunc F(T)\n"
	for after, breaks := range map[string]bool{
		before + "func G()\n":                             false,
		"type T = U\ntype U struct{ A int }\nfunc F(U)\n": false,
		"type T struct{ A int }\n":                        true,
		"type T struct{ A string }\nfunc F(T)\n":          true,
	} {
		if changes := incompatible(t, importable(release(before)), release(after)); breaks != (len(changes) > 0) {
			t.Errorf("%s: got %q", after, changes)
		}
	}
}

func TestABreakInAMovedTypeIsNoticed(t *testing.T) {
	parse := func(files string) map[string]*types.Package { return check(t, txtar.Parse([]byte(files)), nil) }
	before := importable(parse("-- mirnode/p --\npackage p\ntype T struct{ A int }\nfunc (T) M()\nfunc F(T)\n"))
	const alias = `-- mirnode/p --
package p
import "mirnode/p/internal/q"
type T = q.U
func F(q.U)
-- mirnode/p/internal/q --
package q
`
	for moved, breaks := range map[string]bool{
		"type U struct{ A int }\nfunc (U) M()":           false,
		"type U struct{ A string }\nfunc (U) M()":        true,
		"type U struct{ A int }":                         true,
		"type U struct{ A int; b []byte }\nfunc (U) M()": true, // it is no longer comparable
	} {
		if changes := incompatible(t, before, parse(alias+moved)); breaks != (len(changes) > 0) {
			t.Errorf("%s: got %q", moved, changes)
		}
	}
}

// incompatible describes the changes that could stop a program from compiling.
//
// apidiff does not follow an alias into another package, and reports such a type as changed. So the
// current packages are exported like a release, with each moved type back in its old place, where
// apidiff compares its fields and methods.
func incompatible(t *testing.T, before []*types.Package, current map[string]*types.Package) (changes []string) {
	public := importable(current)
	after := importable(check(t, export(public, movedSince(before, public)), current))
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
	// These are the program's flags, so that the packages that it compiled are used again.
	loaded, err := packages.Load(&packages.Config{
		Dir: dir, Mode: mode, Env: append(os.Environ(), "CGO_ENABLED=0"), BuildFlags: []string{"-trimpath"},
	}, "./...")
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
	for _, p := range all {
		if isOurs(p) && p.Name() != "main" && !isInternal(p) &&
			slices.ContainsFunc(p.Scope().Names(), token.IsExported) {
			found = append(found, p)
		}
	}
	slices.SortFunc(found, func(a, b *types.Package) int { return strings.Compare(a.Path(), b.Path()) })
	return found
}

func isOurs(p *types.Package) bool { return p != nil && strings.HasPrefix(p.Path(), module+"/") }

func isInternal(p *types.Package) bool {
	return isOurs(p) && strings.Contains(p.Path()+"/", "/internal/")
}

type importerFunc func(path string) (*types.Package, error)

func (f importerFunc) Import(path string) (*types.Package, error) { return f(path) }

// check type-checks an exported release. Packages of other modules are taken from others.
func check(t *testing.T, release *txtar.Archive, others map[string]*types.Package) map[string]*types.Package {
	checked, positions := map[string]*types.Package{}, token.NewFileSet()
	begun := map[string]bool{}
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
		case begun[path]:
			t.Fatalf("the exported form of %s imports itself; give the types of its internal packages aliases", path)
		}
		begun[path] = true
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
