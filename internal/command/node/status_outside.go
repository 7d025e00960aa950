package node

import (
	"cmp"
	"errors"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/base/ownaddress"
	"mirnode/internal/base/secret"
	"mirnode/internal/command/cli"
	"mirnode/internal/moderation/block"
	"mirnode/internal/rules/problems"
)

// outside describes what the command has checked itself. A field is "" if there is nothing to say.
type outside struct {
	recovery string // the state of the recovery file
	address  string // whether the node's public address answers
}

// lookFromOutside adds to a status the problems that the node cannot see from within, such as a proxy that has
// stopped or an old recovery file. That needs the node's settings, so it does nothing for a node that was named by
// its listener.
func lookFromOutside(cmd *cobra.Command, status *client.Status) (seen outside) {
	if cli.NamesOperator(cmd) || !cli.HasSettings(cmd) {
		return seen
	}
	config, err := cli.ReadConfig(cmd)
	if err != nil && !errors.Is(err, fs.ErrPermission) { // a monitor's user may be unable to read them
		problems.Add(status, problems.New(problems.Settings, "the settings have a mistake: "+err.Error(),
			"Correct "+cmp.Or(cli.ConfigFile(cmd), "the MIR_* variables")+" before the node starts again."))
	}
	if err != nil || status.Node.Domain == nil || *status.Node.Domain != config.Domain {
		return seen
	}
	if file := cli.ConfigFile(cmd); file != "" && !secret.Fixed(file) {
		seen.recovery = checkRecovery(file, &config, status)
	}
	checkBlocklist(config.Blocklist, config.Domain, status)
	address, err := config.ReachOwn(cmd.Context())
	seen.address = address + " answers"
	if err != nil {
		seen.address = address + " does not answer"
		remedy := "Check the reverse proxy if you have one, the certificate, the firewall and the domain's A and " +
			"AAAA records.\n" + ownaddress.Advice
		problems.Add(status, problems.New(problems.Unreachable,
			address+" cannot be reached from this machine: "+err.Error(), strings.Split(remedy, "\n")...))
	}
	return seen
}

// checkBlocklist adds a problem if the node of that domain could not start with its file of blocks. A relative
// path is left out, because it depends on the node's working directory.
func checkBlocklist(file, domain string, status *client.Status) {
	if !filepath.IsAbs(file) {
		return
	}
	if _, err := block.ReadFile(file, domain); err != nil && !errors.Is(err, fs.ErrPermission) {
		problems.Add(status, problems.New(problems.Settings, "the settings have a mistake: "+err.Error(),
			"Correct "+file+" before the node starts again. Until then, the node keeps its previous list."))
	}
}
