package organisation

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/rules/checklist"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/hosted"
)

// Assertions lists an issuer's assertions, newest first: an *assertions.Service.
type Assertions interface {
	List(ctx context.Context, issuerID string, limit int, cursor string,
		caller *hosted.Caller) (*client.AssertionPage, error)
}

const (
	// maxSuspects bounds the assertions that one call returns, and maxSearched those that it reads.
	maxSuspects, maxSearched = 200, 10_000
	searchedAtOnce           = 200

	// maxDoubtByLink is how far back a link alone can date a loss, if the account has a passkey.
	maxDoubtByLink = 7 * 24 * time.Hour
)

// Loss describes a device that a person has lost.
type Loss struct {
	Since    time.Time // from when somebody else may have had it
	Sessions []string  // the IDs of its sessions; those that have ended already are no error
	Keys     []string  // the fingerprints of its keys; nil for those that these sessions added
	Passkeys []string  // the IDs of its passkeys
}

// Revocable is a key that a person can report as lost.
type Revocable struct {
	client.TeamKey
	actor *Actor
}

// RevocableKeys returns the keys that a person owns in all their organisations, and the keys without an
// owner of the issuers that they manage. It includes keys that are revoked already.
func (r *Rules) RevocableKeys(ctx context.Context, s *accounts.Session) (all []Revocable, _ error) {
	organisations, _, err := r.Accounts.Organisations(s)
	if err != nil {
		return nil, err
	}
	for i := range organisations {
		for _, issuer := range r.IssuersOf(organisations[i].ID) {
			caller, err := r.ActFor(ctx, s, issuer)
			if err != nil {
				return nil, err
			}
			a := &Actor{Caller: caller, Session: s}
			keys, err := r.SigningKeys(ctx, a)
			if err != nil {
				return nil, err
			}
			for j := range keys {
				if a.owns(&keys[j]) || keys[j].Owner == "" && a.manages() {
					all = append(all, Revocable{TeamKey: keys[j], actor: a})
				}
			}
		}
	}
	return all, nil
}

// LoseDevice reports a lost device's passkeys, ends its sessions, revokes its keys as compromised, cancels
// its requests for keys, and returns what the keys have signed since the loss. Nothing changes if the
// request is refused.
func (r *Rules) LoseDevice(ctx context.Context, s *accounts.Session, loss Loss) (*client.LostDevice, error) {
	if err := r.checkLoss(ctx, s, &loss); err != nil {
		return nil, err
	}
	since, unrecorded, err := r.dateLoss(s, loss.Since.UTC().Truncate(time.Millisecond))
	if err != nil {
		return nil, err
	}
	ctx = context.WithoutCancel(ctx)
	answer := &client.LostDevice{Since: since}
	actors := map[string]*Actor{}
	revoked, err := r.take(ctx, wayOut{
		by: s, since: since, unrecorded: unrecorded,
		lockOut: func() error { return r.lockDeviceOut(ctx, s, &loss, answer) },
		keys: func(ctx context.Context) (keys []client.TeamKey, _ error) {
			lost, err := r.lostKeys(ctx, s, &loss)
			for i := range lost {
				if lost[i].State != client.TeamKeyWaiting {
					keys = append(keys, lost[i].TeamKey)
					actors[lost[i].Issuer] = lost[i].actor
				}
			}
			return keys, err
		},
	})
	if err != nil {
		return nil, err
	}
	answer.Keys = revoked
	for _, issuer := range slices.Sorted(maps.Keys(actors)) {
		signed, err := r.SignedAfterLoss(ctx, actors[issuer], answer.Keys, "")
		if err != nil {
			return nil, err
		}
		for i := range signed.Assertions {
			one := &signed.Assertions[i]
			answer.Assertions = append(answer.Assertions, client.SuspectAssertion{
				ID: one.ID, Issuer: issuer, Artifact: one.ArtifactHash, Type: one.Type,
				Fingerprint: one.KeyFingerprint, CreatedAt: one.CreatedAt,
			})
		}
		answer.Revoked = append(answer.Revoked, signed.Revoked...)
		answer.More = answer.More || signed.Cursor != "" || signed.MoreRevoked
	}
	return answer, nil
}

// dateLoss returns the date to record for a loss, and the given date if that is too early. An intruder in
// the mailbox must not cast doubt on years of statements that a passkey was meant to protect.
func (r *Rules) dateLoss(s *accounts.Session, given time.Time) (recorded, unrecorded time.Time, _ error) {
	recovery, err := r.Accounts.RecoveryOf(s)
	earliest := r.Now().Add(-maxDoubtByLink).UTC().Truncate(time.Millisecond)
	if recovery.LinkAlone && given.Before(earliest) {
		return earliest, given, err
	}
	return given, time.Time{}, err
}

