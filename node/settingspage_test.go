package node_test

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"mirnode/node"
)

//go:generate go test -vet=off . -run TestSettingsPage -update

var update = flag.Bool("update", false, "write docs/reference/settings.md")

const (
	settingsPage  = "../docs/reference/settings.md"
	settingsIntro = `# Settings

This page lists all settings of ` + "`mir node`" + `. [Operating a node](operations.md#settings) explains which
ones to set first, and how the file, environment variables and flags combine.

Unless its row names others, a setting's variable and flag follow from its name. For example,
` + "`log.level` has the variable `MIR_LOG_LEVEL` and the flag `--log-level`" + `.

The page is generated from the source code with ` + "`go generate ./node`" + `.
`
)

// TestSettingsPage checks that docs/reference/settings.md has every setting with its default and
// meaning; go test -update writes the page.
func TestSettingsPage(t *testing.T) {
	c := node.Default()
	want := settingsIntro
	for _, group := range []struct{ prefix, title string }{
		{"", "The node"}, {"tls", "TLS"}, {"log", "Log output"}, {"peers", "Peers"}, {"gossip", "Gossip"},
		{"origin", "The node's local log"}, {"witnesses", "Independent witnesses"},
		{"issuers", "Issuers"}, {"accounts", "Accounts"},
		{"audit", "The access log"}, {"feed", "Feeds"}, {"erasure", "Erasure"},
		{"discovery", "Key look-ups"}, {"limits", "Limits"}, {"store", "Store"}, {"keep", "What a partial node keeps"},
		{"backup", "Backups"}, {"metrics", "Metrics"},
	} {
		want += "\n## " + group.title + "\n\n" + settingsTable(&c, group.prefix)
	}
	if *update {
		if err := os.WriteFile(settingsPage, []byte(want), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	page, err := os.ReadFile(settingsPage)
	if err != nil {
		t.Fatal(err)
	}
	if string(page) != want {
		t.Errorf("%s is not up to date: run go generate ./node", settingsPage)
	}
	for _, s := range c.Settings() {
		if strings.Count(want, "| `"+s.Key+"` |") != 1 {
			t.Errorf("%s is not in exactly one group", s.Key)
		}
	}
}

// settingsTable returns the table of a group's settings, with c's values as the defaults.
func settingsTable(c *node.Config, group string) string {
	var b strings.Builder
	b.WriteString("| setting | default | meaning |\n|---|---|---|\n")
	for _, s := range c.Settings() {
		prefix, _, grouped := strings.Cut(s.Key, ".")
		if !grouped {
			prefix = ""
		}
		if prefix != group {
			continue
		}
		value := s.Value()
		if value != "" {
			value = "`" + value + "`"
		}
		meaning := strings.ReplaceAll(s.Help, "|", "\\|")
		usualVariable := "MIR_" + strings.ToUpper(strings.ReplaceAll(s.Key, ".", "_"))
		usualFlag := strings.NewReplacer(".", "-", "_", "-").Replace(s.Key)
		if s.Env() != usualVariable || s.Flag() != usualFlag {
			meaning += fmt.Sprintf(" (`%s`, `--%s`)", s.Env(), s.Flag())
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", s.Key, value, meaning)
	}
	return b.String()
}
