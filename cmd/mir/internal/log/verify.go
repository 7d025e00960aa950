package log

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	sumdb "golang.org/x/mod/sumdb/note"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/textfile"
	"mirnode/protocol"
	"mirnode/translog"
)

// logVerification has the options of `mir log verify`.
type logVerification struct {
	records    bool
	noTiles    bool
	remembered string // file of the last verified checkpoint
}

func newLogVerifyCommand() *cobra.Command {
	var o logVerification
	cmd := logCommand(&cobra.Command{
		Use:   "verify [NODE-URL]",
		Short: "Read a whole log and verify it",
		Long: "Reads every entry of a node's log, or of its mirror of another log, and recomputes the Merkle tree\n" +
			"from the entries. Checks that each entry has its exact form, that the root is the one that the log's\n" +
			"key signed, and that every served tile matches the entries. The node need not be trusted. With\n" +
			"--records it also checks that each entry's body is there and matches. With --checkpoint it also\n" +
			"checks that the log still contains the checkpoint from the last run, so it can detect and prove that\n" +
			"a log has rewritten its history.\n\n" +
			"Exit code 0: the log is valid. 1: it is not. 3: the node or the key cannot be reached.",
		Example: `  mir log verify https://node1.example.com --checkpoint node1.checkpoint
  mir log verify https://node2.example.com --mirror node1.example.com/mir --records`,
	}, func(cmd *cobra.Command, node *cli.Client, keys *keysource.LogKeys) error {
		source, err := newSource(cmd, node)
		if err != nil {
			return err
		}
		report := &logReport{Node: node.Base.Redacted()}
		end := report.conclude(o.run(cmd, source, keys, report))
		if report.Fault == faultMissing && report.Checkpoint == nil && !cli.WantsJSON(cmd) {
			end.Err = cli.WithHint(report.Error, report.Hint) // no log was rejected: there is none
		}
		if err := cli.Finish(cmd, end, report, report.page); err != nil {
			return err
		}
		return o.remember(source.signed)
	})
	cmd.Flags().BoolVar(&o.records, "records", false, "also read and check the body of each entry")
	cmd.Flags().BoolVar(&o.noTiles, "no-tiles", false,
		"read only the entries and not the tiles, which halves the requests")
	cmd.Flags().StringVar(&o.remembered, "checkpoint", "",
		"file with the last verified checkpoint, which the log must still contain; updated at the end")
	keysource.AddPolicyFlag(cmd)
	addMirrorFlag(cmd)
	return cmd
}

// logReport is the result of reading a whole log.
type logReport struct {
	cli.Verdict
	// the proof, if the log contradicts its earlier checkpoint
	Fork       *translog.Fork           `json:"fork,omitzero"`
	Node       string                   `json:"node"`
	Checkpoint *reportedCheckpoint      `json:"head,omitzero"`
	Witnessed  *reportedCheckpoint      `json:"witnessed,omitzero"` // the checkpoint that satisfies --policy
	Entries    uint64                   `json:"entries"`
	Kinds      map[protocol.Kind]uint64 `json:"kinds,omitzero"`
	First      time.Time                `json:"first,omitzero"`
	Last       time.Time                `json:"last,omitzero"`
	Tiles      uint64                   `json:"tiles"`
	Bytes      uint64                   `json:"bytes"`
	Records    *recordsReport           `json:"records,omitzero"`
	Known      *uint64                  `json:"containsRemembered,omitzero"` // size of the earlier checkpoint
}

// run makes the checks. The error is a *translog.Finding, a *cli.Rejection, or says why there is no
// verdict.
func (o logVerification) run(cmd *cobra.Command, source *source, keys *keysource.LogKeys, report *logReport) error {
	witnessed, err := source.witnessedNote(cmd.Context(), keys) // first, so that it is not the newer one
	if err != nil {
		return err
	}
	key, v, checkpoint, err := source.checkpoint(cmd.Context(), keys)
	if err != nil {
		return err
	}
	if report.Checkpoint, err = newReportedCheckpoint(cmd.Context(), keys, checkpoint, key); err != nil {
		return err
	}
	known, err := o.readLast(v)
	if err != nil {
		return err
	}
	records := &recordCheck{source: source}
	meter := cli.NewMeter(cmd)
	options := translog.AuditOptions{
		CheckTiles: !o.noTiles, Parallel: logReaders, Known: known, Progress: func(done, total uint64) {
			meter.Show(0, func(seconds float64) string {
				return fmt.Sprintf("%d of %s (%.0f %%, %.0f/s)", done, cli.EntryCount(total),
					100*float64(done)/float64(max(total, 1)), float64(done)/seconds)
			})
		},
	}
	if o.records {
		options.Entry, report.Records = records.add, &records.report
	}
	a, err := translog.Audit(cmd.Context(), source, v, options)
	if err == nil && o.records {
		if err = records.flush(cmd.Context()); err == nil {
			err = records.verdict()
		}
	}
	meter.Clear()
	report.Entries, report.Kinds, report.Tiles, report.Bytes = a.Entries, a.Kinds, a.Tiles, a.Bytes
	report.First, report.Last = a.First, a.Last
	if gone, ok := errors.AsType[*missingError](err); ok && cmd.Context().Err() == nil {
		return &cli.Rejection{Fault: faultMissing, Message: gone.Error() + ", which its checkpoint covers"}
	}
	if err != nil {
		return err
	}
	if known != nil {
		report.Known = &known.Size
	}
	if keys.Policy == nil {
		return nil
	}
	if checkpoint, err = source.checkWitnessed(cmd.Context(), keys, witnessed, v, checkpoint); err != nil {
		return err
	}
	report.Witnessed, err = newReportedCheckpoint(cmd.Context(), keys, checkpoint, key)
	return err
}

