package store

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

// An envelope is the value of a record in log.db; big-endian throughout:
//
//	 0  1  envelope version (2)
//	 1  1  kind: 1 claim, 2 key observation, 3 erasure notice, 4 node descriptor,
//	       5 assertion, 6 revocation, 7 issuer record, 8 edit of metadata
//	 2  1  state: bit 0 erased, bit 1 no locators, bit 2 further log positions; of an assertion
//	       bit 3 amended, bit 4 its payload has more than the required members
//	 3  1  provenance: bit 0 well-known, 1 dns, 2 file, 3 DNSSEC,
//	       bits 4-5 form (0 unknown, 1 text, 2 sdk), bit 6 a quorum vouched for the key
//	 4  8  ingestedAt, Unix milliseconds: when this node took the record in
//	12 32  record hash
//	44 32  the hash in its ID (Record.IDHash); of a statement zeros
//	76  4  checksum: CRC-32C of the record's sequence (8 bytes) and of all other bytes
//	80  4  the log of the record's first log position, by its number here; 0: none
//	84  8  its index there
//	92  8  ingestedAt there, Unix milliseconds
//
// What is before the checksum never changes, except for the state. Further log positions are in a
// bucket of their own. Amended is set when a revocation, an edit or a successor of the assertion is
// held: most have none, and a look-up then skips the search for them. A record goes on with
//
//	100 1  number of flags; each follows as its length (1 byte) and its bytes
//	    1  if provenance bit 6 is set: number of observers, which follow in the same way
//	    8  seconds of the record's own time, Unix;  4  its nanoseconds
//	   10  of a claim: offset of the subject (2), offset and length of the domain (2+2), and
//	       of the type (2+2)
//	  1+n  of kinds 5 to 8: their facts, see facts.go
//	       the document, byte for byte as it was received
//
// and an erased one with
//
//	100 8  when it was erased, Unix milliseconds
//	       the reason
//
// The locators let an index be rebuilt without parsing JSON. They point at any occurrence of the
// text in the claim. A record that has such a text with escapes has no locators (state bit 1, no
// bytes), and is parsed instead. The checksum finds bit rot. It does not protect against people,
// who can compute another one.
const (
	envelopeVersion = 2
	fixedBytes      = 100
	locatorBytes    = 10
	subjectBytes    = 64

	stateErased     = 1 << 0
	stateNoLocators = 1 << 1
	stateFurther    = 1 << 2
	stateAmended    = 1 << 3
	stateTexts      = 1 << 4
	stateKnown      = 0b1_1111

	stateOffset    = 2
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
	// recordKinds are the kinds of records that are kept. A kind's number in envelopes and entries
	// is its index plus one. The list must only grow at its end.
	recordKinds = []protocol.Kind{
		protocol.KindClaim, protocol.KindObservation, protocol.KindErasure, protocol.KindDescriptor,
		protocol.KindAssertion, protocol.KindRevocation, protocol.KindIssuer, protocol.KindMetadata,
		protocol.KindContentCode,
	}
)

// logPosition is a record's position in a log.
type logPosition struct {
	log      uint32 // by its number here; 0: none
	index    uint64
	ingested int64 // the time of the entry, Unix milliseconds
}

// encodeRecord encodes the envelope of a record, without log position. setIngested sets its time,
// and seal its checksum. of is the record itself.
func encodeRecord(r Record, of protocol.Record) ([]byte, error) {
	bits, err := encodeProvenance(r.Provenance)
	if err != nil {
		return nil, err
	}
	kind := slices.Index(recordKinds, r.Kind)
	if kind < 0 || of.Kind() != r.Kind {
		return nil, fmt.Errorf("%w: records of the kind %q are not kept", ErrInvalid, r.Kind)
	}
	raw := r.Raw
	var buffer [maxFactBytes]byte
	facts, state := appendFacts(buffer[:0], of, raw)
	if len(facts) == 0 {
		state |= stateNoLocators
	}
	b := make([]byte, 0, fixedBytes+2+len(r.Provenance.Flags)*(1+MaxFlagBytes)+
		len(r.Provenance.Quorum)*(1+maxObserverBytes)+12+len(facts)+len(raw))
	b = append(b, envelopeVersion, byte(kind+1), state, bits)
	b = binary.BigEndian.AppendUint64(b, 0)
	b = append(b, r.RecordHash[:]...)
	b = append(b, r.IDHash[:]...)
	b = append(b, make([]byte, fixedBytes-checksumOffset)...)
	b = appendTexts(b, r.Provenance.Flags)
	if len(r.Provenance.Quorum) > 0 {
		b = appendTexts(b, r.Provenance.Quorum)
	}
	b = binary.BigEndian.AppendUint64(b, uint64(r.ClaimedAt.Unix()))
	b = binary.BigEndian.AppendUint32(b, uint32(r.ClaimedAt.Nanosecond()))
	return append(append(b, facts...), raw...), nil
}

