package verify

import (
	"context"
	"encoding/hex"
	"slices"

	"mirnode/internal/media/likeness"
	"mirnode/internal/reading/position"
	"mirnode/iscc"
	"mirnode/protocol"
)

// codeRecord is a content code, a detail code or an attachment of any name.
type codeRecord struct {
	signature
	assertion string      // the ID that a detail code or an attachment names
	file      [32]byte    // the file that a content code names
	codes     []iscc.Code // of a content code
}

func parseCodeRecord(text string) (_ codeRecord, ok bool) {
	raw := []byte(text)
	if r, err := protocol.ParseAttachment(raw); err == nil {
		signed := signature{r.Kind(), r.KeyFingerprint, r.Signed, r.Signature(), r.Time.Add(-protocol.AssertionSkew)}
		return codeRecord{signature: signed, assertion: r.AssertionID}, true
	}
	if r, err := protocol.ParseDetailCode(raw); err == nil {
		signed := signature{r.Kind(), r.KeyFingerprint, r.Signed, r.Signature(), r.Time.Add(-protocol.AssertionSkew)}
		return codeRecord{signature: signed, assertion: r.AssertionID}, true
	}
	r, err := protocol.ParseContentCode(raw)
	if err != nil {
		r, err = protocol.ParseFurtherCodes(raw)
	}
	if err != nil {
		return codeRecord{}, false
	}
	signed := signature{r.Kind(), r.KeyFingerprint, r.Signed, r.Signature(), r.Time.Add(-protocol.AssertionSkew)}
	return codeRecord{signature: signed, file: r.Artifact, codes: r.Codes()}, true
}

// codes checks that the records by which a similar file has matched are about that file, and notes their
// signatures.
func (c *check) codes(ctx context.Context, said *position.Said, f *findings) error {
	if said.Found == nil || c.answer.Linked {
		return nil
	}
	claimed := matchByCodes(said)
	matches := claimed == ""
	for _, text := range position.CodeRecords(said) {
		record, ok := parseCodeRecord(text)
		if !ok {
			return altered("one of its codes is malformed")
		}
		if record.assertion != "" { // which may be a predecessor, or another statement about the file
			named, err := c.recordsOf(ctx, record.assertion, f)
			if named == nil {
				return err
			}
			record.file = named.assertion.Payload.Artifact
		}
		if hex.EncodeToString(record.file[:]) != said.File {
			return altered("its %s record is about another file", record.kind)
		}
		f.signatures = append(f.signatures, record.signature)
		for _, query := range c.queries {
			matches = matches || resembles(query, record.codes, claimed)
		}
	}
	if !matches { // no error, because a node of another release may grade differently
		f.lacks(position.UnverifiedMatch)
	}
	return nil
}

// matchByCodes returns how well the content codes must match. It is "" if the match is only the result of
// the reader's own comparison with the signed records.
func matchByCodes(said *position.Said) position.Match {
	switch m := said.Found; {
	case said.Match == position.MatchRelated && m.Tracks.Sound.Share > 0:
		return ""
	case said.Match == position.MatchAlike || said.Match == position.MatchRelated:
		return said.Match
	case said.Match == position.MatchDiffers && m.Compared == "" && position.Changed(m.Tracks.Sound):
		if !position.IsSound(m) {
			return position.MatchAlike // any unrelated video has different sound too
		}
	}
	return ""
}

// resembles reports whether signed codes match the reader's as well as the node says.
func resembles(query *iscc.Query, signed []iscc.Code, match position.Match) bool {
	if match == position.MatchAlike {
		grade, _ := likeness.GradeOf(query, signed)
		return grade == likeness.Strong
	}
	own := slices.Concat([]iscc.Code{query.Whole}, query.Views, query.Frames)
	return slices.ContainsFunc(own, func(code iscc.Code) bool { return slices.ContainsFunc(signed, code.Similar) })
}
