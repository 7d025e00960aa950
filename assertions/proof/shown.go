package proof

import (
	"encoding/hex"
	"strconv"
	"time"

	"mirnode/internal/base/strictjson"
	"mirnode/protocol"
)

// shown compares the other members of the answer with what the proof proves. It ignores what only
// the answering node knows: whether it confirmed the issuer's domain, the anchor of the key, and
// when it received the record.
func (c *check) shown() error {
	v := &c.verified
	p := &v.Assertion.Payload
	shown := c.bundle.shown
	issuer, _ := shown.Lookup("issuer")
	signed, _ := shown.Lookup("signed")
	context, contextSigned := p.Context, "true"
	if context == "" && v.Metadata != nil {
		context, contextSigned = v.Metadata.Context, "false"
	}
	if context == "" {
		contextSigned = "null"
	}
	size := "" // as a JSON number
	if p.ByteSize != nil {
		size = strconv.FormatUint(*p.ByteSize, 10)
	}
	for _, m := range []struct {
		of   strictjson.Value
		name string
		want string
		bare bool // not a string: the JSON literal is compared
	}{
		{of: shown, name: "id", want: v.Assertion.ID()},
		{of: shown, name: "type", want: string(p.Type)},
		{of: shown, name: "artifactHash", want: hex.EncodeToString(p.Artifact[:])},
		{of: shown, name: "scope", want: p.Scope},
		{of: shown, name: "context", want: context},
		{of: shown, name: "contextSigned", want: contextSigned, bare: true},
		{of: shown, name: "revoked", want: strconv.FormatBool(v.Revocation != nil), bare: true},
		{of: shown, name: "keyFingerprint", want: v.Assertion.KeyFingerprint},
		{of: shown, name: "revocation", want: ending(v.Revocation)},
		{of: shown, name: "supersededBy", want: c.successorID()},
		{of: issuer, name: "id", want: v.Issuer.ID},
		{of: issuer, name: "name", want: c.party.present.Name},
		{of: issuer, name: "home", want: v.Issuer.Home},
		{of: signed, name: "timestamp", want: p.Timestamp},
		{of: signed, name: "scope", want: p.Scope},
		{of: signed, name: "context", want: p.Context},
		{of: signed, name: "disputes", want: p.Disputes},
		{of: signed, name: "supersedes", want: p.Supersedes},
		{of: signed, name: "artifactMimeType", want: p.MimeType},
		{of: signed, name: "artifactByteSize", want: size, bare: true},
	} {
		if !hasMember(m.of, m.name, m.want, m.bare) {
			return fault(protocol.InvalidSchema, "the answer's %s does not match its records", m.name)
		}
	}
	if !hasInstant(shown, "createdAt", v.Logged.At) {
		return fault(protocol.InvalidSchema, "the answer's createdAt does not match its records")
	}
	if !c.shownRevokedAt(shown) {
		return fault(protocol.InvalidSchema, "the answer's revokedAt does not match its records")
	}
	if !c.shownKey(shown) {
		return fault(protocol.InvalidSchema,
			"the answer describes the key, or the reason of the revocation, differently from its records")
	}
	if !c.shownMove(issuer) {
		return fault(protocol.InvalidSchema, "the answer describes the issuer's move differently from its records")
	}
	if !v.AfterMove && !c.shownBadge(issuer) {
		return fault(protocol.InvalidSchema, "the answer's badge for the issuer does not match the issuer's record")
	}
	return c.shownMetadata(shown)
}

