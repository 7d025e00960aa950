package keysource

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/reading/ownmirror"
	"mirnode/protocol"
	"mirnode/verifier"
)

// maxMirrorDomains bounds the domains whose keys one command remembers.
const maxMirrorDomains = 4096

// mirrorKeys are the keys that the user's own mirror remembers. A key that it lacks may be new or
// retired, so that is never a reason to reject a record. They are safe for concurrent use.
type mirrorKeys struct {
	source ownmirror.Keys

	mu    sync.Mutex
	known map[string][]protocol.DomainKey // guarded by mu; by domain
}

func newMirrorKeys(cmd *cobra.Command) (*mirrorKeys, error) {
	if cmd.Flags().Changed(flagVouchedBy) {
		return nil, cli.NotPrivate("--" + flagVouchedBy)
	}
	mirror, err := cli.OwnMirror(cmd)
	if err != nil {
		return nil, err
	}
	return &mirrorKeys{source: ownmirror.Keys{Mirror: mirror}, known: map[string][]protocol.DomainKey{}}, nil
}

// of returns a domain's keys. The error is a *cli.UncheckedError.
func (m *mirrorKeys) of(ctx context.Context, domain string) ([]protocol.DomainKey, error) {
	m.mu.Lock()
	keys, asked := m.known[domain]
	m.mu.Unlock()
	if asked {
		return keys, nil
	}
	keys, err := m.source.Of(ctx, domain)
	if silent, ok := errors.AsType[*protocol.UnreachableError](err); ok {
		err = silent.Err // its own text blames the domain
	}
	if err != nil {
		return nil, &cli.UncheckedError{What: "the key of " + domain, Why: err.Error()}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.known) < maxMirrorDomains {
		m.known[domain] = keys
	}
	return keys, nil
}

// FindKey implements verifier.KeySource.
func (m *mirrorKeys) FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	keys, err := m.of(ctx, domain)
	if err != nil {
		return protocol.FoundKey{}, err
	}
	if !slices.ContainsFunc(keys, func(key protocol.DomainKey) bool { return key.Fingerprint == fingerprint }) {
		return protocol.FoundKey{}, ErrNotAtMirror
	}
	return verifier.StaticKeys(keys...).FindKey(ctx, domain, fingerprint)
}

// ErrNotAtMirror means that none of the keys from the user's own mirror has made a signature.
var ErrNotAtMirror error = &cli.UncheckedError{
	What: "the signature", Why: "your mirror does not know its key as one that the domain currently publishes",
}
