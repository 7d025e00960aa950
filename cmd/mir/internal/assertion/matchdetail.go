package assertion

import (
	"errors"
	"fmt"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/iscc/media"
	"mirnode/protocol"
)

// addDetail publishes a picture's detail code and keypoints if the user has asked for that, and reports
// whether either is new. A dry run reports whether the picture would get a detail code.
func (m *matching) addDetail(a *artifact, id string, kind protocol.AssertionType) (isNew bool, _ error) {
	if !m.withDetail {
		return false, nil
	}
	code, err := a.scanned.Detail(m.cmd.Context())
	switch {
	case errors.Is(err, media.ErrOther):
		cli.Note(m.cmd, noDetailForVideo, a.path)
		return false, nil
	case err != nil:
		cli.Note(m.cmd, "%s has no detail code: %v.", a.path, err)
		return false, nil
	case m.dryRun:
		return true, nil
	}
	var written *client.Written
	signer, err := m.signer()
	if err == nil {
		written, err = signer.sendDetail(id, code)
	}
	if err != nil {
		return false, fmt.Errorf("the detail code of %s is not published: %w", a.path, err)
	}
	isNew, err = signer.addKeypoints(id, kind, a)
	return isNew || !written.Duplicate, err
}
