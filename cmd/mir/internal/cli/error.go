package cli

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/base/secret"
	"mirnode/protocol"
)

// Fault is an error for people. With --json it is printed as an object with the members of a node's
// errors.
type Fault struct {
	File     string        `json:"file,omitzero"` // which of several files it is about; the text names it itself
	Message  string        `json:"error"`
	Hint     string        `json:"hint,omitzero"`
	Code     protocol.Code `json:"code,omitzero"`
	Reason   string        `json:"reason,omitzero"`   // of an erasure
	ErasedAt time.Time     `json:"erasedAt,omitzero"` // of an erasure

	Refusal *client.Error `json:"-"` // the node's answer; nil if the error is not a node's

	needsOtherKey bool // the commands in the hint would refuse the API key that the user has named
}

// Error returns the message and, on its own line, the hint.
func (f *Fault) Error() string {
	text := f.Message
	if f.Code != "" {
		text = (&protocol.Error{Code: f.Code, Message: f.Message}).Error()
	}
	if f.Reason != "" {
		text += "\n     reason: " + f.Reason
	}
	if f.Hint != "" {
		text += "\n     " + f.Hint
	}
	return text
}

// WithHint returns an error with a hint how to fix it. The hint may be empty.
func WithHint(message, hint string) error { return &Fault{Message: message, Hint: hint} }

// RejectInvalid returns exit code 1 for input that breaks the protocol's rules. It returns other
// errors unchanged.
func RejectInvalid(err error) error {
	if e, ok := errors.AsType[*protocol.Error](err); ok {
		return Rejected(&Fault{Message: e.Message, Hint: e.Hint, Code: e.Code})
	}
	return err
}

// PrintError writes an error to the command's error stream, as JSON if the user has asked for that.
func PrintError(cmd *cobra.Command, err error) {
	WriteError(cmd.ErrOrStderr(), cmd, err, WantsJSON(cmd))
}

// WriteError writes a command's error. Text from others is made printable. Secrets that were passed as names
// are blanked, since error streams are kept in logs.
func WriteError(w io.Writer, cmd *cobra.Command, err error, asJSON bool) {
	if asJSON {
		f := *FaultOf(err)
		f.Message, f.Hint = secret.Blank(f.Message), secret.Blank(f.Hint)
		// there is no other stream to report a failure to
		_ = WriteJSON(w, f)
		return
	}
	text := err.Error()
	fault, isFault := errors.AsType[*Fault](err)
	if !isFault {
		fault = FaultOf(err)
	}
	if !strings.Contains(text, fault.Hint) && !isFault {
		text += "\n     " + fault.Hint
	}
	for i, line := range strings.Split(secret.Blank(suggestedInError(cmd, fault, text)), "\n") {
		lead := ""
		if i == 0 {
			lead = "mir: "
		}
		fmt.Fprintln(w, lead+Printable(line))
	}
}

// FaultOf returns err as a *Fault, with the hint of the error that it wraps.
func FaultOf(err error) *Fault {
	if f, ok := errors.AsType[*Fault](err); ok && f.Error() == err.Error() {
		return f
	}
	f := &Fault{Message: err.Error()}
	if e, ok := errors.AsType[*protocol.Error](err); ok {
		f.Hint = e.Hint
	}
	return f
}
