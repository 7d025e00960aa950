package node_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"mirnode/node"
)

// TestHomeFolderInSettings expects that ~ works in paths from every source.
func TestHomeFolderInSettings(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	for _, test := range []struct {
		name    string
		sources node.Sources
	}{
		{"the file", node.Sources{
			File: writeFile(t, "c.yaml", "data_dir: ~/mir\noperator_listen: unix:~/mir\npublish: {a.example: ~/mir}\n"),
		}},
		{"variables", node.Sources{
			Environ: []string{"MIR_DATA_DIR=~/mir", "MIR_OPERATOR_LISTEN=unix:~/mir", "MIR_PUBLISH=a.example=~/mir"},
		}},
		{"flags", node.Sources{
			Flags: map[string][]string{"data_dir": {"~/mir"}, "operator_listen": {"unix:~/mir"},
				"publish": {"a.example=~/mir"}},
		}},
	} {
		c, err := node.Load(test.sources)
		if err != nil {
			t.Errorf("%s: Load() = %v, want no error", test.name, err)
			continue
		}
		want := filepath.Join(home, "mir")
		if c.DataDir != want || c.OperatorListen != "unix:"+want || c.Publish["a.example"][0] != want {
			t.Errorf("%s: %q, %q and %q, want %s", test.name, c.DataDir, c.OperatorListen, c.Publish, want)
		}
	}
	all := node.Default()
	for _, setting := range all.Settings() {
		c, err := node.Load(node.Sources{Flags: map[string][]string{setting.Key: {"~/x"}}})
		if isPath := setting.Unit == "FILE" || setting.Unit == "DIR"; isPath && strings.Contains(textOf(err), "~") {
			t.Errorf("%s: the error is %v, want the tilde expanded", setting.Key, err)
		} else if isPath {
			for _, s := range c.Settings() {
				if s.Key == setting.Key && s.Value() != filepath.Join(home, "x") {
					t.Errorf("%s is %q", s.Key, s.Value())
				}
			}
		}
	}
	if _, err := node.Load(node.Sources{File: "~/none.yaml"}); !strings.Contains(textOf(err),
		filepath.Join(home, "none.yaml")) {
		t.Errorf("the file of the settings: %v", err)
	}
}

// TestFolderNamedHome expects that a node still uses a folder with the name ~ or $HOME, in which an
// earlier version stored its data, and says how to move it.
func TestFolderNamedHome(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Chdir(t.TempDir())
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ written, advice string }{
		{"~/d", "to " + filepath.Join(home, "d")},
		{"$HOME/d", "write its new path into data_dir"},
	} {
		sources := []node.Sources{
			{File: writeFile(t, "c.yaml", "data_dir: "+test.written)},
			{Environ: []string{"MIR_DATA_DIR=" + test.written}},
			{Flags: map[string][]string{"data_dir": {test.written}}},
		}
		for _, s := range sources {
			c, err := node.Load(s)
			if err == nil && (c.DataDir != filepath.Join(home, "d") || len(c.Warnings()) > 0) ||
				err != nil && test.written == "~/d" {
				t.Errorf("%s without a store: %v, %s, %s", test.written, err, c.DataDir, c.Warnings())
			}
		}
		if err := os.MkdirAll(filepath.Join(test.written, "store"), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(test.written, "store", "log.db"), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		for _, s := range sources {
			c, err := node.Load(s)
			warnings := strings.Join(c.Warnings(), "\n")
			if err != nil || c.DataDir != "./"+test.written || !strings.Contains(warnings, test.advice) ||
				!strings.Contains(warnings, filepath.Join(here, test.written)) {
				t.Errorf("%s with a store: %v, %s, %q", test.written, err, c.DataDir, warnings)
			}
		}
		c, err := node.Load(node.Sources{File: sources[0].File, Environ: []string{"MIR_DATA_DIR=/x"}})
		if err != nil || c.DataDir != "/x" || len(c.Warnings()) > 0 {
			t.Errorf("overridden: %v, %s, %s", err, c.DataDir, c.Warnings())
		}
	}
}

func textOf(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// TestSettingsAsEditorsSaveThem reads a file in the encodings that editors use.
func TestSettingsAsEditorsSaveThem(t *testing.T) {
	const text = "domain: node.example # Käthe's\nlog:\n  level: warn\n"
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	for name, saved := range map[string]string{
		"plain": text, "a byte order mark": "\ufeff" + text, "UTF-16": utf16, "CRLF": strings.ReplaceAll(text,
			"\n", "\r\n"),
	} {
		if c, err := node.Load(node.Sources{File: writeFile(t, "c.yaml", saved)}); err != nil ||
			c.Domain != "node.example" || c.Log.Level != "warn" {
			t.Errorf("%s: Load() gives %v, %+v, want the clean file's settings", name, err, c.Log)
		}
	}
}
