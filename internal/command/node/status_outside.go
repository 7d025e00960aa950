package node

import (
	"github.com/spf13/cobra"

	"mirnode/internal/command/cli"
)

// outside adds what the node cannot see from within, such as a proxy that has stopped or an old
// recovery file. That needs the node's settings, so it adds nothing for a node that was named by its
// listener.
func (s *screen) outside(cmd *cobra.Command) {
	if cli.NamesOperator(cmd) || cli.ConfigFile(cmd) == "" {
		return
	}
	config, err := cli.ReadConfig(cmd)
	if err != nil {
		s.needs("the settings have a mistake: "+err.Error(), "Correct %s before the node starts again.", cli.ConfigFile(cmd))
		return
	}
	if s.Node.Domain == nil || *s.Node.Domain != config.Domain {
		return
	}
	s.recovery(cli.ConfigFile(cmd), &config)
	address, err := config.ReachOwn(cmd.Context())
	if err == nil {
		s.Add("address", address+" answers")
		return
	}
	s.Add("address", address+" does not answer")
	s.needs(address+" cannot be reached from this machine: "+err.Error(),
		"Check the reverse proxy if you have one, the certificate, the firewall and the domain's A and AAAA records.")
}
