package envelope

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"time"

	"mirnode/protocol"
)

const (
	// FixedBytes is the length of the part that all envelopes begin with.
	FixedBytes = 100
	// SubjectBytes is the length of a claim's subject, in hex digits.
	SubjectBytes = 64
)

const (
	envelopeVersion = 2
	locatorBytes    = 10

	stateErased     = 1 << 0
	stateNoLocators = 1 << 1
	stateFurther    = 1 << 2
	stateAmended    = 1 << 3
	stateTexts      = 1 << 4
	statePacked     = 1 << 5
	stateKnown      = 0b11_1111

	// namedKind stands for the kind of a declaration, whose name takes the place of the ID's hash.
	namedKind = 0xff

	stateOffset    = 2
	idOffset       = 44
	ingestedOffset = 4
	checksumOffset = 76
	positionOffset = 80

	provenanceDNSSEC = 1 << 3
	provenanceForm   = 4 // shift
	provenanceQuorum = 1 << 6
	provenanceKnown  = 0b0111_1111
)

var (
	channelBits = []protocol.Channel{"well-known", "dns", "file"}
	formNames   = []string{"", "text", "sdk"}
	// Kinds are the kinds that have a number in envelopes and entries, which is the index plus one.
	// Declarations are stored with the names of their kinds, so the list need not grow.
	Kinds = []protocol.Kind{
		protocol.KindClaim, protocol.KindObservation, protocol.KindErasure, protocol.KindDescriptor,
		protocol.KindAssertion, protocol.KindRevocation, protocol.KindIssuer, protocol.KindMetadata,
		protocol.KindContentCode, protocol.KindFurtherCodes,
	}
)

// Encode encodes the envelope of a record, without log position. SetIngested sets its time,
// and Seal its checksum. of is the record itself. It fails for a provenance that is out of bounds,
// and for a kind that is not kept.
func Encode(r Record, of protocol.Record) ([]byte, error) {
	bits, err := encodeProvenance(r.Provenance)
	if err != nil {
		return nil, err
	}
	kind, id := byte(slices.Index(Kinds, r.Kind)+1), r.IDHash
	if r.Kind.Declared() {
		kind, id = namedKind, [32]byte{}
		copy(id[:], r.Kind)
	}
	if kind == 0 || of.Kind() != r.Kind {
		return nil, fmt.Errorf("records of the kind %q are not kept", r.Kind)
	}
	b := make([]byte, 0, FixedBytes+2+len(r.Provenance.Flags)*(1+MaxFlagBytes)+
		len(r.Provenance.Quorum)*(1+maxObserverBytes)+12+maxFactBytes+len(r.Raw))
	b = append(b, envelopeVersion, kind, 0, bits)
	b = binary.BigEndian.AppendUint64(b, 0)
	b = append(b, r.RecordHash[:]...)
	b = append(b, id[:]...)
	b = append(b, make([]byte, FixedBytes-checksumOffset)...)
	b = appendTexts(b, r.Provenance.Flags)
	if len(r.Provenance.Quorum) > 0 {
		b = appendTexts(b, r.Provenance.Quorum)
	}
	b = binary.BigEndian.AppendUint64(b, uint64(r.ClaimedAt.Unix()))
	b = binary.BigEndian.AppendUint32(b, uint32(r.ClaimedAt.Nanosecond()))
	b, state := appendBody(b, of, r.Raw)
	b[stateOffset] = state
	return b, nil
}

// appendBody appends a packed claim, or else a record's facts and its document. It returns the bits
// of the state that describe what it has appended.
func appendBody(b []byte, of protocol.Record, raw []byte) (_ []byte, state byte) {
	if claim, ok := of.(*protocol.Claim); ok {
		if packed, ok := appendPacked(b, raw, claim); ok {
			return packed, statePacked
		}
	}
	withFacts, state := appendFacts(b, of, raw)
	if len(withFacts) == len(b) {
		state |= stateNoLocators
	}
	return append(withFacts, raw...), state
}

// appendTexts appends a number of short texts, each with its length.
func appendTexts(b []byte, texts []string) []byte {
	b = append(b, byte(len(texts)))
	for _, text := range texts {
		b = append(append(b, byte(len(text))), text...)
	}
	return b
}