// shownBadge reports whether the issuer's status matches its record. A node that did not confirm
// the issuer's domain shows UNVERIFIED and no verification.
func (c *check) shownBadge(issuer strictjson.Value) bool {
	record := c.party.present
	byDomain := record.VerifiedBy == protocol.ByDomain
	verification, there := issuer.Lookup("verification")
	status := record.Status
	if !there || verification.Kind() == strictjson.Null {
		if record.VerifiedBy != "" && !byDomain {
			return false
		}
		if byDomain && status == protocol.IssuerVerified {
			status = protocol.IssuerUnverified
		}
	} else {
		vouchedBy, since := record.Home, record.VerifiedAt
		if byDomain {
			vouchedBy = ""
		}
		if record.VerifiedBy == "" || !hasMember(verification, "by", record.VerifiedBy, false) ||
			!hasMember(verification, "domain", record.Domain, false) ||
			!hasMember(verification, "vouchedBy", vouchedBy, false) {
			return false
		}
		if shown, ok := verification.Lookup("since"); byDomain && ok && shown.Kind() == strictjson.String {
			// A node that confirmed the domain later than the home shows its own time, and an issuer that
			// has moved keeps the time of an earlier ID.
			if at, err := time.Parse(time.RFC3339, shown.Text()); err == nil && !at.Before(c.party.since) {
				since = at
			}
		}
		if !hasInstant(verification, "since", since) {
			return false
		}
	}
	return hasMember(issuer, "status", string(status), false) &&
		hasMember(issuer, "verified", strconv.FormatBool(status == protocol.IssuerVerified), true)
}

// shownKey reports whether the key's revocation, and the reason of the assertion's, match the
// records. A node may not show the key's revocation yet; the record has it.
func (c *check) shownKey(shown strictjson.Value) bool {
	v, reason := &c.verified, ""
	if v.Revocation != nil {
		reason = v.Revocation.Reason
	}
	if !hasMember(shown, "revocationReason", reason, false) {
		return false
	}
	if c.party.keyRevoked { // the node may know of revocations by IDs whose records have changed since
		return true
	}
	for name, at := range map[string]time.Time{"keyRevokedAt": v.Key.RevokedAt,
		"keyCompromisedAt": v.Key.CompromisedAt} {
		if _, named := shown.Lookup(name); named && (at.IsZero() || !hasInstant(shown, name, at)) {
			return false
		}
	}
	return true
}

// hasMember reports whether a member has a value. The empty text stands for null and for a missing
// member.
func hasMember(of strictjson.Value, name, want string, bare bool) bool {
	v, ok := of.Lookup(name)
	switch {
	case want == "":
		return !ok || v.Kind() == strictjson.Null
	case bare:
		return v.Literal() == want
	}
	return v.Kind() == strictjson.String && !v.Bad() && v.Text() == want
}

// hasInstant reports whether an unsigned member names a time, in any spelling of RFC 3339. Answers have
// whole milliseconds.
func hasInstant(of strictjson.Value, name string, want time.Time) bool {
	v, ok := of.Lookup(name)
	if !ok || v.Kind() != strictjson.String {
		return false
	}
	at, err := time.Parse(time.RFC3339, v.Text())
	return err == nil && at.Equal(want.Truncate(time.Millisecond))
}

func (c *check) shownMetadata(shown strictjson.Value) error {
	v, ok := shown.Lookup("metadata")
	want := c.verified.Metadata
	if !ok || v.Kind() == strictjson.Null {
		if want == nil {
			return nil
		}
	} else if want != nil {
		if m, err := protocol.ParseAssertionMetadata([]byte(v.Literal())); err == nil &&
			string(m.Canonical()) == string(want.Canonical()) {
			return nil
		}
	}
	return fault(protocol.InvalidSchema, "the answer's metadata does not match its records")
}

func (c *check) shownRevokedAt(shown strictjson.Value) bool {
	if c.verified.Revocation == nil {
		return hasMember(shown, "revokedAt", "", false)
	}
	return hasInstant(shown, "revokedAt", c.verified.Revoked.At)
}

// ending returns the name that answers use for the end of an assertion.
func ending(r *protocol.Revocation) string {
	switch {
	case r == nil:
		return ""
	case r.Action == protocol.ActionSupersede:
		return "SUPERSEDED"
	}
	return "REVOKED"
}

func (c *check) successorID() string {
	if c.verified.Successor == nil {
		return ""
	}
	return c.verified.Successor.ID()
}
