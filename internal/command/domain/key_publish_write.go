package domain

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/internal/command/cli"
	"mirnode/protocol"
)

// checkWritable refuses --write unless the --merge document is a file that the command can write again without
// losing any of its content.
func checkWritable(cmd *cobra.Command, path string) error {
	const hint = "Name the mir.json that is served, as in --merge /etc/mirnode/mir.json --write."
	if path == "" || path == "-" {
		return cli.WithHint("--write needs a file in --merge", hint)
	}
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return cli.WithHint("--write cannot replace "+path+", which is not a regular file", hint)
	}
	data, err := cli.ReadText(cmd, path, protocol.MaxKeyDocumentBytes)
	if err != nil {
		return fmt.Errorf("--merge: %w", err)
	}
	document, err := protocol.ParseKeyDocument(data)
	if err != nil {
		return fmt.Errorf("--merge %s: %w", path, err)
	}
	if lost := slices.Concat(document.Problems, unknownMembers(data)); len(lost) > 0 {
		return cli.WithHint(fmt.Sprintf("--write would lose a part of %s (%s), so nothing was changed", path, lost[0]),
			"Correct that file, or leave out --write and edit the file yourself.")
	}
	return nil
}

// unknownMembers describes the members of a valid key document that are not part of the protocol.
func unknownMembers(data []byte) (found []string) {
	var top map[string]json.RawMessage
	var entries []map[string]json.RawMessage
	_ = json.Unmarshal(data, &top) // an entry that is no object is one of the document's problems
	_ = json.Unmarshal(top["keys"], &entries)
	note := func(object map[string]json.RawMessage, known ...string) {
		for name := range object {
			if !slices.Contains(known, name) {
				found = append(found, fmt.Sprintf("the member %q is not part of the protocol", name))
			}
		}
	}
	note(top, "keys")
	for _, entry := range entries {
		note(entry, "pub", "fingerprint", "alg", "created", "expires")
	}
	return found
}
