// Package publishing_test follows the steps of CONTRIBUTING.md for publishing the project, in clones of the
// present commit. It needs git and dpkg-deb, and the modules in Go's cache.
package publishing_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"

	"mirnode/internal/base/version"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// shell runs a script in a folder, with $SOURCE for the repository, and returns what it prints.
func shell(t *testing.T, dir, script string) string {
	t.Helper()
	source, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	cmd := proctest.Command(t.Context(), t, "sh", "-eu", "-c", "unset GOFLAGS MAKEFLAGS MAKELEVEL\n"+script)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "SOURCE="+source)
	output, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s\nends with %v, want success:\n%s", script, err, output)
	}
	return string(output)
}

func TestPublishingIsReproducible(t *testing.T) {
	testtier.Program(t, "git")
	testtier.Program(t, "dpkg-deb")
	const build = `git clone --quiet "$SOURCE" "$FOLDER" && cd "$FOLDER"
		[ -f LICENSE ] || echo 'A licence' > LICENSE
		echo /LICENSE >> .git/info/exclude
		make dist TARGETS=linux_amd64 > /dev/null 2> ../errors.txt || { cat ../errors.txt; exit 1; }
		if grep 'uncommitted files' ../errors.txt; then exit 1; fi
		tar -tzf dist/*.tar.gz | grep -c '/LICENSE$'
		dpkg-deb --contents dist/*.deb | grep -c '/usr/share/doc/mirnode/LICENSE$'
		cat dist/SHA256SUMS`
	// The second build comes later, so its clock differs too.
	first := shell(t, t.TempDir(), "umask 022; export TZ=UTC GOFLAGS=-buildvcs=false FOLDER=first\n"+build)
	second := shell(t, t.TempDir(), "umask 077; export TZ=Asia/Tokyo GOFLAGS=-buildvcs=auto FOLDER='another folder'\n"+build)
	if first != second || !strings.Contains(first, ".deb") || !strings.Contains(first, ".tar.gz") {
		t.Errorf("two clones give\n%sand\n%swant the same sums of a package and an archive", first, second)
	}
}

func TestPublishingUnderAPublicPath(t *testing.T) {
	testtier.Program(t, "git")
	release := module.Version{Path: "example.com/owner/node", Version: "v" + version.Current()}
	dir := t.TempDir()
	shell(t, dir, `git clone --quiet "$SOURCE" clone && cd clone
		if scripts/set-module-path https://example.com/owner/node; then exit 1; fi
		scripts/set-module-path example.com/mistyped/mirnode
		scripts/set-module-path `+release.Path+`
		if git grep -l example.com/mistyped/ -- . ':!test/publishing'; then exit 1; fi
		git diff --exit-code -- deploy configs api/pages/js docs/reference/javascript.md ":!*.go"
		git -c user.name=Owner -c user.email=owner@example.com commit --quiet --all --message 'Set the path'
		scripts/set-module-path `+release.Path+`
		make test
		go test ./test/released`)

	writeProxy(t, filepath.Join(dir, "proxy"), release, filepath.Join(dir, "clone"))
	got := shell(t, dir, `export GOPROXY="file://$PWD/proxy,file://$(go env GOMODCACHE)/cache/download" GOSUMDB=off
		GOMODCACHE="$PWD/modules" GOBIN="$PWD" CGO_ENABLED=0 go install -modcacherw `+release.Path+"/cmd/mir@"+release.Version+`
		./mir --version
		./mir cluster --once`)
	for _, want := range []string{"mir " + version.Current(), "demo.test makes a key"} {
		if !strings.Contains(got, want) {
			t.Errorf("the installed program prints\n%s\nwant %q", got, want)
		}
	}
}

// writeProxy puts a repository's last commit into a folder that Go can use as a module proxy.
func writeProxy(t *testing.T, proxy string, release module.Version, repository string) {
	t.Helper()
	var archive bytes.Buffer
	if err := zip.CreateFromVCS(&archive, release, repository, "HEAD", ""); err != nil {
		t.Fatal(err)
	}
	definition, err := os.ReadFile(filepath.Join(repository, "go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	folder := filepath.Join(proxy, release.Path, "@v")
	if err := os.MkdirAll(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string][]byte{
		"list":                    []byte(release.Version + "\n"),
		release.Version + ".info": fmt.Appendf(nil, `{"Version":%q}`, release.Version),
		release.Version + ".mod":  definition,
		release.Version + ".zip":  archive.Bytes(),
	} {
		if err := os.WriteFile(filepath.Join(folder, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
