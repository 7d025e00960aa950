package node

import (
	"context"
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
	"mirnode/internal/base/pemfile"
)

// localResolvers are the addresses at which unbound, BIND and Knot Resolver listen by default.
var localResolvers = []string{"udp://127.0.0.1:53", "udp://[::1]:53"}

func validates(ctx context.Context, c discovery.Config) (bool, error) {
	discoverer, err := discovery.New(c)
	if err != nil {
		return false, err
	}
	does, err := discoverer.Validates(ctx)
	return does, errors.Join(err, discoverer.Close())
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

// validation says whether a node's resolver validates DNSSEC. It is "" if the resolver does not work.
type validation string

const (
	validated         validation = "answers are validated"
	notValidated      validation = "answers are not validated: see /manual/reference/resolver"
	validationUnknown validation = "it is not known whether answers are validated, because the resolver has none " +
		"for the root zone"
)

// askValidation asks the node's resolver directly, so that monitors which poll the node's status cause no further
// questions.
func askValidation(cmd *cobra.Command, status *client.Status) validation {
	works := func(c client.Check) bool { return c.Name == "resolver" && c.OK && c.Detail == "" }
	if !slices.ContainsFunc(status.Checks, works) {
		return ""
	}
	config, _ := cli.ReadConfig(cmd) // only a resolver with TLS may need the settings
	authorities, _ := pemfile.ReadCertificates(config.Discovery.ExtraCAFile)
	does, err := validates(cmd.Context(), discovery.Config{Resolvers: status.Machine.Resolvers, ExtraCAs: authorities})
	switch {
	case err != nil:
		return validationUnknown
	case does:
		return validated
	}
	return notValidated
}
