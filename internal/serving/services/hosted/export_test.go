package hosted

import (
	"context"
	"time"

	"mirnode/protocol"
)

// SetName changes the issuer's name without the rights and limits of Rename. It gives the tests a
// simple change of the issuer's record.
func (h *Issuers) SetName(ctx context.Context, id, name string) (*protocol.Issuer, error) {
	if err := checkPublic(name); err != nil {
		return nil, err
	}
	issuer, err := h.lockIssuer(ctx, id)
	if err != nil {
		return nil, err
	}
	defer issuer.release()
	return h.change(ctx, issuer, func(d *protocol.IssuerDraft, _ time.Time) error {
		if d.Name == name {
			return errUnchanged
		}
		d.Name = name
		return nil
	})
}
