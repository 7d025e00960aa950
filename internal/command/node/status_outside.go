package node

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/internal/base/ownaddress"
	"mirnode/internal/base/secret"
	"mirnode/internal/command/cli"
	"mirnode/internal/logs/owner"
)

// surroundings shows what the node has found out of place when it started.
func (s *screen) surroundings() {
	if logs := s.Machine.ForeignLogs; len(logs) > 0 {
		s.needs("the data is mixed with that of another domain or network: "+strings.Join(logs, ", "), "%s", owner.Repair)
	}
	// Any client on a private network can send such headers, so this must not make the node count as unhealthy.
	if proxy := s.Machine.UntrustedProxy; proxy != "" {
		s.Addf("limits", "%s sends forwarding headers, and has run into a limit: if it is your proxy, add it to "+
			"trusted_proxies", cli.Printable(proxy))
	}
	if s.Machine.ProxyWarning != "" {
		s.Add("proxy", cli.Printable(s.Machine.ProxyWarning))
	}
}

// outside adds what the node cannot see from within, such as a proxy that has stopped or an old
// recovery file. That needs the node's settings, so it adds nothing for a node that was named by its
// listener.
func (s *screen) outside(cmd *cobra.Command) {
	if cli.NamesOperator(cmd) || !cli.HasSettings(cmd) {
		return
	}
	config, err := cli.ReadConfig(cmd)
	if err != nil {
		s.needs("the settings have a mistake: "+err.Error(), "Correct %s before the node starts again.",
			cmp.Or(cli.ConfigFile(cmd), "the MIR_* variables"))
		return
	}
	if s.Node.Domain == nil || *s.Node.Domain != config.Domain {
		return
	}
	if file := cli.ConfigFile(cmd); file != "" && !secret.Fixed(file) {
		s.recovery(file, &config)
	}
	address, err := config.ReachOwn(cmd.Context())
	if err == nil {
		s.Add("address", address+" answers")
		return
	}
	s.Add("address", address+" does not answer")
	s.needs(address+" cannot be reached from this machine: "+err.Error(),
		"Check the reverse proxy if you have one, the certificate, the firewall and the domain's A and AAAA records."+
			"\n    %s", strings.ReplaceAll(ownaddress.Advice, "\n", "\n    "))
}
