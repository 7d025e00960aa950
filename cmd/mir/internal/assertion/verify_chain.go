package assertion

import (
	"crypto/ed25519"
	"fmt"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/protocol"
	"mirnode/translog"
)

const flagNetwork = "network"

// nodeToAsk returns the node that has later records for an answer, or nil. A node is asked only if the user
// named one, or the answer was fetched by its ID. With a given key, no requests are made about a file.
func nodeToAsk(cmd *cobra.Command, keys *keysource.LogKeys, name string) (*cli.Client, error) {
	_, notID := assertionArgument(name)
	if notID != nil && (!cli.NamesNode(cmd) || keys.Given != nil) {
		return nil, nil
	}
	return cli.NewReader(cmd)
}

// proofOptions returns the options for a saved answer, or one that was fetched by its ID. The node may be nil.
func proofOptions(cmd *cobra.Command, keys *keysource.LogKeys, node *cli.Client) (o proof.Options, err error) {
	if text := cli.Flag(cmd, flagNetwork); text != "" {
		if o.Network, err = protocol.ParseNetwork(text); err != nil {
			return o, fmt.Errorf("--%s: %w", flagNetwork, err)
		}
	}
	for _, given := range keys.GivenCosigners {
		find := func(c translog.Checkpoint) []translog.Cosignature { return c.Cosigners(given.Verifiers) }
		o.Cosigners = append(o.Cosigners, proof.Cosigner{Name: given.Verifiers[0].Name(), Find: find})
	}
	o.Keys, o.Policy = domainKeys(cmd, keys).Public, keys.Policy
	if usesMirrorKeys(cmd) {
		o.Keys = unexpired(domainKeys(cmd, keys)).Public
	}
	if keys.Live != nil && keys.Given == nil {
		o.Domains = publishedBy(cmd.Context(), keys.Live)
	}
	if keys.Vouchers != nil {
		o.Retired = retiredKeys{cmd, keys.Vouchers}
	}
	if len(keys.Given) == 1 {
		o.Log = keys.Given[0].Name // "" for a key that does not name the log, and so not the network
		if log, err := protocol.ParseOrigin(o.Log); err == nil && o.Network != "" && log.Network != o.Network {
			return o, fmt.Errorf("--%s %s: the key of --%s is that of the log %s", flagNetwork, o.Network,
				cli.FlagLogKey, o.Log)
		}
	}
	if node == nil {
		return o, nil
	}
	if node.Linked { // a link names a record, and not whom to trust
		if o.Network, err = provedNetwork(cmd, node); err != nil {
			return o, err
		}
	}
	if o.Network == "" && o.Log == "" {
		if about, _, err := cli.Get[client.Node](node, "/node"); err == nil {
			o.Network, _ = protocol.ParseNetwork(about.Network) // "" if it names none that is known
		}
	}
	if keys.Given == nil {
		// The record is verified afterwards.
		o.Latest = func(id string) ([]byte, error) {
			issuer, _, err := cli.Get[client.IssuerRecord](node, "/issuers/"+id)
			if err != nil {
				return nil, err
			}
			return []byte(issuer.Record), nil
		}
	}
	return o, nil
}

// retiredKeys is a proof.RetiredKeys that asks nodes within a command's context.
type retiredKeys struct {
	cmd      *cobra.Command
	vouchers *keysource.Vouchers
}

// Keys returns the keys that the nodes list for a domain's logs.
func (r retiredKeys) Keys(domain string) ([]ed25519.PublicKey, error) {
	return r.vouchers.Keys(r.cmd.Context(), domain)
}

// Vouchers returns the nodes that vouch for a checkpoint under a retired key.
func (r retiredKeys) Vouchers(key ed25519.PublicKey, c translog.Checkpoint) ([]string, error) {
	return r.vouchers.Vouchers(r.cmd.Context(), key, c)
}

func domainKeys(cmd *cobra.Command, keys *keysource.LogKeys) proof.DomainKeys {
	return func(domain string) (list []protocol.DomainKey, _ error) {
		candidates, err := keys.Candidates(cmd.Context(), domain+"/mir")
		for _, c := range candidates {
			list = append(list, c.Key)
		}
		return list, err
	}
}
