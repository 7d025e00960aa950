package node_test

import (
	"os"
	"path/filepath"
	"testing"

	"mirnode/node"
)

func TestBooleansOfYAML(t *testing.T) {
	for text, want := range map[string]bool{"True": true, "TRUE": true, "False": false, "FALSE": false} {
		file := filepath.Join(t.TempDir(), "mir.yaml")
		if err := os.WriteFile(file, []byte("operator_allow_remote: "+text+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if c, err := node.Load(node.Sources{File: file}); err != nil || c.OperatorAllowRemote != want {
			t.Errorf("%s is not read as %v: %v", text, want, err)
		}
	}
}
