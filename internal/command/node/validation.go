package node

import (
	"context"
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/command/cli"
)

// localResolvers are the addresses at which unbound, BIND and Knot Resolver listen by default.
var localResolvers = []string{"udp://127.0.0.1:53", "udp://[::1]:53"}

func validates(ctx context.Context, c discovery.Config) (bool, error) {
	discoverer, err := discovery.New(c)
	if err != nil {
		return false, err
	}
	validated, err := discoverer.Validates(ctx)
	return validated, errors.Join(err, discoverer.Close())
}

// findLocalResolver returns a resolver on this machine that validates DNSSEC, or "", and says which.
func findLocalResolver(cmd *cobra.Command) string {
	for _, resolver := range localResolvers {
		if found, _ := validates(cmd.Context(), discovery.Config{Resolvers: []string{resolver}}); found {
			cli.Note(cmd, "The node will use the validating resolver at %s.", resolver)
			cli.Note(cmd, "Setup cannot tell a validator from a forwarder or a filter, so check that it is neither. "+
				"A forwarder repeats what it is told, and a filter hides domains.")
			return resolver
		}
	}
	cli.Note(cmd, "No validating resolver was found on this machine, so the node will use the system's resolver.")
	return ""
}

// validation shows whether the node's resolver validates DNSSEC. The command asks the resolver itself,
// so that monitors which poll the node's status cause no further questions.
func (s *screen) validation(cmd *cobra.Command) {
	works := func(c client.Check) bool { return c.Name == "resolver" && c.OK && c.Detail == "" }
	if !slices.ContainsFunc(s.Checks, works) {
		return
	}
	config, _ := cli.ReadConfig(cmd) // only a resolver with TLS may need the settings
	authorities, _ := pemfile.ReadCertificates(config.Discovery.ExtraCAFile)
	validated, err := validates(cmd.Context(), discovery.Config{Resolvers: s.Machine.Resolvers, ExtraCAs: authorities})
	switch {
	case err != nil:
		s.Add("dnssec",
			"it is not known whether answers are validated, because the resolver has none for the root zone")
	case validated:
		s.Add("dnssec", "answers are validated")
	default:
		s.Add("dnssec", "answers are not validated: see /manual/reference/resolver")
	}
}
