package assertion

import (
	"errors"
	"net/http"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/format/keypoint"
	"mirnode/iscc/media"
	"mirnode/protocol"
)

const noDetailForVideo = "warning: %s gets no detail code, because it is a video."

// publishDetail is --detail-code for a named file. The error is that of [unsignedCodes].
func (signer *assertionSigner) publishDetail(id string, a *artifact) error {
	code, err := a.scanned.Detail(signer.cmd.Context())
	done := "would be published"
	if err == nil && !signer.flags.dryRun {
		done = "is published"
		_, err = signer.sendDetail(id, code)
	}
	switch {
	case errors.Is(err, media.ErrOther):
		cli.Note(signer.cmd, noDetailForVideo, a.path)
	case errors.Is(err, keyfile.ErrSigner):
		return unsignedCodes("detail code is", "--detail-code ", a, err)
	case err != nil:
		cli.Note(signer.cmd, "warning: the detail code of %s is not published: %s.", a.path, cli.FaultOf(err).Message)
	case !cli.WantsJSON(signer.cmd):
		cli.Note(signer.cmd, "Its detail code %s, so that readers see where a copy was changed.", done)
	}
	if err == nil {
		return signer.publishKeypoints(id, a)
	}
	return nil
}

// publishKeypoints follows the detail code. The error is that of [unsignedCodes].
func (signer *assertionSigner) publishKeypoints(id string, a *artifact) error {
	kind, _ := typeFlag(signer.flags.kind) // it was checked before the assertion was signed
	isNew, err := signer.addKeypoints(id, kind, a)
	if isNew && !cli.WantsJSON(signer.cmd) {
		done := "are published"
		if signer.flags.dryRun {
			done = "would be published"
		}
		cli.Note(signer.cmd, "Its keypoints %s too, which help to recognise crops and screenshots.", done)
	}
	return err
}

// addKeypoints publishes a picture's keypoints if it has enough of them, and reports whether they are
// new. The error is that of [unsignedCodes]; other failures are only warnings.
func (signer *assertionSigner) addKeypoints(id string, kind protocol.AssertionType, a *artifact) (isNew bool, _ error) {
	data := a.scanned.Keypoints(signer.cmd.Context())
	if data == nil || signer.flags.dryRun {
		return data != nil, nil
	}
	payload := protocol.AttachmentPayload{
		AssertionID: id, AssertionType: kind, IssuerID: signer.id.IssuerID, Time: time.Now(),
		Name: keypoint.Attachment, Data: data,
	}
	written, err := signer.attach(id, payload.Encode())
	switch {
	case errors.Is(err, keyfile.ErrSigner):
		return false, unsignedCodes("keypoints are", "--detail-code ", a, err)
	case err != nil:
		cli.Note(signer.cmd, "warning: the keypoints are not published (%s). Older nodes do not accept them. "+
			"To try again: mir assertion match --detail-code %s", cli.FaultOf(err).Message, cli.ShellQuote(a.path))
		return false, nil
	}
	return !written.Duplicate, nil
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
