package proof

import (
	"fmt"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/trust/position"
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

	finding position.Finding // set by decide
}

// revocation is a revocation with the time at which a home logged it, which is zero if that is not proved.
type revocation struct {
	*protocol.Revocation
	logged time.Time
}

// signature returns the assertion's signature. A home logs nothing that is dated more than a few minutes
// from its own clock, so the signer's time serves unless the key has been revoked. See doubts.
func (s *statement) signature() position.Signature {
	if s.at.At.IsZero() {
		return position.Signature{Key: s.KeyFingerprint, Logged: s.Payload.Time}
	}
	return position.Signature{Key: s.KeyFingerprint, Logged: s.at.At}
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
	d, logged := s.by, s.at.At
	if logged.IsZero() {
		logged = s.Payload.Time.Add(protocol.AssertionSkew)
	}
	later := d.issuer.Domain != "" && len(d.moves) == 0 && d.records[0].VerifiedAt.After(logged)
	return later && !d.keyring.HasPublished()
}

// timely reports whether a key is proved to have been in use when a record was logged.
func (d *dossier) timely(fingerprint string, logged time.Time) bool {
	revoked, _ := d.ended(fingerprint)
	if logged.IsZero() {
		return revoked.IsZero() && !d.keyring.Stolen(position.Signature{Key: fingerprint, Logged: endOfTime})
	}
	return revoked.IsZero() || !logged.After(revoked)
}

var endOfTime = time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)

// timelyRevocations returns the revocations whose keys were in use.
func (s *statement) timelyRevocations() []revocation {
	return slices.DeleteFunc(slices.Clone(s.revocations), func(r revocation) bool {
		return !s.by.timely(r.KeyFingerprint, r.logged)
	})
}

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
			Disputes: s.Payload.Disputes, Signature: s.signature(),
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

// doubts returns a sentence for each record whose effect depends on something that the proof does not
// show. A node could have left out an endorsement, and a domain's DNS does not show its past.
func (s *statement) doubts() (doubts []string) {
	const unvouched = "There is no sign that %s vouches for the key which signed %s. Either the issuer's home " +
		"added that key, or the domain no longer publishes it, or the node leaves out its endorsement."
	d := s.by
	if s.finding.Unconfirmed {
		doubts = append(doubts, fmt.Sprintf(unvouched, d.issuer.Domain, s.ID()))
	}
	if s.at.At.IsZero() && !d.timely(s.KeyFingerprint, s.at.At) {
		doubts = append(doubts, fmt.Sprintf("The proof does not show when %s was logged, although its key has been "+
			"revoked or stolen.", s.ID()))
	}
	for _, r := range s.revocations {
		switch {
		case s.finding.Withdrawn:
		case !d.timely(r.KeyFingerprint, r.logged):
			doubts = append(doubts, fmt.Sprintf("The key that signed a revocation of %s has been revoked or stolen, "+
				"and the proof does not show that this came later.", s.ID()))
		case !d.keyring.Barred(r.signature()):
			doubts = append(doubts, fmt.Sprintf(unvouched, d.issuer.Domain, "a revocation of "+s.ID()))
		}
	}
	return doubts
}

// answer returns the statement as a node would show it. It lacks the unsigned metadata, and all that
// only a node can know, such as since when a domain has been verified.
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
	a.KeyRevokedAt, a.KeyCompromisedAt = s.by.ended(s.KeyFingerprint)
	if a.KeyCompromisedAt.IsZero() && !a.KeyRevokedAt.IsZero() && a.CreatedAt.After(a.KeyRevokedAt) {
		a.KeyCompromisedAt = a.KeyRevokedAt // whoever signed afterwards was not the issuer
	}
	if s.predatesDomain() {
		a.DomainWhenLogged = &client.LoggedDomain{Change: client.DomainAdded}
	}
	switch {
	case f.Withdrawn:
		r := s.timelyRevocations()[f.Ignored]
		signature := r.signature()
		since := s.by.issuer.Reported[signature.Key]
		a.Revoked, a.RevokedAt = true, signature.Logged
		a.Revocation, a.RevocationReason = ending(r.Revocation), r.Reason
		a.RevocationAnchor, _ = s.by.keyring.Anchor(signature)
		a.RevocationKeyStolen = s.by.keyring.Stolen(signature) || !since.IsZero() && !signature.Logged.Before(since)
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
	d, present := s.by, s.by.records[0]
	own := d.records[slices.IndexFunc(d.records, func(r *protocol.Issuer) bool { return r.ID == s.Payload.IssuerID })]
	if s.afterMove {
		return client.Issuer{
			ID: own.ID, Name: own.Name, Home: own.Home, Status: protocol.IssuerUnverified, AfterMove: true,
		}
	}
	issuer := client.Issuer{
		ID: own.ID, Name: present.Name, Home: own.Home, Status: d.issuer.Status,
		HasAnchoredKey: d.keyring.HasPublished(),
	}
	switch {
	case d.issuer.Domain != "":
		issuer.Verification = &client.Verification{By: protocol.ByDomain, Domain: d.issuer.Domain}
		if issuer.Status == protocol.IssuerUnverified {
			issuer.Status = protocol.IssuerVerified
		}
	case present.VerifiedBy == protocol.ByActivity:
		issuer.Verification = &client.Verification{By: protocol.ByActivity, VouchedBy: present.Home}
	}
	issuer.Verified = issuer.Status == protocol.IssuerVerified
	if own != present {
		issuer.MovedTo = &client.Move{IssuerID: present.ID, Home: present.Home}
		for _, move := range d.moves {
			if move.IssuerID == own.ID {
				issuer.MovedTo.At = move.Time
			}
		}
	}
	return issuer
}
