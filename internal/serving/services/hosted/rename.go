package hosted

import (
	"context"
	"fmt"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/protocol"
)

// An issuer may change its name maxRenames times within renamePeriod. That leaves room to correct a
// typing error, but not to wear a different name for each statement.
const (
	maxRenames   = 3
	renamePeriod = 30 * 24 * time.Hour
)

// Rename signs a record with a new name for an issuer. The earlier records stay in the log, so
// every node shows the earlier names. Giving the present name changes nothing. The errors are a
// refusal (Invalid for the name; Forbidden if the operator withholds the name, or after too many
// renames) and those of the store.
func (h *Issuers) Rename(ctx context.Context, id, name string) error {
	if err := checkName(name); err != nil {
		return err
	}
	if protocol.IsIssuerID(name) { // a record with the ID as its name means that the name is withheld
		return refusal.New(refusal.Invalid, "choose the name by which readers know you",
			"an issuer's ID cannot be a name")
	}
	issuer, err := h.lockIssuer(ctx, id)
	if err != nil {
		return err
	}
	defer issuer.release()
	state, err := h.options.Directory.Issuer(ctx, id)
	if err != nil {
		return fmt.Errorf("reading the issuer's names: %w", err)
	}
	if state.Left() != nil {
		return refusal.New(refusal.Forbidden, "rename it at "+state.Present().Record.Home,
			"the issuer has moved to another ID")
	}
	_, err = h.change(ctx, issuer, func(d *protocol.IssuerDraft, now time.Time) error {
		former := state.FormerNames()
		switch {
		case h.options.Withheld.Issuer(id) != nil:
			return refusal.New(refusal.Forbidden, "ask the operator of "+h.options.Home,
				"the issuer's name is withheld, so it cannot be changed")
		case d.Name == name:
			return errUnchanged
		case len(former) >= maxRenames && now.Sub(former[maxRenames-1].Until) < renamePeriod:
			next := former[maxRenames-1].Until.Add(renamePeriod)
			return refusal.New(refusal.Forbidden, "you can change it again from "+next.Format(time.RFC3339),
				"the issuer has already changed its name %d times in the last 30 days", maxRenames)
		}
		d.Name = name
		return nil
	})
	return err
}
