package assertion

import (
	"errors"
	"net/http"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/likeness/scan"
	"mirnode/iscc/media"
	"mirnode/protocol"
)

// addDetail publishes a picture's detail code if the user has asked for that, and reports whether it is
// new. A dry run reports whether the picture would get one.
func (m *matching) addDetail(a *artifact, id string) bool {
	if !m.withDetail {
		return false
	}
	code, err := scan.Detail(m.cmd.Context(), a.path, a.mime)
	if err != nil && !errors.Is(err, media.ErrOther) {
		cli.Note(m.cmd, "%s has no detail code: %v.", a.path, err)
	}
	if err != nil || m.dryRun {
		return err == nil
	}
	written, err := m.sendDetail(id, code)
	if err != nil {
		cli.Note(m.cmd, "warning: the detail code of %s is not published (%s). Older nodes do not accept one.",
			a.path, cli.FaultOf(err).Message)
	}
	return err == nil && !written.Duplicate
}

func (m *matching) sendDetail(id string, code []byte) (*client.Written, error) {
	signer, err := m.signer()
	if err != nil {
		return nil, err
	}
	payload := protocol.DetailCodePayload{AssertionID: id, IssuerID: m.issuer, Time: time.Now(), Code: code}
	signed, err := signer.sign(payload.Encode())
	if err != nil {
		return nil, err
	}
	written, _, err := cli.Send[client.Written](signer.home, http.MethodPost, "/assertions/"+id+"/content-code", signed)
	return written, err
}
