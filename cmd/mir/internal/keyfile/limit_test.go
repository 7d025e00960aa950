package keyfile

import (
	"crypto/x509"
	"encoding/pem"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"mirnode/internal/testkit/testtier"
	"mirnode/iscc"
	"mirnode/protocol"
)

func TestAVideosFramesFitIntoTheVault(t *testing.T) {
	testtier.Program(t, "openssl")
	dir := t.TempDir()
	held, err := NewSigningKey(protocol.Ed25519)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalPKIXPublicKey(held.private.Public())
	if err != nil {
		t.Fatal(err)
	}
	public := filepath.Join(dir, "public.pem")
	if err := os.WriteFile(public, pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der}), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := WriteSigningKey(filepath.Join(dir, "held.pem"), held, nil); err != nil {
		t.Fatal(err)
	}
	frames := make([]iscc.Code, protocol.MaxFrames)
	for i := range frames {
		frames[i] = iscc.Code{Medium: iscc.Image, Bits: iscc.MaxBits, Body: [4]uint64{uint64(i), 1, 2, 3}}
	}
	whole := protocol.ContentCodePayload{
		Further: &protocol.FurtherCodes{Frames: frames}, IssuerID: "issuer_" + strings.Repeat("a", 32),
		Timestamp: "2026-01-02T03:04:05.000Z",
	}
	for _, c := range []struct {
		vault, limit string
		frames       int
		refusal      string
	}{
		{vault: "4096", frames: 61},
		{vault: "2000", limit: "2000", frames: 28},
		{vault: "2000", frames: 61, refusal: "set MIR_SIGN_LIMIT"},
		{vault: "100", limit: "100", frames: 1, refusal: "MIR_SIGN_LIMIT allows only 100"},
	} {
		t.Setenv(EnvSignLimit, c.limit)
		t.Setenv(EnvSignCommand, `test "$(wc -c)" -le `+c.vault+` && openssl pkeyutl -sign -rawin -inkey `+dir+
			`/held.pem -in "$MIR_SIGN_MESSAGE"`)
		cmd := &cobra.Command{}
		cmd.SetContext(t.Context())
		cmd.SetErr(io.Discard)
		key, err := ReadSigningKey(cmd, public)
		if err != nil {
			t.Fatal(err)
		}
		fitted := key.FitCodes(whole)
		kept := fitted.Codes()
		if len(kept) != c.frames || kept[0] != frames[0] || len(kept) > 1 && kept[len(kept)-1] != frames[len(frames)-1] {
			t.Errorf("%+v: %d frames are kept, want %d from the first to the last", c, len(kept), c.frames)
		}
		_, err = key.Sign(fitted.Encode())
		if (err != nil) != (c.refusal != "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
			t.Errorf("%+v: the error is %v", c, err)
		}
	}
	if fitted := held.FitCodes(whole); len(fitted.Codes()) != len(frames) {
		t.Errorf("a key in a file signs only %d frames", len(fitted.Codes()))
	}
}
