package cluster

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cluster"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
)

// clusterNamesFlags are the flags of `mir cluster names`.
type clusterNamesFlags struct {
	dir, address string
	dns, https   uint16
	nodes        []string
}

func newNamesCommand() *cobra.Command {
	var f clusterNamesFlags
	cmd := &cobra.Command{
		Use:   "names --dir DIR",
		Short: "Run only the DNS and HTTPS servers, for nodes that run elsewhere, as in docker-compose.yml",
		Long: "Serves DNS and the domains' HTTPS documents in place of the internet, for nodes that run elsewhere,\n" +
			"until interrupted. For each --node it creates a folder DIR/DOMAIN with everything that the node\n" +
			"needs: node-key.pem, mir.json, tls-cert.pem and tls-key.pem (renewed before they expire), ca.pem and\n" +
			"gossip.key. mir cluster publish and unpublish change what is published.\n\n" +
			"Exit code 0: it ran, and was stopped. 1: it could not start, or a certificate could not be written.",
		Example: "  mir cluster names --dir DIR --address 172.30.53.2 --dns-port 5353 --https-port 8443 --node " +
			"node1.test=172.30.53.11:8443",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			options, nodes, err := f.read()
			if err != nil {
				return err
			}
			options.Logger = cli.NewLogger(cmd.ErrOrStderr(), slog.LevelWarn)
			service, err := cluster.StartService(options, nodes)
			if err != nil {
				return cli.Rejected(err)
			}
			err = cli.Print(cmd, "mir: DNS on %s, HTTPS on %s, %s, in %s\n", service.Names().DNS(),
				service.Names().WellKnown(), amount.Count(len(nodes), "node"), f.dir)
			if err := errors.Join(err, service.Run(cmd.Context()), service.Close()); err != nil {
				return cli.Rejected(err)
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&f.dir, "dir", "", "the cluster's folder (required)")
	cli.RequireFlags(cmd, "dir")
	cmd.Flags().StringVar(&f.address, "address", "127.0.0.1",
		"address of both servers, and of every domain that has no other")
	cmd.Flags().Uint16Var(&f.dns, "dns-port", 0, "the DNS port, for UDP and TCP; 0 picks a free port")
	cmd.Flags().Uint16Var(&f.https, "https-port", 0, "the HTTPS port; 0 picks a free port")
	cmd.Flags().StringArrayVar(&f.nodes, "node", nil, "DOMAIN=ADDR:PORT, a node's domain and where it serves its "+
		"API; may be repeated (required)")
	cli.MarkOtherMeaning(cmd, cli.FlagNode)
	return cmd
}

func (f *clusterNamesFlags) read() (cluster.NamesOptions, []cluster.ExternalNode, error) {
	o := cluster.NamesOptions{Dir: f.dir, DNSPort: f.dns, HTTPSPort: f.https}
	var err error
	if o.Address, err = netip.ParseAddr(f.address); err != nil || o.Address.IsUnspecified() {
		return o, nil, fmt.Errorf("--address %q cannot be reached by others", f.address)
	}
	var nodes []cluster.ExternalNode
	for _, text := range f.nodes {
		name, at, _ := strings.Cut(text, "=")
		outsider := cluster.ExternalNode{}
		if outsider.Domain, err = protocol.ParseDomain(name); err == nil {
			outsider.At, err = netip.ParseAddrPort(at)
		}
		if err != nil {
			return o, nil, fmt.Errorf("--node %q: write it like node1.test=172.30.53.11:8443", text)
		}
		nodes = append(nodes, outsider)
	}
	if len(nodes) == 0 {
		return o, nil, errors.New(
			"for which nodes? Repeat --node for each, like --node node1.test=172.30.53.11:8443")
	}
	if len(nodes) > cluster.MaxNodes {
		return o, nil, fmt.Errorf("%d nodes: the maximum is %d", len(nodes), cluster.MaxNodes)
	}
	return o, nodes, nil
}
