package assertion

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/words"
)

// NewLookupCommand returns `mir lookup`.
func NewLookupCommand() *cobra.Command {
	var retryFor time.Duration
	var filter client.Filter
	cmd := &cobra.Command{
		Use:   "lookup (FILE | SHA-256 | LINK | -)...",
		Short: "Look up who has said what about a file",
		Long: "Hashes the file on this machine, and asks a node for assertions about it. It shows the issuer, the\n" +
			"date, how the issuer is verified, and who confirms its key. Issuers with a verified domain come\n" +
			"first, and revoked assertions last. The file does not leave this machine. Several files are looked\n" +
			"up in one request if an API key of this node is set up here.\n\n" +
			"Instead of a file, you can give its SHA-256: by itself, as sha256:…, or as a tool printed it\n" +
			"(sha256sum, openssl, certutil, Get-FileHash, …), as an argument or on standard input. You can also\n" +
			"give a look-up link. Its hash is looked up at the link's node, unless --node or MIR_NODE names a\n" +
			"node.\n\n" +
			"For a picture or a video, content codes are sent too. They find similar files, even if the copy is\n" +
			"cropped, mirrored or an excerpt.\n\n" +
			"A node verifies what it returns, but you need not trust it: `mir assertion verify ASSERTION-ID`\n" +
			"verifies an assertion here.\n\n" +
			"Exit code 0: there are assertions about each file. 1: at least one file has none, which is not\n" +
			"evidence of anything. 3: the node does not answer.",
		Example: "  mir lookup photo.jpg\n  mir lookup " +
			"2da83c25dd2153bae6876267f091d57e3374a073c6fab84f6fe7bd8622bf61b4 --node https://mir.example.com",
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			for _, flag := range []string{"domain", "issuer"} {
				if cmd.Flags().Changed(flag) && cli.Flag(cmd, flag) == "" { // as from a variable that is not set
					return cli.Misuse(cli.WithHint("--"+flag+" is empty", "Leave it out to see what all issuers say."))
				}
			}
			prove, err := wantsProof(cmd)
			if err != nil {
				return err
			}
			var questions []*artifact
			for _, arg := range args {
				q, err := lookupArtifact(cmd, arg)
				if err != nil {
					return err
				}
				questions = append(questions, q)
			}
			node, err := lookupClient(cmd, questions)
			if err != nil {
				return err
			}
			node.Patience = retryFor
			if prove {
				return lookUpProved(cmd, node, questions, filter)
			}
			return lookUp(cmd, node, questions, filter)
		},
	}
	addReadFlags(cmd)
	cmd.Flags().DurationVar(&retryFor, "retry-for", time.Minute, "how long to wait for a busy node, for each request")
	cmd.Flags().StringVar(&filter.Domain, "domain", "", "show only what this verified domain says")
	cmd.Flags().StringVar(&filter.Issuer, "issuer", "", "show only what the issuer with this ID says")
	cmd.Flags().Bool(flagNoCode, false, "do not look for similar pictures and videos, and send only hashes")
	addProveFlags(cmd)
	return cmd
}

// lookup is a node's answer about one file.
type lookup struct {
	client.Lookup
	raw     json.RawMessage
	similar client.Similar
	filter  client.Filter // that the node applied
}

// UnmarshalJSON also keeps the answer as it is.
func (l *lookup) UnmarshalJSON(data []byte) error {
	l.raw = bytes.Clone(data)
	return json.Unmarshal(data, &l.Lookup)
}

// addCoverage gives one answer of a batch the coverage that the batch states once.
func (l *lookup) addCoverage(coverage json.RawMessage) error {
	object, whole := bytes.CutSuffix(l.raw, []byte("}"))
	if coverage == nil || !whole {
		return nil
	}
	return l.UnmarshalJSON(slices.Concat(object, []byte(`,"coverage":`), coverage, []byte("}")))
}

// lookUp looks up all files, and prints each answer at once.
func lookUp(cmd *cobra.Command, node *cli.Client, questions []*artifact, filter client.Filter) error {
	nothing, first, several := false, "", len(questions) > 1
	for len(questions) > 0 {
		n := 1
		if node.APIKey != "" {
			n = min(len(questions), client.MaxHashes)
		}
		answers, err := askFiltered(node, questions[:n], filter)
		if n > 1 && node.APIKey == "" && err != nil {
			continue // the node refuses the API key: continue one by one, as anyone can
		}
		if err != nil {
			return err
		}
		for i, answer := range answers {
			if err := answer.addSimilar(cmd, node, questions[i]); err != nil {
				return err
			}
			sortForDisplay(answer.Assertions, answer.Conflicts)
			if len(answer.Assertions) == 0 {
				nothing = true
			} else if first == "" && answer.Assertions[0].Withheld == nil {
				first = answer.Assertions[0].ID
			}
			if cli.WantsJSON(cmd) {
				err = printWith(cmd, answer.raw, [2]string{"file", questions[i].path})
			} else {
				err = answer.print(cmd.OutOrStdout(), node.Base.Host, questions[i], i+1 < len(questions))
			}
			if err != nil {
				return err
			}
		}
		questions = questions[n:]
	}
	if first != "" && !cli.WantsJSON(cmd) {
		if several {
			first = "ID, for each ID above"
		}
		cli.Note(cmd, "To verify it here: mir assertion verify%s %s", sameNodeFlags(cmd, node), first)
	}
	issuer.NoteNode(cmd, node)
	if nothing {
		return cli.Rejected(nil)
	}
	return nil
}

