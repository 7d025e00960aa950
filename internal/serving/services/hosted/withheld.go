package hosted

import (
	"context"
	"errors"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/protocol"
)

// RestoreName signs a record with the issuer's name again, if the latest one lacks it because the
// operator withheld it. It does nothing for an issuer of another node. The errors are those of the store.
func (h *Issuers) RestoreName(ctx context.Context, id string) error {
	issuer, err := h.lockIssuer(ctx, id)
	if _, refused := errors.AsType[*refusal.Error](err); refused {
		return nil
	}
	if err != nil {
		return err
	}
	defer issuer.release()
	_, err = h.change(ctx, issuer, func(d *protocol.IssuerDraft, _ time.Time) error {
		if d.Name == id || d.Name == issuer.summary.Load().name {
			return errUnchanged
		}
		return nil
	})
	return err
}

// shownName returns the name under which an issuer appears to others, such as those whom it invites.
func (h *Issuers) shownName(id, name string) string {
	if h.options.Withheld.Issuer(id) != nil {
		return id
	}
	return name
}
