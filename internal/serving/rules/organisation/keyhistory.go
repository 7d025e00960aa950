package organisation

import (
	"context"
	"slices"
	"time"

	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/feed"
	"mirnode/protocol"
)

// The public records say what has happened to a key, and the team's notes say who did it. A note is written
// first, because the feed mails the team as soon as the record exists.

// KeyAct changes a key in an issuer's record, and returns the key.
type KeyAct func() (protocol.IssuerKey, error)

// AddKeyAs runs add, which adds the key with a fingerprint, in a person's name. s is nil for an API key.
func (r *Rules) AddKeyAs(
	ctx context.Context, s *accounts.Session, issuer, fingerprint string, add KeyAct,
) (protocol.IssuerKey, error) {
	record := r.recordOf(ctx, issuer)
	if s == nil || record == nil {
		return add()
	}
	if _, listed := record.Key(fingerprint); listed {
		return add()
	}
	return r.withHistory(issuer, fingerprint, add, func(h *accounts.KeyHistory) {
		h.AddedBy = s.Account
		h.SetUp = len(record.Keys) == 0 && r.Accounts.IsSettingUp(s, issuer)
	})
}

// RevokeKeyAs runs revoke, which revokes the key with a fingerprint, in a person's name. s is nil for an API
// key. unrecorded is a date of loss that the revocation leaves out, or zero.
func (r *Rules) RevokeKeyAs(
	ctx context.Context, s *accounts.Session, issuer, fingerprint string, unrecorded time.Time, revoke KeyAct,
) (protocol.IssuerKey, error) {
	record := r.recordOf(ctx, issuer)
	if s == nil || record == nil {
		return revoke()
	}
	if key, listed := record.Key(fingerprint); !listed || !key.RevokedAt.IsZero() {
		return revoke()
	}
	return r.withHistory(issuer, fingerprint, revoke, func(h *accounts.KeyHistory) {
		h.RevokedBy = s.Account
		h.ReportedSince = unrecorded.UTC()
	})
}

// recordOf returns an issuer's record, or nil after a failure, which the act on its key then meets too.
func (r *Rules) recordOf(ctx context.Context, id string) *protocol.Issuer {
	issuer, _ := r.Hosted.Issuer(ctx, id)
	return issuer.Record
}

// withHistory changes a key's history, and takes that back if the act fails. A note that cannot be written
// must not keep a stolen key alive, so the act goes ahead without it.
func (r *Rules) withHistory(
	issuer, fingerprint string, act KeyAct, change func(*accounts.KeyHistory),
) (protocol.IssuerKey, error) {
	team := r.Hosted.OrganisationOf(issuer)
	before, noteErr := r.Accounts.ChangeKeyHistory(team, issuer, fingerprint, change)
	key, err := act()
	if err != nil && noteErr == nil {
		undo := func(h *accounts.KeyHistory) { *h = before }
		_, noteErr = r.Accounts.ChangeKeyHistory(team, issuer, fingerprint, undo)
	}
	if noteErr != nil {
		r.Logger.Warn("cannot note who has changed a key", "issuer", issuer, "error", noteErr)
	}
	return key, err
}

// RejectReportedDate drops the date that a link has given for a key's loss, so that only the recorded date
// stands. It takes an admin or an owner, with a confirmed session, or their API key.
func (r *Rules) RejectReportedDate(a *Actor, fingerprint string) error {
	switch {
	case !a.manages():
		return ErrOnlyMember
	case !r.seesNotes(a):
		return errNoNotes
	case a.Session != nil:
		if err := r.Accounts.Confirmed(a.Session); err != nil {
			return err
		}
	}
	reject := func(h *accounts.KeyHistory) { h.ReportedSince = time.Time{} }
	_, err := r.Accounts.ChangeKeyHistory(a.Organisation, a.Issuer, fingerprint, reject)
	return err
}

// PeopleOf returns the people behind a key, for the mails to its team. book may be nil. Whatever cannot be
// read is left out, because an alert without a name is better than none.
func PeopleOf(book *accounts.Accounts, team, issuer, fingerprint string) feed.KeyPeople {
	if book == nil || team == "" {
		return feed.KeyPeople{}
	}
	address := func(account string) string {
		person, err := book.Find(account)
		if err != nil {
			return ""
		}
		return accounts.FormsOf(person.Email).ASCII
	}
	notes, _ := book.KeyNotes(team, issuer)
	at := slices.IndexFunc(notes, func(n accounts.KeyNote) bool { return n.Fingerprint == fingerprint })
	if at < 0 {
		return feed.KeyPeople{}
	}
	history := notes[at].History
	return feed.KeyPeople{
		Owner: address(notes[at].Owner), AddedBy: address(history.AddedBy), RevokedBy: address(history.RevokedBy),
		Approved: history.Approved, SetUp: history.SetUp,
	}
}
