package signing

import (
	"encoding/hex"
	"time"

	"mirnode/iscc"
	"mirnode/protocol"
)

// Record is a code before it is signed.
type Record struct {
	Name  string   `json:"name"`            // as in [Published]
	Codes []string `json:"codes,omitempty"` // the content codes of the families Code and Further
	Video bool     `json:"video,omitzero"`  // the further codes are those of frames, and not of crops
	Data  []byte   `json:"data,omitempty"`  // of any other family
}

// Family returns the family that the record belongs to.
func (r *Record) Family() Family { return familyOf(r.Name) }

func (r *Record) hasValue() bool { return r.Codes != nil || r.Data != nil }

// Statement is the assertion that a record is added to.
type Statement struct {
	ID, Issuer string
	Hash       string // the file's SHA-256, in hex
	Type       protocol.AssertionType
}

// Fit may leave some further codes out of a complete payload, for a key that signs only short texts.
type Fit func(protocol.ContentCodePayload) protocol.ContentCodePayload

// Payload returns what is signed for the record at a time, and how many content codes that has. fit may be
// nil. The error means that a saved record, or the statement's hash, is damaged.
func (r *Record) Payload(s Statement, now time.Time, fit Fit) (payload []byte, codes int, _ error) {
	switch family := r.Family(); {
	case family == Detail:
		p := protocol.DetailCodePayload{AssertionID: s.ID, IssuerID: s.Issuer, Time: now, Code: r.Data}
		return p.Encode(), 0, nil
	case family.IsDetailed():
		p := protocol.AttachmentPayload{
			AssertionID: s.ID, AssertionType: s.Type, IssuerID: s.Issuer, Time: now, Name: r.Name, Data: r.Data,
		}
		return p.Encode(), 0, nil
	}
	p, err := r.contentCodes()
	if err != nil {
		return nil, 0, err
	}
	p.IssuerID = s.Issuer
	p.Timestamp = now.UTC().Format("2006-01-02T15:04:05.000Z")
	if _, err := hex.Decode(p.Artifact[:], []byte(s.Hash)); err != nil {
		return nil, 0, err
	}
	if fit != nil {
		p = fit(p)
	}
	return p.Encode(), len(p.Codes()), nil
}

func (r *Record) contentCodes() (p protocol.ContentCodePayload, err error) {
	codes := make([]iscc.Code, len(r.Codes))
	for i, text := range r.Codes {
		if codes[i], err = iscc.Parse(text); err != nil {
			return p, err
		}
	}
	switch {
	case r.Family() == Code:
		p.Code = codes[0]
	case r.Video:
		p.Further = &protocol.FurtherCodes{Frames: codes}
	default:
		p.Further = &protocol.FurtherCodes{Crops: codes}
	}
	return p, nil
}
