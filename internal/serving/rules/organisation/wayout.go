package organisation

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
	"mirnode/protocol"
)

// wayOut describes how a person or a device loses its access. Removing a member, leaving, deleting an
// account and reporting a lost device differ only in these fields.
//
// API keys, webhooks and endorsed keys stay, because servers and colleagues depend on them. Package
// checklist has what the team still has to decide, sign and change in DNS.
type wayOut struct {
	// by is the session that asks, or nil.
	by *accounts.Session
	// lockOut ends the membership or the sessions, or refuses the request. It may be nil.
	lockOut func() error
	// keys lists the signing keys that end.
	keys func(context.Context) ([]client.TeamKey, error)
	// since is from when somebody else may have had the keys. It is zero for a departure.
	since time.Time
	// unrecorded is an earlier date that was given for since, on which an admin has to decide. It may be zero.
	unrecorded time.Time
	// forget deletes the notes from which keys has made its list. It may be nil.
	forget func() error
}

// take carries out a way out, and returns the revoked keys. Each step is in the journal of revocations
// before it takes effect, so a restore undoes none of them. After a fault or a crash, the same request
// completes the rest.
func (r *Rules) take(ctx context.Context, way wayOut) ([]client.TeamKey, error) {
	ctx = context.WithoutCancel(ctx) // somebody who leaves must not keep a key by hanging up
	r.deciding.Lock()
	defer r.deciding.Unlock()
	release := r.Accounts.HoldAlerts() // so that all steps share one email
	defer release()

	// This step works even while the log takes no entries. A crash after it leaves keys that still sign.
	// The checklist lists them, and so does "Needs attention" for a former member.
	if way.lockOut != nil {
		if err := way.lockOut(); err != nil {
			return nil, err
		}
	}

	// The issuers' records carry the revocations to every node. One failure does not spare the other keys.
	keys, err := way.keys(ctx)
	if err != nil {
		return nil, err
	}
	for i := range keys {
		err = errors.Join(err, r.revoke(ctx, &keys[i], &way))
	}
	if r.Feed != nil && len(keys) > 0 {
		r.Feed.Flush()
	}

	// This step comes last, because nobody can tell afterwards whose keys they were.
	if err == nil && way.forget != nil {
		err = way.forget()
	}
	return keys, err
}

// revoke revokes a key in its issuer's record, and updates key to match.
func (r *Rules) revoke(ctx context.Context, key *client.TeamKey, way *wayOut) error {
	revoke := func() (protocol.IssuerKey, error) {
		return r.Keys.RevokeKey(ctx, key.Issuer, key.Fingerprint, way.since)
	}
	revoked, err := r.RevokeKeyAs(ctx, way.by, key.Issuer, key.Fingerprint, way.unrecorded, revoke)
	if err != nil {
		return err
	}
	if key.State != client.TeamKeyRevoked {
		key.ReportedSince = way.unrecorded
	}
	key.State = client.TeamKeyRevoked
	key.Record = nil
	key.RevokedAt, key.CompromisedAt = revoked.RevokedAt, revoked.CompromisedAt
	return nil
}

// RemoveMember removes a member, or lets a person leave, and revokes their signing keys from now on. It
// also revokes the keys that a former member still has. An owner who removes somebody else learns
// which credentials that member created, and can then end them.
func (r *Rules) RemoveMember(
	ctx context.Context, s *accounts.Session, organisation, account string,
) (client.RemovedMember, error) {
	leaves := account == s.Account
	var notMember error
	revoked, err := r.take(ctx, wayOut{
		by: s,
		lockOut: func() error {
			err := r.Accounts.RemoveMember(s, organisation, account)
			if refusal.Is(err, refusal.NotFound) && (leaves || r.mayChange(s, organisation, owners) == nil) {
				notMember = err
				return nil
			}
			return err
		},
		keys: func(ctx context.Context) ([]client.TeamKey, error) {
			return r.workingKeys(ctx, account, func(id string) bool { return strings.EqualFold(id, organisation) })
		},
	})
	if err == nil && len(revoked) == 0 {
		err = notMember
	}
	removed := client.RemovedMember{Account: account}
	if err == nil && !leaves {
		removed.Credentials, err = r.createdBy(ctx, organisation, account)
	}
	return removed, err
}

// EndAccount revokes an account's signing keys in all organisations from now on, and then calls
// deleteAccount. The caller has checked that the account may be deleted.
func (r *Rules) EndAccount(ctx context.Context, account string, deleteAccount func() error) error {
	_, err := r.take(ctx, wayOut{
		keys: func(ctx context.Context) ([]client.TeamKey, error) {
			return r.workingKeys(ctx, account, func(string) bool { return true })
		},
		forget: deleteAccount,
	})
	return err
}

// workingKeys returns the unrevoked keys that an account owns in some organisations. A key that several
// issuers of one organisation share is listed for each, even if only one has a note on it.
func (r *Rules) workingKeys(
	ctx context.Context, account string, within func(organisation string) bool,
) (keys []client.TeamKey, _ error) {
	notes, err := r.Accounts.KeyNotesOf(account)
	if err != nil || r.Keys == nil {
		return nil, err
	}
	owned := map[string][]string{} // the fingerprints, by organisation
	for i := range notes {
		if note := &notes[i]; within(note.Organisation) {
			owned[note.Organisation] = append(owned[note.Organisation], note.Fingerprint)
		}
	}
	for organisation, fingerprints := range owned {
		for _, issuer := range r.IssuersOf(organisation) {
			state, err := r.Directory.Issuer(ctx, issuer)
			if err != nil {
				return nil, err
			}
			for _, key := range state.Record.Keys {
				if key.RevokedAt.IsZero() && slices.Contains(fingerprints, key.Fingerprint) {
					keys = append(keys, client.TeamKey{Issuer: issuer, Fingerprint: key.Fingerprint})
				}
			}
		}
	}
	return keys, nil
}
