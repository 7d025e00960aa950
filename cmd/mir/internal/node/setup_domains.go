package node

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/net/publicsuffix"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/node"
)

// This file has `mir setup --own-domain`. The node never guesses such a domain from its own name, because
// the domain above that name may be a provider's, whose other customers are strangers.

const (
	flagOwnDomain = "own-domain"
	// envExempt overrides limits.exempt_domains in the file.
	envExempt              = "MIR_LIMITS_EXEMPT_DOMAINS"
	adviceOnExemptVariable = "Add your domains to " + envExempt + ", with commas between them."
)

// checkOwnDomains rewrites the domains in their usual form, or refuses them before anything is written.
func checkOwnDomains(cmd *cobra.Command, domains []string) (err error) {
	for i, name := range domains {
		if domains[i], err = cli.DomainFlag(flagOwnDomain, strings.TrimSpace(name)); err != nil {
			return err
		}
		if suffix, _ := publicsuffix.PublicSuffix(domains[i]); suffix == domains[i] {
			return cli.WithHint("anybody can register names below "+suffix+", so it is not your own domain",
				"Give the whole name that you have registered, such as yours."+suffix+".")
		}
	}
	if len(domains) > 0 && cli.Getenv(cmd, envExempt) != "" {
		return cli.WithHint(envExempt+" is set, and takes the place of the domains in the settings",
			adviceOnExemptVariable)
	}
	return nil
}

// addOwnDomains exempts the domains from the storage budgets. It changes both c and its file.
func addOwnDomains(cmd *cobra.Command, file string, c *node.Config, domains []string, fresh bool) error {
	var added []string
	for _, domain := range domains {
		if slices.Contains(c.Storage.ExemptDomains, domain) {
			continue
		}
		if err := addToSetting(file, "limits", "exempt_domains", domain); err != nil {
			return err
		}
		c.Storage.ExemptDomains = append(c.Storage.ExemptDomains, domain)
		added = append(added, domain)
	}
	if len(added) > 0 && !fresh {
		cli.Note(cmd, "Added %s to limits.exempt_domains in %s. Restart the node to apply the change.",
			strings.Join(added, ", "), file)
	}
	return nil
}
