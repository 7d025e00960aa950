package envelope

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strings"

	"mirnode/protocol"
)

const (
	assertionFactBytes = 15
	revocationBytes    = 32 + 1 + 3
	issuerFactBytes    = 8 + 3
	editFactBytes      = 32 + 8 + 3 + 4
	maxFactBytes       = 1 + assertionFactBytes + 32
	artifactDigits     = 64
)

// The actions of revocations, by their number in facts.
const (
	actionRevoke    = 1
	actionSupersede = 2
)

// appendFacts appends the facts of a record whose document is raw, and returns the bits of its
// envelope's state that follow from its content. It appends nothing if a text is escaped, so that
// no offset can point at it.
func appendFacts(b []byte, of protocol.Record, raw []byte) (facts []byte, state byte) {
	switch of := of.(type) {
	case *protocol.Claim:
		return locate(b, raw, of), 0
	case *protocol.Assertion:
		if p := &of.Payload; p.Context != "" || p.Scope != "" || p.Disputes != "" || p.Supersedes != "" ||
			p.MimeType != "" || p.ByteSize != nil {
			state = stateTexts
		}
		return appendAssertion(b, of, raw), state
	case *protocol.Revocation:
		l := locator{raw: raw, out: append(b, revocationBytes)}
		l.id(of.AssertionID)
		l.out = append(l.out, actionOf(of))
		l.text(of.IssuerID)
		return l.facts(b), 0
	case *protocol.Issuer:
		l := locator{raw: raw, out: binary.BigEndian.AppendUint64(append(b, issuerFactBytes), of.Sequence)}
		l.text(of.ID)
		return l.facts(b), 0
	case *protocol.MetadataEdit:
		l := locator{raw: raw, out: append(b, editFactBytes)}
		l.id(of.AssertionID)
		l.out = binary.BigEndian.AppendUint64(l.out, of.Sequence)
		l.text(of.IssuerID)
		l.metadata()
		return l.facts(b), 0
	}
	return b, 0
}

func appendAssertion(b []byte, of *protocol.Assertion, raw []byte) []byte {
	p := &of.Payload
	l := locator{raw: raw, out: append(b, assertionFactBytes)}
	digits := hex.EncodeToString(p.Artifact[:])
	if !bytes.Contains(raw, []byte(digits)) {
		digits = strings.ToUpper(digits)
	}
	l.at(digits)
	l.text(string(p.Type))
	l.text(p.IssuerID)
	l.text(p.Timestamp)
	l.metadata()
	if p.Supersedes != "" {
		l.out[len(b)] += 32
		l.id(p.Supersedes)
	}
	return l.facts(b)
}

// actionNames are the actions by their number.
var actionNames = [...]protocol.RevocationAction{
	actionRevoke: protocol.ActionRevoke, actionSupersede: protocol.ActionSupersede,
}

func actionOf(r *protocol.Revocation) byte {
	if r.Action == protocol.ActionSupersede {
		return actionSupersede
	}
	return actionRevoke
}

// locator writes facts, and remembers whether one could not be located.
type locator struct {
	raw, out []byte
	lost     bool
}

// at appends the offset of a text: of any of its occurrences, which are all the same.
func (l *locator) at(text string) {
	at := bytes.Index(l.raw, []byte(text))
	l.lost = l.lost || at < 0 || text == "" || len(l.raw) > 1<<16-1
	l.out = binary.BigEndian.AppendUint16(l.out, uint16(at))
}

func (l *locator) text(text string) {
	l.at(text)
	l.lost = l.lost || len(text) > 255
	l.out = append(l.out, byte(len(text)))
}

func (l *locator) id(id string) {
	hash, err := protocol.ParseAssertionID(id)
	l.lost = l.lost || err != nil
	l.out = append(l.out, hash[:]...)
}

func (l *locator) metadata() {
	from, to := metadataIn(l.raw)
	l.out = binary.BigEndian.AppendUint16(l.out, uint16(from))
	l.out = binary.BigEndian.AppendUint16(l.out, uint16(to-from))
}

// facts returns what was written after b, or nothing if a text could not be located.
func (l *locator) facts(b []byte) []byte {
	if l.lost {
		return b
	}
	return l.out
}

// metadataIn finds the member metadata of an assertion record or an edit; 0 and 0 if there is none
// or it is empty. These documents are canonical: within a string each quotation mark has a
// backslash before it, so that what looks like a member is one.
func metadataIn(raw []byte) (from, to int) {
	const name, next, none = `,"metadata":`, `,"mirAssertion`, `{}`
	if from = bytes.Index(raw, []byte(name+"{")); from < 0 {
		return 0, 0
	}
	from += len(name)
	length := bytes.Index(raw[from:], []byte(next))
	if length <= len(none) {
		return 0, 0
	}
	return from, from + length
}

// AssertionFacts are what a look-up needs of an assertion. Most of the texts lie in its document.
type AssertionFacts struct {
	Artifact                          [32]byte
	Type, Issuer, Timestamp, Metadata []byte // metadata: nil if there is none
	Supersedes                        [32]byte
	Successor                         bool // it supersedes another
}

