// Package verdict verifies documents for anybody who asks, and stores none of them.
//
// A [Judge] knows four kinds of documents, and what vouches for each:
//
//   - a claim or a node's statement: a key that its domain publishes
//   - an assertion or a revocation: a key in the issuer's record, as this node holds it
//   - a receipt: a key of the domain whose log gave it
//
// A rejection is a verdict, not an error. An error means that there is no verdict now.
package verdict

import (
	"context"
	"crypto/ed25519"
	"encoding/hex"
	"log/slog"
	"net/netip"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/rules/metered"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/protocol"
	"mirnode/translog"
	"mirnode/verifier"
)

// Assertions verifies what issuers signed: an *assertions.Service.
type Assertions interface {
	Verify(ctx context.Context, in assertions.Signed) (assertions.Verified, error)
}

// Directory has the records of issuers: an *issuers.Directory.
type Directory interface {
	Issuer(ctx context.Context, id string) (*issuers.State, error)
}

// Log is the store of the local log.
type Log interface {
	// RequireCheckpoint compares the local log with a checkpoint that this node signed earlier.
	RequireCheckpoint(ctx context.Context, c translog.Checkpoint, by string) error
}

// Peers knows other nodes.
type Peers interface {
	// Descriptors returns the descriptors of all known nodes.
	Descriptors() [][]byte
	// HoldsCheckpoint compares a checkpoint with the logs that the node holds, and returns its key.
	HoldsCheckpoint(ctx context.Context, signed []byte) (ed25519.PublicKey, bool)
}

// Judge gives verdicts. It is safe for concurrent use.
type Judge struct {
	Verifier *metered.Verifier
	Logger   *slog.Logger
	// Assertions and Directory are nil at a node that keeps no assertions.
	Assertions Assertions
	Directory  Directory
	// Origin names the local log, and LogKey is its verifier key. Both are zero at a node without
	// one.
	Origin protocol.Origin
	LogKey string
	Log    Log
	Peers  Peers // nil: the node has none
	// Revoked reports whether a domain's key is revoked.
	Revoked func(domain, fingerprint string) bool
	// KeyHistory says what has become of the keys of claims. Nil: verdicts do not say it.
	KeyHistory *keyhistory.History
	Now        func() time.Time
}

// Document is something to verify. Exactly one field is set.
type Document struct {
	Claim     *protocol.Claim
	Statement protocol.Statement
	Signed    *assertions.Signed
	Receipt   []byte
	Malformed *protocol.Error // why the document could not be parsed
}

// Verify returns the verdict on a document. The asker pays for key look-ups. A policy applies to
// claims only, and is refused with any other document rather than silently ignored.
func (j *Judge) Verify(
	ctx context.Context, asker netip.Addr, d Document, policy verifier.Policy,
) (client.Verdict, error) {
	switch {
	case d.Claim != nil:
		return j.claim(ctx, asker, d.Claim, policy)
	case d.Malformed != nil:
		j.Verifier.Count(string(d.Malformed.Code))
		//nolint:nilerr // a malformed document gets a verdict
		return rejected(client.Verdict{}, d.Malformed.Code, d.Malformed.Message, d.Malformed.Hint), nil
	case policy != verifier.Policy{}:
		return client.Verdict{}, refusal.New(refusal.Invalid, "leave maxAge, expectDomain and noExpiredKeys out",
			"these options apply only to claims, and this is not a claim")
	case d.Statement != nil:
		return j.statement(ctx, asker, d.Statement)
	case d.Signed != nil:
		return j.signed(ctx, *d.Signed)
	}
	answer, err := j.receipt(ctx, asker, d.Receipt)
	if key := answer.Key; key != nil && j.Revoked != nil {
		answer.KeyRevoked = j.Revoked(key.Domain, key.Fingerprint)
	}
	return answer, err
}

func (j *Judge) claim(
	ctx context.Context, asker netip.Addr, claim *protocol.Claim, policy verifier.Policy,
) (client.Verdict, error) {
	verdict, err := j.Verifier.VerifyClaim(ctx, asker, claim, policy)
	answer := describe(verdict)
	if err != nil || j.KeyHistory == nil || !verdict.Accepted() && verdict.Code != protocol.KeyNotFound {
		return answer, err
	}
	// The verdict does not depend on the store, so it is given even if the store fails.
	facts, err := j.KeyHistory.Verified(ctx, claim, verdict.Accepted())
	if err != nil && ctx.Err() == nil {
		j.Logger.Warn("cannot read what has become of a claim's key", "error", err)
	}
	if facts != nil {
		answer = withKeyFacts(answer, facts)
	}
	return answer, nil
}

// withKeyFacts adds to the verdict on a claim what has become of its key, which may turn it into a rejection.
func withKeyFacts(answer client.Verdict, facts *keyhistory.Claim) client.Verdict {
	answer.KeyStatus = &facts.Key
	if answer.Code != "" {
		return answer
	}
	note, late := keyend.Judge(&facts.Key, facts.LoggedAt)
	if late != nil {
		answer.Form, answer.Flags = "", nil
		return rejected(answer, late.Code, late.Message, late.Hint)
	}
	answer.Warning = note
	if note == "" && slices.Contains(answer.Flags, verifier.FlagKeyExpiredSince) { // no observer has logged that yet
		answer.Warning = "its key has since expired"
	}
	return answer
}

func (j *Judge) statement(ctx context.Context, asker netip.Addr, s protocol.Statement) (client.Verdict, error) {
	verdict, err := j.Verifier.VerifyStatement(ctx, asker, s)
	if err != nil {
		return client.Verdict{}, err
	}
	answer, record := describe(verdict), s.RecordHash()
	answer.Kind, answer.Record = string(s.Kind()), hex.EncodeToString(record[:])
	return answer, nil
}

func describe(v verifier.Verdict) client.Verdict {
	answer := client.Verdict{Result: v.Result(), Code: v.Code, Error: v.Reason, Hint: v.Hint, Form: string(v.Form)}
	answer.KeyRevoked = v.KeyRevoked
	if v.Claim != nil {
		answer.ClaimID = v.Claim.ID()
	}
	if v.Accepted() {
		answer.Flags = append([]string{}, v.Flags...)
	}
	if v.Key != nil {
		answer.Key = &client.FoundKey{
			Domain: v.Key.Domain, Fingerprint: v.Key.Key.Fingerprint, Channels: v.Key.Key.Channels,
			FetchedAt: v.Key.FetchedAt, Cached: v.Key.Cached, DNSSEC: v.Key.DNSSEC,
		}
	}
	return answer
}

// rejected turns an answer into a rejection.
func rejected(v client.Verdict, code protocol.Code, reason, hint string) client.Verdict {
	v.Result, v.Code, v.Error, v.Hint = "REJECT", code, reason, hint
	return v
}
