package assertion

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
	"mirnode/internal/format/sharelink"
)

// verifyInput is what `mir assertion verify` was given.
type verifyInput struct {
	answer []byte    // an answer or a saved proof, or the beginning of a list
	list   io.Reader // nil unless the input is a list of receipts
}

// openToVerify opens a file, or fetches the answer for an ID.
func openToVerify(cmd *cobra.Command, name string) (io.ReadCloser, error) {
	if id, err := assertionArgument(name); err == nil {
		answer, err := fetchToVerify(cmd, id)
		return io.NopCloser(bytes.NewReader(answer)), err
	}
	if _, isVariable := secret.Variable(name); isVariable {
		return textfile.Open(name, proof.MaxSavedBytes)
	}
	in, err := cli.OpenInput(cmd, name)
	if !errors.Is(err, fs.ErrNotExist) {
		return in, err
	}
	hint := "Name a receipt in .mir/receipts, or give an ID, which is assertion_ followed by 64 hex digits."
	if record, found := sharelink.ParseRecord(name); found && record.IsClaim() {
		hint = "To check the claim, run: mir lookup " + cli.ShellQuote(name)
	}
	return nil, cli.WithHint(fmt.Sprintf("%q is neither a file nor an assertion ID", name), hint)
}

func fetchToVerify(cmd *cobra.Command, id string) ([]byte, error) {
	node, err := cli.NewReader(cmd)
	if err != nil {
		return nil, err
	}
	proven, _, err := askAssertion(node, id)
	if err != nil {
		cli.WarnIfRefused(cmd, node, err)
		return nil, err
	}
	cli.WarnOfCoverage(cmd, node)
	return proven.Raw, nil
}

// readToVerify reads a single document whole, but only the beginning of a list. A run's compressed file
// is a list even if it has one receipt, or none.
func readToVerify(name string, in io.Reader) (verifyInput, error) {
	content, isPacked := cli.Unpack(in)
	text := bufio.NewReaderSize(textfile.NewDecoder(content), proof.MaxBundleBytes)
	start, _ := text.Peek(proof.MaxBundleBytes) // the next read repeats an error
	if isPacked || cli.IsList(start) {
		return verifyInput{answer: bytes.Clone(start), list: text}, nil
	}
	answer, err := textfile.ReadAll(text, proof.MaxSavedBytes)
	if err != nil {
		return verifyInput{}, fmt.Errorf("%s: %w", cli.InputName(name), err)
	}
	if len(bytes.TrimSpace(answer)) == 0 {
		return verifyInput{list: bytes.NewReader(nil)}, nil
	}
	return verifyInput{answer: answer}, nil
}
