package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"strconv"
	"strings"
	"unicode"

	"github.com/spf13/cobra"
	"golang.org/x/text/width"

	"mirnode/client"
	"mirnode/internal/base/amount"
	"mirnode/internal/format/reply"
	"mirnode/internal/reading/words"
)

const (
	// maxListLimit is the largest page that a node returns.
	maxListLimit = 200
	// maxEmptyPages bounds how many pages without a record are read in a row. A node may search far
	// before it finds one, but a faulty node must not keep the client busy for ever.
	maxEmptyPages = 1_000
)

// List describes a command that lists a node's records, and has its flags.
type List struct {
	Noun   string // a record: "claim"
	Header string // of the table

	limit  int
	all    bool
	cursor string
}

// AddFlags adds the flags that choose the pages.
func (l *List) AddFlags(cmd *cobra.Command) {
	cmd.Flags().IntVar(&l.limit, "limit", 50, fmt.Sprintf("%ss per page, at most %d", l.Noun, maxListLimit))
	cmd.Flags().StringVar(&l.cursor, "cursor", "", "continue after an earlier page")
	cmd.Flags().BoolVar(&l.all, "all", false, "list all pages, not only the first")
}

// PrintList prints one page, or all: each as the node answers it with --json, else as rows of a
// table. read returns the rows of a page and the cursor of the next one, "" for none.
func PrintList[T any](
	l *List, c *Client, path string, query url.Values, read func(*T) (rows [][]string, next string, err error),
) error {
	if l.limit < 1 || l.limit > maxListLimit {
		return WithHint(fmt.Sprintf("--limit %d: a page has 1 to %d %ss", l.limit, maxListLimit, l.Noun),
			"--all lists all pages.")
	}
	if l.all && !c.cmd.Flags().Changed("limit") {
		l.limit = maxListLimit
	}
	query.Set("limit", strconv.Itoa(l.limit))
	header, cursor := l.Header, l.cursor
	used := reply.Cursors{}
	for count, empty := 0, 0; ; {
		if cursor != "" {
			query.Set("cursor", cursor)
		}
		page, raw, err := Get[T](c, path+"?"+query.Encode())
		if err != nil {
			return err
		}
		rows, next, err := read(page)
		if err != nil {
			return err
		}
		if err := used.Advance(cursor, next); err != nil {
			return WrongAnswer("%w", err)
		}
		if WantsJSON(c.cmd) {
			err = PrintUnambiguous(c.cmd, raw)
		} else {
			err = PrintTable(c.cmd, header, rows)
		}
		if err != nil {
			return err
		}
		if cursor == l.cursor {
			noteBlocks(c.cmd, raw)
		}
		count += len(rows)
		if empty++; len(rows) > 0 {
			header, empty = "", 0
		}
		switch {
		case next == "":
			Note(c.cmd, "%s.", amount.Count(count, l.Noun))
			return nil
		case !l.all:
			Note(c.cmd,
				"%s, and there are more: add --all, or --cursor %s", amount.Count(count, l.Noun), ShellQuote(next))
			return nil
		case empty == maxEmptyPages:
			return WrongAnswer("%d pages in a row without a %s", empty, l.Noun)
		}
		cursor = next
	}
}

// noteBlocks says why a page may be incomplete, if the node's operator has blocked some of its records.
func noteBlocks(cmd *cobra.Command, page []byte) {
	var answer struct{ Blocked []client.Block }
	_ = json.Unmarshal(page, &answer) // the page has been decoded before
	NoteBlocks(cmd, answer.Blocked)
}

// NoteBlocks says whose records an answer lacks, and why.
func NoteBlocks(cmd *cobra.Command, blocks []client.Block) {
	for i := range blocks {
		Note(cmd, "%s", words.BlockNotice(&blocks[i], "this node"))
	}
}

// PrintTable prints rows in columns, with "-" for empty cells. The header, in which tabs separate
// the columns, is left out if it is "" or there are no rows.
func PrintTable(cmd *cobra.Command, header string, rows [][]string) error {
	var lines [][]string
	if header != "" && len(rows) > 0 {
		lines = append(lines, strings.Split(header, "\t"))
	}
	for _, row := range rows {
		line := make([]string, len(row))
		for i, cell := range row {
			line[i] = OrDash(Printable(cell))
		}
		lines = append(lines, line)
	}
	var widths []int
	for _, line := range lines {
		widths = append(widths, make([]int, max(0, len(line)-len(widths)))...)
		for i, cell := range line {
			widths[i] = max(widths[i], columnWidth(cell))
		}
	}
	b := new(strings.Builder)
	for _, line := range lines {
		for i, cell := range line[:len(line)-1] {
			b.WriteString(cell + strings.Repeat(" ", widths[i]-columnWidth(cell)+2))
		}
		b.WriteString(line[len(line)-1] + "\n")
	}
	_, err := io.WriteString(cmd.OutOrStdout(), b.String())
	return err
}

// columnWidth returns how many cells a terminal usually takes for a text. Unlike Cells, it may be
// too low.
func columnWidth(text string) int {
	cells := 0
	for _, r := range text {
		switch kind := width.LookupRune(r).Kind(); {
		case unicode.In(r, unicode.Mn, unicode.Me):
		case kind == width.EastAsianWide, kind == width.EastAsianFullwidth:
			cells += 2
		default:
			cells++
		}
	}
	return cells
}
