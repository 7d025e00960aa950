// Package audit has `mir audit` and `mir admin audit`: reading a node's access log, and verifying its
// rows against the node's public log.
package audit

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/internal/base/atomicfile"
)

// rows is where a command reads rows: an organisation's, or as the operator everybody's.
type rows struct {
	path     string
	addFlags func(*cobra.Command)
	connect  func(*cobra.Command) (*cli.Client, error)
}

// NewCommand returns `mir audit`.
func NewCommand() *cobra.Command {
	own := rows{"/audit/events", issuer.AddHomeFlags, issuer.HomeOfKey}
	return cli.Group("audit", "Read your organisation's access log, and verify that it was not rewritten",
		own.newTailCommand(), own.newExportCommand(), newVerifyCommand())
}

// NewAdminCommand returns `mir admin audit`.
func NewAdminCommand() *cobra.Command {
	all := rows{"/admin/audit/events", cli.AddOperatorFlag, cli.NewOperatorClient}
	root := &cobra.Command{
		Use: "root", Short: "Log the root of the access log now, instead of waiting for up to a day",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			operator, err := all.connect(cmd)
			if err != nil {
				return err
			}
			return cli.Show(operator, http.MethodPost, "/admin/audit/root", nil, func(r *client.AuditRoot) error {
				return cli.Print(cmd, "root %s is entry %d of %s\n", r.Root, r.Entry, r.Origin)
			})
		},
	}
	all.addFlags(root)
	return cli.Group("audit", "Read the node's whole access log", all.newTailCommand(), all.newExportCommand(), root)
}

var filters = []struct{ flag, parameter, help string }{
	{"after", "after", "rows later than a time like 2026-02-16T15:30:00Z, or from a day like 2026-02-16 on"},
	{"before", "before", "earlier rows"},
	{"action", "action", `rows of this route, like "POST /resolve"`},
	{"outcome", "outcome", "success or failure"},
	{"category", "category", "api, authentication or configuration"},
	{"key-id", "key", "rows of the API key with this ID"},
	{"account", "account", "rows of the person with this ID"},
	{"subject", "subject", "rows about this subject"},
}

// command completes a command that reads rows, with the filters.
func (r rows) command(cmd *cobra.Command, run func(*cobra.Command, *cli.Client, url.Values) error) *cobra.Command {
	for _, f := range filters {
		cmd.Flags().String(f.flag, "", f.help)
	}
	r.addFlags(cmd)
	cmd.Args = cobra.NoArgs
	cmd.RunE = func(cmd *cobra.Command, _ []string) (err error) {
		query := url.Values{}
		for _, f := range filters {
			value := cli.Flag(cmd, f.flag)
			if value != "" && (f.flag == "after" || f.flag == "before") {
				if value, err = cli.TimeFilter(f.flag, value); err != nil {
					return err
				}
			}
			if err := cli.RefuseSecret("--"+f.flag, value); err != nil {
				return err
			}
			if value != "" {
				query.Set(f.parameter, value)
			}
		}
		node, err := r.connect(cmd)
		if err != nil {
			return err
		}
		return run(cmd, node, query)
	}
	return cmd
}

func (r rows) open(c *cli.Client, query url.Values) (io.ReadCloser, error) {
	return c.Stream(client.Request{Path: r.path, Query: query})
}

func (r rows) newExportCommand() *cobra.Command {
	cmd := r.command(&cobra.Command{
		Use:   "export",
		Short: "Export all rows of the access log, oldest first",
		Long: "Writes the rows in one of three formats:\n\n" +
			"  proofs  one row per line with its proof, for `mir audit verify`\n" +
			"  ndjson  one row per line, byte for byte, for log collectors (Elastic Common Schema)\n" +
			"  csv     for spreadsheets",
	}, r.export)
	cmd.Flags().String("format", "", "proofs, ndjson or csv (default: csv if --out ends with .csv, else proofs)")
	cmd.Flags().String("out", "",
		"new file to write; it is only kept if the export is complete (default: standard output)")
	return cmd
}

