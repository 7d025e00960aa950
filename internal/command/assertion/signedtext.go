package assertion

import (
	"bytes"
	"encoding/json"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/internal/base/textfile"
	"mirnode/internal/command/cli"
)

// checksSigned annotates a command that also verifies a file which is a claim or a saved proof.
const checksSigned = "checks-signed"

// signedText keeps a file that may be a claim or a saved proof while it is being hashed, so that a pipe works
// too, and the verdict is about the same bytes as the hash.
type signedText struct {
	data []byte
	most int // bytes; 0 if the file is neither
}

// newSignedText decides by a file's beginning whether to keep it.
func newSignedText(cmd *cobra.Command, start []byte) *signedText {
	if cmd.Annotations[checksSigned] == "" {
		return new(signedText)
	}
	text := bytes.TrimSpace(textfile.Decode(start))
	switch {
	case bytes.HasPrefix(text, []byte("{")):
		return &signedText{most: cli.MaxDocumentBytes}
	case isHTML(string(text)) && bytes.Contains(text, []byte(`name="mir-proof"`)):
		return &signedText{most: proof.MaxSavedBytes}
	}
	return new(signedText)
}

// Write gives up on a file that is too large.
func (s *signedText) Write(p []byte) (int, error) {
	if len(s.data)+len(p) > s.most {
		*s = signedText{}
	} else {
		s.data = append(s.data, p...)
	}
	return len(p), nil
}

// text returns the file in UTF-8 if it is meant to be a claim or a saved proof, valid or not, and otherwise nil.
func (s *signedText) text() []byte {
	text := textfile.WithLineFeeds(textfile.Decode(s.data))
	if isHTML(string(text)) {
		return text
	}
	var members map[string]json.RawMessage
	switch {
	case json.Unmarshal(text, &members) != nil:
	case members["mir"] != nil && members["sig"] != nil:
		return text
	case members["claimId"] != nil && bytes.HasPrefix(members["claim"], []byte("{")): // a node's answer
		return members["claim"]
	}
	return nil
}

// mentionsClaims reports whether a file's beginning looks like that of a claim, or of a list of claims.
func mentionsClaims(start []byte) bool {
	text := bytes.TrimSpace(textfile.Decode(start))
	isJSON := bytes.HasPrefix(text, []byte("{")) || bytes.HasPrefix(text, []byte("["))
	return isJSON && bytes.Contains(text, []byte("keyFingerprint")) && bytes.Contains(text, []byte("subject"))
}
