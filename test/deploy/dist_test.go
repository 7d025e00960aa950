package deploy_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/testkit/testtier"
)

// Compiling for five systems takes ten minutes, so this script packs an empty file as the program. Its
// arguments are a folder and the systems, where an empty list means all five.
const packArchives = `set -e
ln -s "$PWD/../../deploy" "$1"
cp -r ../../configs "$1"
cd "$1"
TARGETS=$2 deploy/dist 1 sh -c 'install -D /dev/null "$2/mir"' build
cd dist
sha256sum --check SHA256SUMS`

func TestAnArchiveHasWhatTheInstallGuideNames(t *testing.T) {
	testtier.Program(t, "dpkg-deb")
	t.Parallel()
	if err := testtier.RegisterSources(); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	run(t, "sh", "-c", packArchives, "pack", dir, testtier.Sized("linux_amd64 windows_amd64", ""))

	const name = "mirnode_1_linux_amd64"
	files := strings.Fields(run(t, "tar", "-tzf", filepath.Join(dir, "dist", name+".tar.gz")))
	for _, want := range []string{"mir", "mirnode.service", "configs/server.yaml", "THIRD-PARTY-NOTICES.txt"} {
		if !slices.Contains(files, name+"/"+want) {
			t.Errorf("the archive has %v, want %s among them", files, want)
		}
	}
	for _, file := range files {
		if filepath.Ext(file) == ".go" {
			t.Errorf("the archive has %s, want no source code", file)
		}
	}
}
