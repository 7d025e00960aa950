package assertion

import (
	"encoding/json"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/lazyregexp"
)

// provedAnswer is the document of --prove --json.
type provedAnswer struct {
	File         string              `json:"file"`
	Completeness *proof.Completeness `json:"completeness"`
	// Answer has the form of a node's answer, but is derived from the proof in its member "index".
	Answer json.RawMessage `json:"answer"`
	// Unproved has the node's own description of the statements in Completeness.Unproved.
	Unproved json.RawMessage `json:"unproved,omitempty"`
	signedFile
}

// unsetMember matches an empty text or a zero time, for which a node sends null or nothing. It cannot match
// inside a text, whose quotes are escaped.
var unsetMember = lazyregexp.New(`(?P<text>[{,]"\w+":)""|(?P<time>[{,]"(?:\w+At|since)":)"0001-01-01T00:00:00Z"`)

func printProvedJSON(cmd *cobra.Command, q *artifact, answer *lookup, r *proof.Completeness) error {
	index, err := indexIn(answer.raw)
	if err != nil {
		return err
	}
	derived, err := json.Marshal(client.ProvedLookup{Lookup: derivedLookup(q.hash, r), Index: index})
	if err != nil {
		return err
	}
	printed := provedAnswer{File: q.path, Completeness: r, Answer: withNulls(derived), signedFile: answer.signed}
	unproved := slices.DeleteFunc(slices.Clone(answer.Assertions), func(a client.Assertion) bool {
		return !slices.Contains(r.Unproved, a.ID)
	})
	if len(unproved) > 0 {
		list, err := json.Marshal(unproved)
		if err != nil {
			return err
		}
		printed.Unproved = withNulls(list)
	}
	return cli.PrintJSON(cmd, printed)
}

func withNulls(document []byte) []byte {
	return unsetMember.ReplaceAll(document, []byte("${text}${time}null"))
}