// SetIngested sets the time at which this node took the record in.
func SetIngested(envelope []byte, unixMilli int64) {
	binary.BigEndian.PutUint64(envelope[ingestedOffset:], uint64(unixMilli))
}

// SetPosition sets the first log position of an envelope.
func SetPosition(envelope []byte, p Position) {
	binary.BigEndian.PutUint32(envelope[positionOffset:], p.Log)
	binary.BigEndian.PutUint64(envelope[positionOffset+4:], p.Index)
	binary.BigEndian.PutUint64(envelope[positionOffset+12:], uint64(p.Ingested))
}

// MarkAmended notes in the envelope of an assertion that a revocation, an edit or a successor is held.
func MarkAmended(envelope []byte) { envelope[stateOffset] |= stateAmended }

// MarkFurther notes in an envelope that its record has log positions besides the first.
func MarkFurther(envelope []byte) { envelope[stateOffset] |= stateFurther }

// castagnoli is the polynomial for which processors have an instruction: it takes some 50 ns for a
// claim.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func checksum(seq uint64, envelope []byte) uint32 {
	sum := crc32.Update(checksumOf(seq), castagnoli, envelope[:checksumOffset])
	return crc32.Update(sum, castagnoli, envelope[positionOffset:])
}

// checksumOf returns the CRC of the eight big-endian bytes of a number. crc32.Update would move
// them to the heap.
func checksumOf(n uint64) uint32 {
	sum := ^uint32(0)
	for shift := 56; shift >= 0; shift -= 8 {
		sum = castagnoli[byte(sum)^byte(n>>shift)] ^ sum>>8
	}
	return ^sum
}

// Seal sets the checksum of an envelope that is otherwise complete.
func Seal(seq uint64, envelope []byte) {
	binary.BigEndian.PutUint32(envelope[checksumOffset:], checksum(seq, envelope))
}

// Sealed reports whether an envelope of at least FixedBytes has the right checksum.
func Sealed(seq uint64, envelope []byte) bool {
	return binary.BigEndian.Uint32(envelope[checksumOffset:]) == checksum(seq, envelope)
}

// locate appends a claim's locators, or nothing.
func locate(b, raw []byte, c *protocol.Claim) []byte {
	subject := bytes.Index(raw, []byte(c.Subject))
	domain := bytes.Index(raw, []byte(c.Domain))
	typ := bytes.Index(raw, []byte(c.Type))
	if subject < 0 || domain < 0 || typ < 0 || len(raw) > protocol.MaxClaimBytes || len(c.Subject) != SubjectBytes {
		return b
	}
	for _, n := range [...]int{subject, domain, len(c.Domain), typ, len(c.Type)} {
		b = binary.BigEndian.AppendUint16(b, uint16(n))
	}
	return b
}

func encodeProvenance(p Provenance) (byte, error) {
	bits := byte(0)
	for _, channel := range p.Channels {
		i := slices.Index(channelBits, channel)
		if i < 0 {
			return 0, fmt.Errorf("unknown channel %q", channel)
		}
		bits |= 1 << i
	}
	if p.DNSSEC {
		bits |= provenanceDNSSEC
	}
	if len(p.Quorum) > 0 {
		bits |= provenanceQuorum
	}
	form := slices.Index(formNames, p.Form)
	if form < 0 {
		return 0, fmt.Errorf("unknown form %q", p.Form)
	}
	if len(p.Flags) > MaxFlags {
		return 0, fmt.Errorf("%d flags, at most %d", len(p.Flags), MaxFlags)
	}
	for _, flag := range p.Flags {
		if len(flag) == 0 || len(flag) > MaxFlagBytes {
			return 0, fmt.Errorf("a flag of %d bytes, must be 1 to %d", len(flag), MaxFlagBytes)
		}
	}
	if len(p.Quorum) > MaxQuorum {
		return 0, fmt.Errorf("a quorum of %d observers, at most %d are kept", len(p.Quorum), MaxQuorum)
	}
	for _, observer := range p.Quorum {
		if len(observer) == 0 || len(observer) > maxObserverBytes {
			return 0, fmt.Errorf("an observer of %d bytes is no domain", len(observer))
		}
	}
	return bits | byte(form)<<provenanceForm, nil
}

