package node

import (
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/rules/problems"
)

// publicationPatience is longer than a node takes to ask its peers.
const publicationPatience = 8 * time.Second

// awaitPublication has the command's node ask its peers, and returns the result. It returns nil if the
// node does not say.
func awaitPublication(cmd *cobra.Command) *client.Publication {
	end := time.Now().Add(publicationPatience)
	for {
		_, status, _, err := askStatus(cmd)
		if err != nil {
			return nil
		}
		p := status.Machine.Publication
		settled := p == nil || p.State == client.PublicationDone || p.State == client.PublicationNoPeers
		if settled || time.Now().After(end) || !wait.For(cmd.Context(), time.Second/4) {
			return p
		}
	}
}

// setupVerdict is the last word of `mir setup` about a node whose own steps are all done. p may be nil.
func setupVerdict(p *client.Publication) string {
	const live = "The node is live. From now on, check it with: mir status"
	switch {
	case p == nil:
	case p.State == client.PublicationNoPeers:
		return live + "\nIt has no peers yet, so other nodes do not get its records.\n" + problems.AddPeerRemedy
	case p.State == client.PublicationFailed:
		return "The node is running, but no peer has confirmed that it has " + problems.UnpublishedRecords(p) +
			".\n     " + strings.Join(problems.UnpublishedRemedy(p), "\n     ") + "\nThen run this command again."
	}
	return live
}
