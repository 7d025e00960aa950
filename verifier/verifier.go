// Package verifier decides whether a signed claim, or a node's signed statement, is to be accepted.
//
// The order is the protocol's (section 1, "Verification"), and the first step that fails gives the
// one code of the rejection:
//
//	step    check                                            code
//	1 to 3  the syntax, the required fields, their formats   INVALID_SCHEMA
//	4       the claim has a canonical form                   CANONICALIZATION_ERROR
//	policy  the domain is the one that was expected          DOMAIN_MISMATCH
//	5       the domain publishes the key that is named       KEY_NOT_FOUND
//	6       the key was valid at the claim's timestamp       KEY_EXPIRED
//	6       the timestamp is not in the future, or too old   CLAIM_EXPIRED
//	7       the Ed25519 signature of the canonical form      INVALID_SIGNATURE
//
// The expected domain is checked before the look-up, so that an unwanted claim costs no look-up.
// The signature is over the specification's canonical form. If it does not verify and the reference
// SDK would write another form, that form is tried too, and the verdict says which one was signed.
//
// A statement goes through steps 5 to 7 in the same way. It has only one canonical form, and its
// key must be valid at the time of issue.
//
// [Assertion] and [Revocation] verify what issuers sign, using only the issuer's record.
//
// A [Verifier] takes keys from a [KeySource]: live discovery, a key file, or another program's
// store. If the source gets no answer, the result is an error and not a verdict, because the same
// claim may verify a minute later.
package verifier

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"runtime"
	"time"

	"mirnode/protocol"
)

// KeySource finds the keys that domains publish. FindKey returns the domain's key with the
// fingerprint; the domain is in lower case. If the domain answered and has no such key, the error
// is a *[protocol.Error] with KEY_NOT_FOUND. Any other error, usually a
// *[protocol.UnreachableError], means that the answer is unknown. It is called from several
// goroutines.
type KeySource interface {
	FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error)
}

// Options are the settings of a Verifier. The zero value has the defaults.
type Options struct {
	// ExpandedKeys bounds the keys with large precomputed tables for fast verification. Sixteen
	// times as many can have small tables, and together they take up to 85 KB for each of the
	// ExpandedKeys. 0 means DefaultExpandedKeys.
	ExpandedKeys int
	// Parallel bounds the claims of one batch that are verified concurrently; 0 means twice the
	// cores, at least 8, because a worker may wait for a look-up.
	Parallel int
	// Accepted, if set, is called for each accepted claim with its key, which must not be changed.
	// The verifying goroutines call it, so it must not block.
	Accepted func(found *protocol.FoundKey)
	// Now is the clock that the time policy reads; nil means time.Now.
	Now func() time.Time
	// Clock, if set, returns an error if the clock is known to be wrong. That error then replaces a
	// rejection for reasons of time.
	Clock func() error
	// Revoked, if set, reports whether a domain's key has signed its own revocation. Such a key
	// counts as not published, whatever the source says. It must not block.
	Revoked func(domain, fingerprint string) bool
}

// DefaultExpandedKeys limits the tables to 43 MB.
const DefaultExpandedKeys = 512

// Verifier verifies claims. It is safe for concurrent use.
type Verifier struct {
	source   KeySource
	keys     *preparedKeys
	parallel int
	accepted func(*protocol.FoundKey)
	now      func() time.Time
	clock    func() error
	revoked  func(domain, fingerprint string) bool // may be nil
}

// New returns a Verifier over the source.
func New(source KeySource, opts Options) *Verifier {
	if opts.ExpandedKeys <= 0 {
		opts.ExpandedKeys = DefaultExpandedKeys
	}
	if opts.Parallel <= 0 {
		opts.Parallel = max(8, 2*runtime.GOMAXPROCS(0))
	}
	if opts.Accepted == nil {
		opts.Accepted = func(*protocol.FoundKey) {}
	}
	if opts.Now == nil {
		opts.Now = time.Now
	}
	if opts.Clock == nil {
		opts.Clock = func() error { return nil }
	}
	return &Verifier{
		source: source, keys: newPreparedKeys(opts.ExpandedKeys, promoteAfter), parallel: opts.Parallel,
		accepted: opts.Accepted, now: opts.Now, clock: opts.Clock, revoked: opts.Revoked,
	}
}

// IgnoringRevocations returns a Verifier that shares v's source and caches and has no
// Options.Revoked. It is for records that may have been logged before their key was revoked.
func (v *Verifier) IgnoringRevocations() *Verifier {
	ignoring := *v
	ignoring.revoked = nil
	return &ignoring
}

// RevokedKey returns the rejection of whatever a revoked key of the domain has signed.
func RevokedKey(domain string) *protocol.Error {
	return &protocol.Error{
		Code: protocol.KeyNotFound, Message: "this key of " + domain + " has been revoked",
		Hint: "A revocation is permanent. Publish a new key, and sign with it.",
	}
}

// revokedVerdict returns the rejection if the key is revoked.
func (v *Verifier) revokedVerdict(domain, fingerprint string) (verdict Verdict, revoked bool) {
	if v.revoked == nil || !v.revoked(domain, fingerprint) {
		return Verdict{}, false
	}
	return Verdict{KeyRevoked: true}.rejected(RevokedKey(domain)), true
}

