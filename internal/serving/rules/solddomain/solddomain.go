// Package solddomain lets a team confirm that its domain is back after a sign of a new owner.
//
// Package issuers notices the sign, and package accounts then bars the mailboxes at that domain. DNS
// cannot end the bar, because a buyer can copy the old records. The domain has to be verified again,
// and a member has to show something that a buyer lacks: a passkey that is not barred, or a signing
// key from before the record went missing. Such a key signs this text, with the time in Unix seconds:
//
//	mir-domain-back:1:ISSUER-ID:DOMAIN:TIME
//
// The signature also admits the session that shows it, whether or not the domain is back.
package solddomain

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
)

// Directory knows the issuers and their domains: an *issuers.Directory.
type Directory interface {
	Issuer(ctx context.Context, id string) (*issuers.State, error)
	SoldDomains(team []string) map[string]time.Time
	LostToken(id, domain string) string
	Regain(ctx context.Context, team []string, domain string) error
}

// Domains verifies the domains of the node's own issuers: a *hosted.Issuers.
type Domains interface {
	StartDomain(ctx context.Context, id, domain string) (hosted.DomainTask, error)
	CheckDomain(ctx context.Context, id string) (hosted.DomainCheck, error)
}

// Rules applies the rules at one node. It is safe for concurrent use.
type Rules struct {
	Accounts  *accounts.Accounts
	Directory Directory // nil at a node without issuers
	Domains   Domains
	IssuersOf func(organisation string) []string
	Now       func() time.Time
}

// Sign is a sign that a team's domain has had a new owner.
type Sign struct {
	Team   accounts.Organisation
	Domain string
	Since  time.Time // when the node stopped counting the domain's record
	// Issuer is one of the team's issuers that has lost the domain or holds it. Each has a sign of its own.
	Issuer *issuers.State
	Token  string // the value of that issuer's verification record
	Barred bool   // the session cannot act for the team
}

// IsBack reports whether the issuer has verified the domain again.
func (s *Sign) IsBack() bool { return s.Issuer.Domain == s.Domain }

// Find returns the most urgent sign about the issuer with an ID, or about any issuer for "", or nil.
func Find(signs []Sign, issuer string) *Sign {
	for _, fits := range []func(*Sign) bool{
		func(s *Sign) bool { return s.Barred && s.IsBack() },
		func(s *Sign) bool { return s.Barred },
		(*Sign).IsBack,
		func(*Sign) bool { return true },
	} {
		for i := range signs {
			if sign := &signs[i]; fits(sign) && (issuer == "" || sign.Issuer.Record.ID == issuer) {
				return sign
			}
		}
	}
	return nil
}

// Signs returns the signs for all of a person's teams. A limited session sees none.
func (r *Rules) Signs(ctx context.Context, s *accounts.Session) (all []Sign, _ error) {
	if r.Directory == nil || s.Limited() {
		return nil, nil
	}
	teams, _, err := r.Accounts.Organisations(s)
	if err != nil {
		return nil, err
	}
	for _, team := range teams {
		signs, err := r.signsOf(ctx, s, team)
		if err != nil {
			return nil, err
		}
		all = append(all, signs...)
	}
	return all, nil
}

func (r *Rules) signsOf(ctx context.Context, s *accounts.Session, team accounts.Organisation) (all []Sign, _ error) {
	_, err := r.Accounts.RoleIn(s, team.ID)
	barred := errors.Is(err, accounts.ErrSoldDomain)
	ids := r.IssuersOf(team.ID)
	sold := r.Directory.SoldDomains(ids)
	for _, domain := range slices.Sorted(maps.Keys(sold)) {
		for _, id := range ids {
			state, err := r.Directory.Issuer(ctx, id)
			if err != nil {
				return nil, err
			}
			sign := Sign{
				Team: team, Domain: domain, Since: sold[domain], Issuer: state, Barred: barred,
				Token: r.Directory.LostToken(id, domain),
			}
			if sign.IsBack() {
				sign.Token = protocol.DomainToken(id, domain, state.Record.DomainNonce)
			}
			if sign.Token != "" {
				all = append(all, sign)
			}
		}
	}
	return all, nil
}

// Confirmation says that an issuer's domain is back. Without a signature, it rests on the passkey that
// has confirmed the session.
type Confirmation struct {
	Issuer      string
	Fingerprint string
	Time        time.Time // within accounts.FreshLifetime of the node's
	Signature   string    // in any form that protocol.ParseSignature reads
	// SessionOnly leaves the bar in place for everybody else, as somebody who has sold the domain needs.
	SessionOnly bool
}

