package pemfile_test

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/base/pemfile"
)

const (
	bareKey = "XyeqBXN29rUgqtZsHUhFDKeq3adFiy7rgtbFcHevyos="
	kmsKey  = "MCowBQYDK2VwAyEA" + bareKey
)

func saved(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "it's a key")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestPrintedPublicKeys(t *testing.T) {
	der, _ := base64.StdEncoding.DecodeString(kmsKey)
	for name, text := range map[string]string{
		"KMS":              kmsKey + "\n",
		"KMS in quotes":    "\ufeff\"" + kmsKey + "\"\r\n",
		"KMS as DER":       string(der),
		"KMS as JSON":      `{"KeyId": "arn:aws:kms:eu-west-1:1:key/1", "PublicKey": "` + kmsKey + `"}`,
		"KMS as text":      "arn:aws:kms:eu-west-1:1:key/1\tSIGN_VERIFY\t" + kmsKey + "\n",
		"Vault as JSON":    `{"data": {"keys": {"1": {"name": "ed25519", "public_key": "` + bareKey + `"}}}}`,
		"Vault as a table": "keys    map[1:map[name:ed25519 public_key:" + bareKey + "]]\n",
	} {
		if got, err := pemfile.ReadPublicKey(saved(t, text)); err != nil || !bytes.Equal(got, der[12:]) {
			t.Errorf("%s: got %x (%v), want %x", name, got, err, der[12:])
		}
	}
	versions := `{"1": {"public_key": "` + bareKey + `"}, "2": {"public_key": "A` + bareKey[1:] + `"}}`
	if _, err := pemfile.ReadPublicKey(saved(t, versions)); err == nil || !strings.Contains(err.Error(), "several keys") {
		t.Errorf("two versions of a key: got %v, want a request to choose one", err)
	}
}

func TestBareBytesNeedAConversion(t *testing.T) {
	key, _ := base64.StdEncoding.DecodeString(bareKey)
	for name, text := range map[string]string{
		"base64": bareKey + "\r\n", "base64url": base64.RawURLEncoding.EncodeToString(key), "binary": string(key),
		"hex": hex.EncodeToString(key),
	} {
		path := saved(t, text)
		_, err := pemfile.ReadPublicKey(path)
		if err == nil || !strings.Contains(err.Error(), "could be a private key") || strings.Contains(err.Error(), text) {
			t.Errorf("%s: got %v, want a refusal that does not show the bytes", name, err)
			continue
		}
		if name == "hex" {
			continue // its command needs xxd
		}
		_, command, _ := strings.Cut(err.Error(), "\n")
		if output, err := exec.CommandContext(t.Context(), "sh", "-c", command).CombinedOutput(); err != nil {
			t.Errorf("%s: %s failed: %v: %s", name, command, err, output)
		}
		if got, err := pemfile.ReadPublicKey(path + ".pem"); err != nil || !bytes.Equal(got, key) {
			t.Errorf("%s: the converted key is %x (%v), want %x", name, got, err, key)
		}
	}
}