// appendTexts appends a number of short texts, each with its length.
func appendTexts(b []byte, texts []string) []byte {
	b = append(b, byte(len(texts)))
	for _, text := range texts {
		b = append(append(b, byte(len(text))), text...)
	}
	return b
}

func setIngested(envelope []byte, unixMilli int64) {
	binary.BigEndian.PutUint64(envelope[ingestedOffset:], uint64(unixMilli))
}

// setPosition sets the first log position of an envelope.
func setPosition(envelope []byte, p logPosition) {
	binary.BigEndian.PutUint32(envelope[positionOffset:], p.log)
	binary.BigEndian.PutUint64(envelope[positionOffset+4:], p.index)
	binary.BigEndian.PutUint64(envelope[positionOffset+12:], uint64(p.ingested))
}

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

// seal sets the checksum of an envelope that is otherwise complete.
func seal(seq uint64, envelope []byte) {
	binary.BigEndian.PutUint32(envelope[checksumOffset:], checksum(seq, envelope))
}

// locate appends a claim's locators, or nothing.
func locate(b, raw []byte, c *protocol.Claim) []byte {
	subject := bytes.Index(raw, []byte(c.Subject))
	domain := bytes.Index(raw, []byte(c.Domain))
	typ := bytes.Index(raw, []byte(c.Type))
	if subject < 0 || domain < 0 || typ < 0 || len(raw) > protocol.MaxClaimBytes || len(c.Subject) != subjectBytes {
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
			return 0, fmt.Errorf("%w: unknown channel %q", ErrInvalid, channel)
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
		return 0, fmt.Errorf("%w: unknown form %q", ErrInvalid, p.Form)
	}
	if len(p.Flags) > MaxFlags {
		return 0, fmt.Errorf("%w: %d flags, at most %d", ErrInvalid, len(p.Flags), MaxFlags)
	}
	for _, flag := range p.Flags {
		if len(flag) == 0 || len(flag) > MaxFlagBytes {
			return 0, fmt.Errorf("%w: a flag of %d bytes, must be 1 to %d", ErrInvalid, len(flag), MaxFlagBytes)
		}
	}
	if len(p.Quorum) > MaxQuorum {
		return 0, fmt.Errorf("%w: a quorum of %d observers, at most %d are kept", ErrInvalid, len(p.Quorum), MaxQuorum)
	}
	for _, observer := range p.Quorum {
		if len(observer) == 0 || len(observer) > maxObserverBytes {
			return 0, fmt.Errorf("%w: an observer of %d bytes is no domain", ErrInvalid, len(observer))
		}
	}
	return bits | byte(form)<<provenanceForm, nil
}

// encodeErased encodes the envelope that replaces that of an erased record. seal sets its checksum.
func encodeErased(envelope []byte, at time.Time, reason string) []byte {
	b := make([]byte, 0, fixedBytes+8+len(reason))
	b = append(b, envelope[:fixedBytes]...)
	b[stateOffset] = b[stateOffset]&stateFurther | stateErased
	b = binary.BigEndian.AppendUint64(b, uint64(at.UnixMilli()))
	return append(b, reason...)
}

