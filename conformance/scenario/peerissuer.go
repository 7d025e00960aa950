package scenario

import (
	"cmp"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"time"

	"mirnode/conformance/peer"
	"mirnode/protocol"
)

// hostedIssuer is an issuer whose home is one of the suite's peers.
type hostedIssuer struct {
	home     string // the peer's domain
	nonce    string
	sequence uint64 // of its last record
	created  time.Time
}

// The short names of the domains that such issuers can verify, with their parts token and oldToken.
const (
	issuersSite    = "site"
	issuersOldSite = "site-old"
)

// keyLead is how long ago the keys of such issuers were registered: long before the entries of the
// peer's log.
const keyLead = time.Hour

// hostIssuer makes an issuer of a peer, with one Ed25519 key. It has the parts of an issuer except
// apiKey. It is unknown until the peer logs its record.
func (p *play) hostIssuer(played *peer.Peer, as string) error {
	if _, made := p.vars[as]; made {
		return nil // the step is repeated
	}
	key, err := newKeypair(algorithmEd25519)
	if err != nil {
		return err
	}
	nonce := make([]byte, 16)
	_, _ = rand.Read(nonce) // never fails
	who := &issuer{
		key: key, peerIssuer: &hostedIssuer{
			home: played.Domain(), nonce: hex.EncodeToString(nonce), created: p.world.Now().Add(-keyLead),
		},
	}
	who.id = protocol.IssuerID(who.peerIssuer.home, who.peerIssuer.nonce)
	o := keyObject(key)
	o.text, o.held = who.id, who
	o.parts["id"], o.parts["name"], o.parts["home"] = who.id, p.hostedName(as), who.peerIssuer.home
	o.parts["nonce"] = who.peerIssuer.nonce
	o.parts["token"] = protocol.DomainToken(who.id, p.domain(issuersSite), who.peerIssuer.nonce)
	o.parts["oldToken"] = protocol.DomainToken(who.id, p.domain(issuersOldSite), who.peerIssuer.nonce)
	return p.make(as, o)
}

func (p *play) hostedName(as string) string { return "Conformance " + p.unique + " " + as }

// findHostedIssuer returns the issuer of a peer that a step names.
func (p *play) findHostedIssuer(name string) (*issuer, error) {
	who, err := p.issuer(name)
	if err != nil {
		return nil, err
	}
	if who.peerIssuer == nil {
		return nil, fmt.Errorf("the issuer %s belongs to a node, so no peer can write its record", name)
	}
	return who, nil
}

// statedIssuer is an issuer's record.
type issuerStatement struct {
	statementOptions

	// The name of the issuer.
	Of string `json:"of"`
	// The default is one more than in the issuer's last record.
	Sequence uint64 `json:"sequence,omitzero"`
	// The names of the issuer's keys, in order. The default is its first key alone.
	Keys []string `json:"keys,omitzero"`
	// When the first key was revoked. By default, it is not revoked.
	Revoked string `json:"revoked,omitzero"`
	// The default is UNVERIFIED. VERIFIED means verified by activity, which the home decides.
	Status string `json:"status,omitzero"`
	// States that the issuer has verified the case's domain "site". That domain proves it by
	// publishing the issuer's part token at _mir-verify. The part oldToken does the same for the
	// domain "site-old", in a record that the case signs itself.
	Domain bool `json:"domain,omitzero"`
}

func (s *issuerStatement) draft(p *play, a author) (signer, error) {
	who, err := p.findHostedIssuer(s.Of)
	if err != nil {
		return nil, err
	}
	if s.Sequence == 0 {
		s.Sequence = who.peerIssuer.sequence + 1
	}
	who.peerIssuer.sequence = max(who.peerIssuer.sequence, s.Sequence)
	d := protocol.IssuerDraft{
		Home: who.peerIssuer.home, Nonce: who.peerIssuer.nonce, Network: a.network, Name: p.hostedName(s.Of),
		Status: protocol.IssuerStatus(cmp.Or(s.Status, string(protocol.IssuerUnverified))), Sequence: s.Sequence,
		Issued: a.at,
	}
	if d.Status == protocol.IssuerVerified {
		d.VerifiedBy, d.VerifiedAt = protocol.ByActivity, who.peerIssuer.created
	}
	if s.Domain {
		d.Status, d.VerifiedBy, d.VerifiedAt = protocol.IssuerVerified, protocol.ByDomain, a.at
		d.Domain, d.DomainNonce = p.domain(issuersSite), who.peerIssuer.nonce
	}
	names := s.Keys
	if names == nil {
		names = []string{s.Of}
	}
	for _, name := range names {
		key, err := p.keypair(name)
		if err != nil {
			return nil, err
		}
		listed, err := protocol.NewIssuerKey(protocol.Algorithm(key.algorithm), key.raw())
		if err != nil {
			return nil, err
		}
		listed.Created = who.peerIssuer.created
		d.Keys = append(d.Keys, listed)
	}
	if s.Revoked != "" && len(d.Keys) > 0 {
		if d.Keys[0].RevokedAt, err = time.Parse(time.RFC3339, s.Revoked); err != nil {
			return nil, err
		}
	}
	return signs(d.Sign), nil
}
