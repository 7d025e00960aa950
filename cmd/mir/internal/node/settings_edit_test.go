package node

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirnode/node"
)

func TestAPeerIsAddedToAnyFormOfTheList(t *testing.T) {
	for _, c := range []struct{ peers, want string }{
		{"peers:\n  domains: []\n", "new.test"},
		{"peers: {domains: [a.test]} # Größe\n", "a.test new.test"},
		{"peers:\r\n  domains: [a.test,\r\n    b.test]\r\n", "a.test b.test new.test"},
		{"peers:\r  domains: [a.test] # ours\r", "a.test new.test"},
		{"# pasted\u2028\npeers: {domains: [a.test]}", "a.test new.test"},
		{"peers:\n  domains:\n    - a.test\n", "a.test new.test"},
		{"peers:\n  domains: a.test, b.test\n", "a.test b.test new.test"},
		{"peers.domains: [a.test]\n", "a.test new.test"},
		{"peers:\n  domains: [NEW.test]\n", "new.test"},
		{"peers:\n  domains:\n", "new.test"},
		{"peers:\n  max: 9\n", "new.test"},
		{"peers:\n", "new.test"},
		{"", "new.test"},
	} {
		file := filepath.Join(t.TempDir(), "node.yaml")
		if err := os.WriteFile(file, []byte("\ufeffdomain: node.test # a comment\n"+c.peers), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := addToSetting(file, "peers", "domains", "new.test"); err != nil {
			t.Fatalf("%q: adding the peer gives %v, want no error", c.peers, err)
		}
		config, err := node.Load(node.Sources{File: file})
		text, _ := os.ReadFile(file)
		slices.Sort(config.Peers.Domains)
		if err != nil || strings.Join(config.Peers.Domains, " ") != c.want || !strings.Contains(string(text), "# a comment") {
			t.Errorf("%q became %q (%v), want the peers %s", c.peers, text, err, c.want)
		}
	}
}

func TestAPeerIsRemovedFromAnyFormOfTheList(t *testing.T) {
	for _, c := range []struct{ peers, want string }{
		{"peers:\n  domains: [old.test] # a comment\n", ""},
		{"peers: {block: [old.test], domains: [old.test]} # a comment\n", ""},
		{"peers:\r\n  domains: [a.test,\r\n    'old.test', b.test] # a comment\r\n", "a.test b.test"},
		{"peers:\n  domains: # a comment\n    - old.test\n  max: 9\n", ""},
		{"peers:\n  domains:\n    - a.test # a comment\n    - old.test\n", "a.test"},
		{"# a comment\npeers:\n  domains: a.test, OLD.test\n", "a.test"},
		{"peers.domains: [old.test, bold.test] # a comment\n", "bold.test"},
	} {
		file := filepath.Join(t.TempDir(), "node.yaml")
		if err := os.WriteFile(file, []byte("domain: node.test\n"+c.peers), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := removeFromSetting(file, "peers", "domains", "old.test"); err != nil {
			t.Fatalf("%q: removing the peer gives %v, want no error", c.peers, err)
		}
		config, err := node.Load(node.Sources{File: file})
		text, _ := os.ReadFile(file)
		if err != nil || strings.Join(config.Peers.Domains, " ") != c.want || !strings.Contains(string(text), "# a comment") {
			t.Errorf("%q became %q (%v), want the peers %q", c.peers, text, err, c.want)
		}
	}
}
