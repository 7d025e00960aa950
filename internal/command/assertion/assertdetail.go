package assertion

import (
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/command/archive"
	"mirnode/internal/command/cli"
	"mirnode/internal/command/keyfile"
	"mirnode/internal/media/attachment"
	"mirnode/internal/media/footage"
	"mirnode/internal/media/keypoint"
	"mirnode/internal/media/sound"
	"mirnode/iscc/media"
	"mirnode/protocol"
)

// detailCodeHelp describes the flag --detail-code.
const detailCodeHelp = "also publish codes that show readers where a copy of a picture, a video or sound was changed; " +
	"they reveal something about faces and words, so do not use this for private files"

// attachmentWords has the plural noun for each family of attachments, and what they do for readers.
var attachmentWords = map[string]struct{ noun, purpose string }{
	keypoint.Attachment: {"keypoints", "help to recognise crops and screenshots"},
	footage.Family:      {"detailed frame codes", "show readers where the picture or the timing of a copy was changed"},
	sound.Attachment:    {"sound codes", "show readers which seconds of a copy were changed"},
}

// publishDetail is --detail-code for a named file. The error is that of [unsignedCodes].
func (signer *assertionSigner) publishDetail(id string, a *artifact) error {
	code, err := a.scanned.Detail(signer.cmd.Context())
	done := "would be published"
	if err == nil && !signer.flags.dryRun {
		done = "is published"
		_, err = signer.sendDetail(id, code)
	}
	switch {
	case errors.Is(err, media.ErrOther): // a recording has only attachments
		return signer.publishAttachments(id, a)
	case errors.Is(err, keyfile.ErrSigner):
		return unsignedCodes("detail code is", "--detail-code ", a, err)
	case err != nil:
		cli.Note(signer.cmd, "warning: the detail code of %s is not published: %s.", a.path, cli.FaultOf(err).Message)
	case !cli.WantsJSON(signer.cmd):
		cli.Note(signer.cmd, "Its detail code %s, so that readers see where a copy was changed.", done)
	}
	if err == nil {
		return signer.publishAttachments(id, a)
	}
	return nil
}

// publishAttachments follows the detail code. The error is that of [unsignedCodes].
func (signer *assertionSigner) publishAttachments(id string, a *artifact) error {
	kind, _ := typeFlag(signer.flags.kind) // it was checked before the assertion was signed
	added, err := signer.addAttachments(id, kind, a)
	defer signer.reportTwins(kind, a, added) // last, where it is seen
	if cli.WantsJSON(signer.cmd) {
		return err
	}
	done := "are published"
	if signer.flags.dryRun {
		done = "would be published"
	}
	for _, family := range added {
		words := attachmentWords[family]
		cli.Note(signer.cmd, "Its %s %s too. They %s.", words.noun, done, words.purpose)
	}
	return err
}

// reportTwins follows the frames of a video, if they are among the added families.
func (signer *assertionSigner) reportTwins(kind protocol.AssertionType, a *artifact, added []string) {
	if !signer.flags.dryRun && slices.Contains(added, footage.Family) {
		twins := archive.Twins{Command: signer.cmd, Home: signer.anybody(), Issuer: signer.id.IssuerID, Type: kind}
		twins.Report(a.path, a.hash, a.scanned)
	}
}

// attachments computes a file's attachments, and warns of any that cannot be made.
func (a *artifact) attachments(cmd *cobra.Command) []attachment.Named {
	all, err := a.scanned.Attachments(cmd.Context())
	if err != nil {
		cli.Note(cmd, "warning: %s cannot be compared in full: %v.", a.path, err)
	}
	return all
}

// addAttachments publishes a file's attachments, and returns the families that are new and complete. The
// error is that of [unsignedCodes]; other failures are only warnings.
func (signer *assertionSigner) addAttachments(
	id string, kind protocol.AssertionType, a *artifact,
) (added []string, _ error) {
	for _, named := range a.attachments(signer.cmd) {
		family := attachment.Family(named.Name)
		isNew, err := signer.sendAttachment(id, kind, named)
		if err != nil {
			complete := slices.DeleteFunc(added, func(other string) bool { return other == family })
			return complete, reportAttachment(signer.cmd, a, attachmentWords[family].noun, err)
		}
		if isNew && !slices.Contains(added, family) {
			added = append(added, family)
		}
	}
	return added, nil
}

// reportAttachment returns an error if a vault has not signed an attachment, and otherwise prints a warning.
func reportAttachment(cmd *cobra.Command, a *artifact, noun string, err error) error {
	if errors.Is(err, keyfile.ErrSigner) {
		return unsignedCodes(noun+" are", "--detail-code ", a, err)
	}
	cli.Note(cmd, "warning: the %s are not published (%s). Older nodes do not accept them. "+
		"To try again: mir assertion match --detail-code %s", noun, cli.FaultOf(err).Message, cli.ShellQuote(a.path))
	return nil
}

func (signer *assertionSigner) sendAttachment(
	id string, kind protocol.AssertionType, named attachment.Named,
) (isNew bool, _ error) {
	if signer.flags.dryRun {
		return true, nil
	}
	payload := protocol.AttachmentPayload{
		AssertionID: id, AssertionType: kind, IssuerID: signer.id.IssuerID, Time: time.Now(),
		Name: named.Name, Data: named.Data,
	}
	written, err := signer.attach(id, payload.Encode())
	return err == nil && !written.Duplicate, err
}

func (signer *assertionSigner) sendDetail(id string, code []byte) (*client.Written, error) {
	payload := protocol.DetailCodePayload{AssertionID: id, IssuerID: signer.id.IssuerID, Time: time.Now(), Code: code}
	return signer.attach(id, payload.Encode())
}

// attach signs and sends the payload of a detail code or an attachment.
func (signer *assertionSigner) attach(id string, payload []byte) (*client.Written, error) {
	signed, err := signer.sign(payload)
	if err != nil {
		return nil, err
	}
	written, _, err := cli.Send[client.Written](signer.home, http.MethodPost, "/assertions/"+id+"/content-code", signed)
	return written, err
}
