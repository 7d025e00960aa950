package assertion

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/internal/format/lookupfilter"
	"mirnode/internal/media/labels"
	"mirnode/internal/reading/check"
	"mirnode/internal/reading/gather"
	"mirnode/internal/reading/ownmirror"
	"mirnode/internal/reading/position"
)

// NewLookupCommand returns `mir lookup`.
func NewLookupCommand() *cobra.Command {
	var filter client.Filter
	cmd := &cobra.Command{
		Use:   "lookup (FILE | SHA-256 | ID | LINK | CLAIM | -)...",
		Short: "Look up who has said what about a file, or check a claim",
		Long: "Hashes the file on this machine, and asks a node what has been said about it. In a terminal, it\n" +
			"prints the answer with every warning, the issuers' own words and a link to share. With --verbose, and\n" +
			"in a pipe or a file, every statement follows under \"How we know\". If nothing is on record, it reports\n" +
			"any Content Credentials or IPTC label in the file, without verifying them. The file does not leave\n" +
			"this machine. Several files are looked up in one request if an API key of this node is set up here.\n\n" +
			"Instead of a file, you can give its SHA-256: by itself, as sha256:…, or as a tool printed it\n" +
			"(sha256sum, openssl, certutil, Get-FileHash, …), as an argument or on standard input. Standard input\n" +
			"can also be a list with one SHA-256 on each line. You can also give a look-up link. It gets the\n" +
			"answer of its page, from the link's node unless you name a node or your own mirror.\n\n" +
			"For a picture or a video, content codes are sent too. They find similar files, even if the copy is\n" +
			"cropped, mirrored or an excerpt. Codes of its sound are sent only with --search-sound.\n\n" +
			"If --node names several nodes, the fastest one is asked. Another one is asked if that node is down,\n" +
			"busy or not current. With --json, the member \"answer\" has the sentences and names the node.\n\n" +
			"Each statement that gets a sentence is verified on this machine: its signatures, and that its domain\n" +
			"vouches for the keys. The domain can see that request for its keys. The answer says if a statement\n" +
			"is only the node's word. `mir assertion verify ASSERTION-ID` also checks when it was logged.\n" +
			"With --own-mirror, only that mirror (`mir mirror`) is contacted, and it supplies the keys.\n\n" +
			"If the file is a signed claim, a node's answer with one, or a saved proof, it is verified too, and\n" +
			"--json has the verdict in \"claim\" or \"savedProof\". One claim in the first 64 KiB of any other text\n" +
			"is verified without what surrounds it, and gets \"claimInside\" instead. The node is asked only for\n" +
			"the claim's ID and its domain's keys. For a valid proof of assertions, it is also asked what is on\n" +
			"record about their file, which --json has in \"today\". The exit code still speaks of the file that\n" +
			"you gave.\n\n" +
			"You can also give the ID of a claim or an assertion, a link to one, or a claim's text in quotes, but\n" +
			"not together with files. The exit code is then that of `mir claim verify` or `mir assertion verify`.\n" +
			"For an assertion, the answer about its file comes first.\n\n" +
			"Exit code 0: there are assertions about each file. 1: at least one file has none, which is not\n" +
			"evidence of anything; similar files do not count. 3: no node answers, the search for copies\n" +
			"has failed there, or a statement differs from what was signed.",
		Example: "  mir lookup photo.jpg\n  mir lookup " +
			"2da83c25dd2153bae6876267f091d57e3374a073c6fab84f6fe7bd8622bf61b4 --node https://mir.example.com",
		Args:        cobra.MinimumNArgs(1),
		Annotations: map[string]string{checksSigned: "true", takesHashLists: "true"},
		RunE: func(cmd *cobra.Command, args []string) error {
			for _, flag := range lookupfilter.Names() {
				if cmd.Flags().Changed(flag) && cli.Flag(cmd, flag) == "" { // as from a variable that is not set
					return cli.Misuse(cli.WithHint("--"+flag+" is empty", "Leave it out to see what all issuers say."))
				}
			}
			prove, err := wantsProof(cmd)
			if err != nil {
				return err
			}
			if isPasted(args) {
				return lookUpPasted(cmd, args)
			}
			records, err := recordArguments(args)
			if err != nil {
				return err
			}
			if records != nil {
				return lookUpRecords(cmd, records)
			}
			var questions []*artifact
			for _, arg := range args {
				named, err := lookupArtifacts(cmd, arg)
				if err != nil {
					return err
				}
				questions = append(questions, named...)
			}
			namesSimilar := func(q *artifact) bool { return len(q.link.Matches) > 0 }
			if (prove || filter != client.Filter{}) && slices.ContainsFunc(questions, namesSimilar) {
				cli.Note(cmd, "This link also names similar files, which a filter or a proof leaves out.")
			}
			node, err := lookupClient(cmd, questions)
			if err != nil {
				return err
			}
			if prove {
				return refusalIsNoAnswer(lookUpProved(cmd, node, questions, filter))
			}
			return refusalIsNoAnswer(lookUp(cmd, node, questions, filter))
		},
	}
	addReadFlags(cmd)
	cmd.Flags().StringVar(&filter.Domain, "domain", "", "show only what this verified domain says")
	cmd.Flags().StringVar(&filter.Issuer, "issuer", "", "show only what the issuer with this ID says")
	cli.MarkOtherMeaning(cmd, "issuer")
	cmd.Flags().Bool(flagNoCode, false, "do not look for similar pictures and videos, and send only hashes")
	cmd.Flags().Bool(flagNoKeyLookup, false, "ask no domain for its keys, and take the node's word for them")
	cmd.Flags().Bool(flagSearchSound, false, "also search by a recording's sound; the codes that are sent reveal "+
		"something about what is said")
	cmd.MarkFlagsMutuallyExclusive(flagNoCode, flagSearchSound)
	cmd.Flags().Bool(flagVerbose, false, "in a terminal, add \"How we know\", as output into a pipe or a file always does")
	addProveFlags(cmd)
	cmd.MarkFlagsMutuallyExclusive(flagProve, flagSearchSound)
	cmd.MarkFlagsMutuallyExclusive(flagProve, flagNoKeyLookup)
	return cmd
}

