package position

import (
	"time"

	"mirnode/client"
	"mirnode/internal/reading/keyend"
)

// Compromised reports whether a signature was logged at or after the time since which others are said
// to have had its key. since is zero if nobody says so. logged is zero if it is not known, and the
// signature is then in doubt too.
func Compromised(since, logged time.Time) bool {
	return keyend.Ends{Stolen: since}.At(logged) != ""
}

// Redate returns the one date of a theft that an issuer's record reports, or zero if it reports none. Any
// colleague can put a date into the record, so the domain's notice replaces it, unless declared is zero. No
// notice clears what was logged after the key's revocation.
func Redate(reported, declared, revoked time.Time) time.Time {
	if reported.IsZero() || declared.IsZero() {
		return reported
	}
	return keyend.Earliest(declared, revoked)
}

// ReportedSince applies [Redate] to the key that signed an assertion.
func ReportedSince(a *client.Assertion) time.Time {
	return Redate(a.KeyCompromisedAt, a.KeyStolenSince, a.KeyRevokedAt)
}

// DuringTheft reports whether the domain or the issuer's record says that others had an assertion's key.
func DuringTheft(a *client.Assertion) bool {
	return a.KeyStolen || Compromised(ReportedSince(a), a.CreatedAt)
}

// Disowned reports whether a theft was declared by those who vouch for an assertion's key. A home can
// invent a report, so its word alone does not disown a key for which the domain vouches.
func Disowned(a *client.Assertion) bool { return a.KeyStolen || DuringTheft(a) && !isAnchored(a) }

// Unanchored reports whether only the home vouches for the signing key, although the issuer's domain
// vouches for other keys. A home that forges a statement leaves this trace.
func Unanchored(a *client.Assertion) bool {
	return a.Issuer.HasAnchoredKey && a.Anchor == client.AnchorHome
}

// AnchorUnchecked reports whether the signing key may lack an anchor only because the node has had no room to
// remember it. That changes how the evidence is worded, but no verdict.
func AnchorUnchecked(a *client.Assertion) bool {
	return a.Issuer.AnchorsUnchecked && a.Anchor == client.AnchorHome
}

func isAnchored(a *client.Assertion) bool {
	return a.Anchor == client.AnchorDomain || a.Anchor == client.AnchorEndorsement
}
