package pemfile_test

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/crypto/ssh"
	"golang.org/x/text/encoding/unicode"

	"mirnode/internal/base/pemfile"
)

func TestWriteKey(t *testing.T) {
	_, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "key.pem")
	if err := pemfile.WriteKey(path, key); err != nil {
		t.Fatal(err)
	}
	if pemfile.ReadableByOthers(path) {
		t.Error("others can read the private key")
	}
	back, err := pemfile.ReadPrivateKey(path)
	if err != nil || !back.Equal(key) {
		t.Fatalf("read %v, %v", back, err)
	}
	public, err := pemfile.ReadPublicKey(path)
	if err != nil || !public.Equal(key.Public()) {
		t.Fatalf("read %v, %v", public, err)
	}
	if err := pemfile.WriteKey(path, key); !errors.Is(err, fs.ErrExist) {
		t.Errorf("writing over a key: %v", err)
	}
	if err := os.Chmod(path, 0o644); err != nil {
		t.Fatal(err)
	}
	if !pemfile.ReadableByOthers(path) {
		t.Error("mode 644 counts as private")
	}
}

func TestPublicKeyFile(t *testing.T) {
	public, _, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalPKIXPublicKey(public)
	if err != nil {
		t.Fatal(err)
	}
	path := write(t, string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der})))
	if got, err := pemfile.ReadPublicKey(path); err != nil || !got.Equal(public) {
		t.Errorf("read %v, %v", got, err)
	}
	if _, err := pemfile.ReadPrivateKey(path); err == nil || !strings.Contains(err.Error(), "signing needs the private key") {
		t.Errorf("a public key is accepted as a private one: %v", err)
	}
}

// TestKeyFormats reads the same key in the formats of several programs.
func TestKeyFormats(t *testing.T) {
	public, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	block := func(kind string, der []byte, err error) string {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	clean := block("PRIVATE KEY", der, err)
	der, err = x509.MarshalPKIXPublicKey(public)
	published := block("PUBLIC KEY", der, err)
	openSSH, err := ssh.MarshalPrivateKey(key, "ann@example.org")
	if err != nil {
		t.Fatal(err)
	}
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(clean)
	if err != nil {
		t.Fatal(err)
	}
	certificate := block("CERTIFICATE", []byte("of no interest"), nil)
	for name, content := range map[string]string{
		"ssh-keygen":                    string(pem.EncodeToMemory(openSSH)),
		"behind its certificate":        certificate + clean,
		"behind its public key":         published + clean,
		"byte order mark":               "\ufeff" + clean,
		"UTF-16":                        utf16,
		"line ends of Windows":          strings.ReplaceAll(clean, "\n", "\r\n"),
		"line ends of an old Mac":       strings.ReplaceAll(clean, "\n", "\r"),
		"line breaks as \\n":            strings.ReplaceAll(clean, "\n", `\n`),
		"in quotes, line breaks as \\n": `"` + strings.ReplaceAll(clean, "\n", `\n`) + `"`,
		"line breaks as spaces":         strings.ReplaceAll(clean, "\n", " "),
		"indented":                      "  " + strings.ReplaceAll(clean, "\n", "\n  "),
	} {
		if got, err := pemfile.ReadPrivateKey(write(t, content)); err != nil || !got.Equal(key) {
			t.Errorf("%s: ReadPrivateKey() gives %v or another key, want the same key", name, err)
		}
	}
	line, err := ssh.NewPublicKey(public)
	if err != nil {
		t.Fatal(err)
	}
	signer, err := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	certified := &ssh.Certificate{ValidPrincipals: []string{"desk"}, Key: line, CertType: ssh.UserCert}
	if err := certified.SignCert(rand.Reader, signer); err != nil {
		t.Fatal(err)
	}
	own, other := string(ssh.MarshalAuthorizedKey(line)), string(ssh.MarshalAuthorizedKey(signer.PublicKey()))
	putty := "---- BEGIN SSH2 PUBLIC KEY ----\r\nComment: \"shop \\\r\nkey\"\r\n" + strings.Fields(own)[1] +
		"\r\n---- END SSH2 PUBLIC KEY ----\r\n"
	for name, content := range map[string]string{
		"ssh-keygen": own, "PuTTYgen": putty, "a certificate": string(ssh.MarshalAuthorizedKey(certified)),
		"an old Mac":                strings.ReplaceAll(putty, "\r\n", "\r"),
		"a key and its certificate": own + string(ssh.MarshalAuthorizedKey(certified)),
	} {
		if got, err := pemfile.ReadPublicKey(write(t, content)); err != nil || !got.Equal(public) {
			t.Errorf("the public key of %s: %v", name, err)
		}
	}
	retired, err := pemfile.EncodeKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	for _, content := range []string{
		other + own, putty + other, published + block("PUBLIC KEY", []byte("other"), nil),
		string(retired) + clean, string(retired) + published,
	} {
		if _, err := pemfile.ReadPublicKey(write(t, content)); err == nil || !strings.Contains(err.Error(), "several keys") {
			t.Errorf("%s gives %v, want a refusal", content, err)
		}
	}
}

func TestInvalidKeyFiles(t *testing.T) {
	for _, test := range []struct{ name, content, want string }{
		{"text", "hello", "is not a PEM file"},
		{"PuTTY", "PuTTY-User-Key-File-3: ssh-ed25519\nEncryption: none\n", "PuTTY's format: convert it with `puttygen"},
		{"half an SSH2 key", "---- BEGIN SSH2 PUBLIC KEY ----\nAAAA\n", "SSH2 format, but it is damaged"},
		{"encrypted", "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n", "openssl pkey"},
		{"another block", "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n", `holds a "CERTIFICATE"`},
		{"broken", "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n", "asn1"},
		{"ECDSA", ecKey(t), "an ECDSA key, but domains and nodes sign only with Ed25519"},
		{"too large", strings.Repeat("x", pemfile.MaxKeyBytes+1), "too large"},
	} {
		t.Run(test.name, func(t *testing.T) {
			if _, err := pemfile.ReadKey(write(t, test.content)); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("got %v, want %q", err, test.want)
			}
		})
	}
	if _, err := pemfile.ReadKey(t.TempDir()); err == nil || !strings.Contains(err.Error(), "folder") {
		t.Errorf("a folder: %v", err)
	}
	if _, err := pemfile.ReadKey(filepath.Join(t.TempDir(), "nothing")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("no file: %v", err)
	}
}

func TestCertificates(t *testing.T) {
	if list, err := pemfile.ReadCertificates(""); list != nil || err != nil {
		t.Errorf("no path: %v, %v", list, err)
	}
	if _, err := pemfile.ReadCertificates(write(t, "nothing")); err == nil || !strings.Contains(err.Error(), "no certificate in PEM form") {
		t.Errorf("no certificate: %v", err)
	}
	if _, err := pemfile.ReadCertificates(write(t, "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n")); err == nil {
		t.Error("a broken certificate is accepted")
	}
	der := write(t, "\x30\x82\x01\x00\x30\x81\xa7\xa0\x03\x02\x01\x02")
	if _, err := pemfile.ReadCertificates(der); err == nil || !strings.Contains(err.Error(), "-inform der") {
		t.Errorf("a certificate in DER: %v", err)
	}
}

// ecKey returns a key as `openssl ecparam -name prime256v1 -genkey` writes it.
func ecKey(t *testing.T) string {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	return "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n" +
		string(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}))
}

func write(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file.pem")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