// logRecord is a decoded envelope.
type logRecord struct {
	Record
	// of a claim, the texts of its index keys, usually within Raw; the domain as the claim has it
	subject, domain, typ []byte
	// of an assertion, a revocation, an issuer record, an edit: see facts.go; empty if it must be
	// parsed
	facts []byte
	// of an assertion: something amends it; its payload has more than the required members
	amended, texts bool

	one     [1]LogPosition // memory for Positions if there is but one
	first   logPosition    // its log is 0 if it has none
	further bool           // there are log positions besides the first

	damaged bool // it cannot be read: see remains

	erased   bool
	erasedAt time.Time
	reason   string
}

// erasure returns the *ErasedError of an erased record, else nil.
func (r *logRecord) erasure() error {
	if !r.erased {
		return nil
	}
	return &ErasedError{Reason: r.reason, At: r.erasedAt}
}

var (
	errEnvelope = errors.New("not a record envelope")
	errChecksum = errors.New("its checksum does not match")
)

// decodeEnvelope decodes an envelope. With copyRaw the result shares no memory with it; otherwise
// Raw is a part of it, good until the transaction ends.
func decodeEnvelope(seq uint64, b []byte, copyRaw bool) (r logRecord, err error) {
	err = r.decode(seq, b, copyRaw)
	return r, err
}

// decode is decodeEnvelope in place. After an error the record is invalid.
func (r *logRecord) decode(seq uint64, b []byte, copyRaw bool) error {
	*r = logRecord{}
	if len(b) < fixedBytes || b[0] != envelopeVersion || b[1] == 0 || int(b[1]) > len(recordKinds) ||
		b[stateOffset]&^stateKnown != 0 {
		return errEnvelope
	}
	if binary.BigEndian.Uint32(b[checksumOffset:]) != checksum(seq, b) {
		return errChecksum
	}
	r.Seq, r.Kind = seq, recordKinds[b[1]-1]
	r.IngestedAt = time.UnixMilli(int64(binary.BigEndian.Uint64(b[ingestedOffset:]))).UTC()
	copy(r.RecordHash[:], b[12:44])
	copy(r.IDHash[:], b[44:checksumOffset])
	r.further = b[stateOffset]&stateFurther != 0
	r.amended, r.texts = b[stateOffset]&stateAmended != 0, b[stateOffset]&stateTexts != 0
	r.first = logPosition{
		log: binary.BigEndian.Uint32(b[positionOffset:]), index: binary.BigEndian.Uint64(b[positionOffset+4:]),
		ingested: int64(binary.BigEndian.Uint64(b[positionOffset+12:])),
	}
	var ok bool
	if r.Provenance, ok = decodeProvenance(b[3]); !ok {
		return errEnvelope
	}
	rest := b[fixedBytes:]
	if b[stateOffset]&stateErased != 0 {
		if len(rest) < 8 {
			return errEnvelope
		}
		r.erased = true
		r.erasedAt = time.UnixMilli(int64(binary.BigEndian.Uint64(rest))).UTC()
		r.reason = string(rest[8:])
		return nil
	}
	if r.Provenance.Flags, rest, ok = decodeTexts(rest, MaxFlags, MaxFlagBytes); ok && b[3]&provenanceQuorum != 0 {
		r.Provenance.Quorum, rest, ok = decodeTexts(rest, MaxQuorum, maxObserverBytes)
	}
	if !ok || len(rest) < 12 {
		return errEnvelope
	}
	r.ClaimedAt = time.Unix(int64(binary.BigEndian.Uint64(rest)), int64(binary.BigEndian.Uint32(rest[8:]))).UTC()
	return r.decodeBody(rest[12:], b[stateOffset]&stateNoLocators == 0, copyRaw)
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

func (r *logRecord) decodeBody(b []byte, located, copyRaw bool) error {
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
		r.subject, r.domain, r.typ = []byte(claim.Subject), []byte(claim.Domain), []byte(claim.Type)
		return nil
	}
	var n [locatorBytes / 2]int
	for i := range n {
		n[i] = int(binary.BigEndian.Uint16(b[2*i:]))
	}
	if n[0]+subjectBytes > len(raw) || n[1]+n[2] > len(raw) || n[3]+n[4] > len(raw) {
		return errEnvelope
	}
	r.subject, r.domain, r.typ = raw[n[0]:n[0]+subjectBytes], raw[n[1]:n[1]+n[2]], raw[n[3]:n[3]+n[4]]
	return nil
}
