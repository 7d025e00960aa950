package assertion

import (
	"slices"

	"github.com/spf13/cobra"

	"mirnode/internal/command/cli"
	"mirnode/internal/media/attachment"
	"mirnode/internal/media/likeness/scan"
	"mirnode/protocol"
)

// This file has the signer's steps for sound without pictures, which has a sound code but no content code.

func (a *artifact) isSound() bool { return !a.remote && scan.IsSound(a.mime) }

// publishSound follows the assertion. The error is that of [unsignedCodes].
func (signer *assertionSigner) publishSound(id string, a *artifact) error {
	kind, _ := typeFlag(signer.flags.kind) // it was checked before the assertion was signed
	if !a.wantsSoundCode(signer.cmd, kind) {
		return nil
	}
	return signer.publishAttachments(id, a)
}

// wantsSoundCode reports whether the file is to get a sound code, and prepares for that. Otherwise it tells
// the signer why not. A code that no search leads to would only reveal something, so it is not published.
func (a *artifact) wantsSoundCode(cmd *cobra.Command, kind protocol.AssertionType) bool {
	switch err := a.checkRegular(); {
	case cli.Flag(cmd, "detail-code") != "true":
		if cli.Flag(cmd, flagNoCode) != "true" && !cli.WantsJSON(cmd) {
			cli.Note(cmd, "Readers will find only exact copies of %s. If you deny, dispute or label a public "+
				"recording, --detail-code lets them find it by its sound.", a.path)
		}
	case !slices.Contains(attachment.SearchedTypes(), kind):
		cli.Note(cmd, "warning: %s gets no sound code, because only denials, disputes and labels are searched "+
			"by sound. Readers will find only this exact file.", a.path)
	case err != nil:
		cli.Note(cmd, "warning: %s gets no sound code: %v.", a.path, err)
	default:
		a.scanned = scan.NewFile(a.path, a.mime)
		return true
	}
	return false
}
