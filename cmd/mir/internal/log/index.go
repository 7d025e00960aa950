package log

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/internal/base/textfile"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
	"mirnode/translog"
)

const (
	flagHead   = "head"
	faultIndex = "index"
)

func newLogIndexCommand() *cobra.Command {
	cmd := logCommand(&cobra.Command{
		Use:   "index [NODE-URL]",
		Short: "Recompute a log's verifiable index, and check the roots that the log has signed",
		Long: "Reads a whole log with its assertions, revocations and issuer records, and computes their index. It\n" +
			"compares the result with the log's latest index head, with any head that the node reports as wrong,\n" +
			"and with every index-root entry. The node need not be trusted.\n\n" +
			"Exit code 0: every root is right. 1: the log has signed a wrong root, or the node's answer is\n" +
			"invalid. 3: the node, the key or a record cannot be reached.",
		Example: `  mir log index https://node2.example.com --mirror node1.example.com/mir
  mir log index https://node1.example.com --head reported.head`,
	}, runLogIndex)
	cmd.Flags().String(flagHead, "", "file with a further index head to check, such as one from another node's faults")
	addMirrorFlag(cmd)
	return cmd
}

// indexReport is the result of recomputing an index.
type indexReport struct {
	cli.Verdict
	Origin  string         `json:"origin,omitzero"`
	Records uint64         `json:"records"` // that were indexed
	Heads   []reportedHead `json:"heads,omitzero"`
	Roots   uint64         `json:"loggedRoots"`        // the index-root entries that are right
	Wrong   string         `json:"wrongHead,omitzero"` // the signed note
}

// reportedHead is a head whose root is right.
type reportedHead struct {
	Size uint64    `json:"size"`
	Root string    `json:"root"`
	Time time.Time `json:"time"`
}

func runLogIndex(cmd *cobra.Command, node *cli.Client, keys *keysource.LogKeys) error {
	source, err := newSource(cmd, node)
	if err != nil {
		return err
	}
	r := &recomputation{source: source}
	err = r.run(cmd.Context(), keys, cli.Flag(cmd, flagHead))
	var end *cli.Exit
	if r.report.Verdict, end = cli.VerdictOf(asRejection(err)); end != nil && r.report.Result == "" {
		return err
	}
	return cli.Finish(cmd, end, &r.report, r.report.page)
}

func asRejection(err error) error {
	if found, ok := errors.AsType[*translog.Finding](err); ok {
		return &cli.Rejection{Fault: string(found.Kind), Message: found.Error()}
	}
	if gone, ok := errors.AsType[*missingError](err); ok {
		return &cli.Rejection{Fault: faultMissing, Message: gone.Error()}
	}
	return err
}

// recomputation builds an index while a log is read.
type recomputation struct {
	source *source
	heads  []vindex.Head
	log    translog.Frontier
	tree   vindex.Tree
	queue  []vindex.Item // whose records have not been read yet
	// wrong is the first wrong root. It counts only once the whole log has proved to be the signed one.
	wrong  error
	report indexReport
}

func (r *recomputation) run(ctx context.Context, keys *keysource.LogKeys, file string) error {
	served, err := r.source.node.IndexHeads(ctx) // first, so that the checkpoint covers them
	if err != nil {
		return r.source.explain(ctx, err, "index")
	}
	_, verifier, checkpoint, err := r.source.checkpoint(ctx, keys)
	if err != nil {
		return err
	}
	r.report.Origin = checkpoint.Origin
	var notes []string
	for _, h := range served.Heads {
		if h.Origin == checkpoint.Origin {
			notes = []string{h.Fault, h.Head}
		}
	}
	if file != "" {
		data, err := textfile.Read(file, vindex.MaxHeadBytes)
		if err != nil {
			return fmt.Errorf("--%s: %w", flagHead, err)
		}
		notes = append(notes, string(data))
	}
	for _, signed := range notes {
		if err := r.addHead(ctx, keys, signed, checkpoint); err != nil {
			return err
		}
	}
	if err := r.compareHeads(ctx, 0); err != nil {
		return err
	}
	_, err = translog.Audit(ctx, r.source, verifier, translog.AuditOptions{Parallel: logReaders, Entry: r.add})
	switch {
	case err != nil:
		return err
	case r.wrong == nil && len(r.heads) == 0 && r.report.Roots == 0:
		return cli.Unreachable(cli.WithHint("the node has no signed root of the index of "+checkpoint.Origin,
			"The log's node may keep no index, or this node may have just started."))
	}
	return r.wrong
}

