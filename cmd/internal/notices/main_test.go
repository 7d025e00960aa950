package main

import (
	"io"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"mirnode/internal/testkit/testtier"
)

func TestNoticesCoverWhatAProgramImports(t *testing.T) {
	testtier.Long(t)
	files := fstest.MapFS{}
	for name, text := range map[string]string{
		"go.mod":                  "module app\ngo 1.26\nrequire lib.test v1.2.3\nreplace lib.test => ./lib\n",
		"main.go":                 "package main",
		"main_windows.go":         "package main\nimport _ \"lib.test/used/deep\"",
		"lib/go.mod":              "module lib.test",
		"lib/LICENSE.md":          "The module's terms",
		"lib/used/NOTICE":         "The copied code's terms",
		"lib/used/deep/notice.go": "package deep",
		"lib/unused/LICENSE":      "Other terms",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	t.Chdir(t.TempDir())
	if err := os.CopyFS(".", files); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	err := run(t.Context(), &out, "app")
	const want = "=\nlib.test@v1.2.3\n\n--- LICENSE.md ---\n\nThe module's terms\n" +
		"\n--- used/NOTICE ---\n\nThe copied code's terms\n"
	if err != nil || !strings.HasSuffix(out.String(), want) {
		t.Errorf("the notices are %q, %v, want them to end with %q", out.String(), err, want)
	}

	for _, name := range []string{"lib/LICENSE.md", "lib/used/NOTICE"} {
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
	if err := run(t.Context(), io.Discard, "app"); err == nil || !strings.Contains(err.Error(), "has no licence") {
		t.Errorf("without a licence, the error is %v, want a refusal that says so", err)
	}
}
