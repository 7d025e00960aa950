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
	Issuer      *issuerStatement      `json:"issuer,omitzero"`
	Observation *observationStatement `json:"observation,omitzero"`
	Erasure     *erasureStatement     `json:"erasure,omitzero"`
	Edit        *editStatement        `json:"edit,omitzero"`
}

// statementOptions are common to all statements. By default the peer in whose log the statement is
// makes and signs it.
type statementOptions struct {
	// As is the statement's name: ${s1} is the document, ${s1.record} its hash in hex.
	As string `json:"as,omitzero"`
	// the name of the peer, or the domain, that the statement names as its author; of an issuer's
	// record it is the home
	By string `json:"by,omitzero"`
	// the name of a key of the case, or of the peer, that signs; "": the peer of By, or else the
	// one that logs it
	With    string `json:"with,omitzero"`
	Network string `json:"network,omitzero"` // "": the peer's
	Issued  string `json:"issued,omitzero"`  // its time; "": that of the log entry
	// texts to replace in the document after it was signed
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

	Domain string `json:"domain"`
	Key    string `json:"key"`
	// "": the statement's time, which is also that of the last observation
	FirstSeen string `json:"firstSeen,omitzero"`
	Gone      bool   `json:"gone,omitzero"`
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

	Record      string `json:"record"`      // hex
	ClaimDomain string `json:"claimDomain"` // as in the notice
	Reason      string `json:"reason,omitzero"`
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

	Assertion string          `json:"assertion"` // its ID
	IssuerID  string          `json:"issuerId"`
	Metadata  json.RawMessage `json:"metadata"`
	Sequence  uint64          `json:"sequence,omitzero"` // 0: 1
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
