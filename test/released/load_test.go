package released_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

const module = "mirnode"

// program type-checks packages from their source when they are first imported. It skips the bodies
// of functions, so it takes seconds even if nothing has been compiled.
type program struct {
	files     map[string][]string // the names of each package's files, by its path
	read      func(name string) ([]byte, error)
	positions *token.FileSet
	checked   map[string]*types.Package
}

func newProgram(files map[string][]string, read func(string) ([]byte, error)) *program {
	return &program{
		files: files, read: read, positions: token.NewFileSet(),
		checked: map[string]*types.Package{"unsafe": types.Unsafe},
	}
}

// load returns the module in a folder, with everything that it imports.
func load(t *testing.T, dir string) *program {
	t.Helper()
	mode := packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedDeps
	listed, err := packages.Load(&packages.Config{Dir: dir, Mode: mode, Env: append(os.Environ(), "CGO_ENABLED=0")},
		"./...")
	if err != nil || packages.PrintErrors(listed) > 0 {
		t.Fatalf("the packages in %s cannot be listed: %v", dir, err)
	}
	files := map[string][]string{}
	for p := range packages.Postorder(listed) {
		files[p.PkgPath] = p.GoFiles
	}
	return newProgram(files, os.ReadFile)
}

// Import implements types.Importer.
func (p *program) Import(path string) (*types.Package, error) {
	if p.files[path] == nil && p.files["vendor/"+path] != nil {
		path = "vendor/" + path // the standard library's own copy
	}
	if known := p.checked[path]; known != nil {
		return known, nil
	}
	if p.files[path] == nil {
		return nil, fmt.Errorf("the module does not depend on %s", path)
	}
	var sources [][]byte
	for _, name := range p.files[path] {
		source, err := p.read(name)
		if err != nil {
			return nil, err
		}
		sources = append(sources, source)
	}
	checked, err := p.check(path, sources...)
	if err == nil {
		p.checked[path] = checked
	}
	return checked, err
}

// check type-checks one package, which may import those of the program.
func (p *program) check(path string, sources ...[]byte) (*types.Package, error) {
	var files []*ast.File
	for _, source := range sources {
		file, err := parser.ParseFile(p.positions, path, source, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	config := types.Config{Importer: p, IgnoreFuncBodies: true}
	return config.Check(path, p.positions, files, nil)
}

// promised returns those of the promised packages that the program has.
func (p *program) promised(t *testing.T) (found []*types.Package) {
	t.Helper()
	for _, folder := range promised {
		if p.files[module+"/"+folder] == nil {
			continue // the comparison reports each of its names as removed
		}
		checked, err := p.Import(module + "/" + folder)
		if err != nil {
			t.Fatal(err)
		}
		found = append(found, checked)
	}
	return found
}

func isOurs(p *types.Package) bool { return p != nil && strings.HasPrefix(p.Path(), module+"/") }

// isHidden reports whether one of the module's packages is outside the promise.
func isHidden(p *types.Package) bool { return isOurs(p) && !slices.Contains(promised, folderOf(p)) }

func folderOf(p *types.Package) string { return strings.TrimPrefix(p.Path(), module+"/") }
