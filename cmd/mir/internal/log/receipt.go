package log

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/internal/base/textfile"
	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
	"mirnode/translog"
)

// maxReceiptInput bounds a receipt: the text, or a node's answer that contains it.
const maxReceiptInput = 4 * translog.MaxReceiptBytes

// NewReceiptCommand returns `mir receipt`.
func NewReceiptCommand() *cobra.Command {
	return cli.Group("receipt", "Verify nodes' receipts", newReceiptVerifyCommand())
}

func newReceiptVerifyCommand() *cobra.Command {
	var claim string
	cmd := &cobra.Command{
		Use:   "verify [RECEIPT|-]",
		Short: "Verify a receipt against the node's published key",
		Long: "A receipt is a node's promise to keep a record: the entry in the node's log, the inclusion proof,\n" +
			"and the log's checkpoint (C2SP tlog-proof). It is verified here with the node's public key alone.\n" +
			"The command checks the signature, the proof and the entry. With --claim, it also checks that the\n" +
			"entry is about that claim. With --" + cli.FlagLogKey +
			" it works offline.\n" +
			"Otherwise, it looks up the key in the node's domain.\n\n" +
			"The input is the receipt itself, or the JSON answer of POST /claims or GET /log/proof that " +
			"contains\n" +
			"it. For a list of answers, as `mir claim submit` writes it, every receipt is verified. --claim " +
			"then\n" +
			"names the list of claims, each of which must have a receipt.\n\n" +
			"Exit code 0: the receipt is valid. 1: it is not. 3: the key cannot be looked up now.",
		Example: `  mir receipt verify claim.tlog-proof --claim claim.json --key node1.example.com/mir+5f3c1a90+AQkN…
  mir claim submit --json claim.json > answer.json && mir receipt verify answer.json --claim claim.json`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			keys, err := keysource.NewLogKeys(cmd)
			if err != nil {
				return err
			}
			defer keys.Close()
			name := cli.InputArgument(args)
			in, err := cli.OpenInput(cmd, name)
			if err != nil {
				return err
			}
			defer in.Close() //nolint:errcheck // a file that was only read
			content, isPacked := cli.Unpack(in)
			text := bufio.NewReaderSize(textfile.NewReader(content), maxReceiptInput)
			start, _ := text.Peek(maxReceiptInput) // reading it again reports what is wrong with it
			if first, _, _ := bytes.Cut(start, []byte("\n")); (isPacked || cli.IsList(start)) && isOfAssertion(first) {
				return cli.WithHint(cli.InputName(name)+" has the receipts of assertions, not of claims",
					"To verify them, run: mir assertion verify "+cli.ShellQuote(name))
			}
			if cli.IsList(start) || (mayBeAnswers(start) && holdsList(claim)) {
				return verifyReceipts(cmd, keys, text, name, claim)
			}
			data, err := textfile.ReadBounded(text, maxReceiptInput)
			if err != nil {
				return fmt.Errorf("%s: %w", cli.InputName(name), err)
			}
			var document *protocol.Claim
			if claim != "" {
				if document, err = readClaim(cmd, claim); err != nil {
					return err
				}
			}
			report := new(receiptReport)
			err = report.verify(cmd, keys, data, document)
			var end *cli.Exit
			report.Verdict, end = cli.VerdictOf(err)
			return cli.Finish(cmd, end, report,
				func(out io.Writer) *cli.Page { return report.page(out, name) })
		},
	}
	cmd.Flags().StringVar(&claim, "claim", "",
		"file of the claim that the receipt should be about, or of the list of claims")
	keysource.AddLogKeyFlags(cmd)
	keysource.AddPolicyFlag(cmd)
	cli.AddOwnMirrorFlag(cmd)
	return cmd
}

// isOfAssertion reports whether some JSON is the receipt of an assertion.
func isOfAssertion(data []byte) bool {
	var answer struct{ Receipt, Assertion, Proof json.RawMessage }
	return json.Unmarshal(data, &answer) == nil && answer.Receipt == nil && answer.Assertion != nil && answer.Proof != nil
}

