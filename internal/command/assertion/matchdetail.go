package assertion

import (
	"errors"
	"fmt"

	"mirnode/client"
	"mirnode/internal/command/cli"
	"mirnode/iscc/media"
	"mirnode/protocol"
)

// addDetail publishes a file's detail code and attachments if the user has asked for that, and reports
// whether any is new. A dry run reports whether the file would get any.
func (m *matching) addDetail(a *artifact, id string, kind protocol.AssertionType) (isNew bool, _ error) {
	if !m.withDetail {
		return false, nil
	}
	code, err := a.scanned.Detail(m.cmd.Context())
	switch {
	case errors.Is(err, media.ErrOther): // a recording has only attachments
		return m.addAttachments(a, id, kind)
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
	isNew, err = m.addAttachments(a, id, kind)
	return isNew || !written.Duplicate, err
}

func (m *matching) addAttachments(a *artifact, id string, kind protocol.AssertionType) (isNew bool, _ error) {
	if m.dryRun {
		return len(a.attachments(m.cmd)) > 0, nil
	}
	signer, err := m.signer()
	if err != nil {
		return false, fmt.Errorf("the detail code of %s is not published: %w", a.path, err)
	}
	added, err := signer.addAttachments(id, kind, a)
	signer.reportTwins(kind, a, added)
	return len(added) > 0, err
}
