package audit

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/cmd/mir/internal/log"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/textfile"
	"mirnode/internal/serving/services/audit"
)

// maxNamed is how many rows a report names.
const maxNamed = 20

const exportHint = "`mir audit export` writes such a file by default, as does \"Download a copy\" on the account page."

func newVerifyCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "verify [FILE]",
		Short: "Verify rows against the public log of the node that wrote them",
		Long: "Verifies what `mir audit export` wrote, an answer of GET /audit/queries, or the copy of an account's\n" +
			"data. It reads the public log of each node that wrote a row, and checks that the row is under the\n" +
			"first root that was logged after it. That needs no API key. For an independent check, use --node to\n" +
			"name another operator's node that mirrors the log. Rows that were never written, or are not in the\n" +
			"file, cannot be detected.\n\n" +
			"Exit code 0: all rows are proved, except those newer than the last root. 1: a row was changed.\n" +
			"3: there is no verdict: no row is proved yet, a proof is missing, or the log cannot be read.",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			v := &verification{cmd: cmd, roots: map[string]*log.AuditRoots{}}
			if v.node, err = cli.NewReader(cmd); err != nil {
				return err
			}
			if v.keys, err = keysource.NewLogKeys(cmd); err != nil {
				return err
			}
			defer v.keys.Close()
			in, err := cli.OpenInput(cmd, cli.InputArgument(args))
			if err != nil {
				return err
			}
			defer in.Close() //nolint:errcheck // it is only read
			if err := v.read(json.NewDecoder(textfile.NewReader(in))); err != nil {
				return err
			}
			return v.finish()
		},
	}
	cli.AddRetryFlagWithDefault(cmd, log.Patience)
	cli.AddNodeListFlags(cmd, cli.AsksAnyNode)
	keysource.AddLogKeyFlags(cmd)
	return cmd
}

// verification is the report, and what it needs.
type verification struct {
	Result   string   `json:"result"`
	Rows     int      `json:"rows"`
	Proved   int      `json:"proved"`
	Recent   int      `json:"recent"` // newer than the last root
	Unproved int      `json:"unproved"`
	Changed  int      `json:"changed"`
	Findings []string `json:"findings,omitempty"`

	cmd   *cobra.Command
	node  *cli.Client
	keys  *keysource.LogKeys
	roots map[string]*log.AuditRoots // by the node's domain
}

func (v *verification) read(documents *json.Decoder) error {
	for n := 1; ; n++ {
		var document json.RawMessage
		switch err := documents.Decode(&document); {
		case errors.Is(err, io.EOF) && v.Rows == 0:
			return cli.WithHint("the input has no rows", exportHint)
		case errors.Is(err, io.EOF):
			return nil
		case errors.Is(err, io.ErrUnexpectedEOF):
			return cli.WithHint(fmt.Sprintf("the input is cut off in its document %d", n), "Export it again.")
		case err != nil:
			return cli.WithHint(fmt.Sprintf("document %d of the input is not JSON: %v", n, err), exportHint)
		}
		if err := v.document(document, 0); err != nil {
			return err
		}
	}
}

// document verifies a row, a list of them, or what a page or an account's export has.
func (v *verification) document(document json.RawMessage, depth int) error {
	var list []json.RawMessage
	if json.Unmarshal(document, &list) != nil {
		var object struct {
			client.Query
			Rows, Queries json.RawMessage
		}
		err := json.Unmarshal(document, &object)
		if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && wrong.Field != "" {
			return cli.WithHint(fmt.Sprintf("item %d of the input: %s must not be a JSON %s",
				v.Rows+1, wrong.Field, wrong.Value), "Use the file as it was exported.")
		}
		if err == nil && object.Row != "" {
			return v.row(&object.Query)
		}
		if list = []json.RawMessage{object.Rows, object.Queries}; err != nil || object.Rows == nil &&
			object.Queries == nil {
			depth = maxDepth
		}
	}
	if depth == maxDepth {
		return cli.WithHint(fmt.Sprintf("item %d of the input is not a row with a proof", v.Rows+1), exportHint)
	}
	for _, item := range list {
		if item == nil {
			continue
		}
		if err := v.document(item, depth+1); err != nil {
			return err
		}
	}
	return nil
}

// maxDepth is deeper than any export has rows.
const maxDepth = 6

func (v *verification) row(q *client.Query) error {
	v.Rows++
	row, err := q.Parse()
	if err != nil {
		v.note(&v.Changed, fmt.Sprintf("item %d: %v", v.Rows, err))
		return nil
	}
	roots, err := v.rootsOf(row.Observer.Name)
	if err != nil {
		return err
	}
	name := fmt.Sprintf("row %d of %s (%s): ", row.Event.Sequence, row.Observer.Name, cli.FormatTime(row.Time))
	switch err := audit.Verify(q.ProvenRow, roots.Roots); {
	case q.Node != "" && !describes(q, row):
		v.note(&v.Changed, name+"the summary next to the row does not match it")
	case err == nil:
		v.Proved++
	case errors.Is(err, audit.ErrUnproven):
		v.Recent++
	case errors.Is(err, audit.ErrProofMissing):
		v.note(&v.Unproved, name+err.Error()+": export it again")
	case q.Proof.Entry >= roots.Sizes[q.Proof.Origin]:
		v.note(&v.Unproved, name+"this node's copy of the log does not include its root yet: try again, or ask "+
			"another node")
	default:
		v.note(&v.Changed, name+err.Error())
	}
	return nil
}

// describes reports whether what a person reads of a query is what its row says.
func describes(q *client.Query, row *client.AuditRow) bool {
	m := &row.MIR
	return q.Time.Equal(row.Time) && q.Node == row.Observer.Name && q.Issuer == m.Issuer && q.Name == m.Name &&
		q.Domain == m.Domain && q.Subject == m.Subject && q.Answer == m.Answer && (q.Via == "" || q.Via == m.Peer)
}

func (v *verification) rootsOf(domain string) (roots *log.AuditRoots, err error) {
	if v.roots[domain] == nil {
		v.roots[domain], err = log.ReadAuditRoots(v.cmd, v.node, v.keys, domain)
	}
	if _, ends := errors.AsType[*cli.Exit](err); err != nil && !ends {
		err = cli.Unreachable(fmt.Errorf("the log of %s cannot be verified: %w", domain, err))
	}
	return v.roots[domain], err
}

func (v *verification) note(count *int, finding string) {
	if *count++; *count <= maxNamed {
		v.Findings = append(v.Findings, finding)
	}
}

func (v *verification) finish() (end error) {
	switch v.Result = "ACCEPT"; {
	case v.Changed > 0:
		v.Result, end = "REJECT", cli.Rejected(nil)
	case v.Unproved > 0 || v.Proved == 0:
		v.Result, end = "UNPROVED", cli.Unreachable(nil)
	}
	var err error
	if cli.WantsJSON(v.cmd) {
		err = cli.PrintJSON(v.cmd, v)
	} else {
		err = cli.Print(v.cmd, "%s  %s: %d proved, %d newer than the last root, %d without proof, %d changed\n",
			v.Result, amount.Count(v.Rows, "row"), v.Proved, v.Recent, v.Unproved, v.Changed)
		for _, finding := range v.Findings {
			err = errors.Join(err, cli.Print(v.cmd, "  %s\n", finding))
		}
		if v.Recent > 0 {
			cli.Note(v.cmd, "A row gets its proof within a day, so export the newer rows again later.")
		}
	}
	if err != nil {
		return err
	}
	return end
}
