package secret_test

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"strings"
	"testing"

	"mirnode/internal/base/secret"
)

func TestBlank(t *testing.T) {
	letters := strings.Repeat("aB3", 14) + "z"
	der, err := x509.MarshalPKCS8PrivateKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	key := string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
	body := strings.Split(key, "\n")[1]
	for _, test := range []struct{ name, text, want string }{
		{"of production", "no key mir_" + letters + " here", "no key (an API key) here"},
		{"with a checksum", "no key mir_" + letters + "1ZXHbi here", "no key (an API key) here"},
		{"of staging", `"mir_staging_` + letters + `"`, `"(an API key)"`},
		{"of development", "/api-keys/mir_dev_" + letters + "/rotate", "/api-keys/(an API key)/rotate"},
		{"cut off", "mir_dev_" + letters[:30] + "...", "(an API key)..."},
		{"two", "mir_" + letters + ", mir_" + letters, "(an API key), (an API key)"},
		{"a private key", "open " + key + ": no such file", "open (a private key)\n: no such file"},
		{"a private key in quotes", fmt.Sprintf("%q is no name", key), `"(a private key)\n" is no name`},
		{"a private key that was cut off", "open " + key[:60], "open (a private key)"},
		{"an encrypted one", strings.ReplaceAll(key, "PRIVATE", "ENCRYPTED PRIVATE"), "(a private key)\n"},
		{"a private key without its first line", "open " + body + ": no such file", "open (a private key): no such file"},
		{"a program's log-in", "Bearer mir_session_" + letters + "-_" + letters, "Bearer (a log-in)"},
		{"an API key's ID", "key_0123456789ab", "key_0123456789ab"},
		{"other names", "mir_ready mir_assertions_written_total _mir-key.shop.example mir_log.db", "mir_ready mir_assertions_written_total _mir-key.shop.example mir_log.db"},
		{"a word on the form of keys", "a key file starts with -----BEGIN PRIVATE KEY-----\n     Name another.", "a key file starts with -----BEGIN PRIVATE KEY-----\n     Name another."},
	} {
		if got := secret.Blank(test.text); got != test.want {
			t.Errorf("%s: %q, want %q", test.name, got, test.want)
		}
		want := "" // the first kind that the replaced text names
		for _, kind := range []string{"a private key", "an API key", "a log-in"} {
			if strings.Contains(test.want, "("+kind+")") {
				want = kind
			}
		}
		if got := secret.In(test.text); got != want {
			t.Errorf("%s has %q in it, want %q", test.name, got, want)
		}
	}
}

func TestBlankURLs(t *testing.T) {
	for text, want := range map[string]string{
		`argument "postgres://mir:a/b@c@db.test/mir"`:            `argument "(a URL with a password)"`,
		"--store-url=postgresql:///mir?host=/run&password=a b":   "--store-url=(a URL with a password) b",
		"postgres://mir@db.test:5432/mir?passfile=/etc/pgpass b": "postgres://mir@db.test:5432/mir?passfile=/etc/pgpass b",
	} {
		if got := secret.Blank(text); got != want {
			t.Errorf("Blank(%s) = %s, want %s", text, got, want)
		}
	}
}
