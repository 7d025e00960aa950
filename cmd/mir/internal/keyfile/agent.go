package keyfile

import (
	"bytes"
	"context"
	"crypto"
	"encoding/asn1"
	"encoding/base64"
	"errors"
	"fmt"
	"math/big"
	"net"
	"slices"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"
)

// sshAgent is a vault: a key in the ssh-agent that listens on a socket.
type sshAgent struct {
	socket string
	key    ssh.PublicKey
}

// findInAgent checks that the user's ssh-agent holds the private half of a key, so that a command
// fails before it has done anything.
func findInAgent(ctx context.Context, socket string, public crypto.PublicKey) (vault, error) {
	key, err := ssh.NewPublicKey(public)
	if err != nil {
		return nil, err
	}
	a := &sshAgent{socket: socket, key: key}
	if a.socket == "" {
		return nil, errors.New("there is no ssh-agent to ask (SSH_AUTH_SOCK is not set)")
	}
	var held []*agent.Key
	err = a.call(ctx, func(client agent.Agent) (err error) {
		held, err = client.List()
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("ssh-agent does not answer: %w", err)
	}
	if !slices.ContainsFunc(held, func(k *agent.Key) bool { return bytes.Equal(k.Blob, key.Marshal()) }) {
		return nil, fmt.Errorf("ssh-agent does not hold it (%s)", ssh.FingerprintSHA256(key))
	}
	return a, nil
}

// call uses a connection to the agent, which is closed early if the context ends.
func (a *sshAgent) call(ctx context.Context, use func(agent.Agent) error) error {
	connection, err := new(net.Dialer).DialContext(ctx, "unix", a.socket)
	if err != nil {
		return err
	}
	defer connection.Close() //nolint:errcheck // the answer has been read
	stop := context.AfterFunc(ctx, func() { _ = connection.Close() })
	defer stop()
	return use(agent.NewClient(connection))
}

// String names the signer in error messages.
func (a *sshAgent) String() string { return "ssh-agent" }

func (a *sshAgent) sign(ctx context.Context, message []byte) ([]string, error) {
	var signature *ssh.Signature
	err := a.call(ctx, func(client agent.Agent) (err error) {
		signature, err = client.Sign(a.key, message)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("did not sign, perhaps because it is locked or the request was not confirmed: %w", err)
	}
	raw := signature.Blob
	if a.key.Type() == ssh.KeyAlgoECDSA256 { // r and s are in SSH's own encoding (RFC 5656)
		var pair struct{ R, S *big.Int }
		if err = ssh.Unmarshal(raw, &pair); err == nil {
			raw, err = asn1.Marshal(pair)
		}
		if err != nil {
			return nil, fmt.Errorf("returned a malformed signature: %w", err)
		}
	}
	return []string{base64.StdEncoding.EncodeToString(raw)}, nil
}
