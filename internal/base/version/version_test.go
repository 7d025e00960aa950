package version_test

import (
	"flag"
	"os"
	"regexp"
	"strings"
	"testing"

	"mirnode/internal/base/version"
)

//go:generate go test -vet=off . -run TestTheJavaScriptPackage -update

var update = flag.Bool("update", false, "write the version into the package.json files")

const root = "../../../"

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(root + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestTheJavaScriptPackageHasTheVersion(t *testing.T) {
	member := regexp.MustCompile(`"version": "[^"]*"`)
	want := `"version": "` + version.Current() + `"`
	for _, name := range []string{"package.json", "pages/js/package.json"} {
		if *update {
			if err := os.WriteFile(root+name, []byte(member.ReplaceAllString(read(t, name), want)), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if got := member.FindString(read(t, name)); got != want {
			t.Errorf("%s has %s, want %s: run `go generate ./...`", name, got, want)
		}
	}
}

func TestTheManualListsTheVersion(t *testing.T) {
	const page = "CHANGELOG.md"
	if heading := "\n## " + version.Current() + "\n"; !strings.Contains(read(t, page), heading) {
		t.Errorf("%s lacks the heading %q", page, heading)
	}
}
