package domain

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/atomicfile"
	"mirnode/protocol"
)

// editYourself is the way around every refusal of --write.
const editYourself = "Without --write, the command prints the new document, which you can put into that file yourself."

// beginWrite locks the --merge document until release is called. It refuses a file that the command cannot replace
// without losing something.
func beginWrite(cmd *cobra.Command, path string) (release func(), _ error) {
	const hint = "Name the mir.json that is served, as in --merge /etc/mirnode/mir.json --write."
	if path == "" || path == "-" {
		return nil, cli.WithHint("--write needs a file in --merge", hint)
	}
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() {
		return nil, cli.WithHint("--write cannot replace "+path+", which is not a regular file", hint)
	}
	if err == nil {
		release, err = lockDocument(cmd.Context(), path)
	}
	if err != nil {
		return nil, fmt.Errorf("--merge: %w", err)
	}
	if err := checkNothingIsLost(cmd, path, info); err != nil {
		release()
		return nil, err
	}
	return release, nil
}

func checkNothingIsLost(cmd *cobra.Command, path string, info os.FileInfo) error {
	data, err := cli.ReadText(cmd, path, protocol.MaxKeyDocumentBytes)
	if err != nil {
		return fmt.Errorf("--merge: %w", err)
	}
	document, err := protocol.ParseKeyDocument(data)
	if err != nil {
		return fmt.Errorf("--merge %s: %w", path, err)
	}
	if lost := slices.Concat(document.Problems, unknownMembers(data), unkeptProperties(path, info)); len(lost) > 0 {
		return refuseLoss(path, lost[0])
	}
	return nil
}

func refuseLoss(path, loss string) error {
	return cli.WithHint(fmt.Sprintf("--write cannot replace %s without a loss (%s), so nothing was changed", path, loss),
		editYourself)
}

// replaceDocument puts a new file in the place of the document, unless the system has given that file an owner
// or a group which would lock a reader out.
func replaceDocument(path string, document []byte) error {
	old, err := os.Stat(path)
	if err != nil {
		return fmt.Errorf("--merge: %w", err)
	}
	pending, err := atomicfile.Begin(path, old.Mode().Perm())
	if err != nil {
		return cannotReplace(err)
	}
	defer pending.Discard()
	replacement, err := pending.Stat()
	if err != nil {
		return cannotReplace(err)
	}
	if loss := lostAccess(old, replacement); loss != "" {
		return refuseLoss(path, loss)
	}
	if _, err := pending.Write(document); err != nil {
		return cannotReplace(err)
	}
	if err := pending.Commit(); err != nil {
		return cannotReplace(err)
	}
	return nil
}

func cannotReplace(err error) error {
	return cli.WithHint("--write must create a file in the same folder, and rename it: "+err.Error(), editYourself)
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