// addHead verifies a head, unless it is empty, and notes it for comparison.
func (r *recomputation) addHead(
	ctx context.Context, keys *keysource.LogKeys, signed string, checkpoint translog.Checkpoint,
) error {
	if signed == "" {
		return nil
	}
	head, signer, err := vindex.ReadHead([]byte(signed))
	if err != nil || head.Origin != checkpoint.Origin {
		return &cli.Rejection{Fault: flagHead, Message: "one of the heads is not an index head of " + checkpoint.Origin}
	}
	if head.Size > checkpoint.Size {
		return cli.Unreachable(cli.WithHint("the node does not have all the entries that a head covers",
			"Try again shortly, or ask another node."))
	}
	candidates, err := keys.Candidates(ctx, signer)
	if err != nil {
		return err
	}
	for _, key := range candidates {
		if verifier, err := translog.NewVerifier(signer, key.Key.Public); err == nil {
			if _, err := vindex.ParseHead(head.Note, verifier); err == nil {
				r.heads = append(r.heads, head)
				return nil
			}
		}
	}
	return &cli.Rejection{Fault: flagHead, Message: "one of the heads is not signed by a key of " + signer}
}

// add takes the next entry of the log.
func (r *recomputation) add(ctx context.Context, index uint64, e protocol.Entry) error {
	if vindex.Covers(e.Kind) {
		r.queue = append(r.queue, vindex.Item{Index: index, Kind: e.Kind, Record: e.Record})
	}
	if len(r.queue) == client.MaxRecords || e.Kind == protocol.KindIndexRoot {
		if err := r.flush(ctx); err != nil {
			return err
		}
	}
	if e.Kind == protocol.KindIndexRoot && r.isRight(e.Record, fmt.Sprintf("entry %d", index), "") {
		r.report.Roots++
	}
	r.log.Append(translog.LeafHash(e.Canonical()))
	return r.compareHeads(ctx, index+1)
}

// compareHeads checks the heads of the size that the log has reached.
func (r *recomputation) compareHeads(ctx context.Context, size uint64) error {
	for _, head := range r.heads {
		if head.Size != size {
			continue
		}
		if head.LogRoot != r.log.Root() {
			return &cli.Rejection{Fault: flagHead, Message: "one of the heads describes a different history from the " +
				"node's"}
		}
		if err := r.flush(ctx); err != nil {
			return err
		}
		if r.isRight(head.Root, "its head for "+cli.EntryCount(size), string(head.Note)) {
			r.report.Heads = append(r.report.Heads, reportedHead{size, hex.EncodeToString(head.Root[:]), head.Time})
		}
	}
	return nil
}

// isRight compares a signed root with the tree's, and keeps the first difference.
func (r *recomputation) isRight(signed vindex.Hash, where, note string) bool {
	root := r.tree.Root()
	if root != signed && r.wrong == nil {
		r.report.Wrong = note
		r.wrong = &cli.Rejection{
			Fault:   faultIndex,
			Message: fmt.Sprintf("the log has signed the root %x in %s, but its records give %x", signed, where, root),
			Hint:    "Do not rely on this log's proofs that nothing is left out, and tell its operator.",
		}
	}
	return root == signed
}

// flush reads the queued records and adds them to the tree.
func (r *recomputation) flush(ctx context.Context) error {
	for len(r.queue) > 0 {
		hashes := make([]string, len(r.queue))
		for i, item := range r.queue {
			hashes[i] = hex.EncodeToString(item.Record[:])
		}
		records, err := r.source.node.Records(ctx, hashes)
		if err != nil {
			return r.source.explain(ctx, err, "records")
		}
		if len(records) == 0 {
			return cli.WrongAnswer("no records")
		}
		for i, record := range records {
			item := r.queue[i]
			if sha256.Sum256([]byte(record.Body)) != item.Record {
				return cli.Unreachable(cli.WithHint(
					fmt.Sprintf("the index needs the record of entry %d, which the node does not provide", item.Index),
					"It may have withheld, purged or refused the record. Ask another node that holds the log."))
			}
			for _, key := range vindex.KeysOf(item.Kind, []byte(record.Body)) {
				r.tree.Add(key, item)
			}
			r.report.Records++
		}
		r.queue = r.queue[len(records):]
	}
	return nil
}

func (r *indexReport) page(out io.Writer) *cli.Page {
	about := "the index"
	if r.Origin != "" {
		about += " of " + r.Origin
	}
	page := r.Verdict.Page(out, about)
	if !r.Accepted() {
		return page
	}
	page.Addf("records", "%d read and indexed", r.Records)
	for _, head := range r.Heads {
		page.Addf("head", "its root is right for %s, signed at %s", cli.EntryCount(head.Size), cli.FormatTime(head.Time))
	}
	if r.Roots > 0 {
		page.Addf("entries", "%d of the kind index-root, all with the right root", r.Roots)
	}
	return page
}