// mayBeAnswers reports whether an input could be a list of answers that ends before its second one.
func mayBeAnswers(start []byte) bool {
	start = bytes.TrimSpace(start)
	return len(start) == 0 || start[0] == '{'
}

// holdsList reports whether a regular file contains a list. It reads no pipe, since that works only once.
func holdsList(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close() //nolint:errcheck // a file that was only read
	start, err := io.ReadAll(io.LimitReader(textfile.NewReader(file), maxReceiptInput))
	return err == nil && cli.IsList(start)
}

// verifyReceipts verifies the receipts of a list of answers. claims names the file of their claims, "" for
// none.
func verifyReceipts(cmd *cobra.Command, keys *keysource.LogKeys, answers io.Reader, name, claims string) error {
	l := &receiptList{cmd: cmd, keys: keys, answers: cli.NewDocuments(answers)}
	if claims != "" {
		in, err := cli.OpenInput(cmd, claims)
		if err != nil {
			return err
		}
		defer in.Close() //nolint:errcheck // a file that was only read
		l.claims = cli.NewDocuments(textfile.NewReader(in))
	}
	return l.run(name)
}

// readClaim reads a claim from a file.
func readClaim(cmd *cobra.Command, name string) (*protocol.Claim, error) {
	document, err := cli.ReadDocument(cmd, name)
	if err != nil {
		return nil, err
	}
	claim, err := protocol.ParseClaim(document)
	if err != nil {
		return nil, cli.RejectInvalid(err)
	}
	return claim, nil
}

// reportedEntry is a log's entry in a report.
type reportedEntry struct {
	IngestedAt time.Time     `json:"ingestedAt"`
	Kind       protocol.Kind `json:"kind"`
	Record     string        `json:"record"`
}

// receiptReport is the result of checking a receipt.
type receiptReport struct {
	cli.Verdict
	Origin    string                       `json:"origin,omitzero"`
	Index     *uint64                      `json:"index,omitzero"`
	Entry     *reportedEntry               `json:"entry,omitzero"`
	ClaimID   string                       `json:"claimId,omitzero"` // of --claim, if the entry is about it
	Size      uint64                       `json:"size,omitzero"`    // of the signed checkpoint
	Root      string                       `json:"root,omitzero"`
	Key       *keysource.ReportedLogKey    `json:"key,omitzero"`
	Cosigners []keysource.ReportedCosigner `json:"cosigners,omitzero"`
}

// verify makes the checks. The error is a *cli.Rejection, or says why there is no verdict.
func (r *receiptReport) verify(
	cmd *cobra.Command, keys *keysource.LogKeys, data []byte, claim *protocol.Claim,
) error {
	text, err := receiptText(data)
	if err != nil {
		return err
	}
	receipt, err := translog.ParseReceipt(text)
	if err != nil {
		return &cli.Rejection{
			Fault: "form", Message: err.Error(), Hint: "A receipt starts with the line c2sp.org/tlog-proof@v1, " +
				"and must be byte for byte the original.",
		}
	}
	if r.Origin, err = translog.NoteOrigin(receipt.Checkpoint); err != nil {
		return &cli.Rejection{Fault: "form", Message: err.Error()}
	}
	key, v, checkpoint, err := keys.Verify(cmd.Context(), r.Origin, receipt.Checkpoint)
	if err != nil {
		return err
	}
	r.Key, r.Size, r.Root = key.Reported(r.Origin), checkpoint.Size, hex.EncodeToString(checkpoint.Root[:])
	if r.Cosigners, err = keys.Cosigners(cmd.Context(), checkpoint); err != nil {
		return err
	}
	for _, given := range keys.GivenCosigners {
		if len(checkpoint.Cosigners(given.Verifiers)) == 0 {
			cli.Note(cmd, "warning: this receipt has no cosignature of %s", given.Verifiers[0].Name())
		}
	}
	entry, _, err := receipt.Verify(v)
	if err != nil {
		fault := "proof"
		if errors.Is(err, translog.ErrMalformed) {
			fault = "form"
		}
		return &cli.Rejection{Fault: fault, Message: err.Error()}
	}
	r.Index, r.Entry = &receipt.Index, &reportedEntry{entry.IngestedAt, entry.Kind, hex.EncodeToString(entry.Record[:])}
	if keyend.Published(key.Key).At(entry.IngestedAt) != "" {
		return &cli.Rejection{
			Fault:   "key",
			Message: fmt.Sprintf("the key expired at %s, before the entry was made", cli.FormatTime(key.Key.Expires)),
		}
	}
	if err := keys.CheckPolicy(checkpoint, "A new receipt has no cosignatures. After a few minutes, get it again "+
		"from the log's own node: GET /log/proof?id="+r.Entry.Record); err != nil {
		return err
	}
	if claim == nil {
		return nil
	}
	if err := checkAbout(entry, claim, data); err != nil {
		return err
	}
	r.ClaimID = claim.ID()
	return nil
}

