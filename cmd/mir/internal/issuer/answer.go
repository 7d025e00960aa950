package issuer

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

// DisplayName returns the issuer's name, or its ID if the node does not know the name.
func DisplayName(i *client.Issuer) cli.Span {
	if _, err := cli.IssuerArgument(i.ID); i.Name == "" && err == nil {
		return cli.Trusted(i.ID)
	}
	return cli.Untrusted(cmp.Or(i.Name, i.ID))
}

// keyState describes whether a key is valid.
func keyState(k *client.IssuerKey) string {
	switch {
	case !k.CompromisedAt.IsZero():
		return fmt.Sprintf("revoked %s, not trusted since %s", cli.FormatTime(k.RevokedAt),
			cli.FormatTime(k.CompromisedAt))
	case !k.RevokedAt.IsZero():
		return "revoked " + cli.FormatTime(k.RevokedAt)
	}
	return "in use"
}

// printKeys lists an issuer's keys. With anchors it also shows who vouches for each.
func printKeys(cmd *cobra.Command, keys []client.IssuerKey, anchors bool) error {
	header := "KEY\tALGORITHM\tSINCE\tSTATE"
	if anchors {
		header += "\tVOUCHED FOR BY"
	}
	var rows [][]string
	for _, k := range keys {
		row := []string{k.Fingerprint, string(k.Algorithm), cli.FormatTime(k.Created), keyState(&k)}
		switch {
		case anchors && k.Anchor == client.AnchorDomain:
			row = append(row, "its own domain")
		case anchors && k.Anchor == client.AnchorEndorsement:
			row = append(row, fmt.Sprintf("its own domain, through the key %.8s", k.EndorsedBy))
		case anchors:
			row = append(row, "its home")
		}
		rows = append(rows, row)
	}
	return cli.PrintTable(cmd, header, rows)
}
