package accounts

import (
	"bytes"
	"encoding/hex"
	"errors"
	"slices"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/store/kv"
)

// Whoever reads an account's email can report its passkeys as lost. The node cannot tell whether the
// reporter or the holder of the passkey is the owner, so a report takes rights from the passkey and
// gives none to the mailbox. If nobody objects within LostPasskeyWait, the passkey is removed. If its
// holder objects, the operator has to decide, with [Accounts.Reset]. A session that has both made the report
// and shown the passkey leaves nothing to decide, so it can cancel the report.

// reports has the open reports about one account's passkeys.
type reports struct {
	Passkeys []report `json:"passkeys"`
	// Objected is when a reported passkey objected. Only a reset clears it.
	Objected time.Time `json:"objected,omitzero"`
	// Reset keeps the limits on links after a reset has removed the passkeys.
	Reset *unfinishedReset `json:"reset,omitempty"`
}

type report struct {
	Passkey string    `json:"passkey"` // its ID
	Time    time.Time `json:"time"`
	// Session is the ID of the reporting session, until another session makes a report.
	Session string `json:"session,omitempty"`
}

// distrustsLinks reports whether an objection keeps links from confirming anything.
func (r *reports) distrustsLinks() bool {
	return !r.Objected.IsZero() || (r.Reset != nil && r.Reset.Objected)
}

// cancellableBy returns the IDs of the passkeys whose reports a session may cancel.
func (r *reports) cancellableBy(s *Session) (ids []string) {
	for _, one := range r.Passkeys {
		if one.Session == s.ID && r.Objected.IsZero() {
			ids = append(ids, one.Passkey)
		}
	}
	return ids
}

// reported returns when a passkey was reported, or the zero time.
func (r *reports) reported(id string) time.Time {
	for _, one := range r.Passkeys {
		if one.Passkey == id {
			return one.Time
		}
	}
	return time.Time{}
}

// removal returns when a report removes a passkey, or the zero time if none does.
func (r *reports) removal(id string) time.Time {
	reported := r.reported(id)
	if reported.IsZero() || !r.Objected.IsZero() {
		return time.Time{}
	}
	return reported.Add(LostPasskeyWait)
}

// hasRemoved reports whether the time for a passkey's objection is over.
func (r *reports) hasRemoved(id string, now time.Time) bool {
	removal := r.removal(id)
	return !removal.IsZero() && !now.Before(removal)
}

// reportsOf returns an account's reports, which are empty for most accounts.
func (a *Accounts) reportsOf(tx kv.Tx, account []byte) (*reports, error) {
	open, err := reportsTable.get(a.keys, tx, account)
	if open == nil {
		open = new(reports)
	}
	return open, err
}

// closeReport forgets the report about a passkey. An objection outlasts it.
func (a *Accounts) closeReport(tx kv.Tx, account []byte, id string) error {
	open, err := reportsTable.get(a.keys, tx, account)
	if open == nil || err != nil {
		return err
	}
	open.Passkeys = slices.DeleteFunc(open.Passkeys, func(r report) bool { return r.Passkey == id })
	return a.putReports(tx, account, open)
}

// putReports stores an account's reports, or removes the document if nothing is open.
func (a *Accounts) putReports(tx kv.Tx, account []byte, open *reports) error {
	if len(open.Passkeys) == 0 && open.Objected.IsZero() && open.Reset == nil {
		return reportsTable.remove(tx, account)
	}
	return reportsTable.put(a.keys, tx, account, open)
}

var (
	errReported = refusal.New(refusal.Forbidden,
		"if the report is wrong, you can object on the log-in page while you are logged out",
		"this passkey has been reported as lost")
	errObjected = refusal.New(refusal.Unconfirmed, "confirm with a passkey that has not been reported, or "+askForReset,
		"somebody has objected to the report of a lost passkey, so a link cannot confirm anything")
)

// ReportPasskeys reports some of the account's passkeys as lost, by their IDs, and returns them. They
// can then only object, and the other sessions that they last opened or confirmed end. A recent log-in
// by link is enough. Repeating a report does not start its week again, but other sessions can no longer
// cancel their reports. A refusal changes nothing.
func (a *Accounts) ReportPasskeys(s *Session, ids []string) (reported []Passkey, _ error) {
	if len(ids) == 0 {
		return nil, nil
	}
	if err := a.controlsAccount(s); err != nil {
		return nil, err
	}
	if err := a.fresh(s); err != nil {
		return nil, err
	}
	err := a.db.Update(func(tx kv.Tx) error {
		who, err := a.person(tx, s.account)
		if err != nil {
			return err
		}
		for _, id := range ids {
			if err := a.reportPasskey(tx, s, who, id); err != nil {
				return err
			}
		}
		for i := range who.reports.Passkeys {
			if earlier := &who.reports.Passkeys[i]; earlier.Session != s.ID {
				earlier.Session = ""
			}
		}
		reported = slices.DeleteFunc(who.shownPasskeys(), func(k Passkey) bool { return !slices.Contains(ids, k.ID) })
		return a.putReports(tx, who.id, who.reports)
	})
	return reported, err
}