// checkLoss refuses a loss that is invalid, or that the session may not report.
//
// A recent log-in is enough for a person's own keys, even by a link, because their passkey may have
// been on the lost device. Other keys need the same confirmation as any revocation by an admin.
func (r *Rules) checkLoss(ctx context.Context, s *accounts.Session, loss *Loss) error {
	switch {
	case loss.Since.IsZero() || loss.Since.After(r.Now()):
		return refusal.New(refusal.Invalid, "give the last time at which you are sure that you had the device",
			"the time of the loss must be in the past")
	case len(loss.Sessions)+len(loss.Keys)+len(loss.Passkeys) == 0:
		return refusal.New(refusal.Invalid, "choose the lost device's sessions, keys and passkeys",
			"no session, key or passkey was chosen")
	case slices.Contains(loss.Sessions, s.ID):
		return refusal.New(refusal.Invalid, "report the loss from another device",
			"one of the sessions is the one that you are using")
	}
	keys, err := r.lostKeys(ctx, s, loss)
	if err != nil {
		return err
	}
	for _, named := range loss.Keys {
		if !slices.ContainsFunc(keys, func(k Revocable) bool { return k.Fingerprint == named }) {
			return refusal.New(refusal.Forbidden, "ask an admin to revoke it", "the key %.8q is not yours", named)
		}
	}
	if !r.Accounts.IsFresh(s) || slices.ContainsFunc(keys, func(k Revocable) bool { return k.Owner == "" }) {
		return r.Accounts.Confirmed(s)
	}
	return nil
}

// lostKeys returns the keys that a loss is about, including those that are waiting for approval.
func (r *Rules) lostKeys(ctx context.Context, s *accounts.Session, loss *Loss) ([]Revocable, error) {
	keys, err := r.RevocableKeys(ctx, s)
	return slices.DeleteFunc(keys, func(k Revocable) bool {
		addedThere := k.Session != "" && slices.Contains(loss.Sessions, k.Session)
		implied := addedThere && (loss.Keys == nil || k.State == client.TeamKeyWaiting)
		return !implied && !slices.Contains(loss.Keys, k.Fingerprint)
	}), err
}

// lockDeviceOut ends what a lost device has in the person's account, and notes that in the answer.
func (r *Rules) lockDeviceOut(ctx context.Context, s *accounts.Session, loss *Loss, answer *client.LostDevice) error {
	before, err := r.Accounts.Sessions(s)
	if err != nil {
		return err
	}
	// The passkeys go first, or the device could open a new session in between.
	reported, err := r.Accounts.ReportPasskeys(s, loss.Passkeys)
	if err != nil {
		return err
	}
	for _, passkey := range reported {
		answer.Passkeys = append(answer.Passkeys, client.Passkey(passkey))
	}
	if _, err := r.Accounts.EndLostSessions(s, loss.Sessions); err != nil {
		return err
	}
	after, err := r.Accounts.Sessions(s) // both steps end sessions
	if err != nil {
		return err
	}
	for i := range before {
		if !slices.ContainsFunc(after, func(left accounts.Session) bool { return left.ID == before[i].ID }) {
			answer.Sessions = append(answer.Sessions, before[i].ID)
		}
	}
	return r.cancelLostRequests(ctx, s, loss)
}

func (r *Rules) cancelLostRequests(ctx context.Context, s *accounts.Session, loss *Loss) error {
	keys, err := r.lostKeys(ctx, s, loss)
	for i := range keys {
		if key := &keys[i]; key.State == client.TeamKeyWaiting {
			team := key.actor.Organisation
			err = errors.Join(err, r.Accounts.CloseKeyRequest(s, team, key.Issuer, key.Fingerprint, false))
		}
	}
	return err
}

// Suspects is what compromised keys have signed since they were compromised.
type Suspects struct {
	Assertions  []client.Assertion // those that are still active, newest first
	Cursor      string             // where the search continues; "" if it is complete
	Revoked     []string           // the IDs of the assertions for which the keys signed a revocation
	MoreRevoked bool               // Revoked may be incomplete
}

// SignedAfterLoss searches the actor's issuer for what some keys have signed since they were
// compromised. It ignores keys that are not compromised. The times are those of the log, because a
// thief chooses the time in what they sign. The cursor is "" or that of an earlier result.
func (r *Rules) SignedAfterLoss(
	ctx context.Context, a *Actor, keys []client.TeamKey, cursor string,
) (found Suspects, err error) {
	since := map[string]time.Time{}
	for i := range keys {
		if key := &keys[i]; key.Issuer == a.Issuer && !key.CompromisedAt.IsZero() {
			since[key.Fingerprint] = checklist.LostSince(key)
		}
	}
	if len(since) == 0 {
		return found, nil
	}
	if r.Feed != nil {
		if found.Revoked, found.MoreRevoked, err = r.Feed.RevokedBy(ctx, a.Issuer, since); err != nil {
			return found, err
		}
	}
	first := slices.MinFunc(slices.Collect(maps.Values(since)), time.Time.Compare)
	for range maxSearched / searchedAtOnce {
		page, err := r.Assertions.List(ctx, a.Issuer, searchedAtOnce, cursor, &a.Caller)
		if err != nil {
			return found, err
		}
		cursor = page.NextCursor
		for i := range page.Assertions {
			one := &page.Assertions[i]
			if at, lost := since[one.KeyFingerprint]; lost && !one.Revoked && !one.CreatedAt.Before(at) {
				found.Assertions = append(found.Assertions, *one)
			}
			if one.CreatedAt.Before(first) {
				cursor = ""
			}
		}
		if cursor == "" || len(found.Assertions) >= maxSuspects {
			break
		}
	}
	found.Cursor = cursor
	return found, nil
}
