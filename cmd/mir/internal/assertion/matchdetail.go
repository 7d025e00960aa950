package assertion

import (
	"errors"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/likeness/scan"
	"mirnode/iscc/media"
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
	var written *client.Written
	signer, err := m.signer()
	if err == nil {
		written, err = signer.sendDetail(id, code)
	}
	if err != nil {
		cli.Note(m.cmd, "warning: the detail code of %s is not published (%s). Older nodes do not accept one.",
			a.path, cli.FaultOf(err).Message)
	}
	return err == nil && !written.Duplicate
}
