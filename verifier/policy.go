package verifier

import (
	"fmt"
	"strings"
	"time"

	"mirnode/protocol"
)

// Policy has optional checks in addition to the protocol's. The zero value has none.
type Policy struct {
	// MaxAge rejects a claim whose timestamp is older than this, with CLAIM_EXPIRED; 0 allows any
	// age.
	MaxAge time.Duration
	// ExpectDomain rejects the claims of any other domain, including subdomains, with
	// DOMAIN_MISMATCH. It is case-insensitive; "" allows all domains.
	ExpectDomain string
	// NoExpiredKeys rejects a claim whose key has expired since the claim's timestamp, with
	// KEY_EXPIRED.
	NoExpiredKeys bool
}

func (p Policy) checkDomain(c *protocol.Claim) *protocol.Error {
	if p.ExpectDomain == "" || strings.EqualFold(p.ExpectDomain, c.Host()) {
		return nil
	}
	return &protocol.Error{
		Code:    protocol.DomainMismatch,
		Message: fmt.Sprintf("the claim is by %s, but one by %s was expected", c.Host(), p.ExpectDomain),
		Hint:    "A domain cannot sign for its subdomains, and they cannot sign for it.",
	}
}

// stamp is the time at which something claims to be signed.
type stamp struct {
	what, text string // "the claim's timestamp", and its value
	at         time.Time
}

func stampOf(c *protocol.Claim) stamp {
	return stamp{what: "the claim's timestamp", text: c.Timestamp, at: c.Time()}
}

// checkTimes is step 6 of the verification.
func (p Policy) checkTimes(s stamp, key *protocol.DomainKey, now time.Time) *protocol.Error {
	switch {
	case expired(key, s.at):
		return &protocol.Error{
			Code:    protocol.KeyExpired,
			Message: fmt.Sprintf("the key expired on %s, before %s %s", instant(key.Expires), s.what, s.text),
			Hint:    "Sign it again with the domain's current key.",
		}
	case p.NoExpiredKeys && expired(key, now):
		return &protocol.Error{
			Code:    protocol.KeyExpired,
			Message: fmt.Sprintf("the key expired on %s, and expired keys are not accepted here", instant(key.Expires)),
			Hint:    "The key was valid at the claim's timestamp. Refusing expired keys is this verifier's own policy.",
		}
	case s.at.After(now.Add(protocol.ClockSkew)):
		return &protocol.Error{
			Code:    protocol.ClaimExpired,
			Message: fmt.Sprintf("%s %s is more than %v in the future", s.what, s.text, protocol.ClockSkew),
			Hint:    "Check the clocks of the machine that signed and the machine that verifies.",
		}
	case p.MaxAge > 0 && now.Sub(s.at) > p.MaxAge:
		return &protocol.Error{
			Code:    protocol.ClaimExpired,
			Message: fmt.Sprintf("%s %s is older than %v", s.what, s.text, p.MaxAge),
			Hint:    "The age limit is this verifier's own policy.",
		}
	}
	return nil
}

// expired reports whether the key had expired at the time, with a tolerance of
// [protocol.ClockSkew].
func expired(key *protocol.DomainKey, at time.Time) bool {
	return !key.Expires.IsZero() && at.After(key.Expires.Add(protocol.ClockSkew))
}

func instant(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// isMIRType reports whether a well-formed type is in the protocol's namespace: "mir.a.b" is, the
// extension "mir.com:a.b" is not.
func isMIRType(t string) bool { return strings.HasPrefix(t, "mir.") && !strings.Contains(t, ":") }
