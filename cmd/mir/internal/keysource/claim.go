// Package keysource finds the public keys that verify claims and logs: in a file that the user
// names, or in the domains that publish them.
package keysource

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
	"mirnode/internal/base/textfile"
	"mirnode/protocol"
	"mirnode/verifier"
)

// closableKeys is the key source of one command.
type closableKeys struct {
	verifier.KeySource
	io.Closer
	LineWork cli.LineWork // how to divide a stream of claims
}

type nothingToClose struct{}

// Close does nothing, because keys from a file hold no resources.
func (nothingToClose) Close() error { return nil }

// AddFlags gives a command the flags that ForClaims reads.
func AddFlags(cmd *cobra.Command) {
	cmd.Flags().String("keys", "",
		"read the keys from this file (a mir.json, a map of names to key entries, or TXT records) instead of using "+
			"the network")
	cmd.Flags().String("key-name", "", "use only the key with this name in the --keys file")
	cli.AddDiscoveryFlags(cmd)
}

// ForClaims returns the keys of --keys, or those of the user's own mirror, or live discovery.
func ForClaims(cmd *cobra.Command) (closableKeys, error) {
	path, name := cli.Flag(cmd, "keys"), cli.Flag(cmd, "key-name")
	if path != "" {
		keys, err := readKeys(cmd, "keys", path, name)
		if err != nil {
			return closableKeys{}, err
		}
		// Only computation: blocks of lines, a few for each core.
		return closableKeys{keys, nothingToClose{}, cli.LineWork{PerBlock: 64, Ahead: 8}}, nil
	}
	if name != "" {
		return closableKeys{}, errors.New("--key-name selects a key from a file: name the file with --keys")
	}
	if cli.HasOwnMirror(cmd) {
		keys, err := newMirrorKeys(cmd)
		return closableKeys{keys, nothingToClose{}, cli.LineWork{PerBlock: 64, Ahead: 8}}, err
	}
	live, err := cli.NewDiscoverer(cmd)
	if err != nil {
		return closableKeys{}, err
	}
	// A line may wait for a look-up: single lines, as many as there may be look-ups at once.
	return closableKeys{live, live, cli.LineWork{PerBlock: 1, Ahead: discovery.DefaultMaxLookups}}, nil
}

// readKeys reads the file of keys that a flag names. If name is set, it returns only the key of that
// name.
func readKeys(cmd *cobra.Command, flag, path, name string) (*givenKeys, error) {
	data, err := textfile.Read(path, protocol.MaxKeyDocumentBytes)
	if err != nil {
		return nil, fmt.Errorf("--%s: %w", flag, err)
	}
	file, err := parseKeyFile(data)
	if err != nil {
		return nil, cli.AboutFlag(flag, path, err)
	}
	if len(file.Keys) == 0 && !holdsEntries(data) {
		return nil, cli.WithHint(fmt.Sprintf("--%s %s: the file contains no keys", flag, path),
			"Give a mir.json, as `mir key publish` prints it, or an object that maps names to such entries. From the "+
				"answer to GET /node, use the value of log.key.")
	}
	for _, problem := range file.Problems {
		cli.Note(cmd, "warning: %s: %s", path, problem)
	}
	var keys []protocol.DomainKey
	domains := map[string][]string{}
	for i, k := range file.Keys {
		if file.domains != nil {
			domains[k.Key.Fingerprint] = append(domains[k.Key.Fingerprint], file.domains[i])
		}
		if name == "" || k.Name == name {
			k.Key.Channels = []protocol.Channel{protocol.File}
			keys = append(keys, k.Key)
		}
	}
	// If the file has problems, the key may be there but invalid, which was reported above.
	if name != "" && len(keys) == 0 && len(file.Problems) == 0 {
		return nil, fmt.Errorf("--key-name %q: %s has no usable key of that name", name, path)
	}
	return &givenKeys{keys: keys, all: verifier.StaticKeys(keys...), domains: domains, revoked: revokedIn(data)}, nil
}

// holdsEntries reports whether a document lists keys, usable or not, so that it is not another file
// named by mistake.
func holdsEntries(data []byte) bool {
	var members map[string]json.RawMessage
	if json.Unmarshal(data, &members) != nil {
		return false
	}
	var list []json.RawMessage
	if json.Unmarshal(members["keys"], &list) == nil && list != nil {
		return true
	}
	for _, member := range members {
		var entry struct {
			Public *json.RawMessage `json:"pub"`
		}
		if json.Unmarshal(member, &entry) == nil && entry.Public != nil {
			return true
		}
	}
	return false
}

// Found says where a domain's key was found.
func Found(channels []protocol.Channel, dnssec bool) string {
	var positions []string
	for _, c := range channels {
		switch {
		case c == protocol.File:
			positions = append(positions, "in the given file")
		case c == protocol.DNS && dnssec:
			positions = append(positions, "in DNS, with DNSSEC")
		case c == protocol.DNS:
			positions = append(positions, "in DNS")
		case c == protocol.WellKnown:
			positions = append(positions, "in the domain's mir.json over HTTPS")
		}
	}
	return strings.Join(positions, "; ")
}