// refusalIsNoAnswer gives a node's refusal exit code 3, because code 1 means that nothing is on record.
func refusalIsNoAnswer(err error) error {
	exit, ok := errors.AsType[*cli.Exit](err)
	if ok && exit.Code == cli.ExitRejected && exit.Err != nil && cli.FaultOf(exit.Err).Refusal != nil {
		return cli.Unreachable(exit.Err)
	}
	return err
}

// lookup is a node's answer about one file.
type lookup struct {
	client.Lookup
	raw    json.RawMessage
	copies gather.Found
	filter client.Filter // that the node applied
	site   string        // the node's URL, for a link to the answer; "" for none
	host   string        // the node's name in the answer's sentences
	signed signedFile    // the verdict on the file's own content
	labels labels.Labels // of the file itself, if nothing is on record

	verified *position.Answer // set by askBest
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
	domains, err := keyLookup(cmd)
	if err != nil {
		return err
	}
	signed := newSignedChecker(cmd, node)
	defer signed.close()
	nothing, first, several := false, "", len(questions) > 1
	files := &asker{wantRecords: several}
	var batch []lookup
	var coverage *client.Coverage
	reach, stop := startLookAhead(cmd, questions)
	defer stop()
	for i, q := range questions {
		reach(i)
		if len(batch) == 0 {
			if batch, err = askBatch(node, questions[i:], filter, files); err != nil {
				return err
			}
		}
		var batched *lookup
		if len(batch) > 0 {
			batched, batch = &batch[0], batch[1:]
		}
		question := q.question(cmd, domains)
		question.Filter = filter
		answer, failed := askBest(cmd, node, q, question, files, batched)
		if failed != nil && cli.WantsJSON(cmd) {
			return failed
		}
		if failed != nil && (answer == nil || len(answer.Assertions) == 0) {
			return cmp.Or(newPrinter(cmd).verdicts(signed.check(&q.signed), q), failed) // a signature needs no node
		}
		coverage = answer.Coverage
		answer.signed = signed.check(&q.signed)
		if len(answer.Assertions) == 0 {
			nothing, answer.labels = true, q.labels(cmd)
		} else if first == "" && answer.Assertions[0].Withheld == nil {
			first = answer.Assertions[0].ID
		}
		if cli.WantsJSON(cmd) {
			err = answer.printJSON(cmd, answer.host, q)
		} else {
			err = newPrinter(cmd).lookup(answer, q, i+1 < len(questions))
		}
		if err := cmp.Or(err, failed); err != nil {
			return err
		}
	}
	if first != "" && several {
		first = "ID, for each ID above"
	}
	noteSource(cmd, node, coverage, first)
	if nothing {
		return cli.Rejected(nil)
	}
	return nil
}

