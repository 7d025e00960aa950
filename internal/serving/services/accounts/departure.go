package accounts

import (
	"cmp"

	"mirnode/internal/base/refusal"
	"mirnode/internal/base/untrusted"
	"mirnode/store/kv"
)

// MayDelete returns the refusal that [Accounts.Delete] would return now, or nil. It changes nothing.
// Call it before any step of a deletion that cannot be undone.
func (a *Accounts) MayDelete(s *Session) error {
	if err := a.confirmedForAccount(s); err != nil {
		return err
	}
	return a.db.View(func(tx kv.Tx) error {
		owner, err := accountsTable.get(a.keys, tx, s.account)
		if err != nil || owner == nil {
			return cmp.Or[error](err, errNoSession)
		}
		for _, id := range owner.Organisations {
			o, err := organisationsTable.get(a.keys, tx, id)
			if err != nil {
				return err
			}
			if o != nil && !o.hasOtherOwner(s.account) {
				return refuseOnlyOwner(o)
			}
		}
		return nil
	})
}

func refuseOnlyOwner(o *organisation) error {
	return refusal.New(refusal.Forbidden, lastOwnerHint, "the account is the only owner of the organisation %s",
		untrusted.Name(o.Name))
}
