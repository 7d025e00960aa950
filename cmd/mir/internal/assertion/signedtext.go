package assertion

import (
	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/textfile"
	"mirnode/internal/format/document"
	"mirnode/internal/reading/words"
)

// checksSigned annotates a command that also verifies a file which has a claim, or is a saved proof.
const checksSigned = "checks-signed"

// signedText identifies a file while it is being hashed, so that a pipe works too, and the verdict is about
// the same bytes as the hash.
type signedText struct {
	document.Document
	proof []byte // the whole file, if it is a saved proof
}

// newSignedText identifies a file by its first document.HeadBytes+1 bytes, if the command checks signatures.
func newSignedText(cmd *cobra.Command, head []byte) signedText {
	if cmd.Annotations[checksSigned] == "" {
		return signedText{Document: document.Document{Kind: document.File}}
	}
	return signedText{Document: document.Identify(head)}
}

// Write keeps a saved proof, until it turns out to be too large for one.
func (s *signedText) Write(p []byte) (int, error) {
	if s.Kind != document.Proof {
		return len(p), nil
	}
	s.proof = append(s.proof, p...)
	if len(s.proof) > document.MaxProofBytes {
		*s = signedText{Document: document.Identify(s.proof)}
	}
	return len(p), nil
}

// page returns a saved proof in UTF-8.
func (s *signedText) page() string { return string(textfile.WithLineFeeds(textfile.Decode(s.proof))) }

// noteUnchecked tells the user about claims in a file that a look-up does not verify.
func (s *signedText) noteUnchecked(cmd *cobra.Command, path string) {
	advice := "Ask the sender to attach each claim as a file of its own."
	if s.Kind == document.Several {
		advice = "If it has one claim on each line, run: mir claim verify --ndjson " + cli.ShellQuote(path)
	}
	if s.Kind == document.Several || s.Kind == document.Mention {
		cli.Note(cmd, "%s: %s %s", cli.InputName(path), words.Text("claim.unchecked"), advice)
	}
}
