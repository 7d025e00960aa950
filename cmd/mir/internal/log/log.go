// Package log has the commands that verify nodes' logs, `mir log`, and receipts, `mir receipt`.
package log

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/translog"
)

const flagMirror = "mirror"

// NewCommand returns `mir log`.
func NewCommand() *cobra.Command {
	return cli.Group("log", "Read and verify nodes' logs", newLogVerifyCommand(), newLogForksCommand(),
		newLogCheckpointCommand(), newLogIndexCommand())
}

// logCommand completes a command that reads from a node, which the argument or --node names, and
// needs the keys of logs.
func logCommand(
	cmd *cobra.Command, run func(*cobra.Command, *cli.Client, *keysource.LogKeys) error,
) *cobra.Command {
	cmd.Args = cobra.MaximumNArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		keys, err := keysource.NewLogKeys(cmd)
		if err != nil {
			return err
		}
		defer keys.Close()
		if len(args) > 0 && cmd.Flags().Changed(cli.FlagNode) {
			return fmt.Errorf("the node is named twice: as the argument and with --%s", cli.FlagNode)
		} else if len(args) > 0 {
			if err := cmd.Flags().Set(cli.FlagNode, args[0]); err != nil {
				return err
			}
		}
		node, err := connect(cmd)
		if err != nil {
			return err
		}
		return run(cmd, node, keys)
	}
	cli.AddRetryFlagWithDefault(cmd, Patience)
	cli.AddNodeListFlags(cmd, cli.AsksAnyNode)
	keysource.AddLogKeyFlags(cmd)
	return cmd
}

// connect returns a client of the node to read from. Any node of a list can serve a mirrored log.
// Without --mirror, the node decides what is read, so it must be the same one in every run.
func connect(cmd *cobra.Command) (*cli.Client, error) {
	names, err := cli.ReadContext(cmd).Nodes()
	if err != nil {
		return nil, err
	}
	if len(names) < 2 || cli.Flag(cmd, flagMirror) != "" {
		return cli.NewReader(cmd)
	}
	cli.Note(cmd, "Each node has its own log, so only the first of the named nodes is read.")
	return cli.NewClientOf(cmd, names[0])
}

func addMirrorFlag(cmd *cobra.Command) {
	cmd.Flags().String(flagMirror, "",
		"use the node's mirror of this log instead of its own log, such as node2.example.com/mir")
}

// reportedCheckpoint is a log's checkpoint in a report.
type reportedCheckpoint struct {
	Origin    string                       `json:"origin"`
	Size      uint64                       `json:"size"`
	Root      string                       `json:"root"`
	Key       *keysource.ReportedLogKey    `json:"key"`
	Cosigners []keysource.ReportedCosigner `json:"cosigners"`
}

// newReportedCheckpoint returns a checkpoint for a report. The error is that of Cosigners.
func newReportedCheckpoint(
	ctx context.Context, keys *keysource.LogKeys, c translog.Checkpoint, key keysource.LogKey,
) (*reportedCheckpoint, error) {
	cosigners, err := keys.Cosigners(ctx, c)
	return &reportedCheckpoint{
		c.Origin, c.Size, hex.EncodeToString(c.Root[:]), key.Reported(c.Origin), cosigners,
	}, err
}

func newLogCheckpointCommand() *cobra.Command {
	cmd := logCommand(&cobra.Command{
		Use:   "checkpoint [NODE-URL]",
		Short: "Get and verify a log's checkpoint",
		Long: "Prints a log's checkpoint (C2SP tlog-checkpoint) unchanged if the log's key signed it, and describes\n" +
			"it on standard error. Keep the checkpoint, so that `mir log verify --checkpoint` can detect a log\n" +
			"that later shows another history. With --policy, it prints the newest checkpoint that independent\n" +
			"witnesses have cosigned.",
		Example: "  mir log checkpoint https://node1.example.com > node1.checkpoint",
	}, runLogCheckpoint)
	keysource.AddPolicyFlag(cmd)
	addMirrorFlag(cmd)
	return cmd
}

func runLogCheckpoint(cmd *cobra.Command, node *cli.Client, keys *keysource.LogKeys) error {
	source, err := newSource(cmd, node)
	if err != nil {
		return err
	}
	if source.signed, err = source.witnessedNote(cmd.Context(), keys); err != nil {
		return asExit(err)
	}
	key, _, checkpoint, err := source.checkpoint(cmd.Context(), keys)
	if err == nil {
		err = keys.CheckPolicy(checkpoint, unwitnessedHint)
	}
	if err != nil {
		return asExit(err)
	}
	newest, err := newReportedCheckpoint(cmd.Context(), keys, checkpoint, key)
	if err != nil {
		return asExit(err)
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintJSON(cmd, struct {
			*reportedCheckpoint
			Checkpoint string `json:"checkpoint"`
		}{newest, string(checkpoint.Note)})
	}
	if err := cli.WriteData(cmd.OutOrStdout(), checkpoint.Note); err != nil {
		return err
	}
	cli.Note(cmd, "A checkpoint of %s of %s, signed by the key %s, found %s.", cli.EntryCount(newest.Size),
		newest.Origin, newest.Key.Fingerprint, newest.Key.Found())
	for _, c := range newest.Cosigners {
		cli.Note(cmd, "Cosigned by %s.", c)
	}
	return nil
}

