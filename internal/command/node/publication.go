package node

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/base/wait"
	"mirnode/internal/command/cli"
)

const (
	addPeerAdvice     = "Agree with another operator that each of you runs: mir admin peer add DOMAIN"
	unpublishedAdvice = "Peers fetch records from this node. At least one of them must be running, must have added " +
		"this node, must be able to connect to it, and must accept its records, which needs the same network."

	// publicationPatience is longer than a node takes to ask its peers.
	publicationPatience = 8 * time.Second
)

// publication warns of records that only this node has.
func (s *screen) publication() {
	p := s.Machine.Publication
	switch {
	case p == nil:
	case p.State == client.PublicationNoPeers:
		s.needs("no other node mirrors this node's log, so a lost disk would lose everything since the last backup",
			addPeerAdvice)
	case p.State == client.PublicationFailed:
		problem := "no peer has confirmed that it has " + unpublishedRecords(p)
		if !p.Since.IsZero() {
			problem += "; publication has been held up for " + roughly(max(0, s.Node.Time.Sub(p.Since)))
		}
		s.needs(problem, "%s", strings.Join(whyUnpublished(p), "\n    "))
	}
}

func unpublishedRecords(p *client.Publication) string {
	if count := p.Size - p.PublishedSize; count > 1 {
		return fmt.Sprintf("this node's last %d records", count)
	}
	return "this node's last record"
}

// whyUnpublished returns a line about each peer, and then the advice.
func whyUnpublished(p *client.Publication) (lines []string) {
	for _, reason := range p.Reasons {
		lines = append(lines, cli.Printable(reason))
	}
	return append(lines, unpublishedAdvice)
}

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
		return live + "\nIt has no peers yet, so other nodes do not get its records.\n" + addPeerAdvice
	case p.State == client.PublicationFailed:
		return "The node is running, but no peer has confirmed that it has " + unpublishedRecords(p) + ".\n     " +
			strings.Join(whyUnpublished(p), "\n     ") + "\nThen run this command again."
	}
	return live
}
