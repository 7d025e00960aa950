package claim

import (
	"bytes"
	"cmp"
	"errors"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/document"
	"mirnode/protocol"
)

// hintInside returns how to pass the claims that a document contains to a command of `mir claim`;
// "" if it contains none. The document is a JSON array, or a node's answer.
func hintInside(data []byte, name, command string) string {
	file := "FILE"
	if name != cli.StdinName {
		file = cli.ShellQuote(name)
	}
	kind := document.Identify(data).Kind
	data = bytes.TrimSpace(data)
	if len(data) == 0 {
		return "If it is a list, which may be empty, give --ndjson."
	}
	if bytes.HasPrefix(data, []byte("[")) {
		return "If it is a list of claims: jq -c '.[]' " + file + " | mir claim " + command + " --ndjson"
	}
	if kind == document.Proof {
		return "It is a saved proof. To verify it, run: mir lookup " + file
	}
	if cli.IsList(data) {
		return "To get one claim per line: mir claim " + command + " --ndjson " + file
	}
	if len(data) > cli.MaxDocumentBytes { // it was not read
		return "If it is a list with one claim per line: mir claim " + command + " --ndjson " + file
	}
	switch kind {
	case document.Answer:
		return "It is a node's answer, which contains the claim: jq .claim " + file + " | mir claim " + command
	case document.Inside:
		return "It has a claim inside it. To check only that claim, run: mir lookup " + file
	default:
		return ""
	}
}

// rejectDocument returns exit code 1 for a document that is not a claim, with a hint if it contains
// claims.
func rejectDocument(refusal error, data []byte, name, command string) error {
	if e, ok := errors.AsType[*protocol.Error](refusal); ok {
		hinted := *e
		hinted.Hint = cmp.Or(hintInside(data, name, command), e.Hint)
		refusal = &hinted
	}
	return cli.RejectInvalid(refusal)
}
