package claim

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
)

const flagRefusedFile = "refused-file"

// refusals collects the events of a list that were refused, by reason.
type refusals struct {
	cmd     *cobra.Command
	file    string // gets the refused events; "" for none
	heading []byte // its first line

	count   int
	reasons cli.Reasons
	out     *os.File
}

// refusedLine is the report on a refused event with --json.
type refusedLine struct {
	Line    int           `json:"line"`
	Message string        `json:"error"`
	Hint    string        `json:"hint,omitzero"`
	Code    protocol.Code `json:"code,omitzero"`
}

// add notes a refused event.
func (r *refusals) add(e *signedEvent) error {
	r.count++
	if err := r.keep(e.written()); err != nil {
		return err
	}
	fault := cli.FaultOf(atPosition(e.where, e.fault))
	if cli.WantsJSON(r.cmd) {
		return cli.WriteJSON(r.cmd.ErrOrStderr(), refusedLine{e.line, fault.Message, fault.Hint, fault.Code})
	}
	r.reasons.Add(strings.TrimPrefix(fault.Message, e.position()), fault, e.lines())
	return nil
}

// keep writes a refused event to the file. The file must not exist yet.
func (r *refusals) keep(text []byte) error {
	if r.file == "" {
		return nil
	}
	if r.out == nil {
		out, err := os.OpenFile(r.file, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
		if err != nil {
			return fmt.Errorf("--%s: %w", flagRefusedFile, err)
		}
		r.out = out
		if len(r.heading) > 0 {
			text = append(append(append([]byte{}, r.heading...), '\n'), text...)
		}
	}
	_, err := r.out.Write(append(append([]byte{}, text...), '\n'))
	return err
}

// report prints why events were refused, and closes the file.
func (r *refusals) report(signed int) error {
	if r.count == 0 {
		return nil
	}
	advice := "Correct them, and sign the list again."
	if signed > 0 {
		advice = "Correct them, and sign the list again. The other events produce the same claims, which a node " +
			"stores only once."
	}
	var err error
	if r.out != nil {
		err = r.out.Close()
		advice = fmt.Sprintf("They are in %s. Correct that file, and sign it on its own.", r.file)
	}
	if cli.WantsJSON(r.cmd) {
		return err
	}
	r.reasons.Print(r.cmd)
	if !DryRun(r.cmd) {
		cli.Note(r.cmd, "%s signed, %d refused. %s", amount.Count(signed, "claim"), r.count, advice)
	}
	return err
}
