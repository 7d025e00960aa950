package vectors

import "mirnode/conformance/cases"

// rule returns a requirement: the source's own words, and where they are. The sources are the pages
// "Claim format" and "Protocol" (docs/spec/protocol.md), and RFCs.
func rule(level cases.Level, section, words string) cases.Requirement {
	return cases.Requirement{Words: words, Level: level, Section: section}
}

func must(section, words string) cases.Requirement   { return rule(cases.Must, section, words) }
func should(section, words string) cases.Requirement { return rule(cases.Should, section, words) }

// field returns a requirement on a field of the claim format.
func field(name, words string) cases.Requirement { return must("Claim format, Fields: "+name, words) }

const (
	typesPage     = "Claim format, Type Extensibility"
	claimPage     = "Protocol, A claim"
	canonicalPage = "Protocol, The canonical form"
	secondPage    = "Protocol, The second form"
	trapsPage     = "Protocol, Where the specification and the SDK differ"
	keysPage      = "Protocol, Keys"
	orderPage     = "Protocol, Verification, in order"
	signerPage    = "Protocol, What the signer rejects"
)

// The requirements of the cases.
var (
	ruleVersion = field("mir",
		"Protocol version. Implementations MUST reject claims with unrecognized versions.") //nolint:misspell // quoted
	ruleVersionEncoding = must(claimPage, "the number 1, also in other JSON forms such as 1.0")
	ruleClosed          = must(claimPage, "All members except metadata are required. No other member is allowed.")
	ruleDocument        = must(claimPage,
		"The document is UTF-8 without a byte order mark. It is at most 16 KiB long, not counting white "+
			"space around it, and has at most 32 levels of nesting, where the claim itself is level 1. No "+
			"object may contain the same name twice.")
	ruleType = must(typesPage,
		"The {category}.{action} suffix follows the same format as core types: lowercase alphanumeric, dot-separated.")
	ruleExtensionHost = must(typesPage, "The domain prefix MUST be a valid DNS hostname.")
	//nolint:misspell // quoted
	ruleUnknownType = should(typesPage,
		"Verifiers that do not recognize an extension type SHOULD still verify the claim's signature. Type "+
			"recognition is independent of signature validity.")
	ruleDomain     = field("domain", "MUST be a valid DNS hostname. No wildcards. No IP addresses.")
	ruleDomainCase = must(claimPage, "Upper case is allowed and signed unchanged; domains are compared in lower case")
	ruleSubject    = field("subject", "Pseudonymous identifier for the participant. 64-character lowercase hex string.")
	ruleZone       = field("timestamp", "MUST include timezone. UTC recommended.")
	ruleTimestamp  = must(claimPage,
		"RFC 3339 with upper-case T and Z, or an offset ±hh:mm up to 23:59. It may have any number of "+
			"fraction digits. Second 60 is allowed only at 23:59:60 UTC, and means the following second")
	ruleFuture   = field("timestamp", "MUST NOT be future-dated beyond 5-minute clock skew.")
	ruleMetadata = must(claimPage,
		"absent, or an object of at most 4,096 bytes in canonical form. null is not allowed")
	ruleMetadataSize = field("metadata", "Maximum: 4 KB serialized.") //nolint:misspell // quoted
	rulePreserved    = field("metadata", "Unknown fields are preserved.")
	ruleFingerprint  = field("keyFingerprint",
		"SHA-256 hash of the 32-byte Ed25519 public key that signed this claim. 64-character lowercase hex string.")
	ruleFingerprintSelects = field("keyFingerprint",
		"Allows verifiers to select the correct public key when a domain publishes multiple keys.")
	ruleSig         = field("sig", "Base64url-encoded, no padding. Exactly 86 characters (64 bytes decoded).")
	ruleOneEncoding = must(claimPage,
		"86 characters of base64url without padding. The four trailing bits are zero, so a signature has "+
			"exactly one encoding")
	ruleEncoding = must("Claim format, Encoding",
		"All binary values in MIR claims MUST use base64url encoding without padding (RFC 4648 Section 5).")
	ruleSigOver = field("sig",
		"Ed25519 signature over the canonical form of the claim payload (all fields except sig).")
	ruleImmutable = must("Claim format, Immutability",
		"Claims are append-only. A signed claim cannot be modified — the signature would invalidate.")
	ruleDecoding = must("RFC 8032, 5.1.7",
		"If any of the decodings fail (including S being out of range), the signature is invalid.")
	ruleEquation = should(orderPage,
		"The signature is checked with the stricter equation of RFC 8032, section 5.1.7, which is [S]B = R "+
			"+ [k]A' without the cofactor. R is compared byte for byte, and S must be below the order of the "+
			"group.")
	ruleSmallOrder = must(keysPage,
		"A key is invalid if its 32 bytes are not a point of the curve, are a non-canonical encoding of "+
			"one, or are a point of small order. Anybody can forge signatures for a key of small order.")
	ruleEntryIgnored = must(keysPage,
		"An entry is ignored, and reported, if its fingerprint does not match its key, if its alg is not "+
			"Ed25519, if its key is invalid, or if an earlier entry has the same key.")
	ruleExpiryUnreadable = must(keysPage,
		"An invalid time makes the entry unusable, because ignoring it could extend the key's life.")
	ruleKeyValidity = should(orderPage,
		"The key must be valid at the claim's timestamp, with a tolerance of 5 minutes.")
	ruleSorted  = must(canonicalPage, "Names are sorted by code point, at every level. Arrays keep their order.")
	ruleEscapes = must(canonicalPage,
		`The text is UTF-8 without white space. Only ", \ and U+0000 to U+001F are escaped. Control `+
			`characters are written as \b \t \n \f \r where possible, and otherwise as \u00xx in lower case.`)
	ruleIntegers = must(canonicalPage,
		"Integers are written with all their digits, whatever their form in the document: 1e3 is 1000, 1.0 "+
			"is 1, and -0 is 0.")
	ruleFractions = must(canonicalPage,
		"Other numbers are written as the shortest decimal of their 64-bit float, without an exponent, and only if "+
			"that decimal equals the number.")
	ruleRange = must(canonicalPage,
		"A number outside the range of a 64-bit float has no canonical form, and neither has one that would become 0.")
	ruleBothForms = must(secondPage,
		"A verifier therefore tries the specification's form first. If that does not verify and the SDK form "+
			"differs, it tries the SDK form.")
	ruleInjective = must(secondPage,
		"Both forms preserve every value exactly. Two different claims never have the same signed bytes, in either "+
			"form or across the two.")
	ruleWithoutSig = must(canonicalPage,
		"The signature covers the claim without its top-level sig, written in exactly one way:")
	ruleBadText    = must(trapsPage, "CANONICALIZATION_ERROR in metadata, and INVALID_SCHEMA elsewhere")
	ruleFirstFault = must(orderPage,
		"A claim with several errors gets the code of the first step that fails. For example, a claim with "+
			"both an unknown member and a lone surrogate gets INVALID_SCHEMA.")
	ruleUnknownIgnored = must(keysPage, "Unknown members are ignored.")
	ruleProto          = must(trapsPage, "a name like any other")
)
