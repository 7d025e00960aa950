package claim

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"

	"mirnode/internal/command/cli"
	"mirnode/protocol"
)

// hintInside returns how to pass the claims that a document contains to a command of `mir claim`;
// "" if it contains none. The document is a JSON array, or a node's answer.
func hintInside(document []byte, name, command string) string {
	file := "FILE"
	if name != cli.StdinName {
		file = cli.ShellQuote(name)
	}
	document = bytes.TrimSpace(document)
	if len(document) == 0 {
		return "If it is a list, which may be empty, give --ndjson."
	}
	if bytes.HasPrefix(document, []byte("[")) {
		return "If it is a list of claims: jq -c '.[]' " + file + " | mir claim " + command + " --ndjson"
	}
	if bytes.Contains(document[:min(len(document), 1<<10)], []byte(`name="mir-proof"`)) {
		return "It is a saved proof. To verify it, run: mir lookup " + file
	}
	if cli.IsList(document) {
		return "To get one claim per line: mir claim " + command + " --ndjson " + file
	}
	if len(document) > cli.MaxDocumentBytes { // it was not read
		return "If it is a list with one claim per line: mir claim " + command + " --ndjson " + file
	}
	var answer struct {
		Claim json.RawMessage `json:"claim"`
	}
	if json.Unmarshal(document, &answer) != nil || !bytes.HasPrefix(answer.Claim, []byte("{")) {
		return ""
	}
	return "It is a node's answer, which contains the claim: jq .claim " + file + " | mir claim " + command
}

// rejectDocument returns exit code 1 for a document that is not a claim, with a hint if it contains
// claims.
func rejectDocument(refusal error, document []byte, name, command string) error {
	if e, ok := errors.AsType[*protocol.Error](refusal); ok {
		hinted := *e
		hinted.Hint = cmp.Or(hintInside(document, name, command), e.Hint)
		refusal = &hinted
	}
	return cli.RejectInvalid(refusal)
}
