package accounts

import (
	"cmp"
	"time"

	"mirnode/store/kv"
)

// setUpTime is how long after an issuer's creation its first key counts as part of the same action.
const setUpTime = 24 * time.Hour

// KeyHistory says what people have done with a signing key, which the public records do not.
type KeyHistory struct {
	// AddedBy and RevokedBy are the IDs of accounts, or "" if no session did it.
	AddedBy   string `json:"addedBy,omitempty"`
	RevokedBy string `json:"revokedBy,omitempty"`
	Approved  bool   `json:"approved,omitzero"` // it was added at a member's request
	SetUp     bool   `json:"setUp,omitzero"`    // it is the first key, from the session that set the issuer up
	// ReportedSince is the date of a loss that was too early to be recorded on a link's word. It is zero
	// once an admin has rejected it.
	ReportedSince time.Time `json:"reportedSince,omitzero"`
}

// ChangeKeyHistory changes the history in an organisation's note on a key, and returns the earlier one.
// It creates a missing note, and removes one that is left empty. The errors are those of the file.
func (a *Accounts) ChangeKeyHistory(
	organisation, issuer, fingerprint string, change func(*KeyHistory),
) (before KeyHistory, _ error) {
	err := a.db.Update(func(tx kv.Tx) error {
		id := readOrganisationID(organisation)
		all, err := a.notesIn(tx, id)
		if err != nil || id == nil {
			return err
		}
		blank := &KeyNote{Organisation: organisation, Issuer: issuer, Fingerprint: fingerprint}
		n := cmp.Or(findNote(all, issuer, fingerprint), blank)
		before = n.History
		change(&n.History)
		onlyHistory := n.Label == "" && n.Owner == "" && n.Request == nil
		switch {
		case n.History == before:
			return nil
		case onlyHistory && n.History == KeyHistory{}:
			return removeNote(tx, n)
		}
		return a.putNote(tx, n)
	})
	return before, err
}

// BeginSetUp notes that a session has just created an issuer. A session that has ended gets a refusal.
func (a *Accounts) BeginSetUp(s *Session, issuer string) error {
	return a.changeSession(s, func(stored *session) {
		if stored.Founded == nil {
			stored.Founded = map[string]time.Time{}
		}
		stored.Founded[issuer] = a.o.Now().UTC()
	})
}

// IsSettingUp reports whether a session has created an issuer within the last day.
func (a *Accounts) IsSettingUp(s *Session, issuer string) bool {
	return a.o.Now().Sub(s.founded[issuer]) < setUpTime
}
