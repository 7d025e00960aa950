package assertion

import (
	"errors"
	"net/http"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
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
	return nil
}

func (signer *assertionSigner) sendDetail(id string, code []byte) (*client.Written, error) {
	payload := protocol.DetailCodePayload{AssertionID: id, IssuerID: signer.id.IssuerID, Time: time.Now(), Code: code}
	signed, err := signer.sign(payload.Encode())
	if err != nil {
		return nil, err
	}
	written, _, err := cli.Send[client.Written](signer.home, http.MethodPost, "/assertions/"+id+"/content-code", signed)
	return written, err
}
