package scenario

import (
	"cmp"
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"mirnode/conformance/peer"
	"mirnode/protocol"
)

// statementStep is a statement of a node that the suite makes and signs, correctly or not. It has
// exactly one member.
type statementStep struct {
	// An issuer's record, instead of "record".
	Issuer *issuerStatement `json:"issuer,omitzero"`
	// A key observation, instead of "record".
	Observation *observationStatement `json:"observation,omitzero"`
	// An erasure notice, instead of "record".
	Erasure *erasureStatement `json:"erasure,omitzero"`
	// An edit of an assertion's metadata, instead of "record".
	Edit *editStatement `json:"edit,omitzero"`
}

// statementOptions are common to all statements. By default the peer in whose log the statement is
// makes and signs it.
type statementOptions struct {
	// The statement's name. For the name s1, ${s1} is the document and ${s1.record} is its hash in
	// hex.
	As string `json:"as,omitzero"`
	// The peer or domain that the statement names as its author. In an issuer's record, this is the
	// home.
	By string `json:"by,omitzero"`
	// The name of the key or peer that signs. The default is the peer in "by", or else the peer
	// that logs the statement.
	With string `json:"with,omitzero"`
	// The default is the peer's network.
	Network string `json:"network,omitzero"`
	// The statement's time. The default is the time of the log entry.
	Issued string `json:"issued,omitzero"`
	// Pairs of old and new text to replace in the document after signing.
	Replace [][2]string `json:"replace,omitzero"`
}

// common returns the statement's options.
func (s *statementOptions) common() *statementOptions { return s }

// statement is one of the kinds of stated.
type statement interface {
	common() *statementOptions
	// draft returns the function that signs the document.
	draft(p *play, a author) (signer, error)
}

// signer signs a draft.
type signer func(key ed25519.PrivateKey) (protocol.Statement, error)

// signs returns a draft's method Sign as a signer.
func signs[S protocol.Statement](sign func(ed25519.PrivateKey) (S, error)) signer {
	return func(key ed25519.PrivateKey) (protocol.Statement, error) {
		s, err := sign(key)
		if err != nil {
			return nil, err // S is never nil
		}
		return s, nil
	}
}

// author is the author and the time of a statement.
type author struct {
	domain  string
	network protocol.Network
	at      time.Time
	key     ed25519.PrivateKey
}

// statement returns the one that is set; nil: none.
func (s *statementStep) statement() (one statement, err error) {
	count := 0
	if s.Issuer != nil {
		one, count = s.Issuer, count+1
	}
	if s.Observation != nil {
		one, count = s.Observation, count+1
	}
	if s.Erasure != nil {
		one, count = s.Erasure, count+1
	}
	if s.Edit != nil {
		one, count = s.Edit, count+1
	}
	if count > 1 {
		return nil, errors.New("a record is one of issuer, observation, erasure and edit")
	}
	return one, nil
}

// makeStatement makes the document of a statement that a peer's log receives at that time.
func (p *play) state(logs *peer.Peer, at time.Time, s statement) (kind, document string, err error) {
	c := s.common()
	a, err := p.author(logs, at, c)
	if err != nil {
		return "", "", err
	}
	sign, err := s.draft(p, a)
	if err != nil {
		return "", "", err
	}
	made, err := sign(a.key)
	if err != nil {
		return "", "", err
	}
	raw, err := replaced(made.Raw(), c.Replace)
	if err != nil {
		return "", "", err
	}
	kind = string(made.Kind())
	record, err := peer.NewRecord(kind, raw)
	if err != nil {
		return "", "", fmt.Errorf("after what was replaced: %w", err)
	}
	if c.As != "" {
		err = p.make(c.As, &object{
			text: string(raw), parts: map[string]string{"record": hex.EncodeToString(record.Hash[:])},
		})
	}
	return kind, string(raw), err
}