// Stub encodes the envelope that replaces that of an erased record. Seal sets its checksum.
func Stub(envelope []byte, at time.Time, reason string) []byte {
	b := make([]byte, 0, FixedBytes+8+len(reason))
	b = append(b, envelope[:FixedBytes]...)
	b[stateOffset] = b[stateOffset]&stateFurther | stateErased
	b = binary.BigEndian.AppendUint64(b, uint64(at.UnixMilli()))
	return append(b, reason...)
}

// Decoded is a decoded envelope.
type Decoded struct {
	Record
	// of a claim, the texts of its index keys, usually within Raw; the domain as the claim has it
	Subject, Domain, Type []byte
	buffer                []byte // memory for the documents of packed claims, which Decode uses again
	// of an assertion, a revocation, an issuer record, an edit: see the package comment; empty if it must be
	// parsed
	facts []byte
	// of an assertion: something amends it; its payload has more than the required members
	Amended, HasTexts bool

	one     [1]LogPosition // memory for Positions if there is but one
	First   Position       // its log is 0 if it has none
	Further bool           // there are log positions besides the first

	Damaged bool // it cannot be read: see Remains

	Erased   bool
	ErasedAt time.Time
	Reason   string
}

// Erasure returns the *ErasedError of an erased record, else nil.
func (r *Decoded) Erasure() error {
	if !r.Erased {
		return nil
	}
	return &ErasedError{Reason: r.Reason, At: r.ErasedAt}
}

var (
	errEnvelope = errors.New("not a record envelope")
	errChecksum = errors.New("its checksum does not match")
)

// Decode decodes an envelope. With copyRaw the result shares no memory with it; otherwise
// Raw may be a part of it, good until the transaction ends.
func Decode(seq uint64, b []byte, copyRaw bool) (r Decoded, err error) {
	err = r.Decode(seq, b, copyRaw)
	return r, err
}

// Decode is Decode in place. Without copyRaw, the next call may overwrite Raw. After an error the
// record is invalid.
func (r *Decoded) Decode(seq uint64, b []byte, copyRaw bool) error {
	buffer := r.buffer
	*r = Decoded{}
	r.buffer = buffer
	if len(b) < FixedBytes || b[0] != envelopeVersion || b[stateOffset]&^stateKnown != 0 || !r.decodeKind(b) {
		return errEnvelope
	}
	if !Sealed(seq, b) {
		return errChecksum
	}
	r.Seq = seq
	r.IngestedAt = IngestedIn(b)
	copy(r.RecordHash[:], b[12:idOffset])
	r.Further = b[stateOffset]&stateFurther != 0
	r.Amended, r.HasTexts = b[stateOffset]&stateAmended != 0, b[stateOffset]&stateTexts != 0
	r.First = PositionIn(b)
	var ok bool
	if r.Provenance, ok = decodeProvenance(b[3]); !ok {
		return errEnvelope
	}
	rest := b[FixedBytes:]
	if b[stateOffset]&stateErased != 0 {
		if len(rest) < 8 {
			return errEnvelope
		}
		r.Erased = true
		r.ErasedAt = time.UnixMilli(int64(binary.BigEndian.Uint64(rest))).UTC()
		r.Reason = string(rest[8:])
		return nil
	}
	if r.Provenance.Flags, rest, ok = decodeTexts(rest, MaxFlags, MaxFlagBytes); ok && b[3]&provenanceQuorum != 0 {
		r.Provenance.Quorum, rest, ok = decodeTexts(rest, MaxQuorum, maxObserverBytes)
	}
	if !ok || len(rest) < 12 {
		return errEnvelope
	}
	r.ClaimedAt = time.Unix(int64(binary.BigEndian.Uint64(rest)), int64(binary.BigEndian.Uint32(rest[8:]))).UTC()
	if b[stateOffset]&statePacked != 0 {
		return r.decodePacked(rest[12:], copyRaw)
	}
	return r.decodeBody(rest[12:], b[stateOffset]&stateNoLocators == 0, copyRaw)
}

// decodeKind reads the kind and the ID's hash from an envelope of at least FixedBytes.
func (r *Decoded) decodeKind(b []byte) (ok bool) {
	id := b[idOffset:checksumOffset]
	switch number := b[1]; {
	case number == namedKind:
		r.Kind = protocol.Kind(bytes.TrimRight(id, "\x00"))
	case number == 0 || int(number) > len(Kinds):
		return false
	default:
		r.Kind, r.IDHash = Kinds[number-1], [32]byte(id)
	}
	return true
}

