package erasure

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
)

const (
	waitUsage = "how long to wait for the nodes to receive and apply the request"
	exitCodes = "The exit code is 1 if the node does not know the request, has cancelled it, or has kept claims\n" +
		"that the key may not erase. The answers of its peers do not change the exit code."

	pollEvery = 500 * time.Millisecond
	// noticeTime is how long a peer that does not support requests may take to honour a notice.
	noticeTime = 5 * time.Second
)

func newStatusCommand() *cobra.Command {
	var patience time.Duration
	cmd := &cobra.Command{
		Use:   "status ERASURE-ID",
		Short: "Show which nodes have applied an erasure request",
		Long: "Asks a node, which in turn asks its peers. Each line is what that node says about itself.\n\n" +
			exitCodes,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if _, err := protocol.ParseErasureID(args[0]); err != nil {
				return cli.WithoutCode(err)
			}
			node, err := cli.NewReader(cmd)
			if err != nil {
				return err
			}
			return report(cmd, node, args[0], patience)
		},
	}
	cmd.Flags().DurationVar(&patience, "wait", 0, waitUsage)
	cli.AddNodeListFlags(cmd, cli.AsksAnyNode)
	return cmd
}

// report prints the state of a request, once it has spread or the patience is over.
func report(cmd *cobra.Command, node *cli.Client, id string, patience time.Duration) error {
	status, raw, err := await(cmd, node, id, patience)
	if err != nil {
		return err
	}
	if cli.WantsJSON(cmd) {
		err = cli.PrintRaw(cmd, raw)
	} else {
		err = printNodes(cmd, status)
	}
	return cmp.Or(err, verdict(status.ErasureProgress))
}

// await returns the state of a request, once it has spread or the patience is over.
func await(
	cmd *cobra.Command, node *cli.Client, id string, patience time.Duration,
) (_ *client.ErasureStatus, raw []byte, _ error) {
	for end := time.Now().Add(patience); ; {
		status, raw, err := cli.Get[client.ErasureStatus](node, "/erasures/"+id+"?peers=true")
		if err != nil {
			return nil, nil, err
		}
		soon := func(p client.ErasureProgress) bool {
			return p.State == client.ErasureUnknown || p.State == client.ErasureWaiting && p.DueAt.Before(end) ||
				p.State == client.ErasureUnsupported && time.Since(status.AppliedAt) < noticeTime
		}
		if !slices.ContainsFunc(nodesOf(status), soon) || !time.Now().Before(end) {
			return status, raw, nil
		}
		if !cli.Sleep(cmd.Context(), pollEvery) {
			return nil, nil, cli.ErrInterrupted
		}
	}
}

// nodesOf returns the progress at the node that was asked, followed by that at its peers.
func nodesOf(status *client.ErasureStatus) []client.ErasureProgress {
	return append([]client.ErasureProgress{status.ErasureProgress}, status.Peers...)
}

func printNodes(cmd *cobra.Command, status *client.ErasureStatus) error {
	var rows [][]string
	for _, p := range nodesOf(status) {
		rows = append(rows, []string{cli.OrDash(p.Node), p.State, explain(p)})
	}
	if status.MorePeers > 0 {
		cli.Note(cmd, "The node did not ask %s.", amount.Count(status.MorePeers, "further peer"))
	}
	return cli.PrintTable(cmd, "NODE\tSTATE\tDETAILS", rows)
}

func explain(p client.ErasureProgress) string {
	switch p.State {
	case client.ErasureApplied:
		text := "It erased " + amount.Count(p.Erased, "claim")
		if p.Kept > 0 {
			text += fmt.Sprintf(", and kept %d that the key may not erase", p.Kept)
		}
		return text + "."
	case client.ErasureWaiting:
		return "It will apply the request from " + cli.FormatTime(p.DueAt) + " on."
	case client.ErasureCancelled:
		return "The key had expired or been removed, or it was revoked or reported as stolen."
	case client.ErasureUnknown:
		return "It has not received the request."
	case client.ErasureUnreachable:
		return "It did not answer. Check again later."
	case client.ErasureUnsupported:
		return "Its version cannot apply the request. Ask its operator to upgrade, or to erase the claims."
	case client.ErasureByNotice:
		return "Its version cannot apply the request, but it has honoured an erasure notice."
	}
	return ""
}

// verdict returns the command's error for the state at the node that was asked.
func verdict(p client.ErasureProgress) error {
	switch {
	case p.State == client.ErasureUnknown:
		return cli.Rejected(cli.WithHint("the node does not know this request",
			"Check the ID, or ask the node to which you sent the request."))
	case p.State == client.ErasureCancelled:
		return cli.Rejected(errors.New("the request was cancelled"))
	case p.Kept > 0:
		return cli.Rejected(cli.WithHint("some claims were signed with a key that the request's key does not continue",
			"Link the keys with `mir key link`, or ask the operators to erase those claims."))
	}
	return nil
}
