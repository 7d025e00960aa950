package verify

import (
	"context"
	"encoding/hex"
	"reflect"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// compare compares a statement in the answer with its records, and notes their signatures.
func (c *check) compare(ctx context.Context, said *position.Said, f *findings) error {
	shown := said.Assertion
	records, err := c.recordsOf(ctx, shown.ID, f)
	if records == nil {
		return err
	}
	a := records.assertion
	if member := firstDifference(said, a); member != "" {
		return altered("its %s is not what was signed", member)
	}
	f.signatures = append(f.signatures, signature{a.Kind(), a.KeyFingerprint, a.Signed, a.Signature(), shown.CreatedAt})
	if shown.Revoked != (records.revocation != nil) { // it may have been withdrawn between the two requests
		f.lacks(position.UnverifiedChanged)
		return nil
	}
	if !shown.Revoked {
		return nil
	}
	return compareWithdrawal(shown, records.revocation.Record, f)
}

// firstDifference names a member of a statement that differs from its record, or returns "".
func firstDifference(said *position.Said, record *protocol.Assertion) string {
	shown, p := said.Assertion, &record.Payload
	signed := &shown.Signed
	signedContext := shown.Context
	if shown.ContextSigned != nil && !*shown.ContextSigned {
		signedContext = ""
	}
	for _, member := range []struct {
		name string
		same bool
	}{
		{"file", said.File == hex.EncodeToString(p.Artifact[:])},
		{"file", shown.ArtifactHash == "" || shown.ArtifactHash == said.File},
		{"type", shown.Type == p.Type},
		{"issuer", shown.Issuer.ID == p.IssuerID},
		{"key", shown.KeyFingerprint == record.KeyFingerprint},
		{"scope", shown.Scope == p.Scope && signed.Scope == p.Scope},
		{"context", signedContext == p.Context && signed.Context == p.Context},
		{"timestamp", signed.Timestamp.UnixMilli() == p.Time.UnixMilli()},
		{"disputed statement", signed.Disputes == p.Disputes},
		{"predecessor", signed.Supersedes == p.Supersedes},
		{"media type", signed.ArtifactMimeType == p.MimeType},
		{"size", reflect.DeepEqual(signed.ArtifactByteSize, p.ByteSize)},
		{"withdrawal", shown.Revoked || shown.Revocation == "" && shown.RevocationReason == ""},
	} {
		if !member.same {
			return member.name
		}
	}
	return ""
}

func compareWithdrawal(shown *client.Assertion, record string, f *findings) error {
	r, err := protocol.ParseAnyRevocation([]byte(record))
	if err != nil || r.AssertionID != shown.ID {
		return altered("the node's record is not that of its withdrawal")
	}
	f.signatures = append(f.signatures, signature{r.Kind(), r.KeyFingerprint, r.Signed, r.Signature(), shown.RevokedAt})
	ending := "REVOKED"
	if r.Action == protocol.ActionSupersede {
		ending = "SUPERSEDED"
	}
	if shown.Revocation != ending || shown.RevocationReason != "" && shown.RevocationReason != r.Reason {
		return altered("its withdrawal is not what was signed")
	}
	if shown.RevocationReason != r.Reason { // a node hides the reasons of an issuer that it blocks
		f.lacks(position.UnverifiedNoRecord)
	}
	return nil
}
