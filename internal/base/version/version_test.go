package version_test

import (
	"flag"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/base/version"
	"mirnode/internal/testkit/testtier"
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
	for _, name := range []string{"package.json", "api/pages/js/package.json"} {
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

// changelogVersions returns the versions that have a section in the changelog, from the latest to
// the first.
func changelogVersions(t *testing.T) (versions []string) {
	t.Helper()
	for _, heading := range regexp.MustCompile(`(?m)^## [\d.]+$`).FindAllString(read(t, "CHANGELOG.md"), -1) {
		versions = append(versions, strings.TrimPrefix(heading, "## "))
	}
	return versions
}

// versionsBeforeOne returns the versions that head the table of commits on the page about them.
func versionsBeforeOne(t *testing.T) []string {
	t.Helper()
	const page = "docs/guides/upgrading-from-0x.md"
	header := regexp.MustCompile(`(?m)^(\| 0\.\d+ )+\|$`).FindString(read(t, page))
	if header == "" {
		t.Fatalf("%s has no table of versions, want one with a column for each release", page)
	}
	return strings.Fields(strings.ReplaceAll(header, "|", ""))
}

func TestTheManualListsTheVersionFirst(t *testing.T) {
	if versions := changelogVersions(t); slices.Index(versions, version.Current()) != 0 {
		t.Errorf("the changelog has the sections %q, want %s first", versions, version.Current())
	}
}

// apt takes a package for an upgrade only if dpkg sorts its version later. As text, 0.10 precedes 0.9.
func TestDpkgSortsABuildBetweenTheReleases(t *testing.T) {
	testtier.Program(t, "dpkg")
	packaged := func(program string) string {
		output, err := exec.CommandContext(t.Context(), root+"deploy/deb-version", program).Output()
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimSpace(string(output))
	}
	wantOrder := func(earlier, later string) {
		if err := exec.CommandContext(t.Context(), "dpkg", "--compare-versions", earlier, "lt", later).Run(); err != nil {
			t.Errorf("dpkg --compare-versions %s lt %s: %v, want success", earlier, later, err)
		}
	}
	const laterCommit = "+99991231235959.ffffffff" // packages up to 0.10 kept the plus sign
	untagged := packaged(version.Current() + "+20270101000000.1a2b3c4d")
	for _, release := range slices.Concat(changelogVersions(t)[1:], versionsBeforeOne(t)) {
		wantOrder(release, untagged)
		wantOrder(release+laterCommit, untagged)
	}
	wantOrder(untagged, packaged(version.Current()+laterCommit))
	wantOrder(packaged(version.Current()+laterCommit), packaged(version.Current()))
}