// Read reads the facts of an assertion that is held.
func (f *AssertionFacts) Read(r *Decoded) error {
	if len(r.facts) == 0 {
		return f.parse(r.Raw)
	}
	b, raw := r.facts, r.Raw
	if len(b) != assertionFactBytes && len(b) != assertionFactBytes+32 {
		return errEnvelope
	}
	digits, ok := text(raw, b, artifactDigits)
	if !ok {
		return errEnvelope
	}
	if _, err := hex.Decode(f.Artifact[:], digits); err != nil {
		return errEnvelope
	}
	var typed, named, timed, described bool
	f.Type, typed = text(raw, b[2:], int(b[4]))
	f.Issuer, named = text(raw, b[5:], int(b[7]))
	f.Timestamp, timed = text(raw, b[8:], int(b[10]))
	f.Metadata, described = text(raw, b[11:], int(binary.BigEndian.Uint16(b[13:])))
	if f.Successor = len(b) > assertionFactBytes; f.Successor {
		f.Supersedes = [32]byte(b[assertionFactBytes:])
	}
	if !typed || !named || !timed || !described {
		return errEnvelope
	}
	return nil
}

// text returns the part of a document whose offset the first two bytes of position are; nil if it
// is empty.
func text(raw, position []byte, length int) (found []byte, ok bool) {
	at := int(binary.BigEndian.Uint16(position))
	if at+length > len(raw) {
		return nil, false
	}
	if length == 0 {
		return nil, true
	}
	return raw[at : at+length : at+length], true
}

func (f *AssertionFacts) parse(raw []byte) error {
	a, err := protocol.ParseAssertion(raw)
	if err != nil {
		return fmt.Errorf("%w: %w", errEnvelope, err)
	}
	p := &a.Payload
	*f = AssertionFacts{
		Artifact: p.Artifact, Type: []byte(p.Type), Issuer: []byte(p.IssuerID), Timestamp: []byte(p.Timestamp),
	}
	if from, to := metadataIn(raw); to > from {
		f.Metadata = raw[from:to:to]
	}
	if f.Successor = p.Supersedes != ""; f.Successor {
		f.Supersedes, err = protocol.ParseAssertionID(p.Supersedes)
	}
	return err
}

// AmendmentFacts are those of a revocation or an edit.
type AmendmentFacts struct {
	Target   [32]byte // the hash in the assertion's ID
	Issuer   []byte
	action   byte   // of a revocation
	Sequence uint64 // of an edit, as the next
	Metadata []byte
}

// Action returns the action of a revocation.
func (f *AmendmentFacts) Action() protocol.RevocationAction { return actionNames[f.action] }

// Read reads the facts of a revocation or an edit that is held.
func (f *AmendmentFacts) Read(r *Decoded) error {
	if len(r.facts) == 0 {
		return f.parse(r)
	}
	b := r.facts
	var named, described bool
	switch {
	case r.Kind == protocol.KindRevocation && len(b) == revocationBytes:
		f.action = b[32]
		f.Issuer, named = text(r.Raw, b[33:], int(b[35]))
		described = true
	case r.Kind == protocol.KindMetadata && len(b) == editFactBytes:
		f.Sequence = binary.BigEndian.Uint64(b[32:])
		f.Issuer, named = text(r.Raw, b[40:], int(b[42]))
		f.Metadata, described = text(r.Raw, b[43:], int(binary.BigEndian.Uint16(b[45:])))
	}
	if !named || !described || int(f.action) >= len(actionNames) {
		return errEnvelope
	}
	f.Target = [32]byte(b)
	return nil
}

func (f *AmendmentFacts) parse(r *Decoded) (err error) {
	parsed, err := protocol.ParseRecord(r.Kind, r.Raw)
	if err != nil {
		return fmt.Errorf("%w: %w", errEnvelope, err)
	}
	switch of := parsed.(type) {
	case *protocol.Revocation:
		f.action, f.Issuer = actionOf(of), []byte(of.IssuerID)
		f.Target, err = protocol.ParseAssertionID(of.AssertionID)
	case *protocol.DirectRevocation:
		f.action, f.Issuer, f.Target = actionOf(&of.Revocation), []byte(of.AssertedBy), of.AssertionHash()
	case *protocol.MetadataEdit:
		f.Sequence, f.Issuer = of.Sequence, []byte(of.IssuerID)
		if from, to := metadataIn(r.Raw); to > from {
			f.Metadata = r.Raw[from:to:to]
		}
		f.Target, err = protocol.ParseAssertionID(of.AssertionID)
	default:
		return errEnvelope
	}
	return err
}

// IssuerFacts returns the ID and the sequence number of an issuer record that is held.
func (r *Decoded) IssuerFacts() (id []byte, sequence uint64, err error) {
	if len(r.facts) == issuerFactBytes {
		id, ok := text(r.Raw, r.facts[8:], int(r.facts[10]))
		if !ok {
			return nil, 0, errEnvelope
		}
		return id, binary.BigEndian.Uint64(r.facts), nil
	}
	issuer, err := protocol.ParseIssuer(r.Raw)
	if err != nil {
		return nil, 0, fmt.Errorf("%w: %w", errEnvelope, err)
	}
	return []byte(issuer.ID), issuer.Sequence, nil
}
