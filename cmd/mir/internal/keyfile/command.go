package keyfile

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"mirnode/protocol"
)

// maxCommandOutput bounds what a signing command may print, in bytes.
const maxCommandOutput = 4 << 10

// signCommand is a vault: a command line of the user that prints the signature of a message.
type signCommand struct {
	line    string
	path    string // of the public key
	key     protocol.IssuerKey
	environ []string
	stderr  io.Writer
}

func (c *signCommand) String() string { return "the command in " + EnvSignCommand }

func (c *signCommand) sign(ctx context.Context, message []byte) ([]string, error) {
	// Many tools, among them OpenSSL for Ed25519, cannot sign what comes from a pipe.
	file, err := os.CreateTemp("", "mir-message-")
	if err != nil {
		return nil, fmt.Errorf("could not be given the message: %w", err)
	}
	defer os.Remove(file.Name()) //nolint:errcheck // only its owner can read it
	_, err = file.Write(message)
	if err = errors.Join(err, file.Close()); err != nil {
		return nil, fmt.Errorf("could not be given the message: %w", err)
	}

	var output boundedOutput
	command := shellCommand(ctx, c.line)
	command.Stdin, command.Stdout, command.Stderr = bytes.NewReader(message), &output, c.stderr
	command.Env = append(slices.Clip(c.environ), "MIR_SIGN_MESSAGE="+file.Name(), "MIR_SIGN_KEY="+c.path,
		"MIR_SIGN_FINGERPRINT="+c.key.Fingerprint, "MIR_SIGN_ALGORITHM="+string(c.key.Algorithm))
	command.WaitDelay = time.Second // a helper that the command leaves running may keep its output open
	err = command.Run()
	if output.exceeded {
		return nil, fmt.Errorf("printed more than %d bytes instead of a signature", maxCommandOutput)
	}
	if err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		return nil, fmt.Errorf("failed: %w", err)
	}

	text := strings.TrimSpace(string(output.data))
	readings := []string{base64.StdEncoding.EncodeToString(output.data), text}
	if raw, err := hex.DecodeString(text); err == nil {
		readings = append(readings, base64.StdEncoding.EncodeToString(raw))
	}
	return readings, nil
}

// boundedOutput collects at most maxCommandOutput bytes.
type boundedOutput struct {
	data     []byte
	exceeded bool
}

func (o *boundedOutput) Write(p []byte) (int, error) {
	if len(o.data)+len(p) > maxCommandOutput {
		o.exceeded = true
		return 0, io.ErrShortWrite
	}
	o.data = append(o.data, p...)
	return len(p), nil
}
