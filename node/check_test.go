package node_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirnode/node"
)

// TestCheckedSettings expects that Check reports what would fail at the start, with the setting.
func TestCheckedSettings(t *testing.T) {
	text := writeFile(t, "text", "not PEM, not JSON")
	const logIn = "accounts: {url: 'https://node.example', smtp: 'smtps://mail.example', from: node@node.example, "
	sealed := filepath.Dir(writeFile(t, "accounts.db", "x"))
	// A folder stands in for another user's file, because not even root can open it for writing.
	signed := filepath.Join(t.TempDir(), "signed")
	if err := os.Mkdir(signed+".revocations", 0o700); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		name, yaml string
		want       []string
	}{
		{"nothing", "", nil},
		{"certificates that are not there", "tls: {cert: /none/cert.pem, key: /none/key.pem}",
			[]string{"tls.cert: stat /none/cert.pem"}},
		{"no certificate", "tls: {cert: " + text + ", key: " + text + "}",
			[]string{"tls.cert, tls.key: failed to find any PEM data"}},
		{"a key document that is not there", "publish: {shop.example: /none/mir.json}",
			[]string{"publish: shop.example: ", "/none/mir.json"}},
		{"two bad key documents", "publish: {a.example: " + text + ", b.example: [x, y]}",
			[]string{"publish: a.example: ", "publish: b.example: "}},
		{"a resolver without a scheme", "discovery: {resolvers: [dns.google]}",
			[]string{`discovery.resolvers: resolver "dns.google"`}},
		{"authorities that are none", "discovery: {extra_ca_file: " + text + "}",
			[]string{"discovery.extra_ca_file: "}},
		{"a resolver's address alone", "discovery: {resolvers: [192.0.2.53]}", nil},
		{"a folder that cannot be made", "data_dir: /proc/x/y",
			[]string{"data_dir: ", "cannot be written by this user"}},
		{"a folder that is not there yet", "data_dir: " + filepath.Join(t.TempDir(), "a", "b"), nil},
		{"no folder for what was signed", "origin: {signed_file: /proc/x/y}",
			[]string{"origin.signed_file: ", "cannot be written by this user"}},
		{"an unusable file of what was signed", "origin: {signed_file: " + t.TempDir() + "}",
			[]string{"origin.signed_file: open "}},
		{"an unusable file of revocations", "origin: {signed_file: " + signed + "}",
			[]string{"origin.signed_file: open " + signed + ".revocations"}},
		{"a folder below a file", "data_dir: " + filepath.Join(text, "x"), []string{"data_dir: ", "not a directory"}},
		{"a file as the folder", "data_dir: " + text, []string{"data_dir: ", "is not a folder"}},
		{"accounts, before the first start", "data_dir: " + t.TempDir() + "\n" + logIn + "}", nil},
		{"accounts without their key", "data_dir: " + sealed + "\n" + logIn + "}",
			[]string{"accounts.key_file: ", "the accounts in data_dir are sealed under this key"}},
		{"no folder for the accounts' key", logIn + "key_file: /none/key}", []string{"accounts.key_file: stat /none: "}},
		{"no folder for the master key", "accounts: {key_file: /none/key}", []string{"accounts.key_file: stat /none: "}},
		{"no password for the mail server", logIn + "smtp_username: x, smtp_password_file: /none}", []string{"accounts.smtp_password_file: "}},
		{"a file for the mails", "accounts: {url: 'http://localhost', mail_dir: " + text + "}", []string{"is not a folder"}},
		{"several", "tls: {cert: /none, key: /none}\ndiscovery: {resolvers: [x]}",
			[]string{"tls.cert: ", "discovery.resolvers: "}},
	} {
		t.Run(test.name, func(t *testing.T) {
			c, err := node.Load(node.Sources{File: writeFile(t, "c.yaml", test.yaml)})
			if err != nil {
				t.Fatal(err)
			}
			err = c.Check()
			if (err != nil) != (len(test.want) > 0) {
				t.Fatalf("the error is %v", err)
			}
			for _, want := range test.want {
				if !strings.Contains(err.Error(), want) {
					t.Errorf("the error is %v, want %q", err, want)
				}
			}
		})
	}
}

// TestCheckLeavesNothing expects that Check leaves no files.
func TestCheckLeavesNothing(t *testing.T) {
	dir := t.TempDir()
	c, err := node.Load(node.Sources{File: writeFile(t, "c.yaml", "data_dir: "+dir)})
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Check(); err != nil {
		t.Fatal(err)
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) > 0 {
		t.Errorf("after the check, the folder has %v %v, want nothing", entries, err)
	}
}

func TestCheckFindsALinkThatABackupWouldNotFollow(t *testing.T) {
	dir := t.TempDir()
	link := filepath.Join(dir, "vol")
	if err := errors.Join(os.MkdirAll(dir+"/disk/old", 0o700), os.Symlink("disk", link)); err != nil {
		t.Fatal(err)
	}
	if err := os.Lchown(link, 1234, -1); err != nil {
		t.Skipf("only root can give a link to another user: %v", err)
	}
	for _, folder := range []string{link + "/old", link + "/new"} {
		c, err := node.Load(node.Sources{File: writeFile(t, "c.yaml", "data_dir: "+link+"/data")})
		if err != nil {
			t.Fatal(err)
		}
		c.Backup.Dir = folder
		if err := c.Check(); err == nil || !strings.Contains(err.Error(), "a link of user 1234") {
			t.Errorf("Check() with backups in %s = %v, want an error about the link", folder, err)
		}
	}
}

// TestMisspeltNetwork expects one error for one mistake.
func TestMisspeltNetwork(t *testing.T) {
	_, err := node.Load(node.Sources{File: writeFile(t, "c.yaml", "network: prod")})
	if err == nil || strings.Contains(err.Error(), "domain") {
		t.Error(err)
	}
}

func TestDurationsInJSONLogs(t *testing.T) {
	var b bytes.Buffer
	node.NewLogger(&b, node.Log{Level: "info", Format: "json"}).Info("request", "took", 1500*time.Microsecond)
	if !strings.Contains(b.String(), `"tookMs":1.5`) {
		t.Error(b.String())
	}
}

func TestNoKeysInLogs(t *testing.T) {
	key := "mir_dev_" + strings.Repeat("aB3", 14) + "z"
	for _, format := range []string{"text", "json"} {
		var b bytes.Buffer
		node.NewLogger(&b, node.Log{Level: "info", Format: format}).With("file", key).Info("no "+key, "name", key,
			"error", errors.New("open "+key+": no such file"))
		if log := b.String(); strings.Contains(log, "aB3") || strings.Count(log, "(an API key)") != 4 {
			t.Error(log)
		}
	}
}

func TestPasswordOfTheMailServer(t *testing.T) {
	for _, wrong := range []string{"smtp: 'smtp://u:hunter2@mail.example'", "smtp: 'smtp://mail.example', smtp_password_file: /x"} {
		_, err := node.Load(node.Sources{File: writeFile(t, "c.yaml", "accounts: {url: 'http://localhost', from: a@b.example, "+wrong+"}")})
		if err == nil || strings.Contains(err.Error(), "hunter2") || !strings.Contains(err.Error(), "accounts.smtp_username") {
			t.Errorf("%s: Load() = %v, want an error that names the setting, and not the password", wrong, err)
		}
	}
}
