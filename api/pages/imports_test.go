package pages_test

import (
	"path"
	"regexp"
	"testing"

	"mirnode/api/pages"
)

// Node.js finds every file of the package, but a node serves those in subfolders only as bundles.
func TestAServedScriptImportsOnlyServedOnes(t *testing.T) {
	imports := regexp.MustCompile(`(?m)^(?:import|export|\}).* from "(?P<file>\.[^"]+)"`)
	files := pages.Files()
	count := 0
	for name, content := range files {
		for _, match := range imports.FindAllSubmatch(content, -1) {
			count++
			if target := path.Join(path.Dir(name), string(match[1])); files[target] == nil {
				t.Errorf("%s imports %s, want only files that a node serves", name, target)
			}
		}
	}
	if count == 0 {
		t.Error("found no imports, want those of the pages' scripts")
	}
}
