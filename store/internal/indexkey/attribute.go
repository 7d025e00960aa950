package indexkey

import "mirnode/protocol"

// The halves of an attribute. The lowest bit stays 0: see Removed.
const (
	domainAttribute = 0xffff_ffff << 32
	typeAttribute   = 0xffff_fffe
)

// The attribute of an artifact's entry is the hash of the home's domain (domainAttribute), that of
// the issuer, and the type's number. The lowest bit stays 0: see Removed.
const (
	issuerAttribute = 0xffff_ff00
	kindAttribute   = 0xfe
)

// RevocationAttribute is the attribute of a revocation's entry. That of a successor has another
// one.
const RevocationAttribute = 2

// ClaimMask selects among the entries of a subject: those of a domain and a type, each unless it is
// empty. The attribute of a selected entry has these bits within the mask.
func (h Hasher) ClaimMask(domain, typ string) (bits, mask uint64) {
	if domain != "" {
		bits, mask = h.Domain(domain)&domainAttribute, domainAttribute
	}
	if typ != "" {
		bits, mask = bits|h.indexKey(byType, typ)&typeAttribute, mask|typeAttribute
	}
	return bits, mask
}

// typeNumbers are the types of assertions. A type's number in attributes is its index plus one. The
// list must only grow at its end.
var typeNumbers = [...]protocol.AssertionType{
	protocol.IssuedBy, protocol.NotIssuedBy, protocol.Dispute, protocol.RoleScope, protocol.Intent, protocol.Method,
	protocol.LicensedTo, protocol.TransformedBy,
}

func attributeOfType(typ string) uint64 {
	for i := range typeNumbers {
		if string(typeNumbers[i]) == typ {
			return uint64(i+1) << 1
		}
	}
	return 0
}

// issuerAttributes returns the part of an assertion's attribute that follows from its document.
func (h Hasher) issuerAttributes(issuer, typ []byte) uint64 {
	return h.Issuer(string(issuer))&issuerAttribute | attributeOfType(string(typ))
}

// AssertionMask selects among the entries of an artifact: those of a home (its domain, in lower case),
// an issuer and a type, each unless it is empty. The attribute of a selected entry has these bits
// within the mask.
func (h Hasher) AssertionMask(home, issuer string, typ protocol.AssertionType) (bits, mask uint64) {
	if home != "" {
		bits, mask = h.Domain(home)&domainAttribute, domainAttribute
	}
	if issuer != "" {
		bits, mask = bits|h.Issuer(issuer)&issuerAttribute, mask|issuerAttribute
	}
	if typ != "" {
		bits, mask = bits|attributeOfType(string(typ)), mask|kindAttribute
	}
	return bits, mask
}

// AddHome adds the domain of an assertion's home to the attribute of its keys.
func (h Hasher) AddHome(keys *Set, domain string) {
	keys.Attribute |= h.Domain(domain) & domainAttribute
}

// Home returns a number that tells the homes of an artifact's entries apart.
func (e *Entry) Home() uint64 { return e.Attribute & domainAttribute }

// Issuer returns an even number that tells the issuers of an artifact's entries apart.
func (e *Entry) Issuer() uint64 { return e.Attribute & (domainAttribute | issuerAttribute) }

// Type returns the type of an artifact's entry, or "" for a type that this program does not know.
func (e *Entry) Type() protocol.AssertionType {
	if n := e.Attribute & kindAttribute >> 1; n > 0 && n <= uint64(len(typeNumbers)) {
		return typeNumbers[n-1]
	}
	return ""
}
