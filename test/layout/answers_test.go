package layout_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// weighers are the folders whose code may build evidence, and weigh it.
var weighers = []string{
	"internal/reading/inquiry", // a question
	"internal/reading/gather",  // a reader's own search

	// These show no answer to a reader.
	"internal/serving/services/assertions", // whether an answer has changed
	"internal/serving/rules/imports",       // whether a claim would lead
	"cmd/mir/internal/archive",             // whether a file resembles a denied one
	"internal/serving/logs/outages",        // simulations and benchmarks
	"cmd/internal/bench/copies",
}

var weighing = regexp.MustCompile(`\bposition\.(Weigh|Evidence)\b`)

// TestNoRendererBuildsEvidence keeps a page, a proof or a command from leaving out a part of the evidence,
// which would then count as good news.
func TestNoRendererBuildsEvidence(t *testing.T) {
	t.Chdir(root)
	var found []string
	err := filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		if !weighing.Match(source) {
			return err
		}
		folder := filepath.ToSlash(filepath.Dir(path))
		found = append(found, folder)
		if !slices.Contains(weighers, folder) {
			t.Errorf("%s builds or weighs evidence, want it to get its answer from package inquiry", path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, folder := range weighers {
		if !slices.Contains(found, folder) {
			t.Errorf("%s weighs no evidence, want it removed from the list", folder)
		}
	}
}
