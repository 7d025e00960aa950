//go:build !windows

package domain

import (
	"github.com/spf13/cobra"

	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/textfile"
	"mirnode/internal/command/cli"
	"mirnode/protocol"
)

// useNodeSettings lets a check on a node's server use the node's resolvers, unless others were named,
// and notes the keys that the node publishes for the domain. The check can do without either, so it
// leaves mistakes in the settings to `mir status`.
func (c *domainCheck) useNodeSettings(cmd *cobra.Command) {
	if cli.ConfigFile(cmd) == "" {
		return
	}
	config, err := cli.ReadConfig(cmd)
	if err != nil {
		return
	}
	if len(c.settings.Resolvers) == 0 {
		c.settings.Resolvers = config.Discovery.Resolvers
		authorities, _ := pemfile.ReadCertificates(config.Discovery.ExtraCAFile) // for a resolver with TLS
		c.settings.ExtraCAs = append(c.settings.ExtraCAs, authorities...)
	}
	for _, file := range config.Publish[c.domain] {
		text, _ := textfile.Read(file, textfile.MaxSmall)
		if document, err := protocol.ParseKeyDocument(text); err == nil {
			c.servedHere = append(c.servedHere, document.Keys...)
		}
	}
}