// noteSource says who has answered, and how to check the log entry of the statement id, unless that is "". That
// check asks DNS, so it is not suggested to somebody who uses their own mirror.
func noteSource(cmd *cobra.Command, node *cli.Client, coverage *client.Coverage, id string) {
	if cli.HasOwnMirror(cmd) || (!node.Several() && ownmirror.Is(node.Base.String(), coverage)) {
		cli.Note(cmd, "Answered by your own mirror at %s, and nobody else was asked.", node.Base)
		site := ownmirror.Site(node.Base.String(), coverage)
		cli.Note(cmd, "Opening a link to share tells %s the file.", cli.Printable(site))
		return
	}
	if newPrinter(cmd).short {
		return // the answer's link names the node
	}
	if id != "" && !cli.WantsJSON(cmd) {
		cli.Note(cmd, "To check its log entry too: %s %s", node.Suggested("mir assertion verify"), id)
	}
	issuer.NoteNode(cmd, node)
}

// askBatch asks about the hashes of the next files in one request. It returns no answers if there is only one
// file, or no API key that the node accepts: the files are then asked about one by one, as anyone can.
func askBatch(node *cli.Client, questions []*artifact, filter client.Filter, files *asker) ([]lookup, error) {
	if len(questions) == 1 || node.APIKey == "" {
		return nil, nil
	}
	answers, err := files.ask(node, questions[:min(len(questions), client.MaxHashes)], filter)
	if err != nil && node.APIKey == "" { // the client drops a key that is refused
		return nil, nil
	}
	return answers, err
}

// askAbout returns the answers about files, in their order. One file needs no API key; several in
// one request do.
func askAbout(node *cli.Client, questions []*artifact) ([]lookup, error) {
	return askFiltered(node, questions, client.Filter{}, false)
}

// askFiltered is askAbout for the issuers that the filter selects, optionally with their records.
func askFiltered(node *cli.Client, questions []*artifact, filter client.Filter, records bool) ([]lookup, error) {
	answers := make([]lookup, len(questions))
	if len(questions) == 1 {
		query := url.Values{"hash": {questions[0].hash}}
		if records {
			query.Set("records", "true")
		}
		answer, _, err := cli.Get[lookup](node, "/assertions?"+lookupfilter.Filter(filter).AddTo(query).Encode())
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
			Results  map[string]lookup       `json:"results" answer:"required"`
			Coverage json.RawMessage         `json:"coverage"`
			Records  map[string]client.Proof `json:"records"`
		}](node, http.MethodPost, "/assertions/lookup", struct {
			Hashes  []string `json:"hashes"`
			Records bool     `json:"records,omitzero"`
			lookupfilter.Filter
		}{hashes, records, lookupfilter.Filter(filter)})
		if err != nil {
			return nil, err
		}
		for i, hash := range hashes {
			answers[i] = batch.Results[hash]
			if err := answers[i].addCoverage(batch.Coverage); err != nil {
				return nil, cli.WrongAnswer("its coverage is malformed")
			}
			answers[i].Records = batch.Records
		}
	}
	for i, q := range questions {
		answers[i].filter = filter
		if err := check.Exact(&answers[i].Lookup, q.hash); err != nil {
			return nil, cli.WrongAnswer("%w", err)
		}
	}
	return answers, nil
}
