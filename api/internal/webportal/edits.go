package webportal

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/api/pages/portal"
	"mirnode/internal/serving/rules/checklist"
	"mirnode/internal/serving/services/audit"
	"mirnode/protocol"
)

// This file finds the statements whose public details were edited after a key was lost. An edit needs no
// signing key, so declaring the theft does not undo it. Only the access log files edits by their time.

const (
	actionEdit = "PATCH /assertions/{assertionId}"
	// maxEditsRead bounds the statements that one request reads, and maxEditPages its reads of the access log.
	maxEditsRead, maxEditPages = 100, 5
)

// portalEdits reads the statements that were edited since the earliest loss, the earliest edit first.
func portalEdits(a *API, c *gin.Context, v *portal.View) error {
	var losses []time.Time
	for i := range v.Keys {
		if lost := checklist.LostSince(&v.Keys[i]); !lost.IsZero() {
			losses = append(losses, lost)
		}
	}
	if len(losses) == 0 || a.Audit == nil {
		return nil
	}
	ctx := c.Request.Context()
	since := slices.MinFunc(losses, time.Time.Compare)
	ids, more, err := a.editedIDs(ctx, v, since)
	if err != nil {
		return err
	}
	v.MoreEdited = more
	for _, id := range ids {
		one, err := a.Assertions.Get(ctx, id, &v.Caller)
		if wire.RefusalOf(err) != nil { // the statement is gone
			continue
		}
		if err != nil {
			return err
		}
		if one.Proof.Metadata == nil { // only the note or the file's name has changed
			continue
		}
		edit, err := protocol.ParseMetadataEdit([]byte(one.Proof.Metadata.Record))
		if err == nil && !edit.Issued.Before(since) {
			v.Edited = append(v.Edited, portal.Edit{Statement: &one.Assertion, At: edit.Issued})
		}
	}
	return nil
}

// editedIDs returns the issuer's statements for which the node has accepted an edit since a time. more
// reports that there may be others.
func (a *API) editedIDs(ctx context.Context, v *portal.View, since time.Time) (ids [][32]byte, more bool, _ error) {
	q := audit.Query{
		After: since.Add(-time.Millisecond), Limit: maxEditsRead,
		Match: func(row []byte) bool { return bytes.Contains(row, []byte(actionEdit)) },
	}
	a.Organisations.RowsOf(&q, v.Organisation.ID)
	_ = a.Audit.Sync(ctx) // while the disk is full, what it has is still shown
	for range maxEditPages {
		page, err := a.Audit.Read(ctx, q)
		if err != nil {
			return nil, false, err
		}
		for _, proven := range page.Rows {
			row, err := proven.Parse()
			if err != nil {
				return nil, false, err
			}
			id, err := protocol.ParseAssertionID(row.MIR.Target)
			wasEdit := row.Event.Action == actionEdit && row.Event.Outcome != "failure"
			if err != nil || !wasEdit || row.MIR.Issuer != v.Issuer.ID || slices.Contains(ids, id) {
				continue
			}
			if len(ids) == maxEditsRead {
				return ids, true, nil
			}
			ids = append(ids, id)
		}
		if !page.More {
			return ids, false, nil
		}
		q.From = page.Next
	}
	return ids, true, nil
}
