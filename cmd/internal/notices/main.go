// Notices prints the licences of the other people's code that mir contains. The packages, the
// archives and the image ship its output as THIRD-PARTY-NOTICES.txt. It fails if a module has no
// licence.
//
//	go run ./cmd/internal/notices
package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const introduction = `Third-party notices for mirnode

The program mir contains the Go modules below, some of them only on certain operating systems.
These notices do not apply to mirnode's own code.

All modules are unmodified. To get the source code of any of them, including those under the
Mozilla Public License, run: go mod download -json MODULE@VERSION

The program also contains Go's runtime and standard library, which have the same licence and patent
grant as golang.org/x/sys.

The module github.com/swaggest/swgui contains Swagger UI, by SmartBear Software, under the Apache
License 2.0. Its source code and the notices of the libraries that it bundles are available from
https://github.com/swagger-api/swagger-ui.
`

// legalFile matches the names of licences and of the notices that go with them.
var legalFile = regexp.MustCompile(`(?i)^(licen[cs]e|copying|copyright|patents|(third.party.)?notice)[^.]*(\.txt|\.md)?$`)

// module is a dependency of the program.
type module struct {
	root string
	// folders has the packages that the program uses, and their parents within the module. Code that
	// a module has copied from elsewhere often has its own licence there.
	folders map[string]bool
}

func main() {
	if err := run(context.Background(), os.Stdout, "mirnode/cmd/mir"); err != nil {
		fmt.Fprintln(os.Stderr, "notices:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, out io.Writer, program string) error {
	modules := map[string]module{} // by path@version
	for _, system := range []string{"linux", "darwin", "windows"} {
		if err := addModules(ctx, modules, program, system); err != nil {
			return fmt.Errorf("cannot list the packages for %s: %w", system, err)
		}
	}
	text := []byte(introduction)
	for _, name := range slices.Sorted(maps.Keys(modules)) {
		notices, err := modules[name].notices()
		if err != nil {
			return err
		}
		if len(notices) == 0 {
			return fmt.Errorf("%s has no licence file, so check whether it may be distributed", name)
		}
		text = fmt.Appendf(text, "\n%s\n%s\n%s", strings.Repeat("=", 80), name, notices)
	}
	_, err := out.Write(text)
	return err
}

// addModules adds what the program imports on one operating system.
func addModules(ctx context.Context, modules map[string]module, program, system string) error {
	const format = "{{with .Module}}{{if not .Main}}{{.Path}}@{{.Version}}\t{{.Dir}}\t{{$.Dir}}{{end}}{{end}}"
	//nolint:gosec // the program is a constant, except in tests
	list := exec.CommandContext(ctx, "go", "list", "-deps", "-buildvcs=false", "-tags=nomsgpack", "-f", format, program)
	list.Env = append(list.Environ(), "CGO_ENABLED=0", "GOARCH=amd64", "GOOS="+system)
	list.Stderr = os.Stderr
	output, err := list.Output()
	if err != nil {
		return err
	}
	for line := range strings.Lines(string(output)) {
		name, paths, _ := strings.Cut(strings.TrimSpace(line), "\t")
		root, folder, _ := strings.Cut(paths, "\t")
		if root == "" {
			return fmt.Errorf("%s is not in the module cache: set GOFLAGS=-mod=mod", name)
		}
		if _, known := modules[name]; !known {
			modules[name] = module{root: root, folders: map[string]bool{}}
		}
		for ; strings.HasPrefix(folder, root); folder = filepath.Dir(folder) {
			modules[name].folders[folder] = true
		}
	}
	return nil
}

// notices returns the module's legal files, each under its name.
func (m module) notices() (text []byte, _ error) {
	for _, folder := range slices.Sorted(maps.Keys(m.folders)) {
		entries, err := os.ReadDir(folder)
		if err != nil {
			return nil, err
		}
		for _, entry := range entries {
			if entry.IsDir() || !legalFile.MatchString(entry.Name()) {
				continue
			}
			file := filepath.Join(folder, entry.Name())
			content, err := os.ReadFile(file)
			if err != nil {
				return nil, err
			}
			text = fmt.Appendf(text, "\n--- %s ---\n\n%s\n", filepath.ToSlash(file[len(m.root)+1:]), content)
		}
	}
	return text, nil
}