// remember writes the checkpoint of a log that was accepted.
func (o logVerification) remember(checkpoint []byte) error {
	if o.remembered == "" {
		return nil
	}
	err := atomicfile.ReplaceFile(o.remembered, checkpoint, 0o644)
	if folder := filepath.Dir(o.remembered); errors.Is(err, fs.ErrNotExist) {
		return cli.WithHint(fmt.Sprintf("--checkpoint %s was not written: there is no folder %s", o.remembered, folder),
			"Create the folder, and run the command again.")
	} else if err != nil {
		return fmt.Errorf("--checkpoint %s was not written: %w", o.remembered, err)
	}
	return nil
}

// readLast reads the checkpoint of the last run; nil if there is none.
func (o logVerification) readLast(v sumdb.Verifier) (*translog.Checkpoint, error) {
	if o.remembered == "" {
		return nil, nil
	}
	data, err := textfile.Read(o.remembered, translog.MaxNoteBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("--checkpoint: %w", err)
	}
	known, err := translog.ParseCheckpoint(translog.ReceiptText(data), v)
	if err != nil {
		return nil, cli.WithHint(fmt.Sprintf("--checkpoint %s: it is not a checkpoint of %s: %v", o.remembered,
			v.Name(), err), "Use one file for each log.")
	}
	return &known, nil
}

// conclude sets the verdict, and returns the command's exit.
func (r *logReport) conclude(err error) (end *cli.Exit) {
	if found, ok := errors.AsType[*translog.Finding](err); ok {
		r.Fork = found.Fork
		rejected := &cli.Rejection{Fault: string(found.Kind), Message: found.Error()}
		if r.Fork != nil {
			rejected.Hint = "The log signed both: --json prints the proof, which anyone can verify."
		}
		err = rejected
	}
	r.Verdict, end = cli.VerdictOf(err)
	return end
}

// page returns the result, and what was checked, as text.
func (r *logReport) page(out io.Writer) *cli.Page {
	about := "the log of " + r.Node
	if r.Checkpoint != nil {
		about = r.Checkpoint.Origin + " at " + r.Node
	}
	page := r.Verdict.Page(out, about)
	if c := r.Checkpoint; c != nil {
		page.Addf("checkpoint", "%s, root %s", cli.EntryCount(c.Size), c.Root)
		page.Addf("signed", "by the key %s, found %s", c.Key.Fingerprint, c.Key.Found())
		for _, cosigner := range c.Cosigners {
			page.Add("cosigned", "by "+cosigner.String())
		}
	}
	if r.Entries > 0 {
		page.Addf("entries", "%s read, all valid: %s", cli.EntryCount(r.Entries), kindsText(r.Kinds))
		page.Addf("from", "%s to %s", cli.FormatTime(r.First), cli.FormatTime(r.Last))
	}
	if r.Tiles > 0 {
		page.Addf("tiles", "%d read, all matching the entries", r.Tiles)
	}
	if r.Accepted() {
		page.Add("root", "recomputed from the entries: it matches the signed one")
	}
	if c := r.Records; c != nil {
		page.Addf("records", "%d present and matching their entries, %d erased, %d missing, %d of unknown kinds",
			c.Checked, c.Erased, c.Missing, c.Unknown)
		if c.Withheld > 0 {
			page.Addf("withheld", "%d not checked, because the node's operator withholds them", c.Withheld)
		}
	}
	if r.Witnessed != nil {
		page.Addf("witnessed", "the policy is satisfied for the first %s", cli.EntryCount(r.Witnessed.Size))
	}
	if r.Known != nil {
		page.Addf("history", "contains the earlier checkpoint of %s", cli.EntryCount(*r.Known))
	}
	return page
}

// kindsText lists the kinds of entries, the most frequent first.
func kindsText(kinds map[protocol.Kind]uint64) string {
	names := slices.SortedFunc(maps.Keys(kinds), func(a, b protocol.Kind) int {
		return cmp.Or(cmp.Compare(kinds[b], kinds[a]), cmp.Compare(a, b))
	})
	parts := make([]string, len(names))
	for i, name := range names {
		parts[i] = fmt.Sprintf("%d %s", kinds[name], name)
	}
	return strings.Join(parts, ", ")
}
