package deploy_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/testkit/testtier"
)

var fencedCode = regexp.MustCompile("(?s)```.*?```")

func TestThePackagedManualLosesOnlyItsLinksToSourceFiles(t *testing.T) {
	testtier.Program(t, "perl")
	t.Parallel()
	if err := testtier.RegisterSources(); err != nil {
		t.Fatal(err)
	}
	const checkout = "../.."
	packaged := t.TempDir()
	run(t, checkout+"/deploy/manual", packaged)
	read := func(folder, page string) string {
		text, err := os.ReadFile(filepath.Join(folder, page))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}

	for _, page := range strings.Fields(run(t, "sh", "-c", `cd "$1"; ls *.md docs/*/*.md`, "list", packaged)) {
		got := fencedCode.FindAllString(read(packaged, page), -1)
		for _, block := range fencedCode.FindAllString(read(checkout, page), -1) {
			if !slices.Contains(got, block) {
				t.Errorf("the packaged %s lacks this example, or has changed it:\n%s", page, block)
			}
		}
	}
	page := read(packaged, "docs/reference/api.md")
	for _, want := range []string{"The package client has", "[Ten packages](versions.md#go-packages)"} {
		if !strings.Contains(page, want) {
			t.Errorf("the packaged api.md lacks %q", want)
		}
	}
}