// askAbout returns the answers about files, in their order. One file needs no API key; several in
// one request do.
func askAbout(node *cli.Client, questions []*artifact) ([]lookup, error) {
	return askFiltered(node, questions, client.Filter{})
}

// filterQuery returns a filter as further parameters of a query.
func filterQuery(filter client.Filter) (query string) {
	if filter.Domain != "" {
		query += "&domain=" + url.QueryEscape(filter.Domain)
	}
	if filter.Issuer != "" {
		query += "&issuer=" + url.QueryEscape(filter.Issuer)
	}
	return query
}

// askFiltered is askAbout for the issuers that the filter selects.
func askFiltered(node *cli.Client, questions []*artifact, filter client.Filter) ([]lookup, error) {
	answers := make([]lookup, len(questions))
	if len(questions) == 1 {
		answer, _, err := cli.Get[lookup](node, "/assertions?hash="+questions[0].hash+filterQuery(filter))
		if err != nil {
			return nil, err
		}
		answers[0] = *answer
	} else {
		hashes := make([]string, len(questions))
		for i, q := range questions {
			hashes[i] = q.hash
		}
		batch, _, err := cli.Send[struct {
			Results  map[string]lookup `json:"results"`
			Coverage json.RawMessage   `json:"coverage"`
		}](node, http.MethodPost, "/assertions/lookup", struct {
			Hashes []string `json:"hashes"`
			Domain string   `json:"domain,omitempty"`
			Issuer string   `json:"issuer,omitempty"`
		}{hashes, filter.Domain, filter.Issuer})
		if err != nil {
			return nil, err
		}
		for i, hash := range hashes {
			answers[i] = batch.Results[hash]
			if err := answers[i].addCoverage(batch.Coverage); err != nil {
				return nil, cli.WrongAnswer("its coverage is malformed")
			}
		}
	}
	for i, q := range questions {
		answers[i].filter = filter
		if answers[i].ArtifactHash != q.hash {
			return nil, cli.WrongAnswer("it contains nothing about %s", q.hash)
		}
		if err := checkIDs(answers[i].Assertions...); err != nil {
			return nil, err
		}
	}
	return answers, nil
}

// print writes the answer as text. The assertions are sorted for display. A blank line follows if
// there is more.
func (l *lookup) print(out io.Writer, node string, q *artifact, more bool) error {
	page := cli.NewPage(out)
	if q.path != q.hash {
		page.Text(page.Bold(cli.Printable(q.path)))
	}
	page.Text(q.hash)
	reading, alike := words.ReadAsked(&l.Lookup, &l.similar, node, strings.ToLower(l.filter.Domain))
	if reading.State == words.None && l.filter != (client.Filter{}) && !l.Coverage.Incomplete() {
		reading.Headline = words.Sentence{{Text: words.Text("state.none.filtered")}}
	}
	page.Line()
	describeReading(page, reading)
	if checked := words.Checked(&l.similar); checked != "" {
		page.Text(checked)
	}
	for i := range alike {
		describeLikeness(page, &alike[i])
	}
	switch {
	case reading.State == words.Disagree:
		page.Text("\n" +
			page.Red("CONFLICT: the assertions about this file contradict each other. Read who says what."))
	case l.Conflicts && len(l.Assertions) == 0:
		page.Text("\nCONFLICT: other issuers contradict each other. To read what they say, remove the filter.")
	case l.Conflicts:
		page.Text("\nCONFLICT: other assertions contradict the headline, but do not replace it.")
	}
	ended := false
	for i := range l.Assertions {
		a := &l.Assertions[i]
		if a.Revoked && !ended {
			ended = true
			page.Text("\n" + page.Dim("No longer active:"))
		}
		page.Line()
		describe(page, a, node)
	}
	if l.Truncated {
		rest := "There are more assertions."
		if l.More > 0 {
			rest = words.Count("lookup.more", l.More)
		}
		page.Text("\n" + page.Bold(rest+" The cursor in --json continues the list."))
	}
	if reading.State == words.Similar {
		l.Guidance = l.similar.Guidance
	}
	if len(l.Blocked) > 0 {
		l.Guidance = beforeBlocks(l.Guidance)
	}
	if l.Guidance != "" {
		page.Text("\n" + cli.Printable(l.Guidance))
	}
	if more {
		page.Line()
	}
	return page.Print()
}

// beforeBlocks returns the sentences of a node's guidance before the first one about blocks. That
// sentence refers to a member of the JSON answer, and the reading has already described the blocks.
func beforeBlocks(guidance string) string {
	before, _, found := strings.Cut(guidance, "blocked")
	if !found {
		return guidance
	}
	return before[:strings.LastIndex(before, ". ")+1]
}

// describeReading writes the headline, and what must be read with it.
func describeReading(page *cli.Page, r *words.Reading) {
	lines := append([]words.Sentence{r.Headline}, r.Cautions...)
	for _, added := range r.Additions {
		lines = append(append(lines, added.Says), added.Cautions...)
	}
	for _, line := range slices.Concat(lines, r.Bylines) {
		page.Sentence(issuer.Spans(page, line)...)
	}
	page.Text(strings.TrimSpace(r.Caveat + " " + r.Others))
}
