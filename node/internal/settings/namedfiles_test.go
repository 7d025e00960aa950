package settings

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestCheckFiles(t *testing.T) {
	dir := t.TempDir()
	missing, invalid, pipe := filepath.Join(dir, "missing"), filepath.Join(dir, "invalid"), filepath.Join(dir, "pipe")
	if err := errors.Join(os.WriteFile(invalid, []byte("not..valid\n"), 0o600), syscall.Mkfifo(pipe, 0o600)); err != nil {
		t.Fatal(err)
	}
	for setting, c := range map[string]struct {
		name         func(c *Config, path string)
		isAnyContent bool
		isOptional   bool
	}{
		"tls.cert": {name: func(c *Config, path string) { c.TLS.Cert = path }, isAnyContent: true},
		"tls.key":  {name: func(c *Config, path string) { c.TLS = TLS{Cert: invalid, Key: path} }},
		"node_key": {name: func(c *Config, path string) { c.NodeKey = path }},

		"blocklist":               {name: func(c *Config, path string) { c.Blocklist = path }},
		"witnesses.policy":        {name: func(c *Config, path string) { c.Witnesses.Policy = path }},
		"discovery.extra_ca_file": {name: func(c *Config, path string) { c.Discovery.ExtraCAFile = path }},
		"gossip.keys":             {name: func(c *Config, path string) { c.Gossip.Listen, c.Gossip.Keys = ":1", path }},
		"metrics.token_file":      {name: func(c *Config, path string) { c.Metrics = Metrics{"127.0.0.1:1", path} }},
		"accounts.key_file":       {name: func(c *Config, path string) { c.Accounts.KeyFile = path }, isOptional: true},
		"accounts.smtp_password_file": {isAnyContent: true, name: func(c *Config, path string) {
			c.Accounts = Accounts{URL: "https://node.test", SMTP: "smtp://mail.test", PasswordFile: path}
		}},
		"store.url": {isAnyContent: true, name: func(c *Config, path string) {
			c.Store.URL = "postgres://db.test/mir?passfile=" + path
		}},
	} {
		for path, isWrong := range map[string]bool{
			missing: !c.isOptional, invalid: !c.isAnyContent, dir: true,
			pipe: false, "env:UNSET": false, "relative": false, "/dev/fd/63": false,
		} {
			config := Default()
			config.Domain = "node.test"
			c.name(&config, path)
			faults := config.CheckFiles(t.Context())
			if isWrong && (len(faults) != 1 || !strings.Contains(faults[0].Error(), setting)) {
				t.Errorf("with %s: %s, CheckFiles = %v, want one error that names the setting", setting, path, faults)
			}
			if !isWrong && len(faults) > 0 {
				t.Errorf("with %s: %s, CheckFiles = %v, want no error", setting, path, faults)
			}
		}
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 2 {
		t.Errorf("the folder has %v (%v), want only the test's two files", entries, err)
	}
}

// The service may name another key in a variable or a flag, which the command cannot see.
func TestCheckFilesLeavesTheDefaultKeyToTheNode(t *testing.T) {
	config := Default()
	config.Domain, config.DataDir = "node.test", t.TempDir()
	if faults := config.CheckFiles(t.Context()); len(faults) > 0 {
		t.Errorf("without node_key, CheckFiles = %v, want no error", faults)
	}
}

func TestAFileThatHangsDoesNotHoldUpTheCheck(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	hanging := namedFile{setting: "tls.key", path: filepath.Join(t.TempDir(), "key"), parse: func() error {
		cancel()
		<-t.Context().Done()
		return nil
	}}
	if err := os.WriteFile(hanging.path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	faults := checkFiles(ctx, []namedFile{hanging})
	if len(faults) != 1 || !errors.Is(faults[0], context.Canceled) || !strings.Contains(faults[0].Error(), hanging.path) {
		t.Errorf("checkFiles = %v, want the context's error with the file's name", faults)
	}
}