// asExit returns the exit of a command that prints no report.
func asExit(err error) error {
	verdict, end := cli.VerdictOf(err)
	if verdict.Error != "" {
		end.Err = cli.WithHint(verdict.Error, verdict.Hint)
	}
	return end
}

const (
	maxForks     = 1000          // in one answer
	resultProven = "PROVEN"      // of a fork: both checkpoints are signed and contradict each other
	resultFalse  = "FALSE"       // of a fork: it proves nothing
	resultOpen   = "NOT CHECKED" // of a fork: the log's key is not available
)

func newLogForksCommand() *cobra.Command {
	return logCommand(&cobra.Command{
		Use:   "forks [NODE-URL]",
		Short: "List the forked logs that a node has found, and verify each proof",
		Long: "Lists a node's fork proofs: two signed checkpoints of one log that contradict each other. Each is\n" +
			"verified here with the key of the forked log, so the node cannot invent one.\n\n" +
			"Exit code 0: every proof is valid, or there is none. 1: a proof is invalid. 3: the node or a key\n" +
			"cannot be reached.",
	}, runLogForks)
}

// reportedFork is a fork proof in a report.
type reportedFork struct {
	Origin  string          `json:"origin"`
	FoundAt time.Time       `json:"foundAt,omitzero"`
	FoundBy string          `json:"foundBy,omitzero"`
	Result  string          `json:"result"`
	Error   string          `json:"error,omitzero"`
	Sizes   []uint64        `json:"sizes,omitzero"` // of the two checkpoints
	Proof   json.RawMessage `json:"proof"`
}

func runLogForks(cmd *cobra.Command, node *cli.Client, keys *keysource.LogKeys) error {
	list, _, err := cli.Get[struct {
		Forks []reportedFork `json:"forks" answer:"required"`
	}](node, "/log/forks")
	if err != nil {
		return err
	}
	if len(list.Forks) > maxForks {
		return cli.WrongAnswer("%d forks", len(list.Forks))
	}
	var worst *cli.Exit
	for i := range list.Forks {
		fork := &list.Forks[i]
		sizes, err := fork.prove(cmd.Context(), keys)
		verdict, end := cli.VerdictOf(err)
		switch {
		case end == nil:
			fork.Result, fork.Sizes = resultProven, sizes
		case verdict.Result == "":
			return err
		case end.Code == cli.ExitUnreachable:
			fork.Result, fork.Error = resultOpen, verdict.Error
		default:
			fork.Result, fork.Error = resultFalse, verdict.Error
		}
		if end != nil && (worst == nil || end.Code == cli.ExitRejected) {
			worst = end
		}
	}
	if len(list.Forks) == 0 && !cli.WantsJSON(cmd) {
		cli.Note(cmd, "The node %s knows of no fork.", node.Base.Host)
	}
	return cli.Finish(cmd, worst, list, func(out io.Writer) *cli.Page { return forksPage(out, list.Forks) })
}

// prove checks the proof with the key of its log, and returns the sizes of the two checkpoints.
func (f *reportedFork) prove(ctx context.Context, keys *keysource.LogKeys) ([]uint64, error) {
	falsehood := func(message string) ([]uint64, error) { return nil, &cli.Rejection{Fault: "proof", Message: message} }
	var proof translog.Fork
	if err := proof.UnmarshalJSON(f.Proof); err != nil {
		return falsehood(err.Error())
	}
	if proof.Origin != f.Origin {
		return falsehood("it is about " + proof.Origin)
	}
	published := *keys
	published.Vouchers = nil // whoever has stolen a retired key can sign two histories with it
	_, v, first, err := published.Verify(ctx, proof.Origin, proof.First)
	if err != nil {
		return nil, err
	}
	if err := proof.Verify(v); err != nil {
		return falsehood(err.Error())
	}
	second, err := translog.ParseCheckpoint(proof.Second, v)
	return []uint64{first.Size, second.Size}, err
}

func forksPage(out io.Writer, forks []reportedFork) *cli.Page {
	page := cli.NewPage(out)
	for _, f := range forks {
		result, text := page.Red(f.Result), f.Error
		if f.Result == resultProven {
			result = page.Bold(f.Result)
			text = fmt.Sprintf("it signed two checkpoints that contradict each other, of %s and of %s",
				cli.EntryCount(f.Sizes[0]), cli.EntryCount(f.Sizes[1]))
		}
		page.Text(fmt.Sprintf("%s  %s  %s\n  found by %s at %s", result, cli.Printable(f.Origin), cli.Printable(text),
			cli.Printable(f.FoundBy), cli.FormatTime(f.FoundAt)))
	}
	return page
}