func (r rows) export(cmd *cobra.Command, node *cli.Client, query url.Values) error {
	format, path := cli.Flag(cmd, "format"), cli.Flag(cmd, "out")
	if _, err := os.Lstat(path); err == nil && path != cli.StdinName {
		return cli.WithHint(path+" already exists and will not be overwritten",
			"Name another file, because an earlier export is evidence.")
	}
	switch {
	case format == "csv" || format == "" && strings.HasSuffix(strings.ToLower(path), ".csv"):
		query.Set("format", "csv")
	case format == "" || format == "proofs" || format == "ndjson":
		query.Set("format", "ndjson")
		query.Set("proofs", strconv.FormatBool(format != "ndjson"))
	default:
		return fmt.Errorf("--format %q: write proofs, ndjson or csv", format)
	}
	body, err := r.open(node, query)
	if err != nil {
		return node.Explain(err)
	}
	defer body.Close() //nolint:errcheck // it is only read
	write := func(out io.Writer) error {
		if n, err := io.Copy(out, body); err != nil {
			return cli.Unreachable(fmt.Errorf("the export is not complete: %w", err))
		} else if n == 0 {
			cli.Note(cmd, "No row matches.")
		}
		return nil
	}
	if path == "" || path == cli.StdinName {
		return write(cmd.OutOrStdout())
	}
	return atomicfile.Replace(path, 0o600, write)
}

func (r rows) newTailCommand() *cobra.Command {
	var count int
	var follow bool
	cmd := r.command(&cobra.Command{
		Use:   "tail",
		Short: "Show the latest rows of the access log, or follow new ones",
		Long: "Shows who sent which request, and when. With --json, it prints each row on a line, exactly as\n" +
			"the node stores it.",
	}, func(cmd *cobra.Command, node *cli.Client, query url.Values) error {
		if count < 1 || count > 200 {
			return cli.WithHint("--lines must be a number from 1 to 200", "`mir audit export` writes all rows.")
		}
		query.Set("format", "ndjson")
		query.Set("order", "newest")
		query.Set("limit", strconv.Itoa(count))
		var last []string
		if err := r.read(node, query, func(row string) error { last = append(last, row); return nil }); err != nil {
			return node.Explain(err)
		}
		for _, row := range slices.Backward(last) {
			if err := printRow(cmd, query, row); err != nil {
				return node.Explain(err)
			}
		}
		if follow {
			return r.follow(cmd, node, query)
		}
		return nil
	})
	cmd.Flags().IntVarP(&count, "lines", "n", 20, "how many rows to show")
	cmd.Flags().BoolVarP(&follow, "follow", "f", false, "keep following until interrupted, even if the node restarts")
	return cmd
}

func (r rows) follow(cmd *cobra.Command, node *cli.Client, query url.Values) error {
	query.Del("order")
	query.Del("limit")
	query.Set("follow", "true")
	for {
		err := r.read(node, query, func(row string) error { return printRow(cmd, query, row) })
		if client.Final(err) {
			return node.Explain(err)
		}
		if !cli.Sleep(cmd.Context(), 2*time.Second) {
			return nil
		}
		cli.Note(cmd, "no connection to %s: trying again", node.Base.Host)
	}
}

// read passes whole rows to take.
func (r rows) read(node *cli.Client, query url.Values, take func(row string) error) error {
	body, err := r.open(node, query)
	if err != nil {
		return err
	}
	defer body.Close() //nolint:errcheck // it is only read
	for lines := bufio.NewReaderSize(body, 64<<10); err == nil; {
		var line []byte
		if line, err = lines.ReadSlice('\n'); err == nil && len(line) > 1 {
			err = take(string(line[:len(line)-1]))
		}
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// printRow prints a row, and moves the query's cursor behind it.
func printRow(cmd *cobra.Command, query url.Values, text string) error {
	row, err := client.ProvenRow{Row: text}.Parse()
	if err != nil {
		return fmt.Errorf("%w: %w", client.ErrAnswer, err)
	}
	query.Set("cursor", strconv.FormatUint(row.Event.Sequence+1, 10))
	m := &row.MIR
	switch {
	case cli.WantsJSON(cmd):
		return cli.PrintRaw(cmd, []byte(text))
	case m.Omitted > 0:
		return cli.Print(cmd, "%s  %d requests were not recorded\n", cli.FormatTime(row.Time), m.Omitted)
	}
	return cli.Print(cmd, "%s  %d  %-16s  %s\n", cli.FormatTime(row.Time), row.HTTP.Response.Status,
		cmp.Or(m.Key, row.User.ID, row.User.Name, m.Peer, "unknown"),
		strings.TrimSpace(row.Event.Action+"  "+m.Target+m.Subject+"  "+m.Answer))
}
