package assertions

import (
	"strconv"
	"time"

	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/protocol"
	"mirnode/store"
)

// seenLate is how much later than the home this node may have received a record before answers show
// it. createdAt is the home's statement, and a home can write any time into a new log. Below the
// limit, answers are equal on all nodes that mirror in time.
const seenLate = 24 * time.Hour

// appendAssertion writes the signed and unsigned data of an assertion, up to its key's fingerprint.
func appendAssertion(b []byte, a *store.AssertionState, withheld *client.Withheld) ([]byte, error) {
	signed, err := shownPayload(a, withheld)
	if err != nil {
		return b, err
	}
	b = appendTextOrNull(append(b, `,"scope":`...), signed.Scope)
	b = append(b, `,"context":`...)
	unsigned := memberOf(a.Metadata, "context")
	contextSigned := "null"
	switch {
	case signed.Context != "":
		b, contextSigned = strictjson.AppendString(b, signed.Context), "true"
	case unsigned != nil:
		b, contextSigned = append(b, unsigned...), "false"
	default:
		b = append(b, "null"...)
	}
	b = strictjson.AppendTime(append(b, `,"createdAt":`...), a.HomeIngestedAt)
	b = strconv.AppendBool(append(b, `,"revoked":`...), a.Revocation != nil)
	if a.IngestedAt.Sub(a.HomeIngestedAt) > seenLate {
		b = strictjson.AppendTime(append(b, `,"seenAt":`...), a.IngestedAt)
	}
	b = append(append(b, `,"contextSigned":`...), contextSigned...)
	b = append(append(b, `,"signed":{"timestamp":"`...), a.Timestamp...)
	b = append(b, '"')
	if a.HasTexts {
		b = appendSigned(b, &signed)
	}
	b = append(b, `},"metadata":`...)
	if a.Metadata == nil {
		b = append(b, "null"...)
	} else {
		b = append(b, a.Metadata...)
	}
	return append(b, `,"keyFingerprint":"`...), nil
}

// appendSigned writes the optional members of a payload.
func appendSigned(b []byte, p *protocol.AssertionPayload) []byte {
	for _, member := range [...]struct{ name, value string }{
		{"scope", p.Scope}, {"context", p.Context}, {"disputes", p.Disputes}, {"supersedes", p.Supersedes},
		{"artifactMimeType", p.MimeType},
	} {
		if member.value != "" {
			b = append(append(append(b, `,"`...), member.name...), `":`...)
			b = strictjson.AppendString(b, member.value)
		}
	}
	if p.ByteSize != nil {
		b = strconv.AppendUint(append(b, `,"artifactByteSize":`...), *p.ByteSize, 10)
	}
	return b
}

func appendTextOrNull(b []byte, text string) []byte {
	if text == "" {
		return append(b, "null"...)
	}
	return strictjson.AppendString(b, text)
}

// appendRevocation writes how an assertion ended, or that it may have.
func appendRevocation(b []byte, a *store.AssertionState) []byte {
	if a.Undecided {
		return append(b, `,"revocationUndecided":true`...)
	}
	if a.Revocation == nil {
		return b
	}
	if node := a.Revocation.DatedBy; node != "" {
		b = strictjson.AppendString(append(b, `,"revocationDatedBy":`...), node)
	}
	b = strictjson.AppendTime(append(b, `,"revokedAt":`...), a.Revocation.At)
	b = append(b, `,"revocation":"`...)
	b = append(b, revocationKind(a)...)
	b = append(b, '"')
	if a.SupersededBy != nil {
		b = appendID(append(b, `,"supersededBy":`...), *a.SupersededBy)
	}
	return b
}

// revocationKind returns the name that answers use for the end of an assertion.
func revocationKind(a *store.AssertionState) string { return endingName(a.Revocation.Action) }

func endingName(action protocol.RevocationAction) string {
	if action == protocol.ActionSupersede {
		return "SUPERSEDED"
	}
	return "REVOKED"
}
