package protocol

import (
	"maps"
	"slices"
)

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
	// KindFurtherCodes is that of a [ContentCode] whose payload has [FurtherCodes].
	KindFurtherCodes Kind = "further-codes"
)

// Kinds without a record in any log. They are not [Kind.Known].
const (
	// KindAuditRoot is an entry with the root of a node's access log in place of a record's hash.
	KindAuditRoot Kind = "audit-root"
	// KindIndexRoot is an entry with the root of the log's verifiable index in place of a record's
	// hash. The index is that of all entries before this one.
	KindIndexRoot Kind = "index-root"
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
func (k Kind) Known() bool { return parsers[k] != nil || k.Declared() }

// Declared reports whether records of this kind are a [Declaration] that this version knows.
func (k Kind) Declared() bool { return declarations[k] != nil }

// DeclaredKinds returns the kinds of declarations that this version knows, sorted.
func DeclaredKinds() []Kind { return slices.Sorted(maps.Keys(declarations)) }

// Record is what an entry of a log commits to: a [*Claim], an [*Observation], an [*Erasure], a
// [*Descriptor], an [*Assertion], a [*Revocation], a [*ContentCode], an [*Issuer], a
// [*MetadataEdit] or a [Declaration]. It must not be changed, and is safe for concurrent use.
type Record interface {
	Kind() Kind
	// Raw returns the document as it was received, without the white space around it.
	Raw() []byte
	// RecordHash returns the SHA-256 of the record's canonical bytes, signature included, which
	// identifies the record.
	RecordHash() [32]byte
}

// Declaration is a record that says something about a key, an issuer, a node or another record.
// All kinds of declarations are stored, found, submitted and mirrored in the same way, and a node
// that does not know a kind skips it.
type Declaration interface {
	Record
	// Terms returns the names by which the declaration is found, such as a domain, a fingerprint or
	// an issuer's ID. The first is what it is mainly about. There are at most eight, except that a
	// [Confirmation] has one for each item that it lists.
	Terms() []string
}

// parser parses the records of one kind.
type parser func(data []byte) (Record, error)

// parsers has the kinds that are not declarations.
var parsers = map[Kind]parser{
	KindClaim:       parserOf(ParseClaim),
	KindObservation: parserOf(ParseObservation),
	KindErasure:     parserOf(ParseErasure),
	KindDescriptor:  parserOf(ParseDescriptor),
	KindAssertion:   parserOf(ParseAssertion),
	KindRevocation:  parserOf(ParseRevocation),
	KindContentCode: parserOf(ParseContentCode),
	KindIssuer:      parserOf(ParseIssuer),
	KindMetadata:    parserOf(ParseMetadataEdit),

	KindFurtherCodes: parserOf(ParseFurtherCodes),
}

// declarations has the kinds of declarations. docs/design/recipes.md explains how to add one.
var declarations = map[Kind]parser{
	KindEndorsement:   parserOf(ParseEndorsement),
	KindPredecessor:   parserOf(ParsePredecessor),
	KindDomainChange:  parserOf(ParseDomainChange),
	KindKeyRevocation: parserOf(ParseKeyRevocation),
	KindKeyCompromise: parserOf(ParseKeyCompromise),
	KindKeySuccession: parserOf(ParseKeySuccession),

	KindDecision:       parserOf(ParseDecision),
	KindConfirmation:   parserOf(ParseConfirmation),
	KindDomainSighting: parserOf(ParseDomainSighting),
	KindLateEntries:    parserOf(ParseLateEntries),
	KindErasureRequest: parserOf(ParseErasureRequest),

	KindDirectRevocation:    parserOf(ParseDirectRevocation),
	KindIssuerKeyRevocation: parserOf(ParseIssuerKeyRevocation),
	KindMove:                parserOf(ParseMove),

	KindDetailCode: parserOf(ParseDetailCode),
	KindAttachment: parserOf(ParseAttachment),
}

// ParseRecord parses a record of a kind. The error is an [*Error]: that of the kind's parser, or
// one with [InvalidSchema] for an unknown kind.
func ParseRecord(kind Kind, data []byte) (Record, error) {
	if parse := parsers[kind]; parse != nil {
		return parse(data)
	}
	if parse := declarations[kind]; parse != nil {
		return parse(data)
	}
	return nil, refuse(InvalidSchema, "a newer version of this program may support it",
		"records of the kind %s are not known", quote(string(kind)))
}

// ParseDeclaration is [ParseRecord] for a declaration. It refuses records of other kinds.
func ParseDeclaration(kind Kind, data []byte) (Declaration, error) {
	record, err := ParseRecord(kind, data)
	if err != nil {
		return nil, err
	}
	declaration, ok := record.(Declaration)
	if !ok {
		return nil, refuse(InvalidSchema, "", "records of the kind %s are not declarations", quote(string(kind)))
	}
	return declaration, nil
}

// parserOf adapts a kind's parser, and keeps a nil pointer from becoming a non-nil Record.
func parserOf[T Record](parse func([]byte) (T, error)) parser {
	return func(data []byte) (Record, error) {
		record, err := parse(data)
		if err != nil {
			return nil, err
		}
		return record, nil
	}
}
