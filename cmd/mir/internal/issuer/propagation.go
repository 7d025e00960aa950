package issuer

import (
	"context"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
	"mirnode/protocol"
)

// slowestPropagationPoll is the longest pause between two questions to a domain's name servers.
const slowestPropagationPoll = 10 * time.Second

// awaitPropagation waits until the domain's own name servers have the record, so that the node's
// resolver is not asked too early. It also returns at the deadline, or if this machine cannot ask those
// servers. In every case, the node's check decides.
func (v *domainVerification) awaitPropagation(task *client.DomainTask, deadline time.Time) error {
	live, err := cli.NewDiscoverer(v.cmd)
	if err != nil {
		return err
	}
	defer live.Close() //nolint:errcheck // nothing was written
	ctx, cancel := context.WithDeadline(v.cmd.Context(), deadline)
	defer cancel()
	for pause := cli.FirstPoll; ; pause = min(2*pause, slowestPropagationPoll) {
		there, silence := live.Propagated(ctx, task.Name, task.Value)
		first := pause == cli.FirstPoll
		if there || first && silence != nil { // servers that have answered once will do so again
			break
		}
		if first {
			cli.Note(v.cmd, "Waiting until the name servers of %s have the record. If you have already added it, "+
				"check its name and its value.", v.domain)
		}
		if !cli.Sleep(ctx, pause) {
			break
		}
	}
	if v.cmd.Context().Err() != nil {
		return cli.ErrInterrupted
	}
	return nil
}

// noteResolver passes on what the user's own choice of resolver says about a domain that the node has not verified.
// The DNS of a local cluster says there that it knows no real domains.
func (v *domainVerification) noteResolver(found *client.DomainCheck) {
	settings, err := cli.DiscoveryConfig(v.cmd)
	if found.Verified || err != nil || len(settings.Resolvers) == 0 {
		return
	}
	live, err := discovery.New(settings)
	if err != nil {
		return
	}
	defer live.Close()                                                    //nolint:errcheck // nothing was written
	answer, _ := live.TXT(v.cmd.Context(), protocol.VerifyLabel+v.domain) // a failure has no notes
	for _, note := range answer.Notes {
		cli.Note(v.cmd, "The resolver reports: %s", cli.Printable(note))
	}
}
