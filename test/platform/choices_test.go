package platform_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"go.yaml.in/yaml/v3"

	"mirnode/configs"
	"mirnode/node"
)

// ofTheMachine are the settings of `mir setup` that name a server's own files and addresses.
var ofTheMachine = []string{
	"domain", "network", "data_dir", "listen", "operator_listen", "trusted_proxies", "publish",
	"origin.signed_file", "accounts.key_file", "backup.dir",
}

func TestContainersMakeTheSameChoicesAsSetup(t *testing.T) {
	var compose struct {
		Node struct{ Environment map[string]string } `yaml:"x-node"`
	}
	if err := yaml.Unmarshal([]byte(source(t, "deploy/postgres-compose.yml")), &compose); err != nil {
		t.Fatal(err)
	}
	choices := choicesOfSetup(t)
	for file, variables := range map[string]map[string]string{
		"common.yaml":          manifest(t, "common.yaml", "ConfigMap").Data,
		"postgres-compose.yml": compose.Node.Environment,
	} {
		for _, choice := range choices {
			config, err := node.Load(node.Sources{Environ: []string{choice.Env() + "=" + variables[choice.Env()]}})
			if err != nil {
				t.Fatal(err)
			}
			if got := valueOf(config, choice.Key); got != choice.Value() {
				t.Errorf("with %s, %s is %s, want %s as after `mir setup`", file, choice.Key, got, choice.Value())
			}
		}
	}
}

// choicesOfSetup returns the settings in which `mir setup` departs from the defaults on any machine.
func choicesOfSetup(t *testing.T) []node.Setting {
	t.Helper()
	server := configs.Server{Domain: "node.example", Network: "production", Proxy: true, Document: "/etc/mirnode/mir.json"}
	file := filepath.Join(t.TempDir(), "node.yaml")
	if err := os.WriteFile(file, []byte(server.Settings()), 0o600); err != nil {
		t.Fatal(err)
	}
	config, err := node.Load(node.Sources{File: file})
	if err != nil {
		t.Fatal(err)
	}
	choices := slices.DeleteFunc(config.Settings(), func(s node.Setting) bool {
		return slices.Contains(ofTheMachine, s.Key) || s.Value() == valueOf(node.Default(), s.Key)
	})
	if len(choices) == 0 {
		t.Fatal("`mir setup` makes no choices, want at least peers.admission")
	}
	return choices
}

func valueOf(config node.Config, key string) string {
	settings := config.Settings()
	return settings[slices.IndexFunc(settings, func(s node.Setting) bool { return s.Key == key })].Value()
}