func (a *Accounts) reportPasskey(tx kv.Tx, s *Session, who *person, id string) error {
	k := who.passkeys[id]
	if k == nil {
		return errNoSuchPasskey
	}
	if !who.reports.reported(id).IsZero() {
		return a.endSessionsOfPasskey(tx, s, id) // the first reporter may be the thief
	}
	who.reports.Passkeys = append(who.reports.Passkeys, report{Passkey: id, Time: a.o.Now().UTC(), Session: s.ID})
	return errors.Join(
		a.endSessionsOfPasskey(tx, s, id),
		a.record(tx, who.id, Event{Kind: eventPasskeyReported, Device: s.Device, Detail: k.Name}),
		a.alertWithOwners(tx, who.id, who.owner, passkeyReported.about(passkeyDetails(id, k, s.Device)...)))
}

// endSessionsOfPasskey ends the sessions that rest on a passkey. The reporter's own session goes on,
// and keeps its confirmation: with that, it could have removed the passkey and added another anyway.
func (a *Accounts) endSessionsOfPasskey(tx kv.Tx, reporter *Session, id string) error {
	for _, key := range keysOf(tx.Bucket([]byte(sessionsTable)), reporter.account) {
		s, err := sessionsTable.get(a.keys, tx, key)
		if err != nil {
			return err
		}
		unknownPasskey := s.By == byPasskey && s.Passkey == "" // earlier versions did not record it
		restsOnIt := s.Passkey == id || unknownPasskey
		if !restsOnIt || bytes.Equal(key, reporter.key) {
			continue
		}
		if err := a.end(tx, reporter, [][]byte{key}); err != nil {
			return err
		}
	}
	return nil
}

// CancelReport takes a reported passkey's answer to [Accounts.BeginPasskey], lets that passkey work again,
// and returns it. No session returns or is confirmed. The error is a refusal unless this session has
// made the report, and neither an objection nor another session's report has followed.
func (a *Accounts) CancelReport(s *Session, ceremony string, answer []byte) (restored *Passkey, _ error) {
	err := a.withPasskey(ceremony, answer, func(tx kv.Tx, who *person, id string) error {
		if !bytes.Equal(who.id, s.account) || !slices.Contains(who.reports.cancellableBy(s), id) {
			return refusal.New(refusal.Forbidden,
				"use the reported passkey in the browser that reported it, or "+askForReset,
				"this session cannot cancel a report of this passkey")
		}
		k := who.passkeys[id]
		restored = k.shown(id)
		return errors.Join(
			a.closeReport(tx, who.id, id),
			a.record(tx, who.id, Event{Kind: eventReportCancelled, Device: s.Device, Detail: k.Name}),
			a.alertWithOwners(tx, who.id, who.owner, reportCancelled.about(passkeyDetails(id, k, s.Device)...)))
	})
	return restored, err
}

// Object takes a reported passkey's answer to [Accounts.BeginPasskey] as an objection, and returns the
// account's ID and the objection's time. All sessions end, and no link confirms anything until
// [Accounts.Reset]. The passkey stays reported, and a second objection changes nothing. Any other
// passkey gets a refusal.
func (a *Accounts) Object(ceremony string, answer []byte, d Device) (account string, at time.Time, _ error) {
	err := a.withPasskey(ceremony, answer, func(tx kv.Tx, who *person, id string) error {
		if who.reports.reported(id).IsZero() {
			return refusal.New(refusal.Invalid, "you can log in with it", "this passkey has not been reported as lost")
		}
		account = accountID(who.id)
		if at = who.reports.Objected; !at.IsZero() {
			return nil
		}
		at = a.o.Now().UTC()
		who.reports.Objected = at
		k := who.passkeys[id]
		return errors.Join(
			reportsTable.put(a.keys, tx, who.id, who.reports),
			removeAll(tx, string(sessionsTable), who.id),
			a.record(tx, who.id, Event{Kind: eventObjected, Device: d.String(), Detail: k.Name}),
			a.alertWithOwners(tx, who.id, who.owner, reportDisputed.about(passkeyDetails(id, k, d.String())...)))
	})
	return account, at, err
}

// refuseObjected returns errObjected if an objection is open in a session's account.
func (a *Accounts) refuseObjected(s *Session) error {
	return a.db.View(func(tx kv.Tx) error {
		open, err := a.reportsOf(tx, s.account)
		if err == nil && open.distrustsLinks() {
			return errObjected
		}
		return err
	})
}

// Objections returns the time of each objection that waits for the operator, by the account's ID.
func (a *Accounts) Objections() (map[string]time.Time, error) {
	all := map[string]time.Time{}
	return all, a.db.View(func(tx kv.Tx) error {
		return reportsTable.each(a.keys, tx, nil, func(account []byte, open *reports) error {
			if !open.Objected.IsZero() {
				all[accountID(account)] = open.Objected
			}
			return nil
		})
	})
}

// RemoveReportedPasskeys deletes the passkeys whose time to object is over, and tells their owners.
// They count as removed from that time on, however late this is called.
func (a *Accounts) RemoveReportedPasskeys() error {
	var due [][]byte
	find := func(tx kv.Tx) error {
		due = nil
		return reportsTable.each(a.keys, tx, nil, func(account []byte, open *reports) error {
			for _, r := range open.Passkeys {
				if open.hasRemoved(r.Passkey, a.o.Now()) {
					due = append(due, passkeyKey(account, r.Passkey))
				}
			}
			return nil
		})
	}
	if err := a.db.View(find); err != nil || len(due) == 0 {
		return err
	}
	return a.db.Update(func(tx kv.Tx) error {
		err := find(tx)
		for _, key := range due {
			err = errors.Join(err, a.removePasskey(tx, key[:accountBytes], hex.EncodeToString(key[accountBytes:]), ""))
		}
		return err
	})
}
