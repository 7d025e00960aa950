// Package solddomain lets a team confirm that its domain is back after a sign of a new owner.
//
// Package issuers notices the sign, and package accounts then bars the mailboxes at that domain. DNS
// cannot end the bar, because a buyer can copy the old records. The domain has to be verified again,
// and a member has to show something that a buyer lacks: a passkey that is not barred, or a signing
// key from before the record went missing. Such a key signs this text, with the time in Unix seconds:
//
//	mir-domain-back:1:ISSUER-ID:DOMAIN:TIME
package solddomain

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"mirnode/accounts"
	"mirnode/internal/base/refusal"
	"mirnode/internal/trust/position"
	"mirnode/issuers"
	"mirnode/protocol"
)

// Directory knows the issuers and their domains: an *issuers.Directory.
type Directory interface {
	Issuer(ctx context.Context, id string) (*issuers.State, error)
	SoldDomains(team []string) map[string]time.Time
	Regain(ctx context.Context, team []string, domain string) error
}

// Rules applies the rules at one node. It is safe for concurrent use.
type Rules struct {
	Accounts  *accounts.Accounts
	Directory Directory // nil at a node without issuers
	IssuersOf func(organisation string) []string
	Now       func() time.Time
}

// Sign is a sign that a team's domain has had a new owner.
type Sign struct {
	Team   accounts.Organisation
	Domain string
	Since  time.Time // when the node stopped counting the domain's record
	Issuer string    // the ID of the team's issuer that has verified the domain again, or ""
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
		ids := r.IssuersOf(team.ID)
		sold := r.Directory.SoldDomains(ids)
		for _, domain := range slices.Sorted(maps.Keys(sold)) {
			holder, err := r.holder(ctx, ids, domain)
			if err != nil {
				return nil, err
			}
			all = append(all, Sign{Team: team, Domain: domain, Since: sold[domain], Issuer: holder})
		}
	}
	return all, nil
}

// holder returns the first of some issuers that a domain confirms now, or "".
func (r *Rules) holder(ctx context.Context, ids []string, domain string) (string, error) {
	for _, id := range ids {
		state, err := r.Directory.Issuer(ctx, id)
		if err != nil {
			return "", err
		}
		if state.Domain == domain {
			return id, nil
		}
	}
	return "", nil
}

// Confirmation says that an issuer's domain is back. Without a signature, it rests on the passkey that
// has confirmed the session.
type Confirmation struct {
	Issuer      string
	Fingerprint string
	Time        time.Time // within accounts.FreshLifetime of the node's
	Signature   string    // in any form that protocol.ParseSignature reads
}

// Confirm ends the bar on the mailboxes at an issuer's domain, and returns the sign that it has
// cleared. What those mailboxes have opened or added ends first, so a crash only leaves the bar in
// place. A refusal changes nothing.
func (r *Rules) Confirm(ctx context.Context, s *accounts.Session, c Confirmation) (*Sign, error) {
	signs, err := r.Signs(ctx, s)
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(signs, func(sign Sign) bool { return sign.Issuer != "" && sign.Issuer == c.Issuer })
	if at < 0 {
		return nil, refusal.New(refusal.NotFound, "verify the domain again first; /account/domain shows its state",
			"none of your teams has such an issuer whose domain has returned after a sign of a new owner")
	}
	sign := &signs[at]
	if c.Signature == "" {
		err = r.checkPasskey(s, sign)
	} else {
		err = r.checkSignature(ctx, c, sign)
	}
	if err != nil {
		return nil, err
	}
	if err := r.Accounts.EndBarred(sign.Team.ID, sign.Domain, sign.Since, s); err != nil {
		return nil, err
	}
	return sign, r.Directory.Regain(ctx, r.IssuersOf(sign.Team.ID), sign.Domain)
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

func (r *Rules) checkSignature(ctx context.Context, c Confirmation, sign *Sign) error {
	state, err := r.Directory.Issuer(ctx, c.Issuer)
	if err != nil {
		return err
	}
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
	return nil
}
