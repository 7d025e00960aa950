//go:build !windows

package domain

import (
	"crypto/ed25519"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/textfile"
	"mirnode/protocol"
)

// useNodeSettings lets a check on a node's server use the node's resolvers, unless others were named,
// and notes the node's key and those that it publishes for the domain. The check can do without them,
// so it leaves mistakes in the settings to `mir status`.
func (c *domainCheck) useNodeSettings(cmd *cobra.Command) {
	if !cli.HasSettings(cmd) {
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
	if key, err := pemfile.ReadPrivateKey(config.Expect().KeyPath); err == nil {
		c.nodeKey = key.Public().(ed25519.PublicKey)
	}
	for _, file := range config.Publish[c.domain] {
		text, _ := textfile.Read(file, textfile.MaxSmall)
		if document, err := protocol.ParseKeyDocument(text); err == nil {
			c.servedHere = append(c.servedHere, document.Keys...)
		}
	}
}