// author determines the author of a statement.
func (p *play) author(logs *peer.Peer, at time.Time, c *statementOptions) (a author, err error) {
	a = author{domain: logs.Domain(), network: logs.Network(), at: at, key: logs.Key()}
	if c.By != "" {
		a.domain = c.By // a domain, unless a peer is called so
		if by, err := p.peerOf(c.By); err == nil {
			a.domain, a.key = by.Domain(), by.Key()
		}
	}
	if c.With != "" {
		a.key = p.signingKey(c.With)
	}
	if c.Network != "" {
		if a.network, err = protocol.ParseNetwork(c.Network); err != nil {
			return a, err
		}
	}
	if c.Issued != "" {
		a.at, err = time.Parse(time.RFC3339, c.Issued)
	}
	return a, err
}

// signingKey is a key of the case, or the one that a peer of the case publishes, by the peer's
// name.
func (p *play) signingKey(name string) ed25519.PrivateKey {
	if played, err := p.peerOf(name); err == nil {
		return played.Key()
	}
	return p.key(name)
}

// observationStatement says that a node saw that a domain publishes a key of the case.
type observationStatement struct {
	statementOptions

	// The domain that publishes the key.
	Domain string `json:"domain"`
	// The name of the key.
	Key string `json:"key"`
	// The default is the statement's time, which is also used for lastSeen.
	FirstSeen string `json:"firstSeen,omitzero"`
	// States that the domain no longer publishes the key.
	Gone bool `json:"gone,omitzero"`
}

func (s *observationStatement) draft(p *play, a author) (signer, error) {
	first := a.at
	if s.FirstSeen != "" {
		var err error
		if first, err = time.Parse(time.RFC3339, s.FirstSeen); err != nil {
			return nil, err
		}
	}
	d := protocol.ObservationDraft{
		Observer: a.domain, Network: a.network, Domain: s.Domain, Key: protocol.DomainKey{
			Public: publicOf(p.key(s.Key)), Channels: []protocol.Channel{protocol.DNS},
		},
		FirstSeen: first, LastSeen: a.at, Gone: s.Gone,
	}
	return signs(d.Sign), nil
}

// erasureStatement says that a node erased a claim.
type erasureStatement struct {
	statementOptions

	// The hash of the claim's record, in hex.
	Record string `json:"record"`
	// The domain that the notice gives for the claim.
	ClaimDomain string `json:"claimDomain"`
	// The reason that the notice gives.
	Reason string `json:"reason,omitzero"`
}

func (s *erasureStatement) draft(_ *play, a author) (signer, error) {
	d := protocol.ErasureDraft{
		Node: a.domain, Network: a.network, ClaimDomain: s.ClaimDomain, Reason: cmp.Or(s.Reason,
			"asked for by a case"), ErasedAt: a.at,
	}
	if n, err := hex.Decode(d.Record[:], []byte(s.Record)); err != nil || n != len(d.Record) {
		return nil, fmt.Errorf("record is %q, which is not a hash in hex", shorten(s.Record))
	}
	return signs(d.Sign), nil
}

// editStatement sets the unsigned metadata of an assertion.
type editStatement struct {
	statementOptions

	// The assertion's ID.
	Assertion string `json:"assertion"`
	// The issuer's ID.
	IssuerID string `json:"issuerId"`
	// The new metadata.
	Metadata json.RawMessage `json:"metadata"`
	// The default is 1.
	Sequence uint64 `json:"sequence,omitzero"`
}

func (s *editStatement) draft(_ *play, a author) (signer, error) {
	m, err := protocol.ParseAssertionMetadata(s.Metadata)
	if err != nil {
		return nil, err
	}
	d := protocol.MetadataEditDraft{
		Home: a.domain, Network: a.network, AssertionID: s.Assertion, IssuerID: s.IssuerID, Metadata: *m,
		Sequence: max(s.Sequence, 1), Issued: a.at,
	}
	return signs(d.Sign), nil
}
