package protocol

// Kind is the type of a record.
type Kind string

// The kinds that this version knows.
const (
	KindClaim       Kind = "claim"
	KindObservation Kind = "key-observation"
	KindErasure     Kind = "erasure"
	KindDescriptor  Kind = "node"
	KindAssertion   Kind = "assertion"
	KindRevocation  Kind = "revocation"
	KindIssuer      Kind = "issuer"
	KindMetadata    Kind = "assertion-metadata"
	KindContentCode Kind = "content-code"
)

// Kinds without a record in any log. They are not [Kind.Known].
const (
	// KindAuditRoot is an entry with the root of a node's access log in place of a record's hash.
	KindAuditRoot Kind = "audit-root"
	// KindLink is that of a [Link], which is never logged.
	KindLink Kind = "link"
)

// maxKindBytes bounds a kind's name.
const maxKindBytes = 32

// ParseKind reads a kind: a lower-case letter and up to 31 lower-case letters and hyphens. A kind
// need not be [Kind.Known]: logs that hold records of later versions stay readable. The error is an
// [*Error] with [InvalidSchema].
func ParseKind(s string) (Kind, error) {
	if !validKind(s) {
		return "", refuse(InvalidSchema, "a kind is a lower-case word, such as claim or key-observation",
			"%s is not a kind of record", quote(s))
	}
	return Kind(s), nil
}

func validKind(s string) bool {
	if s == "" || len(s) > maxKindBytes || s[0] == '-' {
		return false
	}
	for i := range len(s) {
		if c := s[i]; (c < 'a' || c > 'z') && c != '-' {
			return false
		}
	}
	return true
}

// Known reports whether [ParseRecord] can parse records of this kind.
func (k Kind) Known() bool {
	switch k {
	case KindClaim, KindObservation, KindErasure, KindDescriptor, KindAssertion, KindRevocation, KindIssuer,
		KindMetadata, KindContentCode:
		return true
	}
	return false
}

// Record is what an entry of a log commits to: a [*Claim], an [*Observation], an [*Erasure], a
// [*Descriptor], an [*Assertion], a [*Revocation], a [*ContentCode], an [*Issuer] or a [*MetadataEdit]. It must not
// be changed, and is safe for concurrent use.
type Record interface {
	Kind() Kind
	// Raw returns the document as it was received, without the white space around it.
	Raw() []byte
	// RecordHash returns the SHA-256 of the record's canonical bytes, signature included, which
	// identifies the record.
	RecordHash() [32]byte
}

// ParseRecord parses a record of a kind. The error is an [*Error]: that of the kind's parser, or
// one with [InvalidSchema] for an unknown kind.
func ParseRecord(kind Kind, data []byte) (Record, error) {
	switch kind {
	case KindClaim:
		return recordOf(ParseClaim(data))
	case KindObservation:
		return recordOf(ParseObservation(data))
	case KindErasure:
		return recordOf(ParseErasure(data))
	case KindDescriptor:
		return recordOf(ParseDescriptor(data))
	case KindAssertion:
		return recordOf(ParseAssertion(data))
	case KindRevocation:
		return recordOf(ParseRevocation(data))
	case KindContentCode:
		return recordOf(ParseContentCode(data))
	case KindIssuer:
		return recordOf(ParseIssuer(data))
	case KindMetadata:
		return recordOf(ParseMetadataEdit(data))
	}
	return nil, refuse(InvalidSchema, "a newer version of this program may support it",
		"records of the kind %s are not known", quote(string(kind)))
}

// recordOf keeps a nil pointer from becoming a non-nil Record.
func recordOf[T Record](record T, err error) (Record, error) {
	if err != nil {
		return nil, err
	}
	return record, nil
}