func decodeProvenance(bits byte) (Provenance, bool) {
	form := int(bits >> provenanceForm & 3)
	if bits&^provenanceKnown != 0 || form >= len(formNames) {
		return Provenance{}, false
	}
	return Provenance{
		DNSSEC: bits&provenanceDNSSEC != 0, Form: formNames[form], Channels: channelSets[bits&(provenanceDNSSEC-1)],
	}, true
}

// channelSets are the channels for the low bits of a provenance, so that reading a record need not
// make them. They are shared, and have no spare capacity.
var channelSets = func() (sets [provenanceDNSSEC][]protocol.Channel) {
	for bits := range sets {
		for i, channel := range channelBits {
			if bits&(1<<i) != 0 {
				sets[bits] = append(sets[bits], channel)
			}
		}
		sets[bits] = slices.Clip(sets[bits])
	}
	return sets
}()

// decodeTexts reads what appendTexts wrote.
func decodeTexts(b []byte, most, mostBytes int) (texts []string, rest []byte, ok bool) {
	if len(b) == 0 || int(b[0]) > most {
		return nil, nil, false
	}
	count, b := int(b[0]), b[1:]
	for range count {
		if len(b) == 0 || b[0] == 0 || int(b[0]) > mostBytes || len(b) < 1+int(b[0]) {
			return nil, nil, false
		}
		n := 1 + int(b[0])
		texts = append(texts, string(b[1:n]))
		b = b[n:]
	}
	return texts, b, true
}

func (r *Decoded) decodeBody(b []byte, located, copyRaw bool) error {
	if copyRaw {
		b = bytes.Clone(b)
	}
	raw := b
	if r.Kind != protocol.KindClaim {
		if located {
			if len(b) == 0 || len(b) < 1+int(b[0]) {
				return errEnvelope
			}
			r.facts, raw = b[1:1+int(b[0])], b[1+int(b[0]):]
		}
		r.Raw = raw
		return nil
	}
	if located {
		if len(b) < locatorBytes {
			return errEnvelope
		}
		raw = b[locatorBytes:]
	}
	r.Raw = raw
	if !located {
		claim, err := protocol.ParseClaim(raw)
		if err != nil {
			return fmt.Errorf("%w: %w", errEnvelope, err)
		}
		r.Subject, r.Domain, r.Type = []byte(claim.Subject), []byte(claim.Domain), []byte(claim.Type)
		return nil
	}
	var n [locatorBytes / 2]int
	for i := range n {
		n[i] = int(binary.BigEndian.Uint16(b[2*i:]))
	}
	if n[0]+SubjectBytes > len(raw) || n[1]+n[2] > len(raw) || n[3]+n[4] > len(raw) {
		return errEnvelope
	}
	r.Subject, r.Domain, r.Type = raw[n[0]:n[0]+SubjectBytes], raw[n[1]:n[1]+n[2]], raw[n[3]:n[3]+n[4]]
	return nil
}

// IngestedIn returns the ingestedAt of an envelope of at least FixedBytes, without checking it.
func IngestedIn(envelope []byte) time.Time {
	return time.UnixMilli(int64(binary.BigEndian.Uint64(envelope[ingestedOffset:]))).UTC()
}

// PositionIn returns the first log position of an envelope of at least FixedBytes, without checking it.
func PositionIn(envelope []byte) Position {
	return Position{
		Log:      binary.BigEndian.Uint32(envelope[positionOffset:]),
		Index:    binary.BigEndian.Uint64(envelope[positionOffset+4:]),
		Ingested: int64(binary.BigEndian.Uint64(envelope[positionOffset+12:])),
	}
}

// Place makes p the record's only log position. It allocates nothing: Positions then points into r.
func (r *Decoded) Place(p LogPosition) {
	r.one[0] = p
	r.Positions = r.one[:1:1]
}

// HomeIngestedAt returns when the record's home took it in. Only an entry in the home's log makes a
// record of these kinds held, so that its first log position is there.
func (r *Decoded) HomeIngestedAt() time.Time {
	if r.First.Log == 0 {
		return r.IngestedAt
	}
	return time.UnixMilli(r.First.Ingested).UTC()
}