// Confirm admits a session that shows an earlier key. It then looks for the domain's record, and ends the
// bar on the domain's mailboxes if the record is there. What those mailboxes have opened or added ends
// first, so a crash only leaves the bar in place. It returns the sign, and whether that is cleared.
//
// Unless SessionOnly is set, a missing record is refused as NotFound, even though a key has admitted the
// session, because programs take success to mean that the bar has ended.
func (r *Rules) Confirm(ctx context.Context, s *accounts.Session, c Confirmation) (_ *Sign, cleared bool, _ error) {
	signs, err := r.Signs(ctx, s)
	if err != nil {
		return nil, false, err
	}
	sign := Find(signs, c.Issuer)
	if sign == nil || c.Issuer == "" {
		return nil, false, refusal.New(refusal.NotFound, "/account/domain lists those that do",
			"none of your teams has such an issuer whose domain shows a sign of a new owner")
	}
	if c.Signature == "" {
		err = r.checkPasskey(s, sign)
	} else {
		err = r.admitByKey(s, c, sign)
	}
	if err != nil || c.SessionOnly {
		return sign, false, err
	}
	back, err := r.lookForRecord(ctx, sign)
	if err == nil && !back {
		err = refusal.New(refusal.NotFound, "add the records that /account/domain shows, and try again in a few minutes",
			"%s has not verified your team again", sign.Domain)
	}
	if err != nil {
		return sign, false, err
	}
	if err := r.Accounts.EndBarred(sign.Team.ID, sign.Domain, sign.Since, s); err != nil {
		return nil, false, err
	}
	return sign, true, r.Directory.Regain(ctx, r.IssuersOf(sign.Team.ID), sign.Domain)
}

// lookForRecord verifies a sign's domain again if its record has returned, and reports whether it is
// verified. It never replaces another domain that the issuer has moved to.
func (r *Rules) lookForRecord(ctx context.Context, sign *Sign) (bool, error) {
	record := sign.Issuer.Record
	hasMoved := record.Domain != "" && record.Domain != sign.Domain
	if sign.IsBack() || hasMoved {
		return sign.IsBack(), nil
	}
	if _, err := r.Domains.StartDomain(ctx, record.ID, sign.Domain); err != nil {
		return false, err
	}
	check, err := r.Domains.CheckDomain(ctx, record.ID)
	return check.Verified && check.Domain == sign.Domain, err
}

func (r *Rules) checkPasskey(s *accounts.Session, sign *Sign) error {
	if _, err := r.Accounts.RoleIn(s, sign.Team.ID); err != nil { // which refuses a barred session
		return err
	}
	if s.ConfirmedBy != "passkey" {
		return refusal.New(refusal.Forbidden, "confirm your session with a passkey, or use a signing key",
			"a link cannot confirm that the domain is back")
	}
	return r.Accounts.Confirmed(s)
}

// admitByKey admits a session if the confirmation is signed by an unrevoked key from before the gap.
func (r *Rules) admitByKey(s *accounts.Session, c Confirmation, sign *Sign) error {
	state := sign.Issuer
	at := slices.IndexFunc(state.Record.Keys, func(k protocol.IssuerKey) bool { return k.Fingerprint == c.Fingerprint })
	const hint = "use another signing key of the issuer, or a passkey"
	if at < 0 || state.Record.Keys[at].Created.After(sign.Since) {
		return refusal.New(refusal.Forbidden, hint, "the issuer did not have this key before it lost the domain")
	}
	key := &state.Record.Keys[at]
	signed := position.Signature{Key: key.Fingerprint, Logged: r.Now()}
	revokedElsewhere := state.Anchors().Renounced(signed) || state.Keyring(sign.Domain, signed.Key).Barred(signed)
	if !key.RevokedAt.IsZero() || revokedElsewhere {
		return refusal.New(refusal.Forbidden, hint, "this key has been revoked")
	}
	if r.Now().Sub(c.Time).Abs() > accounts.FreshLifetime || c.Time.Unix() < sign.Since.Unix() {
		return refusal.New(refusal.Invalid, "sign again with the present time", "the signature is not recent")
	}
	text := fmt.Sprintf("mir-domain-back:1:%s:%s:%d", c.Issuer, sign.Domain, c.Time.Unix())
	signature, err := protocol.ParseSignature(key.Algorithm, c.Signature)
	if err != nil || !key.Verify([]byte(text), signature) {
		return refusal.New(refusal.Invalid, "sign exactly these bytes, without a newline: "+text,
			"the signature does not verify with this key")
	}
	return r.Accounts.AdmitByKey(s, sign.Team.ID, key.Created)
}
