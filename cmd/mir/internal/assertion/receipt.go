package assertion

import (
	"encoding/json"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/strictjson"
)

// This file keeps the receipts of the assertions that were made.

// receiptFile returns the file for the receipt of an assertion.
func (signer *assertionSigner) receiptFile(id string) string {
	return filepath.Join(signer.id.Folder(), "receipts", id+".json")
}

// keepReceipt writes the proof beside the identity: the document that verifies offline, or without
// one the node's answer. The file may be passed on, so it is requested without the API key and
// contains no private note. keepReceipt returns the file; "" if none was written, which does not
// affect the assertion.
func (signer *assertionSigner) keepReceipt(id string, answer []byte) string {
	file := signer.receiptFile(id)
	_, proven, err := cli.Get[client.ProvenAssertion](signer.anybody(), "/assertions/"+id)
	if err == nil {
		answer = proven
	} else {
		const warning = "warning: the proof cannot be read now (%s); %s. Later: mir assertion get %s --json"
		why := cli.FaultOf(err).Message
		if cli.Exists(file) {
			cli.Note(signer.cmd, warning, why, "the earlier receipt stays as it is", id)
			return ""
		}
		cli.Note(signer.cmd, warning, why, "the receipt contains the node's answer instead", id)
	}
	return signer.saveReceipt(id, answer)
}

// saveReceipt writes a receipt without its private values, and returns its file. A failure is only a
// warning, after which the result is "".
func (signer *assertionSigner) saveReceipt(id string, proof []byte) string {
	file := signer.receiptFile(id)
	proof, err := withoutPrivate(proof)
	if err == nil {
		err = signer.id.File.CheckFolder()
	}
	if err == nil {
		_ = signer.id.MakeFolder() // the receipts may be writable although this folder is not
		err = os.MkdirAll(filepath.Dir(file), 0o700)
	}
	if err == nil {
		err = atomicfile.WriteFile(file, proof, 0o600)
	}
	if err != nil {
		cli.Note(signer.cmd, "warning: the receipt could not be saved: %v", err)
		return ""
	}
	return file
}

// withoutPrivate removes the issuer's note and file name from an answer about one assertion. An answer
// without them stays byte for byte.
func withoutPrivate(answer []byte) ([]byte, error) {
	var members, inner map[string]json.RawMessage
	if err := json.Unmarshal(answer, &members); err != nil {
		return nil, cli.WrongAnswer("%w", err)
	}
	changed := deletePrivate(members)
	if json.Unmarshal(members["assertion"], &inner) == nil && deletePrivate(inner) {
		changed = true
		cut, err := strictjson.Marshal(inner)
		if err != nil {
			return nil, err
		}
		members["assertion"] = cut
	}
	if !changed {
		return answer, nil
	}
	return strictjson.Marshal(members)
}

// deletePrivate deletes the members that only the issuer may see, and reports whether there were any.
func deletePrivate(members map[string]json.RawMessage) bool {
	before := len(members)
	delete(members, "note")
	delete(members, "originalFilename")
	return len(members) < before
}

// noteReceipts says how to verify the receipts of the assertions that were made.
func (signer *assertionSigner) noteReceipts() {
	switch len(signer.receipts) {
	case 0:
	case 1:
		noteProof(signer.cmd, signer.home, cli.ShellQuote(signer.receipts[0]))
	default:
		noteProof(signer.cmd, signer.home, "FILE, for each receipt above")
	}
}

// noteProof says how to verify a receipt that the home of an issuer answered.
func noteProof(cmd *cobra.Command, home *cli.Client, file string) {
	cli.Note(cmd, "To verify the receipt: %s %s", home.Suggested("mir assertion verify"), file)
}
