package main

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/cmd/mir/command"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/pemfile"
)

// TestPastedSecrets checks that a secret in place of a name gives a helpful error, and gets into no
// message and no URL: both are kept in logs.
func TestPastedSecrets(t *testing.T) {
	t.Chdir(t.TempDir())
	const issuer = "issuer_0123456789abcdef0123456789abcdef"
	apiKey := "mir_dev_" + strings.Repeat("aB3", 14) + "z"
	passphrase := "correct horse battery staple"
	gossipKey := base64.StdEncoding.EncodeToString([]byte(strings.Repeat("gossip!!", 4)))
	key := ed25519.NewKeyFromSeed([]byte(strings.Repeat("seed", 8)))
	if err := pemfile.WriteKey("key.pem", key); err != nil {
		t.Fatal(err)
	}
	data, err := cli.ReadFile("key.pem", pemfile.MaxKeyBytes)
	if err != nil {
		t.Fatal(err)
	}
	pem := strings.TrimSpace(string(data))
	if err := atomicfile.CreateSecret("api-key", []byte(apiKey)); err != nil {
		t.Fatal(err)
	}
	if err := atomicfile.CreateSecret("photo.jpg", []byte("a photo")); err != nil {
		t.Fatal(err)
	}
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.String(), apiKey) {
			t.Errorf("%s is sent a secret", r.URL.Path)
		}
		if r.URL.Path == "/api-key" {
			fmt.Fprint(w, fakeOwnKey)
			return
		}
		notFound(w, r)
	}))
	defer node.Close()
	t.Setenv("MIR_NODE", node.URL)
	t.Setenv("MIR_OPERATOR", node.URL)

	const notItsID = "this is an API key, not the key's ID"
	acting := []string{"--issuer", issuer, "--api-key-file", "api-key"}
	for _, test := range []struct {
		secret, want string
		args         []string
	}{
		{apiKey, notItsID, append([]string{"issuer", "api-key", "revoke", apiKey}, acting...)},
		{apiKey, notItsID, append([]string{"issuer", "api-key", "rotate", apiKey}, acting...)},
		{apiKey, notItsID, []string{"admin", "issuer", "api-key", "revoke", issuer, apiKey}},
		{apiKey, "is not an issuer ID", []string{"admin", "issuer", "show", apiKey}},
		{apiKey, "(an API key)", []string{"issuer", "api-key", "list", "--issuer", issuer, "--api-key-file", apiKey}},
		{apiKey, "", []string{"issuer", "key", "revoke", apiKey, "--issuer", issuer, "--api-key-file", "api-key"}},
		{apiKey, "", []string{"claim", "get", apiKey}},
		{apiKey, "", []string{"lookup", apiKey}},
		{apiKey, "unknown command", []string{apiKey}},
		{apiKey, "an API key in --context", append([]string{"assert", "photo.jpg", "--type", "ISSUED_BY", "--context", "key " + apiKey, "--dry-run"}, acting...)},
		{pem, "a private key in --tag", append([]string{"assertion", "edit", "assertion_" + strings.Repeat("ab", 32), "--tag", "x", "--tag", pem}, acting...)},
		{apiKey, "an API key in --reason", append([]string{"assertion", "revoke", "assertion_" + strings.Repeat("ab", 32), "--reason", apiKey}, acting...)},
		{apiKey, "an API key in --label", append([]string{"issuer", "api-key", "new", "--label", apiKey}, acting...)},
		{pem, "a private key in the name", []string{"admin", "issuer", "new", "News " + pem}},
		{pem, "(a private key)", []string{"claim", "sign", "--key", pem, "photo.jpg"}},
		{pem, "(a private key)", []string{"assert", "photo.jpg", "--type", "ISSUED_BY", "--issuer", issuer, "--key", pem, "--dry-run"}},
		{pem, "tls", []string{"node", "--check", "--tls-key", pem, "--tls-cert", "cert.pem"}},
		{pem, "node_key", []string{"node", "--check", "--domain", "a.example", "--node-key", pem}},
		{gossipKey, "gossip.keys: ", []string{"node", "--check", "--domain", "a.example", "--gossip-listen", "127.0.0.1:0", "--gossip-keys", gossipKey}},
		{passphrase, "--new-passphrase-file: ", []string{"key", "passphrase", "key.pem", "--new-passphrase-file", passphrase}},
		{passphrase, "there is no such file", append([]string{"issuer", "events", "import-secret", passphrase}, acting...)},
		{passphrase, "--secret-file: ", []string{"subject", "--domain", "a.example", "--user", "4711", "--secret-file", passphrase}},
	} {
		for _, args := range [][]string{test.args, append(test.args[:len(test.args):len(test.args)], "--json")} {
			var out, errors bytes.Buffer
			code := command.Run(t.Context(), args, cli.Streams{In: strings.NewReader(""), Out: &out, Err: &errors})
			shown := out.String() + errors.String()
			name := strings.ReplaceAll(strings.Join(args, " "), test.secret, "SECRET")
			if code == 0 || !strings.Contains(shown, test.want) {
				t.Errorf("mir %s: exit %d, want %q: %s", name, code, test.want, shown)
			}
			for line := range strings.Lines(test.secret) {
				if line = strings.TrimSpace(line); !strings.HasPrefix(line, "-----") && strings.Contains(shown, line[len(line)/2:]) {
					t.Errorf("mir %s repeats the secret: %s", name, shown)
				}
			}
			if last := args[len(args)-1]; last == "--json" && !json.Valid(errors.Bytes()) {
				t.Errorf("mir %s: %s", name, &errors)
			}
		}
	}
	if left, err := filepath.Glob("mir-data"); err != nil || left != nil {
		t.Error(left, err)
	}
}
