package keyfile

import (
	"context"
	"crypto"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/pemfile"
	"mirnode/protocol"
)

// EnvSignCommand names the command that signs with keys of which the user has only the public half.
// It is a variable and not a line in a file, so that somebody else's folder cannot run a program.
const EnvSignCommand = "MIR_SIGN_COMMAND"

// KeyUsage describes a flag that names the key which signs.
const KeyUsage = "file of the private key, or of the public key if ssh-agent or $" + EnvSignCommand + " signs"

// signTimeout bounds one signature. It leaves a person time to enter a PIN or to confirm.
const signTimeout = 2 * time.Minute

// ErrSigner is wrapped by every failure of ssh-agent or the signing command. After one such failure
// the key signs nothing more.
var ErrSigner = errors.New("signing failed")

// A vault holds a private key and signs with it.
type vault interface {
	// String names the vault in messages.
	String() string
	// sign returns the ways in which the vault's answer can be read as a signature, each in base64.
	sign(ctx context.Context, message []byte) ([]string, error)
}

// externalKey is a crypto.Signer for a key in a vault. It asks for one signature at a time, because
// the vault may prompt a person. It is safe for concurrent use.
type externalKey struct {
	cmd      *cobra.Command
	path     string // of the public key
	public   crypto.PublicKey
	verifier protocol.IssuerKey
	vault    vault
	limit    int // of a message, in bytes; 0 if it is not known

	mu     sync.Mutex
	failed error
}

// openExternalKey finds the vault that holds the private half of a public key.
func openExternalKey(cmd *cobra.Command, path string, block *pem.Block) (SigningKey, error) {
	key := &externalKey{cmd: cmd, path: path}
	var err error
	if key.limit, err = signLimit(cmd); err != nil {
		return SigningKey{}, err
	}
	if key.verifier, err = protocol.ParseIssuerKey("", string(pem.EncodeToMemory(block))); err != nil {
		return SigningKey{}, fmt.Errorf("%s: %w", path, cli.WithoutCode(err))
	}
	if key.public, err = pemfile.ParseKey(block, nil); err != nil {
		return SigningKey{}, fmt.Errorf("%s: %w", path, err)
	}
	if line := cli.Getenv(cmd, EnvSignCommand); line != "" {
		key.vault = &signCommand{
			line: line, path: path, key: key.verifier, environ: cli.Environ(cmd), stderr: cmd.ErrOrStderr(),
		}
		return SigningKey{key}, nil
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), signTimeout)
	defer cancel()
	if key.vault, err = findInAgent(ctx, cli.Getenv(cmd, "SSH_AUTH_SOCK"), key.public); err != nil {
		return SigningKey{}, cli.WithHint(
			fmt.Sprintf("%s holds a public key, but signing needs the private key, and %v", path, err),
			"Name the private key's file, add the private key to ssh-agent with ssh-add, or set "+EnvSignCommand+
				" to a command that signs with it.")
	}
	return SigningKey{key}, nil
}

// Public implements crypto.Signer.
func (k *externalKey) Public() crypto.PublicKey { return k.public }

// Sign signs a whole message, also for ES256, and returns the verified signature in its normal form
// of 64 bytes.
func (k *externalKey) Sign(_ io.Reader, message []byte, _ crypto.SignerOpts) ([]byte, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.failed != nil {
		return nil, k.failed
	}
	if k.limit > 0 && len(message) > k.limit { // the vault was not asked, so it can still sign shorter ones
		return nil, fmt.Errorf("%w: the message has %d bytes, but %s allows only %d", ErrSigner, len(message),
			EnvSignLimit, k.limit)
	}
	signature, err := k.ask(message)
	if err != nil {
		k.failed = fmt.Errorf("%w: %s %w", ErrSigner, k.vault, err)
	}
	return signature, k.failed
}

// ask has the vault sign a message. An error continues a sentence that begins with the vault's name.
func (k *externalKey) ask(message []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(k.cmd.Context(), signTimeout)
	defer cancel()
	readings, err := k.vault.sign(ctx, message)
	switch {
	case k.cmd.Context().Err() != nil:
		return nil, fmt.Errorf("was stopped: %w", cli.ErrInterrupted)
	case ctx.Err() != nil:
		return nil, fmt.Errorf("did not answer within %v", signTimeout)
	case err != nil && len(message) > longMessage:
		return nil, fmt.Errorf("%w; the message has %d bytes, so if the vault signs only shorter ones, set %s to its "+
			"limit", err, len(message), EnvSignLimit)
	case err != nil:
		return nil, err
	}
	for _, text := range readings {
		signature, err := protocol.ParseSignature(k.verifier.Algorithm, text)
		if err == nil && k.verifier.Verify(message, signature) {
			return signature, nil
		}
	}
	return nil, cli.WithHint("did not return a signature that verifies with the public key in "+k.path,
		"Check that it signs the unchanged message with that key, and returns only the signature: "+
			"raw, in hex or in base64.")
}
