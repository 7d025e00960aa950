package proof

import (
	"fmt"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// This file runs package position on verified records, and writes its result in the form of an answer.

// statement is an assertion whose signature is verified, with the revocations that its issuer's keys
// have signed.
type statement struct {
	*protocol.Assertion
	by          *dossier
	at          Logged // At is zero if the log's time is not proved
	afterMove   bool
	revocations []revocation // in the order of the logs
	asked       string       // the domain that the reader has asked about, or ""
	held        tenure       // the domain under which it was logged
	adopted     bool         // only a later domain confirms it now
	keysRemoved bool         // set by noteRemovedKeys

	finding position.Finding // set by decide
}

// revocation is a revocation with the time at which a home logged it, which is zero if that is not proved.
type revocation struct {
	*protocol.Revocation
	logged time.Time
	direct bool // another node may have logged it earlier
}

// signature returns the assertion's signature. A home logs nothing that is dated more than a few minutes
// from its own clock, so the signer's time serves unless the key has been revoked. See doubts.
func (s *statement) signature() position.Signature {
	if s.at.At.IsZero() {
		return position.Signature{Key: s.KeyFingerprint, Logged: s.Payload.Time}
	}
	return position.Signature{Key: s.KeyFingerprint, Logged: s.at.At}
}

// loggedBetween returns the earliest and the latest time at which the home can have logged the assertion.
func (s *statement) loggedBetween() (from, until time.Time) {
	if !s.at.At.IsZero() {
		return s.at.At, s.at.At
	}
	const tolerance = protocol.AssertionSkew + protocol.AssertionSlack
	return s.Payload.Time.Add(-tolerance), s.Payload.Time.Add(tolerance)
}

func (r revocation) signature() position.Signature {
	if r.logged.IsZero() {
		return position.Signature{Key: r.KeyFingerprint, Logged: r.Time}
	}
	return position.Signature{Key: r.KeyFingerprint, Logged: r.logged}
}

// predatesDomain reports whether only the home vouches for the key, and says that the issuer verified
// its domain later. The domain may never have known of the assertion.
func (s *statement) predatesDomain() bool {
	d := s.by
	_, logged := s.loggedBetween()
	isPresent := d.issuer.Domain != "" && d.issuer.Domain == d.present().Domain && len(d.homes) == 1
	later := s.held.later || d.present().VerifiedAt.After(logged)
	return isPresent && later && !d.keyring.HasPublished()
}

// timely reports whether a revocation is proved to have been logged while its key was in use.
func (r revocation) timely(by *dossier) bool {
	return by.timely(r.KeyFingerprint, r.logged) && !by.undated(r.signature())
}

// timelyRevocations returns the revocations whose keys were in use. A domain does not hand a statement
// over to the home by revoking its key, so any other key must then be one that the domain vouches for.
func (s *statement) timelyRevocations() []revocation {
	return slices.DeleteFunc(slices.Clone(s.revocations), func(r revocation) bool {
		foreign := r.KeyFingerprint != s.KeyFingerprint && !s.by.keyring.Vouched(r.signature())
		return !r.timely(s.by) || foreign && s.by.disowned(s.KeyFingerprint)
	})
}

// mayHaveEnded reports whether a direct revocation would count if another node logged it when it was signed.
func (s *statement) mayHaveEnded(r revocation) bool {
	r.logged = r.Time
	return r.direct && r.timely(s.by) && s.by.keyring.MayEnd(s.signature(), r.signature())
}

// withdrawal returns the revocation that ends a statement whose finding says that it is withdrawn.
func (s *statement) withdrawal() revocation { return s.timelyRevocations()[s.finding.Ignored] }

// decide sets the finding of each statement, and returns the positions.
func decide(statements []*statement, asked string) []client.Position {
	in := position.Input{Asked: asked}
	listed := map[*dossier]bool{}
	for _, s := range statements {
		if !listed[s.by] {
			listed[s.by], in.Issuers = true, append(in.Issuers, s.by.issuer)
		}
		stated := position.Statement{
			ID: s.ID(), Issuer: s.by.issuer.ID, Domain: s.by.issuer.Domain, Type: s.Payload.Type,
			Disputes: s.Payload.Disputes, Signature: s.signature(), KeysRemoved: s.keysRemoved,
		}
		if s.afterMove { // the old home no longer speaks for the issuer
			stated.Issuer, stated.Domain = s.Payload.IssuerID, ""
		} else if s.predatesDomain() {
			stated.Domain = ""
		}
		for _, r := range s.timelyRevocations() {
			stated.Revocations = append(stated.Revocations, r.signature())
		}
		in.Statements = append(in.Statements, stated)
	}
	result := position.Decide(in)
	for i, s := range statements { // none is about a similar file, so each has a finding
		s.finding = result.Findings[i]
	}
	return result.Positions
}

// borrowOrder takes from a node's answer since when each domain has been verified, if several have spoken.
// No record proves that, so the positions still say that their order is unknown. But without it the
// earliest statement would lead, and a forger always speaks before the domain that denies the forgery.
func borrowOrder(statements []*statement, answer []client.Assertion) {
	domains := map[string]bool{}
	for _, s := range statements {
		if domain := s.by.issuer.Domain; domain != "" {
			domains[domain] = true
		}
	}
	if len(domains) < 2 {
		return
	}
	for _, s := range statements {
		at := slices.IndexFunc(answer, func(shown client.Assertion) bool { return shown.ID == s.ID() })
		if at < 0 {
			continue
		}
		given := answer[at]
		if s.adopted { // the present domain's age counts, with whatever it has inherited
			given.DomainWhenLogged = nil
		}
		if shown := position.FindingOf(&given, nil); shown.Domain != "" && shown.Domain == s.by.issuer.Domain {
			s.by.issuer.Since, s.by.issuer.FirstSight = shown.Since, true
		}
	}
}

// noteRemovedKeys keeps a position from being stronger than the node's own. DNS cannot show that a domain
// has removed all keys of its issuer, but a node remembers that. Such a statement is never proved.
func noteRemovedKeys(statements []*statement, answer []client.Assertion) {
	for _, s := range statements {
		hasDomain := s.by.issuer.Domain != "" && !s.afterMove && !s.predatesDomain()
		if !hasDomain || s.by.keyring.HasPublished() {
			continue
		}
		s.keysRemoved = slices.ContainsFunc(answer, func(shown client.Assertion) bool {
			return shown.ID == s.ID() && position.Unanchored(&shown)
		})
	}
}

// answer returns the statement as a node would show it. It lacks the unsigned metadata, and all that
// only a node can know, apart from what borrowOrder and noteRemovedKeys have set.
func (s *statement) answer() client.Assertion {
	p, f := &s.Payload, &s.finding
	a := client.Assertion{
		ID: s.ID(), Type: p.Type, Issuer: s.issuer(), Scope: p.Scope, Context: p.Context,
		CreatedAt: s.signature().Logged, KeyFingerprint: s.KeyFingerprint, Anchor: f.Anchor, EndorsedBy: f.EndorsedBy,
		KeyStolen: f.Stolen, ArtifactHash: fmt.Sprintf("%x", p.Artifact),
		Signed: client.SignedMembers{
			Timestamp: p.Time, Scope: p.Scope, Context: p.Context, Disputes: p.Disputes, Supersedes: p.Supersedes,
			ArtifactMimeType: p.MimeType, ArtifactByteSize: p.ByteSize,
		},
	}
	if p.Context != "" {
		a.ContextSigned = new(true)
	}
	a.KeyRevokedAt, a.KeyCompromisedAt = s.by.ended(s.KeyFingerprint)
	a.KeyStolenSince = s.by.declaredTheft(s.KeyFingerprint)
	if a.KeyCompromisedAt.IsZero() && !a.KeyRevokedAt.IsZero() && a.CreatedAt.After(a.KeyRevokedAt) {
		a.KeyCompromisedAt = a.KeyRevokedAt // whoever signed afterwards was not the issuer
	}
	if s.predatesDomain() {
		a.DomainWhenLogged = &client.LoggedDomain{Change: client.DomainAdded}
	}
	if then := &s.by.issuer; then.MovedTo != "" {
		a.DomainWhenLogged = &client.LoggedDomain{
			Domain: then.Domain, Since: then.Since, FirstSight: then.FirstSight, Change: client.DomainReplaced,
			MovedTo: then.MovedTo,
		}
		a.Issuer.Verification.Domain = then.MovedTo
	}
	switch {
	case f.Withdrawn:
		r := s.withdrawal()
		signature := r.signature()
		since := s.by.issuer.Reported[signature.Key]
		a.Revoked, a.RevokedAt = true, signature.Logged
		a.Revocation, a.RevocationReason = ending(r.Revocation), r.Reason
		a.RevocationAnchor, _ = s.by.keyring.Anchor(signature)
		a.RevocationKeyStolen = s.by.keyring.Stolen(signature) || position.Compromised(since, signature.Logged)
	case slices.ContainsFunc(s.revocations, s.mayHaveEnded):
		a.RevocationUndecided = true
	case len(s.revocations) > 0:
		r := s.revocations[0]
		a.ReportedRevocation = &client.ReportedRevocation{
			At: r.signature().Logged, Revocation: ending(r.Revocation), Reason: r.Reason,
			KeyFingerprint: r.KeyFingerprint,
		}
		a.RevocationKeyStolen = s.by.keyring.Barred(r.signature())
	}
	return a
}

func (s *statement) issuer() client.Issuer {
	d := s.by
	home := d.home(s.Payload.IssuerID)
	own, present := home.record, d.present()
	if s.afterMove {
		return client.Issuer{
			ID: own.ID, Name: own.Name, Home: own.Home, Status: protocol.IssuerUnverified, AfterMove: true,
		}
	}
	issuer := client.Issuer{
		ID: own.ID, Name: present.Name, Home: own.Home, Status: d.issuer.Status,
		HasAnchoredKey: d.keyring.HasPublished() || s.keysRemoved, DomainUnchecked: d.silent && d.issuer.Domain == "",
	}
	switch {
	case d.issuer.Domain != "":
		issuer.Verification = &client.Verification{
			By: protocol.ByDomain, Domain: d.issuer.Domain, Since: d.issuer.Since, FirstSight: d.issuer.FirstSight,
		}
		if issuer.Status == protocol.IssuerUnverified {
			issuer.Status = protocol.IssuerVerified
		}
	case present.VerifiedBy == protocol.ByActivity:
		issuer.Verification = &client.Verification{By: protocol.ByActivity, VouchedBy: present.Home}
	}
	issuer.Verified = issuer.Status == protocol.IssuerVerified
	if home.left != nil {
		issuer.MovedTo = &client.Move{IssuerID: present.ID, Home: present.Home, At: home.left.Time}
	}
	return issuer
}