// Verify parses and verifies a claim document. An invalid document gives a rejection. The error is
// that of VerifyClaim.
func (v *Verifier) Verify(ctx context.Context, document []byte, p Policy) (Verdict, error) {
	claim, err := protocol.ParseClaim(document)
	if err != nil {
		return rejectedBy(err)
	}
	return v.VerifyClaim(ctx, claim, p)
}

// VerifyClaim verifies a parsed claim. It returns an error only if there is no verdict: usually a
// *[protocol.UnreachableError], or the context's error.
func (v *Verifier) VerifyClaim(ctx context.Context, c *protocol.Claim, p Policy) (Verdict, error) {
	verdict, key, err := v.beforeSignature(ctx, c, p, v.find)
	if key != nil {
		verdict, err = v.bySignature(verdict, c, key)
	}
	verdict.Claim = c
	return verdict, err
}

// keyFinder returns a domain's key, as it is published and as it checks signatures.
type keyFinder func(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, signatureKey, error)

// beforeSignature takes a claim through step 6. It returns the key if only the signature remains to
// be checked, and otherwise the final verdict or error.
func (v *Verifier) beforeSignature(
	ctx context.Context, c *protocol.Claim, p Policy, find keyFinder,
) (Verdict, signatureKey, error) {
	if refusal := p.checkDomain(c); refusal != nil {
		return Verdict{}.rejected(refusal), nil, nil
	}
	if verdict, revoked := v.revokedVerdict(c.Host(), c.KeyFingerprint); revoked {
		return verdict, nil, nil
	}
	found, key, err := find(ctx, c.Host(), c.KeyFingerprint)
	if err != nil {
		verdict, err := rejectedBy(err)
		return verdict, nil, err
	}
	verdict := Verdict{Key: &found}
	if refusal := p.checkTimes(stampOf(c), &found.Key, v.now()); refusal != nil {
		verdict, err = v.refusedForTime(verdict, refusal, c.Time())
		return verdict, nil, err
	}
	return verdict, key, nil
}

// bySignature is step 7, which completes the verdict of beforeSignature.
func (v *Verifier) bySignature(verdict Verdict, c *protocol.Claim, key signatureKey) (Verdict, error) {
	form, err := checkSignature(c, key)
	if refusal, ok := errors.AsType[*protocol.Error](err); ok {
		return verdict.rejected(refusal), nil
	}
	if err != nil {
		return Verdict{}, err
	}
	return v.accept(verdict, c, form), nil
}

// accept completes the verdict on a claim whose signature is over that form.
func (v *Verifier) accept(verdict Verdict, c *protocol.Claim, form Form) Verdict {
	verdict.Form, verdict.Flags = form, flags(c, verdict.Key, form, v.now())
	v.accepted(verdict.Key)
	return verdict
}

// refusedForTime returns the rejection of something signed at a time that the policy does not
// allow. While the clock is wrong it returns the clock's error, unless the key had expired at that
// time, which does not depend on the clock.
func (v *Verifier) refusedForTime(verdict Verdict, refusal *protocol.Error, at time.Time) (Verdict, error) {
	if err := v.clock(); err != nil && !expired(&verdict.Key.Key, at) {
		return Verdict{}, err
	}
	return verdict.rejected(refusal), nil
}

// find is step 5 of the verification.
func (v *Verifier) find(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, signatureKey, error) {
	found, err := v.source.FindKey(ctx, domain, fingerprint)
	if err != nil {
		return found, nil, err
	}
	key, err := v.keys.get(found.Key.Public, fingerprint)
	return found, key, err
}

// checkSignature returns the form that the claim's signature is over.
func checkSignature(c *protocol.Claim, key signatureKey) (Form, error) {
	sig, text := c.Signature(), c.Canonical()
	if key.verify(text, sig) {
		return FormText, nil
	}
	sdk, err := c.CanonicalSDK()
	var refusal *protocol.Error
	switch {
	case errors.As(err, &refusal):
		return "", &protocol.Error{
			Code: refusal.Code,
			Message: "the signature does not verify over the canonical form, and the claim has no SDK form: " +
				refusal.Message,
			Hint: refusal.Hint,
		}
	case err != nil:
		return "", err
	case !bytes.Equal(sdk, text) && key.verify(sdk, sig):
		return FormSDK, nil
	}
	return "", &protocol.Error{
		Code:    protocol.InvalidSignature,
		Message: "the signature of the claim does not verify with the key that the claim names",
		Hint: "The claim was changed after signing, or another form of it was signed: compare the signed bytes " +
			"with those of `mir claim canonical`.",
	}
}

// signatureKey verifies signatures by one public key, with the same results as crypto/ed25519.
type signatureKey interface {
	verify(message, sig []byte) bool
}

// plainKey is a key without a precomputed table.
type plainKey ed25519.PublicKey

func (k plainKey) verify(message, sig []byte) bool {
	return ed25519.Verify(ed25519.PublicKey(k), message, sig)
}