// receiptText finds the receipt in the input: the text itself, or a member of a JSON document.
func receiptText(data []byte) ([]byte, error) {
	data = bytes.TrimSpace(data)
	if len(data) == 0 {
		return nil, &cli.Rejection{Fault: "form", Message: "the input is empty"}
	}
	if data[0] != '{' {
		return translog.ReceiptText(data), nil
	}
	var answer struct {
		Receipt string `json:"receipt"`
		Error   string `json:"error"`
		Hint    string `json:"hint"`
		Status  int    `json:"status"`
	}
	err := json.Unmarshal(data, &answer)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok && syntax.Offset >= int64(len(data)) {
		return nil, &cli.Rejection{
			Fault: "form", Message: "the JSON is cut off", Hint: "Get the whole answer: submitting a claim again is " +
				"harmless, and returns the receipt.",
		}
	}
	if answer.Receipt == "" && isOfAssertion(data) {
		return nil, &cli.Rejection{
			Fault: "form", Message: "this is the receipt of an assertion, not of a claim",
			Hint: "Verify it with: mir assertion verify FILE",
		}
	}
	if answer.Receipt == "" && answer.Error != "" {
		what := "this is an error, not a receipt: "
		if answer.Status != 0 { // a result of a list
			what = "the claim was not accepted, so it has no receipt: "
		}
		return nil, &cli.Rejection{
			Fault: "form", Message: what + answer.Error, Hint: cli.Printable(cli.InCommands(answer.Hint)),
		}
	}
	if err != nil || answer.Receipt == "" {
		return nil, &cli.Rejection{
			Fault: "form", Message: "the JSON contains no receipt",
			Hint: `A node that keeps a log answers a submission with a member "receipt".`,
		}
	}
	return []byte(answer.Receipt), nil
}

// page returns the report as text.
func (r *receiptReport) page(out io.Writer, name string) *cli.Page {
	page := r.Verdict.Page(out, name)
	r.describe(page)
	return page
}

// describe adds what the receipt has shown to a page.
func (r *receiptReport) describe(page *cli.Page) {
	if r.Entry != nil {
		page.Addf("entry", "%d of %s, a %s accepted at %s", *r.Index, r.Origin, r.Entry.Kind,
			r.Entry.IngestedAt.Format(time.RFC3339Nano))
		page.Add("record", r.Entry.Record)
	}
	page.Add("claim", r.ClaimID)
	if r.Key != nil {
		page.Addf("signed", "a checkpoint of %s, by the key %s", cli.EntryCount(r.Size), r.Key.Fingerprint)
		page.Add("found", r.Key.Found())
	}
	for _, c := range r.Cosigners {
		page.Add("cosigned", "by "+c.String())
	}
}
